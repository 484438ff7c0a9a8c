# shellcheck shell=bash
# Defines $cache, the directory in which the tests keep everything that is slow to build. All checkouts share it, so no
# name in it may depend on the path of a checkout or on the modification times of its files.

# shellcheck disable=SC2034 # used by the scripts that source this file
cache=$(realpath --canonicalize-missing -- "${HERDC_CACHE:-/var/cache/herdc-tests}")
