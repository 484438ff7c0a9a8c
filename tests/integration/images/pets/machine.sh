#!/usr/bin/env bash
# Runs on the virtual host of pets.sh.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
# shellcheck source=tests/integration/images/pets/builders.sh
source "$integration/images/pets/builders.sh"
# shellcheck source=tests/integration/images/pets/recipes.sh
source "$integration/images/pets/recipes.sh"
trap 'exit 143' TERM

page=$root/docs/concepts/dockerfile-only.md
export HOME=$WORK/home
# images/build.sh must find Debian's Docker client, which has BuildKit without a plugin.
mkdir "$WORK/bin"
ln -s "$docker" ${HERDC_BUILDAH:+"$HERDC_BUILDAH/bin/buildah"} "$WORK/bin"
PATH=$WORK/bin:$PATH

only=${2-}
is_selected() { [[ -z $only || $only == "$1" ]]; }

# herdc STATUS ARG…: runs herdc, which must exit with STATUS. Writes $WORK/report and $WORK/errors.
herdc() {
  local status=0
  "$HERDC" "${@:2}" >"$WORK/report" 2>"$WORK/errors" || status=$?
  [[ $status == "$1" ]] || fail "herdc ${*:2}: exit status $status, expected $1: $(cat "$WORK/errors" "$WORK/report")"
}

# project NAME DOCKERFILE…: declares an image for each Dockerfile, compiles the project and enters its directory.
project() {
  local file name target
  mkdir "$WORK/$1" && cd "$WORK/$1"
  cp -r "$WORK/context" . && cp "${@:2}" context
  printf 'cluster %s { domain = "example.com" }\n' "$1" >cluster.herd
  for file in context/*.Dockerfile; do
    name=$(basename "$file" .Dockerfile) target=''
    if [[ $name == target ]]; then
      target=', target = "wanted"'
    fi
    printf 'image of-%s { dockerfile = "%s"%s }\n' "${name//_/-}" "$file" "$target" >>cluster.herd
  done
  herdc 0 lock
  herdc 0 build
  quietly "generated/$1/images/build.sh" --dry-run
  mv "$WORK/out" plan
}
reference_of() { sed -n "s/^of-${1//_/-}: build (\(.*\))$/\1/p" plan | grep . || fail "no image $1 in: $(cat plan)"; }
build_and_record() {
  quietly generated/*/images/build.sh --network none
  herdc 0 lock --built
}

# lock_as_bases STATUS NAME…: declares the published images as third-party bases, and locks them in $WORK/bases.
lock_as_bases() {
  local name
  rm -rf "$WORK/bases" && mkdir "$WORK/bases"
  {
    printf 'cluster bases { domain = "example.com", trusted_publishers = ["docker.io/vendor"] }\n'
    for name in "${@:2}"; do
      printf 'base of-%s { repository = "docker.io/vendor/%s", tag = "1" }\n' "${name//_/-}" "$name"
    done
  } >"$WORK/bases/cluster.herd"
  herdc "$1" lock "$WORK/bases/cluster.herd"
}
verdict_of() {
  jq -r --arg name "docker.io/vendor/$1@" \
    '.verdicts | to_entries[] | select(.key | startswith($name)) | .value[].verdict' "$WORK/bases/herd.lock"
}

# --- Pets ---

# audit_pet NAME REFERENCE: gives pet:1 the tag of the recorded image, as someone who deploys it would.
audit_pet() {
  quietly docker tag pet:1 "$2"
  quietly docker save --output "$WORK/pet.tar" "$2"
  herdc 1 audit "$WORK/pet.tar" --require recorded --format json
  mv "$WORK/report" "$1.json"
}

# audit_rebuild STATUS LEVEL: audits the pet of the last audit_pet with --rebuild.
audit_rebuild() {
  herdc "$1" audit "$WORK/pet.tar" --rebuild --build-network none --format json
  jq -e --arg level "$2" '.images[0].level == $level' "$WORK/report" >/dev/null || fail "not $2: $(<"$WORK/report")"
}

# rebuild_pet NAME: prints the column `--rebuild`. A pet that matches is also audited as the recorded build.
rebuild_pet() {
  local id
  if [[ $(jq -r '.images[0].level' "$1.json") != matches ]]; then
    audit_rebuild 1 consistent
    echo 'not rebuilt'
    return 0
  fi

  audit_rebuild 1 matches
  id=$(jq -r '.images[0].id' "$1.json")
  cp herd.lock honest.lock
  jq --arg id "$id" '.images[][].id = $id' honest.lock >herd.lock
  audit_rebuild 1 recorded
  mv honest.lock herd.lock
  # The tiny base lacks the mount points of a container, and each builder leaves other ones behind.
  jq -r '["/dev", "/proc", "/run", "/sys", "/etc/hostname", "/etc/hosts", "/etc/resolv.conf"] as $mount_points
    | [.images[0].rebuild.steps[] | "`\(([.files[].path] - $mount_points)[])` of `\(.instruction | split(" ")[0])`"]
    | join(", ")' "$WORK/report"
}

check_pets() {
  local name reference
  local -a names
  project pets "$integration/images/pets/app.Dockerfile"
  reference=$(reference_of app)
  build_and_record
  herdc 0 audit --docker "$reference" --require recorded
  herdc 0 audit --docker "$reference" --rebuild --build-network none --require reproduced
  quietly docker tag "$reference" app:1

  mapfile -t names < <(declare -F | sed -n 's/^declare -f pet_//p')
  ((${#names[@]} >= 25)) || fail "only ${#names[@]} pets"
  for name in "${names[@]}"; do
    log "pet $name"
    "pet_$name"
    publish pet:1 "vendor/$name"
    audit_pet "$name" "$reference"
    rebuild_pet "$name" >"$name.rebuild"
  done

  log "herdc lock refuses the handcrafted ones, even from a trusted publisher"
  lock_as_bases 1 "${names[@]}"
  for name in "${names[@]}"; do
    echo "$name $(verdict_of "$name") $(jq -r '.images[0].level' "$name.json") $(<"$name.rebuild")"
  done | sort >found
  # shellcheck disable=SC2016 # backticks are Markdown
  sed -n 's/^| `\([a-z_]*\)` | .* | `\([a-z-]*\)` | \(consistent\|matches\) | \(.*\) |$/\1 \2 \3 \4/p' "$page" |
    sort >documented
  diff documented found >&2 || fail "the table in $page is out of date"
  [[ $(grep -cF "error[HERD6070]" "$WORK/errors") == "$(grep -c " handcrafted " found)" ]] ||
    fail "not every handcrafted image was refused: $(cat "$WORK/errors")"

  log "the audit names the layer and the files"
  jq -e '.images[0].evidence | .layer == 4 and .files == ["/root/.bash_history", "/srv/app.txt"]' \
    interactive.json >/dev/null ||
    fail "wrong evidence: $(cat interactive.json)"
  jq -e '.images[0].evidence | .layer == 2 and .files[0] == "/root/.bash_history"' replay.json >/dev/null ||
    fail "wrong evidence: $(cat replay.json)"
}

# --- Honest images ---

can_build() { # BUILDER SHAPE
  case $1:$2 in
    classic:here_documents | classic:mounts) false ;;
    buildah*:base_without_history) false ;; # see docs/how-to/audit.md
  esac
}

# assert_no_alarm LEVEL BUILDER SHAPE…: audits the images that have the references of these shapes, and locks them.
assert_no_alarm() {
  local shape
  local -a references=() options=()
  (($# - 2 >= 25)) || fail "only $(($# - 2)) honest images"
  for shape in "${@:3}"; do
    references+=("$(reference_of "$shape")")
    publish "${references[-1]}" "vendor/$shape"
  done
  if [[ $1 == reproduced ]]; then
    options=(--rebuild --build-network none)
  fi
  herdc 0 audit --docker "${references[@]}" "${options[@]}" --require "$1" --format json
  # One Dockerfile copies session files on purpose, which is worth a warning.
  jq -e '(.images | length) > 0 and all(.findings[]; .code == "HERD8008" and (.message | contains("dotfiles")))' \
    "$WORK/report" >/dev/null || fail "$2: $(jq .findings "$WORK/report")"
  lock_as_bases 0 "${@:3}"
  log "$2: $(($# - 2)) images reach \"$1\"; verdicts: $(jq -r '.verdicts[][].verdict' "$WORK/bases/herd.lock" | sort |
    uniq -c | xargs)"
}

check_honest() {
  local builder file shape
  local -a files=() shapes flags
  for file in "$integration"/images/pets/honest/*.Dockerfile; do
    if [[ -n $HERDC_BUILDAH || $file != */here_documents.* ]]; then
      files+=("$file")
    fi
  done
  project honest "${files[@]}"
  for builder in classic buildah buildah_layers; do
    is_selected "$builder" || continue
    shapes=()
    for file in context/*.Dockerfile; do
      shape=$(basename "$file" .Dockerfile) flags=()
      can_build "$builder" "$shape" || continue
      if [[ $shape == target ]]; then
        flags+=(--target wanted)
      fi
      if [[ $builder != buildah ]]; then
        flags+=(--label one=1 --label two=2)
      fi
      "build_$builder" honest:1 "${flags[@]}" --file "$file" context
      quietly docker tag honest:1 "$(reference_of "$shape")"
      shapes+=("$shape")
    done
    assert_no_alarm matches "$builder" "${shapes[@]}"
  done

  is_selected buildkit || return 0
  # images/build.sh uses BuildKit, which has no here-documents in Docker 20.10.
  sed -i /here_documents/d cluster.herd
  herdc 0 build
  build_and_record
  mapfile -t shapes < <(sed -n 's|.*"context/\(.*\)\.Dockerfile".*|\1|p' cluster.herd)
  assert_no_alarm recorded BuildKit "${shapes[@]}"
  assert_no_alarm reproduced BuildKit "${shapes[@]}"
}

registry "$WORK/registry"
mirror_for_skopeo "$HOME"
sed -i '1i unqualified-search-registries = ["docker.io"]' "$HOME/.config/containers/registries.conf"
start_engine
make_bases
if is_selected pets; then check_pets; fi
if [[ $only != pets ]]; then check_honest; fi
