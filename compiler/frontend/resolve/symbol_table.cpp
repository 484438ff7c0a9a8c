#include "compiler/frontend/resolve/symbol_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/frontend/resolve/block_kinds.h"
#include "compiler/frontend/resolve/sub_blocks.h"
#include "compiler/frontend/resolve/test_blocks.h"
#include "compiler/frontend/resolve/unknown_fields.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/validation/type_names.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::sema {
namespace {

bool is_blank(std::string_view text) {
  return text.find_first_not_of(" \t\n") == std::string_view::npos;
}

/// Returns the expiry date, or "" if there is none or it is invalid.
std::string expiry_date(const ast::Allow& allow, DiagnosticSink& sink) {
  const auto* date = allow.until ? allow.until->constant() : nullptr;
  if (date == nullptr) return "";
  const auto problem = validate_string_type(schema::Scalar::date, *date);
  if (problem.empty()) return *date;
  sink.report(catalog::bad_text,
              allow.until->parts.empty() ? allow.code.span : allow.until->parts.front().span, *date,
              string_type_name(schema::Scalar::date), problem);
  return "";
}

/// Registers an `allow` item for `region`, which is the enclosing block or file.
void add_suppression(const ast::Allow& allow, Span region, bool is_in_declaration, DiagnosticSink& sink) {
  const auto code = diagnostics::find_code(allow.code.text);
  if (!code) {
    sink.allow({{}, region, allow.code.span});  // reported later, when the intended code can be suggested
  } else if (code->number == catalog::data_left_behind.code.number ||
             code->number == catalog::data_stays_on_scheduler.code.number) {
    sink.report(catalog::cannot_allow, allow.code.span, diagnostics::code_text(*code))
        .with_hint("add a `previous` block to the volume instead, as `herdc plan` prints it");
  } else if (is_plan_check(*code) && !is_in_declaration) {
    sink.report(catalog::malformed_declaration, allow.code.span, "allow",
                "a check of `herdc plan` is suppressed for one declaration")
        .with_hint("move it into the block that declares the affected service, app or group");
  } else if (code->severity == diagnostics::Severity::error && !is_plan_check(*code)) {
    sink.report(catalog::cannot_allow, allow.code.span, diagnostics::code_text(*code))
        .with_hint("only warnings can be suppressed; fix the error instead")
        .with_fix(diagnostics::removal_fix(allow.code.span));
  } else if (const auto* reason = allow.reason.constant(); reason != nullptr && is_blank(*reason)) {
    sink.report(catalog::malformed_declaration, allow.code.span, "allow", "the reason is empty")
        .with_hint("explain why the warning does not apply here");
  } else {
    sink.allow({*code, region, allow.code.span, expiry_date(allow, sink), reason != nullptr ? *reason : ""});
  }
}

/// Returns whether a renamed copy would still conflict with the original, for example in hosts, ports or
/// data.
bool copy_would_conflict(const NameEntry& entry) {
  using schema::BlockType;
  constexpr std::array kinds = {BlockType::service,  BlockType::app,    BlockType::proxy,
                                BlockType::machines, BlockType::slaves, BlockType::cluster,
                                BlockType::policy,   BlockType::job,    BlockType::network,
                                BlockType::dns,      BlockType::dhcp,   BlockType::pxe};
  return entry.kind == NameEntry::Kind::declaration &&
         std::find(kinds.begin(), kinds.end(), entry.block_decl->kind) != kinds.end();
}

/// Returns an unused variant of `name`: with `-2` for a block, with `_2` for a value.
std::string free_name(const std::string& name, const Names& names, const NameEntry& entry) {
  const auto sign = entry.block_decl != nullptr ? '-' : '_';
  auto number = 2;
  while (names.contains(fmt::format("{}{}{}", name, sign, number))) ++number;
  return fmt::format("{}{}{}", name, sign, number);
}

/// Reports `name` as already declared in `names`. The usual cause is a copied block, so the hint suggests a
/// new name.
void report_duplicate(const ast::Name& name, const Names& names, const NameEntry& entry,
                      DiagnosticSink& sink) {
  const auto other = free_name(name.text, names, entry);
  sink.report(catalog::duplicate_name, name.span, name.text)
      .with_note(names.find(name.text)->second.span, "first declared here")
      .with_hint(
          fmt::format("all declarations share one namespace; rename this one, for example to `{}`", other))
      .with_fix(copy_would_conflict(entry) ? diagnostics::Fix{}
                                           : diagnostics::replacement_fix(name.span, other));
}

bool only_requires(schema::BlockType kind) {
  return kind == schema::BlockType::policy || kind == schema::BlockType::test;
}

const ast::Name* plain_label(const ast::Block& block) {
  return block.label ? std::get_if<ast::Name>(&block.label->value) : nullptr;
}

/// Adds the declarations of source files to one module.
class SymbolCollector {
 public:
  SymbolCollector(Module& module, DiagnosticSink& sink) : module_(module), sink_(sink) {}

  void file(const ast::File& file) {
    for (const auto& item : file.items) {
      std::visit([&](const auto& node) { top(node, item.span); }, item.node);
    }
  }
  void change(BlockDecl& change) { body(change); }
  void package(const ast::Name& alias, const Module* package) {
    if (!validate_variable_name(alias.text).empty()) {
      check_name(alias, "a package", validate_declared_name(alias.text));
    }
    const auto kind = package == nullptr ? NameEntry::Kind::broken : NameEntry::Kind::package;
    add_name(module_.names, alias, {kind, alias.span, nullptr, nullptr, nullptr, package});
  }
  /// Adds a file of a package, which may only contain reusable definitions.
  void library(const ast::File& file) {
    for (const auto& item : file.items) {
      if (is_allowed_in_package(item)) std::visit([&](const auto& node) { top(node, item.span); }, item.node);
    }
  }

 private:
  bool is_allowed_in_package(const ast::Item& item) {
    constexpr std::array kinds = {schema::BlockType::image, schema::BlockType::base,
                                  schema::BlockType::secret};
    if (std::holds_alternative<ast::Component>(item.node) || std::holds_alternative<ast::Use>(item.node)) {
      return true;
    }
    const auto* let = std::get_if<ast::Binding>(&item.node);
    const auto* block = std::get_if<ast::Block>(&item.node);
    const auto kind = block == nullptr ? std::nullopt : schema::find_kind(block->kind.text);
    if (let != nullptr ? !let->output : kind && std::find(kinds.begin(), kinds.end(), *kind) != kinds.end()) {
      return true;
    }
    misplaced(block != nullptr ? block->kind.span : item.span, "this item",
              "a package may only contain components, images, bases, secrets and lets");
    return false;
  }

  // Top level of a file.
  void top(const ast::Block& block, Span) {
    if (block.kind.text == schema::info(schema::BlockType::test).name) return add_test(block);
    if (block.kind.text == "environment") return environment(block);
    if (auto* block_decl = declare(block, nullptr, module_.names)) module_.declarations.push_back(block_decl);
  }
  void top(const ast::Component& component, Span) {
    const auto kind = kind_of(component.kind, sink_);
    if (!kind) return;
    if (*kind == schema::BlockType::test) {
      return misplaced(component.kind.span, "a component for tests",
                       "a test cannot be an instance of a component");
    }
    check_name(component.name, "a component", validate_declared_name(component.name.text));
    auto& block_decl = add_block_decl(*kind, component.name, nullptr, component.body, nullptr);
    block_decl.role = BlockDecl::Role::component;
    if (component.from) block_decl.from = &*component.from;
    add_name(module_.names, component.name,
             {NameEntry::Kind::component, component.name.span, nullptr, nullptr, &block_decl});
    body(block_decl);
  }
  void top(const ast::Param& param, Span) { add_param(param, module_.names); }
  void top(const ast::Binding& binding, Span span) {
    if (binding.output) {
      misplaced(span, "an `output`", "move it into the block that publishes the value");
    } else {
      add_let(binding, module_.names);
    }
  }
  void top(const ast::Use&, Span) {}
  void top(const ast::Require& require, Span) { module_.requirements.push_back(&require); }
  void top(const ast::Allow& allow, Span span) {
    add_suppression(allow, {span.file, 0, UINT32_MAX}, false, sink_);
  }
  void top(const ast::Field& field, Span) {
    const auto* name = std::get_if<ast::Name>(&field.key.value);
    if (name != nullptr) module_.names.emplace(name->text, broken_name(name->span));
    const Span before{field.key.span.file, field.key.span.begin, field.key.span.begin};
    sink_.report(catalog::misplaced_item, field.key.span, "a field")
        .with_hint(fmt::format("fields belong in a block; write `let {} = …` for a top-level value",
                               name != nullptr ? name->text : "NAME"))
        .with_fix({"write `let`", false, {{before, "let "}}});
  }
  void top(const ast::Change&, Span span) { misplaced(span, "`change`", std::string(change_hint)); }
  void top(const ast::Remove&, Span span) { misplaced(span, "`remove`", std::string(change_hint)); }

  void environment(const ast::Block& block) {
    const auto* name = plain_label(block);
    if (name == nullptr) {
      unnamed(block);
      return;
    }
    if (block.for_clause || block.condition || block.from) {
      return misplaced(block.kind.span, "`for`, `if` or `from`", "an environment has only a name and a body");
    }
    check_name(*name, "an environment", validate_declared_name(name->text));
    auto& block_decl = add_block_decl(schema::BlockType::cluster, *name, &block, block.body, nullptr);
    block_decl.role = BlockDecl::Role::environment;
    add_name(module_.names, *name, {NameEntry::Kind::environment, name->span, nullptr, nullptr, &block_decl});
    module_.environments.push_back(&block_decl);
    body(block_decl);
  }

  void add_test(const ast::Block& block) {
    auto test = read_test(block, sink_);
    if (!test) return;
    const auto same = [&](const TestBlock& other) { return other.name == test->name; };
    const auto known = std::find_if(module_.tests.begin(), module_.tests.end(), same);
    if (known != module_.tests.end()) {
      sink_.report(catalog::duplicate_name, test->span, test->name)
          .with_note(known->span, "first declared here");
    }
    auto& block_decl =
        add_block_decl(schema::BlockType::test, {test->name, test->span}, &block, block.body, nullptr);
    body(block_decl);
    test->block_decl = &block_decl;
    module_.tests.push_back(std::move(*test));
  }

  // Inside a block or component.
  void body(BlockDecl& block_decl) {
    block_decl.broken = is_broken(*block_decl.body);
    for (const auto& item : block_decl.body->items) {
      std::visit([&](const auto& node) { inner(node, item.span, block_decl); }, item.node);
    }
  }
  void inner(const ast::Field&, Span, BlockDecl&) {}
  void inner(const ast::Block& block, Span, BlockDecl& block_decl) {
    for (const auto& item : block.body.items) {
      const auto* allow = std::get_if<ast::Allow>(&item.node);
      if (allow != nullptr && has_own_suppressions(block.kind.text)) {
        add_suppression(*allow, block.body.span, false, sink_);
      }
    }
    const bool in_environment = block_decl.role == BlockDecl::Role::environment;
    const bool is_field = schema::find_field(block_decl.kind, block.kind.text).has_value();
    if (in_environment && (block.label || (schema::find_kind(block.kind.text) && !is_field))) {
      if (auto* added = declare(block, &block_decl, block_decl.names)) block_decl.owned.push_back(added);
      return;
    }
    if (in_environment) {
      return misplaced(
          block.kind.span, fmt::format("`{}`", block.kind.text),
          fmt::format("an environment has no fields; to modify a block, write `change {} {{ … }}`",
                      is_field ? "NAME" : block.kind.text));
    }
    if (writes_field(block, block_decl.kind) || may_be_param(block, block_decl)) return;
    const bool is_declaration =
        block.label && std::holds_alternative<ast::Name>(block.label->value) && !is_field;
    if (!is_declaration &&
        report_invalid_sub_block(block, field_owner(block_decl.kind, *block_decl.body), sink_)) {
      block_decl.broken = true;
      return;
    }
    if (auto* owned = declare(block, &block_decl, block_decl.names)) own(block_decl, *owned);
  }
  void inner(const ast::Component& component, Span, BlockDecl&) {
    misplaced(component.name.span, "a `component`", "declare components at the top level of a file");
  }
  void inner(const ast::Param& param, Span, BlockDecl& block_decl) {
    if (!block_decl.is_component()) return report_misplaced_param(param, block_decl);
    add_param(param, block_decl.names);
    check_not_reserved(param.name, block_decl.kind);
  }
  /// Reports the first param of a block that is not a component, and suggests the missing `component`
  /// keyword.
  void report_misplaced_param(const ast::Param& param, BlockDecl& block_decl) {
    const auto* block = block_decl.role == BlockDecl::Role::declaration ? block_decl.block : nullptr;
    if (block == nullptr || block_decl.parent != nullptr || only_requires(block_decl.kind)) {
      return misplaced(param.name.span, "a `param`",
                       "params belong to a component or the project; use `let` to name a value");
    }
    block_decl.names.emplace(param.name.text, broken_name(param.name.span));
    if (std::exchange(block_decl.broken, true)) return;
    const auto begin = block->kind.span.begin;
    sink_.report(catalog::misplaced_item, param.name.span, "a `param`")
        .with_hint(fmt::format("to make the block reusable, declare it as `component {} {} {{ … }}`",
                               block->kind.text, block_decl.name.text))
        .with_fix({"write `component`", false, {{{block->kind.span.file, begin, begin}, "component "}}});
  }
  void inner(const ast::Binding& binding, Span, BlockDecl& block_decl) {
    if (binding.output && block_decl.role == BlockDecl::Role::environment) {
      return misplaced(binding.name.span, "an `output`", "move it into the block that publishes the value");
    }
    if (binding.output) return add_output(binding, block_decl);
    add_let(binding, block_decl.names);
  }
  void inner(const ast::Require&, Span, BlockDecl&) {}
  void inner(const ast::Use&, Span span, BlockDecl&) {
    misplaced(span, "`use`", "move `use` to the top level of the file");
  }
  void inner(const ast::Allow& allow, Span, BlockDecl& block_decl) {
    const auto begin = std::min(block_decl.name.span.begin, block_decl.body->span.begin);
    add_suppression(allow, {block_decl.body->span.file, begin, block_decl.body->span.end},
                    block_decl.role == BlockDecl::Role::declaration, sink_);
  }
  void inner(const ast::Change& change, Span span, BlockDecl& block_decl) {
    if (!may_change(block_decl)) return misplaced(span, "`change`", std::string(change_hint));
    if (change.every && block_decl.role != BlockDecl::Role::environment) {
      return misplaced(change.every->span, "`change every`",
                       "it is only allowed in an `environment`; use a component to share settings");
    }
    const ast::Name name =
        change.every ? *change.every : ast::Name{change.target->first.text, change.target->span};
    auto& made = add_block_decl(block_decl.kind, name, nullptr, change.body, &block_decl);
    made.role = BlockDecl::Role::change;
    made.change = &change;
    block_decl.changes.push_back(&made);
  }
  void inner(const ast::Remove& remove, Span span, BlockDecl& block_decl) {
    if (!may_change(block_decl)) return misplaced(span, "`remove`", std::string(change_hint));
    block_decl.removals.push_back({&remove, span, {}});
  }

  static constexpr std::string_view change_hint =
      "it is only allowed in a block with `from`, or in an `environment`";
  static bool may_change(const BlockDecl& block_decl) {
    return block_decl.from != nullptr || block_decl.role == BlockDecl::Role::change ||
           block_decl.role == BlockDecl::Role::environment;
  }

  static bool is_broken(const ast::Body& body) {
    return body.broken || std::any_of(body.items.begin(), body.items.end(), [](const ast::Item& item) {
             const auto* block = std::get_if<ast::Block>(&item.node);
             return block != nullptr && !block->label && is_broken(block->body);
           });
  }

  BlockDecl* declare(const ast::Block& block, BlockDecl* parent, Names& names) {
    const auto* name = plain_label(block);
    if (block.kind.text == "environment") {
      misplaced(block.kind.span, "an `environment`", "declare it at the top level of a file");
      return broken(name, names);
    }
    const auto kind = kind_of(block.kind, sink_);
    module_.lacks_hosts |= (!kind || name == nullptr) && writes_hosts(block);
    if (!kind) return broken(name != nullptr || block.label ? name : &block.kind, names);
    if (*kind == schema::BlockType::test) {
      misplaced(block.kind.span, "a `test`", "declare tests at the top level of a file");
      return nullptr;
    }
    if (name == nullptr) {
      const auto* quoted = block.label ? std::get_if<ast::String>(&block.label->value) : nullptr;
      if (quoted != nullptr && quoted->constant() != nullptr) {
        names.emplace(*quoted->constant(), broken_name(block.label->span));
      }
      return unnamed(block);
    }
    if (*kind == schema::BlockType::cluster && parent != nullptr) {
      misplaced(block.kind.span, "a `cluster`", "declare it at the top level of a file");
      return nullptr;
    }
    if (!block.from && report_wrong_kind(block, *kind, sink_)) return broken(name, names);
    if (parent != nullptr && only_requires(parent->kind)) {
      misplaced(block.kind.span, fmt::format("a `{}`", block.kind.text),
                "policies and tests contain assertions, not declarations: `require CONDITION : \"why\"`");
      return nullptr;
    }
    const auto problem = validate_block_name(*kind, name->text);
    const bool fits = problem.empty() || check_name(*name, with_article(block.kind.text), problem);
    auto& block_decl = add_block_decl(*kind, *name, &block, block.body, parent);
    add_name(names, *name, {NameEntry::Kind::declaration, name->span, nullptr, nullptr, &block_decl});
    body(block_decl);
    if (fits) return &block_decl;
    block_decl.broken = true;  // other errors are reported after the name is fixed
    if (const auto valid_name = suggest_declared_name(name->text); !valid_name.empty()) {
      names.emplace(valid_name, broken_name(name->span));  // references may already use the corrected name
    }
    return &block_decl;
  }

  static bool writes_hosts(const ast::Block& block) {
    return std::any_of(block.body.items.begin(), block.body.items.end(), [](const ast::Item& item) {
      const auto* field = std::get_if<ast::Field>(&item.node);
      const auto* name = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
      return name != nullptr && name->text == "hosts";
    });
  }

  static NameEntry broken_name(Span span) { return {NameEntry::Kind::broken, span}; }

  static BlockDecl* broken(const ast::Name* name, Names& names) {
    if (name != nullptr) names.emplace(name->text, broken_name(name->span));
    return nullptr;
  }

  BlockDecl* unnamed(const ast::Block& block) {
    auto& diagnostic = sink_.report(catalog::unnamed_block, block.kind.span, block.kind.text);
    if (block.label) {
      diagnostic.with_hint("write the name in lowercase, without quotes");
    } else {
      diagnostic.with_hint(fmt::format("write `{} NAME {{ … }}`", block.kind.text));
    }
    return nullptr;
  }

  BlockDecl& add_block_decl(schema::BlockType kind, const ast::Name& name, const ast::Block* block,
                            const ast::Body& body, const BlockDecl* parent) {
    BlockDecl block_decl;
    block_decl.kind = kind;
    block_decl.name = name;
    block_decl.block = block;
    if (block != nullptr && block->from) block_decl.from = &*block->from;
    block_decl.body = &body;
    block_decl.module = &module_;
    block_decl.parent = parent;
    return module_.block_decls.emplace_back(std::move(block_decl));
  }

  void own(BlockDecl& owner, const BlockDecl& owned) {
    owner.owned.push_back(&owned);
    check_not_reserved(owned.name, owner.kind);
  }

  /// Reports a param, output or nested declaration that is named like a field or attribute, which would make
  /// `self.x` ambiguous.
  void check_not_reserved(const ast::Name& name, schema::BlockType kind) {
    const auto kind_name = schema::info(kind).name;
    const auto computed = computed_attributes(kind);
    if (schema::find_field(kind, name.text)) {
      sink_.report(catalog::reserved_member, name.span, name.text, "field", kind_name)
          .with_fix(diagnostics::removal_fix(name.span));
    } else if (std::find(computed.begin(), computed.end(), name.text) != computed.end()) {
      sink_.report(catalog::reserved_member, name.span, name.text, "computed attribute", kind_name);
    }
  }

  void add_param(const ast::Param& param, Names& names) {
    check_name(param.name, "a param", validate_variable_name(param.name.text));
    add_name(names, param.name, {NameEntry::Kind::param, param.name.span, &param, nullptr, nullptr});
    if (param.body) param_body(*param.body);
  }
  /// A param's body may only contain `doc` and `require`.
  void param_body(const ast::Body& body) {
    for (const auto& item : body.items) {
      if (std::holds_alternative<ast::Require>(item.node)) continue;
      const auto* field = std::get_if<ast::Field>(&item.node);
      const auto* name = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
      if (name == nullptr) {
        misplaced(item.span, "this item",
                  "a param's body may only contain `doc = \"…\"` and `require … : \"…\"`");
      } else if (name->text != "doc") {
        sink_.report(catalog::unknown_field, name->span, "a param", name->text)
            .with_hint("a param's body may only contain `doc = \"…\"` and `require … : \"…\"`");
      }
    }
  }
  void add_let(const ast::Binding& let, Names& names) {
    check_name(let.name, "a let", validate_variable_name(let.name.text));
    add_name(names, let.name, {NameEntry::Kind::let, let.name.span, nullptr, &let, nullptr});
  }
  void add_output(const ast::Binding& output, const BlockDecl& block_decl) {
    check_name(output.name, "an output", validate_variable_name(output.name.text));
    check_not_reserved(output.name, block_decl.kind);
  }

  void add_name(Names& names, const ast::Name& name, NameEntry entry) {
    if (is_root(name.text)) {
      sink_.report(catalog::bad_name, name.span, name.text, "a declaration", "the name is reserved");
      return;
    }
    const auto [known, inserted] = names.emplace(name.text, entry);
    if (inserted) return;
    report_duplicate(name, names, entry, sink_);
    const auto kind = [](const NameEntry& e) {
      return e.block_decl == nullptr ? std::nullopt : std::optional(e.block_decl->kind);
    };
    if (kind(known->second) != kind(entry)) {
      known->second.kind = NameEntry::Kind::broken;  // references to the name are ambiguous
    }
  }

  bool check_name(const ast::Name& name, std::string_view what, const std::string& problem) {
    if (problem.empty()) return true;
    const auto valid_name = suggest_declared_name(name.text);
    sink_.report(catalog::bad_name, name.span, name.text, what, problem)
        .with_hint(diagnostics::replacing(valid_name.empty() ? "" : fmt::format("write `{}`", valid_name),
                                          name.text, valid_name));
    return false;
  }

  void misplaced(Span span, std::string_view what, std::string hint) {
    sink_.report(catalog::misplaced_item, span, what).with_hint(std::move(hint));
  }

  Module& module_;
  DiagnosticSink& sink_;
};

void collect_file(Module& module, const ast::File& file, DiagnosticSink& sink) {
  module.lacks_names |= file.broken;
  SymbolCollector collector(module, sink);
  module.root.empty() ? collector.file(file) : collector.library(file);
}

void collect_package(Module& module, const ast::Name& alias, const Module* package, DiagnosticSink& sink) {
  SymbolCollector(module, sink).package(alias, package);
}

std::unique_ptr<Module> make_module(std::string name, std::string root) {
  auto module = std::make_unique<Module>();
  module->name = std::move(name);
  module->root = std::move(root);
  return module;
}

/// Adds the package aliases first, so that a declaration of the same name is reported as the duplicate.
void add_packages(Module& module, const std::vector<PackageUse>& uses, const SymbolTable& symbols,
                  DiagnosticSink& sink) {
  for (const auto& use : uses) {
    const auto package = symbols.packages.find(use.root);
    collect_package(module, use.alias, package == symbols.packages.end() ? nullptr : package->second.get(),
                    sink);
  }
}

/// Reports packages with the same name, whose emitted names would collide.
void check_package_names(const Program& program, DiagnosticSink& sink) {
  std::map<std::string, const Package*> known;
  for (const auto& [root, package] : program.packages) {
    const auto [other, inserted] = known.emplace(package.name, &package);
    if (!inserted) {
      sink.report(catalog::bad_package, package.use, root,
                  fmt::format("its name `{}` is also the name of `{}`", package.name, other->second->root))
          .with_note(other->second->use, "the other package is used here");
    }
  }
}

void add_files(Module& module, const std::vector<ast::File>& files, DiagnosticSink& sink) {
  for (const auto& file : files) collect_file(module, file, sink);
}

}  // namespace

void collect_change_body(BlockDecl& change, DiagnosticSink& sink) {
  SymbolCollector(*change.module, sink).change(change);
}

struct WholeLibrary {
  SourceMap sources;
  Program program;
  SymbolTable symbols;
};

const Modules& all_standard_modules(const SymbolTable& symbols) {
  if (symbols.whole_library == nullptr) {
    const auto library = std::make_shared<WholeLibrary>();
    DiagnosticSink tested_elsewhere;
    library->program.standard = load_standard(*symbols.program->library, library->sources, tested_elsewhere);
    library->symbols = collect_symbols(library->program, tested_elsewhere);
    symbols.whole_library = library;
  }
  return symbols.whole_library->symbols.standard;
}

SymbolTable collect_symbols(const Program& program, DiagnosticSink& sink) {
  SymbolTable result;
  result.program = &program;
  check_package_names(program, sink);
  result.project = make_module("", "");
  for (const auto& [root, package] : program.packages) {
    result.packages[root] = make_module(package.name, root);
  }
  add_packages(*result.project, program.uses, result, sink);
  add_files(*result.project, program.files, sink);
  for (const auto& [root, package] : program.packages) {
    add_packages(*result.packages[root], package.uses, result, sink);
    add_files(*result.packages[root], package.files, sink);
  }
  for (const auto& [module_name, files] : program.standard) {
    result.standard[module_name] = make_module(module_name, "");
    add_files(*result.standard[module_name], files, sink);
  }
  return result;
}

}  // namespace herdc::sema
