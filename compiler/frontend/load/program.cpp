#include "compiler/frontend/load/program.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "compiler/frontend/load/packages.h"
#include "compiler/frontend/load/paths.h"
#include "compiler/frontend/load/templates.h"
#include "compiler/frontend/syntax/parse.h"
#include "compiler/model/schema/schema.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

/// The files and package imports of the project or of one package.
struct SourceUnit {
  std::string root;  ///< "" for the project
  std::vector<ast::File> files;
  std::vector<PackageUse> uses;
};

/// A depth-first loader. It keeps the chain of open files to report `use` cycles.
class Loader {
 public:
  Loader(const FileSystem& files, SourceMap& sources, DiagnosticSink& sink, const Limits& limits,
         syntax::ParseCache& cache)
      : files_(files), sources_(sources), sink_(sink), limits_(limits), cache_(cache) {}

  void load_entry(const std::string& path) { load_file(path, Span{}); }
  bool has_missing_files() const { return missing_files_; }

  void store(Program& program) {
    program.files = std::move(unit_.files);
    program.uses = std::move(unit_.uses);
    program.packages = std::move(packages_);
    program.git_packages = std::move(git_packages_);
  }

 private:
  struct Use {
    std::string path;
    Span span;
    std::optional<ast::Name> alias;
  };
  struct Open {
    std::string path;
    Span use;
  };

  void load_file(const std::string& path, Span use) {
    if (already_failed(path, use)) return;
    if (std::any_of(open_.begin(), open_.end(), [&](const Open& o) { return o.path == path; })) {
      return report_cycle(path, use);
    }
    if (sources_.find(path)) return;
    // The user has named the entry file, so it is read even if git ignores it.
    if (const auto problem = open_.empty() ? std::nullopt : check_committed(files_, path, unit_.root)) {
      return report_unreadable(path, use, problem->message);
    }
    auto text = files_.read(path, syntax::max_file_bytes);
    if (!text) return report_unreadable(path, use, text.failure().message);
    if (++count_ > limits_.files) return report_too_many(path, use);
    const FileId id = sources_.add(path, std::move(*text));
    unit_.files.push_back(syntax::parse(sources_, id, sink_, limits_, cache_));
    load_templates(unit_.files.back(), files_, unit_.root, sources_, sink_, limits_);
    open_.push_back({path, use});
    for (const auto& written : uses_of(unit_.files.back())) follow(path, written);
    open_.pop_back();
  }

  std::vector<Use> uses_of(const ast::File& file) {
    std::vector<Use> uses;
    for (const auto& item : file.items) {
      const auto* use = std::get_if<ast::Use>(&item.node);
      if (use == nullptr) continue;
      if (use->path.constant() == nullptr) {
        sink_.report(catalog::cannot_use, use->path_span, "\\( )", "the path cannot contain interpolations");
      } else {
        uses.push_back({*use->path.constant(), use->path_span, use->alias});
      }
    }
    return uses;
  }

  void follow(const std::string& from, const Use& use) {
    if (use.path.find("://") != std::string::npos || use.path.starts_with("git@")) return follow_url(use);
    const auto span = use.span;
    const auto path = resolve_relative_path(from, use.path);
    if (const auto problem = check_path(path); !problem.empty()) {
      sink_.report(catalog::cannot_use, span, use.path, problem);
      missing_files_ = true;
      return;
    }
    if (use.alias) return load_package(*path, use);
    if (const auto package = enclosing_package(*path, unit_.root, files_); !package.empty()) {
      return report_package(*path, package, span);
    }
    const auto status = files_.status(*path);
    if (status.kind != FileKind::directory) return load_file(*path, span);
    if (!already_failed(*path, span)) load_directory(*path, span);
  }

  /// `herdc lock` copies the package to vendor/ALIAS. A package brings the copies of its own dependencies.
  void follow_url(const Use& use) {
    static const Regex form(R"(((https|ssh|file)://|git@)[\w/][\w@:/.~+%-]*\?ref=\w[\w./+-]*)");
    const auto mark = use.path.find("?ref=");
    if (!use.alias || !form.matches(use.path)) {
      sink_
          .report(catalog::cannot_use, use.span, use.path,
                  "a git package needs an HTTPS or SSH URL, a tag and a name")
          .with_hint("write `use \"https://example.com/metrics.git?ref=v1.0\" as metrics`");
      missing_files_ = true;
      return;
    }
    const auto root = join_path(unit_.root, "vendor/" + use.alias->text);
    if (unit_.root.empty()) {
      git_packages_.try_emplace(root,
                                GitPackage{use.path.substr(0, mark), use.path.substr(mark + 5), use.span});
    }
    if (files_.status(root).kind != FileKind::missing) return load_package(root, use);
    sink_
        .report(catalog::cannot_use, use.span, use.path,
                fmt::format("it has not been fetched into `{}`", root))
        .with_hint(unit_.root.empty() ? "run `herdc lock`"
                                      : "a package must commit the packages that it uses");
    missing_files_ = true;
  }

  /// Returns why the current unit may not use `path`, or "" if it may.
  std::string check_path(const std::optional<std::string>& path) const {
    if (const auto problem = check_inside(files_, path, "")) return problem->message;
    if (unit_.root.empty() || is_within(*path, unit_.root)) return "";
    return fmt::format("it is outside the package `{}`, whose contents are pinned in herd.lock", unit_.root);
  }

  /// Loads each package once, however often it is imported.
  void load_package(const std::string& root, const Use& use) {
    if (root == unit_.root || base_name(root) == "..") {
      sink_.report(catalog::cannot_use, use.span, use.path, "a package must be in a subdirectory");
      return;
    }
    unit_.uses.push_back({*use.alias, root});
    if (!opened_.insert(root).second) return;
    auto package = open_package(root, use.span, files_, sources_, sink_);
    if (!package) return;
    auto outer = std::exchange(unit_, SourceUnit{root, {}, {}});
    load_directory(root, use.span);
    package->inner = !outer.root.empty();
    package->files = std::move(unit_.files);
    package->uses = std::move(unit_.uses);
    unit_ = std::move(outer);
    packages_.emplace(root, std::move(*package));
  }

  void report_package(const std::string& path, const std::string& package, Span span) {
    sink_.report(catalog::cannot_use, span, path, fmt::format("it belongs to the package `{}`", package))
        .with_hint(fmt::format("import the package with `use \"…\" as NAME` and refer to `NAME.x`"));
  }

  void load_directory(const std::string& path, Span span) {
    auto names = files_.list(path);
    if (!names) return report_unreadable(path, span, names.failure().message);
    std::erase_if(*names, [](const std::string& name) { return !name.ends_with(".herd"); });
    if (names->empty()) return report_unreadable(path, span, "the directory contains no `.herd` files");
    for (const auto& name : *names) load_file(path.empty() ? name : path + "/" + name, span);
  }

  /// Returns whether `path` has already failed to load. If so, adds a note to that error.
  bool already_failed(const std::string& path, Span use) {
    const auto failed = failed_.find(path);
    if (failed == failed_.end()) return false;
    if (use.known()) failed->second->with_note(use, "also used here");
    return true;
  }

  /// Reports only the first file over the limit.
  void report_too_many(const std::string& path, Span use) {
    if (std::exchange(too_many_, true)) return;
    report_unreadable(
        path, use,
        fmt::format("the project has more than {} files (use `--max files=N` to raise the limit)",
                    limits_.files));
  }

  void report_unreadable(const std::string& path, Span use, const std::string& reason) {
    const auto again = fmt::format("cannot read `{}`: ", path);
    missing_files_ = true;
    if (use.known()) {
      failed_[path] = &sink_
                           .report(catalog::cannot_use, use, path,
                                   reason.starts_with(again) ? reason.substr(again.size()) : reason)
                           .with_hint(suggest_file(files_, path));
    } else {
      sink_.report(catalog::cannot_read, use, reason);
    }
  }

  void report_cycle(const std::string& path, Span use) {
    auto& diagnostic = sink_.report(catalog::use_cycle, use).with_fix(diagnostics::removal_fix(use));
    auto at = std::find_if(open_.begin(), open_.end(), [&](const Open& o) { return o.path == path; });
    for (++at; at != open_.end(); ++at) {
      diagnostic.with_note(at->use, fmt::format("`{}` is used here", at->path));
    }
    diagnostic.with_note(use, fmt::format("`{}` is used again here", path));
    diagnostic.with_hint("remove one of these `use` lines; all files of a project share one namespace");
  }

  const FileSystem& files_;
  SourceMap& sources_;
  DiagnosticSink& sink_;
  const Limits& limits_;
  syntax::ParseCache& cache_;
  bool too_many_ = false;
  std::size_t count_ = 0;
  std::vector<Open> open_;
  SourceUnit unit_;
  std::set<std::string> opened_;
  std::map<std::string, GitPackage> git_packages_;
  std::map<std::string, Package> packages_;
  bool missing_files_ = false;
  std::map<std::string, diagnostics::Diagnostic*> failed_;  ///< the load error of each path
};

/// The modules of the standard library that the defaults name, by block type.
using DefaultModules = std::map<std::string, std::set<std::string>>;

/// Parses the defaults of blocks.def as one source file per block type, so that they are evaluated and
/// displayed like other values.
ast::File load_defaults(SourceMap& sources, DefaultModules& named, syntax::ParseCache& cache,
                        DiagnosticSink& sink) {
  ast::File all;
  for (const auto& block_type : schema::all_block_types()) {
    const auto id = sources.add(fmt::format("std:defaults/{}", block_type.name), defaults_text(block_type));
    auto file = syntax::parse(sources, id, sink, {}, cache);
    all.id = id;
    if (!file.standard_modules.empty()) named.emplace(block_type.name, std::move(file.standard_modules));
    std::move(file.items.begin(), file.items.end(), std::back_inserter(all.items));
  }
  return all;
}

using ModuleSources = std::map<std::string, std::vector<FileId>>;

/// Adds the source files of all modules to `sources`. Diagnostics are sorted by the ids of their files, so
/// these must not depend on the order in which the modules are needed.
ModuleSources add_module_sources(const FileSystem& standard, SourceMap& sources) {
  ModuleSources modules;
  for (const auto& module : module_names(standard)) {
    const auto names = standard.list(module);
    for (const auto& name : *names) {
      if (!name.ends_with(".herd")) continue;
      const auto path = join_path(module, name);
      modules[module].push_back(sources.add(std::string(standard_prefix) + path,
                                            standard.read(path, syntax::max_file_bytes).value()));
    }
  }
  return modules;
}

/// Adds the modules that `file` names, and those in the defaults of each block type that it may use.
void add_needed_modules(const ast::File& file, const DefaultModules& defaults, std::set<std::string>& names) {
  names.insert(file.standard_modules.begin(), file.standard_modules.end());
  for (const auto& [block_type, modules] : defaults) {
    if (file.identifiers.contains(block_type)) names.insert(modules.begin(), modules.end());
  }
}

/// Parses the `wanted` modules that exist, and those that they need.
StandardModules parse_modules(std::set<std::string> wanted, const ModuleSources& all,
                              const DefaultModules& defaults, const FileSystem& standard, SourceMap& sources,
                              syntax::ParseCache& cache, DiagnosticSink& sink) {
  StandardModules modules;
  while (!wanted.empty()) {
    const auto module = all.find(wanted.extract(wanted.begin()).value());
    if (module == all.end() || modules.contains(module->first)) continue;
    for (const auto id : module->second) {
      auto& file = modules[module->first].emplace_back(syntax::parse(sources, id, sink, {}, cache));
      load_templates(file, standard, "", sources, sink);
      add_needed_modules(file, defaults, wanted);
    }
  }
  return modules;
}

/// Returns the modules of the standard library that the project and its packages need.
std::set<std::string> needed_modules(const Program& program, const DefaultModules& defaults) {
  // Many projects name this small module only in a Dockerfile, and would otherwise be evaluated twice.
  std::set<std::string> names = {"debian"};
  const auto add = [&](const ast::File& file) { add_needed_modules(file, defaults, names); };
  std::ranges::for_each(program.files, add);
  for (const auto& [root, package] : program.packages) std::ranges::for_each(package.files, add);
  return names;
}

struct ItemTitle {
  std::string operator()(const ast::Block& block) const {
    if (!block.label) return block.kind.text;
    const auto* name = std::get_if<ast::Name>(&block.label->value);
    return fmt::format("{} {}", block.kind.text, name != nullptr ? name->text : "\"…\"");
  }
  std::string operator()(const ast::Component& c) const {
    return fmt::format("component {} {}", c.kind.text, c.name.text);
  }
  std::string operator()(const ast::Param& p) const { return "param " + p.name.text; }
  std::string operator()(const ast::Binding& b) const {
    return (b.output ? "output " : "let ") + b.name.text;
  }
  std::string operator()(const ast::Use& u) const {
    const auto* path = u.path.constant();
    return fmt::format("use \"{}\"{}", path == nullptr ? "…" : *path, u.alias ? " as " + u.alias->text : "");
  }
  template <class T>
  std::string operator()(const T&) const {
    return "other";
  }
};

std::string dump_file(const ast::File& file, const SourceMap& sources) {
  std::string text = sources[file.id].path + "\n";
  for (const auto& item : file.items) text += fmt::format("  {}\n", std::visit(ItemTitle{}, item.node));
  return text;
}

}  // namespace

std::string defaults_text(const schema::BlockTypeInfo& block_type) {
  std::string text = fmt::format("{} defaults {{\n", block_type.name);
  for (const auto id : block_type.fields) {
    if (const auto& field = schema::info(id); !field.fallback.empty()) {
      text += fmt::format("  {} = {}\n", field.name, field.fallback);
    }
  }
  return text + "}\n";
}

void replace_default(Program& program, schema::FieldId field, const std::string& value, Span span) {
  const auto& row = schema::info(field);
  for (auto& defaults : program.defaults.items) {
    auto& block = std::get<ast::Block>(defaults.node);
    if (block.kind.text != schema::info(row.owner).name) continue;
    for (auto& item : block.body.items) {
      auto& assignment = std::get<ast::Field>(item.node);
      if (std::get<ast::Name>(assignment.key.value).text != row.name) continue;
      auto& literal = std::get<ast::String>(assignment.value.node).parts.front();
      if (literal.literal == value) return;
      literal.literal = value;
      literal.span = assignment.value.span = span;
    }
  }
}

std::set<std::string> module_names(const FileSystem& standard) {
  std::set<std::string> names;
  if (const auto entries = standard.list("")) {
    for (const auto& name : *entries) {
      if (standard.status(name).kind == FileKind::directory) names.insert(name);
    }
  }
  return names;
}

StandardModules load_standard(const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink) {
  syntax::ParseCache cache;
  return parse_modules(module_names(standard), add_module_sources(standard, sources), {}, standard, sources,
                       cache, sink);
}

Program load(const std::string& entry, const FileSystem& project, const FileSystem& standard,
             SourceMap& sources, DiagnosticSink& sink, const Limits& limits,
             const std::set<std::string>& extra_modules, std::span<const syntax::PrebuiltTree> prebuilt) {
  Program program;
  syntax::ParseCache cache(prebuilt);
  Loader loader(project, sources, sink, limits, cache);
  loader.load_entry(entry);
  loader.store(program);
  const auto modules = add_module_sources(standard, sources);
  DefaultModules in_defaults;
  program.defaults = load_defaults(sources, in_defaults, cache, sink);
  auto wanted = needed_modules(program, in_defaults);
  wanted.insert(extra_modules.begin(), extra_modules.end());
  program.standard = parse_modules(std::move(wanted), modules, in_defaults, standard, sources, cache, sink);
  for (const auto& [name, files] : modules) {
    if (!program.standard.contains(name)) program.unloaded_modules.insert(name);
  }
  program.library = &standard;
  const auto is_broken = [](const std::vector<ast::File>& files) {
    return std::any_of(files.begin(), files.end(), [](const auto& file) { return file.broken; });
  };
  program.broken = loader.has_missing_files() || is_broken(program.files);
  for (const auto& [root, package] : program.packages) program.broken |= is_broken(package.files);
  return program;
}

std::string dump(const Program& program, const SourceMap& sources) {
  std::string text;
  for (const auto& file : program.files) text += dump_file(file, sources);
  for (const auto& [root, package] : program.packages) {
    text += fmt::format("package {} {} {}\n", root, package.name, package.digest);
    for (const auto& file : package.files) text += dump_file(file, sources);
  }
  for (const auto& [module, files] : program.standard) {
    for (const auto& file : files) text += dump_file(file, sources);
  }
  return text;
}

}  // namespace herdc::sema
