#pragma once

#include <string>
#include <vector>

#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

namespace herdc::model {

/// A block, as a message about something in its components speaks of it.
struct MadeBlock {
  std::string title;  ///< "service `mine.web`"
  std::string path;
  std::string name;
  Span span;
  std::vector<Span> components;  ///< the bodies that it is made from
  std::vector<Span> changes;     ///< the bodies that change it
};

/// A mistake that stands in a component says for which block it matters, and when that one stands in a
/// component in turn, for which block that is needed, up to what the project declares. `blocks` are the block
/// at hand and those around it, innermost first; `more` are like it.
void note_instances(const std::vector<MadeBlock>& blocks, Span place, diagnostics::Diagnostic& diagnostic,
                    std::size_t more = 0);

/// The same for diagnostics reported after `mark`, which say nothing of the blocks: the first one that each
/// may be about. Those whose message names a block are about that one.
void name_instances(const model::Model& model, std::size_t mark, DiagnosticSink& sink);

}  // namespace herdc::model
