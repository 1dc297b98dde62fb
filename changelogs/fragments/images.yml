---
minor_changes:
  - backup_data - save the images that no registry is known to have, with both image stores. A failure to save or load
    one only warns.
  - backup_data - do not export a large image again if the previous recovery point has it.
  - restore - name the images that can be neither loaded nor pulled, and stop waiting for a service whose nodes lack
    its image or a bind source.
  - health - watch the free space of the containerd image store, and name the former image of a service that fails
    after its tag has moved.
bugfixes:
  - restore, restore_data - restore a dump in the saved image that made it, even if its tag has moved.
  - restore - load every saved digest of a tag, and count the unpacked size of a compressed image in the space check.
  - restore - pull an image before loading its copy from the classic store into the containerd store, so that later
    backups can save it.
  - "backup_data - ``image: false`` overrides ``swarm_data_images``, and the warning about a lost digest names all
    services of the image."
