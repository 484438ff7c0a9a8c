#include "tools/audit/image_sources.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/support/base/text.h"
#include "compiler/support/platform/streams.h"

namespace herdc::tools {
namespace {

/// Shows the number of bytes read on a terminal, and erases the line when it is destroyed.
class ReadProgress {
 public:
  ReadProgress(const ReadSettings& settings, platform::Environment& environment)
      : out_(environment.terminal && !settings.quiet ? &environment.err : nullptr) {}
  ReadProgress(const ReadProgress&) = delete;
  ~ReadProgress() {
    if (out_ != nullptr && shown_ > 0) *out_ << "\r\x1b[K" << std::flush;
  }

  Result<ByteStream> track(Result<ByteStream> stream) {
    if (!stream || out_ == nullptr) return stream;
    return ByteStream([this, input = std::move(*stream)] {
      auto chunk = input();
      if (chunk) bytes_ += chunk->size();
      if (bytes_ >= shown_ + step) {
        *out_ << fmt::format("\rverifying: {} MiB", (shown_ = bytes_) >> 20) << std::flush;
      }
      return chunk;
    });
  }

 private:
  static constexpr std::uint64_t step = 32u << 20;
  std::ostream* out_;
  std::uint64_t bytes_ = 0;
  std::uint64_t shown_ = 0;
};

Images read_tracked(Result<ByteStream> stream, const ReadSettings& settings,
                    platform::Environment& environment) {
  ReadProgress progress(settings, environment);
  const auto tracked = progress.track(std::move(stream));
  if (!tracked) return tracked.failure();
  return oci::read_archive(*tracked, settings.max_unpacked, settings.detail, settings.copies);
}

/// Runs `docker WORDS OPERANDS`, and returns the lines of its output.
Result<std::vector<std::string>> docker_lines(std::vector<std::string> words,
                                              const std::vector<std::string>& operands,
                                              platform::Environment& environment) {
  words.insert(words.begin(), "docker");
  words.insert(words.end(), operands.begin(), operands.end());
  const auto result = environment.run(words);
  if (result.exit_code == 127) return Failure{"`docker` is required to read from a Docker engine", ENOENT};
  if (result.exit_code != 0) {
    return Failure{fmt::format("`docker` failed: {}", split(trim(result.errors, " \n"), "\n").back()), EIO};
  }
  auto lines = split(result.output, "\n");
  std::erase(lines, "");
  return lines;
}

}  // namespace

Images read_images_at(const std::string& path, const ReadSettings& settings,
                      platform::Environment& environment) {
  auto stream = platform::open_stream(path);
  if (stream || stream.failure().error_number != EISDIR) {
    return read_tracked(std::move(stream), settings, environment);
  }
  const auto directory = platform::Directory::open(path + "/.");  // `path` itself may be a symbolic link
  if (!directory) return directory.failure();
  ReadProgress progress(settings, environment);
  const auto open = [&](const std::string& name) {
    return progress.track(platform::open_stream(*directory, name));
  };
  return oci::read_layout(open, settings.max_unpacked, settings.detail);
}

Images read_images_from(const std::vector<std::string>& command, const ReadSettings& settings,
                        platform::Environment& environment) {
  return read_tracked(platform::program_stream(command), settings, environment);
}

bool is_engine_local(platform::Environment& environment) {
  const auto hosts =
      docker_lines({"context", "inspect", "--format", "{{.Endpoints.docker.Host}}"}, {}, environment);
  return hosts && hosts->size() == 1 && hosts->front().starts_with("unix://");
}

Result<std::vector<AuditedContainer>> running_containers(platform::Environment& environment) {
  std::vector<AuditedContainer> containers;
  const auto ids = docker_lines({"ps", "--quiet", "--no-trunc"}, {}, environment);
  if (!ids) return ids.failure();
  if (ids->empty()) return containers;
  const auto lines =
      docker_lines({"container", "inspect", "--format", "{{.Id}} {{.Name}} {{.Config.Image}} {{.Image}}"},
                   *ids, environment);
  if (!lines) return lines.failure();
  for (const auto& line : *lines) {
    const auto words = split(line, " ");
    if (words.size() != 4) {
      return Failure{fmt::format("unexpected output of `docker container inspect`: {}", line)};
    }
    containers.push_back({words[0], std::string(trim(words[1], "/")), words[2], words[3]});
  }
  std::ranges::sort(containers, {}, &AuditedContainer::name);
  return containers;
}

Result<std::vector<std::string>> engine_image_ids(platform::Environment& environment) {
  return docker_lines({"image", "ls", "--quiet", "--no-trunc"}, {}, environment);
}

Result<std::vector<EngineImage>> inspect_images(const std::vector<std::string>& names,
                                                platform::Environment& environment) {
  std::vector<EngineImage> images;
  if (names.empty()) return images;
  const auto lines =
      docker_lines({"image", "inspect", "--format",
                    "{{.Id}}{{range .RepoTags}} {{.}}{{end}}{{range .RepoDigests}} {{.}}{{end}}", "--"},
                   names, environment);
  if (!lines) return lines.failure();
  for (const auto& line : std::set(lines->begin(), lines->end())) {
    const auto words = split(line, " ");
    auto& image = images.emplace_back(EngineImage{words.front(), {}, {}});
    for (const auto& name : std::span(words).subspan(1)) {
      if (const auto at = name.find('@'); at == std::string::npos) {
        image.tags.push_back(name);
      } else {
        image.digests.push_back(name.substr(at + 1));
      }
    }
  }
  std::ranges::stable_sort(images, {}, &EngineImage::tags);
  return images;
}

}  // namespace herdc::tools
