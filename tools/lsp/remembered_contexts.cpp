#include "tools/lsp/remembered_contexts.h"

namespace herdc::lsp {

FileStatus RememberedContexts::status(const std::string& path) const {
  const auto known = summarized_.find(path);
  return known != summarized_.end() ? known->second.status : OverlayFileSystem::status(path);
}

Result<std::vector<std::string>> RememberedContexts::list(const std::string& path) const {
  if (const auto known = directories_.find(path); known != directories_.end()) return known->second;
  return OverlayFileSystem::list(path);
}

Result<std::string> RememberedContexts::summary(const std::string& path, std::string_view kind,
                                                const Summarize& summarize) const {
  if (const auto file = summarized_.find(path); file != summarized_.end()) {
    const auto& summaries = file->second.summaries;
    if (const auto known = summaries.find(kind); known != summaries.end()) return known->second;
  }
  auto text = summarize();
  if (!text) return text;
  summarized_.try_emplace(path, File{status(path), {}}).first->second.summaries.emplace(kind, *text);
  if (const auto directory = parent_path(path); !directories_.contains(directory)) {
    if (auto names = list(directory)) directories_.emplace(directory, std::move(*names));
  }
  return text;
}

}  // namespace herdc::lsp
