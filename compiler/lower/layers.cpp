#include "compiler/lower/layers.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/lower/layer_question.h"

namespace herdc::sema {
namespace {

constexpr std::size_t shown_code_points = 48;

struct Line {
  std::string text;  ///< as it is written
  std::string place;
  std::string layer;
  bool holds = true;  ///< it is in the value, or a part of it
};

/// On one line, and short.
std::string excerpt(std::string_view text) {
  std::string line;
  for (const auto& word : split(replace_all(replace_all(text, "\n", " "), "\r", " "), " "))
    if (!word.empty()) line += (line.empty() ? "" : " ") + word;
  return printable(utf8::shortened(line, shown_code_points));
}

class Printer {
 public:
  Printer(Evaluator& evaluator, const SymbolTable& outline, const model::Model& model,
          const SourceMap& sources, DiagnosticSink& sink)
      : evaluator_(evaluator), outline_(outline), model_(model), sources_(sources), sink_(sink) {}

  Result<std::string> print(std::string_view words) {
    const auto questions = read_question(words, evaluator_, outline_, model_);
    if (!questions) return questions.failure();
    std::string text;
    for (const auto& question : *questions) text += (text.empty() ? "" : "\n") + answer(question);
    return text;
  }

 private:
  std::string answer(const LayerQuestion& question) {
    lines_.clear();
    if (question.field)
      for (const auto& write : evaluator_.writes().of(question.id, question.name)) add(write, question);
    else if (question.id.valid())
      add_member(question);
    else
      add_project_name(outline_.project->names.at(question.name));
    return layout(question);
  }

  // --- what is written ---

  void add(const Write& write, const LayerQuestion& question) {
    if (!question.entry.empty()) return add_entry(write, question.entry);
    switch (write.kind) {
      case Write::Kind::set:
        return replace(write, write.expr->span, is_none(*write.expr, write.frame));
      case Write::Kind::append:
        return push(write, write.expr->span, "+= ");
      case Write::Kind::remove:
        return push(write, write.removed, "", false);
      case Write::Kind::merge:
        return push(write, write.body->span, "", is_there(write));
      case Write::Kind::entries:
        return push(write, write.body->span, "");
    }
  }

  /// A param, a let or an output of a block.
  void add_member(const LayerQuestion& question) {
    for (const auto& layer : evaluator_.entity(question.id).layers) {
      const Frame frame{layer.blueprint->home, layer.blueprint, question.id, nullptr};
      for (const auto& item : layer.blueprint->body->items) {
        const auto* binding = std::get_if<ast::Binding>(&item.node);
        if (binding != nullptr && binding->name.text == question.name)
          replace(layer_of(frame), binding->value.span, false);
        const auto* param = std::get_if<ast::Param>(&item.node);
        if (param == nullptr || param->name.text != question.name) continue;
        if (param->fallback) replace("default of the param", param->fallback->span, false);
        for (const auto& write : evaluator_.writes().of(question.id, question.name)) add(write, question);
      }
    }
  }

  void add_project_name(const NameEntry& entry) {
    if (entry.let != nullptr) return replace("the project", entry.let->value.span, false);
    if (entry.param->fallback) replace("default of the param", entry.param->fallback->span, false);
    for (const auto& write : evaluator_.writes().of_project(entry.param->name.text)) {
      if (write.expr == nullptr) continue;
      const bool given = sources_[write.expr->span.file].path.starts_with(parameter_prefix);
      replace(given ? "the command line" : fmt::format("environment `{}`", outline_.environment_name()),
              write.expr->span, is_none(*write.expr, write.frame));
    }
  }

  /// Of one entry of a map.
  void add_entry(const Write& write, const std::string& key) {
    if (write.kind == Write::Kind::remove) {
      if (write.key != key) return;
      for (auto& line : lines_) line.holds = false;
      return push(write, write.removed, "", false);
    }
    if (write.kind == Write::Kind::set) return add_map(write, key);
    if (write.kind == Write::Kind::append || !is_there(write)) return;
    if (write.kind == Write::Kind::entries) {
      if (evaluator_.makes_entry(write, key)) push(write, write.body->span, "");
      return;
    }
    for (const auto& item : write.body->items) {
      const auto* field = std::get_if<ast::Field>(&item.node);
      if (field != nullptr && key_of(field->key) == key)
        replace(write, field->value.span, is_none(field->value, write.frame));
      const auto* block = std::get_if<ast::Block>(&item.node);
      if (block != nullptr && block->kind.text == key) push(write, block->body.span, "");
    }
  }

  /// What differs from host to host is there.
  bool is_there(const Write& write) {
    const auto mark = sink_.mark();
    const auto there = evaluator_.holding({write});
    sink_.take_since(mark);
    return !there || !there->empty();
  }

  void add_map(const Write& write, const std::string& key) {
    const auto* map = std::get_if<ast::Map>(&write.expr->node);
    if (map == nullptr) return replace(write, write.expr->span, is_none(*write.expr, write.frame));
    for (auto& line : lines_) line.holds = false;
    for (const auto& entry : map->entries)
      if (key_of(entry.key) == key) push(write, entry.value.span, "");
  }

  static std::string key_of(const ast::Key& key) {
    if (const auto* name = std::get_if<ast::Name>(&key.value)) return name->text;
    const auto* text = std::get<ast::Text>(key.value).constant();
    return text == nullptr ? "" : *text;
  }

  /// Whether the layer writes nothing after all. What differs from host to host is something.
  bool is_none(const ast::Expr& expr, const Frame& frame) {
    if (std::holds_alternative<ast::None>(expr.node)) return true;
    if (!std::holds_alternative<ast::If>(expr.node) && !std::holds_alternative<ast::Call>(expr.node) &&
        !std::holds_alternative<ast::NameRef>(expr.node))
      return false;
    const auto mark = sink_.mark();
    const auto value = evaluator_.evaluate(expr, frame);
    sink_.take_since(mark);
    return value && value->is_none();
  }

  void replace(const Write& write, Span span, bool writes_nothing) {
    replace(layer_of(write.frame), span, writes_nothing);
  }
  void replace(std::string layer, Span span, bool writes_nothing) {
    if (!writes_nothing)
      for (auto& line : lines_) line.holds = false;
    push(std::move(layer), span, "", !writes_nothing);
  }

  void push(const Write& write, Span span, std::string_view sign, bool holds = true) {
    push(layer_of(write.frame), span, sign, holds);
  }
  void push(std::string layer, Span span, std::string_view sign, bool holds) {
    lines_.push_back({fmt::format("{}{}", sign, excerpt(sources_.text(span))), sources_.place(span),
                      std::move(layer), holds});
  }

  std::string layer_of(const Frame& frame) const {
    if (frame.home == nullptr) return "default";
    const auto& blueprint = *frame.blueprint;
    if (blueprint.is_component()) return fmt::format("component `{}`", blueprint.name.text);
    if (blueprint.role != BlockDecl::Role::change) return "the block itself";
    const auto inside = blueprint.parent != nullptr && blueprint.parent->role == BlockDecl::Role::environment;
    const auto every = blueprint.is_for_every()
                           ? fmt::format("`change every {}`", blueprint.change->every->text)
                           : std::string("`change`");
    return inside ? fmt::format("environment `{}`, {}", outline_.environment_name(), every) : every;
  }

  // --- what it comes to ---

  std::string value_of(const LayerQuestion& question) {
    if (!question.field) return computed(question);
    const auto* value = model_[question.id].find(*question.field);
    if (value == nullptr) return question.name == "name" ? model_[question.id].name : "nothing";
    if (!question.entry.empty()) {
      const auto* map = value->get<model::Map>();
      const auto found = map == nullptr ? model::Map::const_iterator{} : map->find(question.entry);
      if (map == nullptr || found == map->end()) return "nothing";
      value = &found->second;
    }
    return value->get<model::PerHost>() != nullptr ? "another value on each host"
                                                   : evaluator_.written(*value);
  }

  /// As `self.NAME` reads it.
  std::string computed(const LayerQuestion& question) {
    const auto mark = sink_.mark();
    EvalResult value;
    if (question.id.valid()) {
      ast::Access access{ast::Expr{{}, ast::NameRef{"self"}}, {}};
      access.steps.push_back({{}, ast::Name{question.name, {}}});
      const auto& blueprint = *evaluator_.entity(question.id).blueprint;
      value = evaluator_.evaluate(ast::Expr{{}, std::move(access)},
                                  {blueprint.home, &blueprint, question.id, nullptr});
    } else {
      value = evaluator_.evaluate(ast::Expr{{}, ast::NameRef{question.name}},
                                  {outline_.project.get(), nullptr, {}, nullptr});
    }
    sink_.take_since(mark);
    return value ? evaluator_.written(*value) : "another value on each host";
  }

  static std::string title(const LayerQuestion& question, const model::Model& model) {
    const auto name =
        question.id.valid() ? fmt::format("{}.{}", model[question.id].path, question.name) : question.name;
    if (question.entry.empty()) return name;
    const bool plain = std::all_of(question.entry.begin(), question.entry.end(), [](char c) {
      return is_letter(c) || is_digit(c) || c == '_' || c == '.';
    });
    return plain ? fmt::format("{}.{}", name, question.entry)
                 : fmt::format("{}[\"{}\"]", name, question.entry);
  }

  std::string layout(const LayerQuestion& question) {
    std::size_t text = 0, place = 0;
    for (const auto& line : lines_) {
      text = std::max(text, utf8::length(line.text));
      place = std::max(place, line.place.size());
    }
    auto out = fmt::format("{} = {}\n", title(question, model_), value_of(question));
    for (const auto& line : lines_)
      out += fmt::format("  {} {}{}  {:<{}}  {}\n", line.holds ? '*' : ' ', line.text,
                         std::string(text - utf8::length(line.text), ' '), line.place, place, line.layer);
    return out + (lines_.empty() ? "  nobody writes it\n" : "");
  }

  Evaluator& evaluator_;
  const SymbolTable& outline_;
  const model::Model& model_;
  const SourceMap& sources_;
  DiagnosticSink& sink_;
  std::vector<Line> lines_;
};

}  // namespace

Result<std::string> print_layers(Evaluator& evaluator, const SymbolTable& outline, const model::Model& model,
                                 const SourceMap& sources, DiagnosticSink& sink, std::string_view words) {
  return Printer(evaluator, outline, model, sources, sink).print(words);
}

}  // namespace herdc::sema
