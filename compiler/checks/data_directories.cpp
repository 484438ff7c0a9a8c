#include "compiler/checks/data_directories.h"

#include <algorithm>
#include <array>

#include "compiler/model/official_images.h"
#include "compiler/model/tables.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::checks {
namespace {

std::string without_final_slash(const std::string& path) {
  return path.substr(0, path.find_last_not_of('/') + 1);
}

/// Adds the paths of the `VOLUME` instructions in the target stage, in both shell form and JSON form.
void add_dockerfile_volumes(const model::TargetStage& stage, std::vector<DataDirectory>& directories) {
  for (const auto& instruction : stage.instructions) {
    if (instruction.keyword != "VOLUME") continue;
    for (const auto& word : instruction.words) {
      const Span span{stage.source, static_cast<std::uint32_t>(word.range.begin),
                      static_cast<std::uint32_t>(word.range.end)};
      for (const auto& item : split(replace_all(replace_all(word.text, "[", ","), "]", ","), ",")) {
        const auto path = replace_all(item, "\"", "");
        if (path.starts_with('/') && path.find('$') == std::string::npos) {
          directories.push_back({without_final_slash(path), span, true});
        }
      }
    }
  }
}

std::vector<DataDirectory> directories_of_image(const Model& model, DeclId own) {
  std::vector<DataDirectory> directories;
  for (const auto id : model::image_lineage(model, own)) {
    if (const auto* settings = model::settings_of(model, id)) {
      for (const auto& path : settings->volumes) {
        directories.push_back({without_final_slash(path), model[id].span, true});
      }
    }
    const auto image = model::as<ImageView>(model[id]);
    for (const auto path : image.keeps()) directories.push_back({*path, path.span()});
    if (image.keeps()) break;
    add_dockerfile_volumes(*model::target_stage(model, id), directories);
  }
  return directories;
}

/// Returns the words of the command of `workload`.
std::vector<std::string> command_words(Workload workload) {
  std::vector<std::string> words;
  for (const auto& string : process_strings(workload)) {
    if (string.name != "entrypoint" && string.name != "cmd" && string.name != "args") continue;
    std::ranges::move(split(string.text, " "), std::back_inserter(words));
  }
  return words;
}

/// Returns whether an official image runs its server. Backups and migrations use the same images as clients,
/// and Redis Sentinel is the server's program without its data.
bool runs_database_server(Workload workload) {
  constexpr auto servers = std::to_array<std::string_view>(
      {"postgres", "mysqld", "mariadbd", "mongod", "redis-server", "valkey-server"});
  const auto words = command_words(workload);
  if (contains(words, "--sentinel")) return false;
  for (const auto& word : words) {
    if (word == "exec" || word.ends_with("docker-entrypoint.sh")) continue;
    return word.starts_with('-') || contains(servers, base_name(word));
  }
  return true;
}

/// Returns whether a workload replaces the program of its image with one that serves no port, such as a
/// client.
bool runs_other_program(Workload workload) {
  const auto is_program = [](const auto& string) {
    return string.name == "entrypoint" || string.name == "cmd";
  };
  return workload.ports().empty() && std::ranges::any_of(process_strings(workload), is_program);
}

/// Returns whether an option, a configuration file or a Dockerfile may put a database somewhere else.
bool may_move_database(const Model& model, Workload workload) {
  constexpr auto options = std::to_array<std::string_view>(
      {"data_directory", "env pgdata", "datadir", "dbpath", "configsvr", "--dir", "\ndir "});
  const auto settings = settings_text(model, workload);
  const auto is_postgres_option = [](const std::string& word) {
    return word == "-D" || word.starts_with("-D/");
  };
  return std::ranges::any_of(command_words(workload), is_postgres_option) ||
         std::ranges::any_of(options,
                             [&](auto option) { return settings.find(option) != std::string::npos; });
}

/// Returns whether Redis or Valkey is meant to keep its data: it has a log, or it has snapshots and a
/// volume that is not for settings, logs or sockets.
bool is_persistent_cache(const Model& model, Workload workload) {
  // An empty argument leaves two spaces, or one at the end of the line.
  static const Regex no_snapshots(R"((?s).*(--save [ \n]|(--|\n)save (""|'')).*)");
  const auto settings = settings_text(model, workload) + "\n";
  if (settings.find("appendonly yes") != std::string::npos) return true;
  if (no_snapshots.matches(settings)) return false;
  constexpr auto other_purposes = std::to_array<std::string_view>(
      {"etc", "conf", "config", "certs", "tls", "log", "logs", "run", "tmp", "backup", "backups"});
  for (const auto& [target, mount] : workload.mounts()) {
    const auto is_other = [&](const std::string& part) { return contains(other_purposes, part); };
    if (!mount.read_only().is_true() && model::volume_type(model[*mount.volume()]) == "directory" &&
        std::ranges::none_of(split(target, "/"), is_other)) {
      return true;
    }
  }
  return false;
}

/// Returns the directory of an official database, given the `declared` ones of its image.
std::optional<DataDirectory> database_directory(Workload workload, const model::OfficialDatabase& database,
                                                const std::vector<DataDirectory>& declared) {
  const auto& facts = *database.facts;
  if (const auto moved = env_var(workload, facts.data_variable); moved) {
    const auto path = moved.text().value_or("");
    if (!path.starts_with('/')) return std::nullopt;
    return DataDirectory{without_final_slash(path), moved.span()};
  }
  const auto data_path = facts.may_be_cache ? "/data" : facts.data_path;
  for (const auto& [target, mount] : workload.mounts()) {
    // PostgreSQL 18 and later keep the data below their `VOLUME`, in a directory for the major version.
    if (target.starts_with(data_path + "/") && is_digit(target[data_path.size() + 1])) {
      return DataDirectory{target, mount.span()};
    }
  }
  for (const auto& directory : declared) {
    if (is_within(directory.path, data_path)) return directory;
  }
  for (const auto& [target, mount] : workload.mounts()) {  // herd.lock may lack the image's settings
    if (is_within(target, data_path)) return DataDirectory{target, mount.span()};
  }
  return std::nullopt;
}

/// Returns the nearest image of `workload` that sets `keeps`. The result may be absent.
ImageView keeping_image(const Model& model, Workload workload) {
  for (const auto id : model::image_lineage(model, *workload)) {
    if (const auto image = model::as<ImageView>(model[id]); image.keeps()) return image;
  }
  return {};
}

/// Returns the vital directories of a workload whose images have no `keeps`.
std::vector<DataDirectory> database_directories(const Model& model, Workload workload) {
  auto declared = data_directories(model, workload);
  const auto official = model::official_database(model, *workload);
  if (!official && declared.size() != 1) return {};
  const auto merged = with_image_defaults(model, workload);
  const Workload process(merged);
  if (!runs_database_server(process)) return {};
  if (!official) {
    // Without a volume, Redis does not count as an official database.
    const bool has_log = workload.mounts().empty() && model::may_be_database(model, *workload) &&
                         is_persistent_cache(model, workload);
    if (!(has_log || model::is_database(model, *workload))) return {};
    return declared;
  }
  if (may_move_database(model, workload)) return {};
  if (official->facts->may_be_cache && !is_persistent_cache(model, workload)) return {};
  const auto directory = database_directory(process, *official, declared);
  return directory ? std::vector{*directory} : std::vector<DataDirectory>{};
}

}  // namespace

std::vector<DataDirectory> data_directories(const Model& model, Workload workload) {
  return workload.image() ? *model::derived(model, directories_of_image, *workload.image())
                          : std::vector<DataDirectory>();
}

std::vector<DataDirectory> vital_directories(const Model& model, Workload workload) {
  if (model::replication_of(model, *workload).mode == model::Replication::Mode::stateless) return {};
  const auto image = keeping_image(model, workload);
  if (!image) return database_directories(model, workload);
  if (image->library &&
      (runs_other_program(workload) || (image->name == "valkey" && !is_persistent_cache(model, workload)))) {
    return {};
  }
  std::vector<DataDirectory> directories;
  for (const auto path : image.keeps()) directories.push_back({*path, path.span()});
  return directories;
}

std::optional<std::string> mount_holding(const Model& model, Workload workload,
                                         const std::string& directory) {
  std::optional<std::string> innermost;
  const auto consider = [&](const std::string& target) {
    if (is_within(directory, target) && (!innermost || target.size() > innermost->size())) innermost = target;
  };
  for (const auto& [target, mount] : workload.mounts()) consider(target);
  for (const auto& [target, tmpfs] : workload.tmpfs()) consider(target);
  const auto is_in_between = [&](const DataDirectory& declared) {
    return declared.is_volume && is_within(directory, declared.path) &&
           declared.path.size() > innermost->size();
  };
  if (!innermost || std::ranges::any_of(data_directories(model, workload), is_in_between)) {
    return std::nullopt;
  }
  return innermost;
}

bool is_exclusive_writer(const Model& model, Workload workload) {
  const auto image = keeping_image(model, workload);
  return (image && image->library) || model::is_database(model, *workload);
}

}  // namespace herdc::checks
