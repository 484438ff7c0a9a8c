#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/frontend/eval/evaluator.h"

/// Defines hosts, finds them by name, and evaluates `host` and its attributes.
namespace herdc::sema {

/// Adds the hosts of `machines` to the host table and returns them as a list.
///
/// `value` is its `hosts` field: a pattern, a list of patterns, or a map from patterns to attributes. Reports
/// invalid patterns and duplicate hosts. The list leaves out the hosts in `retired`.
EvalResult define_hosts(Evaluator& ev, DeclId machines, const Value& value, Span span, const Frame& frame);

/// Expands a pattern such as `core[1..3]` into host names. Reports an invalid or too large pattern.
std::optional<std::vector<std::string>> expand_pattern(Evaluator& ev, const std::string& pattern, Span span,
                                                       const Frame& frame);

/// Returns the host called `name`, evaluating all `machines` first if necessary. Reports an unknown host.
/// `in_range` means that the name is one of several from a pattern, which changes the hint.
std::optional<HostId> find_host(Evaluator& ev, const std::string& name, Span span, const Frame& frame,
                                bool in_range = false);

/// Returns the hosts that `id` runs on or defines. Empty for other kinds, and after an error.
std::vector<HostId> hosts_of(Evaluator& ev, DeclId id);

/// Returns whether `id` is a group whose hosts are all retired.
bool is_retired_group(Evaluator& ev, DeclId id);

/// Returns the same as `hosts_of`, and makes the current value inherit the start order of the host list.
std::vector<HostId> read_hosts(Evaluator& ev, DeclId id);

/// Evaluates `cluster.hosts`: the hosts of all machine groups and agent pools of `cluster`, sorted by name.
EvalResult cluster_hosts(Evaluator& ev, DeclId cluster, Span span);

/// Evaluates the name `host`. If no host is bound, marks the current value as varying and returns an empty
/// result.
EvalResult current_host(Evaluator& ev, Span span, const Frame& frame);

/// Returns the names of the attributes that every host has.
std::vector<std::string> host_attributes();

/// Evaluates an attribute of a host, such as `name` or `address`.
EvalResult host_attribute(Evaluator& ev, HostId host, const std::string& name, Span span, const Frame& frame);

/// Evaluates a field of the group of `host` for that host, unless its row of the inventory has a value.
EvalResult host_field(Evaluator& ev, HostId host, const std::string& name);

/// Evaluates the `address` or the `public_address` of `host`. Replaces a DNS name with its address in
/// herd.lock.
EvalResult host_address(Evaluator& ev, HostId host, const std::string& field = "address");

/// Evaluates `host.ordinal`. A host keeps the number that herd.lock records; new hosts are numbered in the
/// order of the service's `on` field.
EvalResult host_ordinal(Evaluator& ev, Span span, const Frame& frame);

}  // namespace herdc::sema
