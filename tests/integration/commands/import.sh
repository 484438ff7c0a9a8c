#!/usr/bin/env bash
# Imports Compose files with the real Docker Compose and git, and without an engine.
set -euo pipefail
tests=$(dirname "${BASH_SOURCE[0]}")/../..

directory=$("$tests/harness/conda.sh" docker-compose)
if [[ $("$directory/docker-compose" version --short) == 1.* ]]; then
  echo 'SKIP: the docker-compose in PATH has version 1' >&2
  exit 77
fi
export PYTHONPATH=$tests/cli/helpers:$tests/cli
PATH=$directory:$PATH exec python3 -B "$tests/cli/importing/compose.py" "$@"
