#pragma once

#include <optional>
#include <vector>

#include "compiler/backend/docker/container.h"

namespace herdc::docker {

/// The `docker run` command of a service or a job, and the values that accompany it in the function
/// `definition` of its script. runtime/service/container/settings.sh describes that function.
struct RunCommand {
  /// A word of Bash, which may expand to nothing on some hosts.
  struct Line {
    std::string text;
    std::vector<Span> origins;
  };

  std::vector<Line> words;            ///< The flags, the image and the arguments, as Docker receives them.
  std::optional<Line> exec_check;     ///< A health check that the Docker client cannot set, as a JSON array.
  std::vector<Line> host_names;       ///< NAME:ADDRESS for the file that is mounted as /etc/hosts.
  std::vector<Line> host_groups;      ///< The groups of hosts.conf that are added to that file.
  std::vector<Line> linked_services;  ///< The names for which that file must not keep an earlier address.
  std::vector<Row> rows;              ///< The container's host table, with the columns that `words` needs.
};

RunCommand run_command(const Container& container);

}  // namespace herdc::docker
