#include "tools/lsp/documents.h"

#include <filesystem>

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/streams.h"
#include "tools/lsp/protocol.h"

namespace herdc::lsp {

void Documents::open(const std::string& path, std::string uri, std::string text) {
  workspace_.documents[path] = std::move(text);
  uris_[path] = std::move(uri);
}

void Documents::close(const std::string& path) {
  workspace_.documents.erase(path);
  entries_.erase(path);
}

const std::string& Documents::text_of(const std::string& path) {
  const auto found = workspace_.documents.find(path);
  if (found == workspace_.documents.end()) {
    throw RequestError{invalid_params, "the document is not an open file"};
  }
  return found->second;
}

Document Documents::select(const std::string& path) {
  const auto& text = text_of(path);
  if (is_copy(path)) {
    return {last_entry_, std::string(standard_prefix) + relative_to(copies_->path() + "/std", path), text};
  }
  if (!entries_.contains(path)) entries_[path] = workspace_.find_entry(path);
  last_entry_ = entries_[path];
  return {last_entry_, relative_to(parent_path(last_entry_) + "/", path), text};
}

std::map<std::string, std::string> Documents::refresh_entries() {
  std::map<std::string, std::string> by_uri;
  for (const auto& [path, text] : workspace_.documents) {
    if (is_copy(path)) continue;
    entries_[path] = workspace_.find_entry(path);
    by_uri[uris_[path]] = entries_[path];
  }
  return by_uri;
}

std::string Documents::uri_of_copy(const std::string& name, std::string_view bytes) {
  if (!copies_) copies_.emplace();
  const auto path = join_path(copies_->path(), name);
  if (const auto known = platform::read_file(path); !known || *known != bytes) {
    (void)platform::make_directories(parent_path(path));
    if (const auto status = platform::replace_cache_file(path, bytes); !status) {
      throw RequestError{request_failed, status.failure().message};
    }
    std::filesystem::permissions(path, std::filesystem::perms::owner_read);
  }
  return uri_of(path);
}

std::string Documents::uri_in(const Analysis& analysis, const std::string& path) {
  if (path.starts_with(standard_prefix)) {
    const auto name = path.substr(standard_prefix.size());
    const auto bytes = pipeline::standard_library().read(name, UINT32_MAX);
    return uri_of_copy("std/" + name, bytes ? *bytes : "");
  }
  const auto absolute = (std::filesystem::path(analysis.project.root) / path).lexically_normal().string();
  return uris_.contains(absolute) ? uris_[absolute] : uri_of(absolute);
}

}  // namespace herdc::lsp
