#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/frontend/resolve/functions.h"
#include "compiler/frontend/syntax/tokens.h"
#include "compiler/frontend/syntax/units.h"
#include "compiler/model/schema/schema.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/reference/block_reference.h"
#include "tools/reference/library_reference.h"
#include "tools/report/pages.h"

namespace herdc::cli {
namespace {

using json::Value;

template <class Words>
Value list(const Words& words) {
  Value::Array array;
  for (const auto& word : words) array.emplace_back(std::string(word));
  return array;
}

Value describe(const schema::Field& field) {
  return Value::Object{{"default", std::string(field.fallback)},
                       {"doc", std::string(field.doc)},
                       {"required", field.is(schema::required)},
                       {"type", std::string(field.type_text)},
                       {"varies", field.is(schema::varies)}};
}

Value describe(const schema::BlockTypeInfo& shape) {
  Value::Object fields;
  for (const auto id : shape.fields) {
    const auto& field = schema::info(id);
    fields.emplace(field.name, describe(field));
  }
  return Value::Object{{"doc", std::string(shape.doc)}, {"fields", std::move(fields)}};
}

Value describe_all(bool kinds) {
  Value::Object block_types;
  for (const auto& shape : schema::all_block_types()) {
    if (shape.is_kind == kinds) block_types.emplace(shape.name, describe(shape));
  }
  return block_types;
}

/// Renders the keywords, block types, fields and functions of the language as JSON, for editors.
std::string reference_json() {
  return json::write(Value::Object{{"functions", list(sema::function_names())},
                                   {"keywords", list(syntax::all_keywords())},
                                   {"kinds", describe_all(true)},
                                   {"records", describe_all(false)},
                                   {"roots", list(sema::root_names())},
                                   {"types", list(schema::type_names())},
                                   {"units", list(syntax::all_units())}});
}

using schema::BlockTypeInfo;

/// Returns the block types in schema order, declarations before records.
std::vector<const BlockTypeInfo*> sorted_block_types() {
  std::vector<const BlockTypeInfo*> block_types;
  for (const bool declares : {true, false}) {
    for (const auto& shape : schema::all_block_types()) {
      if (shape.is_kind == declares) block_types.push_back(&shape);
    }
  }
  return block_types;
}

std::string all_blocks_markdown() {
  std::string text;
  for (const auto& block : schema::all_block_types()) {
    if (block.is_kind) text += fmt::format("# `{}`\n{}\n", block.name, tools::block_markdown(block));
  }
  return text;
}

std::string list() {
  std::string text;
  for (const auto* shape : sorted_block_types()) {
    text += fmt::format("{:<15}{}{}\n", shape->name, shape->is_kind ? "" : "(record) ", shape->doc);
  }
  return text +
         "\nRun `herdc reference KIND` for an example and its fields, or `herdc reference KIND.FIELD` for "
         "details.\nRun `herdc reference std` to list the standard library.\n";
}

int report_unknown(const std::string& word, const std::string& what, const std::vector<std::string>& known,
                   Environment& environment) {
  report_fatal(fmt::format("unknown {} `{}`", what, word), environment);
  environment.err << fmt::format("  help: {}\n", suggest(word, known, "possible values are").text);
  return exit_fatal;
}

int show_library(const std::string& word, Environment& environment) {
  std::string text;
  std::vector<std::string> names;
  for (const auto& module : tools::read_library(pipeline::standard_library())) {
    names.push_back(module.name);
    if (word == "std" || word == module.name) text += tools::describe(module);
    for (const auto& member : module.members) {
      if (word.starts_with(module.name + ".")) names.push_back(member.name);
      if (word == member.name) text += tools::describe(member);
    }
  }
  if (text.empty()) return report_unknown(word, "member of the standard library", names, environment);
  return environment.out << text, exit_success;
}

int show(const std::string& word, const Options& options, Environment& environment) {
  if (word == "std" || word.starts_with("std.")) return show_library(word, environment);
  const auto dot = word.find('.');
  const auto name = word.substr(0, dot) == schema::slaves_alias ? "slaves" : word.substr(0, dot);
  const auto block_types = sorted_block_types();
  const auto found =
      std::find_if(block_types.begin(), block_types.end(), [&](const auto* s) { return s->name == name; });
  std::vector<std::string> names;
  for (const auto* shape : block_types) names.emplace_back(shape->name);
  if (found == block_types.end()) return report_unknown(name, "block type", names, environment);
  if (dot == std::string::npos) {
    environment.out << (options.format == "markdown" ? tools::block_markdown(**found)
                                                     : tools::with_installed_paths(tools::describe(**found)));
    return exit_success;
  }
  const auto field = schema::find_field((*found)->shape, word.substr(dot + 1));
  if (!field) {
    return report_unknown(word.substr(dot + 1), name + " field", schema::field_names((*found)->shape),
                          environment);
  }
  environment.out << tools::with_installed_paths(tools::describe(schema::info(*field)));
  return exit_success;
}

}  // namespace

int run_reference(const Options& options, Environment& environment) {
  if (options.format == "markdown" && options.words == std::vector<std::string>{"std"}) {
    return environment.out << tools::library_markdown(tools::read_library(pipeline::standard_library())),
           exit_success;
  }
  if (options.format == "markdown" && options.words.empty()) {
    return environment.out << all_blocks_markdown(), exit_success;
  }
  if (options.format == "json") return environment.out << reference_json(), exit_success;
  if (options.words.empty()) return environment.out << list(), exit_success;
  int code = exit_success;
  for (const auto& word : options.words) code = std::max(code, show(word, options, environment));
  return code;
}

}  // namespace herdc::cli
