# shellcheck shell=bash
# images/built.json: the images that build.sh has built, or fetched for herd.lock. `herdc lock --built` reads the file.
# The engine is queried once, before the first build, so writing the file needs no call of Docker. A build host may
# have no jq, so the file is always printed whole, in one layout, and read line by line.
import common/files common/messages docker/images images/catalog images/engine

readonly builds_file=$images_directory/built.json

# The entries, by build key.
declare -gA built_id=()        # the digest of the image's configuration; empty if the entry was dropped
declare -gA built_context=()   # the digest of the files in the checkout that it was built from
declare -gA built_digest=()    # its digest in the registry
declare -gA is_exclusive=()    # `yes` if only this environment may run it
declare -gA built_engine_id=() # its ID in this engine; empty if the image is gone

has_written_builds=''

# Reads the file, and drops each entry whose reference is no longer that of its image.
read_builds() {
  local line key=''
  local -A built_reference=()
  [[ -f $builds_file ]] || return 0
  while read -r line; do
    if [[ $line =~ ^\"([a-z0-9@._-]+)\":\ \{ ]]; then
      key=${BASH_REMATCH[1]}
    elif [[ -n $key && $line =~ ^\"(id|context|digest)\":\ \"(sha256:[0-9a-f]{64})\" ]]; then
      case ${BASH_REMATCH[1]} in
        id) built_id[$key]=${BASH_REMATCH[2]} ;;
        context) built_context[$key]=${BASH_REMATCH[2]} ;;
        digest) built_digest[$key]=${BASH_REMATCH[2]} ;;
      esac
    elif [[ -n $key && $line =~ ^\"reference\":\ \"([^\"]+)\" ]]; then
      built_reference[$key]=${BASH_REMATCH[1]}
    elif [[ -n $key && $line == '"exclusive": true,' ]]; then
      is_exclusive[$key]=yes
    fi
  done <"$builds_file"

  for key in "${!built_id[@]}"; do
    if [[ -z ${built_reference[$key]-} || ${built_reference[$key]} != "${reference_of[${key%@*}]-}" ]]; then
      drop_build "$key"
    fi
  done
}

# Sets `built_engine_id` for the builds of this engine's architecture.
locate_builds() {
  local name key
  local -a keys=() expected=()
  for name in "${image_names[@]}"; do
    build_key "$name" "$engine_architecture"
    key=$REPLY
    [[ -n ${built_id[$key]-} ]] || continue
    keys+=("$key")
    build_tag "${reference_of[$name]}" "${built_id[$key]}" "${built_context[$key]-}"
    expected+=("${reference_of[$name]}" "$REPLY")
  done

  expect_images "${expected[@]}" # this finds their IDs too
  for key in "${keys[@]}"; do
    if find_local_image "${reference_of[${key%@*}]}" "${built_id[$key]}" "${built_digest[$key]-}"; then
      built_engine_id[$key]=$REPLY
    fi
  done
}

# record_build KEY ENGINE_ID ID CHECKOUT_DIGEST REGISTRY_DIGEST: writes a new build to the file at once, so that it is
# not forgotten if a later step fails.
record_build() {
  local key=$1 engine_id=$2 id=$3 checkout_digest=$4 digest=$5
  built_engine_id[$key]=$engine_id
  if [[ ${built_id[$key]-} != "$id" || ${built_context[$key]-} != "$checkout_digest" ]]; then
    built_id[$key]=$id
    built_context[$key]=$checkout_digest
    built_digest[$key]=$digest
    write_builds
  fi
}

# record_origin KEY: notes whether a new build of the selected image must stay in this environment. It may contain what
# a build secret gave access to, and a host that builds can alter it.
record_origin() {
  is_exclusive[$1]=''
  if [[ ${#build_secrets[@]} != 0 || ${DOCKER_HOST-} == ssh://* ]]; then
    is_exclusive[$1]=yes
  fi
}

# record_push KEY REGISTRY_DIGEST
record_push() { built_digest[$1]=$2; }

# drop_build KEY
drop_build() { built_id[$1]=''; }

# herd.lock records the builds, so the script's own files are not committed. The file that says so is not committed
# either, because it must stay when git switches to a branch without this generated directory.
hide_from_git() {
  local file=$images_directory/.gitignore
  if [[ ! -e $file ]]; then
    replace_file "$file" 0644 printf '/%s\n' .gitignore built.json bundle/
  fi
}

# Writes the file atomically, if its contents have changed.
write_builds() {
  local text
  hide_from_git
  text=$(print_builds)
  if has_contents "$builds_file" "$text"; then
    return 0
  fi
  if ! write_durably "$builds_file" 0644 "$text"; then
    die "$failed" "the images were built, but $builds_file could not be written"
  fi
  has_written_builds=yes
}

# Prints the file, without the images that are gone. The builds of another architecture are in another engine, so their
# entries stay as they are.
print_builds() {
  local name own_key key digest separator=''
  printf '{\n  "images": {'
  for name in "${image_names[@]}"; do
    build_key "$name" "$engine_architecture"
    own_key=$REPLY
    for key in "$name" "$name@arm64"; do
      [[ -n ${built_id[$key]-} ]] || continue
      [[ $key != "$own_key" || -n ${built_engine_id[$key]-} ]] || continue

      digest=${built_digest[$key]-}
      # The containerd store lists a digest even without a push.
      if [[ $key == "$own_key" && -z $has_containerd_store ]]; then
        registry_digest "${built_engine_id[$key]}" "${reference_of[$name]}"
        digest=$REPLY
      fi
      printf '%s\n' "$separator"
      print_build "$key" "$digest"
      separator=,
    done
  done
  printf '\n  },\n  "version": 1\n}\n'
}

# print_build KEY REGISTRY_DIGEST: prints one entry, without a final newline. No value needs escaping.
print_build() {
  local key=$1 digest=$2
  printf '    "%s": {\n' "$key"
  if [[ -n ${built_context[$key]-} ]]; then
    printf '      "context": "%s",\n' "${built_context[$key]}"
  fi
  if [[ -n $digest ]]; then
    printf '      "digest": "%s",\n' "$digest"
  fi
  if [[ -n ${is_exclusive[$key]-} ]]; then
    printf '      "exclusive": true,\n'
  fi
  printf '      "id": "%s",\n' "${built_id[$key]}"
  printf '      "reference": "%s"\n' "${reference_of[${key%@*}]}"
  printf '    }'
}
