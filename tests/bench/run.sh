#!/usr/bin/env bash
# Benchmarks the program that $HERDC names, or else that of cmake/optimize.sh. Run it on an idle machine.
#
#   tests/bench/run.sh [--runs N] [--small] [PART...]
#                                   Time the commands on several shapes of input, a build against Pkl and `cp -r`, and
#                                   a launcher. --help lists the parts. The part `peers` needs `pkl` in PATH.
#   tests/bench/run.sh --audit      Compare `herdc audit` of a 1 GB archive with sha256sum instead
#   tests/bench/run.sh --contexts   Measure the effect of ignored directories on `herdc check` instead
#   tests/bench/run.sh --deploy     Measure deployments to 200 hosts, and the probe of one host, instead; requires root
#   tests/bench/run.sh --compose [--runs N] [JOB...]
#                                   Compare deployments to real hosts with Compose instead, and with Kamal if `kamal`
#                                   and `kamal-proxy` are in PATH; requires root. deploy-compose.sh lists the jobs.
#   tests/bench/run.sh --idle       Measure the CPU time of a host that receives no request instead; requires root
#   tests/bench/run.sh --proxy      Measure the proxy with 5,000 routes and with 2,000 tasks instead; requires root
#   tests/bench/run.sh --lsp        Measure the language server against `herdc check` instead
set -euo pipefail
if [[ ${HERDC-} == */* ]]; then
  HERDC=$(realpath --canonicalize-existing -- "$HERDC")
fi
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if [[ -z ${HERDC-} ]]; then
  cmake/optimize.sh
  HERDC=$PWD/build/optimized/herdc
fi
export HERDC
[[ ${1-} != --audit ]] || exec python3 -B tests/bench/audit.py
[[ ${1-} != --contexts ]] || exec python3 -B tests/bench/contexts.py
[[ ${1-} != --lsp ]] || exec python3 -B tests/bench/lsp.py
if [[ ${1-} == --deploy ]]; then
  status=0
  tests/scenarios/run.sh tests/bench/deploy-speed.sh || status=$?
  tests/bench/probe.sh || status=$?
  exit "$status"
fi
if [[ ${1-} == --compose ]]; then
  shift
  if [[ ${1-} == --runs ]]; then
    export HERDC_BENCH_RUNS=${2:?--runs needs a number}
    shift 2
  fi
  HERDC_BENCH_JOBS=$* HERDC_BENCH_PATH=$PATH exec tests/scenarios/run.sh tests/bench/deploy-compose.sh
fi
[[ ${1-} != --idle ]] || exec tests/scenarios/run.sh tests/bench/deploy-idle.sh
[[ ${1-} != --proxy ]] || exec tests/bench/proxy.sh "${@:2}"
exec python3 -B tests/bench/main.py "$@"
