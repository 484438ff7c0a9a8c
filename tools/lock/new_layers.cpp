#include "tools/lock/new_layers.h"

#include <fmt/format.h>

#include "compiler/model/lock/lock.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/streams.h"
#include "tools/audit/known_layers.h"

// The engine and the registry are trusted only with the choice of the layers to download. `oci::read_layout`
// then compares each layer, known or not, with the configuration, whose digest is the ID of the build.
namespace herdc::pin {
namespace {

/// Fewer bytes are exported in the time of the requests to a registry.
constexpr std::uint64_t min_known_bytes = 50'000'000;
/// Perhaps only the engine and the hosts can reach the registry.
constexpr const char* query_timeout = "--command-timeout=5s";

/// The summary of each layer of an image, from the bottom up, if it is known.
using KnownParts = std::vector<std::optional<oci::Layer>>;
/// Files of an OCI layout, by path.
using KnownBlobs = std::map<std::string, oci::Blob>;

/// A build in its registry.
class PushedBuild {
 public:
  PushedBuild(const model::Build& build, RegistryLogins& logins)
      : id_(build.id),
        name_(fmt::format("{}@{}", build.reference.substr(0, build.reference.rfind(':')), build.digest)),
        logins_(logins) {}

  /// Returns nothing if that fails, or if it is probably faster to read the whole image.
  std::optional<oci::Image> read_unknown(const tools::KnownLayers& known, std::uint64_t unpack_allowance) {
    auto diff_ids = layers_in_engine();
    const bool can_export = !diff_ids.empty();
    if (!can_export) diff_ids = layers_in_registry();

    KnownParts parts;
    std::uint64_t known_bytes = 0;
    for (const auto& diff_id : diff_ids) {
      auto& part = parts.emplace_back();
      if (auto files = known.find(diff_id)) {
        known_bytes += files->bytes;
        part = oci::Layer{.diff_id = diff_id, .files = std::move(*files), .entries = nullptr};
      }
    }
    if (known_bytes < min_known_bytes) return std::nullopt;
    auto skipped = blobs_to_skip(parts, can_export);
    return skipped.empty() ? std::nullopt : download(std::move(skipped), unpack_allowance);
  }

 private:
  /// Runs `skopeo WORDS IMAGE`. If there is a `layout`, that directory is the destination.
  platform::ProgramResult skopeo(std::vector<std::string> words, const std::string& layout = "") {
    words.insert(words.begin(), "skopeo");
    for (auto& option : logins_.skopeo_options(name_)) words.push_back(std::move(option));
    words.push_back("docker://" + name_);
    if (!layout.empty()) words.emplace_back("oci:.");  // a colon in a path would start a tag
    return platform::run({.words = std::move(words), .directory = layout});
  }

  /// This and the next return the digests of the uncompressed layers, or none after a failure.
  std::vector<std::string> layers_in_engine() const {
    const auto answer =
        platform::run({.words = {"docker", "image", "inspect", "--format", "{{json .RootFS}}", name_}});
    const auto root = json::parse(answer.output);
    return root ? root->texts_at("Layers") : std::vector<std::string>{};
  }

  std::vector<std::string> layers_in_registry() {
    const auto config = oci::parse_config(skopeo({query_timeout, "inspect", "--config", "--raw"}).output);
    return config ? config->diff_ids : std::vector<std::string>{};
  }

  /// Returns the registry's files of the known layers. Returns none if the others are the larger part of an
  /// image that the engine can export, because a network is usually slower.
  KnownBlobs blobs_to_skip(const KnownParts& parts, bool can_export) {
    const auto manifest = json::parse(skopeo({query_timeout, "inspect", "--raw"}).output);
    if (!manifest || manifest->items_at("layers").size() != parts.size()) return {};

    KnownBlobs blobs;
    std::uint64_t skipped_bytes = 0;
    std::uint64_t other_bytes = 0;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const auto& descriptor = manifest->items_at("layers")[i];
      const auto* size = descriptor.member("size");
      oci::Blob blob{.digest = descriptor.text_at("digest")};
      if (!sema::is_digest(blob.digest) || size == nullptr || size->integer() == nullptr) return {};
      blob.size = static_cast<std::uint64_t>(*size->integer());
      const auto& part = parts[i];
      (part ? skipped_bytes : other_bytes) += blob.size;
      if (!part) continue;
      blob.layer = *part;
      blobs.emplace("blobs/" + replace_all(blob.digest, ":", "/"), blob);
    }
    return can_export && other_bytes > skipped_bytes ? KnownBlobs{} : blobs;
  }

  std::optional<oci::Image> download(KnownBlobs skipped, std::uint64_t unpack_allowance) {
    // skopeo copies no blob that its destination has a file for.
    const platform::TemporaryDirectory layout;
    for (const auto& [path, blob] : skipped) {
      if (!platform::create_file({layout.path(), path}, "")) return std::nullopt;
    }
    const auto copied =
        skopeo({"copy", "--quiet", "--preserve-digests", "--remove-signatures"}, layout.path());
    if (copied.exit_code != 0) return std::nullopt;

    const auto open = [&](const std::string& path) {
      return platform::open_stream(join_path(layout.path(), path));
    };
    auto images = oci::read_layout(open, unpack_allowance, oci::Detail::summary, std::move(skipped));
    if (!images || images->front().id != id_ || !images->front().inconsistency.empty()) return std::nullopt;
    return std::move(images->front());
  }

  std::string id_;
  std::string name_;  ///< REPOSITORY@DIGEST
  RegistryLogins& logins_;
};

}  // namespace

Result<oci::Image> read_new_layers(const model::Build& build, std::uint64_t unpack_allowance,
                                   const std::function<Result<oci::Image>()>& read_all,
                                   RegistryLogins& logins, Environment& environment) {
  if (build.digest.empty()) return read_all();
  tools::KnownLayers known(environment);
  auto partly_read = PushedBuild(build, logins).read_unknown(known, unpack_allowance);
  auto image = partly_read ? Result<oci::Image>(std::move(*partly_read)) : read_all();
  if (image) known.add(*image);
  return image;
}

}  // namespace herdc::pin
