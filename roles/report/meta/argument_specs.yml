---
argument_specs:
  main:
    short_description: Write a report on every swarm of the inventory
    description:
      - Judges the health of every swarm with the role C(health), whose variables it takes, and writes one HTML page and
        the same as Markdown for all of them.
      - The page is one file that loads nothing from elsewhere. No secret and no unlock key is in it.
      - It does not fail for what it finds; run the role C(health) for that.
    options:
      report_directory:
        description:
          - Directory in which C(quorate-swarm.html) and C(quorate-swarm.md) are written. It has to be there.
        type: path
        required: true
      report_host:
        description:
          - The inventory host on which that directory is. On the controller the user of the play writes there, on
            another host root.
        type: str
        default: localhost
      report_names:
        description: A name for each cluster ID, which is shown instead.
        type: dict
        default: {}
      report_title:
        description: Title of the page.
        type: str
        default: Docker Swarm
      report_archives:
        description: How many archives of each swarm the table lists. The picture shows all of the last thirty days.
        type: int
        default: 10
