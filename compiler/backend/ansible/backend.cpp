#include "compiler/backend/ansible/backend.h"

#include <herdc/embedded_playbook.h>

#include "compiler/backend/ansible/documents.h"
#include "compiler/linker/runtime.h"
#include "compiler/model/topology/engines/launchers.h"

namespace herdc::ansible {

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink&) {
  if (!topology::is_deployable(input.model) || tree.is_too_large()) return;
  const auto& cluster = input.model[input.model.cluster];
  const auto add = [&](std::string_view path, const artifact::Lines& lines) {
    tree.add(lines.finish("ansible/" + std::string(path), "cluster " + cluster.name, false));
  };
  const auto with_banner = [&] { return artifact::Lines(cluster.span).add(image::banner); };
  const auto add_copy = [&](std::string_view path, std::string_view text) {
    text.remove_suffix(1);  // `Lines` appends the final newline
    add(path, with_banner().add(text));
  };

  const auto deployment = backend::describe_without_ledger(input, tree);
  const auto plays = plays_of(input.model, deployment);
  const auto tags = tags_of(input.model, deployment);
  add_resources(input, deployment, tags, tree);
  add("inventory.yml", with_banner().append(artifact::print_yaml(inventory(input, plays))));
  add("site.yml", with_banner().append(print_playbook(plays, tags, cluster.span)));
  for (const auto& file : embedded::playbook) add_copy(file.path, file.bytes);

  runtime::add_module(tree, "common/capture", cluster);  // for files/launcher.sh

  // The role runs this with `bash`, and a shebang would need an executable file.
  const auto ancestry = runtime::file("scripts/ancestry.sh");
  add_copy("roles/herd/files/ancestry.sh", ancestry.substr(ancestry.find('\n') + 1));
  add_copy("roles/herd/files/conflicts.awk", runtime::file("ledger/conflicts.awk"));
}

}  // namespace herdc::ansible
