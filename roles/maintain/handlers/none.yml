---
# Imported when maintain_handlers is not set.
[]
