#include "tools/deploy/checkout/builds.h"

#include <fmt/format.h>

#include <ranges>

#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/images.h"
#include "tools/deploy/executor/waits/wait.h"
#include "tools/lock/shared_builds.h"

namespace herdc::deploy {
namespace {

constexpr const char* lost_build_reason = "no reachable machine has it";

/// Returns the host that builds for an architecture, or "" for the local Docker engine.
Result<std::string> choose_builder(const Scope& scope, const std::string& architecture,
                                   const Names& preferred, Environment& environment) {
  std::vector<std::string> candidates;
  for (const auto& host : scope.cluster.hosts) {
    if (!host.is_retired && host.architecture == architecture && scope.hosts.contains(host.name)) {
      candidates.push_back(host.name);
    }
  }
  for (const auto& host : candidates) {
    if (preferred.contains(host)) return host;
  }

  const auto engine = environment.run({"docker", "version", "--format", "{{.Server.Arch}}"});
  const auto local = trim(engine.output, "\n");
  if (engine.exit_code != 0 || local == architecture) return std::string();  // the script explains a failure
  if (!candidates.empty()) return candidates.front();
  return Failure{
      fmt::format("the images for {0} cannot be built: the Docker engine is {1}, and no selected host is "
                  "{0}; set DOCKER_HOST to an engine for {0}, or select such a host",
                  architecture, local)};
}

Words build_options(const std::string& project, const Deployment& cluster, const BuildRequest& request) {
  Words options = {"--outdated", "--project=" + project};
  if (cluster.has_registry) options.emplace_back("--push");
  if (!request.network.empty()) options.push_back("--network=" + request.network);
  return options;
}

std::string key_of(const Deployment::Image& image) {
  return image::build_key(image.name, image.architecture);
}

/// Returns the images of the services in the scope.
std::vector<Deployment::Image> images_to_deploy(const Hosts& hosts) {
  std::map<std::string, Deployment::Image> images;
  for (const auto& host : hosts.scope.hosts) {
    for (const auto* service : hosts.scope.services_on(host)) {
      for (const auto& image : service->images) {
        if (image.architecture == hosts[host].architecture) images[key_of(image)] = image;
      }
    }
  }
  const auto values = std::views::values(images);
  return {values.begin(), values.end()};
}

}  // namespace

ImageBuilds::ImageBuilds(Checkout& checkout, pin::RegistryLogins& logins, std::function<Hosts()> hosts,
                         const EventSink& emit, Environment& environment)
    : checkout_(checkout), logins_(logins), hosts_(std::move(hosts)), emit_(emit), environment_(environment) {
  suppliers_.store = std::make_shared<ImageStore>();
  suppliers_.registry = [this](const Deployment::Image& image) {
    return logins_.export_command(image.reference, image.digest, image.architecture);
  };
}

bool ImageBuilds::check(const Status& status) const {
  if (!status) emit_(Event::error(status.failure().message));
  return status.ok();
}

// --- Signed builds ---

void ImageBuilds::open() {
  const auto hosts = hosts_();
  suppliers_.hosts = hosts.machines();
  locked_ = cluster().model.builds;
  if (const auto& signers = checkout_.settings().signers) {
    signed_.emplace(*signers, cluster().model.project_id);
    suppliers_.hosts = signed_->add_from(hosts);
  }
}

bool ImageBuilds::use_signed_builds() {
  if (!signed_) return true;
  const auto builds = signed_->select(cluster(), *locked_);
  for (const auto& key : signed_->take_rejected()) {
    emit_(Event::warning(fmt::format(
        "ignoring a build of {} on the hosts, because no key in {} has signed it", key, signers_file)));
  }
  return checkout_.use_builds(builds);
}

std::string ImageBuilds::signed_lines() {
  return signed_ ? signed_->lines_of(cluster().model.builds) : "";
}

// --- The builds in herd.lock ---

bool ImageBuilds::use_shared_builds() {
  if (signed_ || checkout_.outdated_images().empty()) return true;
  const auto& settings = checkout_.settings();
  auto reading = settings.images;
  reading.copies = suppliers_.store.get();
  pin::BuildReader reader(settings.output_directory, logins_, reading, environment_);
  Wait wait(emit_, "", "looking for the builds of other environments");
  auto shared = pin::find_shared_builds(cluster(), checkout_.compiled().compilation, reader);
  wait.set_activity("");
  for (const auto& note : shared.notes) emit_(Event::finding("note: " + note));
  shared.builds.insert(locked_->begin(), locked_->end());  // this replaces none
  return checkout_.write_builds(shared.builds);
}

bool ImageBuilds::keep_only_new_builds(Names keys) {
  if (signed_ || !locked_ || !checkout_.is_compiled()) return true;
  auto builds = *locked_;
  for (const auto id : cluster().graph.build_order | std::views::reverse) {  // each image before its parents
    const auto context = cluster().images.contexts.find(id);
    if (context == cluster().images.contexts.end()) continue;
    for (const auto& [architecture, build] : context->second.builds) {
      const auto key = image::build_key(cluster().model[id].name, architecture);
      if (!keys.contains(key)) continue;
      builds[key] = cluster().model.builds.at(key);
      for (const auto parent : context->second.parents) {
        keys.insert(image::build_key(cluster().model[parent].name, architecture));
      }
    }
  }
  return checkout_.write_builds(builds);
}

// --- The builds of an earlier version ---

std::vector<pin::OutdatedBuild> ImageBuilds::outdated_own_images() const {
  auto builds = checkout_.outdated_images();
  std::erase_if(builds, [&](const auto& build) {
    const auto& context = cluster().images.contexts.at(build.image);
    return cluster().model[build.image].library && !context.reads_checkout && context.secrets.empty();
  });
  return builds;
}

/// The source is the same as then, so only herdc can have changed a reference, as by a new parent from the
/// library.
bool ImageBuilds::keep_own_builds() {
  auto builds = cluster().model.builds;
  for (const auto& [id, architecture, key] : outdated_own_images()) {
    const auto build = builds.find(key);
    if (build == builds.end()) continue;
    gate_.trust_deployed(key, build->second);
    build->second.reference = cluster().images.contexts.at(id).reference;
  }
  return checkout_.use_builds(builds);
}

bool ImageBuilds::use_earlier_builds(const EarlierBuilds& earlier) {
  no_contexts_.emplace();
  if (!earlier.has_contexts) checkout_.ignore_contexts();
  if (!checkout_.find_outdated_images()) return false;

  auto locks = earlier.later_locks;
  if (earlier.has_contexts) {
    if (!use_signed_builds()) return false;
  } else if (signed_) {  // without the contexts, a signed build of other code could replace a recorded one
    locks.emplace(locks.begin())->builds[cluster().tree.name] = signed_->select(cluster(), {});
  }
  if (!checkout_.use_builds_from(locks) || (earlier.was_in_service && !keep_own_builds())) return false;

  const auto missing = keys_of(outdated_own_images());
  return missing.empty() ||
         check(Failure{fmt::format(
             "{} no up-to-date build of {}; undo the later commits with `git revert`, and deploy the result",
             signed_ ? "for that version, the hosts have"
                     : "herd.lock of that version and of the next ones has",
             enumerate(missing))});
}

// --- Lost images ---

Names ImageBuilds::find_lost(std::vector<Deployment::Image> images) const {
  std::erase_if(images, [](const auto& image) { return image.id.empty() || !image.digest.empty(); });
  if (images.empty()) return {};

  const auto hosts = hosts_();
  Names ids, on_hosts;
  for (const auto& image : images) ids.insert(image.id);
  const auto find = [&](const HostClient& host) { return host.find_images(ids); };
  for (auto& [host, answer] : on_each(hosts, suppliers_.hosts, find)) on_hosts.merge(answer.names);

  ImageArchives on_this_machine(checkout_.build_directory(), hosts, {.store = suppliers_.store});
  Names lost;
  for (const auto& image : images) {
    if (!on_hosts.contains(image.id) && !on_this_machine.unpack(image)) lost.insert(key_of(image));
  }
  return lost;
}

std::map<std::string, std::string> ImageBuilds::find_unusable_parents() {
  const auto parents = parents_of(checkout_.outdated_images());
  std::map<std::string, std::string> reasons;
  for (const auto& key : find_lost(parents)) reasons[key] = lost_build_reason;
  // The signature of the new build would vouch for the layers of its parent.
  for (const auto& key : parents | std::views::transform(key_of)) {
    if (!signed_->is_signed(key, cluster().model.builds.at(key))) reasons[key] = "its build is not signed";
  }
  return reasons;
}

bool ImageBuilds::forget_lost_builds() {
  if (!signed_) return true;
  auto deployed = images_to_deploy(hosts_());
  const auto outdated = keys_of(checkout_.outdated_images());
  std::erase_if(deployed, [&](const auto& image) { return std::ranges::count(outdated, key_of(image)) > 0; });

  // An image that no service runs is on no host. It is needed only to build another one.
  auto lost = find_unusable_parents();
  for (const auto& key : find_lost(deployed)) lost[key] = lost_build_reason;
  while (!lost.empty()) {  // each image that becomes outdated needs its own parents
    auto builds = cluster().model.builds;
    for (const auto& [key, reason] : lost) {
      emit_(Event::finding(fmt::format("note: {} is built again, because {}", key, reason)));
      builds.erase(key);
    }
    if (!checkout_.use_builds(builds)) return false;
    lost = find_unusable_parents();
  }
  return true;
}

// --- Building ---

std::vector<Deployment::Image> ImageBuilds::parents_of(const std::vector<pin::OutdatedBuild>& builds) const {
  const auto& contexts = cluster().images.contexts;
  std::vector<Deployment::Image> parents;
  for (const auto& build : builds) {
    for (const auto id : contexts.at(build.image).parents) {
      if (!contexts.at(id).is_recorded(build.architecture)) continue;
      parents.push_back(
          backend::describe_image(cluster().model[id].name, contexts.at(id), build.architecture));
    }
  }
  return parents;
}

bool ImageBuilds::admit_parents(const std::vector<pin::OutdatedBuild>& builds, const Hosts& hosts) {
  NewImages parents;
  for (const auto& build : builds) {
    for (const auto& parent : parents_of({build})) {
      auto& entry = parents[key_of(parent)];
      entry.image = parent;
      entry.users.insert("the build of " + build.key);
    }
  }
  ImageArchives archives(checkout_.build_directory(), hosts, suppliers_);
  return gate_.admit(parents, archives);
}

bool ImageBuilds::build_for(const std::string& architecture, const BuildRequest& request) {
  auto builds = checkout_.outdated_images();
  std::erase_if(builds, [&](const auto& build) { return build.architecture != architecture; });
  if (builds.empty()) return true;

  const auto hosts = hosts_();
  const auto choose = [&] {
    const Wait wait(emit_, "", "waiting for the Docker engine of this machine");
    return choose_builder(hosts.scope, architecture, request.build_hosts, environment_);
  };
  auto host = choose();
  const bool is_local = host && host->empty();
  const auto parents = parents_of(builds);
  const bool needs_others = !is_local || !parents.empty();  // a parent may be on a host or in the registry
  if (needs_others && !request.connect()) return false;
  if (!is_local) host = choose();  // among the hosts that have answered
  if (!host) return check(host.failure());
  const auto title = fmt::format("Build {}{} ({})", count_noun(builds.size(), "image"),
                                 host->empty() ? "" : " on " + *host, join(keys_of(builds), ", "));
  if (!host->empty() && !request.ask(title + ", and install Docker there if it is missing?")) {
    return false;
  }

  if (!admit_parents(builds, hosts)) return false;

  const std::function<bool()> begin = [&] {
    if (!request.connect()) return false;
    emit_(Event::phase(title));
    return true;
  };
  if (needs_others && !begin()) return false;
  const auto project = no_contexts_ ? no_contexts_->path() : checkout_.project().root;
  const ImageBuild build{.directory = checkout_.build_directory(),
                         .options = build_options(project, hosts.scope.cluster, request),
                         .secrets = request.secrets,
                         .host = *host,
                         .parents = parents,
                         .suppliers = suppliers_,
                         .permit = needs_others ? nullptr : begin};
  return build_images(cluster(), &hosts, build, emit_);
}

bool ImageBuilds::build_outdated(const BuildRequest& request) {
  const auto keys = keys_of(checkout_.outdated_images());
  if (keys.empty()) return true;
  // The key is tested first, because the builds may take minutes.
  if (const auto chosen = signed_ ? signed_->choose_key(request.signing_key, request.identities) : success();
      !chosen) {
    return check(Failure{
        fmt::format("cannot sign a new build of {}: {}\nDeploy the commit through CI, or list your key "
                    "in {} and pass `--signing-key FILE`.",
                    enumerate(keys), chosen.failure().message, signers_file)});
  }

  for (const std::string architecture : topology::all_architectures) {
    if (!build_for(architecture, request)) return false;
  }
  const bool are_pulled = hosts_().scope.cluster.has_registry;
  if (!checkout_.record_builds(logins_, are_pulled ? nullptr : suppliers_.store.get())) return false;
  for (const auto& key : keys) gate_.trust_push(cluster().model.builds.at(key));
  if (!signed_) return true;

  for (const auto& key : keys) {
    const Wait wait(emit_, "", "waiting for ssh-keygen to sign the build of " + key);
    if (!check(signed_->sign(key, cluster().model.builds.at(key)))) return false;
  }
  return use_signed_builds();  // as the next deployment will, so that it finds nothing to change
}

}  // namespace herdc::deploy
