#include "tools/plan/trust.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "compiler/backend/api/deployment.h"
#include "compiler/model/secrets_file.h"
#include "compiler/model/ssh.h"
#include "compiler/model/views.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

using Paths = std::set<std::string>;

/// Returns the lines that differ, each with a leading `-` or `+`.
std::vector<std::string> differing_lines(const std::string& before, const std::string& after) {
  const auto old_lines = split(before, "\n"), new_lines = split(after, "\n");
  std::vector<std::string> lines;
  for (const auto& change : line_changes(before, after)) {
    for (auto i = change.before; i < change.before_end; ++i) lines.push_back("- " + old_lines[i]);
    for (auto i = change.after; i < change.after_end; ++i) lines.push_back("+ " + new_lines[i]);
  }
  return lines;
}

std::string verb_for(bool existed, bool exists) {
  return !existed ? "added" : !exists ? "removed" : "changed";
}

// --- Files ---

constexpr std::uint64_t max_file_bytes = 16u << 20;
constexpr const char* ssh_config = "ci/ssh_config";

/// The files and directories that decide who may sign, deploy or approve, and what is checked before that.
constexpr std::array project_paths = {pipeline::signers_file, "ci", "herd.toml"};
constexpr std::array repository_paths = {
    ".github",    ".gitlab",         ".gitlab-ci.yml",         ".gitmodules",
    "CODEOWNERS", "docs/CODEOWNERS", ".pre-commit-config.yaml"};

/// What a revision has at a path. Its mode is left out, because not every checkout keeps that.
struct File {
  FileKind kind = FileKind::missing;
  std::optional<std::string> text = "";  ///< std::nullopt if it cannot be read

  bool operator==(const File&) const = default;
};

File read_file(const FileSystem& files, const std::string& path) {
  const auto status = files.status(path);
  if (status.kind == FileKind::missing || status.kind == FileKind::directory) return {};
  const bool is_link = status.kind == FileKind::symlink;
  const auto text = is_link ? files.read_link(path) : files.read(path, max_file_bytes);
  if (!text) return {status.kind, std::nullopt};
  if (is_link) return {status.kind, "a symbolic link to " + *text + "\n"};
  return {status.kind, *text};
}

/// Returns a line for each key and each value that differs between two valid secrets files.
std::vector<std::string> differing_secrets(const model::SecretsFile& before,
                                           const model::SecretsFile& after) {
  const auto outline = [](const model::SecretsFile& file) {
    std::string text;
    for (const auto& id : file.key_ids()) text += fmt::format("key {}\n", id);
    for (const auto& [name, value] : file.values()) text += fmt::format("secret {}\n", name);
    return text;
  };
  auto lines = differing_lines(outline(before), outline(after));

  // `herdc secret rekey` changes all of a value but its salt.
  const bool has_new_key = before.key_ids() != after.key_ids();
  for (const auto& [name, now] : after.values()) {
    if (!before.values().contains(name)) continue;
    const auto& old = before.values().at(name);
    const bool is_identical = old.signature == now.signature && old.ciphertext == now.ciphertext;
    const bool is_rekeyed = has_new_key && old.key_id != now.key_id;
    if (old.salt != now.salt || (!is_rekeyed && !is_identical)) {
      lines.push_back(fmt::format("~ secret {} has another value", name));
    }
  }
  return lines;
}

/// The files of both revisions that affect trust.
class TrustFiles {
 public:
  void add(const TrustInputs& side) {
    const auto& files = side.files;
    const auto top = path_to_top(files.location());
    for (const auto* path : project_paths) add_tree(files, path, shown_);
    for (const auto* path : repository_paths) add_tree(files, join_path(top, path), shown_);

    if (const auto names = files.list("")) {
      std::ranges::copy_if(*names, std::inserter(secrets_, secrets_.end()), model::is_secrets_file_name);
    }

    // `Include`, `UserKnownHostsFile` and `ProxyCommand` can name files outside ci/.
    add_mentioned(files, read_file(files, ssh_config).text.value_or(""));
    if (side.compilation == nullptr) return;
    for (const auto& cluster : side.compilation->clusters) {
      for (const auto secret : model::all<model::SecretView>(cluster.model)) {
        const auto source = backend::source_of(secret);
        if (!source) continue;
        for (const auto& argument : source->command) {
          add_named(files, argument);
          add_mentioned(files, argument);
        }
      }
    }
  }

  std::vector<TrustChange> compare(const FileSystem& before, const FileSystem& after,
                                   const FindIgnored& find_ignored) const {
    auto paths = shown_;
    paths.insert(named_.begin(), named_.end());
    paths.insert(secrets_.begin(), secrets_.end());
    auto added = paths;
    std::erase_if(added, [&](const auto& path) { return before.status(path).kind != FileKind::missing; });
    for (const auto& path : find_ignored(added)) paths.erase(path);

    std::vector<TrustChange> changes;
    for (const auto& path : paths) {
      const auto old = read_file(before, path), now = read_file(after, path);
      if (old == now && now.text) continue;
      TrustChange change{path, verb_for(old.kind != FileKind::missing, now.kind != FileKind::missing)};
      if (!old.text || !now.text) {
        change.verb = "cannot be compared";
      } else if (secrets_.contains(path)) {
        const model::SecretsFile old_secrets(*old.text), new_secrets(*now.text);
        if (!old_secrets.error() && !new_secrets.error()) {
          change.lines = differing_secrets(old_secrets, new_secrets);
          if (change.lines.empty()) continue;  // only a comment has changed
        }
      } else if (shown_.contains(path)) {
        change.lines = differing_lines(*old.text, *now.text);
      }
      changes.push_back(std::move(change));
    }
    return changes;
  }

 private:
  /// Adds a file or the files of a directory to `paths`, and the targets of links to `named_`.
  void add_tree(const FileSystem& files, const std::string& path, Paths& paths) {
    if (std::ranges::count(split(to_lower(path), "/"), ".git") > 0) return;
    const auto kind = files.status(path).kind;
    if (kind == FileKind::missing) return;
    if (kind == FileKind::directory) {
      const auto names = files.list(path);
      if (!names) return;
      for (const auto& name : *names) add_tree(files, join_path(path, name), paths);
      return;
    }

    paths.insert(path);
    if (kind != FileKind::symlink || !followed_.emplace(&files, path).second) return;
    if (const auto target = files.read_link(path); target && !target->starts_with('/')) {
      add_tree(files, normalize_path(join_path(parent_path(path), *target)), named_);
    }
  }

  /// Adds the files that are words of a shell command or of a configuration.
  void add_mentioned(const FileSystem& files, std::string text) {
    constexpr std::string_view separators = "\n\r\t=\"';|&<>()`";
    std::ranges::replace_if(text, [&](char c) { return separators.find(c) != std::string_view::npos; }, ' ');
    for (const auto& word : split(text, " ")) add_named(files, word);
  }

  /// Adds `word` if it is the path of a file in the repository.
  void add_named(const FileSystem& files, const std::string& word) {
    if (word.starts_with('/')) return;
    const auto path = normalize_path(word);
    if (files.status(path).kind != FileKind::directory) add_tree(files, path, named_);
  }

  Paths shown_;
  Paths secrets_;  ///< the secrets files of all environments
  Paths named_;    ///< those that another file or a secret names; their contents may be secret
  std::set<std::pair<const FileSystem*, std::string>> followed_;  ///< links may form a cycle
};

// --- Settings ---

/// The fields that name a party, a key or a program that is trusted, as "BLOCK.FIELD".
constexpr auto trust_fields = std::to_array<std::string_view>({
    "acme.ca",
    "acme.directory",
    "apt_package.key",
    "apt_package.repository",
    "backend_tls.ca",
    "backend_tls.verify",
    "cluster.apt_keys",
    "cluster.login",
    "cluster.registry",
    "cluster.trusted_publishers",
    "machines.ssh_keys",
    "proxy.trusted_proxies",
    "secret.command",
    "secret.file",
    "secret.from_env",
    "secret.vault",
    "slaves.ssh_keys",
});

/// The standard library passes the host keys of git and backup servers in variables with this suffix.
constexpr std::string_view host_keys_suffix = "KNOWN_HOSTS";

/// The lines that describe each setting, by its name.
using Settings = std::map<std::string, std::string>;

/// Collects the settings of one cluster.
class SettingsReader {
 public:
  SettingsReader(const model::Model& model, std::string prefix, Settings& settings)
      : model_(model), prefix_(std::move(prefix)), settings_(settings) {}

  void run() {
    add_hosts();
    for (const auto& declaration : model_.declarations) {
      if (!declaration.in_use) continue;
      const auto name = fmt::format("{} {}", schema::info(declaration.kind).name, declaration.name);
      for (const auto& field : declaration.fields) visit_field(name, field.field, field.value);
    }
  }

 private:
  void add(const std::string& name, const std::string& line) { settings_[prefix_ + name] += line + "\n"; }

  /// A host receives secrets, and `allow_from = "cluster"` admits its address.
  void add_hosts() {
    std::map<std::string, std::string, NaturalLess> lines;
    for (const auto& group : model_.declarations) {
      const bool is_group =
          group.kind == schema::BlockType::machines || group.kind == schema::BlockType::slaves;
      if (!is_group || !group.in_use) continue;
      for (const auto id : model_.hosts_of(model_.id_of(group))) lines[model_.hosts[id].name] = describe(id);
    }
    for (const auto id : model_.retired_hosts) lines[model_.hosts[id].name] = describe(id);
    for (const auto& [name, line] : lines) add("hosts", name + ": " + line);
  }

  std::string describe(model::HostId id) const {
    const auto ssh = model::ssh_target(model_, id);
    const auto& address = model_.hosts[id].address;
    auto text =
        ssh.is_local ? "the deploying machine" : "ssh " + (ssh.user.empty() ? "" : ssh.user + "@") + ssh.host;
    if (ssh.port) text += fmt::format(" port {}", *ssh.port);
    if (!ssh.jump_host.empty()) text += " through " + ssh.jump_host;
    return address.empty() || address == ssh.host ? text : text + ", address " + address;
  }

  void visit_field(const std::string& owner, schema::FieldId id, const model::Value& value) {
    const auto& field = schema::info(id);
    const auto name = fmt::format("{}.{}", owner, field.name);
    const auto key = fmt::format("{}.{}", schema::info(field.owner).name, field.name);
    if (std::ranges::count(trust_fields, key) > 0) return add_value(name, "", value);
    visit(name, value);
  }

  /// Looks for fields of trust inside `value`.
  void visit(const std::string& name, const model::Value& value) {
    if (const auto* record = value.get<model::Record>()) {
      for (const auto& [id, member] : record->fields) visit_field(name, id, member);
    } else if (const auto* list = value.get<model::List>()) {
      for (const auto& item : *list) visit(name, item);
    } else if (const auto* by_host = value.get<model::PerHost>()) {
      for (const auto& [host, item] : by_host->values) visit(name, item);
    } else if (const auto* map = value.get<model::Map>()) {
      for (const auto& [key, item] : *map) {
        if (key.ends_with(host_keys_suffix)) {
          add_value(name + "." + key, "", item);
        } else {
          visit(name + "." + key, item);
        }
      }
    }
  }

  /// Adds a line for each scalar in `value`, which starts with `label` and the keys that lead to it.
  void add_value(const std::string& name, const std::string& label, const model::Value& value) {
    if (const auto* record = value.get<model::Record>()) {
      for (const auto& [id, member] : record->fields) {
        add_value(name, fmt::format("{}{}: ", label, schema::info(id).name), member);
      }
    } else if (const auto* list = value.get<model::List>()) {
      for (const auto& item : *list) add_value(name, label, item);
    } else if (const auto* by_host = value.get<model::PerHost>()) {
      for (const auto& [host, item] : by_host->values) {
        add_value(name, label + model_.hosts[host].name + ": ", item);
      }
    } else if (const auto* map = value.get<model::Map>()) {
      for (const auto& [key, item] : *map) add_value(name, label + key + ": ", item);
    } else if (const auto* files = value.get<model::Files>()) {
      for (const auto id : files->files) add(name, label + describe(model_.files[id]));
    } else if (const auto* declaration = value.get<model::DeclId>()) {
      add(name, label + model_[*declaration].name);
    } else if (const auto text = model::scalar_text(value)) {
      add(name, label + *text);
    }
  }

  /// A vault changes with each of its values, which is no change of trust.
  static std::string describe(const model::InputFile& file) {
    if (file.bytes.starts_with("$ANSIBLE_VAULT;")) return file.path;
    return fmt::format("{} (sha256:{})", file.path, sha256(file.bytes));
  }

  const model::Model& model_;
  const std::string prefix_;
  Settings& settings_;
};

Settings settings_of(const pipeline::Compilation& compilation) {
  Settings settings;
  for (const auto& cluster : compilation.clusters) {
    SettingsReader(cluster.model, pipeline::path_prefix(compilation, cluster), settings).run();
  }
  const auto& lock = compilation.lock;
  for (const auto& [root, digest] : lock.packages) settings["herd.lock: package " + root] = digest + "\n";
  for (const auto& [root, pin] : lock.git_packages) {
    settings["herd.lock: package " + root] += fmt::format("{} {} {}\n", pin.url, pin.tag, pin.commit);
  }
  return settings;
}

/// Returns the settings that herdc records once. A new one is routine, but another value is not.
Settings recorded_settings_of(const pipeline::Compilation& compilation) {
  Settings settings;
  const auto add = [&](const std::string& name, const std::string& value) {
    if (!value.empty()) settings[name] = value + "\n";
  };
  add("herd.lock: project_id", compilation.lock.project_id);
  // The new herd.lock also has the digests that the standard library supplies.
  for (const auto& [tag, digest] : compilation.lowered.lock.bases) add("herd.lock: digest of " + tag, digest);
  for (const auto& [package, pin] : compilation.lock.debs) {
    add("herd.lock: package " + package, fmt::format("{}\n{}", pin.url, pin.digest));
  }
  for (const auto& [image, by_platform] : compilation.lock.verdicts) {
    for (const auto& [platform, inspection] : by_platform) {
      add(fmt::format("herd.lock: origin of {} for {}", image, platform), inspection.verdict);
    }
  }
  return settings;
}

void compare_settings(const pipeline::Compilation& before, const pipeline::Compilation& after,
                      std::vector<TrustChange>& changes) {
  std::map<std::string, std::pair<std::string, std::string>> values;
  for (auto& [name, text] : settings_of(before)) values[name].first = std::move(text);
  for (auto& [name, text] : settings_of(after)) values[name].second = std::move(text);
  const auto recorded = recorded_settings_of(before);
  for (const auto& [name, text] : recorded_settings_of(after)) {
    if (recorded.contains(name)) values[name] = {recorded.at(name), text};
  }
  for (const auto& [name, versions] : values) {
    const auto& [old, now] = versions;
    if (old != now) {
      changes.push_back({name, verb_for(!old.empty(), !now.empty()), differing_lines(old, now)});
    }
  }
}

bool has_cluster(const TrustInputs& side) {
  return side.compilation != nullptr && !side.compilation->clusters.empty();
}

}  // namespace

std::vector<TrustChange> compare_trust(const TrustInputs& before, const TrustInputs& after,
                                       const FindIgnored& find_ignored) {
  TrustFiles files;
  files.add(before);
  files.add(after);
  auto changes = files.compare(before.files, after.files, find_ignored);
  if (has_cluster(before) && has_cluster(after)) {
    compare_settings(*before.compilation, *after.compilation, changes);
  }
  return changes;
}

}  // namespace herdc::diff
