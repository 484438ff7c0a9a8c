#pragma once

#include <string>
#include <utility>
#include <vector>

namespace herdc::deploy {

/// A sentence for the user, and what it is about. Code reads `host` and `subject`, and never searches `text`.
struct Remark {
  Remark(std::string text = {}) : text(std::move(text)) {}
  Remark(const char* text) : text(text) {}
  Remark(std::string host, std::string text, std::string subject = {})
      : host(std::move(host)), text(std::move(text)), subject(std::move(subject)) {}

  /// Returns "HOST: TEXT", or only the text if there is no host.
  std::string line() const { return host.empty() ? text : host + ": " + text; }

  bool operator==(const Remark&) const = default;

  std::string host;  ///< empty unless it is about one host
  std::string text;
  std::string subject;  ///< such as a service; empty for the host itself
};

using Remarks = std::vector<Remark>;

/// Returns the `line` of each remark.
inline std::vector<std::string> lines_of(const Remarks& remarks) {
  std::vector<std::string> lines;
  lines.reserve(remarks.size());
  for (const auto& remark : remarks) lines.push_back(remark.line());
  return lines;
}

}  // namespace herdc::deploy
