#pragma once

#include "compiler/backend/registry.h"
#include "compiler/formats/artifact/document.h"

namespace herdc::ansible {

/// Builds the YAML inventory, which has a group for each `machines` block and agent pool, and a host
/// for each scheduler whose launcher runs on the deploying machine.
///
/// Ansible evaluates inventory values as templates, so this holds only names and SSH settings, whose types
/// exclude template syntax.
artifact::Document inventory(const backend::Input& input);

/// Builds `cluster.json`, which lists what the role and the first boot deploy, in order. `tree` holds the
/// files of the other backends. docs/reference/ansible.md describes the format.
artifact::Document describe_resources(const backend::Input& input, const artifact::Tree& tree);

}  // namespace herdc::ansible
