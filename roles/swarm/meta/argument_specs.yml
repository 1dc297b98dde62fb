---
argument_specs:
  main:
    short_description: The settings of a site, which all operations share
    description:
      - Set these variables once, in the inventory. All other roles of this collection read them.
      - It does nothing by itself.
    options:
      swarm_managers_group:
        description:
          - Inventory group of the managers of all swarms.
          - The playbooks take it from C(-e) or the C(vars) of C(import_playbook). They look for it in the inventory
            only if the default group has no hosts.
        type: str
        default: swarm_managers
      swarm_workers_group:
        description: Inventory group of the workers, likewise.
        type: str
        default: swarm_workers
      swarm_engine_service:
        description: Name of the engine's service on the hosts.
        type: str
        default: docker
      swarm_zone_label:
        description:
          - The node label that names the zone of a node. P(quorate.swarm.bootstrap#role) sets it to the variable
            C(swarm_zone) of each host, and where managers have it, their spread over the zones is judged.
        type: str
        default: zone
      swarm_expect:
        description:
          - What the facts of a swarm must say, for P(quorate.swarm.health#role), and at the end of
            P(quorate.swarm.restore#role), which waits for it up to C(swarm_wait_timeout), or two minutes.
          - Each has C(query), a JMESPath expression over what M(quorate.swarm.swarm_info) returns; either C(is), the
            value that it must have, or C(at_least), a number that it must reach; and C(message), for people.
          - Needs C(jmespath) on the controller.
        type: list
        elements: dict
        default: []
      swarm_interface:
        description:
          - Interface that is lent the former address of a manager whose address changes, by default the one in whose
            subnet it lies. Where it lies in none, with the length of its prefix, such as V(eth0/32).
        type: str
        default: ""
      swarm_wait_timeout:
        description:
          - Seconds to wait for each step on a host or in a swarm, such as the start of an engine or a node that
            joins. By default 30 to 300, as the modules have it.
        type: int
      swarm_dead_man_timeout:
        description:
          - Seconds that an engine may take to stop or to start before its host gives up what an operation does there,
            and puts everything back. By default 300.
          - V(0) for hosts without systemd, where nothing is put back when a run is killed.
        type: int
      swarm_backup_directory:
        description: Directory for archives on the managers. It is made with mode V(0700).
        type: path
        default: /var/backups/quorate-swarm
      swarm_archive:
        description:
          - The archive that C(restore), C(replay), C(bring_back), C(history) or C(verify_backup) reads. Give it with
            C(-e), for one run.
          - A path; or a file name or V(latest), in C(swarm_archive_restic) or else in O(swarm_backup_directory).
            V(latest) is the newest archive there of the swarm that the operation runs on. If that swarm is unknown and
            there are archives of several, the run refuses and lists them.
        type: str
        default: ""
      swarm_archive_cluster_id:
        description: The swarm whose newest archive V(latest) refers to, by the cluster ID in the names of its archives.
        type: str
        default: ""
      swarm_archive_on:
        description:
          - The inventory host that has the archives, or on which restic runs. V(localhost) is the controller, and an
            empty text the host that needs the archive, such as the one that is restored.
          - By default the controller, but for C(verify_backup) the host that verifies.
        type: str
      swarm_escrow_file:
        description:
          - File on the controller that keeps the unlock keys of autolocked swarms, encrypted with Ansible Vault by a
            vault secret of the run. It is made with the first key.
        type: path
        default: ""
      swarm_escrow_program:
        description:
          - Program on the controller that reads and writes another store for them, instead of O(swarm_escrow_file).
        type: path
        default: ""
      swarm_unlock_keys:
        description:
          - Unlock keys that the escrow does not have, newest first. Every operation takes them that opens an autolocked
            manager, or an archive of one. The first one that fits is used, so keys of several swarms may be in it.
          - Keep them in a vault. They never appear in any output; their fingerprints do.
        type: list
        elements: str
        no_log: true
        default: []
      swarm_disposable_volumes:
        description:
          - Volumes and bind mounts whose content may be lost, such as caches. Their tasks may move to other nodes.
          - Each is a volume name or a host path, optionally after C(SERVICE:). V(*) matches any text, and a path
            includes everything below it.
        type: list
        elements: str
        default: []
      swarm_shared_volumes:
        description:
          - Volumes and bind mounts that have the same content on every node, written like
            O(swarm_disposable_volumes). Needed only for shared storage that is not recognised.
        type: list
        elements: str
        default: []
      swarm_allow_empty_volumes:
        description:
          - Go on although a task with local data cannot be kept on its node. It may then start on an empty volume
            elsewhere. Give it with C(-e), for one run.
        type: bool
        default: false
      swarm_accepted_findings:
        description:
          - Findings of P(quorate.swarm.health#role) that you accept, by their names, such as V(even_managers), or a
            known defect of the engine that your distribution has mended in its packages.
          - With V(address_dynamic), P(quorate.swarm.bootstrap#role) takes managers whose address is leased. That is
            right only where the lease is reserved for good.
          - They are not reported, and P(quorate.swarm.maintain#role) goes on in spite of them. V(two_swarms),
            V(views_differ) and V(node_id_twice) are always reported, because the swarm itself is in doubt then.
        type: list
        elements: str
        default: []
      swarm_metrics_directory:
        description:
          - Directory of the textfile collector of node_exporter, in which the metrics of each swarm are written. None
            are written when it is empty.
        type: path
        default: ""
      swarm_metrics_host:
        description: The inventory host with that directory. On the controller the user of the run writes there.
        type: str
        default: localhost
      swarm_unrelated_variables:
        description: Names of your own variables that resemble one of this collection, but are not misspelt.
        type: list
        elements: str
        default: []
  copy:
    short_description: Copy an archive from this host to all places of the site
    description:
      - The roles P(quorate.swarm.backup#role) and P(quorate.swarm.copy_archive#role) include it.
    options:
      swarm_copies:
        description:
          - Where each new archive is copied. A path is a directory on the controller that keeps the newest 14 archives
            of each swarm.
          - For other places a dictionary, with C(host), and the options of M(quorate.swarm.swarm_archive_copy) for the
            place and for what is kept there. With a C(directory), the archive is encrypted for C(recipients).
        type: list
        elements: raw
        default: []
  fetch:
    short_description: Bring an archive to this host, wherever it is
    description:
      - The roles P(quorate.swarm.restore#role) and P(quorate.swarm.verify_backup#role) include it.
    options:
      swarm_archive_restic:
        description:
          - The restic repository with the archive that is restored or verified, with the keys of an entry of
            C(swarm_copies).
        type: dict
        default: {}
      swarm_archive_age_identity:
        description:
          - File on the controller with the identity of age, or an ssh key, for archives whose names end in C(.age).
        type: path
        default: ""
