#pragma once

#include <string>
#include <vector>

namespace herdc::model {

/// What herdc knows about the official image of a database. It applies to each service and app whose image is
/// that one, or is built on it. See docs/how-to/official-images.md.
struct DatabaseFacts {
  /// A variable of the image that identifies the format of its data.
  struct Version {
    std::string variable;
    /// Two images are compatible if its first match is the same in both. It must be valid for POSIX and for
    /// RE2. Where that of a "base system" matches nothing, the hosts compare /etc/alpine-release.
    std::string pattern;
    std::string subject;
    /// If set, the ledger takes the suffix of the tag that matches this, and not the start of the tag.
    std::string in_tag = {};
  };

  /// The end of a repository, so "library/postgres" also matches mirror.gcr.io/library/postgres.
  std::string repository;
  /// The variables that the entry point uses only while the data directory is empty.
  std::vector<std::string> init_env = {};
  /// The directory at or below which the data is mounted. Any other image counts as this one if a workload
  /// has a writable volume there, and sets one of `init_env`.
  std::string data_path = {};
  std::string data_variable = {};  ///< The variable that moves the data elsewhere.
  std::string data_option = {};    ///< The argument that does so, if there is no such variable.
  /// Where the data is without either. MAJOR is the first number of the tag, and an entry with `since`
  /// replaces the earlier ones from that number on.
  std::vector<std::string> data_defaults;
  std::vector<Version> versions;
  std::string password_change = {};  ///< The command in the container that changes a password.
  /// Strings in an argument, a variable or a generated file which show that the user has set up replication.
  /// Without one, `replication` is "single".
  std::vector<std::string> replica_words;
  bool may_be_cache = false;  ///< The program keeps no data unless it has a writable volume.
};

const std::vector<DatabaseFacts>& all_database_facts();

}  // namespace herdc::model
