#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::HostId;
using model::Model;
using model::Value;

// They always fit each other.
constexpr std::string_view good_number = "host.ordinal";
constexpr std::string_view good_list =
    R"herd(join([for h in self.hosts: "\(at(host.ordinal, h))@\(h)"], ","))herd";

/// What is wrong, where, and what would be right there.
struct Problem {
  std::string text;
  Span span;
  std::string_view good = good_list;
};

using Numbers = std::map<std::string, std::int64_t>;

bool is_number_of_member(std::int64_t number) {
  return number >= 1 && number <= 255;
}

/// HOSTS: "1@ops1,2@ops2", or names whose numbers are their places. Nothing for a number that is none.
std::optional<std::vector<std::pair<std::string, std::int64_t>>> read_members(const std::string& text) {
  std::vector<std::pair<std::string, std::int64_t>> members;
  for (const auto& entry : split(text, ",")) {
    const auto at = entry.find('@');
    const auto number = at == std::string::npos ? std::optional(std::int64_t(members.size() + 1))
                                                : parse_integer(entry.substr(0, at));
    if (!number) return std::nullopt;
    members.emplace_back(at == std::string::npos ? entry : entry.substr(at + 1), *number);
  }
  return members;
}

/// As the image's own start script refuses it.
std::optional<Problem> problem_of_list(const std::string& text, const std::string& host, Span span,
                                       Numbers& numbers) {
  const auto members = read_members(text);
  if (!members) return Problem{"HOSTS is no list of NUMBER@HOST", span};
  std::map<std::int64_t, std::string> names;
  for (const auto& [name, number] : *members) {
    if (!is_number_of_member(number))
      return Problem{fmt::format("HOSTS makes {} number {}, and numbers go from 1 to 255", name, number),
                     span};
    const auto [other, fresh] = names.emplace(number, name);
    if (!fresh && other->second == name) return Problem{fmt::format("HOSTS names {} twice", name), span};
    if (!fresh)
      return Problem{fmt::format("HOSTS gives number {} to both {} and {}", number, other->second, name),
                     span};
    if (!numbers.emplace(name, number).second)
      return Problem{fmt::format("HOSTS names {} twice", name), span};
  }
  if (!numbers.contains(host)) return Problem{fmt::format("HOSTS does not name {}", host), span};
  return std::nullopt;
}

std::optional<Problem> problem_on(const Model& model, const model::Declaration& service, HostId host) {
  const auto *id = domain::env_value(service, "ZK_SERVER_ID"), *hosts = domain::env_value(service, "HOSTS");
  const auto* name = domain::env_value(service, "HOSTNAME");
  if (id == nullptr || hosts == nullptr) return std::nullopt;
  const auto number = domain::integer_on(*id, host);
  const auto* list = model::for_host(*hosts, host).get<std::string>();
  const auto* own =
      name == nullptr ? &model.hosts[host].name : model::for_host(*name, host).get<std::string>();
  if (!number || list == nullptr || own == nullptr) return std::nullopt;
  const auto place = model::for_host(*id, host).span;
  if (!is_number_of_member(*number))
    return Problem{fmt::format("ZK_SERVER_ID is {}, and numbers go from 1 to 255", *number), place,
                   good_number};
  Numbers numbers;
  if (auto problem = problem_of_list(*list, *own, model::for_host(*hosts, host).span, numbers))
    return problem;
  if (numbers[*own] == *number) return std::nullopt;
  return Problem{
      fmt::format("ZK_SERVER_ID is {}, and HOSTS makes {} number {}", *number, *own, numbers[*own]), place,
      good_number};
}

}  // namespace

/// ZooKeeper's servers know each other by numbers, which lie beside their data.
void member_numbers(const Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (!is_zookeeper(model, model[id])) continue;
    for (const auto host : model.hosts_of(id)) {
      const auto problem = problem_on(model, model[id], host);
      if (!problem) continue;
      sink.report(catalog::wrong_member, problem->span, model[id].path, model.hosts[host].name, problem->text)
          .with_note(model[id].span, "this one")
          .with_hint(fmt::format("`ZK_SERVER_ID = {}` and `HOSTS = {}` always fit each other", good_number,
                                 good_list))
          .with_fix(diagnostics::replacement_fix(problem->span, std::string(problem->good)));
      break;  // the others follow from it
    }
  }
}

}  // namespace herdc::checks
