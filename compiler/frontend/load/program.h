#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/frontend/syntax/ast.h"
#include "compiler/frontend/syntax/parse_cache.h"
#include "compiler/model/schema/schema.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/limits.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::sema {

/// A package import: `use "vendor/metrics" as metrics`.
struct PackageUse {
  ast::Name alias;
  std::string root;
};

/// A vendored directory with its own namespace.
struct Package {
  std::string root;    ///< "vendor/metrics"
  std::string name;    ///< from herd.package; prefixes the emitted names of its declarations
  std::string digest;  ///< "sha256:…" of all its files
  Span use;            ///< the first `use` of the package
  bool inner = false;  ///< nested in another package, whose digest also covers these files
  std::vector<ast::File> files;
  std::vector<PackageUse> uses;
};

/// A package that the project imports by URL: `use "https://example.com/metrics.git?ref=v1" as metrics`.
struct GitPackage {
  std::string url, tag;
  Span use;
};

/// The parsed files of modules of the standard library, by a name such as "zookeeper".
using StandardModules = std::map<std::string, std::vector<ast::File>>;

/// The parsed files of the project, its packages and the standard library.
struct Program {
  std::vector<ast::File> files;
  std::vector<PackageUse> uses;
  std::map<std::string, Package> packages;         ///< by root
  std::map<std::string, GitPackage> git_packages;  ///< by root, including those that have not been fetched
  StandardModules standard;                        ///< those that are needed
  std::set<std::string> unloaded_modules;          ///< the names of the others
  const FileSystem* library = nullptr;             ///< the files of all of them
  ast::File defaults;  ///< the schema's defaults as blocks: the lowest layer of every declaration
  bool broken =
      false;  ///< a file or declaration was dropped after an error, so unknown names are not reported
};

/// Parses `entry`, the files and packages that it uses, and the modules of the standard library
/// ("<module>/<file>.herd") that those, the defaults of their blocks or `extra_modules` name, directly or
/// indirectly.
///
/// Paths are relative to the project root. Reports unreadable files, `use` cycles and syntax errors to
/// `sink`.
Program load(const std::string& entry, const FileSystem& project, const FileSystem& standard,
             SourceMap& sources, DiagnosticSink& sink, const Limits& limits = {},
             const std::set<std::string>& extra_modules = {},
             std::span<const syntax::PrebuiltTree> prebuilt = {});

/// Returns the defaults of a block type in blocks.def as source code.
std::string defaults_text(const schema::BlockTypeInfo& block_type);

/// Replaces the default of `field`, which must be a string literal, with `value`. A new value gets `span`.
void replace_default(Program& program, schema::FieldId field, const std::string& value, Span span);

/// Returns the names of all modules of the standard library.
std::set<std::string> module_names(const FileSystem& standard);

/// Parses the whole standard library, and nothing else.
StandardModules load_standard(const FileSystem& standard, SourceMap& sources, DiagnosticSink& sink);

/// Lists the files and their top-level declarations, for `--print=program`.
std::string dump(const Program& program, const SourceMap& sources);

}  // namespace herdc::sema
