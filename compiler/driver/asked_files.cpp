#include "compiler/driver/asked_files.h"

#include <fmt/format.h>

#include "compiler/base/hash.h"
#include "compiler/base/text.h"

namespace herdc::driver {
namespace {

std::string text_of(const FileStatus& status) {
  return fmt::format("{} {} {}", static_cast<int>(status.kind), status.executable, status.size);
}
std::string text_of(const Result<std::string>& contents) {
  return contents ? sha256(*contents) : contents.failure().message;
}
std::string text_of(const Result<std::vector<std::string>>& names) {
  return names ? sha256(join(*names, "/")) : names.failure().message;
}

}  // namespace

std::string answer(const FileSystem& files, const Question& question) {
  switch (question.about) {
    case Question::About::status:
      return text_of(files.status(question.path));
    case Question::About::contents:
      return text_of(files.read(question.path, question.max_bytes));
    case Question::About::names:
      return text_of(files.list(question.path));
  }
  return "";
}

FileStatus AskedFiles::status(const std::string& path) const {
  auto found = files_->status(path);
  answers_.emplace(Question{Question::About::status, path}, text_of(found));
  return found;
}

Result<std::string> AskedFiles::read(const std::string& path, std::uint64_t max_bytes) const {
  auto found = files_->read(path, max_bytes);
  answers_.emplace(Question{Question::About::contents, path, max_bytes}, text_of(found));
  return found;
}

Result<std::vector<std::string>> AskedFiles::list(const std::string& path) const {
  auto found = files_->list(path);
  answers_.emplace(Question{Question::About::names, path}, text_of(found));
  return found;
}

}  // namespace herdc::driver
