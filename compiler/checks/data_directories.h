#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/checks/queries.h"

/// Where the program of a service or an app keeps its data.
namespace herdc::checks {

/// A directory whose data must outlive the container, and the span where the image declares that.
struct DataDirectory {
  std::string path;
  Span span;
  bool is_volume = false;  ///< Docker mounts an anonymous volume here, even below another mount.
};

/// Returns the data directories of a workload's image. `keeps` overrides the images below it, even if it is
/// empty.
std::vector<DataDirectory> data_directories(const Model& model, Workload workload);

/// Returns the directories that are known to have data which cannot be recreated: the `keeps` of the image,
/// and the files of a database server. Images also declare a `VOLUME` for logs, caches and settings, so that
/// alone does not count.
std::vector<DataDirectory> vital_directories(const Model& model, Workload workload);

/// Returns the target of the mount or the tmpfs that has the files of `directory`, or std::nullopt if they
/// are in the container or in an anonymous volume.
std::optional<std::string> mount_holding(const Model& model, Workload workload, const std::string& directory);

/// Returns whether the program needs its vital directories to itself. Programs from one image of the project
/// may be meant to share theirs, as a web server and a worker share uploads.
bool is_exclusive_writer(const Model& model, Workload workload);

}  // namespace herdc::checks
