---
collections:
  - name: quorate.swarm
    version: ">=1.1.0"
