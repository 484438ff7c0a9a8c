#include "compiler/eval/input_files.h"

#include "compiler/base/git_names.h"
#include "compiler/base/git_text.h"
#include "compiler/dockerfile/git_ignore.h"
#include "compiler/load/file_trees.h"

namespace herdc::sema {
namespace {

constexpr std::string_view leaves_project =
    "a path is relative to the file that names it, and stays in the project";
constexpr std::string_view leaves_package = "what a package names lies in it, so that herd.lock knows of it";

std::string prefix_of(bool standard) {
  return standard ? std::string(standard_prefix) : "";
}

/// The source's own path, in the project or in the standard library.
std::string file_of(const SourceMap& sources, Span place, bool standard) {
  const auto& path = sources[place.file].path;
  return standard && path.starts_with(standard_prefix) ? path.substr(standard_prefix.size()) : path;
}

/// Why `path` is not for what stands in `home`.
std::optional<Failure> refusal(const std::optional<std::string>& path, const Module* home) {
  if (!path) return Failure{std::string(leaves_project)};
  if (home == nullptr || home->root.empty()) return std::nullopt;
  if (path->starts_with(home->root + "/")) return std::nullopt;
  return Failure{std::string(leaves_package)};
}

}  // namespace

void InputFiles::know(const InputFiles& others) {
  all_ = others.all_;
  by_path_ = others.by_path_;
  data_ = others.data_;
  data_sources_ = others.data_sources_;
}

InputFiles::Named InputFiles::named(const std::string& path, Span place, const Module* home) const {
  const bool standard = home != nullptr && home->is_standard();
  return {standard ? standard_ : project_, standard, beside(file_of(sources_, place, standard), path)};
}

Result<model::Files> InputFiles::find(const std::string& path, Span place, const Module* home) {
  const auto target = named(path, place, home);
  if (auto problem = refusal(target.path, home)) return *problem;
  if (target.files.status(*target.path).kind == FileKind::directory)
    return read_all(target, list_context(target.files, *target.path, ""));
  ContextListing listing;
  if (auto problem = collect_files(target.files, *target.path, listing.files)) return Failure{*problem};
  return read_all(target, listing);
}

Result<model::Files> InputFiles::find_context(const std::string& path, Span place, const Module* home) {
  const auto target = named(path, place, home);
  if (auto problem = refusal(target.path, home)) return *problem;
  const auto kind = target.files.status(*target.path).kind;
  if (kind == FileKind::directory) return Failure{"name the Dockerfile itself, not its directory"};
  const auto directory = parent_of(*target.path);
  if (kind == FileKind::regular && directory.empty() && !target.standard)
    return Failure{
        "the Dockerfile's directory is the build context, and this one is the whole project; move it into a "
        "directory of its own"};
  std::vector<std::string> found;
  if (auto problem = collect_files(target.files, *target.path, found)) return Failure{*problem};
  if (is_git_metadata(target.path->substr(target.path->rfind('/') + 1)))
    return Failure{"git reserves this file name"};
  return read_all(target, list_context(target.files, directory, *target.path));
}

/// One file, and no directory.
Result<model::InputFileId> InputFiles::find_one(const std::string& path, Span place, const Module* home) {
  const auto target = named(path, place, home);
  if (auto problem = refusal(target.path, home)) return *problem;
  if (target.files.status(*target.path).kind == FileKind::directory) return Failure{"it is a directory"};
  std::vector<std::string> found;
  if (auto problem = collect_files(target.files, *target.path, found)) return Failure{*problem};
  return read(target, *target.path);
}

Suggestion InputFiles::near(const std::string& path, Span place, const Module* home) const {
  const auto target = named(path, place, home);
  return target.path ? near_file(target.files, *target.path) : Suggestion("");
}

Result<model::Files> InputFiles::read_all(const Named& named, const Result<ContextListing>& listing) {
  if (!listing) return listing.failure();
  model::Files result{prefix_of(named.standard) + *named.path, {}};
  result.git_ignored = dockerfile::git_ignored_files(named.files, listing->files);
  for (const auto& path : listing->files) {
    const auto id = read(named, path);
    if (!id) return id.failure();
    result.files.push_back(*id);
  }
  // git cannot store an empty directory, so an empty file replaces the metadata that kept it.
  for (const auto& directory : listing->placeholders)
    result.files.push_back(add(prefix_of(named.standard) + directory + "/.gitkeep", "", false));
  if (result.files.empty()) return Failure{"the directory is empty, or all of its files are ignored"};
  return result;
}

Result<model::InputFileId> InputFiles::read(const Named& named, const std::string& path) {
  const auto name = prefix_of(named.standard) + path;
  if (const auto known = by_path_.find(name); known != by_path_.end()) return known->second;
  auto bytes = named.files.read(path, max_input_bytes);
  if (!bytes) return bytes.failure();
  return add(name, normalize_line_endings(std::move(*bytes)), named.files.status(path).executable);
}

model::InputFileId InputFiles::add(const std::string& name, std::string bytes, bool executable) {
  if (const auto known = by_path_.find(name); known != by_path_.end()) return known->second;
  const auto source = sources_.add(name, bytes);
  const auto id = all_.push({name, std::move(bytes), executable, source});
  by_path_[name] = id;
  return id;
}

}  // namespace herdc::sema
