#include "compiler/backend/runbook/backend.h"

#include "compiler/artifact/lines.h"
#include "compiler/backend/runbook/procedures.h"
#include "compiler/backend/runbook/tables.h"

namespace herdc::runbook {

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink&) {
  const auto& cluster = input.model[input.model.cluster];
  artifact::Lines lines(cluster.span);
  lines.add("# Runbook of " + input.tree).add("");
  lines.add(
      "For whoever is called at night: what runs where, where its data is, and what to do. Made by herdc "
      "from the");
  lines.add(
      "same source as the scripts beside it, whose paths are those of this directory. Each script explains "
      "itself");
  lines.add("with `--help`, and says with `--plan` what it would do.");
  add_machines(lines, input);
  add_start_order(lines, input);
  add_data(lines, input.model);
  add_procedures(lines, input.model);
  tree.add(lines.finish("RUNBOOK.md", "cluster " + cluster.name, false));
}

}  // namespace herdc::runbook
