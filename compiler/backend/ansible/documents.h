#pragma once

#include "compiler/backend/registry.h"
#include "compiler/formats/artifact/document.h"

namespace herdc::ansible {

/// Builds the YAML inventory, which has a group for each `machines` block and agent pool, and a host
/// for each scheduler whose launcher runs on the deploying machine.
///
/// Ansible evaluates inventory values as templates, so this holds only names and SSH settings, whose types
/// exclude template syntax.
artifact::Document inventory(const model::Model& model);

/// Returns the services, agent pools and apps that a deployment skips, each with the missing pins that it or
/// one of its dependencies needs.
image::MissingPins skipped_declarations(const backend::Input& input);

/// Builds `cluster.json`, which scripts/lib/herd_project.py reads without Ansible's templating.
/// docs/reference/ansible.md describes the format.
artifact::Document cluster_data(const backend::Input& input);

}  // namespace herdc::ansible
