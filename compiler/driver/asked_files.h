#pragma once

#include <map>
#include <memory>

#include "compiler/base/file_system.h"

namespace herdc::driver {

/// What somebody wanted to know of a file: whether it is there, what it holds, which names a directory has.
struct Question {
  enum class About : char { status = 's', contents = 'c', names = 'n' };
  About about = About::status;
  std::string path;
  std::uint64_t max_bytes = 0;  ///< of the contents

  auto operator<=>(const Question&) const = default;
};

/// Asks `files` once more. Equal answers are equal texts, and a failure is an answer, too.
std::string answer(const FileSystem& files, const Question& question);

/// Passes every question on and keeps it with its answer. Who gets the same answers to all of them a second
/// time, compiles the same.
class AskedFiles : public FileSystem {
 public:
  explicit AskedFiles(std::unique_ptr<FileSystem> files) : files_(std::move(files)) {}

  FileStatus status(const std::string& path) const override;
  Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override;
  Result<std::vector<std::string>> list(const std::string& path) const override;

  const std::map<Question, std::string>& answers() const { return answers_; }

 private:
  std::unique_ptr<FileSystem> files_;
  mutable std::map<Question, std::string> answers_;  ///< the first ones, should a file change meanwhile
};

}  // namespace herdc::driver
