#include <fmt/format.h>

#include "compiler/resolve/outline_home.h"

namespace herdc::sema {
namespace {

std::unique_ptr<Module> make_home(std::string module, std::string root) {
  auto home = std::make_unique<Module>();
  home->module = std::move(module);
  home->root = std::move(root);
  return home;
}

/// Before all else, so that what is declared under the same name is the second one. One that could not be
/// opened is reported.
void add_packages(Module& home, const std::vector<PackageUse>& uses, const SymbolTable& outline,
                  DiagnosticSink& sink) {
  for (const auto& use : uses) {
    const auto package = outline.packages.find(use.root);
    outline_package(home, use.alias, package == outline.packages.end() ? nullptr : package->second.get(),
                    sink);
  }
}

/// What two packages offer would be emitted under one name.
void refuse_same_names(const Program& program, DiagnosticSink& sink) {
  std::map<std::string, const Package*> known;
  for (const auto& [root, package] : program.packages) {
    const auto [other, fresh] = known.emplace(package.name, &package);
    if (!fresh)
      sink.report(catalog::bad_package, package.use, root,
                  fmt::format("its name is `{}`, and so is that of `{}`", package.name, other->second->root))
          .with_note(other->second->use, "the other one is used here");
  }
}

void add_files(Module& home, const std::vector<ast::File>& files, DiagnosticSink& sink) {
  for (const auto& file : files) outline_file(home, file, sink);
}

}  // namespace

SymbolTable outline(const Program& program, DiagnosticSink& sink) {
  SymbolTable result;
  result.program = &program;
  refuse_same_names(program, sink);
  result.project = make_home("", "");
  for (const auto& [root, package] : program.packages) result.packages[root] = make_home(package.name, root);
  add_packages(*result.project, program.uses, result, sink);
  add_files(*result.project, program.files, sink);
  for (const auto& [root, package] : program.packages) {
    add_packages(*result.packages[root], package.uses, result, sink);
    add_files(*result.packages[root], package.files, sink);
  }
  for (const auto& [module, files] : program.standard) {
    result.standard[module] = make_home(module, "");
    add_files(*result.standard[module], files, sink);
  }
  return result;
}

}  // namespace herdc::sema
