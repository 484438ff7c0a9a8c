#include "compiler/output/new_files.h"

#include <sys/resource.h>

#include <algorithm>
#include <mutex>
#include <vector>

#include "compiler/base/in_pieces.h"
#include "compiler/output/paths.h"

namespace herdc::output {
namespace {

/// Open on each thread. Beyond 64 descriptors, a process with threads waits for a larger table.
constexpr std::size_t at_once = 20;

bool has_descriptors() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur >= 10 * at_once;
}

void expect(const Directory& directory, std::span<const NamedFile> files) {
  for (const auto& one : files) directory.expect(one.name);
}

/// Who waits for `naming` sleeps; who waits for the directory in the kernel keeps a core busy.
Status create_some(const Directory& directory, std::span<const NamedFile> files, std::mutex& naming) {
  std::vector<Descriptor> open;
  for (const std::lock_guard alone(naming); const auto& [name, file] : files) {
    auto begun = directory.begin_file(name, file->mode());
    if (!begun) return begun.failure();
    open.push_back(std::move(*begun));
  }
  for (auto next = open.begin(); const auto& [name, file] : files)
    if (const auto status = directory.finish_file(std::move(*next++), name, file->bytes, file->mode());
        !status)
      return status;
  return success();
}

}  // namespace

Status create_files(const Directory& directory, std::span<const NamedFile> files) {
  const bool many = files.size() >= many_files && has_descriptors();
  if (many)
    both([&] { expect(directory, files.first(files.size() / 2)); },
         [&] { expect(directory, files.subspan(files.size() / 2)); });
  const auto step = many ? at_once : 1;
  Turns turns((files.size() + step - 1) / step);
  std::mutex naming;
  const auto work = [&](Status& status) {
    turns.take([&](std::size_t i) {
      status =
          create_some(directory, files.subspan(i * step, std::min(step, files.size() - i * step)), naming);
      if (!status) turns.end();
    });
  };
  Status here = success(), beside = success();
  both_if(
      many, [&] { work(here); }, [&] { work(beside); });
  return here ? beside : here;
}

}  // namespace herdc::output
