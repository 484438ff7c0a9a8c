#include "tools/deploy/executor/image_archives.h"

#include <fmt/format.h>
#include <herdc/embedded_pack_script.h>

#include <filesystem>
#include <fstream>

#include "compiler/formats/artifact/advice.h"
#include "compiler/formats/oci/config.h"
#include "compiler/formats/oci/decompress.h"
#include "compiler/formats/oci/tar.h"
#include "compiler/model/lock/lock.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/streams.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {
namespace {

namespace fs = std::filesystem;

/// Limits the decompressed size of all files in an archive.
constexpr std::uint64_t max_unpacked_bytes = std::uint64_t{32} << 30;

/// Returns the path of a blob in an archive. The "sha256:" of `digest` is optional.
std::string member_of(const std::string& digest) {
  return "blobs/sha256/" + digest.substr(digest.find(':') + 1);
}

/// Calls `read` with the decompressed bytes of `stream`.
Status read_decompressed(const ByteStream& stream, const std::function<Status(const ByteStream&)>& read) {
  oci::Budget budget(max_unpacked_bytes);
  auto peeked = oci::peek([&] {
    auto chunk = stream();
    if (chunk) budget.count_read(chunk->size());
    return chunk;
  });
  return peeked ? read(oci::decompress(std::move(*peeked), budget)) : peeked.failure();
}

}  // namespace

ImageStore::ImageStore() {
  std::error_code error;
  const auto space = fs::space(path(), error);
  room_ = error ? 0 : space.available / 2;
}

std::string ImageStore::blob_path(const std::string& digest) const {
  return join_path(path(), member_of(digest));
}

void ImageStore::begin() {
  discard_copy();
  const auto file = blob_path("copy");
  if (platform::make_directories(parent_path(file))) copy_ = std::make_unique<std::ofstream>(file);
}

void ImageStore::append(std::string_view bytes) {
  if (copy_ == nullptr) return;
  if (bytes.size() <= room_ && *copy_ << bytes) {
    room_ -= bytes.size();
  } else {
    discard_copy();
  }
}

void ImageStore::commit(const std::string& digest) {
  std::error_code ignored;
  if (copy_ != nullptr && copy_->flush()) fs::rename(blob_path("copy"), blob_path(digest), ignored);
  discard_copy();
}

void ImageStore::discard_copy() {
  copy_.reset();
  std::error_code ignored;
  fs::remove(blob_path("copy"), ignored);
}

Status ImageArchives::store_blob(const ByteStream& contents, Additions& added) {
  const auto path = blob_path("new");
  fs::create_directories(parent_path(path));
  std::ofstream file(path, std::ios::binary);
  Sha256 hash;
  auto chunk = contents();
  for (; chunk && !chunk->empty(); chunk = contents()) {
    added.bytes += chunk->size();
    if (added.bytes > max_unpacked_bytes) {
      return Failure{"the image is larger than " + format_size(max_unpacked_bytes)};
    }
    hash.update(*chunk);
    if (!(file << *chunk)) return platform::system_failure("write", path);
  }
  if (!chunk) return chunk.failure();
  if (!file.flush()) return platform::system_failure("write", path);
  const auto destination = blob_path(hash.finish());
  if (!fs::exists(destination)) added.paths.push_back(destination);
  fs::rename(path, destination);
  return success();
}

Status ImageArchives::store_blobs(const Result<ByteStream>& source, Additions& added) {
  const auto store = [&](const oci::TarEntry& entry, const ByteStream& contents) {
    if (entry.kind != oci::TarEntry::Kind::regular) return success();
    return read_decompressed(contents, [&](const auto& plain) { return store_blob(plain, added); });
  };
  if (!source) return source.failure();
  return read_decompressed(
      *source, [&](const auto& tar) { return oci::read_tar(tar, oci::EndMarker::required, store); });
}

Result<Words> ImageArchives::layers_of(const std::string& id) const {
  const auto text = platform::read_file(blob_path(id));
  const auto config = text ? oci::parse_config(*text) : Failure{"it has another image"};
  if (!config) return config.failure();
  for (const auto& layer : config->diff_ids) {
    if (!sema::is_digest(layer) || !fs::exists(blob_path(layer))) return Failure{"a layer is missing"};
  }
  return config->diff_ids;
}

std::vector<ImageArchives::Source> ImageArchives::local_sources(const Deployment::Image& image) const {
  std::vector<Source> sources;
  const auto key = image::build_key(image.name, image.architecture);
  if (const auto bundle = join_path(directory_, image::bundle_path(key, image.id));
      fs::is_regular_file(bundle)) {
    sources.push_back({"bundle", [bundle] { return platform::open_stream(bundle); }});
  }
  // The containerd image store cannot find an image by this ID, so the tag is the fallback. It may have
  // moved.
  for (const auto& name : {image.id, image.build_tag}) {
    sources.push_back(
        {"this machine", [name] { return platform::program_stream({"docker", "save", name}); }});
  }
  return sources;
}

std::vector<ImageArchives::Source> ImageArchives::remote_sources(const Deployment::Image& image) const {
  std::vector<Source> sources;
  if (suppliers_.registry && !image.digest.empty()) {
    sources.push_back({"registry", [&] { return platform::program_stream(suppliers_.registry(image)); }});
  }
  const auto find = [&](const HostClient& host) { return host.find_images({image.id}); };
  for (const auto& [host, answer] : on_each(hosts_, suppliers_.hosts, find)) {
    if (!answer.names.empty()) {
      sources.push_back({host, [&, name = host] { return download(name, image.id); }});
    }
  }
  return sources;
}

Result<ByteStream> ImageArchives::download(const std::string& host, const std::string& id) const {
  const auto path = download_path();
  std::ofstream file(path);
  if (const auto answer = HostClient(hosts_, host).save_image(id, file); !answer.ok()) {
    return Failure{answer.reason()};
  }
  if (!file.flush()) return platform::system_failure("write", path);
  return platform::program_stream({"base64", "--decode", path});
}

Result<Words> ImageArchives::unpack(const Deployment::Image& image) {
  const std::lock_guard lock(mutex_);
  auto layers = layers_of(image.id);
  std::map<std::string, std::string> failures;  // by source
  const auto try_each = [&](const std::vector<Source>& sources) {
    for (const auto& [name, open] : sources) {
      Additions added{.paths = {blob_path("new")}};
      auto source = open();
      Wait wait(hosts_.settings.on_wait, "", fmt::format("reading image {} ({})", image.name, name));
      if (source) source = wait.counting(std::move(*source));
      const auto stored = store_blobs(source, added);
      layers = stored ? layers_of(image.id) : stored.failure();
      fs::remove(download_path());
      if (layers) return;
      for (const auto& path : added.paths) fs::remove(path);  // the next source may need the space
      failures[name] = layers.failure().message;
    }
  };
  if (!layers) try_each(local_sources(image));
  if (!layers) try_each(remote_sources(image));
  if (layers) return layers;

  auto message = artifact::advice(
      "image {0} ({1}) is not on the deploying machine, in the registry or on a reachable host; to build it "
      "again, run `herdc deploy --rebuild {0}`",
      image.name, image.id);
  for (const auto& [name, reason] : failures) message += fmt::format("\n{}: {}", name, reason);
  return Failure{message};
}

// The classic store reads manifest.json, and the containerd store index.json. Sources: see oci/manifests.h.
Status ImageArchives::write_metadata(const std::string& directory, const std::string& id,
                                     const Words& layers) const {
  using Array = json::Value::Array;
  using Object = json::Value::Object;
  const auto describe = [&](const std::string& type, const std::string& digest) {
    return Object{{"mediaType", "application/vnd.oci.image." + type},
                  {"digest", digest},
                  {"size", static_cast<std::int64_t>(fs::file_size(blob_path(digest)))}};
  };
  Array descriptors, members;
  for (const auto& layer : layers) {
    descriptors.emplace_back(describe("layer.v1.tar", layer));
    members.emplace_back(member_of(layer));
  }
  const auto manifest =
      json::write(Object{{"schemaVersion", std::int64_t{2}},
                         {"mediaType", std::string("application/vnd.oci.image.manifest.v1+json")},
                         {"config", describe("config.v1+json", id)},
                         {"layers", descriptors}});
  const auto digest = "sha256:" + sha256(manifest);
  if (auto written = platform::replace_cache_file(blob_path(digest), manifest); !written) return written;
  const std::map<std::string, std::string> files = {
      {member_of(digest), manifest},
      {"oci-layout", R"({"imageLayoutVersion": "1.0.0"})"},
      {"index.json", json::write(Object{{"schemaVersion", std::int64_t{2}},
                                        {"manifests", Array{describe("manifest.v1+json", digest)}}})},
      {"manifest.json", json::write(Array{Object{{"Config", member_of(id)}, {"Layers", members}}})}};
  for (const auto& [path, bytes] : files) {
    if (auto written = platform::replace_cache_file(join_path(directory, path), bytes); !written) {
      return written;
    }
  }
  return success();
}

Result<oci::Image> ImageArchives::read(const Deployment::Image& image, std::uint64_t unpack_allowance) {
  const auto layers = unpack(image);
  if (!layers) return layers.failure();

  // With this metadata, the store is an OCI layout of only this image.
  const std::lock_guard lock(mutex_);
  if (auto written = write_metadata(store_->path(), image.id, *layers); !written) return written.failure();
  const auto open = [&](const std::string& path) {
    return platform::open_stream(join_path(store_->path(), path));
  };
  auto images = oci::read_layout(open, unpack_allowance, oci::Detail::summary);
  if (!images) return images.failure();
  return std::move(images->front());
}

Result<std::string> ImageArchives::archive(const Deployment::Image& image, std::size_t omitted) {
  const auto directory = fmt::format("{}/{}-{}", store_->path(), image.id.substr(7), omitted);
  const auto path = directory + ".tar.gz";
  std::unique_lock store_lock(mutex_);
  auto& archive_mutex = archive_mutexes_[path];
  store_lock.unlock();
  const std::lock_guard archive_lock(archive_mutex);
  if (fs::exists(path)) return path;

  store_lock.lock();
  const auto layers = layers_of(image.id);
  if (!layers) return layers.failure();
  fs::create_directories(directory + "/blobs/sha256");
  if (auto written = write_metadata(directory, image.id, *layers); !written) return written.failure();
  std::set<std::string> blobs(layers->begin() + static_cast<std::ptrdiff_t>(omitted), layers->end());
  blobs.insert(image.id);
  for (const auto& blob : blobs) fs::create_hard_link(blob_path(blob), join_path(directory, member_of(blob)));
  store_lock.unlock();  // other hosts may need another archive, and must not wait for this one

  const Wait wait(hosts_.settings.on_wait, "", "compressing image " + image.name);
  const auto packed = platform::run(
      {{"bash", "-c", std::string(embedded::pack_script.front().bytes), "herdc", directory, path}});
  if (packed.exit_code == 0) return path;
  fs::remove_all(directory);
  return Failure{fmt::format("cannot write the archive of {}: {}", image.name, packed.errors)};
}

}  // namespace herdc::deploy
