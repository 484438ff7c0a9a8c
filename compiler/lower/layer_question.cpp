#include "compiler/lower/layer_question.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

using model::Model;

bool continues(std::string_view rest) {
  return rest.starts_with('.') || rest.starts_with('[');
}

/// Those whose path, or else whose name in the tree, the words begin with; the longest one.
std::vector<DeclId> declarations(std::string_view words, const Model& model,
                                 std::string model::Declaration::*word, std::size_t& length) {
  std::vector<DeclId> best;
  length = 0;
  for (std::uint32_t i = 0; i < model.declarations.size(); ++i) {
    const auto& name = model[DeclId{i}].*word;
    if (model.proxies.contains(DeclId{i})) continue;  // nobody wrote the service of a proxy
    if (!words.starts_with(name) || !continues(words.substr(name.size())) || name.size() < length) continue;
    if (name.size() > length) best.clear();
    best.push_back(DeclId{i});
    length = name.size();
  }
  return best;
}

/// `.KEY`, `["KEY"]`
std::string entry_of(std::string_view rest) {
  if (rest.starts_with("[\"") && rest.ends_with("\"]")) return std::string(rest.substr(2, rest.size() - 4));
  return std::string(rest.empty() ? rest : rest.substr(1));
}

/// Params, lets and outputs.
std::vector<std::string> further_names(const Instance& entity) {
  std::vector<std::string> names;
  for (const auto& layer : entity.layers) {
    for (const auto& [name, entry] : layer.blueprint->names)
      if (entry.param != nullptr || entry.let != nullptr) names.push_back(name);
    for (const auto& item : layer.blueprint->body->items)
      if (const auto* binding = std::get_if<ast::Binding>(&item.node); binding != nullptr && binding->output)
        names.push_back(binding->name.text);
  }
  return names;
}

Result<LayerQuestion> member(DeclId id, std::string_view rest, const Evaluator& evaluator,
                             const Model& model) {
  const auto end = std::min(rest.find_first_of(".[", 1), rest.size());
  LayerQuestion question{id, std::string(rest.substr(1, end - 1)), {}, entry_of(rest.substr(end))};
  const auto kind = model[id].kind;
  question.field = schema::find_field(kind, question.name);
  auto names = further_names(evaluator.entity(id));
  const bool known = std::find(names.begin(), names.end(), question.name) != names.end();
  if (question.field || (known && question.entry.empty())) return question;
  for (auto& field : schema::field_names(kind)) names.push_back(std::move(field));
  return Failure{fmt::format("{} has no field `{}`; {}", with_article(schema::info(kind).name), question.name,
                             suggest(question.name, names, "there are").text)};
}

Failure nothing_called(std::string_view words, const SymbolTable& outline, const Model& model) {
  std::vector<std::string> names;
  for (std::uint32_t i = 0; i < model.declarations.size(); ++i)
    if (!model[DeclId{i}].library) names.push_back(model[DeclId{i}].path);
  for (const auto& [name, entry] : outline.project->names)
    if (entry.param != nullptr || entry.let != nullptr) names.push_back(name);
  const std::string whole(words), block(words.substr(0, words.rfind('.')));
  if (std::find(names.begin(), names.end(), whole) != names.end())
    return {fmt::format("`{0}` is a whole block: write `{0}.FIELD`", whole)};
  return {fmt::format("no declaration is called `{}`; {}", block, suggest(block, names, "there are").text)};
}

}  // namespace

Result<std::vector<LayerQuestion>> read_question(std::string_view words, const Evaluator& evaluator,
                                                 const SymbolTable& outline, const Model& model) {
  const auto known = outline.project->names.find(words);
  if (known != outline.project->names.end() &&
      (known->second.param != nullptr || known->second.let != nullptr))
    return std::vector<LayerQuestion>{{{}, std::string(words), {}, {}}};
  std::size_t length = 0;
  auto found = declarations(words, model, &model::Declaration::path, length);
  if (found.empty()) found = declarations(words, model, &model::Declaration::name, length);
  if (found.empty()) return nothing_called(words, outline, model);
  std::vector<LayerQuestion> questions;
  for (const auto id : found) {
    auto question = member(id, words.substr(length), evaluator, model);
    if (!question) return question.failure();
    questions.push_back(std::move(*question));
  }
  return questions;
}

}  // namespace herdc::sema
