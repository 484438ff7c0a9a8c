- id: herdc-fmt
  name: herdc fmt
  description: writes cluster files in their one canonical form
  entry: herdc fmt
  language: system
  files: \.herd$
- id: herdc-check
  name: herdc check
  description: refuses a commit with errors, with outdated generated files, or with a change that is unsafe to apply
  entry: herdc check --staged
  language: system
  pass_filenames: false
  always_run: true
  verbose: true
# The same hooks in the image of cmake/Dockerfile, for machines without herdc.
- id: herdc-fmt-docker
  name: herdc fmt
  entry: herdc:latest herdc fmt
  language: docker_image
  files: \.herd$
- id: herdc-check-docker
  name: herdc check
  entry: --env GIT_INDEX_FILE herdc:latest herdc check --staged
  language: docker_image
  pass_filenames: false
  always_run: true
  verbose: true
