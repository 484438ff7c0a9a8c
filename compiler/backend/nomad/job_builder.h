#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "compiler/formats/artifact/document.h"
#include "compiler/images/contexts.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

/// The translation of an app or a job into a Nomad job with one task group and one task.
namespace herdc::nomad {

using artifact::Document;

inline constexpr std::int64_t mebibyte = 1 << 20;

/// The inputs that all jobs of a cluster share.
struct ClusterContext {
  ClusterContext(const model::Model& of_cluster, const image::Contexts& built, std::string tree);

  const model::Model& model;
  const image::Contexts& images;
  std::string owner;  ///< the name of the generated directory, which includes the environment
  /// The values of each attribute, including `hostname`, among the clients of each Nomad service.
  std::map<model::DeclId, std::map<std::string, std::map<std::string, Span>>> attributes;
};

/// The state while one job is built.
struct JobBuilder {
  JobBuilder(const ClusterContext& context, model::DeclId id, DiagnosticSink& diagnostics);
  JobBuilder(const JobBuilder&) = delete;

  /// Formats a scalar for an argument or a variable. Reports a NUL byte.
  std::string word(model::AnyView value) const;
  /// Reports a value that Nomad does not support. `what` is written like source code.
  void unsupported(Span span, const std::string& what, const std::string& hint) const;
  /// Reports that Nomad would reject the job or fail to start it.
  void invalid(Span span, const std::string& problem, const std::string& hint) const;

  const ClusterContext& cluster;
  const model::Model& model;
  const model::Declaration& declaration;
  const model::AppView app;  ///< absent for a job
  const model::JobView job;  ///< absent for an app
  const std::optional<model::Declaration> job_as_service;
  const model::Workload workload;  ///< the fields that apps and jobs share
  const std::string id;
  DiagnosticSink& sink;

  Document root, group, task, config;  ///< the objects that `build_job` nests, outermost first
};

/// Returns the ID of the Nomad job. A dot becomes `~`, because the path of the job's variable contains the ID
/// and cannot contain dots.
std::string job_id(const model::Declaration& declaration);

/// Returns the name of the Nomad service for a port: "shop-http", with a hash if that could be ambiguous.
std::string service_name(const model::Declaration& app, std::string_view port);

/// Returns the name of a port in Nomad's variables and port lists.
std::string port_label(std::string_view port);

/// How Nomad replaces the tasks of an app.
struct Rollout {
  std::int64_t canaries;  ///< new tasks that must be healthy before any old task stops
  std::int64_t parallel;  ///< the remaining tasks that are stopped and replaced at a time
};
/// Translates the `upgrade` of an app with `count` instances.
Rollout rollout_of(const model::Model& model, model::AppView app, std::int64_t count);

/// Returns the body of a request that registers an app or a job. Reports everything that Nomad would reject
/// or misinterpret; the document is then incomplete.
Document build_job(const ClusterContext& cluster, model::DeclId id, DiagnosticSink& sink);

// The steps of `build_job` that have their own files.
void build_driver(JobBuilder& builder);
void build_environment(JobBuilder& builder);
void build_network(JobBuilder& builder);
void build_placement(JobBuilder& builder);
void merge_raw_fields(JobBuilder& builder);

/// Adds the names that the app or the job uses to `config`, which holds the Docker options of one of its
/// tasks.
void put_host_entries(const JobBuilder& builder, Document& config);

inline Document text(std::string value, Span span) {
  return Document::string(std::move(value), span);
}

/// Returns a duration in nanoseconds, the unit of Nomad's API.
inline Document nanoseconds(model::Duration duration, Span span) {
  return {
      artifact::Number{duration.milliseconds == 0 ? "0" : std::to_string(duration.milliseconds) + "000000"},
      span};
}

/// Marks a value that `nomad { … }` may replace.
inline Document by_default(Document value) {
  value.is_default = true;
  return value;
}

inline void put_members(Document&) {}
/// Adds members to `object`. The arguments alternate between names and values.
template <class... More>
void put_members(Document& object, const char* name, Document value, More&&... more) {
  object.put(name, std::move(value));
  put_members(object, std::forward<More>(more)...);
}

/// Returns an object that is printed on one line. See `put_members` for the arguments.
template <class... Members>
Document record(Span span, Members&&... members) {
  auto object = Document::object(span);
  object.on_one_line = true;
  put_members(object, std::forward<Members>(members)...);
  return object;
}

/// Appends `item` to the array `name` of `object`, which is created if it is missing. Returns the array.
Document& append(Document& object, const std::string& name, Document item);

/// Returns a template that prints a secret, filtered by `pipeline`.
///
/// launch.sh stores each value in Base64 as the item REVISION/NAME of the job's variable, and sets the
/// revision in the job's metadata. Each version of a job thus keeps its own values during an update and a
/// rollback.
std::string secret_template(const JobBuilder& builder, const std::string& name, std::string_view pipeline);

}  // namespace herdc::nomad
