#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"

/// Heuristics that find the names of services in the strings that a process receives.
namespace herdc::topology {

/// A value that configures a process.
struct Setting {
  std::string name;  ///< The variable, the preceding argument or the file name; may be empty.
  std::string text;
  Span span;
};

/// Returns the environment, the command, the checks and the configuration files of a service. A value
/// that differs per host is listed for every host.
std::vector<Setting> settings_of(const model::Model& model, model::ServiceView service);
/// Does the same for an app, or a job on a scheduler.
std::vector<Setting> task_settings_of(const model::Model& model, const model::Declaration& workload);

/// Returns the words of `text` that could be names of declarations or numbers. They point into `text`.
std::vector<std::string_view> words_in(std::string_view text);

/// A "HOST:PORT", or the host of an HTTP or WebSocket URL.
struct MentionedEndpoint {
  std::string host;  ///< in lowercase
  std::int64_t port;
  bool is_port_implied;  ///< by the scheme of the URL
};
std::vector<MentionedEndpoint> endpoints_in(std::string_view text);

/// Returns whether `word`, which is the name of `target` and points into `setting.text`, is used as a host:
/// in `DB_HOST=db`, `-h db`, `db:5432` or a URL such as `postgres://user@db/shop`.
bool is_used_as_host(const Setting& setting, std::string_view word, model::Workload target);

/// Returns the place at which the reader of `edge` uses the name of `target` as a host: one of its
/// `settings`, or else the read of the name. Returns an unknown span if there is none.
Span find_name_use(const model::Edge& edge, model::ServiceView target, const std::vector<Setting>& settings);

/// Returns whether the name of `service` needs no link, because it is that of a host which publishes its
/// ports.
bool is_reached_by_host_name(const model::Model& model, model::ServiceView service);

}  // namespace herdc::topology
