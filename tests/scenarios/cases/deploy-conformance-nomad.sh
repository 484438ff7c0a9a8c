# The conformance suite on a real Nomad with one server and two clients.
# shellcheck source=tests/harness/rigs/nomad.sh
source "$harness/rigs/nomad.sh"
# shellcheck source=tests/scenarios/conformance/suite.sh
source "$scenarios/conformance/suite.sh"

machines=(ops100) agents=(worker130 worker140)
start_nomad_machines "${agents[@]}"
sed -i '/^app web/,$d; s/"ops\[100..120 step 10\]"/"ops100"/' "$source/cluster.herd"
echo 'let batch = nomad' >>"$source/cluster.herd"
# shellcheck disable=SC2119 # the arguments are optional
test_guarantees
