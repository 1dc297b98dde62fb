---
# Every difference from the released interface, with its reason. The porting guide in the changelog has the upgrade step.

changes: {}
