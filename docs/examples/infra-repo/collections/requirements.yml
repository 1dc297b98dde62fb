---
collections:
  - name: quorate.swarm
    version: ">=1.0.0"
