#pragma once

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"

/// What several operations of `HostClient` share.
namespace herdc::deploy {

/// Each returns the path of a script of the service in a release.
inline std::string script_path(const Deployment::Service& service) {
  return "core/" + service.name + ".sh";
}
inline std::string members_path(const Deployment::Service& service) {
  return "core/" + service.name + "-members.sh";
}

/// Returns `word` as the only argument, or none.
inline Words word_if(bool condition, const char* word) {
  return condition ? Words{word} : Words{};
}

/// Selects those of the `asked` names that are lines of an answer, so that a host can add none.
inline NamesAnswer names_answer(const TextAnswer& answer, const Names& asked) {
  NamesAnswer selection{answer};
  for (const auto& line : split(answer.text, "\n")) {
    if (asked.contains(line)) selection.names.insert(line);
  }
  return selection;
}

}  // namespace herdc::deploy
