#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/registry.h"
#include "compiler/model/views.h"

/// The unattended installation of hosts: the answer files, the decision about disks, and the first boot.
namespace herdc::pxe {

/// A `machines` or `slaves` block with a `distribution`. Its hosts share one answer file.
struct Role {
  model::DeclId group;
  model::Typed<std::string> distribution;  ///< "debian-12" or "ubuntu-24.04"
  std::vector<model::HostId> hosts;        ///< Those that have a MAC address; never empty.
  Span mac;                                ///< The source of the first host's MAC address.
};

/// Returns the span of the `mac` of a host of `group`, a `machines` or `slaves` block.
Span mac_span(const model::Declaration& group, model::HostId host);

/// Returns the roles without errors, `machines` first. `model` may have errors.
std::vector<Role> roles(const model::Model& model);

/// Arguments of an installer's kernel, separated by spaces, and the values that they depend on.
struct KernelArguments {
  std::string text;
  std::vector<Span> origins;
};

/// Returns the arguments that make the installer of `role` install `host`.
///
/// `server_url` is the URL of the directory pxe/ without a final slash. It is inserted as it is, so it may
/// contain iPXE variables. Nothing else in the result has a special meaning to iPXE.
KernelArguments kernel_arguments(const model::Model& model, const Role& role, model::HostId host,
                                 std::string_view server_url);

/// The files that `emit_installations` generates, and the values that decide which of them exist.
struct InstallationFiles {
  std::vector<std::string> paths;  ///< In the generated directory, below pxe/install/.
  std::vector<Span> origins;
};
InstallationFiles installation_files(const model::Model& model);

/// Reports invalid disks, SSH keys and installer settings. `model` may have errors.
void check_installations(const model::Model& model, DiagnosticSink& sink);

/// Runs `check_installations`, and adds `installation_files` to `tree` with the owner `owner`.
void emit_installations(const model::Model& model, const std::string& owner, artifact::Tree& tree,
                        DiagnosticSink& sink);

/// Appends a resource for each host of a role, for `herdc plan`.
void installation_state(const backend::Input& input, const backend::TreeDiff& compared,
                        backend::State& state);

/// The kinds of the resources that `installation_state` produces.
extern const std::array<backend::ResourceKind, 1> installation_kinds;

/// Warns about changes that let the installer erase a disk.
void check_erased_disks(const backend::PlanContext& context);

}  // namespace herdc::pxe
