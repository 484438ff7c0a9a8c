#include "compiler/model/ledger/database_entries.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "compiler/model/environment.h"
#include "compiler/model/official_images.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog.h"

namespace herdc::ledger {
namespace {

/// Returns the longest start of `tag` that matches `pattern`, such as "17" of "17.2-alpine", or else "".
std::string matching_start(std::string tag, const Regex& pattern) {
  while (!tag.empty() && !pattern.matches(tag)) tag.pop_back();
  return tag;
}

class DatabaseEntries {
 public:
  DatabaseEntries(const model::Model& model, model::Workload workload, model::OfficialDatabase database)
      : model_(model), workload_(workload), database_(std::move(database)), facts_(*database_.facts) {}

  std::vector<Entry> run() && {
    for (const auto& version : facts_.versions) {
      const auto value = version_in_tag(version);
      if (!value.empty()) add(version.variable, "", value, facts_.repository, database_.span);
    }
    add_directories();
    return std::move(entries_);
  }

 private:
  void add(const std::string& subject, const std::string& host, const std::string& value,
           const std::string& site, Span span) {
    entries_.push_back({.workload = workload_->name,
                        .kind = Kind::fixed,
                        .subject = subject,
                        .host = host,
                        .value = value,
                        .name = code_text(diagnostics::catalog::init_variable_changed.code),
                        .site = site,
                        .span = span});
  }

  // --- Versions ---

  std::string major_version() const { return matching_start(database_.tag, Regex("[0-9]+")); }

  /// Returns as much of a version as the tag has. Only the hosts can see the rest.
  std::string version_in_tag(const model::DatabaseFacts::Version& version) const {
    if (!version.in_tag.empty()) {
      const auto suffix = split(database_.tag, "-").back();
      return Regex(version.in_tag).matches(suffix) ? suffix : "";
    }
    const Regex pattern(version.pattern);
    const auto number = matching_start(database_.tag, pattern);
    return number.empty() && pattern.matches(major_version() + ".0") ? major_version() : number;
  }

  // --- The data directory ---

  struct Directory {
    std::string value;
    Span span;
  };

  /// Each mount has its own entries, because a new mount point is a change of the data and not of this value.
  void add_directories() {
    const auto& subject = facts_.data_variable.empty() ? facts_.data_option : facts_.data_variable;
    const auto directories = directories_by_host();
    for (const auto& [target, mount] : workload_.mounts()) {
      const auto volume = model::as<model::VolumeView>(model_, mount.volume());
      if (mount.read_only().is_true() || !model::is_data_volume(*volume) || volume.transient().is_true()) {
        continue;
      }
      for (const auto& [host, directory] : directories) {
        add(subject, host, directory.value, target, directory.span);
      }
    }
  }

  /// Has an entry for each host. If they agree, the one for "" also holds on the hosts that come later.
  std::map<std::string, Directory> directories_by_host() const {
    if (workload_.is_app()) return {{"", directory_on({})}};
    std::map<std::string, Directory> found;
    for (const auto host : model_.hosts_of(model_.id_of(*workload_))) {
      found.emplace(model_.hosts[host].name, directory_on(host));
    }
    if (found.empty()) return found;
    const auto first = found.begin()->second;
    const auto agrees = [&](const auto& one) { return one.second.value == first.value; };
    if (std::ranges::all_of(found, agrees)) found.emplace("", first);
    return found;
  }

  /// Setting the directory that the image uses anyway is no change.
  Directory directory_on(model::HostId host) const {
    auto [path, span] = facts_.data_variable.empty() ? option_on(host) : variable_on(host);
    if (!path.empty()) path = (std::filesystem::path(path) / "").lexically_normal().parent_path().string();
    return {path.empty() || is_default(path) ? "default" : '"' + path + '"', span};
  }

  Directory variable_on(model::HostId host) const {
    const model::AnyView variable(model::effective_env_value(model_, *workload_, facts_.data_variable));
    return {variable.at(host).text().value_or(""), variable ? variable.span() : workload_->span};
  }

  /// The last one counts. An argument may be a command for a shell.
  Directory option_on(model::HostId host) const {
    Directory found{"", workload_->span};
    std::string previous;
    for (const auto argument : workload_.args()) {
      for (const auto& word : split(replace_all(argument.at(host).text().value_or(""), "=", " "), " ")) {
        if (word.empty()) continue;
        if (previous == facts_.data_option) found = {word, argument.span()};
        previous = word;
      }
    }
    return found;
  }

  bool is_default(const std::string& path) const {
    const auto major = parse_integer(major_version());
    if (!major) return may_be_default(path);
    std::string directory;
    for (const auto& entry : facts_.data_defaults) {
      const auto parts = split(entry, " since ");
      if (parts.size() == 1 || *major >= *parse_integer(parts.back())) directory = parts.front();
    }
    return path == replace_all(directory, "MAJOR", major_version());
  }

  /// Without a version in the tag, only the hosts can be sure.
  bool may_be_default(const std::string& path) const {
    return std::ranges::any_of(facts_.data_defaults, [&](const std::string& entry) {
      const auto directory = split(entry, " since ").front();
      const auto pattern = replace_all(directory, "MAJOR", "[0-9]+");
      // A directory without a version is the `VOLUME` of the images that use it, so it needs its own mount.
      return Regex(pattern).matches(path) && (pattern != directory || workload_.mounts().contains(path));
    });
  }

  const model::Model& model_;
  const model::Workload workload_;
  const model::OfficialDatabase database_;
  const model::DatabaseFacts& facts_;
  std::vector<Entry> entries_;
};

}  // namespace

std::vector<Entry> database_entries(const model::Model& model, model::Workload workload) {
  const auto database = model::official_database(model, *workload);
  return database ? DatabaseEntries(model, workload, *database).run() : std::vector<Entry>();
}

}  // namespace herdc::ledger
