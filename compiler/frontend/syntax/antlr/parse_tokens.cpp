#include <fmt/format.h>

#include <mutex>

#include "Herd.h"
#include "compiler/frontend/syntax/antlr/error_strategy.h"

namespace herdc::syntax::antlr_adapter {
namespace {

using grammar::Herd;

#define TOKEN(name, grammar_name, spelling) \
  static_assert(static_cast<std::size_t>(TokenKind::name) == Herd::grammar_name);
#include "compiler/frontend/syntax/tokens.def"
#undef TOKEN
#define RULE(name, grammar_name) \
  static_assert(static_cast<std::size_t>(Rule::name) == Herd::Rule##grammar_name);
#include "compiler/frontend/syntax/antlr/rules.def"
#undef RULE

/// Returns whether `rule` is a precedence level. Levels with a single child are omitted from the tree.
bool is_precedence_level(Rule rule) {
  return rule >= Rule::expr && rule <= Rule::primary;
}

bool is_item(Rule rule) {
  return rule == Rule::item;
}

/// Cheaper than a dynamic_cast, which took a tenth of the parser's time. There are no error nodes, since the
/// error strategy consumes nothing.
bool is_token(const antlr4::tree::ParseTree& tree) {
  return typeid(tree) == typeid(antlr4::tree::TerminalNodeImpl);
}

antlr4::ParserRuleContext* skip_precedence_levels(antlr4::ParserRuleContext* context) {
  while (is_precedence_level(static_cast<Rule>(context->getRuleIndex())) && context->children.size() == 1 &&
         !is_token(*context->children.front())) {
    context = static_cast<antlr4::ParserRuleContext*>(context->children.front());
  }
  return context;
}

/// The recursion is bounded, because the nesting limit is checked before parsing.
Node convert(antlr4::ParserRuleContext* context) {
  Node node;
  node.rule = static_cast<Rule>(context->getRuleIndex());
  node.broken = context->exception != nullptr;
  node.begin = static_cast<std::uint32_t>(context->start->getTokenIndex());
  node.end =
      context->stop == nullptr ? node.begin : static_cast<std::uint32_t>(context->stop->getTokenIndex() + 1);
  for (auto* child : context->children) {
    if (is_token(*child)) continue;
    auto converted = convert(skip_precedence_levels(static_cast<antlr4::ParserRuleContext*>(child)));
    node.broken = node.broken || (converted.broken && !is_item(converted.rule));
    node.children.push_back(std::move(converted));
  }
  return node;
}

/// SLL prediction is sufficient: every decision needs at most two tokens of lookahead within its own rule.
void prepare(Herd& parser, const std::shared_ptr<ErrorStrategy>& strategy) {
  parser.removeErrorListeners();
  parser.setErrorHandler(strategy);
  parser.getInterpreter<antlr4::atn::ParserATNSimulator>()->setPredictionMode(
      antlr4::atn::PredictionMode::SLL);
}

/// Avoids the runtime's dynamic_cast of each rule's parent.
class Parser final : public Herd {
 public:
  using Herd::Herd;

 private:
  void addContextToParseTree() override {
    if (_ctx->parent != nullptr) _ctx->parent->children.push_back(_ctx);
  }
};

ParseResult parse_unguarded(std::span<const Token> tokens) {
  TokenSpanStream stream(tokens);
  Parser parser(&stream);
  auto strategy = std::make_shared<ErrorStrategy>(tokens);
  prepare(parser, strategy);
  auto* tree = parser.file();
  ParseResult parsed;
  parsed.file = convert(tree);
  parsed.errors = std::move(strategy->errors);
  return parsed;
}

ParseResult failed(std::string_view why) {
  ParseResult parsed;
  parsed.failure = why;
  return parsed;
}

}  // namespace

ParseResult parse_tokens(std::span<const Token> tokens) {
  static std::mutex mutex;  // all parsers share the runtime's caches, which it locks only in part
  const std::lock_guard lock(mutex);
  try {
    return parse_unguarded(tokens);
  } catch (const std::bad_alloc&) {
    throw;  // the runtime's shared state may be inconsistent, so parsing must stop
  } catch (const std::exception& error) {
    return failed(error.what());
  } catch (...) {
    return failed("unknown reason");
  }
}

}  // namespace herdc::syntax::antlr_adapter
