#include "tools/audit/known_layers.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "compiler/model/lock/lock.h"
#include "compiler/support/base/json.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/state_directory.h"

namespace herdc::tools {
namespace {

constexpr std::uint64_t max_layer_summary_bytes = 4U << 20U;
constexpr std::size_t kept_layer_summaries = 1000;

std::string layer_file_name(const std::string& diff_id) {
  return diff_id.substr(diff_id.find(':') + 1);
}

std::string write_layer_summary(const oci::LayerFiles& files) {
  const auto list = [](const auto& paths) { return json::Value::Array(paths.begin(), paths.end()); };
  return json::write(json::Value::Object{{"written_count", static_cast<std::int64_t>(files.written_count)},
                                         {"removed_count", static_cast<std::int64_t>(files.removed_count)},
                                         {"bytes", static_cast<std::int64_t>(files.bytes)},
                                         {"written", list(files.written)},
                                         {"removed", list(files.removed)},
                                         {"session_files", list(files.session_files)}});
}

/// `text` must be a result of `write_layer_summary`.
std::optional<oci::LayerFiles> parse_layer_summary(const std::string& text) {
  const auto summary = json::parse(text);
  if (!summary) return std::nullopt;
  const auto count = [&](const std::string& key) {
    return static_cast<std::size_t>(*summary->member(key)->integer());
  };
  return oci::LayerFiles{.written_count = count("written_count"),
                         .removed_count = count("removed_count"),
                         .bytes = count("bytes"),
                         .written = summary->texts_at("written"),
                         .removed = summary->texts_at("removed"),
                         .session_files = summary->texts_at("session_files")};
}

void remove_oldest_layer_summaries(const std::string& path) {
  const auto directory = platform::Directory::open(path + "/.");
  if (!directory) return;
  const auto names = directory->names();
  if (!names || names->size() <= kept_layer_summaries) return;

  std::vector<std::pair<std::int64_t, std::string>> files;  // the time of writing, and the name
  for (const auto& name : *names) {
    const auto entry = directory->entry(name);
    if (entry && sema::is_digest("sha256:" + name)) files.emplace_back(entry->changed, name);
  }
  std::ranges::sort(files);
  for (std::size_t i = 0; i + kept_layer_summaries < files.size(); ++i) {
    (void)directory->remove_file(files[i].second);
  }
}

}  // namespace

KnownLayers::KnownLayers(const platform::Environment& environment) : passed_(environment) {
  if (const auto cache = platform::cache_directory(environment); !cache.empty()) {
    directory_ = cache + "/layers";
  }
}

std::optional<oci::LayerFiles> KnownLayers::find(const std::string& diff_id) const {
  if (directory_.empty() || !sema::is_digest(diff_id)) return std::nullopt;
  const auto directory = platform::Directory::open(directory_ + "/.");  // it may be a symbolic link
  if (!directory) return std::nullopt;
  const auto text = directory->read(layer_file_name(diff_id), max_layer_summary_bytes);
  if (!text || !passed_.contains(layer_claim(diff_id, *text))) return std::nullopt;
  return parse_layer_summary(*text);
}

void KnownLayers::add(const oci::Image& image) {
  if (directory_.empty() || !image.inconsistency.empty()) return;
  remove_oldest_layer_summaries(directory_);  // first, so that those of this image are written again
  for (std::size_t i = 0; i < image.layers.size(); ++i) {
    const auto& diff_id = image.config.diff_ids[i];
    if (find(diff_id)) continue;
    const auto text = write_layer_summary(image.layers[i]);
    const platform::Destination file{.root = directory_, .path = layer_file_name(diff_id)};
    if (platform::make_parents(file) && platform::replace_file(file, text)) {
      passed_.add(layer_claim(diff_id, text));
    }
  }
}

}  // namespace herdc::tools
