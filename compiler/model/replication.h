#pragma once

#include "compiler/model/model.h"

namespace herdc::model {

/// Describes how several instances of a service or an app relate to each other.
struct Replication {
  enum class Mode {
    unknown,     ///< not declared
    stateless,   ///< instances keep no state, so they are interchangeable
    replicated,  ///< instances replicate their state among themselves
    single,      ///< each instance has state of its own, so only one may run
  };
  Mode mode = Mode::unknown;
  Span span = {};  ///< the declaration of the mode; unknown if there is none
};

/// Returns the `replication` of a service or an app: its own field, or else that of the nearest image or base
/// that sets one.
Replication replication_of(const Model& model, const Declaration& workload);

}  // namespace herdc::model
