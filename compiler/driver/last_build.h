#pragma once

#include "compiler/driver/asked_files.h"
#include "compiler/driver/options.h"
#include "compiler/output/fingerprint.h"

namespace herdc::driver {

/// What a build leaves for the next one: all that it asked and was told, and the trees that it wrote. It lies
/// in the user's cache, so that nothing of it is in git, and may be lost at any time. See
/// docs/decisions/0150-nothing-changed.md.
struct LastBuild {
  struct Tree {
    std::string name;
    output::Fingerprint files;
  };
  std::vector<Question> questions;
  std::vector<Tree> trees;
  std::size_t allowed = 0;  ///< warnings that the source allows
  std::string digest;  ///< of the command line, the surroundings, the questions with their answers, the trees
};

/// Nothing when there was none, or when it would be another one today.
std::optional<LastBuild> find_last_build(const FileSystem& files, const std::string& output_directory,
                                         const Options& options, const Environment& environment);

/// Only of a build that had no diagnostic; the next one would not show it again.
void remember_build(const AskedFiles& files, std::vector<LastBuild::Tree> trees, std::size_t allowed,
                    const Options& options, const Environment& environment);

}  // namespace herdc::driver
