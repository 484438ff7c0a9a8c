#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/checks/server_list.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::HostId;
using model::Model;
namespace field = schema::field;

struct Member {
  DeclId ensemble;
  HostId host;
};
/// "ops1:2181" and the like.
using Members = std::map<std::string, Member, std::less<>>;

void add_members(const Model& model, DeclId id, Members& members) {
  const auto& domain = model[model.cluster].find(field::cluster::domain);
  for (const auto& [name, value] : model::map(model[id], field::service::ports)) {
    const auto& port = *value.get<model::Record>();
    const auto* number = port.find(field::port::machine);
    if (number == nullptr) number = port.find(field::port::listen);
    if (number == nullptr) continue;
    for (const auto host : model.hosts_of(id)) {
      const auto& machine = model.hosts[host];
      const auto add = [&](const std::string& word) {
        members[fmt::format("{}:{}", word, *number->get<std::int64_t>())] = {id, host};
      };
      add(machine.name), add(machine.address);
      if (domain != nullptr) add(fmt::format("{}.{}", machine.name, *domain->get<std::string>()));
    }
  }
}

/// `expression` in place of the servers; "" when that takes more than quotes.
std::string in_place(const ServerList& written, const std::string& expression) {
  const auto around = written.before + written.behind;
  if (around.empty()) return expression;
  if (around.find_first_of("\"\\\n") != std::string::npos) return "";
  return fmt::format("\"{}\\({}){}\"", written.before, expression, written.behind);
}

struct Finding {
  DeclId reader;
  std::string name;
  ServerList written;
  DeclId ensemble;
  std::string problem;
  Span span;
};

std::string_view port_of(std::string_view word) {
  return word.substr(word.rfind(':'));
}

/// The member in the list on whose port most of the list is; null when it names no member.
const std::string* known_in(const std::vector<std::string>& list, const Members& members) {
  const std::string* best = nullptr;
  std::ptrdiff_t most = 0;
  for (const auto& word : list) {
    const auto together = std::count_if(
        list.begin(), list.end(), [&](const std::string& other) { return port_of(other) == port_of(word); });
    if (members.contains(word) && together > most) best = &word, most = together;
  }
  return best;
}

/// `known` is a member that the list names. Not one of several ensembles, or of services on several ports:
/// but a machine that stands there once, and has a member on the port of `known`, was meant to be that
/// member.
bool is_of_one(const std::vector<std::string>& list, const Members& members, std::string_view known) {
  const auto ensemble = members.find(known)->second.ensemble;
  const auto machine = [](std::string_view word) { return word.substr(0, word.rfind(':')); };
  return std::all_of(list.begin(), list.end(), [&](const std::string& word) {
    const auto same_machine = [&](const std::string& other) { return machine(other) == machine(word); };
    if (port_of(word) != port_of(known))
      return members.contains(fmt::format("{}{}", machine(word), port_of(known))) &&
             std::count_if(list.begin(), list.end(), same_machine) == 1;
    const auto found = members.find(word);
    return found == members.end() || found->second.ensemble == ensemble;
  });
}

/// "" when the list is complete.
std::string problem_of(const Model& model, const std::vector<std::string>& list, const Members& members,
                       std::string_view known) {
  std::set<HostId> named;
  for (const auto& word : list) {
    const auto found = members.find(word);
    if (found == members.end() || port_of(word) != port_of(known))
      return fmt::format("`{}` is none of them", word);
    if (!named.insert(found->second.host).second) return fmt::format("`{}` stands there twice", word);
  }
  std::vector<HostId> missing;
  for (const auto host : model.hosts_of(members.find(known)->second.ensemble))
    if (!named.contains(host)) missing.push_back(host);
  return missing.empty() ? ""
                         : names_of(model, missing) + (missing.size() == 1 ? " is" : " are") + " missing";
}

class Lists {
 public:
  explicit Lists(const Model& model) : model_(model) {
    for (const auto id : model.of_kind(schema::BlockType::service))
      if (is_ensemble(model, model[id])) add_members(model, id, members_);
  }

  bool empty() const { return members_.empty(); }

  void look_at(DeclId reader) {
    const auto see = [&](std::string_view name, const std::string& text, const model::Value& value) {
      look_at(reader, name, text, value);
    };
    each_text(model_[reader], see);
    for (const auto& [name, value] : model_[reader].outputs)
      if (const auto* text = value.get<std::string>()) see(name, *text, value);
  }

  void report(DiagnosticSink& sink) const {
    for (const auto& finding : findings_)
      if (!is_copy(finding)) report(finding, sink);
  }

 private:
  void look_at(DeclId reader, std::string_view name, const std::string& text, const model::Value& value) {
    if (text.find(':') == std::string::npos) return;
    auto written = servers_in(text);
    const auto& list = written.list;
    const auto* known = known_in(list, members_);
    if (known == nullptr || !is_of_one(list, members_, *known)) return;
    auto problem = problem_of(model_, list, members_, *known);
    if (problem.empty()) return;
    const auto ensemble = members_.find(*known)->second.ensemble;
    findings_.push_back(
        {reader, std::string(name), std::move(written), ensemble, std::move(problem), value.span});
  }

  /// It was read from somebody who has the same list.
  bool is_copy(const Finding& finding) const {
    return std::any_of(findings_.begin(), findings_.end(), [&](const Finding& other) {
      if (other.written.list != finding.written.list || &other == &finding) return false;
      if (other.reader == finding.reader) return &other < &finding;
      return std::any_of(model_.edges.begin(), model_.edges.end(), [&](const model::Edge& edge) {
        return edge.from == finding.reader && edge.to == other.reader;
      });
    });
  }

  /// How the service itself lists all its members on the port of one of them.
  static std::string endpoints_of(const model::Declaration& ensemble, const std::string& one) {
    for (const auto& [name, value] : model::map(ensemble, field::service::ports)) {
      const auto* number = value.get<model::Record>()->find(field::port::machine);
      if (number != nullptr && one.ends_with(fmt::format(":{}", *number->get<std::int64_t>())))
        return fmt::format("join(self.ports.{}.endpoints, \",\")", name);
    }
    return "";
  }

  void report(const Finding& finding, DiagnosticSink& sink) const {
    const auto& ensemble = model_[finding.ensemble];
    const bool own = finding.reader == finding.ensemble;
    std::string good = own ? endpoints_of(ensemble, finding.written.list.front()) : "";
    for (const auto& [name, value] : ensemble.outputs)
      if (good.empty() && value.get<std::string>() != nullptr) good = ensemble.path + "." + name;
    auto& report =
        sink.report(catalog::other_members, finding.span, finding.name, ensemble.path, finding.problem)
            .with_note(model::place(ensemble, field::service::on), "these are all")
            .with_hint(good.empty() ? "" : fmt::format("`{}` names all of them, whoever they are", good));
    if (const auto text = good.empty() ? "" : in_place(finding.written, good); !text.empty())
      report.with_fix(diagnostics::replacement_fix(finding.span, text));
  }

  const Model& model_;
  Members members_;
  std::vector<Finding> findings_;
};

}  // namespace

/// Who knows only some members of an ensemble is cut off while those are away, although the ensemble works.
void member_lists(const Model& model, DiagnosticSink& sink) {
  Lists lists(model);
  if (lists.empty()) return;
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
    for (const auto id : model.of_kind(kind)) lists.look_at(id);
  lists.report(sink);
}

}  // namespace herdc::checks
