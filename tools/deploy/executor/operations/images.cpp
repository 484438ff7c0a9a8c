// The operations of `HostClient` for images.

#include <ostream>

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/operations/arguments.h"
#include "tools/deploy/executor/waits/operation_wait.h"

namespace herdc::deploy {
namespace {

constexpr platform::ProgramLimits limits_for_images{.output_bytes = std::size_t{32} << 30};

}  // namespace

PullAnswer HostClient::pull(const DeliverImages& delivery) const {
  Words words;
  Names secrets;
  for (const auto* service : delivery.services) {
    const bool awaits_data = delivery.awaiting_data.contains(service->name);
    words.push_back(service->name);
    if (delivery.references_by_service.contains(service->name)) {
      for (const auto& reference : delivery.references_by_service.at(service->name)) {
        words.push_back("--image=" + reference);
      }
    }
    words = concat({words, hosts_.service_options(service->name, name()),
                    awaits_data ? hosts_.moving_options(name()) : Words{}});
    secrets.insert(service->secrets.begin(), service->secrets.end());
  }
  const auto answer = in_release("pull", words, hosts_.secret_files(name(), secrets));
  PullAnswer pulled{answer};
  for (const auto* image : answer.report.all<ImageReport>()) pulled.missing[image->resource] = image->summary;
  return pulled;
}

LayersAnswer HostClient::count_layers(const Words& layers) const {
  const auto answer = read({concat({{"count_layers"}, layers})});
  return {answer, std::min<std::size_t>(parse_integer(trim(answer.text, "\n")).value_or(0), layers.size())};
}

Answer HostClient::begin_build() const {
  return call(Duration::change, {{"begin_build"}});
}

Answer HostClient::end_build() const {
  return call(Duration::change, {{"end_build"}});
}

Answer HostClient::load_image(ByteStream archive) const {
  return call(Duration::change, {.words = {"load", hosts_.release(name())}, .input = std::move(archive)});
}

NamesAnswer HostClient::find_images(const Names& ids) const {
  return names_answer(read({concat({{"find_images"}, {ids.begin(), ids.end()}})}), ids);
}

Answer HostClient::save_image(const std::string& id, std::ostream& base64) const {
  Wait wait(hosts_.settings.on_wait, name(), "downloading an image from the host");
  std::uint64_t received = 0;
  std::string log;
  const auto on_line = [&](bool is_stderr, std::string_view line) {
    if (is_stderr) {
      log = line;
    } else {
      base64 << line << '\n';
      received += line.size();
      wait.set_bytes(received);
    }
  };
  const remote::Command command{.words = {"save_image", id}, .on_line = on_line, .limits = limits_for_images};
  const auto result = hosts_.run(name(), limited(Duration::change, command));
  return result ? Answer{result->exit_code, log} : Answer::lost(result.failure());
}

Answer HostClient::remove_old_images() const {
  return in_release("collect_images", {});
}

}  // namespace herdc::deploy
