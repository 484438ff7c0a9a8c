#include "compiler/resolve/targets.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/resolve/scope.h"
#include "compiler/types/renamed.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

using Kind = NameEntry::Kind;

/// Declarations that may be named first in `body`: all of the project in an environment, else what lies
/// below.
const NameEntry* first_of(const BlockDecl& body, std::string_view name) {
  if (body.role != BlockDecl::Role::environment) return find_below(body, name, Kind::declaration);
  const auto found = body.home->names.find(name);
  return found != body.home->names.end() && found->second.kind == Kind::declaration ? &found->second
                                                                                    : nullptr;
}

const NameEntry* owned_of(const BlockDecl& owner, std::string_view name) {
  const auto found = owner.names.find(name);
  if (found != owner.names.end() && found->second.kind == Kind::declaration) return &found->second;
  return find_below(owner, name, Kind::declaration);
}

void add_declared(const Names& names, std::vector<std::string>& found) {
  for (const auto& [name, entry] : names)
    if (entry.kind == Kind::declaration) found.push_back(name);
}

/// For suggestions.
std::vector<std::string> names_in(const BlockDecl& body) {
  std::vector<std::string> names;
  if (body.role == BlockDecl::Role::environment) add_declared(body.home->names, names);
  for (const auto* below : chain_of(body)) add_declared(below->names, names);
  return names;
}
std::vector<std::string> names_owned_by(const BlockDecl& owner) {
  std::vector<std::string> names;
  add_declared(owner.names, names);
  for (const auto* below : chain_of(owner)) add_declared(below->names, names);
  return names;
}

/// A path as it is written, from one place up to another one. What is computed is shortened.
std::string text_of(const ast::Path& path, std::uint32_t begin, std::uint32_t end = UINT32_MAX) {
  std::string text = path.first.span.begin >= begin && path.first.span.begin < end ? path.first.text : "";
  for (const auto& step : path.steps) {
    const auto* name = std::get_if<ast::Name>(&step.value);
    const auto at = name != nullptr ? name->span.begin : step.span.begin;
    if (at < begin || at >= end) continue;
    const auto* key = name != nullptr ? nullptr : &*std::get<ast::Box<ast::Expr>>(step.value);
    const auto* quoted = key != nullptr ? std::get_if<ast::Text>(&key->node) : nullptr;
    const auto* constant = quoted != nullptr ? quoted->constant() : nullptr;
    if (name != nullptr)
      text += (text.empty() ? "" : ".") + name->text;
    else
      text += constant != nullptr ? fmt::format("[\"{}\"]", *constant) : "[…]";
  }
  return text;
}

/// Walks along a path of declarations.
class TargetFinder {
 public:
  TargetFinder(const BlockDecl& body, const ast::Path& path, std::string_view verb, DiagnosticSink& sink)
      : body_(body), path_(path), verb_(verb), sink_(sink) {}

  bool find(Target& target) {
    const auto* entry = first_of(body_, path_.first.text);
    if (entry == nullptr) return missing(path_.first, names_in(body_));
    if (!enter(*entry, path_.first, target)) return false;
    for (const auto& step : path_.steps)
      if (!follow(step, target)) return false;
    return true;
  }

 private:
  bool follow(const ast::Step& step, Target& target) {
    const auto& at = *target.blueprint;
    if (const auto* name = std::get_if<ast::Name>(&step.value)) {
      const auto* entry = owned_of(at, name->text);
      return entry != nullptr ? enter(*entry, *name, target) : missing(*name, names_owned_by(at), &at);
    }
    if (loop_of(at) == nullptr || target.path.back().key != nullptr) {
      sink_.report(catalog::no_such_target, step.span, "[…]", verb_)
          .with_note(at.name.span, fmt::format("`{}` is one block, without elements", at.name.text));
      return false;
    }
    target.path.back().key = &*std::get<ast::Box<ast::Expr>>(step.value);
    return true;
  }

  bool enter(const NameEntry& entry, const ast::Name& name, Target& target) {
    const bool own_file = body_.role == BlockDecl::Role::environment && target.path.empty() &&
                          entry.span.file == name.span.file;
    if (name.text.starts_with('_') && !own_file) {
      sink_.report(catalog::private_name, name.span, name.text, "what declares it")
          .with_note(entry.span, "it is declared here");
      return false;
    }
    target.path.push_back({name.text, name.span, nullptr});
    target.blueprint = entry.blueprint;
    return true;
  }

  bool missing(const ast::Name& name, const std::vector<std::string>& names,
               const BlockDecl* owner = nullptr) {
    const bool incomplete = owner != nullptr ? owner->broken : body_.home->lacks_names;
    if (body_.broken || incomplete) return false;  // it may be what was left out
    const auto& declared = owner != nullptr ? owner->names : body_.home->names;
    if (const auto known = declared.find(name.text);
        known != declared.end() && known->second.kind == Kind::broken)
      return false;  // reported where it is declared
    if (is_field(name.text, owner)) return refuse_field(name);
    if (report_renamed_field((owner != nullptr ? *owner : body_).kind, name.text, name.span, sink_))
      return false;
    auto& diagnostic = sink_.report(catalog::no_such_target, name.span, name.text, verb_);
    if (names.empty()) return diagnostic.with_hint("nothing is declared that could be meant"), false;
    diagnostic.with_hint(suggest(name.text, names, "there are"));
    return false;
  }

  bool is_field(std::string_view name, const BlockDecl* owner) const {
    if (owner == nullptr && body_.role == BlockDecl::Role::environment) return false;
    return schema::find_field((owner != nullptr ? *owner : body_).kind, name).has_value();
  }

  /// `remove edge.route["x"]`, `change web.env { … }`: what is written in the block itself, or in a change of
  /// it.
  bool refuse_field(const ast::Name& name) {
    const auto rest = text_of(path_, name.span.begin);
    const auto before = text_of(path_, path_.span.begin, name.span.begin);
    const auto inside = verb_ == "change" ? rest + " { … }" : "remove " + rest;
    sink_.report(catalog::misplaced_item, name.span, fmt::format("the field `{}`", name.text))
        .with_hint(before.empty() ? fmt::format("write `{}` in the block itself", inside)
                                  : fmt::format("write `change {} {{ {} }}`", before, inside));
    return false;
  }

  const BlockDecl& body_;
  const ast::Path& path_;
  std::string_view verb_;
  DiagnosticSink& sink_;
};

bool changes_every(BlockDecl& change, DiagnosticSink& sink) {
  const auto& word = *change.change->every;
  const auto kind = schema::find_kind(word.text);
  if (!kind)
    sink.report(catalog::unknown_kind, word.span, word.text)
        .with_hint(suggest(word.text, schema::kind_names(), "the kinds are"));
  if (kind) change.kind = *kind;
  return kind.has_value();
}

bool is_field_of(const BlockDecl& body, std::string_view name) {
  return schema::find_field(body.kind, name).has_value() || find_below(body, name, Kind::param) != nullptr;
}

/// `env.X`, `env["X"]`, `restart`
bool find_field(const ast::Path& path, const BlockDecl& body, Target& target, DiagnosticSink& sink) {
  target.field = path.first.text;
  if (path.steps.empty()) return true;
  const auto& step = path.steps.front();
  const auto* name = std::get_if<ast::Name>(&step.value);
  const auto* key = name == nullptr ? &*std::get<ast::Box<ast::Expr>>(step.value) : nullptr;
  const auto* text = key != nullptr ? std::get_if<ast::Text>(&key->node) : nullptr;
  const auto* constant = name != nullptr ? &name->text : text != nullptr ? text->constant() : nullptr;
  const auto field = schema::find_field(body.kind, target.field);
  const bool fits = field && schema::info(*field).is_sub_block() && path.steps.size() == 1 &&
                    constant != nullptr && !constant->empty();
  if (fits && schema::info(*field).type.form == schema::Type::Form::record) {
    const auto shape = schema::info(*field).type.shapes.front();
    if (report_renamed_field(shape, *constant, step.span, sink)) return false;
    if (!schema::find_field(shape, *constant)) {
      sink.report(catalog::no_such_target, step.span, *constant, "remove")
          .with_hint(suggest(*constant, schema::field_names(shape), "its fields are"));
      return false;
    }
  }
  if (fits) {
    target.entry = *constant;
    return true;
  }
  const bool deeper = path.steps.size() > 1 && constant != nullptr;
  sink.report(catalog::misplaced_item, deeper ? path.steps[1].span : step.span,
              deeper ? fmt::format("a part of `{}.{}`", target.field, *constant) : "this")
      .with_hint(
          "what can be removed is a field or one entry of it, written out: `remove env`, `remove env.NAME`")
      .with_hint(deeper ? fmt::format("`{} {{ {} {{ … }} }}` writes other parts over those below",
                                      target.field, *constant)
                        : "");
  return false;
}

}  // namespace

bool find_changed(BlockDecl& change, const BlockDecl& body, DiagnosticSink& sink) {
  const bool found = change.is_for_every()
                         ? changes_every(change, sink)
                         : TargetFinder(body, *change.change->target, "change", sink).find(change.target);
  if (!found) {
    change.change = nullptr;
    change.target = {};
  } else if (!change.is_for_every()) {
    change.kind = change.target.blueprint->kind;
  }
  return found;
}

void find_removed(Removal& removal, const BlockDecl& body, DiagnosticSink& sink) {
  const auto& path = removal.written->target;
  const bool field = body.role != BlockDecl::Role::environment && is_field_of(body, path.first.text);
  const bool found = field ? find_field(path, body, removal.target, sink)
                           : TargetFinder(body, path, "remove", sink).find(removal.target);
  if (!found) removal.target = {};
}

}  // namespace herdc::sema
