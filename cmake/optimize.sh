#!/usr/bin/env bash
# Builds the fastest herdc in build/optimized, with GCC's profile-guided and link-time optimization. That compiles
# everything twice: the first program records how often it takes each branch while it works on the sample projects.
#
#   cmake/optimize.sh [TARGET…]   Build these targets, or `herdc`
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
# Both builds share the directory, because GCC looks for the profile of an object file beside it.
directory=$PWD/build/optimized
herdc=$directory/herdc
stamp=$directory/profiled

# configure FLAGS [OPTION…]: sets further compiler flags and CMake options. ccache cannot cache these builds.
configure() {
  cmake --preset release -B "$directory" -DBUILD_TESTING=OFF -DCCACHE=OFF -DCMAKE_CXX_FLAGS="$1" "${@:2}" >/dev/null
}

build() {
  cmake --build "$directory" --parallel "$(tests/build.sh --jobs)" --target "$@"
}

# Runs the everyday commands on copies of the examples and of the golden tests' projects. Some of those have errors on
# purpose. The benchmark's inputs are left out, so that it measures a program that has not seen them.
train() {
  local samples=$directory/samples entry built=0
  mkdir "$samples"
  cp -r examples tests/golden "$samples"
  find "$samples" -name generated -type d -prune -exec rm -r {} +
  while read -r entry; do
    (
      cd "$(dirname "$entry")"
      export XDG_CACHE_HOME=$samples/cache
      "$herdc" build && "$herdc" build && "$herdc" check && "$herdc" plan --from .
    ) </dev/null &>/dev/null && built=$((built + 1))
  done < <(find "$samples" -name cluster.herd)
  rm -r "$samples"
  echo "profiled the builds of $built projects"
  ((built > 0))
}

is_profile_current() {
  [[ -e $stamp && -z $(find CMakeLists.txt cmake compiler grammar tools -newer "$stamp" -print -quit) ]]
}

if ! is_profile_current; then
  rm -rf "$directory"
  configure '-fprofile-generate -fprofile-update=atomic -DHERDC_COVERAGE'
  touch "$stamp.new" # now, so that an edit during the build counts as a later one
  build herdc
  find "$directory" -name '*.gcda' -delete # of the code generators
  train
  find "$directory" -name main.cpp.gcda -delete # HERDC_COVERAGE changes that file
  # With partial training, the functions that have not run are optimized as usual, and not for size. While it links,
  # GCC 12 wrongly claims that std::string reads and copies too much.
  quiet='-Wno-missing-profile -Wno-stringop-overflow -Wno-stringop-overread'
  configure "-fprofile-use -fprofile-partial-training $quiet" -DCMAKE_INTERPROCEDURAL_OPTIMIZATION=ON
  mv "$stamp.new" "$stamp"
fi
build "${@:-herdc}"
