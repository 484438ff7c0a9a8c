#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "compiler/base/in_pieces.h"
#include "compiler/base/spelling.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/resolve/outline.h"
#include "compiler/resolve/resolve_expressions.h"
#include "compiler/resolve/resolve_sub_blocks.h"
#include "compiler/resolve/sub_blocks.h"
#include "compiler/resolve/targets.h"
#include "compiler/resolve/types.h"
#include "compiler/resolve/unordered_references.h"
#include "compiler/schema/other_words.h"
#include "compiler/syntax/own_stack.h"
#include "compiler/types/renamed.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

bool is_written(std::string_view name, const ast::Body& body) {
  return std::any_of(body.items.begin(), body.items.end(), [&](const ast::Item& item) {
    const auto* field = std::get_if<ast::Field>(&item.node);
    const auto* key = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
    const auto* block = std::get_if<ast::Block>(&item.node);
    return (key != nullptr && key->text == name) || (block != nullptr && block->kind.text == name);
  });
}

/// docker-compose's `cap_add = […]` as `capabilities { add = […] }`, which stands once in a block.
diagnostics::Fix as_part(const ast::Field& field, std::string_view name, const ast::Body& body) {
  const bool adds = name == "cap_add";
  if ((!adds && name != "cap_drop") || field.append || is_written("capabilities", body) ||
      is_written(adds ? "cap_drop" : "cap_add", body))
    return {};
  const auto key = field.key.span, value = field.value.span;
  const auto part = fmt::format("capabilities {{ {} = ", adds ? "add" : "drop");
  return {fmt::format("write `{}… }}`", part),
          true,
          {{{key.file, key.begin, value.begin}, part}, {{key.file, value.end, value.end}, " }"}}};
}

/// `KAFKA_BROKER_ID`
bool is_variable(std::string_view name) {
  return name.size() > 1 && name == to_upper(name) && is_letter(name.front());
}

/// Others write a list where there is a map here: then another name alone mends nothing.
bool may_be(const ast::Expr& value, const schema::Type& type) {
  using Form = schema::Type::Form;
  const bool blocks = type.form == Form::map || type.form == Form::record;
  return !blocks || !std::holds_alternative<ast::List>(value.node);
}

using Block = std::deque<BlockDecl>::iterator;

class Resolver {
 public:
  Resolver(const SymbolTable& outline, DiagnosticSink& sink)
      : outline_(outline),
        sink_(sink),
        expressions_(outline, sink),
        sub_blocks_(outline, expressions_, sink) {}

  /// What stands outside of blocks.
  void top_level(Module& home) {
    const Scope top{&home, nullptr, nullptr};
    for (const auto& [name, entry] : home.names) names_entry(entry, top);
    for (const auto* require : home.requirements) requirement(*require, top);
    for (const auto& test : home.tests)
      for (const auto& [name, text] : test.params)
        if (!is_project_param(home, name.text)) unknown_param(home, name.text, name.span);
  }

  /// Changes only these, and only what no resolver reads: whether they are broken.
  void blocks(Block begin, Block end) {
    for (auto blueprint = begin; blueprint != end; ++blueprint) check(*blueprint);
  }

  References take_mentions() { return expressions_.take_mentions(); }

 private:
  void names_entry(const NameEntry& entry, const Scope& scope) {
    if (entry.let != nullptr) expr(entry.let->value, scope);
    if (entry.param == nullptr) return;
    type_of(entry.param->type, outline_, *scope.home, sink_);
    if (entry.param->fallback) expr(*entry.param->fallback, scope);
    if (entry.param->body) param_body(*entry.param->body, scope);
  }

  void param_body(const ast::Body& body, const Scope& scope) {
    for (const auto& item : body.items) {
      if (const auto* field = std::get_if<ast::Field>(&item.node)) expr(field->value, scope);
      if (const auto* require = std::get_if<ast::Require>(&item.node)) requirement(*require, scope);
    }
  }

  void check(BlockDecl& blueprint) {
    if (blueprint.role == BlockDecl::Role::environment) return check_environment(blueprint);
    if (blueprint.role == BlockDecl::Role::change && !has_target(blueprint)) return;  // of nobody knows what
    const Scope outside{blueprint.home, blueprint.parent, nullptr};
    const Scope inside{blueprint.home, &blueprint, nullptr};
    check_header(blueprint, outside);
    for (const auto& [name, entry] : blueprint.names) {
      expressions_.refuse_shadow(name, entry.span, outside);
      names_entry(entry, inside);
    }
    check_body(*blueprint.body, blueprint, inside);
    check_targets(blueprint, inside);
  }

  /// Its own fields are params of the project; the rest are changes and declarations, looked at by
  /// themselves.
  void check_environment(BlockDecl& environment) {
    const Scope inside{environment.home, &environment, nullptr};
    std::map<std::string, Span> written;
    for (const auto& [name, entry] : environment.names) names_entry(entry, inside);
    for (const auto& item : environment.body->items)
      if (const auto* field = std::get_if<ast::Field>(&item.node)) {
        expr(field->value, inside);
        project_param(*field, *environment.home, written);
      }
    check_targets(environment, inside);
  }

  void project_param(const ast::Field& field, const Module& home, std::map<std::string, Span>& written) {
    const auto* name = std::get_if<ast::Name>(&field.key.value);
    if (name != nullptr && is_project_param(home, name->text)) return refuse_twice(*name, written, sink_);
    unknown_param(home, name != nullptr ? name->text : "…", field.key.span);
  }

  static bool is_project_param(const Module& home, const std::string& name) {
    const auto known = home.names.find(name);
    return known != home.names.end() && known->second.kind == NameEntry::Kind::param;
  }

  void unknown_param(const Module& home, const std::string& name, Span place) {
    if (outline_.program->broken) return;  // it may be one that did not parse
    std::vector<std::string> names;
    for (const auto& [param, entry] : home.names)
      if (entry.kind == NameEntry::Kind::param) names.push_back(param);
    sink_.report(catalog::unknown_parameter, place, name)
        .with_hint(names.empty() ? "it has none: `param NAME : TYPE` declares one"
                                 : suggest(name, names, "its params are"));
  }

  /// Keys of the elements that are changed or removed.
  void check_targets(const BlockDecl& blueprint, const Scope& scope) {
    const auto keys = [&](const Target& target) {
      for (const auto& step : target.path)
        if (step.key != nullptr) expr(*step.key, scope);
    };
    for (const auto* change : blueprint.changes) keys(change->target);
    for (const auto& removal : blueprint.removals) keys(removal.target);
  }

  /// A condition may read the loop variables and what is outside; the body's own names do not exist yet.
  void check_header(const BlockDecl& blueprint, const Scope& outside) {
    if (blueprint.block == nullptr) return;
    const auto* loop = loop_of(blueprint);
    if (loop == nullptr) {
      if (blueprint.block->condition) expr(*blueprint.block->condition, outside);
      return;
    }
    expr(loop->source, outside);
    loop_variable(loop->first, outside);
    const Locals first{&loop->first, nullptr};
    if (loop->second) loop_variable(*loop->second, outside.with(first));
    const Locals second{loop->second ? &*loop->second : nullptr, &first};
    if (blueprint.block->condition)
      expr(*blueprint.block->condition, outside.with(loop->second ? second : first));
  }

  // Items of a declaration's own body.
  void check_body(const ast::Body& body, BlockDecl& blueprint, const Scope& scope) {
    std::map<std::string, Span> written;
    std::map<std::string, std::map<std::string, Span>>
        entries;  // of sub-blocks, which may stand more than once
    for (const auto& item : body.items) {
      if (const auto* field = std::get_if<ast::Field>(&item.node))
        own_field(*field, blueprint, scope, written);
      if (const auto* block = std::get_if<ast::Block>(&item.node))
        sub_blocks_.check(*block, blueprint, scope, entries[block->kind.text]);
      if (const auto* binding = std::get_if<ast::Binding>(&item.node); binding != nullptr && binding->output)
        own_output(*binding, scope, written);
      if (const auto* require = std::get_if<ast::Require>(&item.node)) requirement(*require, scope);
    }
    refuse_whole_and_parts(body, blueprint.kind, written);
  }

  /// `env = { … }` beside `env { … }`: which one wins must not depend on their order.
  void refuse_whole_and_parts(const ast::Body& body, schema::BlockType kind,
                              const std::map<std::string, Span>& written) {
    for (const auto& item : body.items) {
      const auto* block = std::get_if<ast::Block>(&item.node);
      const auto whole = block != nullptr ? written.find(block->kind.text) : written.end();
      if (whole != written.end() && writes_field(*block, kind))
        sink_.report(catalog::field_written_twice, block->kind.span, block->kind.text)
            .with_note(whole->second, "it is written as a whole here");
    }
  }

  void requirement(const ast::Require& require, const Scope& scope) {
    expr(require.condition, scope);
    if (require.message) expr(*require.message, scope);
  }

  /// Of one that is given a bare name, which may be unknown: `zookeeper = zk`.
  std::optional<schema::Type> type_of_param(const ast::Field& field, std::string_view name,
                                            const BlockDecl& blueprint) const {
    if (!std::holds_alternative<ast::NameRef>(field.value.node)) return std::nullopt;
    const auto* entry = find_below(blueprint, name, NameEntry::Kind::param);
    DiagnosticSink reported_there;
    return entry == nullptr ? std::nullopt
                            : type_of(entry->param->type, outline_, *blueprint.home, reported_there);
  }

  void own_field(const ast::Field& field, BlockDecl& blueprint, const Scope& scope,
                 std::map<std::string, Span>& written) {
    const auto* name = std::get_if<ast::Name>(&field.key.value);
    const auto id = name == nullptr ? std::nullopt : schema::find_field(blueprint.kind, name->text);
    const auto type = id || name == nullptr ? std::nullopt : type_of_param(field, name->text, blueprint);
    expr(field.value, scope.wanting(id ? &schema::info(*id).type : type ? &*type : nullptr));
    if (name == nullptr) return quoted_field(field.key, blueprint);
    refuse_twice(*name, written, sink_);
    if (id) refuse_bare_none(field.value, schema::info(*id));
    if (id)
      refuse_unordered(field.value, schema::info(*id).type, name->text, sink_);
    else if (!is_param(blueprint, name->text))
      unknown_field(*name, field, blueprint);
  }

  /// `network = none` says nothing, and is never meant so where "none" is one of the words.
  void refuse_bare_none(const ast::Expr& value, const schema::Field& row) {
    const auto& words = row.type.words;
    if (!std::holds_alternative<ast::None>(value.node) ||
        std::find(words.begin(), words.end(), "none") == words.end())
      return;
    sink_
        .report(catalog::wrong_type, value.span, row.name, type_title(row.type),
                "the `none` that writes nothing")
        .with_hint("text is quoted: \"none\"")
        .with_fix("write `\"none\"`", "\"none\"");
  }

  void quoted_field(const ast::Key& key, BlockDecl& blueprint) {
    blueprint.broken = true;
    const auto* word = std::get<ast::Text>(key.value).constant();
    const bool known = word != nullptr && schema::find_field(blueprint.kind, *word);
    sink_
        .report(catalog::unknown_field, key.span, with_article(schema::info(blueprint.kind).name),
                fmt::format("\"{}\"", word != nullptr ? *word : "…"))
        .with_hint("fields are written without quotes")
        .with_fix(known ? diagnostics::Fix{"leave the quotes out", true, {{key.span, *word}}}
                        : diagnostics::Fix{});
  }

  void own_output(const ast::Binding& output, const Scope& scope, std::map<std::string, Span>& written) {
    expr(output.value, scope);
    refuse_twice(output.name, written, sink_);
  }

  /// What a `from` names, here or in a component below, is not known, or something of it did not parse.
  static bool lacks_component(const BlockDecl& blueprint) {
    const auto lacks = [](const BlockDecl* b) { return b->from != nullptr && b->component == nullptr; };
    const auto below = chain_of(blueprint);
    return lacks(&blueprint) || std::any_of(below.begin(), below.end(), [&](const BlockDecl* b) {
             return lacks(b) || (b->body != nullptr && b->body->broken);
           });
  }

  static bool is_param(const BlockDecl& blueprint, std::string_view name) {
    return find_below(blueprint, name, NameEntry::Kind::param) != nullptr;
  }

  void unknown_field(const ast::Name& name, const ast::Field& field, BlockDecl& blueprint) {
    blueprint.broken = true;
    const auto& made = blueprint.role == BlockDecl::Role::change && blueprint.target.blueprint != nullptr
                           ? *blueprint.target.blueprint
                           : blueprint;
    if (lacks_component(made)) return;  // one mistake
    if (report_renamed_field(blueprint.kind, name.text, name.span, sink_)) return;
    const auto later = familiar_word(name.text) || schema::instead_of(blueprint.kind, name.text)
                           ? std::nullopt
                           : schema::find_later(name.text);
    if (later) {
      sink_.report(catalog::not_yet, name.span, *later);
      return;
    }
    const auto names = settable(blueprint);
    const auto hint = meant_by(name.text, names, blueprint);
    if (!hint && is_variable(name.text) && schema::find_field(blueprint.kind, "env"))
      return stray_variable(name, blueprint);
    auto near = hint ? *hint : suggest(name.text, names, "its fields are");
    if (const auto ours = schema::find_field(blueprint.kind, near.right);
        ours && (!may_be(field.value, schema::info(*ours).type) || is_written(near.right, *blueprint.body)))
      near = near.text;  // another name alone would be the next mistake
    sink_
        .report(catalog::unknown_field, name.span, with_article(schema::info(blueprint.kind).name), name.text)
        .with_hint(near)
        .with_hint(near.right.empty() && blueprint.kind == schema::BlockType::slaves ? flag_hint(name.text)
                                                                                     : "")
        .with_fix(hint ? diagnostics::Fix{} : diagnostics::removal_fix(name.span))
        .with_fix(as_part(field, name.text, *blueprint.body));
  }

  /// Several of them are one mistake.
  void stray_variable(const ast::Name& name, const BlockDecl& blueprint) {
    if (!with_stray_variables_.insert(&blueprint).second) return;
    sink_
        .report(catalog::unknown_field, name.span, with_article(schema::info(blueprint.kind).name), name.text)
        .with_hint(
            fmt::format("variables stand in `env {{ {} = … }}`: its first line may be missing", name.text));
  }

  /// Which flags there are depends on the version of Mesos, and is checked there.
  static std::string flag_hint(std::string_view word) {
    return fmt::format("a flag of mesos-slave is written `flags {{ {} = … }}`", schema::snake_case(word));
  }

  /// Fields, and params of what it is made from.
  static std::vector<std::string> settable(const BlockDecl& blueprint) {
    auto names = schema::field_names(blueprint.kind);
    for (const auto* component : chain_of(blueprint))
      for (const auto& [param, entry] : component->names)
        if (entry.kind == NameEntry::Kind::param) names.push_back(param);
    return names;
  }

  /// Nothing when nobody can tell.
  static std::optional<Suggestion> meant_by(const std::string& word, const std::vector<std::string>& names,
                                            const BlockDecl& blueprint) {
    if (const auto sentence = schema::told_apart(blueprint.kind, word); !sentence.empty())
      return std::string(sentence);
    if (const auto familiar = familiar_word(word); familiar && schema::find_field(blueprint.kind, *familiar))
      return diagnostics::replacing(fmt::format("did you mean `{}`?", *familiar), word,
                                    std::string(*familiar));
    if (const auto instead = schema::instead_of(blueprint.kind, word))
      return diagnostics::replacing(fmt::format("it is written `{}` here", *instead), word,
                                    instead->find(' ') == std::string::npos ? *instead : "");
    const auto near = did_you_mean(word, names);
    if (near.empty()) return std::nullopt;
    return diagnostics::safe_if(near.sure && has_same_letters(word, near.right) &&
                                    schema::find_field(blueprint.kind, near.right) &&
                                    !is_written(near.right, *blueprint.body),
                                near);
  }

  void expr(const ast::Expr& e, const Scope& scope) { expressions_.resolve(e, scope); }
  void loop_variable(const ast::Name& name, const Scope& scope) { expressions_.loop_variable(name, scope); }

  std::set<const BlockDecl*> with_stray_variables_;
  const SymbolTable& outline_;
  DiagnosticSink& sink_;
  ExpressionResolver expressions_;
  SubBlockResolver sub_blocks_;
};

/// What is found in some blocks.
struct Resolved {
  DiagnosticSink sink;
  References mentions;
};

/// Thousands of them on two threads.
std::vector<Resolved> resolve_blocks(const SymbolTable& outline, std::deque<BlockDecl>& blocks) {
  constexpr std::size_t piece = 256, many = 2000;
  std::vector<Resolved> pieces(blocks.size() / piece + 1);
  const auto bound = [&](std::size_t i) {
    return blocks.begin() + static_cast<std::ptrdiff_t>(std::min(i * piece, blocks.size()));
  };
  Turns turns(pieces.size());
  const auto work = [&] {
    turns.take([&](std::size_t i) {
      Resolver resolver(outline, pieces[i].sink);
      resolver.blocks(bound(i), bound(i + 1));
      pieces[i].mentions = resolver.take_mentions();
    });
  };
  blocks.size() < many ? work() : syntax::both_with_stack(syntax::evaluation_stack, work, work);
  return pieces;
}

References resolve(const SymbolTable& outline, Module& home, DiagnosticSink& sink) {
  Resolver top(outline, sink);
  top.top_level(home);
  auto mentions = top.take_mentions();
  for (auto& piece : resolve_blocks(outline, home.blueprints)) {
    for (auto& found : piece.sink.take_since(0)) sink.add(std::move(found));
    mentions.add(piece.mentions);
  }
  return mentions;
}

}  // namespace

References resolve(const SymbolTable& outline, DiagnosticSink& sink) {
  References mentions;
  for (const auto& [module, home] : outline.standard) mentions.add(resolve(outline, *home, sink));
  for (const auto& [root, home] : outline.packages) mentions.add(resolve(outline, *home, sink));
  mentions.add(resolve(outline, *outline.project, sink));
  return mentions;
}

}  // namespace herdc::sema
