#pragma once

#include <string>
#include <vector>

namespace herdc::remote {

/// The note beside the file of a key, which names the environments that may use the key, one on each line.
///
/// A branch can rename production's secrets file to staging's, but it cannot change this note. The note is a
/// hidden file, so that the pattern `keys/*` matches only keys.
class KeyNote {
 public:
  /// Reads the note of the key in `key_file`. A missing note names no environment.
  explicit KeyNote(const std::string& key_file);

  const std::string& path() const { return path_; }
  const std::vector<std::string>& environments() const { return environments_; }

  /// Returns whether the note names `environment`, or none. "" is the environment `default`.
  bool admits(const std::string& environment) const;
  /// Writes `environment` into a note that names none. Ignores a failure, because keys may be read-only.
  void record(const std::string& environment) const;

 private:
  std::string path_;
  std::vector<std::string> environments_;
};

}  // namespace herdc::remote
