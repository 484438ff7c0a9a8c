# shellcheck shell=bash
# The command line of images/build.sh.
import common/lists common/messages common/project common/report images/catalog

registry='' # set by the script: the cluster's registry; may be empty

is_dry_build=''
only_outdated=''
wants_push=''
wants_all_bundles=''
wanted_bundles=()                 # the names of images
build_network=''                  # for RUN instructions; empty for the builder's default
project_option=''                 # the value of --project
allowed_builders=(docker buildah) # in order of preference

build_usage() {
  cat <<END
Usage: $script_name [--dry-run] [--json] [--outdated] [--project DIR] [--builder NAME] [--network MODE] [--push] \
[--bundle[=IMAGE]]

Build the images of cluster $cluster in dependency order, and store them in the Docker engine. Only the images for
the architecture of that engine are built. For another one, run the script again with DOCKER_HOST=ssh://HOST.

The context of your own Dockerfile is read from the checkout, and its image is rebuilt when a file there changes. Image
builds are not reproducible, so an up-to-date image that herd.lock records is fetched instead of rebuilt. The ID of each
image is written to built.json, for \`herdc lock --built\`. An image is reused only if built.json has its ID: an image
that merely carries the tag, such as the result of \`docker commit\`, is rebuilt.

Options:
  --dry-run         Show what would be done
  --json            Print the progress as JSON lines, and the log on standard error
  --outdated        Skip the up-to-date images that herd.lock records, unless another image is built from them,
                    or --push or --bundle=IMAGE has yet to publish them
  --project DIR     Directory that contains the herd sources \
[default: the parent of generated/, or the working directory]
  --builder NAME    docker (BuildKit) or buildah [default: docker, unless it is too old for an image]
  --network MODE    Network for RUN instructions, such as host; hermetic images never have one
  --push            Push each image to ${registry:-the registry (cluster $cluster has none)}
  --bundle          Save each image to a file in bundle/, for hosts without access to a registry
  --bundle=IMAGE    Save only this image; can be repeated
  --help            Show this help and exit

Environment:
  HERD_SECRETS      Directory with a file for each secret in the \`build_secrets\` of the images to build, and for the
                    password of each \`login\`, which defaults to the credentials of \`docker login\`

Exit status: 0 success, 1 failure, 2 could not run.
END
}

# parse_build_options ARG...: sets the variables above. Exits after --help.
parse_build_options() {
  local word
  while (($# > 0)); do
    word=$1
    shift
    if is_listed "$word" --network --project --builder; then
      (($# > 0)) || die "$could_not_run" "$word requires a value"
      word+="=$1"
      shift
    fi

    case $word in
      --dry-run) is_dry_build=yes ;;
      --json) start_reports ;;
      --outdated) only_outdated=yes ;;
      --push) wants_push=yes ;;
      --bundle) wants_all_bundles=yes ;;
      --bundle=*) add_wanted_bundle "${word#*=}" ;;
      --network=*) build_network=${word#*=} ;;
      --project=*) project_option=${word#*=} ;;
      --builder=docker | --builder=buildah) allowed_builders=("${word#*=}") ;;
      --help | -h) build_usage && exit ;;
      *) die "$could_not_run" "unknown option $word; see --help" ;;
    esac
  done

  if [[ -n $wants_push && -z $registry ]]; then
    die "$could_not_run" "cannot push: the cluster has no registry"
  fi
  [[ -d ${project_option:-.} ]] || die "$could_not_run" "--project: $project_option is not a directory"
}

# add_wanted_bundle NAME
add_wanted_bundle() {
  local name=$1
  is_listed "$name" "${image_names[@]}" ||
    die "$could_not_run" "unknown image $name; available images: ${image_names[*]}"
  wanted_bundles+=("$name")
}

# is_bundle_wanted NAME
is_bundle_wanted() { [[ -n $wants_all_bundles ]] || is_listed "$1" "${wanted_bundles[@]}"; }
