--- # written from meta/argument_specs.yml by make generate
fetch_archive_on: controller
fetch_archive_directory: ""
fetch_archive_restic: {}
fetch_archive_archive: ""
fetch_archive_age_identity: ""
