#pragma once

#include <map>
#include <vector>

#include "compiler/backend/marathon/draft.h"

namespace herdc::marathon {

/// What Marathon's own validation asks of an app beyond the form of its fields. On the whole document, so
/// that it holds for what is written in `marathon { … }` as well.
void check_rules(const Draft& draft);

// Its parts.
void check_constraints(const Draft& draft);
void check_health_checks(const Draft& draft);
void check_container(const Draft& draft);
void check_addresses_of_tasks(const Draft& draft);
void check_secrets(const Draft& draft);
void check_required_ports(const Draft& draft);
void check_upgrades(const Draft& draft);
void check_limits(const Draft& draft);
void check_volumes(const Draft& draft);
void check_fetches(const Draft& draft);

/// A service port that an app asks for. Load balancers listen on it.
struct Claim {
  std::int64_t port;
  std::string app;
  bool fixed;  ///< the number is the machine's port, and load balancers get it for want of another
  Span span;
};
std::vector<Claim> claims_of(const Draft& app);

/// What apps can be to each other: service ports, ids and groups. Drafts are large; none is kept.
class Together {
 public:
  explicit Together(DiagnosticSink& sink) : sink_(sink) {}
  void add(const model::Declaration& app, const std::vector<Claim>& claims);
  void check_groups() const;  ///< once all are there

 private:
  DiagnosticSink& sink_;
  std::map<std::int64_t, Claim> claims_;  ///< by service port
  std::vector<const model::Declaration*> apps_;
};

/// What is wrong with the form of a regular expression of Java's: "a `[` of this one is not closed"; "" when
/// nothing is.
std::string_view expression_problem(std::string_view expression);

/// Whether a backtracking matcher can take for ever over the expression: something that repeats inside
/// something that repeats.
bool can_be_endless(std::string_view expression);

/// The ports array that indexes of checks count in.
const Json::Items& ports_of(const Json& document);

}  // namespace herdc::marathon
