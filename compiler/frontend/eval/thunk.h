#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "compiler/model/value.h"

namespace herdc::sema {

using model::DeclId;
using model::HostId;
using model::Value;

/// The result of an evaluation.
///
/// Empty if an error has been reported, or if the value needs a host and none is bound (see
/// `Dependencies::varies`). Callers propagate an empty result without reporting another error.
using EvalResult = std::optional<Value>;

/// One read of another declaration. Lowering turns reads into edges of the dependency graph.
struct Read {
  DeclId target;   ///< invalid for a read of `host.number`
  bool unordered;  ///< inside `unordered(…)`, so it does not affect the start order
  Span span;
  bool uses_name = false;  ///< see `model::Edge::name_use`
  /// If set, the read becomes a `model::AddressUse` with this port, instead of an edge.
  std::optional<std::string> port = {};
};

/// Everything that an evaluation depended on.
struct Dependencies {
  std::vector<Read> reads;
  bool varies = false;  ///< it read `host` while no host was bound, so it must be repeated for each host
};

/// A value that is computed on first use: a field, a map entry, a `let`, a param, an output or a block
/// header.
struct Thunk {
  enum class State { pending, running, done } state = State::pending;
  EvalResult value;  ///< empty if `dependencies.varies`; each host then has its own thunk
  Dependencies dependencies;
};

/// The identity of a thunk within its instance.
struct ThunkKey {
  std::variant<schema::FieldId, const void*> subject;  ///< a field, or the address of the defining node
  std::string entry = {};                              ///< the key of a map entry; empty for a whole value
  HostId host = {};                                    ///< invalid for the value that all hosts share
  auto operator<=>(const ThunkKey&) const = default;
};
using Thunks = std::map<ThunkKey, Thunk>;

/// The name of a thunk in a cycle error, such as `web.env["NAME"]`.
struct ThunkName {
  std::string_view owner = {};
  std::string_view name;
  std::string_view entry = {};

  std::string to_string() const;
};

}  // namespace herdc::sema
