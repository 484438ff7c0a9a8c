- id: herdc-fmt
  name: herdc fmt
  description: writes cluster files in their one canonical form
  entry: herdc fmt
  language: system
  files: \.herd$
- id: herdc-check
  name: herdc check
  description: compiles every cluster.herd and reports what is wrong
  entry: herdc check
  args: ["."]
  language: system
  pass_filenames: false
- id: herdc-build-check
  name: herdc build --check
  description: the committed generated tree is what a build would write
  entry: herdc build --check
  language: system
  pass_filenames: false
# The same hooks in the image of cmake/Dockerfile, for machines without herdc.
- id: herdc-fmt-docker
  name: herdc fmt
  entry: herdc:latest herdc fmt
  language: docker_image
  files: \.herd$
- id: herdc-check-docker
  name: herdc check
  entry: herdc:latest herdc check
  args: ["."]
  language: docker_image
  pass_filenames: false
- id: herdc-build-check-docker
  name: herdc build --check
  entry: herdc:latest herdc build --check
  language: docker_image
  pass_filenames: false
