# shellcheck shell=bash
# --- Building images ---

cluster=''           # cluster name
registry=''          # registry to push to; may be empty
bases=()             # "architecture reference" of the external base images, pinned by digest
images=()            # "directory reference", in build order
declare -A recorded=() # "id,digest,checkout digest" of the builds that herd.lock records, by `key`
rebuild=()           # directories of the images to rebuild without the build cache

images_directory=$(dirname -- "${BASH_SOURCE[0]}")
plan=''
push=''
outdated=''
bundle='' # `all`, or image names with a space on both sides
network=''
# The contents of built.json, by `key`: the images that this script built, or fetched for herd.lock.
declare -A built=() built_from=() built_as=() pushed=() # their IDs, checkout digests, references and registry digests
declare -A references=() checkout_digests=() # by directory
declare -A needed=()  # by directory: set for the images that are out of date, and for their parents
builds_file=$images_directory/built.json
builds_changed=''

build_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run] [--json] [--outdated] [--project DIR] [--builder NAME] [--network MODE] [--push] [--bundle[=IMAGE]]

Build the images of cluster $cluster in dependency order, and store them in the Docker engine. Only the images for
the architecture of that engine are built. For another one, run the script again with DOCKER_HOST=ssh://HOST.

The context of your own Dockerfile is read from the checkout, and its image is rebuilt when a file there changes. Image
builds are not reproducible, so an up-to-date image that herd.lock records is fetched instead of rebuilt. The ID of each
image is written to built.json, for \`herdc lock --built\`. An image is reused only if built.json has its ID: an image
that merely carries the tag, such as the result of \`docker commit\`, is rebuilt.

Options:
  --dry-run         Show what would be done; --plan is an alias
  --json            Print the progress as JSON lines, and the log on standard error
  --outdated        Skip the up-to-date images that herd.lock records, unless another image is built from them
  --project DIR     Directory that contains the herd sources [default: the parent of generated/, or the working directory]
  --builder NAME    docker (BuildKit) or buildah [default: docker, unless it is too old for an image]
  --network MODE    Network for RUN instructions, such as host; hermetic images never have one
  --push            Push each image to ${registry:-the registry (cluster $cluster has none)}
  --bundle          Save each image to a file in bundle/, for hosts without access to a registry
  --bundle=IMAGE    Save only this image; can be repeated
  --help            Show this help and exit

Environment:
  HERD_SECRETS      Directory with a file for the password of each \`login\` [default: the credentials of \`docker login\`]

Exit status: 0 success, 1 failure, 2 could not run.
END
}

log() { print_line "$directory: $*"; }

report_step() { # ACTION [RESOURCE]
  report_string action "$1"
  print_report build "${2:-$directory}"
}

report_done() { # IMAGE [RESOURCE]
  [[ -n $report_fd && -z $plan ]] || return 0
  report_string bytes "$(docker image inspect --format '{{.Size}}' "$1")"
  report_step 'done' "${2-}"
}

read_images() {
  source_entries "$images_directory/.." images/bases.d
  source_entries "$images_directory/.." images/build.d
  sort_entries images
}

# Pulls the missing base images. They are pinned by digest, so their content cannot change.
fetch_bases() {
  local row base
  for row in "${bases[@]}"; do
    base=${row#* }
    if [[ $row == "$architecture "* ]] && ! find_local_image "$base"; then
      print_line "$base: pull"
      report_step pull "$base"
      [[ -n $plan ]] || with_login "${base%%/*}" docker_quiet pull "$base" || die "$failed" "failed to pull $base (see Docker's error above)"
      report_done "$base" "$base"
    fi
  done
}

# The current image: its row in `images`, its entry in `recorded`, and the variables that its file in build.d sets.
# Fails if it is not needed for the architecture of the engine.
select_image() { # ROW
  read -r directory reference <<<"$1"
  key=$directory$(architecture_suffix @)
  IFS=, read -r id digest recorded_context <<<"${recorded[$key]-}" || true
  read -r -a parents <<<"${comes_after[$directory]-}" # directories of the images that it is built from
  architectures=(amd64) # of the hosts that need it
  image_flags=()        # for the builder; the first one of a hermetic image is --network=none
  features=()           # triples: Dockerfile feature, minimum Docker version, minimum buildah version or `none`
  is_host_image=''      # set if it is the `os` of a group
  context=''            # build context, relative to the project; empty if it is in the generated directory
  source_dockerfile=''  # relative to the project
  ignore_digest=''      # SHA-256 of the ignore file without carriage returns
  ignore_rules=()       # triples: `ignore` or `keep`, regex for paths, regex for directories that can contain them
  ! declare -F "options_of_$directory" >/dev/null || "options_of_$directory"
  references[$directory]=$reference
  [[ " ${architectures[*]} " == *" $architecture "* ]]
}

# Sets `checkout_digest`. Without a checkout, the recorded build is assumed to be up to date.
digest_image() {
  if [[ -n $context ]] && ! find_project; then
    [[ -n $id ]] || die "$could_not_run" "cannot find ${source_dockerfile:-$context}, the source of image $directory; use --project DIR"
    log "no checkout found; using the build that herd.lock records"
    checkout_digest=$recorded_context
    return
  fi
  [[ -z $context ]] || check_ignore_file
  checkout_digest=$(digest_context) || die "$could_not_run" "cannot read the context of image $directory"
}

# Sets `known` to the ID of an up-to-date build, if there is one. Clears `id` if the recorded build is out of date.
find_known_build() {
  checkout_digest=${checkout_digests[$directory]}
  [[ $recorded_context == "$checkout_digest" ]] || id='' digest=''
  known=$id
  [[ -n $id || ${built_from[$key]-} != "$checkout_digest" ]] || known=${built[$key]-}
}

# Finds the images that must be built and chooses their builders, so that no build starts unless all are possible.
inspect_images() {
  local row parent status=0
  for row in "${images[@]}"; do
    select_image "$row" || continue
    [[ -z ${missing_pins[$directory]-} ]] || continue
    digest_image
    checkout_digests[$directory]=$checkout_digest
    find_known_build
    [[ -z $id ]] || continue
    for parent in "$directory" "${parents[@]}"; do needed[$parent]=yes; done
    if [[ -n $known ]] && find_local_image "$known"; then continue; fi
    choose_builder || status=$could_not_run
  done
  ((status == 0)) || exit "$status"
}

build_images() {
  local row
  for row in "${images[@]}"; do
    if ! select_image "$row"; then
      log "skip: it is for ${architectures[*]}, and this engine is $architecture; set DOCKER_HOST to such an engine"
      continue
    fi
    require_pins "$directory" || continue
    if [[ -n $outdated && -z ${needed[$directory]-} ]]; then
      # Another build of the same source in built.json would contradict herd.lock.
      [[ ${built[$key]-} == "$id" ]] || built[$key]=''
      continue
    fi
    provide_image
    [[ -z $push ]] || push_image
    [[ $bundle != all && $bundle != *" $directory "* ]] || bundle_image
    report_done "$found_id"
  done
}

# Images are looked up by ID only, because any user of the engine can move a tag.
provide_image() {
  find_known_build
  if [[ -n $known ]] && find_local_image "$reference" "$known" "$digest"; then
    log "already built ($reference)"
  elif [[ -n $id ]]; then
    fetch_image
  else
    build_image
  fi
  known=$id
  [[ -n $known || -n $plan ]] || known=$(configuration_of "$found_id") || die "$failed" "cannot export image $directory"
  # Editing the context does not change `reference`, so each build of it also gets a tag of its own.
  release=$reference${checkout_digest:+-${known:7:12}}$(architecture_suffix -)
  [[ -z $plan ]] || return 0
  apply_tag "$reference"
  apply_tag "$release"
  if [[ ${built[$key]-} != "$known" || ${built_from[$key]-} != "$checkout_digest" ]]; then
    built[$key]=$known built_from[$key]=$checkout_digest built_as[$key]=$reference pushed[$key]=$digest
    write_builds # now, so that the build is not forgotten if a later step fails
  fi
}

build_image() {
  local is_tag_foreign=''
  local -a flags=()
  [[ " ${rebuild[*]} " != *" $directory "* ]] || flags=(--no-cache)
  if [[ -z $known && -n ${recorded[$key]-}${built[$key]-} ]]; then
    log "out of date: files in its context, or in that of a parent image, have changed"
  elif find_local_image "$reference"; then
    log "ignoring $found_id: it has the tag, but built.json has no record that this script built it"
    is_tag_foreign=yes
  fi
  log "build ($reference)"
  report_step build
  [[ -n $plan ]] || build "${flags[@]}" ||
    die "$failed" "failed to build image $directory (see the builder's error above); the images before it are available"
}

fetch_image() {
  local get=get_image
  [[ -z $plan ]] || get=plan_image
  report_step fetch
  "$get" "$reference" "$id" "$digest" ||
    die "$failed" "the build of $directory that herd.lock records is not available; run \`herdc lock --refresh $directory\` to rebuild it"
}

# Tags the image, because dependent images refer to it by tag.
apply_tag() { # REFERENCE
  if [[ $(id_of_image "$1") != "$found_id" ]]; then
    log "tag $found_id as $1"
    docker_quiet tag "$found_id" "$1" || die "$failed" "failed to tag $found_id"
  fi
}

# Marathon apps use `release` once herd.lock records a build, and `reference` until then.
push_image() {
  local name unrecorded
  local -a names=("$release")
  unrecorded=$reference$(architecture_suffix -)
  [[ $release == "$unrecorded" || -n ${recorded[$key]-} ]] || names+=("$unrecorded")
  [[ -z $plan ]] || names=("$unrecorded") # the ID may not be known yet
  report_step push
  for name in "${names[@]}"; do
    log "push ($name)"
    [[ -z $plan ]] || continue
    apply_tag "$name"
    with_login "${name%%/*}" docker_quiet push "$name" || die "$failed" "failed to push $name (see Docker's error above)"
    pushed[$key]=$(registry_digest)
  done
}

# Prints the digest of the current image in its repository, if the engine knows one.
registry_digest() {
  local name
  for name in $(docker image inspect --format '{{range .RepoDigests}}{{println .}}{{end}}' "$found_id"); do
    [[ ${name%@*} != "${reference%:*}" && docker.io/${name%@*} != "${reference%:*}" ]] || { echo "${name##*@}" && break; }
  done
}

# --- Bundles ---

# Saves the current image to a bundle, atomically. A .gitignore file keeps bundles out of Git.
bundle_image() {
  local file sum
  file=$(bundle_of "$reference")
  if read_bundle "$file" && [[ "$bundled_id $bundled_reference" == "$known $reference" ]] && checksum_matches "$file"; then
    log "already saved to $file"
    return
  fi
  log "save to $file"
  report_step bundle
  [[ -z $plan ]] || return 0
  mkdir -p -- "$bundles"
  [[ -e $bundles/.gitignore ]] || printf '*\n' >"$bundles/.gitignore"
  docker_quiet save --output "$file.herd-new" "$reference" || die "$failed" "failed to save $reference"
  sum=$(sha256sum <"$file.herd-new")
  printf '# %s %s\n%s  %s\n' "$known" "$reference" "${sum%% *}" "${file##*/}" >"$file.sha256.herd-new"
  mv -T -- "$file.herd-new" "$file"
  mv -T -- "$file.sha256.herd-new" "$file.sha256"
}

# --- built.json ------------------------------------------------------------------------------------------------

# Reads the file that describe_builds wrote, except for the builds of other sources.
read_builds() {
  local text name=''
  [[ -f $builds_file ]] || return 0
  while read -r text; do
    if [[ $text =~ ^\"([a-z0-9@._-]+)\":\ \{ ]]; then
      name=${BASH_REMATCH[1]}
    elif [[ -n $name && $text =~ ^\"(id|context|digest)\":\ \"(sha256:[0-9a-f]{64})\" ]]; then
      case ${BASH_REMATCH[1]} in
        id) built[$name]=${BASH_REMATCH[2]} ;;
        context) built_from[$name]=${BASH_REMATCH[2]} ;;
        digest) pushed[$name]=${BASH_REMATCH[2]} ;;
      esac
    elif [[ -n $name && $text =~ ^\"reference\":\ \"([^\"]+)\" ]]; then
      built_as[$name]=${BASH_REMATCH[1]}
    fi
  done <"$builds_file"
  for name in "${!built[@]}"; do
    [[ " ${images[*]} " == *" ${name%@*} ${built_as[$name]-} "* ]] || built[$name]=''
  done
}

describe_builds() {
  local row name comma=''
  printf '{\n  "images": {'
  for row in "${images[@]}"; do
    select_image "$row" || true
    for name in "$directory" "$directory@arm64"; do
      [[ -n ${built[$name]-} ]] || continue
      digest=${pushed[$name]-}
      if [[ $name == "$key" ]]; then
        find_local_image "$reference" "${built[$name]}" "$digest" || continue
        uses_containerd_store || digest=$(registry_digest) # that store lists a digest even without a push
      fi
      printf '%s\n    "%s": {\n' "$comma" "$name"
      [[ -z ${built_from[$name]-} ]] || printf '      "context": "%s",\n' "${built_from[$name]}"
      [[ -z $digest ]] || printf '      "digest": "%s",\n' "$digest"
      printf '      "id": "%s",\n      "reference": "%s"\n    }' "${built[$name]}" "$reference"
      comma=,
    done
  done
  printf '\n  },\n  "version": 1\n}\n'
}

# Writes built.json atomically, if its content has changed.
write_builds() {
  local file=$builds_file text
  text=$(describe_builds) || exit "$failed"
  [[ ! -f $file || $text != "$(<"$file")" ]] || return 0
  if ! { printf '%s\n' "$text" >"$file.herd-new" && mv -T -- "$file.herd-new" "$file"; }; then
    die "$failed" "the images were built, but $file could not be written"
  fi
  builds_changed=yes
}

# --- Command line ---

select_bundle() { # IMAGE
  [[ " ${images[*]%% *} " == *" $1 "* ]] || die "$could_not_run" "unknown image $1; available images: ${images[*]%% *}"
  [[ $bundle == all ]] || bundle+=" $1 "
}

build_main() {
  ((${#images[@]} + ${#bases[@]} > 0)) || die "$could_not_run" "$images_directory/build.d is missing; copy the whole generated directory"
  while (($# > 0)); do
    case $1 in
      --dry-run | --plan) plan=yes ;;
      --json) start_reports ;;
      --outdated) outdated=yes ;;
      --push) push=yes ;;
      --bundle) bundle=all ;;
      --bundle=*) select_bundle "${1#*=}" ;;
      --network | --project | --builder)
        (($# > 1)) || die "$could_not_run" "$1 requires a value"
        set -- "$1" "$1=$2" "${@:3}"
        ;;
      --network=*) network=${1#*=} ;;
      --project=*) project=${1#*=} ;;
      --builder=docker | --builder=buildah) builders=("${1#*=}") ;;
      --help | -h) build_usage && return ;;
      *) die "$could_not_run" "unknown option $1; see --help" ;;
    esac
    shift
  done
  if [[ -n $push && -z $registry ]]; then
    die "$could_not_run" "cannot push: the cluster has no registry"
  fi
  [[ -d ${project:-.} ]] || die "$could_not_run" "--project: $project is not a directory"
  require_docker
  architecture=$(docker version --format '{{.Server.Arch}}') || die "$could_not_run" "cannot determine the architecture of the Docker engine"
  read_builds
  inspect_images
  [[ -n $outdated ]] || fetch_bases # the builder pulls the ones that it needs
  build_images
  [[ -n $plan || ${#images[@]} == 0 ]] || write_builds
  [[ -z $builds_changed || -n $outdated ]] || print_line "wrote $builds_file; run \`herdc lock --built\` to record the images in herd.lock"
  [[ -z ${missing_pins[*]-} || -n $outdated ]] || exit "$failed" # `herdc deploy` continues without them
}
