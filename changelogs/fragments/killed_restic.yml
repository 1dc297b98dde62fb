---
bugfixes:
  - >-
    If restic is killed, for example for lack of memory, the error says so and has a remedy. It only named the exit
    status -9.
