#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

/// Words about paths below a tree: components with `/` between them, "" for the tree itself.
namespace herdc::output {

inline constexpr std::string_view manifest_name = "herd.manifest.json";
inline constexpr std::string_view attributes_name = ".gitattributes";

inline constexpr std::uint64_t max_file_bytes = 1u << 30;

/// For so many, another thread is worth its while.
inline constexpr std::size_t many_files = 1000;

/// What scripts of a tree write into it. The manifest does not list it, and every build keeps it.
inline constexpr std::string_view builds_name = "images/built.json";
inline constexpr std::string_view bundle_directory = "images/bundle";

/// Returns why herdc cannot have written a file at `path`, or "" if it can. Unlike a backend, the writer
/// itself may create `.gitattributes`.
std::string generated_path_problem(std::string_view path);

std::string parent_of(std::string_view path);  ///< "a/b" of "a/b/c"; "" of "a"
std::string leaf_of(std::string_view path);
std::string joined(std::string_view directory, std::string_view name);

/// Every directory above `path` but the tree itself, outermost first.
std::set<std::string> directories_above(std::string_view path);

/// Those above any file of a map by path.
template <class Files>
std::set<std::string> directories_of(const Files& files) {
  std::set<std::string> directories;
  std::string_view last;  // neighbours lie in the same one
  for (const auto& [path, file] : files) {
    const auto parent = std::string_view(path).substr(0, path.rfind('/') + 1);
    if (std::exchange(last, parent) != parent) directories.merge(directories_above(path));
  }
  return directories;
}

/// `.herdc-` and six letters or digits: a directory in which a build prepares its files. A dot file, because
/// what reads a generated directory (/etc/mesos-slave) may take any other name in it for a setting.
bool is_stage_name(std::string_view name);

}  // namespace herdc::output
