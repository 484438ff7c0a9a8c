#include "compiler/tools/import/import.h"

#include "compiler/frontend/format/format.h"
#include "compiler/support/base/assert.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

void check_syntax(const importer::Draft& draft) {
  SourceMap sources;
  DiagnosticSink sink;
  syntax::ParseCache cache;
  format::format(sources, sources.add("cluster.herd", importer::render(draft).text), sink, cache);
  HERDC_ASSERT(sink.find(catalog::parser_failed.code) == nullptr, "the parser must not throw");
}

}  // namespace

void import(std::string_view input) {
  const importer::ComposeSettings settings{"/project/", [](const std::string&) { return "directory"; },
                                           [](const std::string&) { return std::nullopt; }, true};
  const auto convert = [](const auto& add) {
    importer::Draft draft;
    draft.add("cluster", "shop");
    add(draft);
    draft.drop_exposed_secrets();
    check_syntax(draft);
  };
  const auto document = importer::Input::parse(input, "");
  if (!document) {
    return convert([&](auto& draft) {
      if (const auto projects = importer::read_census(draft, {{"h1", std::string(input)}}, "servers")) {
        importer::add_compose_projects(draft, *projects, settings);
      }
    });
  }
  convert([&](auto& draft) { importer::add_compose_projects(draft, {{*document, "servers"}}, settings); });
  convert([&](auto& draft) { (void)importer::add_marathon_apps(draft, {*document}); });
  convert([&](auto& draft) { (void)importer::add_inventory(draft, *document); });
}

}  // namespace herdc::fuzz
