#include "compiler/resolve/kind_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/resolve/sub_blocks.h"
#include "compiler/schema/other_words.h"
#include "compiler/types/renamed.h"
#include "compiler/types/wording.h"

namespace herdc::sema {

using diagnostics::replacing;
namespace {

/// The first kind of block that has a sub-block of this name: `targets` is a part of `cluster`.
std::optional<std::string_view> owner_of_block(std::string_view name) {
  for (const auto& shape : schema::all_block_types())
    if (const auto field = schema::find_field(shape.shape, name);
        shape.declares && field && schema::info(*field).is_sub_block())
      return shape.name;
  return std::nullopt;
}

/// What other tools call it.
std::string familiar_kind(std::string_view word) {
  constexpr std::array words = {
      std::pair{std::string_view("variable"), std::string_view("`param NAME : TYPE = DEFAULT` declares one")},
      std::pair{std::string_view("locals"), std::string_view("`let NAME = VALUE` names a value")},
      std::pair{std::string_view("module"),
                std::string_view("`use \"DIRECTORY\"` reads other files; a `component` is "
                                 "a pattern for blocks")},
      std::pair{std::string_view("container"), std::string_view("did you mean `service`?")},
      std::pair{std::string_view("deployment"), std::string_view("did you mean `app`?")},
      std::pair{
          std::string_view("job"),
          std::string_view("one-off jobs are not supported: Marathon restarts an `app` whenever it exits")},
      std::pair{std::string_view("task"), std::string_view("did you mean `app`?")},
      std::pair{std::string_view("host"), std::string_view("did you mean `machines`?")},
      std::pair{std::string_view("node"), std::string_view("did you mean `machines`?")},
      std::pair{std::string_view("server"), std::string_view("did you mean `machines`?")},
      std::pair{std::string_view("agent"), std::string_view("did you mean `slaves`?")},
      std::pair{std::string_view("loadbalancer"), std::string_view("did you mean `proxy`?")},
  };
  for (const auto& [theirs, hint] : words)
    if (theirs == word || fmt::format("{}s", theirs) == word) return std::string(hint);
  return "";
}

/// With the kind that it names between backticks, when it asks for one.
Suggestion familiar_hint(const std::string& word, const std::string& hint) {
  const auto kind = schema::find_kind(split(hint, "`").at(1));
  return replacing(hint, word, kind && hint.starts_with("did") ? std::string(schema::info(*kind).name) : "");
}

/// Those that could have been meant: a quoted label is the key of a keyed one.
std::vector<std::string> sub_blocks_of(schema::BlockType owner, bool keyed) {
  std::vector<std::string> names;
  for (const auto id : schema::info(owner).fields)
    if (schema::info(id).is_sub_block() && (!keyed || schema::info(id).is(schema::keyed)))
      names.emplace_back(schema::info(id).name);
  return names;
}

Suggestion sub_block_hint(schema::BlockType owner, const std::string& word,
                          const std::vector<std::string>& names) {
  if (const auto familiar = familiar_word(word))
    return replacing(fmt::format("did you mean `{}`?", *familiar), word, std::string(*familiar));
  if (const auto instead = schema::instead_of(owner, word)) {
    return fmt::format("it is written `{}` here", *instead);
  }
  if (const auto near = did_you_mean(word, names); !near.empty()) return near;
  return names.empty() ? "it has no sub-blocks" : fmt::format("its sub-blocks are {}", enumerate(names));
}

/// The body of a block of one kind, filled with the fields of another one.
struct MeantKind {
  schema::BlockType kind;
  std::vector<ast::Name> misplaced;  ///< the fields that the written kind does not have; one at least
};

const ast::Name* field_name(const ast::Item& item) {
  if (const auto* field = std::get_if<ast::Field>(&item.node))
    return std::get_if<ast::Name>(&field->key.value);
  const auto* block = std::get_if<ast::Block>(&item.node);
  return block != nullptr && !block->label ? &block->kind : nullptr;
}

/// Whether a block of this kind may consist of these fields alone.
bool is_whole(schema::BlockType kind, const std::vector<ast::Name>& names) {
  const auto& fields = schema::info(kind).fields;
  return std::all_of(fields.begin(), fields.end(), [&](schema::FieldId id) {
    const auto& field = schema::info(id);
    return !field.is(schema::required) ||
           std::any_of(names.begin(), names.end(), [&](const auto& name) { return name.text == field.name; });
  });
}

/// The one other kind that has all that is written in `body`, when that is much more of it than `written`
/// has. One field alone has to be all that such a block needs.
std::optional<MeantKind> meant_kind(const ast::Body& body, schema::BlockType written) {
  const auto fits = [&](const ast::Item& item) {
    const auto* name = field_name(item);
    return name == nullptr || schema::find_field(written, name->text);
  };
  if (std::all_of(body.items.begin(), body.items.end(), fits)) return std::nullopt;
  std::vector<ast::Name> names, misplaced;
  for (const auto& item : body.items)
    if (const auto* name = field_name(item)) names.push_back(*name);
  const auto has = [](schema::BlockType kind) {
    return [kind](const ast::Name& name) { return schema::find_field(kind, name.text).has_value(); };
  };
  std::remove_copy_if(names.begin(), names.end(), std::back_inserter(misplaced), has(written));
  if (misplaced.empty() || (misplaced.size() == 1 && names.size() > 1)) return std::nullopt;
  for (const auto& shape : schema::all_block_types())
    if (shape.declares && shape.shape != written &&
        std::all_of(names.begin(), names.end(), has(shape.shape)) &&
        (names.size() > 1 || is_whole(shape.shape, names)))
      return MeantKind{shape.shape, std::move(misplaced)};
  return std::nullopt;
}

/// A block of the language itself may have been meant, too.
Suggestion kind_hint(const std::string& word) {
  auto heads = schema::kind_names();
  heads.insert(heads.end(), {"environment", "component", "change"});
  const auto near = did_you_mean(word, heads);
  return near.empty() ? suggest(word, schema::kind_names(), "the kinds are") : near;
}

}  // namespace

std::optional<schema::BlockType> kind_of(const ast::Name& word, DiagnosticSink& sink) {
  if (const auto kind = schema::find_kind(word.text)) return kind;
  if (const auto later = schema::find_later(word.text)) {
    sink.report(catalog::not_yet, word.span, *later);
    return std::nullopt;
  }
  const auto owner = owner_of_block(word.text);
  const auto familiar = familiar_kind(word.text);
  sink.report(catalog::unknown_kind, word.span, word.text)
      .with_hint(
          !familiar.empty() ? familiar_hint(word.text, familiar)
          : owner ? fmt::format("it is a part of another block: `{} … {{ {} {{ … }} }}`", *owner, word.text)
                  : kind_hint(word.text));
  return std::nullopt;
}

bool refuse_entries(const ast::Block& block, const schema::Type& type, DiagnosticSink& sink) {
  if (block.for_clause) {
    sink.report(catalog::misplaced_item, block.for_clause->span, "`for`")
        .with_hint(type.form == schema::Type::Form::record
                       ? "this block is written once"
                       : fmt::format("a map of many entries is `{} = {{for x in …: \"\\(x)\" = …}}`",
                                     block.kind.text));
  } else if (block.label) {
    sink.report(catalog::misplaced_item, block.label->span, "a name")
        .with_hint(fmt::format("`{0}` has none: write `{0} {{ … }}`", block.kind.text));
  }
  return is_entry(block);
}

void refuse_block(const ast::Block& block, const schema::Type& type, DiagnosticSink& sink) {
  const auto& word = block.kind.text;
  const auto value = type.form == schema::Type::Form::list ? "[…]" : "…";
  sink.report(catalog::misplaced_item, block.kind.span, fmt::format("the block `{}`", word))
      .with_hint(block.condition
                     ? fmt::format("`{0}` takes {1}: write `{0} = if CONDITION then {2} else none`", word,
                                   type_title(type), value)
                     : fmt::format("`{0}` takes {1}: write `{0} = {2}`", word, type_title(type), value));
}

bool misspelt_sub_block(const ast::Block& block, schema::BlockType owner, DiagnosticSink& sink) {
  const auto& word = block.kind.text;
  if (const auto field = schema::find_field(owner, word); field && schema::info(*field).is_sub_block())
    return refuse_entries(block, schema::info(*field).type, sink);
  else if (field && !block.label && !schema::find_kind(word))
    return refuse_block(block, schema::info(*field).type, sink), true;
  const bool quoted = block.label && std::holds_alternative<ast::Text>(block.label->value);
  if ((block.label && !quoted) || is_kind_name(word)) return false;
  if (report_renamed_field(owner, word, block.kind.span, sink)) return true;
  const auto names = sub_blocks_of(owner, quoted);
  if (quoted && names.empty()) return false;
  if (!familiar_word(word) && schema::find_later(word)) return false;
  sink.report(catalog::unknown_field, block.kind.span, with_article(schema::info(owner).name), word)
      .with_hint(sub_block_hint(owner, word, names));
  return true;
}

bool wrong_kind(const ast::Block& block, schema::BlockType written, DiagnosticSink& sink) {
  const auto meant = meant_kind(block.body, written);
  if (!meant) return false;
  const auto kind = schema::info(meant->kind).name;
  std::vector<std::string> fields;
  for (const auto& field : meant->misplaced) fields.push_back(fmt::format("`{}`", field.text));
  const auto& first = meant->misplaced.front();
  sink.report(catalog::unknown_field, first.span, with_article(block.kind.text), first.text)
      .with_fix(fmt::format("make it {}", with_article(kind)), block.kind.span, std::string(kind))
      .with_hint(fmt::format("{} {} of {}: write `{} {} {{ … }}`", enumerate(fields),
                             fields.size() == 1 ? "is a field" : "are fields", with_article(kind), kind,
                             std::get<ast::Name>(block.label->value).text));
  return true;
}

}  // namespace herdc::sema
