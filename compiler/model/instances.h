#pragma once

#include <string>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::model {

/// A declaration as it is named in the notes of a diagnostic about one of its components.
struct InstanceInfo {
  std::string title;  ///< "service `mine.web`"
  std::string path;
  std::string name;
  Span span;
  std::vector<Span> components;  ///< The bodies of its components.
  std::vector<Span> changes;     ///< The bodies of the blocks that modify it.
};

/// Adds notes that lead from an error at `span` in a component to the declaration in the project that
/// instantiates it, through any components in between.
///
/// `blocks` is the affected declaration followed by its owners. `more` counts other affected instances.
void note_instances(const std::vector<InstanceInfo>& blocks, Span span, diagnostics::Diagnostic& diagnostic,
                    std::size_t more = 0);

/// Applies `note_instances` to the diagnostics reported since `mark`. A diagnostic is attributed to the
/// declaration that it names, or else to the first instance of the component.
void name_instances(const model::Model& model, std::size_t mark, DiagnosticSink& sink);

/// Returns the name of a declaration, or that of its original if it is a replica, followed by the names of
/// the declarations that contain it, except for a cluster. An override for `db` thus also covers the jobs
/// inside `db`.
std::vector<std::string> subjects_of(const Model& model, const Declaration& declaration);

/// Attributes the suppressible errors reported since `mark` to `declaration`. All instances of a component
/// report at the same span, but each has its own `allow`, so `name_instances` must know the instance.
inline void attach_owner(const Declaration& declaration, std::size_t mark, DiagnosticSink& sink) {
  if (sink.mark() == mark) return;
  for (auto& found : sink.take_since(mark)) {
    if (found.code.severity == diagnostics::Severity::deny) found.instance_names = {declaration.path};
    sink.add(std::move(found));
  }
}

}  // namespace herdc::model
