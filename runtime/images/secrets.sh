# shellcheck shell=bash
# The build secrets of the selected image. The builder reads each one from its file, and mounts it only during a step.
import common/capture common/messages images/catalog

# herdc sets HERD_BUILD_SECRETS where it leaves the logins to the user's HERD_SECRETS.
readonly build_secret_directory=${HERD_BUILD_SECRETS:-${HERD_SECRETS-}}

# Fails, and logs why, unless each secret has a file that a builder can read.
require_build_secrets() {
  local i name file status=0
  for ((i = 0; i < ${#build_secrets[@]}; i += 2)); do
    name=${build_secrets[i + 1]}
    file=$build_secret_directory/$name
    if [[ -z $build_secret_directory || ! -f $file || ! -r $file || ! -s $file ]]; then
      log_error "image $selected_name needs the build secret $name;" \
        "run \`herdc build --images\`, or set HERD_SECRETS to a directory with the value in the file $name"
      status=1
    elif [[ $file == *[,\"]* ]]; then # the value of `--secret` is a line of CSV
      log_error "a builder cannot read $file, because its path contains a comma or a quote"
      status=1
    fi
  done
  return "$status"
}

# pass_build_secrets ARRAY_NAME: appends the builder's options to an array, and makes `forward_log` hide the values.
pass_build_secrets() {
  local -n builder_options=$1
  local i file
  for ((i = 0; i < ${#build_secrets[@]}; i += 2)); do
    file=$build_secret_directory/${build_secrets[i + 1]}
    builder_options+=("--secret=id=${build_secrets[i]},src=$file")
    add_secret_lines "$file"
  done
}
