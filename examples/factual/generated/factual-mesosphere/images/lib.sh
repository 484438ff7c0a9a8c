# Made by herdc: an edit here stops the next build. Change the source instead.
#
# What the scripts of this directory share; by itself it does nothing.
# shellcheck shell=bash
# shellcheck disable=SC2034 # not every script uses every name

# --- talking ---------------------------------------------------------------------------------------------

# Bytes are bytes in every locale, and `printf %q` shows each one that is not printable ASCII.
export LC_ALL=C

# Exit codes of every script.
readonly converged=0 failed=1 could_not_run=2 waiting=3

# One line for the reader: nothing but printable characters reaches a terminal.
line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # whoever reads it may be gone
}

complain() { line "${0##*/}: $*" >&2; }

# stop_with EXIT_CODE WORDS...: ends the script.
stop_with() {
  complain "${@:2}"
  exit "$1"
}

# Runs docker without its output; what it complains about is shown, made printable.
quietly() { docker "$@" 2>&1 >/dev/null | { cat -v >&2 || true; }; }

# One that hangs takes the connection and never answers.
ask_docker() { timeout 20 docker version --format '{{.Server.Version}}' 2>&1 </dev/null; }

require_docker() {
  local answer
  command -v docker >/dev/null || stop_with "$could_not_run" "docker is not installed on this machine"
  answer=$(ask_docker) || stop_with "$could_not_run" "docker does not answer: ${answer:-it hangs; its log may say why}"
}

# --- images, wherever they are -----------------------------------------------------------------------------
#
# Anybody can move a tag, so an image that herd.lock knows is found by its id: on this machine, in the registry by its
# digest, in its bundle. Of one that was not recorded yet there is only the tag, for this machine and for its bundle.

bundles=$(realpath --canonicalize-missing --no-symlinks -- "$(dirname -- "${BASH_SOURCE[0]}")/../images/bundle")
found_id='' # of the image that was looked for last
tried=()    # where it was looked for, and why it did not come from there

id_of_image() { docker image inspect --format '{{.Id}}' "$1" 2>/dev/null; }

# One that came by its digest is right under whatever id: those of docker's containerd store are not those of its older one.
is_here() { # REFERENCE [ID [DIGEST]]
  found_id=$(id_of_image "${2:-$1}") ||
    { [[ -n ${3-} ]] && found_id=$(id_of_image "$(name_in_registry "$1" "$3")"); }
}

# get_image REFERENCE ID DIGEST: ID and DIGEST may be empty. Afterwards the image is here, and `found_id` is its id.
get_image() {
  ! is_here "$@" || return 0
  tried=("this machine: does not have it")
  pull_image "$@" || load_image "$@" || no_image "$@"
}

# plan_image REFERENCE ID DIGEST: says what get_image would do. The registry is knocked at, and asked nothing.
plan_image() {
  local name
  ! is_here "$@" || return 0
  tried=("this machine: does not have it")
  if name=$(name_in_registry "$1" "$3") && registry_answers "$name"; then
    say "image: pull $name"
    return
  fi
  tried+=("registry: ${name:-herd.lock has no digest of it}${name:+ does not answer}")
  if check_bundle "$1" "$2"; then
    say "image: load $(bundle_of "$1")"
    return
  fi
  no_image "$@"
}

no_image() {
  local place
  complain "the image $1${2:+ ($2)} is nowhere to be had:"
  for place in "${tried[@]}"; do
    line "  | $place" >&2
  done
  complain "on the machine that built it: images/build.sh --push and \`herdc lock --built\`; or images/build.sh --bundle, and copy images/bundle here"
  return 1
}

# --- the registry ------------------------------------------------------------------------------------------

# What the registry is asked for; fails when nobody knows a digest.
name_in_registry() { # REFERENCE DIGEST
  case $1 in
    *@sha256:*) printf '%s' "$1" ;;
    *) [[ -n $2 ]] && printf '%s@%s' "${1%:*}" "$2" ;;
  esac
}

registry_answers() { # NAME
  local place=${1%%/*} port=443
  if [[ $place == *:* ]]; then port=${place##*:} place=${place%:*}; fi
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout 3 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$place" "$port" 2>/dev/null
}

pull_image() { # REFERENCE ID DIGEST
  local name reason
  if ! name=$(name_in_registry "$1" "$3"); then
    tried+=("registry: herd.lock has no digest of it")
    return 1
  fi
  say "image: pull $name"
  if ! reason=$(docker pull --quiet "$name" 2>&1 >/dev/null); then
    tried+=("registry: $name: ${reason##*$'\n'}")
    return 1
  fi
  is_here "$name" || { tried+=("registry: $name was pulled, and docker does not find it") && return 1; }
}

# --- bundles -----------------------------------------------------------------------------------------------
#
# images/bundle/IMAGE.tar is the image as a file. IMAGE.tar.sha256 beside it says what is in it, and its digest.

bundle_of() { # REFERENCE
  local name=${1##*/}
  printf '%s/%s.tar' "$bundles" "${name%%[:@]*}"
}

# What stands beside a bundle: the id and the reference of its image, and the digest of the file.
bundled_id='' bundled_reference='' bundled_digest=''

read_bundle() { # FILE
  bundled_id='' bundled_reference='' bundled_digest=''
  [[ -r $1 && -r $1.sha256 ]] || return 1
  { read -r _ bundled_id bundled_reference && read -r bundled_digest _; } <"$1.sha256"
}

is_whole() { [[ $(sha256sum <"$1") == "$bundled_digest  -" ]]; } # FILE

# Whether the bundle holds this image, and whole.
check_bundle() { # REFERENCE ID
  local file
  file=$(bundle_of "$1")
  if ! read_bundle "$file"; then
    tried+=("bundle: $file, with its .sha256, is not there")
  elif [[ ${2:-$1} != "$bundled_id" && ${2:-$1} != "$bundled_reference" ]]; then
    tried+=("bundle: $file holds another image, $bundled_reference ($bundled_id)")
  elif ! is_whole "$file"; then
    tried+=("bundle: $file is damaged: its digest is not the one in $file.sha256")
  else
    return 0
  fi
  return 1
}

load_image() { # REFERENCE ID
  local file
  check_bundle "$1" "$2" || return 1
  file=$(bundle_of "$1")
  say "image: load $file"
  if ! quietly load --input "$file"; then
    tried+=("bundle: docker does not load $file")
  elif ! is_here "$bundled_id"; then
    tried+=("bundle: $file gave another image than $bundled_id")
  else
    return 0
  fi
  return 1
}

# --- building ------------------------------------------------------------------------------------------------

cluster=''           # name of the cluster
registry=''          # where its images are pushed; may be empty
bases=()             # images of others, by digest
images=()            # "directory reference [Dockerfile]", in the order in which they are built
declare -A recorded=() # by directory: "id [digest]" of what was built before
again=()             # directories of those that are built again on purpose

images_directory=$(dirname -- "${BASH_SOURCE[0]}")
plan=''
push=''
bundle='' # all, or names of images with a blank on both sides
build_flags=()
declare -A built=() # image IDs by reference: images that this script built, or fetched for herd.lock
builds_file=$images_directory/built.json
builds_changed=''

build_usage() {
  cat <<END
Usage: ${0##*/} [--plan] [--network NAME] [--push] [--bundle[=IMAGE]]

Builds the images of cluster $cluster on this machine's docker, each after those that it is built on. An image's tag
is made from what goes into it. An image that herd.lock records is fetched, since building it again would make another image.
The ID of each image is written to built.json, for \`herdc lock --built\`. An image is reused only if built.json has its ID:
an image that merely carries the tag, such as the result of \`docker commit\`, is replaced by a new build.

  --plan            only say what would be done
  --network NAME    network of the steps that run during a build, such as host
  --push            push each image to ${registry:-a registry (but cluster $cluster names none)}
  --bundle          save each image as a file in bundle/, for machines that reach no registry
  --bundle=IMAGE    only this one; may be given several times
  --help            this text

Exit codes: 0 done, 1 failed, 2 could not run.
END
}

say() { line "$directory: $*"; }

# Bases are named by digest: nobody can put something else under that name.
fetch_bases() {
  local base
  for base in "${bases[@]}"; do
    if ! is_here "$base"; then
      line "$base: pull"
      [[ -n $plan ]] || quietly pull "$base" || stop_with "$failed" "cannot pull $base (docker's reason is above)"
    fi
  done
}

# The classic builder reads only .dockerignore, so it receives the patterns of DOCKERFILE.dockerignore under that name.
apply_ignore_file() { # CONTEXT DOCKERFILE
  local file=$1/$2.dockerignore
  [[ -f $file ]] || return 0
  [[ -e $1/.dockerignore ]] || printf '\n.dockerignore\n' >>"$file" || return
  cp -- "$file" "$1/.dockerignore"
}

# build DIRECTORY REFERENCE DOCKERFILE [FLAG]: builds an image and sets `found_id` to the ID that the builder reports.
# The context is copied, because the file modes of a checkout depend on the umask and would become part of the image.
build() {
  local work context
  local -a flags=("${build_flags[@]}" --label "org.herdc.built-for=$cluster" "${@:4}")
  work=$(mktemp -d) || return
  # shellcheck disable=SC2064 # this directory, not a later one
  trap "rm -rf -- '$work'" EXIT
  context=$work/context
  cp -R -- "$images_directory/$1/." "$context/" || return
  chmod -R u=rwX,go=rX -- "$context" || return
  apply_ignore_file "$context" "$3" || return
  docker build "${flags[@]}" --iidfile "$work/id" --file "$context/$3" --tag "$2" "$context" 2>&1 | cat -v || return
  is_here "$(<"$work/id")" || return
  rm -rf -- "$work"
}

# Of the image at hand: a row of the table, and of what herd.lock knows.
directory='' reference='' dockerfile='' id='' digest=''

build_images() {
  local row
  for row in "${images[@]}"; do
    read -r directory reference dockerfile <<<"$row"
    read -r id digest <<<"${recorded[$directory]-}" || true
    provide_image
    [[ -z $push ]] || push_image
    [[ $bundle != all && $bundle != *" $directory "* ]] || bundle_image
  done
}

# Images are looked up by ID only, because any user of the engine can move a tag.
provide_image() {
  local known=${id:-${built[$reference]-}}
  if [[ -n $known ]] && is_here "$reference" "$known" "$digest"; then
    say "already built ($reference)"
  elif [[ -n $id ]]; then
    fetch_image
  else
    build_image
  fi
  [[ -z $plan ]] || return 0
  put_tag
  if [[ ${built[$reference]-} != "$found_id" ]]; then
    built[$reference]=$found_id
    write_builds # now, so that the build is not forgotten if a later step fails
  fi
}

build_image() {
  local -a flags=()
  [[ " ${again[*]} " != *" $directory "* ]] || flags=(--no-cache)
  if is_here "$reference"; then
    say "ignoring $found_id: it has the tag, but built.json has no record that this script built it"
    flags=(--no-cache) # the classic builder can take a committed container for a cached step
  fi
  say "build ($reference)"
  [[ -n $plan ]] || build "$directory" "$reference" "${dockerfile:-Dockerfile}" "${flags[@]}" ||
    stop_with "$failed" "image $directory was not built (docker's reason is above); those before it are here"
}

fetch_image() {
  local get=get_image
  [[ -z $plan ]] || get=plan_image
  "$get" "$reference" "$id" "$digest" ||
    stop_with "$failed" "herd.lock knows a build of $directory that is gone: \`herdc lock --refresh $directory\` has it built anew"
}

# The images that are built on this one name it by its tag.
put_tag() {
  if [[ $(id_of_image "$reference") != "$found_id" ]]; then
    say "tag $found_id as $reference"
    quietly tag "$found_id" "$reference" || stop_with "$failed" "docker did not tag $found_id"
  fi
}

push_image() {
  say "push ($reference)"
  [[ -n $plan ]] || quietly push "$reference" || stop_with "$failed" "$reference was not pushed (docker's reason is above)"
}

# --- as files --------------------------------------------------------------------------------------------------

# Written aside and renamed: a bundle is whole, or it is not there. Git does not see them unless .gitignore goes.
bundle_image() {
  local file sum
  file=$(bundle_of "$reference")
  is_here "${built[$reference]:-$id}" || true # with --plan it may not be built yet
  if read_bundle "$file" && [[ "$bundled_id $bundled_reference" == "$found_id $reference" ]] && is_whole "$file"; then
    say "already in $file"
    return
  fi
  say "save to $file"
  [[ -z $plan ]] || return 0
  mkdir -p -- "$bundles"
  [[ -e $bundles/.gitignore ]] || printf '*\n' >"$bundles/.gitignore"
  quietly save --output "$file.herd-new" "$reference" || stop_with "$failed" "docker did not save $reference"
  sum=$(sha256sum <"$file.herd-new")
  printf '# %s %s\n%s  %s\n' "$found_id" "$reference" "${sum%% *}" "${file##*/}" >"$file.sha256.herd-new"
  mv -T -- "$file.herd-new" "$file"
  mv -T -- "$file.sha256.herd-new" "$file.sha256"
}

# --- built.json ------------------------------------------------------------------------------------------------

# Loads `built` from the file that describe_builds wrote, in which each ID precedes its reference.
read_builds() {
  local text last=''
  [[ -f $builds_file ]] || return 0
  while read -r text; do
    if [[ $text =~ ^\"id\":\ \"(sha256:[0-9a-f]{64})\" ]]; then
      last=${BASH_REMATCH[1]}
    elif [[ $text =~ ^\"reference\":\ \"([^\"]+)\" ]]; then
      built[${BASH_REMATCH[1]}]=$last
      last=''
    fi
  done <"$builds_file"
}

describe_builds() {
  local row comma='' names
  printf '{\n  "images": {'
  for row in "${images[@]}"; do
    read -r directory reference _ <<<"$row"
    [[ -n ${built[$reference]-} ]] || continue
    is_here "${built[$reference]}" || continue
    names=$(docker image inspect --format '{{range .RepoDigests}}{{println .}}{{end}}' "$found_id")
    digest=$(grep -m 1 -F -- "${reference%:*}@" <<<"$names") || digest='' # not pushed
    printf '%s\n    "%s": {\n' "$comma" "$directory"
    [[ -z $digest ]] || printf '      "digest": "%s",\n' "${digest##*@}"
    printf '      "id": "%s",\n      "reference": "%s"\n    }' "$found_id" "$reference"
    comma=,
  done
  printf '\n  },\n  "version": 1\n}\n'
}

# Written whole or not at all, and only when it says something new.
write_builds() {
  local file=$builds_file text
  text=$(describe_builds) || exit "$failed"
  [[ ! -f $file || $text != "$(<"$file")" ]] || return 0
  if ! { printf '%s\n' "$text" >"$file.herd-new" && mv -T -- "$file.herd-new" "$file"; }; then
    stop_with "$failed" "the images are built, and $file could not be written"
  fi
  builds_changed=yes
}

# --- the command -----------------------------------------------------------------------------------------------

take_bundle() { # IMAGE
  [[ " ${images[*]%% *} " == *" $1 "* ]] || stop_with "$could_not_run" "there is no image $1; there are ${images[*]%% *}"
  [[ $bundle == all ]] || bundle+=" $1 "
}

build_main() {
  while (($# > 0)); do
    case $1 in
      --plan) plan=yes ;;
      --push) push=yes ;;
      --bundle) bundle=all ;;
      --bundle=*) take_bundle "${1#*=}" ;;
      --network)
        (($# > 1)) || stop_with "$could_not_run" "--network takes a name"
        build_flags+=("--network=$2")
        shift
        ;;
      --network=*) build_flags+=("$1") ;;
      --help | -h) build_usage && return ;;
      *) stop_with "$could_not_run" "there is no option $1; see --help" ;;
    esac
    shift
  done
  if [[ -n $push && -z $registry ]]; then
    stop_with "$could_not_run" "the cluster names no registry to push to"
  fi
  require_docker
  fetch_bases
  read_builds
  build_images
  [[ -n $plan || ${#images[@]} == 0 ]] || write_builds
  [[ -z $builds_changed ]] || line "wrote $builds_file: \`herdc lock --built\` takes it into herd.lock"
}

# --- removing images ---------------------------------------------------------------------------------------

# `images` has "reference [id]" here.
declare -A kept=() # by id or reference: why it stays

gc_usage() {
  cat <<END
Usage: ${0##*/} [--plan]

Removes from this machine the images that images/build.sh made for cluster $cluster and nobody needs. These stay: what a
container is made from, running or not; what this tree names; what the services of this host had before their last change;
and every image of others.

  --plan   only say what would be removed
  --help   this text

Exit codes: 0 done, 1 docker did not remove one, 2 could not run.
END
}

# One that cannot be found out stops the script: what it does not know of, it would remove.
find_kept() {
  local row word listed ids
  local -a containers
  for row in "${images[@]}"; do
    for word in $row; do kept[$word]="this tree names it"; done
  done
  listed=$(docker ps --all --quiet --no-trunc) || stop_with "$could_not_run" "docker does not list its containers"
  if [[ -n $listed ]]; then
    mapfile -t containers <<<"$listed"
    ids=$(docker container inspect --format '{{.Image}}' "${containers[@]}") ||
      stop_with "$could_not_run" "a container came or went meanwhile; run me again"
    for word in $ids; do kept[$word]="a container is made from it"; done
  fi
  for row in /var/lib/herd/state/*.images; do
    [[ -e $row ]] || continue
    ids=$(cat -- "$row") || stop_with "$could_not_run" "cannot read $row; run this as root"
    for word in $ids; do kept[$word]=${kept[$word]-"the way back of a service"}; done
  done
}

# Ours bear a label. An image that somebody built on one of ours inherits it, and does not have a tag like ours.
remove_images() {
  local listed reference id why result=$converged
  listed=$(docker image ls --no-trunc --filter "label=org.herdc.built-for=$cluster" \
    --format '{{.Repository}}:{{.Tag}} {{.ID}}') || stop_with "$could_not_run" "docker does not list its images"
  while read -r reference id; do
    [[ ${reference##*:} =~ ^[0-9a-f]{32}$ ]] || continue
    why=${kept[$reference]-${kept[$id]-}}
    if [[ -n $why ]]; then
      line "$reference: keep ($why)"
      continue
    fi
    line "$reference: remove"
    [[ -n $plan ]] || quietly image rm "$reference" || result=$failed
  done <<<"$listed"
  return "$result"
}

gc_main() {
  while (($# > 0)); do
    case $1 in
      --plan) plan=yes ;;
      --help | -h) gc_usage && return ;;
      *) stop_with "$could_not_run" "there is no option $1; see --help" ;;
    esac
    shift
  done
  require_docker
  ((EUID == 0)) || stop_with "$could_not_run" "run this as root: what services had before is in /var/lib/herd"
  find_kept
  remove_images
}
