#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/docker/container.h"
#include "compiler/model/views.h"

namespace herdc::docker {

/// Formats the value that a field has on one host.
using ValueFormatter = std::function<std::string(const model::Value&)>;

/// A `Container` under construction. All arguments are added through this class, which reports values that
/// cannot be passed to a program: those with a NUL byte and those that are too long.
class ContainerBuilder {
 public:
  ContainerBuilder(const model::Model& model, model::DeclId service, DiagnosticSink& sink);

  const model::Model& model() const { return model_; }
  model::DeclId id() const { return id_; }
  model::ServiceView service() const { return model::ServiceView(model_[id_]); }
  const std::vector<model::HostId>& hosts() const { return hosts_; }
  DiagnosticSink& sink() const { return sink_; }

  /// Adds the flag `--name=value`. The first of `origins` is the span for diagnostics.
  void flag(std::string_view name, const ShellWord& value, std::vector<Span> origins);
  void flag(std::string_view name, std::string_view value, std::vector<Span> origins);

  /// Converts `value`, which must exist, to a shell word. A value that varies by host is added to the host
  /// table as the variable `column`, and the word refers to that variable.
  ///
  /// `subject` names the value in diagnostics. `overhead` is the number of other bytes in the same argument.
  /// Without `format`, the value is formatted as in string interpolation.
  ShellWord word(model::View value, const std::string& column, std::string_view subject, std::size_t overhead,
                 const ValueFormatter& format = {});

  /// Reports `value` if it cannot be passed to a program. The other parameters are as for `word`.
  void check_argument(std::string_view value, std::string_view subject, Span span, std::size_t overhead);

  Container container;

 private:
  const model::Model& model_;
  const model::DeclId id_;
  const std::vector<model::HostId> hosts_;
  DiagnosticSink& sink_;
};

/// Adds the flags for host names, the network mode and published ports.
void add_networking(ContainerBuilder& builder);

/// Adds the firewall rules for the `allow_from` of a port that is open on `address`.
void add_restriction(ContainerBuilder& builder, model::PortView port, const ShellWord& address);

/// Adds the flags of an isolated container, and reports the settings with which it could bypass the firewall.
void add_isolation(ContainerBuilder& builder, bool is_identified);

/// Formats the numbers of a port if they start at `first`: "80", or "8000-8010" for a range.
std::string port_numbers(model::PortView port, std::int64_t first, std::string_view separator = "-");

/// Adds the flags for name resolution, devices, GPUs and privileges, and those of `docker_flags`. Call it
/// after `add_networking`, whose host entries `extra_hosts` must not repeat.
void add_options(ContainerBuilder& builder);

/// Adds the flags of `docker_flags`. Reports those that have a field, belong to the scripts or weaken
/// isolation.
void add_docker_flags(ContainerBuilder& builder);

/// Adds the mounts for volumes, configuration files and secrets.
void add_storage(ContainerBuilder& builder);

/// Adds the files of the service's `config`, and returns how to install them. Returns std::nullopt if there
/// is no configuration, or after reporting that it is incomplete.
std::optional<ReloadedFiles> add_config_files(ContainerBuilder& builder);

/// Adds the secrets that the service lists in `secrets`.
void add_secret_files(ContainerBuilder& builder);

/// Adds `name` to `templates`, and its secrets to the container, if `value` contains a secret on any host.
void add_template(ContainerBuilder& builder, model::View value, const std::string& name,
                  std::vector<Word>& templates);

/// Returns the start of a label whose value is the address that `name` leads to. A running container receives
/// new host entries, but a program may never resolve a name again, so the label replaces it if the address
/// changes.
std::string link_label(const std::string& name);

/// Adds the environment variable `name` if `value` is a secret on any host, and returns whether it is.
bool add_secret_variable(ContainerBuilder& builder, const std::string& name, model::AnyView value);

}  // namespace herdc::docker
