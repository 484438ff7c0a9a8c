#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/eval/evaluator.h"

/// Hosts as sources write them. What is wrong is reported at `place`: then nothing comes out.
namespace herdc::sema {

/// All names of `core[1..3]`.
std::optional<std::vector<std::string>> pattern_names(Evaluator& evaluator, const std::string& pattern,
                                                      Span place, const Frame& frame);

/// The host with that name. `listed`: among others, so that a near name is there already.
std::optional<HostId> find_host(Evaluator& evaluator, const std::string& name, Span place, const Frame& frame,
                                bool listed = false);

/// `machines.hosts`: a pattern, a list of patterns, or a map from patterns to what is known of those hosts.
/// They exist from here on; out comes the list of them.
EvalResult define_hosts(Evaluator& evaluator, DeclId machines, const Value& value, Span place,
                        const Frame& frame);

}  // namespace herdc::sema
