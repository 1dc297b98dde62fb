---
argument_specs:
  main:
    short_description: Create all that an archive has in another swarm
    description:
      - Gives a swarm the networks, secrets, configs and services of another one, from C(swarm_archive), with the labels
        and the availability of its nodes and its settings. What exists is never changed.
      - The new swarm has another root CA and other addresses, and may have other versions of the engine. The former one
        may go on.
      - Run it on all hosts of the new swarm. Does nothing until O(replay_confirmed=true), but says what it would
        create.
    options:
      replay_only:
        description:
          - Create only these, written as C(KIND/NAME), such as V(stack/shop), with what they need. Several are
            separated by commas. A job is created only when it is named here as C(service/NAME), because it runs again.
        type: list
        elements: str
        default: []
      replay_except:
        description: Leave these out, written likewise.
        type: list
        elements: str
        default: []
      replay_start:
        description:
          - Start the tasks of the services. Without it, services are created with no task. Run again with it when all
            is ready, such as the data in volumes, and they get those that they had.
        type: bool
        default: false
      replay_nodes:
        description:
          - The host names of nodes that are called otherwise now, by their former ones, such as
            C({"old-worker1":"worker1"}).
        type: dict
        default: {}
      replay_confirmed:
        description: Say yes to it. Without it nothing is created.
        type: bool
        default: false
