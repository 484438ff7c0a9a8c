#include "tools/lock/pin_packages.h"

#include <fmt/format.h>
#include <herdc/embedded_index_script.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ostream>
#include <set>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/subprocess.h"

namespace herdc::pin {
namespace {

using IndexEntry = std::map<std::string, std::string>;

/// A package in a Debian repository; see `apt_package` in the schema.
struct PackageQuery {
  std::string repository;  ///< With a final slash.
  std::string suite;
  std::vector<std::string> components;
  std::string name;
  std::optional<std::string> version;
  std::optional<std::string> key = {};  ///< The contents of the key file; if absent, nothing is verified.
  std::string architecture = topology::default_architecture;
};

/// Runs scripts/fetch_index.sh for `url`, and returns its output.
Result<std::string> download(const std::string& url, std::vector<std::string> arguments,
                             Environment& environment) {
  const std::string script(embedded::index_script.front().bytes);
  arguments.insert(arguments.begin(), {"bash", "-c", script, "herdc", url});
  auto answer = environment.run(arguments);
  if (answer.exit_code == 127) return Failure{"`curl` is required; install it with `apt-get install curl`"};
  if (answer.exit_code != 0) {
    return Failure{fmt::format("{}: {}", url, answer.errors.substr(0, answer.errors.find('\n')))};
  }
  return std::move(answer.output);
}

/// Downloads the index `path` of the suite at the URL `suite`. Verifies the signature of the suite's Release
/// file with `key`, and the index against the checksum in that file. Source: apt-secure(8).
Result<std::string> fetch_signed_index(const std::string& suite, const std::string& path,
                                       const std::string& key, Environment& environment) {
  const platform::TemporaryDirectory directory;
  if (const auto written = platform::replace_cache_file(directory.path() + "/key", key); !written) {
    return written.failure();
  }
  return download(suite, {path, directory.path()}, environment);
}

/// Parses the single-line fields of the entries of the package `name` in an index. Source: deb822(5).
std::vector<IndexEntry> parse_package_index(const std::string& text, const std::string& name) {
  std::vector<IndexEntry> entries;
  for (const auto& paragraph : split(text, "\n\n")) {
    if (paragraph.find(name) == std::string::npos) continue;  // Debian's index has 60,000 entries.
    IndexEntry entry;
    for (const auto& line : split(paragraph, "\n")) {
      if (const auto colon = line.find(": "); colon != std::string::npos) {
        entry[line.substr(0, colon)] = line.substr(colon + 2);
      }
    }
    if (entry["Package"] == name) entries.push_back(std::move(entry));
  }
  return entries;
}

std::string as_directory(const std::string& url) {
  return url.ends_with('/') ? url : url + "/";
}

/// Downloads the indexes for the architecture. Source: sources.list(5).
Result<std::string> fetch_indexes(const PackageQuery& query, Environment& environment) {
  const bool is_flat = query.suite.ends_with('/');
  const auto suite = query.repository + (is_flat ? query.suite : "dists/" + query.suite + "/");
  std::string all;
  for (const auto& component : is_flat ? std::vector<std::string>{""} : query.components) {
    const auto path = is_flat ? "Packages" : component + "/binary-" + query.architecture + "/Packages";
    const auto index = query.key ? fetch_signed_index(suite, path, *query.key, environment)
                                 : download(suite + path, {}, environment);
    if (!index) return index;
    all += *index + "\n\n";
  }
  return all;
}

/// Finds the requested version of a package, or else its newest one.
Result<model::DebPin> resolve_package(const PackageQuery& query, Environment& environment) {
  // A signature does not prevent the replay of an old index.
  if (!query.repository.starts_with("https://")) {
    return Failure{"a repository without a `key` must use HTTPS"};
  }
  std::optional<model::DebPin> best;
  bool has_dpkg = true;
  const auto is_newer = [&](const std::string& version) {
    if (!best) return true;
    const int status =
        environment.run({"dpkg", "--compare-versions", "--", version, "gt", best->version}).exit_code;
    has_dpkg = status != 127;
    return status == 0;
  };
  const auto index = fetch_indexes(query, environment);
  if (!index) return index.failure();
  for (auto& entry : parse_package_index(*index, query.name)) {
    if ((entry["Architecture"] == query.architecture || entry["Architecture"] == "all") &&
        (query.version ? query.version == entry["Version"] : is_newer(entry["Version"]))) {
      best = {entry["Version"], query.repository + entry["Filename"], "sha256:" + entry["SHA256"]};
    }
  }
  if (!has_dpkg) {
    return Failure{"`dpkg` is required to find the newest version; install it, or set `version`"};
  }
  if (!best) return Failure{"the repository does not list it for " + query.architecture};
  if (!sema::is_valid(*best)) {
    return Failure{"its entry in the index has no valid version, file name or SHA-256"};
  }
  return *best;
}

}  // namespace

PinnedFile pinned_file(const image::ThirdPartyPackage& package, const model::Model& model,
                       const Settings& settings) {
  const auto source = package.source;
  PackageQuery query{as_directory(*source.repository()), *source.suite(), source.components().to_vector(),
                     *source.name(), source.version().optional()};
  query.architecture = package.architecture;
  const bool may_be_unsigned = std::ranges::count(settings.unsigned_packages, query.name) > 0;
  for (const auto& [repository, file] : model::ClusterView(model[model.cluster]).apt_keys()) {
    if (!may_be_unsigned && as_directory(repository) == query.repository && !file->files.empty()) {
      query.key = model.files[file->files.front()].bytes;
    }
  }
  const auto resolve = [=, url = *source.repository()](Environment& environment) -> Result<model::DebPin> {
    if (query.key || may_be_unsigned) return resolve_package(query, environment);
    return Failure{artifact::advice(
        "its repository has no signing key; get the publisher's public key, check its fingerprint, and add "
        "`apt_keys {{ \"{}\" = \"FILE\" }}` to the cluster, or run `herdc lock --allow-unsigned {}` to rely "
        "on "
        "TLS alone",
        url, query.name)};
  };
  return {query.name, package.key(), resolve};
}

bool pin_files(const std::vector<PinnedFile>& files, const Settings& settings, FilePins& pins,
               Environment& environment) {
  bool complete = true;
  std::set<std::string> seen;
  for (const auto& [name, key, resolve] : files) {
    const auto known = pins.find(key);
    const bool updates = settings.update || settings.refreshes(name);
    if (!seen.insert(key).second || (known != pins.end() && !updates)) continue;
    const auto pin = resolve(environment);
    if (!pin) {
      environment.err << printable(
                             fmt::format("herdc: cannot pin package `{}`: {}", name, pin.failure().message))
                      << "\n";
      complete = false;
      continue;
    }
    const char* verb = known == pins.end() ? "pinned" : known->second == *pin ? "unchanged" : "updated";
    if (!settings.quiet) {
      environment.out << fmt::format("{} {} {} {}\n", verb, name, pin->version, pin->digest);
    }
    pins[key] = *pin;
  }
  return complete;
}

void prune_file_pins(const std::vector<PinnedFile>& files, const Settings& settings, FilePins& pins,
                     Environment& environment) {
  std::erase_if(pins, [&](const auto& entry) {
    if (std::ranges::count(files, entry.first, &PinnedFile::key) > 0) return false;
    if (!settings.quiet) {
      environment.out << fmt::format("removed {} (no longer used)\n", printable(entry.first));
    }
    return true;
  });
}

}  // namespace herdc::pin
