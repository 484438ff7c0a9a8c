#pragma once

#include "compiler/artifact/document.h"
#include "compiler/backend/registry.h"

namespace herdc::ansible {

/// Builds the YAML inventory, which has a group for each `machines` block and agent pool.
///
/// Ansible evaluates inventory values as templates, so this holds only names and SSH settings, whose types
/// exclude template syntax.
artifact::Document inventory(const model::Model& model);

/// Builds `cluster.json`, which scripts/lib/herd_project.py reads without Ansible's templating.
/// docs/reference/ansible.md describes the format.
artifact::Document cluster_data(const backend::Input& input);

}  // namespace herdc::ansible
