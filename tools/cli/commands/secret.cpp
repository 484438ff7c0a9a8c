#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/backend/api/changes.h"
#include "compiler/model/stored_secrets.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/git.h"
#include "compiler/support/platform/process.h"
#include "tools/cli/commands.h"
#include "tools/cli/remote.h"
#include "tools/cli/secret_prompt.h"
#include "tools/deploy/checkout/generated_secrets.h"
#include "tools/secrets/secret_store.h"

/// `herdc secret`: the values in the secrets file of an environment.
namespace herdc::cli {
namespace {

using remote::SecretStore;
using DeclaredSecrets = std::map<std::string, model::SecretView>;

DeclaredSecrets declared_secrets(const CompiledProject& run) {
  DeclaredSecrets secrets;
  for (const auto& cluster : run.compilation.clusters) {
    for (const auto secret : model::all<model::SecretView>(cluster.model)) {
      secrets.emplace(secret->name, secret);
    }
  }
  return secrets;
}

/// Returns the field that names the source of a secret that is not stored.
std::string_view source_field_of(model::SecretView secret) {
  namespace field = schema::field::secret;
  for (const auto source : {field::from_env, field::vault, field::command, field::file}) {
    if (secret->is_set(source)) return schema::info(source).name;
  }
  return schema::info(field::marathon).name;
}

/// Returns the unencrypted file of the project that the `command` of `secret` prints, or "".
std::string find_printed_file(model::SecretView secret, const Project& project) {
  const auto words = secret.command().to_vector();
  if (words.size() != 2 || words.front() != "cat" || words.back().empty() || words.back().starts_with('/')) {
    return "";
  }
  const auto path = normalize_path(words.back());
  const auto kind = project.files->status(path).kind;
  return kind == FileKind::missing || kind == FileKind::directory ? "" : path;
}

/// Returns the value that deployments have taken from that file.
Result<std::string> read_printed_file(const std::string& path, const Project& project) {
  const auto bytes = project.files->read(path, model::max_secrets_file_bytes);
  if (!bytes) return bytes;
  auto value = remote::without_line_end(*bytes);
  if (value.empty()) return Failure{path + " is empty"};
  return value;
}

/// Reads standard input. A single line of text, as `echo` prints it, loses its newline.
Result<std::string> read_new_value(const std::string& name, const Environment& environment) {
  if (platform::input_is_terminal()) {
    auto value = ask_for_secret(name);
    if (value) return value;
    return Failure{value.failure().message + "; redirect standard input from a file or a program"};
  }
  const auto bytes = environment.input();
  const auto line = remote::without_line_end(bytes);
  return printable(line) == line ? line : bytes;
}

/// The actions on the secrets of one environment.
class SecretActions {
 public:
  SecretActions(const Project& project, const CompiledProject& run, std::string environment_name,
                const Options& options, Environment& environment)
      : project_(project),
        run_(run),
        environment_name_(std::move(environment_name)),
        options_(options),
        environment_(environment) {}

  Status run() {
    const auto& action = options_.secret.action;
    if (action == "list") return list();
    if (action == "rekey") return rekey();
    if (action == "get") return get(names_.front());
    for (const auto& name : names_) {
      if (auto known = require_declared(name); !known) return known;
      if (const auto secret = declared_.at(name); action != "import" && !model::is_stored(secret)) {
        return Failure{fmt::format("the secret `{}` has another source; remove its `{}` first", name,
                                   source_field_of(secret))};
      }
    }
    if (action == "set") return set(names_.front());
    return action == "generate" ? generate() : take_over();
  }

  /// Returns the values that `import` has added.
  const remote::Secrets& imported() const { return imported_; }

 private:
  Status list() {
    const auto store = open(SecretStore::Access::read);
    if (!store) return store.failure();
    std::map<std::string, std::string> states;
    for (const auto& [name, secret] : declared_) {
      states[name] =
          model::is_stored(secret) ? "missing" : fmt::format("from its `{}`", source_field_of(secret));
    }
    for (const auto& [name, value] : store->file().values()) {
      const bool is_used = declared_.contains(name) && model::is_stored(declared_.at(name));
      states[name] = fmt::format("version {}, key {}{}", value.version(),
                                 value.key_id.empty() ? "unnamed" : value.key_id, is_used ? "" : ", unused");
    }
    std::size_t width = 0;
    for (const auto& [name, state] : states) width = std::max(width, name.size());
    for (const auto& [name, state] : states) say(fmt::format("{:<{}}  {}", name, width, state));
    return success();
  }

  Status get(const std::string& name) {
    const auto store = open(SecretStore::Access::read);
    if (!store) return store.failure();
    if (auto known = require_declared(name); !known && !store->contains(name)) return known;
    const auto values = store->get({name});
    if (!values) return values.failure();
    const auto& value = values->at(name);
    environment_.out << value << (platform::output_is_terminal() && !value.ends_with('\n') ? "\n" : "");
    return success();
  }

  Status set(const std::string& name) {
    const auto value = read_new_value(name, environment_);
    if (!value) return value.failure();
    if (value->empty()) return Failure{"the value on standard input is empty; nothing was changed"};
    auto store = open(SecretStore::Access::write);
    if (!store) return store.failure();
    return write(*store, {{name, *value}}, "set");
  }

  Status generate() {
    auto store = open(SecretStore::Access::write);
    if (!store) return store.failure();
    deploy::Names missing;
    for (const auto& [name, secret] : declared_) {
      if (names_.empty() ? !model::is_generated(secret) : !is_named(name)) continue;
      if (store->contains(name)) {
        if (!is_named(name)) continue;
        return Failure{
            fmt::format("`{}` already has a value; `{}` replaces it", name, command("set " + name))};
      }
      missing.insert(name);
    }
    if (missing.empty()) {
      say("each secret with `generate` already has a value");
      return success();
    }
    if (auto usable = store->require_key(); !usable) return usable;
    if (const auto absent = require_absent_from_hosts(missing); !absent) {
      return Failure{
          fmt::format("cannot generate {}, because {}; restore an existing value from git, or run "
                      "`{}` for a secret that is new",
                      enumerate({missing.begin(), missing.end()}), absent.failure().message,
                      "openssl rand -hex 24 | " + command("set NAME"))};
    }
    remote::Secrets values;
    for (const auto& name : missing) values[name] = remote::random_secret();
    return write(*store, values, "generated");
  }

  /// The clusters of an environment share its values, so the hosts of all of them are asked. The user may
  /// have no login there.
  Status require_absent_from_hosts(const deploy::Names& secrets) const {
    deploy::Names silent;
    for (const auto& cluster : run_.compilation.clusters) {
      Remote remote(options_, environment_);
      auto status = remote.select(run_.compilation, cluster);
      if (status) status = deploy::require_guarded_secrets(secrets, cluster.model, remote.scope().cluster);
      if (status) status = remote.open();
      if (!status) return status;
      auto hosts = deploy::require_new_secrets(secrets, remote.hosts());
      if (!hosts) return hosts.failure();
      silent.merge(*hosts);
    }
    if (!silent.empty()) {
      environment_.err << fmt::format(
          "note: {} could not be asked for an existing value; if one has been deployed, restore it from git "
          "instead\n",
          backend::describe_hosts({silent.begin(), silent.end()}));
    }
    return success();
  }

  Status rekey() {
    auto store = open(SecretStore::Access::write);
    if (!store) return store.failure();
    if (auto changed = store->rekey(); !changed) return changed;
    say(fmt::format("encrypted {} with a new key; update {} in CI", store->path(), remote::key_variable));
    say("Git still has the old values, and the old key decrypts them. If that key has leaked,");
    say("or its holder has left, also replace each value.");
    show_notices(*store);
    return success();
  }

  Status take_over() {
    auto store = open(SecretStore::Access::write);
    if (!store) return store.failure();
    for (const auto& [name, secret] : declared_) {
      const auto file = find_printed_file(secret, project_);
      if (names_.empty() ? file.empty() : !is_named(name)) continue;
      if (store->contains(name)) {
        say(fmt::format("kept the value of {} in {}", name, store->path()));
        continue;
      }
      const auto value = file.empty() ? read_source(secret) : read_printed_file(file, project_);
      if (!value) return value.failure();
      imported_[name] = *value;
    }
    if (imported_.empty()) {
      say("found nothing to import into " + store->path());
      return success();
    }
    if (auto written = write(*store, imported_, "imported"); !written) return written;
    for (const auto& [name, value] : imported_) show_steps_after_import(declared_.at(name));
    return success();
  }

  Result<std::string> read_source(model::SecretView secret) const {
    const auto source = backend::source_of(secret);
    if (!source || source->is_stored) {
      return Failure{fmt::format("this machine has no value of `{}` to import; use `{}`", secret->name,
                                 command("set " + secret->name))};
    }
    const auto values =
        remote::resolve_secrets({{secret->name, *source}}, secret_settings(project_, options_), environment_);
    if (!values) return values.failure();
    return values->at(secret->name);
  }

  void show_steps_after_import(model::SecretView secret) const {
    if (!model::is_stored(secret)) {
      say(fmt::format("next: remove `{}` from the secret {}", source_field_of(secret), secret->path));
    }
    if (const auto file = find_printed_file(secret, project_); !file.empty()) {
      say(fmt::format("next: delete {} once the values are committed and the key has a copy", file));
    }
  }

  Status require_declared(const std::string& name) const {
    if (declared_.contains(name)) return success();
    std::vector<std::string> known;
    for (const auto& [other, secret] : declared_) known.push_back(other);
    const auto hint = known.empty() ? fmt::format("declare it with `secret {} {{}}`", name)
                                    : suggest(name, known, "the source declares").text;
    return Failure{fmt::format("unknown secret `{}`; {}", name, hint)};
  }

  Result<SecretStore> open(SecretStore::Access access) {
    return SecretStore::open(project_.root, environment_name_, keyring_, access);
  }

  Status write(SecretStore& store, const remote::Secrets& values, std::string_view verb) const {
    if (auto written = store.set(values); !written) return written;
    for (const auto& [name, value] : values) say(fmt::format("{}: {} {}", store.path(), verb, name));
    show_notices(store);
    return success();
  }

  void show_notices(const SecretStore& store) const {
    environment_.out << store.new_key_notice();
    remote::warn_if_ignored(project_.root, environment_name_, environment_);
  }

  bool is_named(const std::string& name) const { return std::ranges::count(names_, name) > 0; }
  void say(const std::string& line) const { environment_.out << printable(line) << "\n"; }
  std::string command(const std::string& words) const {
    return model::secret_command(words, environment_name_);
  }

  const Project& project_;
  const CompiledProject& run_;
  const std::string environment_name_;
  const Options& options_;
  Environment& environment_;
  const std::vector<std::string>& names_ = options_.secret.names;
  const DeclaredSecrets declared_ = declared_secrets(run_);
  remote::Keyring keyring_{options_.remote.vault_password_files, environment_};
  remote::Secrets imported_;
};

/// Warns about each value that was imported into one environment, and that another has or would get too.
/// `imported` has the values by environment.
void warn_about_shared_values(const std::map<std::string, remote::Secrets>& imported, const Project& project,
                              const Options& options, Environment& environment) {
  std::map<std::pair<std::string, std::string>, std::set<std::string>> users;  // by name and value
  for (const auto& [user, values] : imported) {
    for (const auto& [name, value] : values) users[{name, value}].insert(user);
  }
  if (users.empty()) return;

  const auto all = tools::check_project(project, {.limits = options.limits, .last = pipeline::Phase::graph});
  for (std::size_t i = 0; i < all.runs.size(); ++i) {
    if (all.runs[i]->sink.has_blocking_errors()) continue;
    for (const auto& [name, secret] : declared_secrets(*all.runs[i])) {
      const auto value = read_printed_file(find_printed_file(secret, project), project);
      if (value && users.contains({name, *value})) users[{name, *value}].insert(all.environments[i]);
    }
  }
  for (const auto& [secret, names] : users) {
    if (names.size() < 2) continue;
    environment.err << fmt::format(
        "herdc: warning: the environments {} share the value of `{}`; give each its own with `{}`\n",
        enumerate({names.begin(), names.end()}), secret.first,
        model::secret_command("set " + secret.first, "NAME"));
  }
}

Status check_secret_arguments(const SecretOptions& given) {
  // The message omits the arguments, because the second one is probably a value.
  if ((given.action == "set" || given.action == "get") && given.names.size() != 1) {
    return Failure{fmt::format("`{}` takes one name{}", given.action,
                               given.action == "set" ? ", and reads the value from standard input" : "")};
  }
  if ((given.action == "list" || given.action == "rekey") && !given.names.empty()) {
    return Failure{fmt::format("`{}` takes no name", given.action)};
  }
  return success();
}

/// Compiles the selected environment or, for an import of all files, each one. Only a connection to the hosts
/// needs the generated files, and with them the pins, which may in turn need the password of a registry.
ProjectCheck compile_for_secrets(const Project& project, const Options& options, Environment& environment) {
  const auto& [action, names] = options.secret;
  auto settings = settings_of(options, environment);
  settings.tolerates_harm = true;  // an upgrade may have to repair the secrets first
  if (action != "generate") settings.last = pipeline::Phase::graph;
  if (action == "import" && names.empty()) return tools::check_project(project, settings);
  ProjectCheck selected;
  selected.runs.push_back(tools::compile_project(project, settings));
  selected.environments.push_back(options.choices.environment);
  return selected;
}

}  // namespace

int run_secret(const Options& options, Environment& environment) {
  if (const auto valid = check_secret_arguments(options.secret); !valid) {
    return report_fatal(valid.failure().message, environment);
  }
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto compiled = compile_for_secrets(*project, options, environment);
  for (const auto& run : compiled.runs) {
    if (!run->sink.has_errors()) continue;
    show_diagnostics(*run, options, environment);
    return exit_fatal;
  }

  std::map<std::string, remote::Secrets> imported;
  auto status = success();
  for (std::size_t i = 0; status && i < compiled.runs.size(); ++i) {
    SecretActions actions(*project, *compiled.runs[i], compiled.environments[i], options, environment);
    status = actions.run();
    if (status) imported[compiled.environments[i]] = actions.imported();
  }
  warn_about_shared_values(imported, *project, options, environment);
  return status ? exit_success : report_fatal(status.failure().message, environment);
}

}  // namespace herdc::cli
