# syntax=docker/dockerfile:1
#<^^^^^^^^^^^^^^^^^^^^^^^^^^^^ error[HERD6022]: the parser directive `# syntax=` is not supported
#   help: remove this line; herdc supports only Docker's default Dockerfile syntax
FROM debian
