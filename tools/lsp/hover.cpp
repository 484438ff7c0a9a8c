#include "tools/lsp/hover.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/lower/print_layers.h"
#include "compiler/frontend/resolve/functions.h"
#include "tools/lsp/fields.h"

namespace herdc::lsp {
namespace {

using artifact::Markdown;

constexpr std::size_t max_shown_values = 8, max_shown_instances = 3;

/// What one environment knows about the position.
struct Description {
  Span span = {};
  std::optional<Symbol> symbol = {};
  std::string values = {};  ///< lines of plain text
};

std::string format_samples(const Index& index, const std::vector<Sample>& samples) {
  const auto format = [&](const Sample& sample) {
    return sema::format_value(index.evaluator(), sample.value);
  };
  if (samples.empty()) return "";
  if (samples.size() < Index::max_samples && std::ranges::all_of(samples, [&](const Sample& one) {
        return model::same(one.value, samples.front().value);
      })) {
    return format(samples.front()) + "\n";
  }
  std::string text;
  for (std::size_t i = 0; i < std::min(samples.size(), max_shown_values); ++i) {
    text += fmt::format("{}: {}\n", samples[i].label, format(samples[i]));
  }
  return samples.size() > max_shown_values ? text + "…\n" : text;
}

/// Formats the value of `path` in each instance of `block`, with the layers that set it.
std::string format_layers(const Index& index, const sema::BlockDecl* block,
                          const std::vector<std::string>& path) {
  const auto& model = index.compilation().lowered.project_model();
  const bool is_top_level = block == nullptr || block->role == sema::BlockDecl::Role::environment;
  std::string text;
  std::size_t count = 0;
  for (const auto id : index.instances_of(is_top_level ? nullptr : block)) {
    if (!is_top_level && (!id.valid() || id.index >= index.evaluator().instances().declared_count() ||
                          id.index >= model.declarations.size())) {
      continue;
    }
    if (++count > max_shown_instances) return text + "…\n";
    const auto query = (is_top_level ? "" : model[id].path + ".") + join(path, ".");
    if (const auto layers = sema::print_layers(index.evaluator(), model, query)) text += *layers;
  }
  return text;
}

Description describe_key(const Index& index, const FieldContext& context) {
  Description result{context.key, context.symbol};
  const auto& path = context.path;
  if (const auto kind = schema::find_kind(path.back()); kind && path.size() == 1 && !context.symbol) {
    return {context.key, Symbol{path.back(), Symbol::Kind::block, "", std::string(schema::info(*kind).doc)}};
  }
  if (!result.symbol && context.type) {
    result.symbol = {path.back(), Symbol::Kind::field, context.type->to_text()};
  }
  const bool has_layers =
      path.size() == 1 || (path.size() == 2 && !path.back().empty() && context.container &&
                           context.container->form != schema::Type::Form::scalar);
  if (has_layers) result.values = format_layers(index, context.block, path);
  if (const auto* site =
          result.values.empty() && context.value != nullptr ? index.site_of(*context.value) : nullptr) {
    result.values = format_samples(index, index.values(*site));
  }
  return result;
}

/// Describes the keyword of a top-level block.
Description describe_kind(const Index& index, Span point) {
  for (const auto* module : index.modules()) {
    for (const auto& block : module->block_decls) {
      if (block.block != nullptr && block.role == sema::BlockDecl::Role::declaration &&
          touches(block.block->kind.span, point)) {
        return {block.block->kind.span, Symbol{block.block->kind.text, Symbol::Kind::block, "",
                                               std::string(schema::info(block.kind).doc)}};
      }
    }
  }
  return {};
}

Description describe_expression(const Index& index, const Site& site, Span point) {
  Description result{site.expr->span};
  auto steps = SIZE_MAX;
  if (const auto* call = std::get_if<ast::Call>(&site.expr->node)) {
    if (const auto* function = sema::find_function(call->function.text)) {
      result.symbol = {fmt::format("{}({})", function->name, function->parameters), Symbol::Kind::function,
                       "", std::string(function->doc)};
    }
  }
  if (const auto* access = std::get_if<ast::Access>(&site.expr->node)) {
    steps = std::ranges::count_if(access->steps,
                                  [&](const ast::Selector& step) { return step.span.begin < point.begin; });
    result.span = steps == 0 ? access->object->span : cover(site.expr->span, access->steps[steps - 1].span);
  }
  result.values = format_samples(index, index.values(site, steps));
  return result;
}

Description describe(const Index& index, Span point) {
  const auto context = field_context(index, point);
  if (context.key.known()) return describe_key(index, context);
  const auto* site = index.site_at(point);
  auto result = site != nullptr ? describe_expression(index, *site, point) : describe_kind(index, point);
  const auto occurrences = index.occurrences([&](Span span) { return touches(span, point); });
  if (occurrences.empty()) return result;
  const auto& [span, symbol] = occurrences.front();
  result.span = span;
  result.symbol = symbol;
  const auto* owner = symbol.declared.known() ? index.block_at(symbol.declared) : nullptr;
  const bool is_declaration = span == symbol.declared;
  const bool is_global =
      symbol.declared.known() && owner == nullptr &&
      std::ranges::count(index.compilation().program.files, symbol.declared.file, &ast::File::id) > 0;
  if ((symbol.kind == Symbol::Kind::param || symbol.kind == Symbol::Kind::value) &&
      (is_declaration || is_global)) {
    if (auto layers = format_layers(index, owner, {symbol.name}); !layers.empty()) {
      result.values = std::move(layers);
    }
  }
  if (symbol.kind == Symbol::Kind::block && result.values == symbol.name + "\n") result.values.clear();
  return result;
}

}  // namespace

std::optional<Hover> hover(const std::deque<Index>& indexes, const std::string& path, std::uint32_t offset) {
  std::optional<Hover> result;
  // Each distinct `Description::values`, with the environments that have it.
  std::vector<std::pair<std::string, std::vector<std::string>>> values;
  for (const auto& index : indexes) {
    const auto file = index.sources().find(path);
    const auto description = file ? describe(index, {*file, offset, offset}) : Description{};
    if (!description.symbol && description.values.empty()) continue;
    if (!result) result = {location_of(index.sources(), description.span).range, ""};
    if (const auto& symbol = description.symbol; symbol && result->markdown.empty()) {
      result->markdown =
          Markdown::code_block("herd", symbol->name + (symbol->detail.empty() ? "" : " : " + symbol->detail));
      if (!symbol->doc.empty()) result->markdown += "\n" + Markdown::text(symbol->doc) + "\n";
    }
    if (description.values.empty()) continue;
    auto same = std::ranges::find(values, description.values, &decltype(values)::value_type::first);
    if (same == values.end()) same = values.insert(same, {description.values, {}});
    const auto* environment = index.symbols().environment;
    same->second.push_back(environment == nullptr ? "" : "`" + environment->name.text + "`");
  }
  for (const auto& [text, environments] : values) {
    if (environments.size() < indexes.size()) {
      result->markdown += "\nIn " + Markdown::text(enumerate(environments)) + ":\n";
    }
    result->markdown += "\n" + Markdown::code_block("text", text);
  }
  return result;
}

}  // namespace herdc::lsp
