#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::DeclId;
using model::Model;
namespace field = schema::field;

/// A need that no name of a declaration shows: an address in a text.
struct Need {
  DeclId from;
  DeclId to;
  std::string name;  ///< "git.example.com"
  Span span;
  bool certain = true;    ///< not only an address in a text, which may be for later
  bool is_image = false;  ///< the image of `from` itself comes from there
};

template <std::size_t count>
bool has_part(std::string_view variable, const std::array<std::string_view, count>& words) {
  const auto parts = split(to_lower(variable), "_");
  return std::any_of(parts.begin(), parts.end(), [&](const std::string& part) {
    return std::find(words.begin(), words.end(), part) != words.end();
  });
}

/// `ROOT_URL`, `ALLOWED_ORIGINS`: how others reach it, or who may come. Nobody is asked there.
bool is_about_others(std::string_view variable) {
  constexpr std::array<std::string_view, 14> words = {"allowed",   "base",   "callback", "cors",   "external",
                                                      "home",      "origin", "origins",  "public", "redirect",
                                                      "redirects", "root",   "site",     "trusted"};
  return has_part(variable, words);
}

/// `git clone …` in a command, `SETTINGS_REPO`: something is taken from there before the process works.
bool is_fetched(std::string_view variable, std::string_view text) {
  constexpr std::array<std::string_view, 6> words = {"clone", "download", "fetch",
                                                     "pull",  "repo",     "repository"};
  constexpr std::array<std::string_view, 5> programs = {"git clone ", "git fetch ", "git pull ", "curl ",
                                                        "wget "};
  return has_part(variable, words) ||
         std::any_of(programs.begin(), programs.end(),
                     [&](std::string_view program) { return text.find(program) != std::string_view::npos; });
}

bool answers_names(const Declaration& declaration) {
  const auto id = declaration.kind == schema::BlockType::app ? field::app::ports : field::service::ports;
  for (const auto& [name, value] : model::map(declaration, id))
    for (const auto number : {field::port::listen, field::port::machine})
      if (const auto* port = value.get<model::Record>()->find(number))
        if (*port->get<std::int64_t>() == 53) return true;
  return false;
}

/// Whether `name` stands there as a whole: not as the end of a longer one.
bool mentions(const std::string& text, const std::string& name) {
  const auto at = text.find(name);
  if (at == std::string::npos) return false;
  const auto is_part = [](char c) { return is_letter(c) || is_digit(c) || c == '-' || c == '.'; };
  const auto end = at + name.size();
  return (at == 0 || !is_part(text[at - 1])) && (end == text.size() || !is_part(text[end]));
}

class Circles {
 public:
  explicit Circles(const Model& model) : model_(model) {
    for (const auto id : model.of_kind(schema::BlockType::proxy))
      for (const auto& [domain, value] : model::map(model[id], field::proxy::route))
        if (const auto* to = value.get<model::Record>()->find(field::route::to))
          behind_[domain] = to->get<model::Record>()->owner;
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
      for (const auto id : model.of_kind(kind))
        if (answers_names(model[id])) names_ = id;
  }

  void check(DiagnosticSink& sink) {
    if (behind_.empty() && !names_.valid()) return;
    find_needs();
    if (needs_.empty()) return;
    follow_edges();
    for (const auto& need : needs_)
      if (const auto way = way_back(need); !way.empty() && is_certain(need, way)) report(need, way, sink);
  }

 private:
  void find_needs() {
    const auto* domain = model::find_text(model_[model_.cluster], field::cluster::domain);
    for (const auto kind : {schema::BlockType::service, schema::BlockType::app})
      for (const auto id : model_.of_kind(kind))
        each_text(model_[id],
                  [&](std::string_view variable, const std::string& text, const model::Value& value) {
                    if (text.find('.') == std::string::npos || is_about_others(variable)) return;
                    for (const auto& [name, owner] : behind_)
                      if ((!(owner == id) || is_fetched(variable, text)) && mentions(text, name))
                        needs_.push_back({id, owner, name, value.span, owner == id});
                    if (domain != nullptr && names_.valid() && !(names_ == id) &&
                        text.find("." + *domain) != std::string::npos)
                      needs_.push_back({id, names_, "*." + *domain, value.span});
                  });
    find_registry();
  }

  /// An image that is not on a machine yet comes from the registry. Services bring theirs as files.
  void find_registry() {
    const auto* registry = model_[model_.cluster].find(field::cluster::registry);
    if (registry == nullptr) return;
    const auto& text = *registry->get<std::string>();
    const auto found = behind_.find(text.substr(0, text.find(':')));
    if (found == behind_.end() || model_[found->second].kind != schema::BlockType::app) return;
    needs_.push_back({found->second, found->second, text, registry->span, true, true});
  }

  /// Who must run before whom; an app needs the Marathon that starts it.
  void follow_edges() {
    for (const auto& edge : model_.edges)
      if (edge.kind == model::EdgeKind::starts || edge.kind == model::EdgeKind::reads)
        wait(edge.from, edge.to, true);
    for (const auto& need : needs_) wait(need.from, need.to, need.certain);
    for (const auto marathon : model_.of_kind(schema::BlockType::service)) {
      const auto* provides = model::find_text(model_[marathon], field::service::provides);
      if (provides != nullptr && *provides == "marathon")
        for (const auto& need : needs_)
          if (model_[need.to].kind == schema::BlockType::app) wait(need.to, marathon, true);
    }
  }

  void wait(DeclId from, DeclId to, bool certain) {
    waits_for_[from].insert(to);
    if (certain) certain_.emplace(from, to);
  }

  /// Two that know each other's address, as a shop and its login do, start all the same.
  bool is_certain(const Need& need, const std::vector<DeclId>& way) const {
    if (need.certain) return true;
    for (std::size_t i = 1; i < way.size(); ++i)
      if (certain_.contains({way[i - 1], way[i]})) return true;
    return false;
  }

  /// From what is needed to who needs it; empty when there is none.
  std::vector<DeclId> way_back(const Need& need) const {
    if (need.from == need.to) return {need.to};
    std::map<DeclId, DeclId> before{{need.to, need.to}};
    std::vector<DeclId> open{need.to};
    for (std::size_t i = 0; i < open.size() && !before.contains(need.from); ++i)
      if (const auto next = waits_for_.find(open[i]); next != waits_for_.end())
        for (const auto id : next->second)
          if (before.emplace(id, open[i]).second) open.push_back(id);
    if (!before.contains(need.from)) return {};
    std::vector<DeclId> way{need.from};
    while (!(way.back() == need.to)) way.push_back(before.at(way.back()));
    std::reverse(way.begin(), way.end());
    return way;
  }

  void report(const Need& need, const std::vector<DeclId>& way, DiagnosticSink& sink) const {
    if (need.from == need.to) return report_itself(need, sink);
    std::vector<std::string> names;
    for (const auto id : way) names.push_back(model_[id].path);
    sink.report(catalog::start_circle, need.span, need.name, names.front(),
                fmt::format("that waits in turn: {}", join(names, " → ")))
        .with_note(model_[need.to].span, "this one answers there")
        .with_hint(
            "after a power cut neither starts: name a machine by its address here, or run one of them "
            "elsewhere");
  }

  void report_itself(const Need& need, DiagnosticSink& sink) const {
    sink.report(catalog::start_circle, need.span, need.name, model_[need.to].path,
                need.is_image ? "it is pulled from there itself" : "it starts with what it takes from there")
        .with_note(model_[need.to].span, "this one answers there")
        .with_hint(need.is_image
                       ? "run the registry as a service (`std.registry.server`), whose image comes as a file"
                       : "after a power cut it does not start: copy what it needs into its image");
  }

  const Model& model_;
  std::map<std::string, DeclId> behind_;  ///< host names that proxies of the cluster answer for
  DeclId names_;                          ///< the cluster's own name server
  std::vector<Need> needs_;
  std::map<DeclId, std::set<DeclId>> waits_for_;
  std::set<std::pair<DeclId, DeclId>> certain_;  ///< those that say so, or that herdc knows
};

}  // namespace

/// Each works while the other does, and none of them starts when all is off.
void start_circles(const Model& model, DiagnosticSink& sink) {
  Circles(model).check(sink);
}

}  // namespace herdc::checks
