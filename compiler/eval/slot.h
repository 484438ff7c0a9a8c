#pragma once

#include <compare>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/value.h"

namespace herdc::sema {

using model::DeclId;
using model::HostId;

/// One reading of another declaration, from which edges are made. Without a target: of `host.number`.
struct Read {
  DeclId target;
  bool unordered;
  Span span;
};

/// A value of a declaration that is computed once: of a field, one entry of a field, a let, a param or an
/// output.
struct SlotKey {
  const void* what;  ///< row of the schema, or item of the syntax tree
  std::string entry;
  HostId host;  ///< not valid: the same for all hosts
  auto operator<=>(const SlotKey&) const = default;
};
struct Thunk {
  enum class State { fresh, active, done } state = State::fresh;
  std::optional<model::Value> value;
  bool varies = false;  ///< reads `host`; then `value` is absent and there is one slot a host
  std::vector<Read> reads;
};
using Slots = std::map<SlotKey, Thunk>;

/// What a circle is told with: `web.env["NAME"]`. Put together only when there is one.
struct SlotName {
  std::string_view owner = {};
  std::string_view name;
  std::string_view entry = {};

  std::string text() const;
};

}  // namespace herdc::sema
