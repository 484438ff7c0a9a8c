#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/model/model.h"

/// The slaves as Marathon sees them when it looks for a place.
namespace herdc::checks {

struct Slave {
  model::HostId host;
  model::DeclId pool;
  std::map<std::string, std::string, std::less<>> attributes;  ///< with `hostname`
};

std::vector<Slave> slaves_of(const model::Model& model);

/// A flag as one slave has it; null when it is not set.
const model::Value* flag(const model::Declaration& pool, std::string_view name, model::HostId host);

/// One of an app's `constraints`: "rack", "GROUP_BY", "3".
struct Constraint {
  std::string field;
  std::string operation;
  std::string value;  ///< "" when there is none
  Span span;
};
std::vector<Constraint> constraints_of(const model::Declaration& app);

/// Where the tasks of apps may run. Most apps have the constraints of others, and are answered at once. An
/// expression with groups, or with more than two repetitions, is taken to admit every slave.
class Admissions {
 public:
  explicit Admissions(const model::Model& model) : slaves_(slaves_of(model)) {}

  struct Admitted {
    std::vector<const Slave*> slaves;
    std::map<model::DeclId, std::int64_t> pools;  ///< how many of each
    Constraint last;                              ///< that took the last slave away
  };
  const std::vector<Slave>& slaves() const { return slaves_; }
  const Admitted& of(const std::vector<Constraint>& constraints);

 private:
  std::vector<Slave> slaves_;
  std::map<std::string, Admitted> known_;  ///< by the text of all constraints
};

}  // namespace herdc::checks
