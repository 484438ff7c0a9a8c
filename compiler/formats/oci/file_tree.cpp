#include "compiler/formats/oci/file_tree.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "compiler/support/base/file_system.h"

namespace herdc::oci {
namespace {

constexpr std::string_view whiteout_prefix = ".wh.", opaque_marker = ".wh..wh..opq";

bool is_whiteout(const LayerEntry& entry) {
  return base_name(entry.path).starts_with(whiteout_prefix);
}

/// overlayfs obeys these, for example by hiding the files of lower layers.
bool has_overlay_attribute(const LayerEntry& entry) {
  return std::ranges::any_of(entry.xattrs, [](const auto& attribute) {
    return attribute.first.starts_with("trusted.overlay.") || attribute.first.starts_with("user.overlay.");
  });
}

class LayerApplier {
 public:
  LayerApplier(FileTree& tree, std::size_t layer) : tree_(tree), layer_(layer) {}

  void apply(const std::vector<LayerEntry>& entries) {
    for (const auto& entry : entries) {  // a whiteout hides only the files of lower layers
      if (is_whiteout(entry)) apply_whiteout(entry);
    }
    for (const auto& entry : entries) {
      check(entry);
      if (!is_whiteout(entry)) write(entry);
    }
  }

 private:
  void report(const LayerEntry& entry, std::string_view reason) {
    tree_.ambiguities.push_back({entry.path, layer_, reason});
  }

  /// Returns what this layer has written at `path` so far, or null.
  const LayerEntry* written(const std::string& path) const {
    const auto found = tree_.files.find(path);
    return found != tree_.files.end() && found->second.layer == layer_ ? found->second.entry : nullptr;
  }

  /// Removes the files from the path `first` up to, but not including, the path `end`.
  void remove_range(const std::string& first, const std::string& end) {
    auto file = tree_.files.lower_bound(first);
    while (file != tree_.files.end() && file->first < end) {
      tree_.removed[file->first] = layer_;
      file = tree_.files.erase(file);
    }
  }

  void remove_below(const std::string& directory) {
    remove_range(directory + '/', directory + static_cast<char>('/' + 1));
  }

  void apply_whiteout(const LayerEntry& entry) {
    const auto directory = parent_path(entry.path), name = base_name(entry.path);
    const auto target = name.substr(whiteout_prefix.size());
    if (name == opaque_marker && !directory.empty()) {  // overlayfs ignores the marker in the root directory
      remove_below(directory);
    } else if (target.empty() || target == "." || target == ".." || target.starts_with(whiteout_prefix)) {
      report(entry, "it is an invalid whiteout");
    } else {
      const auto& path = *deleted_.insert(join_path(directory, target)).first;
      remove_range(path, path + '\0');
      remove_below(path);
    }
  }

  void check(const LayerEntry& entry) {
    const auto parent = parent_path(entry.path);
    const auto* directory = written(parent);
    if (!entry.is_portable) {
      report(entry, "its tar header uses an unusual extension");
    } else if (!parent.empty() && (directory == nullptr || directory->kind != TarEntry::Kind::directory)) {
      // One driver follows a symbolic link of a lower layer. Another replaces it, or resets a directory's
      // mode.
      report(entry, "its layer lacks its directory");
    } else if (entry.path.empty() && entry.kind != TarEntry::Kind::directory) {
      report(entry, "it replaces the root directory");
    } else if (deleted_.contains(entry.path)) {
      report(entry, "one layer both writes and deletes it");
    } else if (has_overlay_attribute(entry)) {
      report(entry, "it has an attribute of overlayfs");
    }
  }

  /// An engine gives the shared inode the attributes of the link, even if a later layer deletes the link.
  const LayerEntry& resolve_hard_link(const LayerEntry& link) {
    const auto attributes = [](const LayerEntry& e) { return std::tie(e.mode, e.uid, e.gid, e.xattrs); };
    const auto* target = written(*normalize_member(link.target));
    if (target == nullptr || attributes(*target) != attributes(link)) {
      report(link, "it is a hard link to a file of another layer, or with other attributes");
      return link;
    }
    return *target;
  }

  void write(const LayerEntry& entry) {
    if (entry.kind != TarEntry::Kind::directory) remove_below(entry.path);
    const auto& file = entry.kind == TarEntry::Kind::hardlink ? resolve_hard_link(entry) : entry;
    tree_.files[entry.path] = {&file, layer_};
  }

  FileTree& tree_;
  const std::size_t layer_;
  std::set<std::string> deleted_;  ///< by the whiteouts of this layer
};

}  // namespace

FileTree apply_layers(std::span<const LayerEntries> layers) {
  FileTree tree;
  for (std::size_t layer = 0; layer < layers.size(); ++layer) {
    if (layers[layer]) LayerApplier(tree, layer).apply(*layers[layer]);
  }
  return tree;
}

}  // namespace herdc::oci
