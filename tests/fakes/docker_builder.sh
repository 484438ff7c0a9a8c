#!/bin/bash
# A fake `docker` for the machine on which herdc builds images. Each call is appended to $STATE/docker.log.
#
# $STATE/images has a file for each tag and each ID, which contains the ID. tests/cli/helpers/fake_images.py makes the
# contents of the images. It is called only for those, because Python takes far longer to start than Bash.
set -euo pipefail

printf '%s\n' "$*" >>"$STATE/docker.log"
if [[ ! -d $STATE/images ]]; then
  mkdir -p "$STATE/images"
fi

fail() {
  echo "$1" >&2
  exit 1
}

# find_image NAME: sets `id`.
find_image() {
  local file=$STATE/images/${1//\//_}
  [[ -e $file ]] || fail 'No such image'
  id=$(<"$file")
}

# inspect_images TEMPLATE NAME...
inspect_images() {
  local name
  for name in "${@:2}"; do
    if [[ $1 == '{{.Id}}' ]]; then
      find_image "$name"
      echo "$id"
    elif [[ $1 == 'id '* ]]; then
      find_image "$name"
      echo "id $id"
      if [[ -e $STATE/pushed-$id ]]; then
        echo "digests $(<"$STATE/pushed-$id")"
      fi
    fi
  done
}

case $* in
  'version --format {{.Server.Arch}}') echo amd64 ;;
  version*) echo 20.10.24 ;;
  info*) ;;
  'image inspect '*) inspect_images "${@:4}" ;;
  'push '*)
    find_image "$2"
    printf -v digits %64s ''
    printf %s "${2%:*}@sha256:${digits// /d}" >"$STATE/pushed-$id"
    ;;
  'tag '*)
    find_image "$2"
    printf %s "$id" >"$STATE/images/${3//\//_}"
    ;;
  'save --output '* | 'build '*) exec /usr/bin/python3 -S -m fake_images "$@" ;;
  'save '*)
    find_image "$2"
    exec cat "$STATE/contents/$id.tar"
    ;;
  *) fail failed ;;
esac
