#include "compiler/formats/oci/blob.h"

#include <algorithm>
#include <array>

#include "compiler/formats/oci/decompress.h"
#include "compiler/formats/oci/tar.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/base/hash.h"

namespace herdc::oci {
namespace {

/// The limit of skopeo and buildah. Source: containers/image, `internal/iolimits`.
constexpr std::size_t max_document_bytes = 4u << 20;

/// Returns whether `path` is a history or state file that only interactive programs write.
bool is_session_file(std::string_view path) {
  constexpr std::array<std::string_view, 13> names = {
      ".ash_history",  ".bash_history",   ".irb_history",     ".lesshst",        ".mysql_history",
      ".psql_history", ".python_history", ".sh_history",      ".sqlite_history", ".node_repl_history",
      ".viminfo",      ".zsh_history",    ".rediscli_history"};
  return std::ranges::find(names, path.substr(path.rfind('/') + 1)) != names.end();
}

void list_path(std::vector<std::string>& list, const std::string& path) {
  if (list.size() < LayerFiles::max_listed) list.push_back("/" + path);
}

/// Source of the whiteout names: OCI Image Format Specification 1.1, `layer.md`.
void summarize(const TarEntry& entry, LayerFiles& files) {
  constexpr std::string_view whiteout = ".wh.";
  const auto name = base_name(entry.path);
  if (entry.kind == TarEntry::Kind::directory || name == ".wh..wh..opq") return;
  if (name.starts_with(whiteout)) {
    ++files.removed_count;
    return list_path(files.removed, join_path(parent_path(entry.path), name.substr(whiteout.size())));
  }
  ++files.written_count;
  files.bytes += entry.size;
  list_path(files.written, entry.path);
  if (entry.size > 0 && name.starts_with('.') && is_session_file(name)) {
    list_path(files.session_files, entry.path);
  }
}

/// Reads the contents of a member, and adds it to `entries`.
Status add_entry(const TarEntry& header, const ByteStream& contents, Budget& budget,
                 std::vector<LayerEntry>& entries) {
  constexpr std::size_t node_bytes = 128;  // an upper estimate for a digest or for the node of a map
  const auto& path = header.path;
  const bool keeps_text = path == dpkg_status || (path.starts_with(dpkg_info) && path.ends_with(".list"));
  auto bytes = sizeof(LayerEntry) + node_bytes + path.size() + header.target.size();
  for (const auto& [name, value] : header.xattrs) bytes += node_bytes + name.size() + value.size();
  if (auto kept = budget.count_kept(bytes + (keeps_text ? header.size : 0)); !kept) return kept;

  auto& entry = entries.emplace_back(LayerEntry{header});
  for (Sha256 hash; entry.digest.empty();) {
    const auto chunk = contents();
    if (!chunk) return chunk.failure();
    hash.update(*chunk);
    if (keeps_text) entry.text += *chunk;
    if (chunk->empty()) entry.digest = hash.finish();
  }
  return success();
}

/// Leaves `diff_id` empty if the layer is not compressed, so that its bytes are hashed only once.
Result<Layer> read_layer(PeekedStream input, Budget& budget, BlobSink* copies) {
  const bool compressed = is_compressed(input.head);
  const auto plain = decompress(std::move(input), budget);
  Sha256 hash;
  const ByteStream hashed = [&] {
    auto chunk = plain();
    if (chunk && compressed) hash.update(*chunk);
    if (chunk && copies != nullptr) copies->append(*chunk);
    return chunk;
  };
  Layer layer;
  const auto entries =
      budget.detail() == Detail::entries ? std::make_shared<std::vector<LayerEntry>>() : nullptr;
  const auto status = read_tar(hashed, EndMarker::optional, [&](const auto& entry, const auto& contents) {
    summarize(entry, layer.files);
    return entries ? add_entry(entry, contents, budget, *entries) : success();
  });
  if (!status) return status.failure();
  layer.entries = entries;
  if (compressed) layer.diff_id = "sha256:" + hash.finish();
  return layer;
}

Result<std::string> read_document(const PeekedStream& input) {
  // Bills of materials are large, and nothing reads them.
  if (input.head.starts_with(R"({"_type":"https://in-toto.io/)")) return Failure{"it is an attestation"};
  for (std::string text;;) {
    const auto chunk = input.stream();
    if (!chunk) return chunk.failure();
    if (chunk->empty()) return std::string(text);  // a copy has no spare capacity
    if (text.size() + chunk->size() > max_document_bytes) return Failure{"it is larger than 4 MiB"};
    text += *chunk;
  }
}

/// Completes the copy of a blob. The bytes of a layer were appended while it was read.
void commit_copy(const Blob& blob, BlobSink& copies) {
  if (blob.layer) {
    copies.commit(blob.layer->diff_id);
  } else if (blob.document) {
    copies.append(*blob.document);
    copies.commit(blob.digest);
  }
}

}  // namespace

Result<Blob> read_blob(const ByteStream& contents, Budget& budget, BlobSink* copies) {
  if (copies != nullptr) copies->begin();
  Blob blob;
  Sha256 hash;
  std::optional<Failure> failure;
  const ByteStream hashed = [&]() -> Result<std::string_view> {
    if (failure) return *failure;
    const auto chunk = contents();
    if (!chunk) return *(failure = chunk.failure());
    hash.update(*chunk);
    blob.size += chunk->size();
    return chunk;
  };
  auto input = peek(hashed);
  if (!input) return input.failure();
  if (input->head.empty()) {
    blob.layer = Layer{};
  } else if (is_compressed(input->head) || input->head.find('\0') != std::string::npos) {
    blob.layer = read_layer(std::move(*input), budget, copies);
  } else {
    blob.document = read_document(*input);
  }
  const auto kept = budget.count_kept(sizeof blob + (blob.document ? blob.document->size() : 0) +
                                      (blob.layer ? footprint(blob.layer->files) : 0));
  if (!kept) return kept.failure();
  if (const auto rest = drain(hashed); !rest) return rest.failure();
  blob.digest = "sha256:" + hash.finish();
  if (blob.layer && blob.layer->diff_id.empty()) blob.layer->diff_id = blob.digest;
  if (copies != nullptr) commit_copy(blob, *copies);
  return blob;
}

std::size_t footprint(const LayerFiles& files) {
  std::size_t bytes = sizeof files;
  for (const auto* list : {&files.written, &files.removed, &files.session_files}) {
    for (const auto& path : *list) bytes += sizeof(std::string) + path.size();
  }
  return bytes;
}

}  // namespace herdc::oci
