#include "compiler/lower/missing_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/base/text.h"

namespace herdc::sema {
namespace {

class MissingFields {
 public:
  MissingFields(const Evaluator& evaluator, std::size_t count, const std::vector<Lacking>& lacking,
                DiagnosticSink& sink)
      : evaluator_(evaluator), sink_(sink) {
    for (std::uint32_t i = 0; i < count; ++i)
      for (const auto* component : components_of(DeclId{i})) ++made_[component];
    for (const auto& [id, rows] : lacking)
      for (const auto* component : components_of(id)) ++lacking_[{component, rows}];
  }

  void report(const Lacking& one) {
    const auto& entity = evaluator_.entity(one.id);
    const auto* component = culprit(one);
    if (component == nullptr)
      report(one.rows, entity.blueprint->name.span, evaluator_.title_of(one.id));
    else if (told_.emplace(component, one.rows).second)
      report(one.rows, component->name.span, fmt::format("component `{}`", component->name.text))
          .with_label(fmt::format("nor do {} of the {} that are made from it",
                                  lacking_[{component, one.rows}], made_[component]));
  }

 private:
  using What = std::pair<const BlockDecl*, FieldRows>;

  /// The project's own, the lowest first.
  std::vector<const BlockDecl*> components_of(DeclId id) const {
    std::vector<const BlockDecl*> components;
    for (const auto& layer : evaluator_.entity(id).layers)
      if (layer.blueprint->is_component() && !layer.blueprint->home->is_library())
        components.push_back(layer.blueprint);
    return components;
  }

  /// The lowest component of which most lack the same; some may say it themselves. Null for none.
  const BlockDecl* culprit(const Lacking& one) {
    for (const auto* component : components_of(one.id)) {
      const auto count = lacking_[{component, one.rows}];
      if (count > 1 && 2 * count > made_[component]) return component;
    }
    return nullptr;
  }

  diagnostics::Diagnostic& report(const FieldRows& rows, Span place, const std::string& who) {
    auto& diagnostic = sink_.report(catalog::missing_field, place, who, in_words(rows));
    for (const auto* row : rows) diagnostic.with_hint(fmt::format("write `{} = …`: {}", row->name, row->doc));
    return diagnostic;
  }

  const Evaluator& evaluator_;
  DiagnosticSink& sink_;
  std::map<const BlockDecl*, std::size_t> made_;  ///< how many declarations
  std::map<What, std::size_t> lacking_;
  std::set<What> told_;
};

}  // namespace

std::string in_words(const FieldRows& rows) {
  std::vector<std::string> names;
  for (const auto* row : rows) names.push_back(fmt::format("`{}`", row->name));
  return enumerate(names);
}

void report_missing_fields(const Evaluator& evaluator, std::size_t count, const std::vector<Lacking>& lacking,
                           DiagnosticSink& sink) {
  if (lacking.empty()) return;
  MissingFields missing(evaluator, count, lacking, sink);
  for (const auto& one : lacking) missing.report(one);
}

}  // namespace herdc::sema
