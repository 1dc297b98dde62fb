---
minor_changes:
  - The manual is a quarter shorter. The two pages that only led to ``docs/reference/recovery_point_format.md`` and
    ``docs/operations/moving_data.md`` are gone.
