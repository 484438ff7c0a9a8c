# shellcheck shell=bash
# How a later run recognizes a container. Two labels hold a digest of its definition, which decides whether it must be
# replaced, and a description, from which the differences are listed.
import common/messages docker/containers docker/flags service/container/definition service/container/image
import service/container/settings

desired_description='' # one quoted shell word per line
digest_input=''        # the part of it that the digest covers
desired_digest=''      # sha256:HEX, once find_desired_digest has run

# Sets the first two variables. The definition must have been loaded, and the image must have been looked up.
describe_definition() {
  local i
  local -a words=("--image-id=$image_id" "${flags[@]}" ${health_command:+"--health-cmd=$health_command"})
  words+=("${secret_env[@]/#/--secret-env=}")
  # The arguments are numbered, so that their order counts and none can be mistaken for a flag.
  for i in "${!args[@]}"; do
    words+=("--argument=$((i + 1))=${args[i]}")
  done
  printf -v desired_description '%q\n' "${words[@]}"

  # The digest leaves out the image's reference, because only its ID decides what runs. Its first line is a version.
  without_updatable_flags "$desired_description"
  digest_input=herd-create-2$'\n'$REPLY
  desired_digest=''
  printf -v desired_description '%q\n%s' "--image=$image" "${desired_description%$'\n'}"
}

# Sets `desired_digest`, or exits.
find_desired_digest() {
  local digest
  [[ -z $desired_digest ]] || return 0
  digest=$(exec sha256sum <<<"$digest_input") || die "$could_not_run" "cannot compute the digest of the definition"
  desired_digest=sha256:${digest%% *}
}

# has_desired_definition ID: tests the digest of an inspected container. The same description implies the same digest.
has_desired_definition() {
  local id=$1
  if [[ -n $desired_description && ${container[$id.label.org.herdc.definition]-} == "$desired_description" ]]; then
    return 0
  fi
  find_desired_digest
  [[ ${container[$id.label.org.herdc.digest]-} == "$desired_digest" ]]
}

# without_updatable_flags DESCRIPTION: returns the other lines in REPLY. limits.sh compares those flags instead.
without_updatable_flags() {
  local line kept=''
  while IFS= read -r line; do
    if [[ -n $line ]] && ! is_updatable "$line"; then
      kept+=$line$'\n'
    fi
  done <<<"$1"
  REPLY=${kept%$'\n'}
}
