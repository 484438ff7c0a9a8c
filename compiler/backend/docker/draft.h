#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/backend/docker/container.h"
#include "compiler/diagnostics/sink.h"
#include "compiler/image/contexts.h"
#include "compiler/model/model.h"

namespace herdc::docker {

/// How the value of one host is written.
using Spell = std::function<std::string(const model::Value&)>;

/// A container that is being decided: what may be looked at, and the only ways to add a word to it. Every
/// value is checked here for what no argument of a program can hold.
class Draft {
 public:
  Draft(const model::Model& model, model::DeclId service, DiagnosticSink& sink);

  const model::Model& model() const { return model_; }
  model::DeclId id() const { return id_; }
  const model::Declaration& service() const { return model_[id_]; }
  /// Where a field of the service was written.
  Span place(schema::FieldId field) const { return model::place(service(), field); }
  bool is_bridged() const;
  DiagnosticSink& sink() const { return sink_; }

  /// Adds `--name=value`.
  void flag(std::string_view name, ShellWord value, Span origin);
  void flag(std::string_view name, std::string_view value, Span origin);

  /// The word for a value that may vary by host: its text, or the variable `column` of the table. `what` and
  /// `around`, the bytes beside it in the same argument, are for the diagnostics.
  ShellWord word(const model::Value& value, const std::string& column, std::string_view what,
                 std::size_t around, const Spell& spell);
  /// Written as an interpolation would.
  ShellWord word(const model::Value& value, const std::string& column, std::string_view what,
                 std::size_t around);

  Container container;

 private:
  void check(std::string_view value, std::string_view what, Span span, std::size_t around);

  const model::Model& model_;
  const model::DeclId id_;
  const std::vector<model::HostId> hosts_;
  DiagnosticSink& sink_;
};

/// The service's `env`, and what its image reads besides and the machine knows: HOSTNAME, and PORT_NAME for
/// each port. What asks for these is the key's place.
model::Map variables_of(const Draft& draft);
/// What says whether the container is told the name of its machine, which differs from row to row.
std::vector<Span> askers_for_names(const Draft& draft);

// What is decided about one part of a container; decide.cpp calls them in the order of the script.
void decide_names(Draft& draft);  ///< machines that it knows by name
void decide_network(Draft& draft);
void decide_ports(Draft& draft);
void decide_mounts(Draft& draft);
/// What no container may have something else at.
void check_target(Draft& draft, const std::string& target, Span span);
void decide_inputs(Draft& draft);  ///< configuration and secrets
void decide_command(Draft& draft);
void decide_gate(Draft& draft, const image::Contexts& images);

}  // namespace herdc::docker
