#include "tools/import/import.h"

#include <algorithm>

#include "compiler/frontend/syntax/parse.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

using importer::Block;
using importer::Draft;
using importer::Expression;

/// The declarations, keys and scalars of a source, each as its path. Equal sets mean the same.
using Facts = std::multiset<std::vector<std::string>>;
using Path = std::vector<std::string>;

Path operator/(Path path, std::string step) {
  path.push_back(std::move(step));
  return path;
}

/// Collects what a draft is meant to declare, without the printer.
struct Intended {
  Facts facts;

  void add(const Path& at, const Expression& value) {
    if (const auto* flag = std::get_if<bool>(&value.data)) {
      facts.insert(at / (*flag ? "true" : "false"));
    } else if (const auto* number = std::get_if<importer::Number>(&value.data)) {
      facts.insert(at / "number" / number->text());
    } else if (const auto* text = std::get_if<std::string>(&value.data)) {
      if (!text->empty()) facts.insert(at / "string" / *text);
    } else if (const auto* name = std::get_if<importer::Name>(&value.data)) {
      facts.insert(at / "reference" / name->text());
    } else if (const auto* string = std::get_if<importer::Interpolation>(&value.data)) {
      for (const auto& part : string->parts) std::visit([&](const auto& one) { add(at, one); }, part);
    } else if (const auto* items = std::get_if<importer::List>(&value.data)) {
      for (const auto& item : *items) add(at / "item", item);
    } else if (const auto* call = std::get_if<importer::Merge>(&value.data)) {
      for (const auto& map : call->maps) add(at / "merge", map);
    } else {
      for (const auto& entry : std::get<importer::Map>(value.data)) add_entry(at / entry.key, entry.value);
    }
  }

  void add_entry(const Path& at, const Expression& value) {
    facts.insert(at);
    add(at, value);
  }

  void add(const Block& block) {
    const Path top{block.kind.text(), block.name.text()};
    if (block.kind == "variable") return add_entry(top, block.fields.front().value);
    facts.insert(top);
    for (const auto& field : block.fields) {
      auto at = top;
      for (const auto& word : field.group ? field.group->words() : Path{}) {
        at = at / word;
        if (groups.insert(at).second) facts.insert(at);
      }
      if (!field.key) {
        add(at / "item", field.value);
      } else {
        add_entry(field.label ? at / *field.key / *field.label : at / *field.key, field.value);
      }
    }
  }

  std::set<Path> groups;
};

/// Collects what a source declares. Fails for anything that no importer writes, such as another call, a `use`
/// or, before `repair`, a suppression.
struct Parsed {
  Facts facts;

  template <class Node, class Variant>
  static const Node& only(const Variant& node) {
    HERDC_ASSERT(std::holds_alternative<Node>(node), "the source must have only the constructs of a draft");
    return std::get<Node>(node);
  }

  static std::string text_of(const ast::Key& key) {
    if (const auto* name = std::get_if<ast::Name>(&key.value)) return name->text;
    const auto* text = std::get<ast::String>(key.value).constant();
    HERDC_ASSERT(text != nullptr, "a key must be constant");
    return *text;
  }

  static std::string text_of(std::string path, const std::vector<ast::Selector>& steps) {
    for (const auto& step : steps) {
      const auto* name = std::get_if<ast::Name>(&step.value);
      path += name ? "." + name->text
                   : "[" + only<ast::Number>(std::get<ast::Box<ast::Expr>>(step.value)->node).digits + "]";
    }
    return path;
  }

  void add(const Path& at, const ast::Expr& value) {
    if (const auto* flag = std::get_if<ast::Bool>(&value.node)) {
      facts.insert(at / (flag->value ? "true" : "false"));
    } else if (const auto* number = std::get_if<ast::Number>(&value.node)) {
      facts.insert(at / "number" / (number->digits + number->unit));
    } else if (const auto* negation = std::get_if<ast::Negate>(&value.node)) {
      const auto& operand = only<ast::Number>(negation->operand->node);
      facts.insert(at / "number" / ("-" + operand.digits + operand.unit));
    } else if (const auto* string = std::get_if<ast::String>(&value.node)) {
      for (const auto& part : string->parts) {
        if (part.expr) add(at, **part.expr);
        if (!part.literal.empty()) facts.insert(at / "string" / part.literal);
      }
    } else if (const auto* name = std::get_if<ast::NameRef>(&value.node)) {
      facts.insert(at / "reference" / name->name);
    } else if (const auto* access = std::get_if<ast::Access>(&value.node)) {
      facts.insert(at / "reference" / text_of(only<ast::NameRef>(access->object->node).name, access->steps));
    } else if (const auto* list = std::get_if<ast::List>(&value.node)) {
      for (const auto& item : list->items) add(at / "item", item);
    } else if (const auto* call = std::get_if<ast::Call>(&value.node)) {
      for (const auto& argument : call->arguments) add(at / call->function.text, argument);
    } else {
      for (const auto& entry : only<ast::Map>(value.node).entries) {
        add_entry(at / text_of(entry.key), entry.value);
      }
    }
  }

  void add_entry(const Path& at, const ast::Expr& value) {
    facts.insert(at);
    add(at, value);
  }

  void add(const Path& parent, const ast::Item& item) {
    if (const auto* field = std::get_if<ast::Field>(&item.node)) {
      return add_entry(parent / text_of(field->key), field->value);
    }
    if (const auto* variable = std::get_if<ast::Binding>(&item.node)) {
      return add_entry(parent / "variable" / variable->name.text, variable->value);
    }
    const auto& block = only<ast::Block>(item.node);
    HERDC_ASSERT(!block.for_clause && !block.condition, "a block must have no `for` or `if`");
    const auto at = block.label ? parent / block.kind.text / text_of(*block.label) : parent / block.kind.text;
    facts.insert(at);
    if (block.from) facts.insert(at / "from" / text_of(block.from->first.text, block.from->steps));
    for (const auto& member : block.body.items) add(at, member);
  }
};

/// Checks that the printed source declares exactly what `draft` does.
void check_source(const Draft& draft) {
  const auto source = importer::render(draft);
  SourceMap sources;
  DiagnosticSink sink;
  const auto file = syntax::parse(sources, sources.add("cluster.herd", source.text), sink);
  HERDC_ASSERT(!sink.has_errors(), "the source must have no syntax error");
  Intended intended;
  Parsed parsed;
  for (const auto* block : source.blocks) intended.add(*block);
  for (const auto& item : file.items) parsed.add({}, item);
  HERDC_ASSERT(parsed.facts == intended.facts, "the source must declare exactly what the draft does");
}

void check_secret_commands(const Draft& draft) {
  for (const auto& block : draft.blocks) {
    for (const auto& field : block.fields) {
      HERDC_ASSERT(block.kind != "secret" || !field.is("command"), "a secret must run no command");
    }
  }
}

}  // namespace

void import(std::string_view input) {
  const auto inspect = [](const std::string& path) {
    const bool is_in_project = path.starts_with("/project/") && path.find("..") == std::string::npos;
    return importer::LocalFile{
        .type = "file", .mode = 0644, .is_in_project = is_in_project, .text = "public"};
  };
  const importer::ComposeSettings settings{
      .directory = "/project/", .inspect = inspect, .converts_routes = true};
  const auto convert = [](const auto& add) {
    Draft draft;
    draft.add("cluster", "shop");
    draft.add_machines({{"h1", "10.0.0.1"}, {"h2", "10.0.0.2"}}, false);
    add(draft);
    draft.drop_exposed_secrets();
    check_source(draft);
    importer::share_environments(draft);
    check_source(draft);
    check_secret_commands(draft);
  };
  const auto document = importer::Input::parse(input, "");
  if (!document) return;
  const importer::ComposeProject project{
      .model = *document,
      .hosts = "servers",
      .directory = "/project/",
      .origins = {.templates = *document, .variables = {{"A", "s3cret-value"}}}};
  convert([&](auto& draft) { importer::add_compose_projects(draft, {project}, settings); });
  convert([&](auto& draft) { (void)importer::add_marathon_apps(draft, {*document}); });
  convert([&](auto& draft) { (void)importer::add_inventory(draft, *document, {"rack", "x"}); });
}

}  // namespace herdc::fuzz
