#include "compiler/tools/pin/pin_packages.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ostream>
#include <set>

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

constexpr const char* download_function = R"(set -o pipefail
    get() { curl --fail --silent --show-error --location --proto =https --connect-timeout 20 --url "$1"; }
)";

/// Runs a script that downloads `url`, and returns its output.
Result<std::string> download(const char* script, const std::string& url, std::vector<std::string> arguments,
                             Environment& environment) {
  arguments.insert(arguments.begin(), {"bash", "-c", std::string(download_function) + script, "herdc", url});
  auto answer = environment.run(arguments);
  if (answer.exit_code == 127) return Failure{"`curl` is required; install it with `apt-get install curl`"};
  if (answer.exit_code != 0) {
    return Failure{fmt::format("{}: {}", url, answer.errors.substr(0, answer.errors.find('\n')))};
  }
  return std::move(answer.output);
}

/// Downloads an index over HTTPS. A repository may publish it only in compressed form.
Result<std::string> fetch_index(const std::string& url, Environment& environment) {
  constexpr const char* script = R"(
    text=$(get "$1.xz" 2>/dev/null | xz -d 2>/dev/null) || text=$(get "$1.gz" 2>/dev/null | gzip -d 2>/dev/null) ||
      text=$(get "$1") || exit
    printf '%s\n' "$text")";
  return download(script, url, {}, environment);
}

/// Downloads the index `path` of the suite at the URL `suite`. Verifies the signature of the suite's Release
/// file with `key`, and the index against the checksum in that file. Source: apt-secure(8).
Result<std::string> fetch_signed_index(const std::string& suite, const std::string& path,
                                       const std::string& key, Environment& environment) {
  // gpgv fails if one of several signatures has another key, and accepts expired keys, so its status lines
  // decide.
  constexpr const char* script = R"sh(
    fail() { echo "$1" >&2 && exit 1; }
    command -v curl >/dev/null || exit 127
    command -v gpgv >/dev/null || fail '`gpgv` is required; install it with `apt-get install gpgv`'
    cd "$3" || exit
    if grep -q '^-----BEGIN PGP' key; then
      tr -d '\r' <key | awk '/^-----BEGIN/ { ++count } count && /^[A-Za-z0-9+\/]+=*$/ { print >("part" count) }'
      for part in part*; do base64 -d <"$part"; done >key.gpg
    else
      cp key key.gpg
    fi
    if get "$1InRelease" >InRelease 2>/dev/null; then
      files=(--output Release InRelease)
    else
      get "$1Release" >Release && get "$1Release.gpg" >Release.gpg || exit
      files=(Release.gpg Release)
    fi
    status=$(gpgv --homedir . --status-fd 1 --keyring ./key.gpg "${files[@]}" 2>/dev/null)
    has() { grep -qE "^\[GNUPG:\] ($1) " <<<"$status"; }
    has GOODSIG || ! has EXPKEYSIG || fail 'the key in `apt_keys` has expired'
    has GOODSIG && ! has 'BADSIG|ERROR|NODATA' || fail 'the Release file is not signed by the key in `apt_keys`'
    for name in "$2.xz" "$2.gz" "$2"; do
      sum=$(awk -v name="$name" '/^[^ ]/ { field = $1 } field == "SHA256:" && $3 == name { print $1; exit }' Release)
      [[ -n $sum ]] && get "$1$name" >index 2>/dev/null || continue
      [[ $(sha256sum <index) == "$sum "* ]] || fail "$name does not match the signed checksum"
      case $name in *.xz) exec xz -d <index ;; *.gz) exec gzip -d <index ;; *) exec cat index ;; esac
    done
    fail "the Release file lists no index $2 that can be downloaded")sh";
  const platform::TemporaryDirectory directory;
  if (const auto written = platform::replace_cache_file(directory.path() + "/key", key); !written) {
    return written.failure();
  }
  return download(script, suite, {path, directory.path()}, environment);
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
                                 : fetch_index(suite + path, environment);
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
    return Failure{fmt::format(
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
    const bool updates = settings.update || std::ranges::count(settings.refresh, "all") > 0 ||
                         std::ranges::count(settings.refresh, name) > 0;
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
