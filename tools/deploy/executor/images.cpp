#include "tools/deploy/executor/images.h"

#include <fmt/format.h>
#include <herdc/embedded_tunnel_script.h>

#include <deque>
#include <filesystem>
#include <ranges>

#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/streams.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/waits/build_wait.h"

namespace herdc::deploy {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t shown_log_lines = 60;
constexpr int status_rejected = 1, status_not_sent = 2;  ///< the outcomes of sending an archive
constexpr const char* bundle_directory = "/images/bundle";

/// Copies the files that runtime/images/built.sh writes, if they exist.
Status copy_builds(const std::string& from, const std::string& to) {
  for (const auto* name : {"images/.gitignore", "images/built.json"}) {
    const auto text = platform::read_file(join_path(from, name));
    if (!text) continue;
    if (auto made = platform::make_parents({to, name}); !made) return made;
    if (auto written = platform::replace_file({to, name}, *text); !written) return written;
  }
  return success();
}

Status write_build_directory(const artifact::Tree& tree, const std::string& directory,
                             const std::string& copy) {
  for (const auto& [path, file] : tree.artifacts) {
    if (!path.starts_with("images/") && !path.starts_with("runtime/") && path != backend::project_settings) {
      continue;
    }
    if (auto written = write_file(join_path(copy, path), {file.bytes, file.executable}); !written) {
      return written;
    }
  }
  // The modes end up in the images, so they must not depend on the umask.
  for (const auto& entry : fs::recursive_directory_iterator(copy)) {
    if (entry.is_directory()) fs::permissions(entry, fs::perms(0755));
  }
  fs::create_symlink(fs::absolute(directory + bundle_directory), copy + bundle_directory);
  return copy_builds(directory, copy);
}

/// Writes the secrets to `in_memory` and a program to `copy`, and returns the variables that refer to them.
Result<Words> write_build_environment(const Hosts* hosts, const ImageBuild& build,
                                      const std::string& in_memory, const std::string& copy) {
  remote::Files files;
  for (const auto& [name, value] : build.secrets) files[join_path(in_memory, name)] = {value};
  Words variables = {"HERD_CALLER=herdc", "HERD_SECRETS=" + in_memory};
  variables.push_back(std::string("HERD_AWAIT_PERMISSION=") + (build.permit ? "yes" : ""));
  if (!build.host.empty()) {
    // For such a DOCKER_HOST, the client starts the first `ssh` on its PATH and talks to the engine through
    // it. The directory in memory may not allow programs.
    const auto tunnel = in_memory + "/.tunnel";
    files[tunnel] = {hosts->engine_tunnel(build.host)};
    files[copy + "/bin/ssh"] = {std::string(embedded::tunnel_script.front().bytes), true};
    const char* path = std::getenv("PATH");
    variables.insert(variables.end(),
                     {fmt::format("PATH={}/bin:{}", copy, path ? path : "/usr/bin:/bin"),
                      "DOCKER_HOST=ssh://" + build.host, "DOCKER_CONTEXT=", "HERD_TUNNEL=" + tunnel});
  }
  for (const auto& [path, file] : files) {
    if (auto written = write_file(path, file); !written) return written.failure();
  }
  return variables;
}

/// Returns the variable that saves the script from hashing the contexts again. It still verifies each copy
/// that it passes to a builder; see runtime/images/checkout.sh.
std::string checkout_digests_variable(const pipeline::Cluster& cluster) {
  Words entries;
  for (const auto& [id, context] : cluster.images.contexts) {
    if (context.source != nullptr) entries.push_back(cluster.model[id].name + "=" + context.checkout_digest);
  }
  return "HERD_CHECKOUT_DIGESTS=" + join(entries, " ");
}

Status install_docker(const Hosts& hosts, const std::string& host) {
  if (hosts.scope.take_over.contains(host)) return success();  // it has run containers, but is not ours yet
  const auto answer = HostClient(hosts, host).install_docker();
  if (answer.ok() || answer.is_waiting()) {
    return success();  // the deployment lists the manual steps
  }
  return Failure{fmt::format("cannot install Docker on {}: {}", host, answer.reason())};
}

Status begin_build(const Hosts& hosts, const std::string& host) {
  const auto answer = HostClient(hosts, host).begin_build();
  if (answer.ok()) return success();
  return Failure{fmt::format("cannot build on {}: {}", host, answer.reason())};
}

Status end_build(const Hosts& hosts, const std::string& host) {
  const auto answer = HostClient(hosts, host).end_build();
  if (answer.ok()) return success();
  return Failure{fmt::format("cannot write the images to the disk of {}: {}", host, answer.reason())};
}

/// Loads the parents that the script would not find. `variables` select the engine.
Status provide_parents(const Hosts& hosts, const ImageBuild& build, const Words& variables,
                       const EventSink& emit) {
  const auto docker = [&](const Words& arguments) {
    return platform::run({concat({{"env"}, variables, {"docker"}, arguments})});
  };
  ImageArchives archives(build.directory, hosts, build.suppliers);
  for (const auto& parent : build.parents) {
    const bool can_pull = !parent.digest.empty();
    if (can_pull || docker({"image", "inspect", parent.id}).exit_code == 0) continue;
    emit(Event::progress("fetch").about(parent.name));
    const auto layers = archives.unpack(parent);
    const auto archive = layers ? archives.archive(parent, 0) : layers.failure();
    if (!archive) return archive.failure();
    const Wait wait(emit, build.host, "loading image " + parent.name);
    if (const auto loaded = docker({"load", "--quiet", "--input", *archive}); loaded.exit_code != 0) {
      return Failure{fmt::format("cannot load image {}: {}", parent.name, loaded.errors)};
    }
  }
  return success();
}

/// Returns the images that herdc builds for services on a host, by reference. The host's report only selects
/// among these, so that it cannot request any other image.
std::map<std::string, Deployment::Image> own_images(const std::vector<const Deployment::Service*>& services,
                                                    const Deployment::Host& host) {
  std::map<std::string, Deployment::Image> own;
  for (const auto* service : services) {
    for (const auto& image : service->images) {
      if (image.architecture == host.architecture) own[image.reference] = image;
    }
  }
  return own;
}

/// The answer of `ImageBuild::permit`, which is asked when it is first needed.
class Permission {
 public:
  explicit Permission(const ImageBuild& build) : permit_(build.permit) {}

  bool is_granted() {
    if (!is_granted_) is_granted_ = !permit_ || permit_();
    return *is_granted_;
  }

  /// Returns the input of the script, which is read as soon as that has started.
  ByteStream as_input() {
    return [this, is_first = true]() mutable -> Result<std::string_view> {
      return std::string_view(std::exchange(is_first, false) && permit_ && is_granted() ? "\n" : "");
    };
  }

 private:
  const std::function<bool()>& permit_;
  std::optional<bool> is_granted_;
};

/// Sends one image to a host.
class ImageSender {
 public:
  ImageSender(const HostClient& host, ImageArchives& archives, const EventSink& emit)
      : host_(host), archives_(archives), emit_(emit) {}

  /// Unless `is_complete`, omits the layers that the host reports to have.
  Answer send(const Deployment::Image& image, bool is_complete) const {
    show_progress("exporting " + image.name);
    const auto layers = archives_.unpack(image);
    if (!layers) return {status_not_sent, layers.failure().message};
    const auto omitted = is_complete ? 0 : host_.count_layers(*layers).count;
    const auto path = archives_.archive(image, omitted);
    const auto archive = path ? platform::open_stream(*path) : path.failure();
    if (!archive) return {status_not_sent, archive.failure().message};

    const auto size = std::max<std::uint64_t>(1, fs::file_size(*path));
    const auto message = fmt::format("sending {}, {} of {}, {}", image.name, layers->size() - omitted,
                                     count_noun(layers->size(), "layer"), format_size(size));
    Wait wait(emit_, host_.name(), "sending image " + image.name);
    const auto counted = wait.counting(*archive, size);
    const auto input = [&] {
      const auto chunk = counted();
      if (chunk && chunk->empty()) wait.set_activity("waiting until Docker has loaded image " + image.name);
      return chunk;
    };
    show_progress(message);
    return host_.load_image(input);
  }

 private:
  void show_progress(std::string message) const {
    emit_(Event::progress(std::move(message)).on(host_.name()).about("images"));
  }

  const HostClient& host_;
  ImageArchives& archives_;
  const EventSink& emit_;
};

}  // namespace

Status write_file(const std::string& path, const remote::File& file) {
  fs::create_directories(parent_path(path));
  auto written = platform::replace_cache_file(path, file.bytes);
  if (written) fs::permissions(path, fs::perms(file.is_executable ? 0755 : 0644));
  return written;
}

bool build_images(const pipeline::Cluster& cluster, const Hosts* hosts, const ImageBuild& build,
                  const EventSink& emit) {
  const platform::TemporaryDirectory copy, environment(platform::memory_directory());
  std::string image;  // the one that is being built
  std::deque<std::string> log;
  std::optional<BuildWait> wait;
  Permission permission(build);
  const auto on_line = [&](bool is_stderr, std::string_view line) {
    if (!permission.is_granted()) return;
    if (const auto report = is_stderr ? Failure{} : json::parse(line)) {
      image = report->text_at("resource");
      const auto action = report->text_at("action");
      const auto size = format_size(parse_integer(report->text_at("bytes")).value_or(0));
      emit((action == "done" ? Event::done("ready", {size}) : Event::progress(action)).about(image));
      wait->begin_step(image, action);
      return;
    }
    emit(Event::log(std::string(line)).about(image));
    wait->read_log(line);
    log.emplace_back(line);
    if (log.size() > shown_log_lines) log.pop_front();
  };

  auto status = write_build_directory(cluster.tree, build.directory, copy.path());
  if (status && !build.host.empty()) status = install_docker(*hosts, build.host);
  if (status && !build.host.empty()) status = begin_build(*hosts, build.host);
  const bool has_begun_on_host = status && !build.host.empty();
  const auto variables =
      status ? write_build_environment(hosts, build, environment.path(), copy.path()) : status.failure();
  if (!variables) status = variables.failure();
  if (status && !build.parents.empty()) status = provide_parents(*hosts, build, *variables, emit);
  if (status) {
    wait.emplace(emit, build.host, build.directory + bundle_directory);
    const auto result = platform::run(
        {.words = concat({{"env"},
                          *variables,
                          {checkout_digests_variable(cluster)},
                          {"bash", copy.path() + "/images/build.sh", "--json"},
                          build.options,
                          build.host.empty() ? Words{} : Words{"--builder=docker", "--bundle"}}),
         .input = {permission.as_input()},
         .on_line = on_line});
    wait.reset();
    if (!permission.is_granted()) return false;
    // This follows a failure too, so that the finished images are reused.
    status = copy_builds(copy.path(), build.directory);
    if (result.exit_code == platform::interrupted_status) {
      // Otherwise, the host would take its next reboot for a power failure during this build.
      const int interrupts = platform::InterruptCounter::count();
      if (has_begun_on_host) HostClient(*hosts, build.host).tolerating(interrupts).end_build();
      return false;
    }
    if (result.exit_code != 0) {
      status = Failure{"the images were not built; --verbose shows the whole log\n" + result.errors};
    }
  }
  if (has_begun_on_host) {
    if (auto ended = end_build(*hosts, build.host); status) status = std::move(ended);
  }
  if (!status) emit(Event::error(status.failure().message, {log.begin(), log.end()}));
  return status.ok();
}

bool require_sendable_images(const Plan& plan, const Hosts& hosts, ImageArchives& archives,
                             const EventSink& emit) {
  if (hosts.scope.cluster.has_registry) return true;
  for (const auto& step : plan.stages | std::views::join) {
    const auto* delivery = step.as<DeliverImages>();
    if (delivery == nullptr) continue;
    for (const auto& [reference, image] : own_images(delivery->services, hosts[step.host])) {
      if (!delivery->references.contains(reference)) continue;
      if (const auto layers = archives.unpack(image); !layers) {
        emit(Event::error(layers.failure().message).on(step.host));
        return false;
      }
    }
  }
  return true;
}

Answer deliver_images(const Hosts& hosts, const std::string& host, const DeliverImages& delivery,
                      ImageArchives& archives, const EventSink& emit) {
  const auto own = own_images(delivery.services, hosts[host]);
  const auto announce = [&](const std::string& name, const std::string& reason) {
    emit(Event::warning({host, "sending " + name + reason}).on(host));
  };

  const HostClient client(hosts, host);
  const ImageSender sender(client, archives, emit);
  // Without a registry, a pull of the project's images would only repeat the probe's report.
  PullAnswer pulled;
  for (const auto& reference : delivery.references) {
    if (own.contains(reference) && !hosts.scope.cluster.has_registry) pulled.missing.try_emplace(reference);
  }
  if (pulled.missing.empty()) pulled = client.pull(delivery);
  // The first pass omits the layers that the host has. The second sends the rejected images in full,
  // because the containerd image store cannot reuse a layer that it has in another compression.
  for (const bool is_complete : {false, true}) {
    bool has_sent = false;
    for (const auto& [reference, image] : own) {
      const auto missing = pulled.missing.find(reference);
      if (missing == pulled.missing.end()) continue;
      if (is_complete) {
        announce(image.name, " again with all layers, because the host could not reuse its own");
      } else if (hosts.scope.cluster.has_registry) {
        announce(image.name, " over SSH, because the host cannot pull it: " + missing->second);
      }
      if (auto loaded = sender.send(image, is_complete);
          !loaded.ok() && (is_complete || loaded.status != status_rejected)) {
        return loaded;
      }
      has_sent = true;
    }
    if (has_sent) pulled = client.pull(delivery);
  }
  return pulled;
}

}  // namespace herdc::deploy
