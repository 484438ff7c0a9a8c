#include "compiler/formats/oci/manifests.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/formats/oci/tar.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::oci {
namespace {

constexpr int max_index_depth = 8;
/// An upper estimate of the memory that a parser needs for one JSON value.
constexpr std::size_t json_value_bytes = 160;

bool is_sha256_hex(std::string_view text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == text.npos;
}

/// Converts keys to lowercase, because Go's decoder ignores case. Returns false if that is ambiguous.
bool fold_keys(json::Value& value) {
  if (auto* array = std::get_if<json::Value::Array>(&value.data)) {
    return std::ranges::all_of(*array, fold_keys);
  }
  auto* object = std::get_if<json::Value::Object>(&value.data);
  if (object == nullptr) return true;
  json::Value::Object folded;
  for (auto& [key, member] : *object) {
    const auto name = to_lower(key);
    if (!json::is_plain(name) || (name != "annotations" && !fold_keys(member))) return false;
    if (!folded.emplace(name, std::move(member)).second) return false;
  }
  *object = std::move(folded);
  return true;
}

const json::Value& field(const json::Value& value, const std::string& key) {
  static const json::Value absent;
  const auto* member = value.member(key);
  return member != nullptr ? *member : absent;
}

std::string string_of(const json::Value& value) {
  return value.text() != nullptr ? *value.text() : "";
}

const json::Value::Array& items_of(const json::Value& value) {
  static const json::Value::Array none;
  return value.array() != nullptr ? *value.array() : none;
}

std::string media_type(const json::Value& value) {
  return string_of(field(value, "mediatype"));
}

std::string blob_path(const json::Value& descriptor) {
  return "blobs/" + replace_all(string_of(field(descriptor, "digest")), ":", "/");
}

bool is_index_type(std::string_view type) {
  return type == "application/vnd.oci.image.index.v1+json" ||
         type == "application/vnd.docker.distribution.manifest.list.v2+json";
}

/// Ignores suffixes such as "+json". Source: containerd 1.7, `IsLayerType` in `images/mediatypes.go`.
bool is_file_system_layer(const json::Value& descriptor) {
  const auto type = media_type(descriptor);
  return type.starts_with("application/vnd.oci.image.layer.") ||
         type.starts_with("application/vnd.docker.image.rootfs.");
}

/// Returns whether a manifest describes something that cannot run, such as an attestation or a Helm chart.
bool is_artifact(const json::Value& manifest) {
  const auto type = media_type(field(manifest, "config"));
  const auto& layers = items_of(field(manifest, "layers"));
  if (std::ranges::any_of(layers, is_file_system_layer)) return false;
  const auto is_json = [](const json::Value& layer) { return media_type(layer).ends_with("+json"); };
  return (type.starts_with("application/vnd.") && type != "application/vnd.oci.image.config.v1+json" &&
          type != "application/vnd.docker.container.image.v1+json") ||
         (!layers.empty() && std::ranges::all_of(layers, is_json));
}

/// Returns the digest that a file name promises, as in "blobs/sha256/HEX" and "HEX.json", or "".
std::string digest_in_name(const std::string& path) {
  auto name = replace_all(base_name(path), "sha256:", "");
  if (name.ends_with(".json")) name.resize(name.size() - 5);
  return is_sha256_hex(name) ? "sha256:" + name : "";
}

std::string normalized_name(const std::string& name) {
  const auto parsed = dockerfile::parse_image_name(name);
  return parsed ? parsed->text() : name;
}

Result<json::Value> fetch_manifest(const std::string& digest, const ManifestFetcher& fetch) {
  const auto text = fetch(digest);
  if (!text) return text.failure();
  if ("sha256:" + sha256(*text) != digest) return Failure{"a manifest does not match its digest"};
  auto document = json::parse(*text);
  if (!document) return document;
  if (!fold_keys(*document) || document->member("fslayers") ||
      (document->member("manifests") && document->member("config"))) {
    return Failure{"a manifest is ambiguous"};
  }
  return document;
}

class ImageCollector {
 public:
  ImageCollector(const BlobFinder& find, Budget& budget) : find_(find), budget_(budget) {}

  Result<std::vector<Image>> collect() {
    const auto index = find_("index.json"), list = find_("manifest.json");
    if (!index || !list) return (index ? list : index).failure();
    if (!*index && !*list) return Failure{"it contains neither `index.json` nor `manifest.json`"};
    if (auto status = *index ? add_layout(**index) : success(); !status) return status.failure();
    if (auto status = *list ? add_docker_list(**list) : success(); !status) return status.failure();
    if (auto status = budget_.count_kept(0); !status) return status.failure();
    if (images_.empty()) return Failure{"it contains no image"};
    std::vector<Image> result;
    for (auto& [id, image] : images_) result.push_back(std::move(image));
    return result;
  }

 private:
  using Ids = std::set<std::string>;
  using Found = Result<const Blob*>;

  /// Finds a file that must exist, and verifies the digest in its name.
  Found file(const std::string& name) {
    const auto path = normalize_member(name);
    if (!path || name.starts_with('/')) return Failure{fmt::format("`{}` is outside the archive", name)};
    const auto blob = find_(*path);
    if (!blob) return Failure{blob.failure().message};
    if (*blob == nullptr) return Failure{fmt::format("`{}` is missing", name)};
    if (const auto named = digest_in_name(*path); !named.empty() && named != (*blob)->digest) {
      return Failure{fmt::format("`{}` has the digest {}", name, (*blob)->digest)};
    }
    return blob;
  }

  /// Finds the blob of a descriptor, and verifies its digest and size.
  Found described(const json::Value& descriptor) {
    const auto digest = string_of(field(descriptor, "digest"));
    if (!digest.starts_with("sha256:") || !is_sha256_hex(digest.substr(7))) {
      return Failure{fmt::format("`{:.100}` is not a SHA-256 digest", digest)};
    }
    if (!items_of(field(descriptor, "urls")).empty()) {
      return Failure{fmt::format("{} refers to a URL outside the archive", digest)};
    }
    const auto blob = file(blob_path(descriptor));
    const auto* size = field(descriptor, "size").integer();
    if (blob && (size == nullptr || static_cast<std::uint64_t>(*size) != (*blob)->size)) {
      return Failure{
          fmt::format("the descriptor of {} does not have its size of {} bytes", digest, (*blob)->size)};
    }
    return blob;
  }

  /// Returns the text of a document after reserving the memory for parsing it.
  Result<std::string_view> reserve(const Blob& blob) {
    if (!blob.document) return blob.document.failure();
    const auto values =
        std::ranges::count_if(*blob.document, [](char c) { return c == ',' || c == '[' || c == '{'; });
    const auto kept = budget_.count_kept(blob.size + static_cast<std::size_t>(values) * json_value_bytes);
    if (!kept) return kept.failure();
    return std::string_view(*blob.document);
  }

  Result<json::Value> parse(const Blob& blob, std::string_view name) {
    const auto text = reserve(blob);
    auto value = text ? json::parse(*text) : text.failure();
    if (value && !fold_keys(*value)) {
      value = Failure{"a key is repeated in another letter case, or is not ASCII"};
    }
    if (!value) return Failure{fmt::format("cannot parse `{}`: {:.200}", name, value.failure().message)};
    return value;
  }

  Status add_docker_list(const Blob& blob) {
    const auto list = parse(blob, "manifest.json");
    if (!list) return list.failure();
    if (list->array() == nullptr) return Failure{"`manifest.json` is not a list of images"};
    Ids listed;
    for (const auto& entry : *list->array()) {
      const auto config = file(string_of(field(entry, "config")));
      if (!config) return config.failure();
      const auto& tags = items_of(field(entry, "repotags"));
      for (const auto& tag : tags) {
        if (!agrees_with_index(string_of(tag), (*config)->digest)) return disagreement(string_of(tag));
      }
      listed.insert((*config)->digest);
      auto& image = add_image(**config, items_of(field(entry, "layers")),
                              [&](const json::Value& path) { return file(string_of(path)); });
      for (const auto& tag : tags) image.names.insert(string_of(tag));
    }

    // `manifest.json` has only one platform of each image.
    const auto is_listed = [&](const std::string& id) { return listed.contains(id); };
    for (const auto& [name, ids] : indexed_) {
      if (!ids.empty() && std::ranges::none_of(ids, is_listed)) return disagreement(*ids.begin());
    }
    return success();
  }

  /// Returns whether the index, if there is one, has the image `id` and gives its tag to no other.
  bool agrees_with_index(const std::string& tag, const std::string& id) const {
    if (indexed_.empty()) return true;
    const auto [first, last] = indexed_.equal_range(normalized_name(tag));
    const bool is_indexed = images_.contains(id) && !images_.at(id).digests.empty();
    return is_indexed &&
           std::all_of(first, last, [&](const auto& entry) { return entry.second.contains(id); });
  }

  static Failure disagreement(const std::string& image) {
    return {fmt::format("`manifest.json` and `index.json` disagree about image `{:.200}`", image)};
  }

  Status add_layout(const Blob& blob) {
    const auto index = parse(blob, "index.json");
    if (!index) return index.failure();
    if (index->member("layers") || index->member("config")) return ambiguous("index.json");
    for (const auto& descriptor : items_of(field(*index, "manifests"))) {
      const auto ids = follow(descriptor, 0);
      if (!ids) return ids.failure();
      const auto& annotations = field(descriptor, "annotations");
      auto name = string_of(field(annotations, "io.containerd.image.name"));
      if (name.empty()) name = string_of(field(annotations, "org.opencontainers.image.ref.name"));
      if (auto kept = budget_.count_kept(ids->size() * name.size()); !kept) return kept;
      for (const auto& id : *ids) {
        if (!name.empty()) images_[id].names.insert(name);
      }
      indexed_.emplace(normalized_name(name), *ids);
    }
    return success();
  }

  /// Clients that disagree about the type of a document see different images (CVE-2021-41190).
  static Failure ambiguous(std::string_view name) {
    return {fmt::format("the fields of `{}` do not agree with its media type", name)};
  }

  /// Adds the images below an index or a manifest, and returns their IDs.
  Result<Ids> follow(const json::Value& descriptor, int depth) {
    if (depth > max_index_depth) return Failure{"its indexes are nested too deeply"};
    const auto blob = described(descriptor);
    if (!blob) return blob.failure();
    const auto type = media_type(descriptor), path = blob_path(descriptor);
    const auto document = parse(**blob, path);
    if (!document) return document.failure();
    const bool is_index = is_index_type(type);
    const bool is_manifest = document->member("layers") || document->member("config");
    const bool has_manifests = document->member("manifests") != nullptr;
    if (has_manifests != is_index || is_manifest == is_index ||
        (document->member("mediatype") && is_index_type(media_type(*document)) != is_index)) {
      return ambiguous(path);
    }
    auto ids = is_index ? add_index(*document, path, depth) : add_manifest(*document);
    if (!ids) return ids;
    if (auto kept = budget_.count_kept(ids->size() * json_value_bytes); !kept) return kept.failure();
    for (const auto& id : *ids) images_[id].digests.insert((*blob)->digest);
    return ids;
  }

  /// Skips missing manifests, because an engine saves only the platforms that it has pulled.
  Result<Ids> add_index(const json::Value& index, const std::string& path, int depth) {
    Ids all;
    bool any = false;
    for (const auto& descriptor : items_of(field(index, "manifests"))) {
      const auto child = normalize_member(blob_path(descriptor));
      const auto blob = child ? find_(*child) : Failure{};
      const bool is_embedded = descriptor.member("data") != nullptr;
      if (blob && *blob == nullptr && !is_embedded) continue;
      auto ids = follow(descriptor, depth + 1);
      if (!ids) return ids;
      all.merge(*ids);
      any = true;
    }
    if (!any) return Failure{fmt::format("all manifests of the index `{}` are missing", path)};
    return all;
  }

  Result<Ids> add_manifest(const json::Value& manifest) {
    const auto config = described(field(manifest, "config"));
    if (!config) return config.failure();
    const auto& layers = items_of(field(manifest, "layers"));
    if (!is_artifact(manifest)) {
      return Ids{add_image(**config, layers, [&](const json::Value& layer) { return described(layer); }).id};
    }
    for (const auto& layer : layers) {
      if (const auto blob = described(layer); !blob) return blob.failure();
    }
    return Ids{};
  }

  using LayerFinder = std::function<Found(const json::Value&)>;

  Image& add_image(const Blob& config, const json::Value::Array& layers, const LayerFinder& find_layer) {
    auto& image = images_[config.digest];
    if (image.id.empty()) {
      image.id = config.digest;
      const auto text = reserve(config);
      if (auto parsed = text ? parse_config(*text) : text.failure()) {
        image.config = std::move(*parsed);
        image.settings = parse_settings(*text);
      } else {
        image.inconsistency =
            fmt::format("cannot parse its configuration: {:.200}", parsed.failure().message);
      }
    }
    if (image.inconsistency.empty()) {
      if (const auto status = verify_layers(image, layers, find_layer); !status) {
        image.inconsistency = status.failure().message;
      }
    }
    return image;
  }

  Status verify_layers(Image& image, const json::Value::Array& layers, const LayerFinder& find_layer) {
    const auto& diff_ids = image.config.diff_ids;
    if (layers.size() != diff_ids.size()) {
      return Failure{fmt::format("its manifest lists {}, but its configuration lists {}",
                                 count_noun(layers.size(), "layer"), diff_ids.size())};
    }
    for (std::size_t i = 0; i < layers.size(); ++i) {
      const auto blob = find_layer(layers[i]);
      if (!blob) return Failure{fmt::format("layer {}: {}", i + 1, blob.failure().message)};
      const auto& layer = (*blob)->layer;
      if (!layer) return Failure{fmt::format("layer {} is invalid: {}", i + 1, layer.failure().message)};
      if (layer->diff_id != diff_ids[i]) {
        return Failure{fmt::format("layer {} has the digest {}, but the configuration lists {:.100}", i + 1,
                                   layer->diff_id, diff_ids[i])};
      }
      if (i < image.layers.size()) continue;  // another manifest of the same image
      if (auto kept = budget_.count_kept(footprint(layer->files)); !kept) return kept;
      image.layers.push_back(layer->files);
      image.entries.push_back(layer->entries);
    }
    return success();
  }

  const BlobFinder& find_;
  Budget& budget_;
  std::map<std::string, Image> images_;
  std::multimap<std::string, Ids> indexed_;  ///< the images of each entry of `index.json`, by its name
};

}  // namespace

Result<std::vector<Image>> collect_images(const BlobFinder& find, Budget& budget) {
  return ImageCollector(find, budget).collect();
}

Result<std::set<std::string>> resolve_image_ids(const std::string& digest, const ManifestFetcher& fetch) {
  const auto id_of = [](const json::Value& manifest) { return field(manifest, "config").text_at("digest"); };
  const auto top = fetch_manifest(digest, fetch);
  if (!top) return top.failure();
  if (!top->member("manifests")) return std::set{id_of(*top)};

  std::set<std::string> ids;
  for (const auto& descriptor : top->items_at("manifests")) {
    // BuildKit gives its attestations this platform, which no engine selects.
    if (field(descriptor, "platform").text_at("os") == "unknown") continue;
    const auto manifest = fetch_manifest(descriptor.text_at("digest"), fetch);
    if (!manifest) return manifest.failure();
    if (manifest->member("manifests")) return Failure{"its indexes are nested"};
    ids.insert(id_of(*manifest));
  }
  return ids;
}

}  // namespace herdc::oci
