#include "tools/lock/pin_images.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <ostream>
#include <set>

#include "compiler/formats/oci/history.h"
#include "compiler/formats/oci/manifests.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::pin {
namespace {

using image::ThirdPartyImage;
using Uses = std::vector<const ThirdPartyImage*>;

constexpr std::size_t max_recorded_command = 200;
constexpr const char* missing_skopeo =
    "`skopeo` is required to query registries; install it with `apt-get install skopeo`";

/// The way to the registries.
struct Registries {
  RegistryLogins& logins;
  Environment& environment;
};

/// Returns whether a message has one of the codes with which a registry refuses a client.
bool is_refusal(std::string_view message) {
  return message.find("unauthorized") != std::string_view::npos ||
         message.find("denied:") != std::string_view::npos ||
         message.find("authentication required") != std::string_view::npos;
}

/// Runs `skopeo COMMAND docker://REFERENCE`.
Result<std::string> run_skopeo(std::vector<std::string> command, const std::string& reference,
                               const Registries& registries) {
  const auto login = registries.logins.skopeo_options(reference);
  command.insert(command.end(), login.begin(), login.end());
  command.push_back("docker://" + reference);
  auto answer = registries.environment.run(command);
  if (answer.exit_code == 127) return Failure{missing_skopeo};
  if (answer.exit_code == 0) return std::move(answer.output);
  auto message = skopeo_message(answer.errors);
  if (login.empty() && is_refusal(message)) {
    message +=
        "; if the image is private, give the cluster a `login` for its registry: skopeo cannot read the "
        "`credsStore` of `docker login`";
  }
  return Failure{message};
}

/// Resolves a tag to its digest, which for a multi-platform image is that of the index. Hashes the raw
/// manifest, so the result does not depend on how skopeo selects a platform.
Result<std::string> resolve_tag(const std::string& reference, const Registries& registries) {
  const auto manifest = run_skopeo({"skopeo", "inspect", "--raw"}, reference, registries);
  if (!manifest) return manifest.failure();
  return "sha256:" + sha256(*manifest);
}

/// Fetches the configuration of `reference` for `platform`, which has the form OS/ARCHITECTURE[/VARIANT].
/// skopeo verifies the chain of digests from the index to the configuration.
Result<std::string> fetch_config(const std::string& reference, const std::string& platform,
                                 const Registries& registries) {
  constexpr std::array flags = {"--override-os=", "--override-arch=", "--override-variant="};
  std::vector<std::string> command{"skopeo"};
  const auto parts = split(platform, "/");
  for (std::size_t i = 0; i < std::min(parts.size(), flags.size()); ++i) {
    command.push_back(flags[i] + parts[i]);
  }
  command.insert(command.end(), {"inspect", "--config", "--raw"});
  return run_skopeo(command, reference, registries);
}

model::Inspection unknown_because(std::string evidence) {
  model::Inspection found;
  found.verdict = oci::verdict_name(oci::Verdict::unknown);
  found.evidence = std::move(evidence);
  found.settings.emplace();  // another inspection would find none either
  return found;
}

model::Inspection unavailable_because(std::string evidence) {
  auto found = unknown_because(std::move(evidence));
  found.is_available = false;
  return found;
}

Result<model::Inspection> inspect(const ThirdPartyImage& use, const std::string& reference,
                                  const Registries& registries) {
  const auto text = fetch_config(reference, use.platform, registries);
  if (!text && text.failure().message.find("no image found in") != std::string::npos) {
    return unavailable_because("it has no image for this platform");
  }
  if (!text) return text.failure();
  if (text->empty()) return unknown_because("its manifest has no configuration");  // Docker's schema 1
  // A configuration that cannot be read may be hiding its history, so it does not count as `unknown`.
  const auto config = oci::parse_config(*text);
  if (!config) return Failure{"invalid image configuration: " + config.failure().message};
  // For a tag without an index, skopeo ignores the platform.
  if (!config->architecture.empty() &&
      config->architecture != topology::platform_architecture(use.platform)) {
    return unavailable_because(fmt::format("it exists only for {:.20}", printable(config->architecture)));
  }
  const auto result = oci::classify(*config, use.name.repository);
  model::Inspection found;
  found.verdict = oci::verdict_name(result.verdict);
  found.id = "sha256:" + sha256(*text);
  found.layers = config->diff_ids;
  found.on_build = config->on_build;
  found.settings = {config->volumes, config->user, config->health_test};
  if (!std::ranges::all_of(found.layers, sema::is_digest)) {
    return Failure{"invalid image configuration: a layer has no SHA-256 digest"};
  }
  if (result.verdict == oci::Verdict::dockerfile) return found;
  found.evidence = result.evidence;
  found.layer = config->diff_ids.empty() ? 0 : static_cast<std::int64_t>(result.layer) + 1;
  found.created_by = utf8::shortened(printable(result.created_by), max_recorded_command);
  return found;
}

std::string recorded_digest(const dockerfile::ImageName& name, const sema::Lock& lock) {
  const auto known = lock.bases.find(name.text());
  return !name.digest.empty() ? name.digest : known == lock.bases.end() ? "" : known->second;
}

class ImagePinner {
 public:
  ImagePinner(RegistryLogins& logins, const Settings& settings, sema::Lock& lock, Environment& environment)
      : settings_(settings), lock_(lock), environment_(environment), registries_{logins, environment} {}

  /// Pins one reference for all its `uses`. Returns false after a failure that leaves work undone.
  bool pin(const Uses& uses, std::string_view progress) {
    const auto& name = uses.front()->name;
    const auto before = recorded_digest(name, lock_);
    const bool resolves = name.digest.empty() && (before.empty() || wants_update(name));
    if (!resolves && missing_verdicts(uses, before).empty()) return true;
    if (environment_.terminal && !settings_.quiet) {
      environment_.err << fmt::format("{} querying {}\n", progress, name.text());
    }
    const auto digest = resolves ? resolve_tag(name.text(), registries_) : Result<std::string>(before);
    if (!digest) {
      report("cannot resolve", name, digest.failure());
      return false;
    }
    if (const auto added = add_verdicts(uses, *digest); !added) {
      // The image can be used with what herd.lock already has, so `herdc lock` still works offline.
      const bool is_usable = !resolves && std::ranges::all_of(uses, &ThirdPartyImage::is_pinned);
      report(is_usable ? "warning: cannot read the history of" : "cannot read the history of", name,
             added.failure());
      return is_usable;
    }
    if (name.digest.empty()) lock_.bases[name.text()] = *digest;
    if (!settings_.quiet) show(name, before, *digest, resolves);
    return true;
  }

  const UnreachableRegistries& unreachable() const { return unreachable_; }

 private:
  void report(std::string_view problem, const dockerfile::ImageName& name, const Failure& failure) {
    if (unreachable_.add(name, failure)) return;
    environment_.err << printable(fmt::format("herdc: {} `{}`: {}", problem, name.text(), failure.message))
                     << "\n";
  }

  bool wants_update(const dockerfile::ImageName& name) const {
    return settings_.update || std::ranges::any_of(settings_.refresh, [&](const std::string& written) {
             return names_image(written, name);
           });
  }

  /// Returns one use for each platform that has no verdict or no settings.
  std::map<std::string, const ThirdPartyImage*> missing_verdicts(const Uses& uses,
                                                                 const std::string& digest) const {
    const auto known = lock_.verdicts.find(uses.front()->name.repository + "@" + digest);
    std::map<std::string, const ThirdPartyImage*> missing;
    for (const auto* use : uses) {
      if (known == lock_.verdicts.end() || !known->second.contains(use->platform) ||
          !known->second.at(use->platform).settings) {
        missing[use->platform] = use;
      }
    }
    return missing;
  }

  Status add_verdicts(const Uses& uses, const std::string& digest) {
    const auto reference = uses.front()->name.repository + "@" + digest;
    std::map<std::string, model::Inspection> added;
    for (const auto& [platform, use] : missing_verdicts(uses, digest)) {
      auto found = inspect(*use, reference, registries_);
      if (!found) return found.failure();
      added[platform] = std::move(*found);
    }
    for (auto& [platform, found] : added) lock_.verdicts[reference][platform] = std::move(found);
    return success();
  }

  void show(const dockerfile::ImageName& name, const std::string& before, const std::string& digest,
            bool resolved) {
    std::vector<std::string> verdicts;
    for (const auto& [platform, found] : lock_.verdicts[name.repository + "@" + digest]) {
      verdicts.push_back(fmt::format("{}: {}", platform, found.verdict));
    }
    const auto reference = name.digest.empty() ? name.text() + " " + digest : name.text();
    if (before.empty()) {
      environment_.out << "pinned " << reference;
    } else if (before != digest) {
      environment_.out << fmt::format("updated {} {} -> {}", name.text(), before, digest);
    } else {
      environment_.out << (resolved ? "unchanged " : "inspected ") << reference;
    }
    environment_.out << fmt::format(" ({})\n", printable(join(verdicts, ", ")));
  }

  const Settings& settings_;
  sema::Lock& lock_;
  Environment& environment_;
  const Registries registries_;
  UnreachableRegistries unreachable_;
};

}  // namespace

std::string skopeo_message(std::string_view log) {
  constexpr std::string_view label = "msg=";
  const auto at = log.rfind(label);
  const auto line = at == std::string_view::npos ? log : log.substr(at + label.size());
  const auto text = json::parse(line);
  return replace_all(trim(text && text->text() != nullptr ? *text->text() : line, "\n"), "\n", " ");
}

bool names_image(const std::string& written, const dockerfile::ImageName& name) {
  if (written == name.text()) return true;
  // A name without a tag is that of a declared image or of a package.
  const auto parsed = dockerfile::parse_image_name(written);
  return parsed && written.ends_with(":" + name.tag) && parsed->text() == name.text();
}

Result<std::string> resolve_image(const dockerfile::ImageName& name, RegistryLogins& logins,
                                  Environment& environment) {
  return resolve_tag(name.text(), {logins, environment});
}

Result<TagState> query_tag(const dockerfile::ImageName& name, RegistryLogins& logins,
                           Environment& environment) {
  const Registries registries{logins, environment};
  const auto digest = resolve_tag(name.text(), registries);
  const auto listing = digest ? run_skopeo({"skopeo", "list-tags"}, name.repository, registries) : digest;
  if (!listing) return listing.failure();
  const auto document = json::parse(*listing);
  if (!document) return document.failure();
  return TagState{*digest, document->texts_at("Tags")};
}

Status verify_pushed_build(const model::Build& build, RegistryLogins& logins, Environment& environment) {
  const auto repository = build.reference.substr(0, build.reference.rfind(':'));
  const auto ids = oci::resolve_image_ids(build.digest, [&](const std::string& digest) {
    return run_skopeo({"skopeo", "inspect", "--raw"}, repository + "@" + digest, {logins, environment});
  });
  if (!ids) {
    return Failure{
        fmt::format("its digest cannot be verified in the registry: {}", trim(ids.failure().message, "\n"))};
  }
  if (*ids == std::set{build.id}) return success();
  return Failure{
      fmt::format("its digest {:.19} names another image than its ID {:.19}", build.digest, build.id)};
}

bool UnreachableRegistries::add(const dockerfile::ImageName& name, const Failure& failure) {
  // The first request to a registry is a ping. Source: containers/image 5.23, docker/docker_client.go.
  const auto ping = failure.message.rfind("pinging container registry");
  if (ping == std::string::npos && failure.message != missing_skopeo) return false;
  auto& registry = registries_[split(name.repository, "/").front()];
  registry.reason = trim(failure.message.substr(ping == std::string::npos ? 0 : ping));
  registry.images.push_back(name.text());
  return true;
}

void UnreachableRegistries::print(Environment& environment) const {
  if (registries_.empty()) return;
  for (const auto& [host, registry] : registries_) {
    environment.err << printable(fmt::format("herdc: cannot reach {}: {}", host, registry.reason)) << "\n";
    for (const auto& image : registry.images) {
      environment.err << "  not queried: " << printable(image) << "\n";
    }
  }
  environment.err << "`herdc build`, `check`, `plan` and `test` work offline. They need a pin only for a "
                     "third-party image of your own, unless you suppress HERD7001.\n"
                     "Images that are already pinned can be deployed. A deployment skips the others.\n";
}

bool pin_images(const std::vector<ThirdPartyImage>& images, RegistryLogins& logins, const Settings& settings,
                sema::Lock& lock, Environment& environment) {
  std::map<std::string, Uses> references;
  for (const auto& use : images) references[use.name.text()].push_back(&use);
  ImagePinner pinner(logins, settings, lock, environment);
  bool complete = true;
  std::size_t count = 0;
  for (const auto& [reference, uses] : references) {
    complete &= pinner.pin(uses, fmt::format("[{}/{}]", ++count, references.size()));
  }
  pinner.unreachable().print(environment);
  return complete;
}

void prune_pins(const std::vector<ThirdPartyImage>& images, const Settings& settings, sema::Lock& lock,
                Environment& environment) {
  std::set<std::string> used;
  for (const auto& use : images) {
    used.insert({use.name.text(), use.name.repository + "@" + recorded_digest(use.name, lock)});
  }
  const auto is_unused = [&](const auto& entry) { return !used.contains(entry.first); };
  for (const auto& entry : lock.bases) {
    if (is_unused(entry) && !settings.quiet) {
      environment.out << fmt::format("removed {} (no longer used)\n", printable(entry.first));
    }
  }
  std::erase_if(lock.bases, is_unused);
  std::erase_if(lock.verdicts, is_unused);
  const auto has_default_tag = [&](const auto& use) { return use.name.tag == lock.debian_tag; };
  const bool would_imply_a_tag = lock.bases.contains(sema::unrecorded_debian_base);
  if (std::ranges::none_of(images, has_default_tag) && !would_imply_a_tag) lock.debian_tag.clear();
}

}  // namespace herdc::pin
