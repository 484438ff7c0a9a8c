# shellcheck shell=bash
# The images of the cluster, as the generated files in images/bases.d and images/build.d describe them. An image is
# named after its directory in images/. The other modules work on one image at a time, which select_image chooses.
import common/entries common/messages common/pins

readonly images_directory=$generated_directory/images

ignores_recorded_builds='' # set by the script: `yes` to build as if herd.lock recorded nothing

# Set by the files. In `comes_after`, they also list the images that each one is built from.
bases=()                # "ARCHITECTURE REFERENCE" of the third-party images, pinned by digest
images=()               # "NAME REFERENCE"; read_images sorts them into build order
rebuild=()              # the names of the images to build without the build cache
declare -gA recorded=() # "ID,REGISTRY_DIGEST,CHECKOUT_DIGEST" of the builds in herd.lock, by build key

image_names=()              # in build order
declare -gA reference_of=() # by name

# The selected image.
selected_name=''
selected_reference=''
selected_key=''     # the name of its build in herd.lock and built.json: NAME or NAME@arm64
selected_parents=() # the names of the images that it is built from
locked_id=''        # these three are its entry in `recorded`, and may be empty
locked_digest=''
locked_context=''

# Its options. A file that has any defines the function options_of_NAME, which sets them.
architectures=()     # of the hosts that need it
image_flags=()       # for the builder; the first one of a hermetic image is --network=none
features=()          # triples: Dockerfile feature, minimum Docker version, minimum buildah version or `none`
build_secrets=()     # pairs: the ID in the Dockerfile, the name of the secret
is_host_image=''     # `yes` if it is the `os` of a group
context=''           # the build context, relative to the checkout; empty if it is in the generated directory
source_dockerfile='' # relative to the checkout
ignore_digest=''     # the SHA-256 of the ignore file without carriage returns
ignore_rules=()      # triples: `ignore` or `keep`, regex for paths, regex for directories that can contain them

read_images() {
  local row
  source_entries images/bases.d
  source_entries images/build.d
  if [[ -n $ignores_recorded_builds ]]; then
    recorded=()
  fi

  sort_entries images
  for row in "${images[@]}"; do
    image_names+=("${row%% *}")
    reference_of[${row%% *}]=${row#* }
  done
}

# build_key NAME ARCHITECTURE: returns the name of a build in REPLY.
build_key() {
  local name=$1 suffix=@$2
  REPLY=$name${suffix%@amd64}
}

# select_image NAME ARCHITECTURE: sets the variables above. Fails if no host of that architecture needs the image.
select_image() {
  local name=$1 wanted=$2
  set_log_prefix "$name"
  selected_name=$name
  selected_reference=${reference_of[$name]}
  build_key "$name" "$wanted"
  selected_key=$REPLY
  read -r -a selected_parents <<<"${comes_after[$name]-}"
  IFS=, read -r locked_id locked_digest locked_context <<<"${recorded[$selected_key]-}"

  architectures=(amd64) image_flags=() features=() build_secrets=() is_host_image=''
  context='' source_dockerfile='' ignore_digest='' ignore_rules=()
  if declare -F "options_of_$name" >/dev/null; then
    "options_of_$name"
  fi
  [[ " ${architectures[*]} " == *" $wanted "* ]]
}

is_hermetic() { [[ ${image_flags[0]-} == --network=none ]]; }

# lacks_pins NAME: tests whether the file of an image says that it depends on a pin that herd.lock lacks.
lacks_pins() { [[ -n ${missing_pins[$1]-} ]]; }
