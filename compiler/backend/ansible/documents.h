#pragma once

#include "compiler/backend/api/backend.h"
#include "compiler/backend/api/deployment.h"
#include "compiler/formats/artifact/document.h"

namespace herdc::ansible {

/// Builds the YAML inventory, which has a group for each `machines` block and agent pool, and a host
/// for each scheduler whose launcher runs on the deploying machine.
///
/// Ansible evaluates inventory values as templates, so this holds only names and SSH settings, whose types
/// exclude template syntax.
artifact::Document inventory(const backend::Input& input);

/// Adds `ansible/cluster.json`, and a file in `ansible/cluster.d` for each service. They list what the role
/// and the first boot deploy. `tree` holds the files of the other backends.
/// docs/contributing/internal_formats.md describes the format.
void add_resources(const backend::Input& input, artifact::Tree& tree);

/// Adds `awaits_data` or `peer_ports` to `root`, the file of `service` in `ansible/cluster.d`, if a first
/// boot could otherwise start it without its data.
void add_first_boot_conditions(const model::Model& model, const backend::Deployment& deployment,
                               const backend::Deployment::Service& service, artifact::Document& root);

}  // namespace herdc::ansible
