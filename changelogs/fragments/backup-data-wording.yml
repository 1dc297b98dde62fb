---
bugfixes:
  - backup_data - the report counted each node's build of an image as another image. It now says ``Saved 1 image in
    3 versions``.
