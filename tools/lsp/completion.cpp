#include "tools/lsp/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "compiler/frontend/resolve/components.h"
#include "compiler/frontend/syntax/dump.h"
#include "compiler/frontend/syntax/parse.h"
#include "compiler/frontend/syntax/scanner.h"
#include "tools/lsp/fields.h"

namespace herdc::lsp {
namespace {

using syntax::Token;
using syntax::TokenKind;
using Kind = Symbol::Kind;
using Proposals = std::vector<Proposal>;

constexpr std::string_view placeholder = "herdc_cursor";

bool is_name_character(char c) {
  return is_letter(c) || is_digit(c) || c == '_' || c == '-';
}

/// The lexical context of the cursor.
struct Surroundings {
  std::uint32_t begin, end;            ///< of the word or the string at the cursor
  std::vector<Token> before = {};      ///< the tokens before it
  std::vector<std::size_t> open = {};  ///< the indexes of the brackets among them that are not closed
  bool is_in_string = false;
  bool has_no_word = false;  ///< the cursor is in a comment, a number or the text around an interpolation

  TokenKind previous(std::size_t distance = 1) const {
    return distance <= before.size() ? before[before.size() - distance].kind : TokenKind::newline;
  }
};

Surroundings surroundings_of(const std::string& text, std::uint32_t offset) {
  SourceMap sources;
  DiagnosticSink ignored;
  syntax::Reporter reporter(sources, sources.add("", text), ignored);
  const auto list = syntax::scan(reporter).value_or(syntax::TokenList{});
  Surroundings at{offset, offset};
  for (const auto& comment : list.comments) {
    at.has_no_word |= comment.span.begin < offset && offset <= comment.span.end;
  }
  for (const auto& token : list.tokens) {
    const bool is_word = token.kind == TokenKind::identifier || syntax::is_keyword(token.kind);
    const bool is_open_ended = is_word || token.kind == TokenKind::number || token.kind == TokenKind::bad;
    if (token.kind == TokenKind::end || (token.begin >= offset && !(is_word && token.begin == offset))) break;
    if (token.end > offset || (token.end == offset && is_open_ended)) {
      const auto typed = std::string_view(text).substr(token.begin, offset - token.begin);
      if (token.kind == TokenKind::newline) {
        at.before.push_back(token);
        break;
      }
      if (token.kind == TokenKind::bad && typed.find("\\(") != typed.npos) {  // an unclosed interpolation
        while (is_name_character(text[at.begin - 1])) --at.begin;
        at.before.push_back(token);
        break;
      }
      at.is_in_string = (token.kind == TokenKind::string || token.kind == TokenKind::bad) &&
                        typed.starts_with('"') && typed.find('\n') == typed.npos;
      at.has_no_word |= !is_word && !at.is_in_string;
      at.begin = token.begin;
      at.end = token.kind == TokenKind::bad ? offset : token.end;
      break;
    }
    if (syntax::closes(token.kind) && !at.open.empty()) at.open.pop_back();
    if (syntax::opens(token.kind)) at.open.push_back(at.before.size());
    at.before.push_back(token);
  }
  return at;
}

/// Returns the text that closes the open brackets that start at or after byte `from`. The closer of an
/// interpolation has no fixed spelling, and also ends its string.
std::string closers(const Surroundings& at, std::size_t from) {
  std::string text;
  for (const auto index : at.open | std::views::reverse) {
    if (const auto& token = at.before[index]; token.begin >= from) {
      const auto closer = syntax::spelling(syntax::closer_of(token.kind));
      text += closer.empty() ? ")\"" : closer == "}" && from == 0 ? "\n}" : closer;
    }
  }
  return text;
}

/// Returns the offset of the line break before the next line that starts with a letter.
std::size_t next_declaration(const std::string& text, std::size_t from) {
  auto at = text.find('\n', from);
  while (at != std::string::npos && !is_letter(text[at + 1])) at = text.find('\n', at + 1);
  return std::min(at, text.size());
}

/// Returns `text` with the placeholder in a place that the parser keeps, or std::nullopt if there is none.
///
/// Tries to keep all text after the word, then drops the rest of its line, and then the rest of its top-level
/// declaration. Each attempt is combined with each `tail` that could finish an incomplete construct.
std::optional<std::string> repair(const std::string& text, const Surroundings& at) {
  const auto line_begin = at.begin == 0 ? 0 : text.rfind('\n', at.begin - 1) + 1;
  const auto line_end = std::min(text.find('\n', at.end), text.size());
  const auto head = text.substr(0, at.begin).append(placeholder);
  syntax::ParseCache cache;
  for (const auto& rest : {text.substr(at.end), closers(at, line_begin) + text.substr(line_end),
                           closers(at, 0) + text.substr(next_declaration(text, at.end))}) {
    for (const auto* tail : {"", " = none", " {}", ")\"", ": none", " then none else none", " else none"}) {
      SourceMap sources;
      DiagnosticSink ignored;
      const auto file = sources.add("", head + tail + rest);
      if (syntax::dump(syntax::parse(sources, file, ignored, {}, cache)).find(placeholder) !=
          std::string::npos) {
        return sources[file].text;
      }
    }
  }
  return std::nullopt;
}

/// Returns `KEY = ` on a line for each key, with tab stops from `first_stop`.
std::string assignments(const std::vector<std::string>& keys, std::string_view indent, int first_stop) {
  std::size_t width = 0;
  for (const auto& key : keys) width = std::max(width, key.size());
  std::vector<std::string> lines;
  for (const auto& key : keys) {
    lines.push_back(fmt::format("{}{:<{}} = ${}", indent, key, width, first_stop++));
  }
  return join(lines, "\n");
}

/// Returns the snippet for a body that assigns `keys`.
std::string body_with(const std::vector<std::string>& keys, int first_stop = 1) {
  return fmt::format(" {{\n{}\n}}", keys.empty() ? "  $0" : assignments(keys, "  ", first_stop));
}

/// Returns the snippet that follows the name of a field.
std::string snippet_after(const schema::Field& field) {
  if (field.is(schema::keyed)) return " \"$1\"" + body_with({});
  if (!field.is_sub_block()) return " = $0";
  if (field.type.form != schema::Type::Form::record) return body_with({});
  return body_with(required_keys(field.type.shapes.front(), {}));
}

void add_keywords(std::initializer_list<const char*> words, Proposals& proposals) {
  for (const auto* word : words) proposals.push_back({{word, Kind::keyword}});
}

void add_kinds(bool with_body, Proposals& proposals) {
  for (const auto& type : schema::all_block_types()) {
    if (!type.is_kind) continue;
    const auto label = type.shape == schema::BlockType::test ? " \"${1:description}\"" : " ${1:name}";
    const auto body = label + body_with(required_keys(type.shape, {}), 2);
    for (const auto name : {type.name, type.shape == schema::BlockType::slaves ? schema::slaves_alias : ""}) {
      if (!name.empty()) {
        proposals.push_back({{std::string(name), Kind::block, "block", std::string(type.doc)},
                             with_body ? std::string(name) + body : ""});
      }
    }
  }
}

/// Proposes words for the placeholder in a compiled project.
class Proposer {
 public:
  Proposer(const Index& index, Span point, bool ends_line, Completion& completion)
      : index_(index),
        point_(point),
        ends_line_(ends_line),
        context_(field_context(index, point)),
        completion_(completion) {}

  /// Proposes the strings that the expected type allows.
  void add_choices(bool with_hosts) {
    if (context_.key.known() || !context_.type) return;
    const auto* type = &*context_.type;
    if (type->form == schema::Type::Form::list) type = &type->element.front();
    auto words = type->words;
    if (type->scalar == schema::Scalar::restart) words = {"always", "unless-stopped", "on-failure", "no"};
    if (type->scalar == schema::Scalar::client_network) words = {"cluster"};
    if (with_hosts && (type->scalar == schema::Scalar::hosts || type->scalar == schema::Scalar::host)) {
      for (const auto& host : index_.compilation().lowered.project_model().hosts) words.push_back(host.name);
    }
    for (const auto& word : words) add({fmt::format("\"{}\"", word), Kind::choice});
  }

  void add_all() {
    if (const auto* site = index_.site_at(point_); site != nullptr && !context_.key.known()) {
      return add_values(*site);
    }
    if (context_.key.known()) return add_keys();
    for (const auto* module : index_.modules()) {
      for (const auto& block : module->block_decls) {
        if (block.from != nullptr && touches(block.from->span, point_)) {
          return add_components(*module, &block, block.from->span);
        }
        if (add_types(block.names, *module)) return;
      }
      if (add_types(module->names, *module)) return;
    }
    if (context_.block != nullptr) add_targets(*context_.block);
  }

 private:
  void add(Symbol symbol, std::string snippet = "") {
    completion_.proposals.push_back({std::move(symbol), ends_line_ ? std::move(snippet) : ""});
  }

  void add_values(const Site& site) {
    if (const auto* access = std::get_if<ast::Access>(&site.expr->node)) {
      for (std::size_t step = 0; step < access->steps.size(); ++step) {
        if (const auto* name = std::get_if<ast::Name>(&access->steps[step].value);
            name != nullptr && touches(name->span, point_)) {
          for (auto& member : index_.members(site, step)) {
            if (!member.name.starts_with('_') && member.kind != Kind::component &&
                is_identifier(member.name)) {
              add(std::move(member));
            }
          }
          return;
        }
      }
    }
    add_choices(false);
    const auto* type = context_.type ? &*context_.type : nullptr;
    if (type != nullptr && type->form == schema::Type::Form::scalar &&
        type->scalar == schema::Scalar::boolean) {
      add_keywords({"true", "false"}, completion_.proposals);
    }
    std::vector<std::string> names;
    sema::collect_names(site.scope.wanting(type), names);
    for (const auto& name : names) {
      const auto declared = sema::find_visible(name, site.scope).value_or(Span{});
      auto symbol = declared.known() ? index_.declared_at(declared) : Symbol{name, Kind::keyword};
      if (symbol.kind != Kind::component && symbol.detail != "environment") add(std::move(symbol));
    }
    for (const auto& name : sema::function_names()) {
      const auto& function = *sema::find_function(name);
      add({name, Kind::function, fmt::format("{}({})", name, function.parameters), std::string(function.doc)},
          name + "($0)");
    }
    add_keywords({"if", "not", "none", "true", "false"}, completion_.proposals);
  }

  static bool is_identifier(const std::string& name) {
    return !name.empty() && is_letter(name.front()) && std::ranges::all_of(name, is_name_character);
  }

  void add_required(std::vector<std::string> keys) {
    std::erase_if(keys, [&](const std::string& key) { return context_.siblings.contains(key); });
    if (!keys.empty() && ends_line_) {
      add({"required fields", Kind::snippet, join(keys, ", ")}, assignments(keys, "", 1));
    }
  }

  void add_fields(schema::BlockType owner) {
    for (const auto id : schema::info(owner).fields) {
      const auto& field = schema::info(id);
      const std::string name(field.name);
      if (context_.siblings.contains(name) && !field.is(schema::keyed)) continue;
      add(symbol_of(field), name + snippet_after(field));
    }
  }

  void add_keys() {
    if (const auto& container = context_.container) {
      if (container->form != schema::Type::Form::record) return;
      add_required(required_keys(container->shapes.front(), {}));
      return add_fields(container->shapes.front());
    }
    const auto& block = *context_.block;
    const bool is_environment = block.role == sema::BlockDecl::Role::environment;
    if (block.role == sema::BlockDecl::Role::declaration) {
      add_required(required_keys(block.kind, sema::lower_layers(block)));
    }
    for (const auto& param : params_of(index_, block)) {
      if (!context_.siblings.contains(param.name)) add(param, param.name + " = $0");
    }
    if (!is_environment) add_fields(block.kind);
    add_keywords({"let", "output", "require", "allow", "change", "remove"}, completion_.proposals);
    if (block.is_component()) add_keywords({"param"}, completion_.proposals);
    Proposals kinds;
    add_kinds(ends_line_, kinds);
    for (auto& kind : kinds) {
      if (is_environment || !schema::find_field(block.kind, kind.symbol.name)) {
        completion_.proposals.push_back(std::move(kind));
      }
    }
  }

  /// Proposes qualified names for the whole of `path`: for the `from` of `block`, or for a type if that is
  /// null.
  void add_components(const sema::Module& from, const sema::BlockDecl* block, Span path) {
    completion_.begin = path.begin;
    const auto add_module = [&](const sema::Module& module, const std::string& prefix) {
      for (const auto& [name, entry] : module.names) {
        if (entry.kind != sema::NameEntry::Kind::component || (!prefix.empty() && name.starts_with('_'))) {
          continue;
        }
        if (block != nullptr && (entry.block_decl->kind != block->kind || entry.block_decl == block)) {
          continue;
        }
        auto symbol = index_.declared_at(entry.span);
        symbol.name.insert(0, prefix);
        auto layers = sema::lower_layers(*entry.block_decl);
        layers.push_back(entry.block_decl);
        add(symbol, block == nullptr ? "" : symbol.name + body_with(required_keys(block->kind, layers)));
      }
    };
    add_module(from, "");
    for (const auto& [alias, entry] : from.names) {
      if (entry.package != nullptr) add_module(*entry.package, alias + ".");
    }
    for (const auto& [name, module] : index_.symbols().standard) add_module(*module, module->prefix());
  }

  /// Proposes types if the placeholder is in the type of a param among `names`. Returns whether it is.
  bool add_types(const sema::Names& names, const sema::Module& module) {
    for (const auto& [name, entry] : names) {
      if (entry.param == nullptr || !touches(entry.param->type.span, point_)) continue;
      const auto* type = &entry.param->type;
      while (!type->arguments.empty()) type = &type->arguments.back();
      for (const auto& word : schema::type_names()) add({word, Kind::keyword, "type"});
      add_components(module, nullptr, type->span);
      return true;
    }
    return false;
  }

  /// Proposes the first name of the target of a `change` or a `remove` in `block`.
  void add_targets(const sema::BlockDecl& block) {
    const auto is_target = [&](const ast::Item& item) {
      const auto* change = std::get_if<ast::Change>(&item.node);
      const auto* remove = std::get_if<ast::Remove>(&item.node);
      const auto* path = remove != nullptr                     ? &remove->target
                         : change != nullptr && change->target ? &*change->target
                                                               : nullptr;
      return path != nullptr && touches(path->first.span, point_);
    };
    if (std::ranges::none_of(block.body->items, is_target)) return;
    const auto add_names = [&](const sema::Names& names) {
      for (const auto& [name, entry] : names) {
        if (entry.kind == sema::NameEntry::Kind::declaration) add(index_.declared_at(entry.span));
      }
    };
    if (block.role == sema::BlockDecl::Role::environment) add_names(block.module->names);
    for (const auto* layer : sema::lower_layers(block)) add_names(layer->names);
  }

  const Index& index_;
  Span point_;
  bool ends_line_;  ///< nothing follows the word, so a snippet would duplicate nothing
  FieldContext context_;
  Completion& completion_;
};

}  // namespace

Completion complete(const std::string& path, const std::string& text, std::uint32_t offset,
                    const Recompile& recompile) {
  const auto at = surroundings_of(text, offset);
  Completion completion{at.begin, at.end};
  if (at.has_no_word) return completion;
  auto& proposals = completion.proposals;
  const auto next = text.find_first_not_of(" \t", at.end);
  const bool ends_line = next == std::string::npos || text[next] == '\n' || text[next] == '\r';
  const auto previous = at.previous();
  if (at.is_in_string && (previous == TokenKind::newline || previous == TokenKind::use)) return completion;
  if (previous == TokenKind::newline && at.open.empty()) {
    add_kinds(ends_line, proposals);
    add_keywords({"environment", "component", "let", "param", "use", "require", "allow"}, proposals);
  } else if (previous == TokenKind::component || previous == TokenKind::every ||
             (previous == TokenKind::paren_open && at.previous(2) == TokenKind::every)) {
    add_kinds(false, proposals);
  } else if (const auto repaired = repair(text, at)) {
    const auto& compilation = recompile(*repaired);
    const auto file = compilation.sources.find(path);
    if (!file || compilation.session == nullptr) return completion;
    const Index index(compilation);
    // The point is inside the placeholder, so that it touches no neighboring token.
    Proposer proposer(index, {*file, at.begin + 1, at.begin + 1}, ends_line, completion);
    if (at.is_in_string) {
      proposer.add_choices(/*with_hosts=*/true);
    } else {
      proposer.add_all();
    }
  }
  std::set<std::string> seen;
  std::erase_if(proposals, [&](const Proposal& one) {
    return one.symbol.name.empty() || one.symbol.name.find(placeholder) != std::string::npos ||
           !seen.insert(one.symbol.name).second;
  });
  return completion;
}

std::optional<OpenCall> open_call(const std::string& text, std::uint32_t offset) {
  const auto at = surroundings_of(text, offset);
  auto end = at.before.size();
  for (const auto index : at.open | std::views::reverse) {
    const auto& name = at.before[index > 0 ? index - 1 : 0];
    const auto* function =
        at.before[index].kind == TokenKind::paren_open
            ? sema::find_function(std::string_view(text).substr(name.begin, name.end - name.begin))
            : nullptr;
    if (function == nullptr) {
      end = index;
      continue;
    }
    OpenCall call{*function, 0};
    int depth = 0;
    for (auto i = index + 1; i < end; ++i) {
      depth += int{syntax::opens(at.before[i].kind)} - int{syntax::closes(at.before[i].kind)};
      if (depth == 0 && at.before[i].kind == TokenKind::comma) ++call.argument;
    }
    return call;
  }
  return std::nullopt;
}

}  // namespace herdc::lsp
