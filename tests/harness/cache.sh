# shellcheck shell=bash
# Defines $cache, the directory in which the tests keep everything that is slow to build. All checkouts share it, so no
# name in it may depend on the path of a checkout or on the modification times of its files.
#
#   ENTRY                               BUILT AGAIN WHEN
#   A minimal Debian (debian.sh)        It is more than a week old.
#   The base image, root file systems   The Debian system or their list of packages changes.
#   The images of a project             The base image, a build file, a build context or the version of dockerd changes.
#   Programs of conda-forge (conda.sh)  You delete conda/.
#
# When a test uses an image or a root file system, the entries of that kind that were unused for two weeks are deleted.

# shellcheck disable=SC2034 # used by the scripts that source this file
cache=$(realpath --canonicalize-missing -- "${HERDC_CACHE:-/var/cache/herdc-tests}")
