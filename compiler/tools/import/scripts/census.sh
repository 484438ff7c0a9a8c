# shellcheck shell=sh
# Describes the networks and the running containers of a host, for `herdc import host`. Each line is a tag, a space and
# a value. A `container` line starts the lines of one container.
set -e
docker=docker
if ! docker version >/dev/null 2>&1 && sudo -n docker version >/dev/null 2>&1; then
  docker='sudo -n docker'
fi
ids=$($docker ps --quiet --no-trunc)

$docker network ls --quiet | while read -r id; do
  $docker network inspect --format 'network {{json .}}' "$id"
done

for id in $ids; do
  $docker container inspect --format 'container {{json .}}' "$id"
  image=$($docker container inspect --format '{{.Image}}' "$id")
  $docker image inspect --format 'image {{json .}}' "$image"
  $docker image history --no-trunc --human=false --format 'history {{json .}}' "$image"
  $docker container diff "$id" | sed 's/^/diff /'
  # A value that these files have is no secret by its origin. Only regular files with the name of a YAML file are read.
  $docker container inspect --format '{{index .Config.Labels "com.docker.compose.project.config_files"}}' "$id" |
    tr , '\n' | while IFS= read -r path; do
    case $path in
      /*.yml | /*.yaml)
        if [ -f "$path" ] && [ -r "$path" ]; then
          awk 'NR <= 5000 { print "compose " $0 }' "$path"
        fi
        ;;
    esac
  done
  $docker container inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' "$id" | while IFS= read -r path; do
    if [ -f "$path" ]; then
      printf 'file %s\n' "$path"
    elif [ -S "$path" ]; then
      printf 'socket %s\n' "$path"
    fi
  done
done
