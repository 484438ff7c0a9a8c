#include "tools/deploy/executor/revisions.h"

namespace herdc::deploy {

std::optional<Words> read_revisions(const Hosts& hosts, KnownHosts& known, const std::string& first_host,
                                    const EventSink& emit) {
  // The selected hosts may be new, or may have been evicted by a deployment that only the others know.
  known.identify(known.other_machines());

  Words revisions;
  for (const auto& [host, identity] : known.all()) {
    const auto first_line = "id " + identity.revision + "\n";
    const bool is_new = !identity.revision.empty() && std::ranges::none_of(revisions, [&](const auto& text) {
      return text.starts_with(first_line);
    });
    if (!hosts.keeps_records(host) || (!is_new && host != first_host)) continue;
    auto answer = HostClient(hosts, host).read_revision();
    if (!require(host, answer, emit)) return std::nullopt;
    if (!answer.text.empty()) revisions.push_back(std::move(answer.text));
  }
  return revisions;
}

}  // namespace herdc::deploy
