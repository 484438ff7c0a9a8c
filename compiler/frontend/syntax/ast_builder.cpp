#include "compiler/frontend/syntax/ast_builder.h"

#include <utility>

#include "compiler/frontend/syntax/literals.h"

namespace herdc::syntax {
namespace {

using K = TokenKind;
using antlr_adapter::Node;
using antlr_adapter::Rule;
using ast::Operator;

/// The state shared by the functions that convert parse tree nodes to AST nodes.
struct BuildContext {
  std::span<const Token> tokens;
  Reporter& reporter;
  ast::File& file;
  bool failed = false;  ///< the current item has a reported error and must be dropped

  const Token& token(std::uint32_t index) const { return tokens[index]; }
  Span span(const Node& node) const {
    return reporter.span(tokens[node.begin].begin, tokens[node.end - 1].end);
  }
  ast::Name name(std::uint32_t index) const {
    return {std::string(reporter.text(tokens[index])), reporter.span(tokens[index])};
  }
};

ast::Expr build_expr(const Node& node, BuildContext& context);
ast::String build_string(const Node& node, BuildContext& context);
/// Builds a string from a single token, where the grammar allows no interpolation.
ast::String build_constant_string(std::uint32_t index, BuildContext& context);
ast::Key build_key(const Node& node, BuildContext& context);
ast::ForClause build_for(const Node& node, BuildContext& context);
ast::Path build_path(const Node& node, BuildContext& context);
/// Reports items or entries of `sequence` that share a line without a comma between them.
void check_commas(const Node& sequence, BuildContext& context);

Operator operator_of(K kind) {
  switch (kind) {
    case K::or_:
      return Operator::or_;
    case K::and_:
      return Operator::and_;
    case K::equal:
      return Operator::equal;
    case K::not_equal:
      return Operator::not_equal;
    case K::less:
      return Operator::less;
    case K::less_equal:
      return Operator::less_equal;
    case K::greater:
      return Operator::greater;
    case K::greater_equal:
      return Operator::greater_equal;
    case K::in:
      return Operator::in;
    case K::range:
      return Operator::range;
    case K::plus:
      return Operator::add;
    case K::minus:
      return Operator::subtract;
    case K::times:
      return Operator::multiply;
    default:
      return Operator::divide;
  }
}

ast::Box<ast::Expr> build_boxed(const Node& node, BuildContext& context) {
  return build_expr(node, context);
}

ast::Chain build_chain(const Node& node, BuildContext& context) {
  ast::Chain chain{build_boxed(node.children.front(), context), {}};
  chain.links.reserve(node.children.size() - 1);
  for (std::size_t i = 1; i < node.children.size(); ++i) {
    const auto& sign = context.token(node.children[i].begin - 1);
    chain.links.push_back({operator_of(sign.kind), build_expr(node.children[i], context)});
  }
  return chain;
}

ast::Selector build_step(const Node& node, BuildContext& context) {
  if (node.children.empty()) return {context.span(node), context.name(node.begin + 1)};
  return {context.span(node), build_boxed(node.children.front(), context)};
}

/// Records the module of the standard library that `root` and its `steps` name, if any.
void record_standard_module(std::string_view root, const std::vector<ast::Selector>& steps,
                            BuildContext& context) {
  if (root != "std" || steps.empty()) return;
  if (const auto* module = std::get_if<ast::Name>(&steps.front().value)) {
    context.file.standard_modules.insert(module->text);
  }
}

ast::Access build_access(const Node& node, BuildContext& context) {
  ast::Access access{build_boxed(node.children.front(), context), {}};
  access.steps.reserve(node.children.size() - 1);
  for (std::size_t i = 1; i < node.children.size(); ++i) {
    access.steps.push_back(build_step(node.children[i], context));
  }
  if (const auto* root = std::get_if<ast::NameRef>(&access.object->node)) {
    record_standard_module(root->name, access.steps, context);
  }
  return access;
}

/// Builds the expressions of the optional `elements` child.
std::vector<ast::Expr> build_elements(const Node& node, BuildContext& context) {
  std::vector<ast::Expr> items;
  if (node.children.empty()) return items;
  items.reserve(node.children.front().children.size());
  for (const auto& child : node.children.front().children) items.push_back(build_expr(child, context));
  return items;
}

ast::Map build_map(const Node& node, BuildContext& context) {
  check_commas(node, context);
  ast::Map map;
  for (const auto& entry : node.children) {
    map.entries.push_back({build_key(entry.children[0], context), build_expr(entry.children[1], context)});
  }
  return map;
}

/// The children are the `for` clause, an optional `if` clause, the key (maps only) and the value.
ast::Comprehension build_comprehension(const Node& node, BuildContext& context) {
  const auto& parts = node.children;
  std::size_t at = 1;
  std::optional<ast::Box<ast::Expr>> condition, key;
  ast::Box<ast::ForClause> header = build_for(parts[0], context);
  if (parts[at].rule == Rule::if_clause) condition = build_boxed(parts[at++].children.front(), context);
  if (node.rule == Rule::map_for) key = build_boxed(parts[at++], context);
  return {std::move(header), std::move(condition), std::move(key), build_boxed(parts[at], context)};
}

ast::If build_if(const Node& node, BuildContext& context) {
  auto condition = build_boxed(node.children[0], context);
  auto then = build_boxed(node.children[1], context);
  return {std::move(condition), std::move(then), build_boxed(node.children[2], context)};
}

ast::Expr build_literal(const Node& node, BuildContext& context) {
  const auto& token = context.token(node.begin);
  const auto span = context.span(node);
  if (token.kind == K::none) return {span, ast::None{}};
  if (token.kind != K::number) return {span, ast::Bool{token.kind == K::true_}};
  auto number = read_number(token, context.reporter);
  if (number) return {span, std::move(*number)};
  context.failed = true;
  return {span, ast::None{}};
}

ast::Expr build_call(const Node& node, BuildContext& context) {
  ast::Call call{context.name(node.begin), build_elements(node, context)};
  if (call.function.text == "template" && call.arguments.size() == 1) {
    if (const auto* path = std::get_if<ast::String>(&call.arguments[0].node); path && path->constant()) {
      call.included = std::make_shared<ast::Template>();
      call.included->path = {*path->constant(), call.arguments[0].span};
      context.file.templates.push_back(call.included);
    }
  }
  return {context.span(node), std::move(call)};
}

ast::String literal_string(std::string_view literal, Span span) {
  ast::String text;
  if (!literal.empty()) text.parts.push_back({span, std::string(literal), {}});
  return text;
}

/// Parentheses have no AST node, but are included in the span.
ast::Expr build_group(const Node& node, BuildContext& context) {
  auto inner = build_expr(node.children.front(), context);
  inner.span = context.span(node);
  return inner;
}

ast::Expr build_expr(const Node& node, BuildContext& context) {
  const auto span = context.span(node);
  switch (node.rule) {
    case Rule::if_expr:
      return {span, build_if(node, context)};
    case Rule::not_expr:
      return {span, ast::Not{build_boxed(node.children.front(), context)}};
    case Rule::unary:
      return {span, ast::Negate{build_boxed(node.children.front(), context)}};
    case Rule::access:
      return {span, build_access(node, context)};
    case Rule::literal:
      return build_literal(node, context);
    case Rule::string_literal:
      return {span, build_string(node, context)};
    case Rule::name:
      return {span, ast::NameRef{context.name(node.begin).text}};
    case Rule::call:
      return build_call(node, context);
    case Rule::every_call:
      return {span, ast::EveryKind{context.name(node.begin + 2)}};
    case Rule::group:
      return build_group(node, context);
    case Rule::list:
      return {span, ast::List{build_elements(node, context)}};
    case Rule::map:
      return {span, build_map(node, context)};
    case Rule::list_for:
    case Rule::map_for:
      return {span, build_comprehension(node, context)};
    default:
      return {span, build_chain(node, context)};
  }
}

ast::String build_string(const Node& node, BuildContext& context) {
  const auto source = context.reporter.text();
  const auto quoting = quoting_of(context.token(node.begin), source);
  const auto first = segment_of(context.token(node.begin), quoting, source);
  const auto written = source.substr(first.begin, first.end - first.begin);
  if (node.children.empty() && !quoting.block && written.find('\\') == std::string_view::npos) {
    return literal_string(written, context.reporter.span(first.begin, first.end));
  }
  std::vector<StringSegment> segments{first};
  for (const auto& interpolation : node.children) {
    segments.push_back(segment_of(context.token(interpolation.end), quoting, source));
  }
  auto literals = read_string(segments, quoting, context.reporter);

  ast::String text;
  for (std::size_t i = 0; i < segments.size(); ++i) {
    if (i > 0) {
      const auto& interpolation = node.children[i - 1];
      text.parts.push_back({context.span(interpolation), {}, build_boxed(interpolation, context)});
    }
    if (!literals[i].empty()) {
      text.parts.push_back(
          {context.reporter.span(segments[i].begin, segments[i].end), std::move(literals[i]), {}});
    }
  }
  return text;
}

ast::String build_constant_string(std::uint32_t index, BuildContext& context) {
  Node node;
  node.rule = Rule::string_literal;
  node.begin = index;
  node.end = index + 1;
  return build_string(node, context);
}

ast::Key build_key(const Node& node, BuildContext& context) {
  if (node.children.empty()) return {context.span(node), context.name(node.begin)};
  return {context.span(node), build_string(node.children.front(), context)};
}

ast::ForClause build_for(const Node& node, BuildContext& context) {
  const bool pair = context.token(node.begin + 2).kind == K::comma;
  std::optional<ast::Name> second;
  if (pair) second = context.name(node.begin + 3);
  return {context.span(node), context.name(node.begin + 1), std::move(second),
          build_expr(node.children.front(), context)};
}

ast::Path build_path(const Node& node, BuildContext& context) {
  ast::Path path{context.span(node), context.name(node.begin), {}};
  for (const auto& step : node.children) path.steps.push_back(build_step(step, context));
  record_standard_module(path.first.text, path.steps, context);
  return path;
}

void check_commas(const Node& sequence, BuildContext& context) {
  for (std::size_t i = 1; i < sequence.children.size(); ++i) {
    const auto& before = sequence.children[i - 1];
    const auto& next = sequence.children[i];
    if (before.broken || next.broken || before.end != next.begin) continue;
    const auto& token = context.token(next.begin);
    context.reporter.report(catalog::missing_comma, token, context.reporter.text(token))
        .with_hint("separate them with `,` or put them on separate lines")
        .with_fix("write `,`",
                  context.reporter.span(context.token(before.end - 1).end, context.token(before.end - 1).end),
                  ",");
  }
}

bool add_item(const Node& node, BuildContext& context, std::vector<ast::Item>& items);

/// Returns whether `node` is a bare word after a comma. In `args = "a", b` it belongs to the preceding field.
bool is_bare_word(const Node& node, const BuildContext& context) {
  return node.broken && node.end == node.begin + 1 && node.begin > 0 &&
         context.token(node.begin - 1).kind == K::comma;
}

/// Appends the valid items to `items`. Returns whether any item was dropped.
bool build_items(const Node& sequence, BuildContext& context, std::vector<ast::Item>& items) {
  check_commas(sequence, context);
  bool broken = sequence.broken;
  if (items.empty()) items.reserve(sequence.children.size());
  for (const auto& child : sequence.children) {
    if (add_item(child, context, items)) continue;
    broken = true;
    const bool part = is_bare_word(child, context) && !items.empty();
    if (part && std::holds_alternative<ast::Field>(items.back().node)) items.pop_back();
  }
  return broken;
}

ast::Body build_body(const Node& node, BuildContext& context) {
  ast::Body body;
  body.span = context.span(node);
  body.broken = build_items(node, context, body.items);
  const auto& closing = context.token(node.end - 1);
  body.broken |= closing.begin == closing.end;  // inserted by error recovery, so the body may be incomplete
  return body;
}

const Node* child_of(const Node& node, Rule rule) {
  for (const auto& child : node.children) {
    if (child.rule == rule) return &child;
  }
  return nullptr;
}

/// Returns the child that is an expression, or null.
const Node* value_of(const Node& node) {
  for (const auto& child : node.children) {
    if (child.rule >= Rule::string_literal && child.rule != Rule::entry) return &child;
  }
  return nullptr;
}

std::optional<ast::Path> build_from(const Node& node, BuildContext& context) {
  const auto* from = child_of(node, Rule::from_clause);
  if (from == nullptr) return std::nullopt;
  return build_path(from->children.front(), context);
}

ast::Field build_field(const Node& node, BuildContext& context) {
  const auto& key = node.children[0];
  return {build_key(key, context), context.token(key.end).kind == K::append,
          build_expr(node.children[1], context)};
}

ast::Block build_block(const Node& node, BuildContext& context) {
  ast::Block block{context.name(node.begin), {}, {}, {}, build_from(node, context), {}};
  if (const auto* key = child_of(node, Rule::key)) block.label = build_key(*key, context);
  if (const auto* header = child_of(node, Rule::for_clause)) block.for_clause = build_for(*header, context);
  if (const auto* header = child_of(node, Rule::if_clause)) {
    block.condition = build_expr(header->children.front(), context);
  }
  block.body = build_body(node.children.back(), context);
  return block;
}

ast::Component build_component(const Node& node, BuildContext& context) {
  return {context.name(node.begin + 1), context.name(node.begin + 2), build_from(node, context),
          build_body(node.children.back(), context)};
}

ast::Type build_type(const Node& node, BuildContext& context) {
  ast::Type type;
  type.span = context.span(node);
  for (const auto& child : node.children) {
    if (child.rule == Rule::path) {
      type.name = build_path(child, context);
    } else {
      type.arguments.push_back(build_type(child, context));
    }
  }
  if (type.name) return type;
  for (auto at = node.begin; at < node.end; at += 2) {
    const auto text = build_constant_string(at, context);
    type.choices.push_back({*text.constant(), context.reporter.span(context.token(at))});
  }
  return type;
}

ast::Param build_param(const Node& node, BuildContext& context) {
  ast::Param param{context.name(node.begin + 1), build_type(node.children.front(), context), {}, {}};
  if (const auto* fallback = value_of(node)) param.fallback = build_expr(*fallback, context);
  if (const auto* body = child_of(node, Rule::body)) param.body = build_body(*body, context);
  return param;
}

ast::Binding build_binding(const Node& node, BuildContext& context) {
  return {context.token(node.begin).kind == K::output, context.name(node.begin + 1),
          build_expr(node.children.front(), context)};
}

ast::Use build_use(const Node& node, BuildContext& context) {
  ast::Use use{build_constant_string(node.begin + 1, context),
               context.reporter.span(context.token(node.begin + 1)),
               {}};
  if (node.end - node.begin > 2) use.alias = context.name(node.begin + 3);
  return use;
}

ast::Require build_require(const Node& node, BuildContext& context) {
  ast::Require require{build_expr(node.children[0], context), {}};
  if (node.children.size() > 1) require.message = build_expr(node.children[1], context);
  return require;
}

ast::Allow build_allow(const Node& node, BuildContext& context) {
  ast::Allow allow{context.name(node.begin + 1), build_constant_string(node.begin + 3, context), {}};
  if (node.end - node.begin > 4) allow.until = build_constant_string(node.begin + 5, context);
  return allow;
}

ast::Change build_change(const Node& node, BuildContext& context) {
  ast::Change change;
  if (const auto* path = child_of(node, Rule::path)) {
    change.target = build_path(*path, context);
  } else {
    change.every = context.name(node.begin + 2);
  }
  change.body = build_body(node.children.back(), context);
  return change;
}

using ItemNode = decltype(ast::Item::node);

ItemNode build_node(const Node& node, BuildContext& context) {
  switch (node.rule) {
    case Rule::field:
      return build_field(node, context);
    case Rule::component:
      return build_component(node, context);
    case Rule::param:
      return build_param(node, context);
    case Rule::binding:
      return build_binding(node, context);
    case Rule::use:
      return build_use(node, context);
    case Rule::require:
      return build_require(node, context);
    case Rule::allow:
      return build_allow(node, context);
    case Rule::change:
      return build_change(node, context);
    case Rule::remove:
      return ast::Remove{build_path(node.children.front(), context)};
    default:
      return build_block(node, context);
  }
}

/// Appends the item, or returns false if it has an error. The error does not invalidate the enclosing block.
bool add_item(const Node& node, BuildContext& context, std::vector<ast::Item>& items) {
  if (node.broken) return false;
  const bool lost_around = std::exchange(context.failed, false);
  ast::Item item{context.span(node), build_node(node.children.front(), context)};
  if (std::exchange(context.failed, lost_around)) return false;
  items.push_back(std::move(item));
  return true;
}

}  // namespace

void build_ast(const Node& declaration, std::span<const Token> tokens, Reporter& reporter, ast::File& file) {
  BuildContext context{tokens, reporter, file};
  if (build_items(declaration, context, file.items)) file.broken = true;
}

}  // namespace herdc::syntax
