#include "compiler/resolve/resolve_expressions.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "compiler/base/decimal.h"
#include "compiler/base/spelling.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/resolve/functions.h"
#include "compiler/resolve/written_hosts.h"
#include "compiler/types/declared_names.h"
#include "compiler/types/text_types.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

/// `prod.example.com`; "" for what is no domain: `web["shop"]`, `web.ports.http`.
std::string dotted(const ast::Access& access, const ast::NameRef& first) {
  std::string text = first.name;
  for (const auto& step : access.steps) {
    const auto* name = std::get_if<ast::Name>(&step.value);
    if (name == nullptr || name->text == "ports") return "";
    text += "." + name->text;
  }
  return text;
}

/// `53/udp`
const ast::NameRef* protocol_of(const ast::Chain& chain) {
  if (chain.links.size() != 1 || chain.links.front().op != ast::Operator::divide) return nullptr;
  const auto* name = std::get_if<ast::NameRef>(&chain.links.front().operand.node);
  const bool known = name != nullptr && (name->name == "udp" || name->name == "tcp");
  return known && std::holds_alternative<ast::Number>(chain.first->node) ? name : nullptr;
}

bool is_environment_name(const ast::Expr& expr) {
  const auto* access = std::get_if<ast::Access>(&expr.node);
  const auto* object = access == nullptr ? nullptr : std::get_if<ast::NameRef>(&access->object->node);
  if (object == nullptr || object->name != "environment" || access->steps.size() != 1) return false;
  const auto* name = std::get_if<ast::Name>(&access->steps.front().value);
  return name != nullptr && name->text == "name";
}

/// `protocol = udp`, `restart = no`: a word that the field takes, without its quotes.
bool takes_word(const schema::Type* type, const std::string& word) {
  if (type == nullptr) return false;
  if (type->form == schema::Type::Form::choice)
    return std::find(type->words.begin(), type->words.end(), word) != type->words.end();
  return type->scalar == schema::Scalar::restart && text_type_problem(type->scalar, word).empty();
}

bool subtraction(const std::string& name, const Scope& scope) {
  const auto sign = name.find('-');
  const auto right = name.substr(sign + 1);
  return find_visible(name.substr(0, sign), scope) && (parse_integer(right) || find_visible(right, scope));
}

/// What other languages call it, and how it is said here.
std::string_view familiar_function(std::string_view word) {
  constexpr std::string_view count = "`count(x)` is how many there are";
  constexpr std::string_view insert = "a value is put into a text with `\\(name)`";
  constexpr std::string_view data =
      "`yaml(\"…\")` and `json(\"…\")` read data; images take files with `copy`";
  constexpr std::string_view outside = "what is given from outside is a `param`, set by `--param`";
  constexpr std::pair<std::string_view, std::string_view> words[] = {
      {"length", count},
      {"len", count},
      {"size", count},
      {"range", "a range is written `1..10`"},
      {"format", insert},
      {"str", insert},
      {"filter", "write `[for x in list if CONDITION: x]`"},
      {"map", "write `[for x in list: VALUE]`"},
      {"lookup", "write `get(map, key, default)`"},
      {"data", data},
      {"file", data},
      {"from_yaml", data},
      {"read", data},
      {"yamldecode", data},
      {"env", outside},
      {"getenv", outside},
  };
  for (const auto& [theirs, hint] : words)
    if (theirs == word) return hint;
  return "";
}

/// Whether a block around has something in it that did not parse.
bool is_broken(const Scope& scope) {
  for (const auto* at = scope.blueprint; at != nullptr; at = at->parent)
    if (at->body != nullptr && at->body->broken) return true;
  return false;
}

std::string argument_count(const Function& function) {
  const auto plural = [](std::size_t n) { return fmt::format("{} argument{}", n, n == 1 ? "" : "s"); };
  if (function.fewest == function.most) return plural(function.fewest);
  return fmt::format("{} to {}", function.fewest, plural(function.most));
}

}  // namespace

void ExpressionResolver::resolve(const ast::Expr& e, const Scope& scope) {
  std::visit([&](const auto& node) { visit(node, e.span, scope); }, e.node);
}

void ExpressionResolver::loop_variable(const ast::Name& name, const Scope& scope) {
  const auto problem = variable_name_problem(name.text);
  if (!problem.empty()) sink_.report(catalog::bad_name, name.span, name.text, "a loop variable", problem);
  refuse_shadow(name.text, name.span, scope);
}

void ExpressionResolver::refuse_shadow(std::string_view name, Span span, const Scope& scope) {
  const auto hidden = find_visible(name, scope);
  if (!hidden || *hidden == span) return;
  auto& diagnostic = sink_.report(catalog::shadowed_name, span, name);
  if (hidden->known()) diagnostic.with_note(*hidden, "this one would be hidden");
}

void ExpressionResolver::visit(const ast::Text& text, Span, const Scope& scope) {
  for (const auto& part : text.parts)
    if (part.expr)
      resolve(**part.expr, scope);
    else
      find_literals(part, scope);
}

/// `${PORT0}` is meant as it stands, for a shell or for Marathon; what is known here is meant as a value.
void ExpressionResolver::find_literals(const ast::TextPart& part, const Scope& scope) {
  find_literals(part, "${", "}", scope);
  find_literals(part, "{{", "}}", scope);  // as templates of other tools have it
}

void ExpressionResolver::find_literals(const ast::TextPart& part, std::string_view open,
                                       std::string_view close, const Scope& scope) {
  const std::string_view text = part.literal;
  for (auto at = text.find(open); at != std::string_view::npos; at = text.find(open, at + 2)) {
    const auto written = text.substr(at, text.find(close, at) - at + close.size());
    auto name = written.substr(open.size());
    name.remove_prefix(std::min(name.find_first_not_of(' '), name.size()));
    const auto end = name.find_first_of(".[} ");
    const auto place = find_visible(name.substr(0, end), scope);
    const bool own_word =
        place && !place->known() && name.substr(std::min(end, name.size())).starts_with('.');
    if (!written.ends_with(close) || !place || !(place->known() || own_word)) continue;
    if (place->known()) mentions_.add(*place);
    mentions_.add_literal({part.span, written});
  }
}

void ExpressionResolver::visit(const ast::NameRef& ref, Span span, const Scope& scope) {
  name(ref.name, {ref.name, span}, span, scope);
}

void ExpressionResolver::name(const std::string& name, const Quotable& whole, Span span, const Scope& scope) {
  if (const auto place = find_visible(name, scope)) {
    mentions_.add(*place);
    if (name.starts_with('_') && place->known() && place->file != span.file)
      sink_.report(catalog::private_name, span, name, "its file").with_note(*place, "it is declared here");
    if (name == "self" && scope.blueprint == nullptr)
      sink_.report(catalog::misplaced_item, span, "`self`")
          .with_hint("it is the block around the expression, and there is none");
    return;
  }
  if (outline_.program->broken || is_broken(scope)) return;  // it may be one that did not parse
  unknown_name(name, whole, span, scope);
}

void ExpressionResolver::visit(const ast::Call& call, Span span, const Scope& scope) {
  for (const auto& argument : call.arguments) resolve(argument, scope);
  const auto* function = find_function(call.function.text);
  if (function == nullptr) return unknown_function(call.function);
  if (function->name == "artifact" &&
      (scope.blueprint == nullptr || scope.blueprint->kind != schema::BlockType::test))
    sink_.report(catalog::misplaced_item, span, "`artifact`")
        .with_hint("generated files are read in tests: `test \"what it shows\" { require … }`");
  const auto count = call.arguments.size();
  if (count >= function->fewest && count <= function->most) return;
  sink_.report(catalog::wrong_argument_count, span, function->name, argument_count(*function), count)
      .with_hint(std::string(function->doc));
}

void ExpressionResolver::visit(const ast::EveryKind& every, Span span, const Scope& scope) {
  if (scope.blueprint == nullptr || !sees_everything(*scope.blueprint)) {
    sink_.report(catalog::misplaced_item, span, "`every`")
        .with_hint("policies and tests see the whole cluster: `policy NAME { require … }`");
    return;
  }
  if (schema::find_kind(every.kind.text)) return;
  if (const auto later = schema::find_later(every.kind.text)) {
    sink_.report(catalog::not_yet, every.kind.span, *later);
    return;
  }
  sink_.report(catalog::unknown_kind, every.kind.span, every.kind.text)
      .with_hint(suggest(every.kind.text, schema::kind_names(), "the kinds are"));
}

void ExpressionResolver::visit(const ast::List& list, Span, const Scope& scope) {
  for (const auto& item : list.items) resolve(item, scope);
}

void ExpressionResolver::visit(const ast::Map& map, Span, const Scope& scope) {
  std::map<std::string, Span> keys;
  for (const auto& entry : map.entries) {
    map_key(entry.key, scope, keys);
    resolve(entry.value, scope);
  }
}

void ExpressionResolver::visit(const ast::Comprehension& c, Span, const Scope& scope) {
  const auto& header = *c.header;
  resolve(header.source, scope);
  loop_variable(header.first, scope);
  const Locals first{&header.first, scope.locals};
  const Locals second{header.second ? &*header.second : nullptr, &first};
  if (header.second) loop_variable(*header.second, scope.with(first));
  const Scope inner = scope.with(header.second ? second : first);
  if (c.condition) resolve(**c.condition, inner);
  if (c.key) resolve(**c.key, inner);
  resolve(*c.value, inner);
}

void ExpressionResolver::visit(const ast::If& node, Span, const Scope& scope) {
  resolve(*node.condition, scope);
  resolve(*node.then, scope);
  resolve(*node.otherwise, scope);
}

void ExpressionResolver::visit(const ast::Chain& chain, Span span, const Scope& scope) {
  if (const auto* protocol = protocol_of(chain)) {
    const auto port = std::get<ast::Number>(chain.first->node).digits;
    return name(protocol->name, {port + "/" + protocol->name, span}, chain.links.front().operand.span, scope);
  }
  resolve(*chain.first, scope);
  const auto* left = &*chain.first;
  for (const auto& link : chain.links) {
    resolve(link.operand, scope);
    if (link.op == ast::Operator::equal || link.op == ast::Operator::not_equal) {
      compare_environment(*left, link.operand, scope);
      compare_environment(link.operand, *left, scope);
    }
    left = &link.operand;
  }
}

void ExpressionResolver::compare_environment(const ast::Expr& one, const ast::Expr& other,
                                             const Scope& scope) {
  const auto* text = std::get_if<ast::Text>(&other.node);
  if (text == nullptr || text->constant() == nullptr || !is_environment_name(one)) return;
  std::vector<std::string> names;
  for (const auto* environment : scope.home->environments) names.push_back(environment->name.text);
  if (names.empty() || std::find(names.begin(), names.end(), *text->constant()) != names.end()) return;
  sink_.report(catalog::unknown_environment, other.span, *text->constant())
      .with_hint(suggest(*text->constant(), names, "its environments are"));
}

void ExpressionResolver::visit(const ast::Not& node, Span, const Scope& scope) {
  resolve(*node.operand, scope);
}

void ExpressionResolver::visit(const ast::Negate& node, Span, const Scope& scope) {
  resolve(*node.operand, scope);
}

void ExpressionResolver::visit(const ast::Access& access, Span span, const Scope& scope) {
  const auto* member = std::get_if<ast::Name>(&access.steps.front().value);
  if (const auto* ref = std::get_if<ast::NameRef>(&access.object->node))
    name(ref->name, {dotted(access, *ref), span, member == nullptr ? "" : std::string_view(member->text)},
         access.object->span, scope);
  else
    resolve(*access.object, scope);
  for (const auto& step : access.steps)
    if (const auto* index = std::get_if<ast::Box<ast::Expr>>(&step.value))
      resolve(**index, scope);
    else
      mentions_.add_member(std::get<ast::Name>(step.value).text);
}

void ExpressionResolver::map_key(const ast::Key& key, const Scope& scope, std::map<std::string, Span>& keys) {
  const auto* name = std::get_if<ast::Name>(&key.value);
  const auto* text = std::get_if<ast::Text>(&key.value);
  if (text != nullptr) visit(*text, key.span, scope);
  const std::string* constant = name != nullptr ? &name->text : text->constant();
  if (constant == nullptr) return;
  const auto [known, fresh] = keys.emplace(*constant, key.span);
  if (!fresh)
    sink_.report(catalog::duplicate_key, key.span, *constant)
        .with_note(known->second, "it stands here first")
        .with_fix(diagnostics::removal_fix(key.span));
}

namespace {

/// Whether the block, or what it is made from, says `output NAME = …`.
bool has_output(const BlockDecl& blueprint, const std::string& name) {
  auto layers = chain_of(blueprint);
  layers.push_back(&blueprint);
  const auto says = [&](const ast::Item& item) {
    const auto* binding = std::get_if<ast::Binding>(&item.node);
    return binding != nullptr && binding->output && binding->name.text == name;
  };
  return std::any_of(layers.begin(), layers.end(), [&](const BlockDecl* layer) {
    return std::any_of(layer->body->items.begin(), layer->body->items.end(), says);
  });
}

}  // namespace

/// What may have been meant; empty when only text can have been.
Suggestion ExpressionResolver::meant_by(const std::string& name, const Quotable& whole,
                                        const Scope& scope) const {
  if (whole.text == name && takes_word(scope.wanted, name))
    return diagnostics::safe_if(true, diagnostics::replacing(fmt::format("text is quoted: \"{}\"", name),
                                                             name, fmt::format("\"{}\"", name)));
  if (const auto word = our_word(name))
    return diagnostics::replacing(fmt::format("write `{}`", *word), name, std::string(*word));
  if (scope.home != nullptr && is_written_host(name, *scope.home))
    return diagnostics::replacing(fmt::format("`{0}` is a host: write it in quotes, \"{0}\"", name), name,
                                  whole.text == name ? fmt::format("\"{}\"", name) : "");
  const bool stands_alone = whole.text == name;  // `web.image` is another matter than `web`
  const auto* kinds = stands_alone ? wanted_kinds(scope) : nullptr;
  if (scope.blueprint != nullptr && has_output(*scope.blueprint, name))
    return diagnostics::replacing(fmt::format("outputs are read through `self`: `self.{}`", name), name,
                                  "self." + name);
  std::vector<std::string> names;
  if (stands_alone)
    collect_names(scope, names);
  else
    collect_names(scope.wanting(nullptr), names, whole.member);
  if (const auto near = did_you_mean(name, names); !near.empty()) return near;
  if (name.find('-') != std::string::npos && subtraction(name, scope))
    return "subtraction takes spaces around `-`";
  if (scope.blueprint != nullptr && schema::find_field(scope.blueprint->kind, name))
    return fmt::format("fields are read through `self`: `self.{}`", name);
  if (schema::find_field(schema::BlockType::cluster, name))
    return diagnostics::replacing(fmt::format("the cluster's is `cluster.{}`", name), name,
                                  "cluster." + name);
  if (!whole.text.empty() && kinds == nullptr) return "";
  const auto kind = schema::info(kinds == nullptr ? schema::BlockType::service : kinds->front()).name;
  return fmt::format("declare it: `{} {} {{ … }}`{}", kind, name, kinds == nullptr ? ", say" : "");
}

void ExpressionResolver::unknown_name(const std::string& name, const Quotable& whole, Span span,
                                      const Scope& scope) {
  auto& diagnostic = sink_.report(catalog::unknown_name, span, name);
  if (const auto meant = meant_by(name, whole, scope); !meant.empty()) {
    diagnostic.with_hint(meant);
    return;
  }
  const auto quoted = fmt::format("\"{}\"", whole.text);
  const bool is_port =
      whole.text.find_first_not_of("0123456789") == whole.text.size() - 4 &&
      (whole.text.ends_with("/tcp") || whole.text.ends_with("/udp"));  // nothing else is meant by `53/udp`
  diagnostic.with_hint(fmt::format("a bare word names something declared; text is quoted: {}", quoted))
      .with_fix({"write " + quoted, is_port, {{whole.span, quoted}}});
}

void ExpressionResolver::unknown_function(const ast::Name& name) {
  const auto familiar = familiar_function(name.text);
  sink_.report(catalog::unknown_function, name.span, name.text)
      .with_hint(familiar.empty() ? did_you_mean(name.text, function_names()) : std::string(familiar));
}

}  // namespace herdc::sema
