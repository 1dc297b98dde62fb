---
# Every difference from the released interface, with its reason. The changelog has its upgrade step.

changes: {}
