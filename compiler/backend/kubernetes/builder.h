#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/document.h"
#include "compiler/images/contexts.h"
#include "compiler/model/topology/apps.h"
#include "compiler/model/topology/engines/kubernetes.h"
#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

/// The translation of one app or job into Kubernetes objects. Source of all facts: Kubernetes 1.34.
namespace herdc::kubernetes {

using artifact::Document;
using topology::dns_label;

inline constexpr std::string_view engine_name = "kubernetes";

/// What the apps and jobs of a cluster share.
struct Cluster {
  Cluster(const model::Model& cluster_model, const image::Contexts& cluster_images, std::string tree_name);

  const model::Model& model;
  const image::Contexts& images;
  const std::string tree;  ///< the owner of the objects: the name of the cluster and its environment
  std::map<model::DeclId, Span> routes;  ///< the first reference of a proxy to each app
};

/// A port of an app.
struct Port {
  model::PortView source;
  std::string name;     ///< a DNS label
  std::int64_t number;  ///< in the container
};

/// The state of a translation. The `build_` functions fill in the container and the pod, and `build_objects`
/// then assembles the objects.
class Builder {
 public:
  Builder(const Cluster& owner, model::DeclId declaration, DiagnosticSink& diagnostics);
  Builder(const Builder&) = delete;  // `workload` may point to a member

  /// Reports a value that the API server or the kubelet would reject.
  diagnostics::Diagnostic& reject(Span span, std::string_view reason) const;
  /// Reports a value that Kubernetes has no equivalent for.
  void report_unsupported(Span span, std::string_view what, std::string hint) const;

  /// Returns whether the app needs a StatefulSet: for its claims, or because only that never replaces a pod
  /// that may still be running. Call this after `build_volumes`.
  bool is_stateful_set() const;

  /// Returns the name of the objects with `suffix`.
  Document name_with(std::string_view suffix = "") const;
  /// Returns the labels that identify the pods. They never change, because selectors are immutable.
  Document selector() const;
  /// Returns `selector` and the labels by which launch.sh recognizes the objects of this cluster.
  Document labels() const;
  /// Returns an object with its type and metadata.
  Document new_object(std::string_view version, std::string_view kind, Span span,
                      std::string_view suffix = "") const;
  /// Converts a duration to whole seconds. Reports an error if it is less than `least` or has a fraction.
  Document seconds(model::Typed<model::Duration> duration, std::int64_t least) const;
  /// Adds a secret to the Secret, and returns its key there. launch.sh removes one trailing newline from the
  /// value of a variable.
  Document secret_key(model::SecretView secret, bool is_variable, Span use);
  /// Does the same for a string that contains secrets.
  Document secret_key(model::Typed<std::string> text);

  const Cluster& cluster;
  const model::Model& model;
  const model::DeclId id;
  const model::AppView app;  ///< absent for a job
  const model::JobView job;  ///< absent for an app

 private:
  const model::Declaration job_as_service_;

 public:
  const model::Workload workload;  ///< the fields that apps and jobs share
  const model::KubernetesView target;
  const std::string name;
  const topology::Exclusivity exclusivity;  ///< of an app
  DiagnosticSink& sink;

  std::vector<Port> ports;
  /// The entries of the Secret that launch.sh creates, by key. A string that contains secrets has an absent
  /// view.
  std::map<std::string, model::SecretView> secrets;
  std::vector<Span> exclusive;  ///< the reasons why an old and a new pod cannot run side by side
  Document container, pod;      ///< `pod` is the template, with `metadata` and `spec`
  Document claims;              ///< the templates of persistent volume claims
  std::vector<Document> objects;
};

/// Returns the path of the manifest of an app or a job in the generated directory.
std::string manifest_path(const model::Model& model, const model::Declaration& workload);

/// Fills `builder.objects` in the order in which they are applied. The one with the pod template is last.
void build_objects(Builder& builder);

/// Adds a line to the /etc/hosts of the pod.
void add_host_alias(Builder& builder, Document address, Document name);

void build_container(Builder& builder);
void build_ports(Builder& builder);
void build_probes(Builder& builder);
void build_volumes(Builder& builder);
void build_placement(Builder& builder);
/// Appends the Services and the Ingress to `builder.objects`.
void add_services(Builder& builder);

/// Merges one part of the `kubernetes` block into `target`, and applies the rules for images and host access.
void merge_raw_fields(const Builder& builder, Document& target, model::MapView<model::AnyView> fields);

/// Returns the port called `name`, or else the first TCP port. Reports an error and returns null if there is
/// none.
const Port* find_tcp_port(const Builder& builder, model::Typed<std::string> name);

/// Returns the object at a dotted path below `object`. Missing objects are added with `span`.
Document& object_at(Document& object, std::string_view path, Span span);
/// Sets the member at a dotted path, and returns it.
Document& put(Document& object, std::string_view path, Document value);
/// Appends to the array at a dotted path, and returns the new item.
Document& append(Document& object, std::string_view path, Document item);

inline Document text(std::string_view value, Span span) {
  return Document::string(std::string(value), span);
}
/// Formats a size as a quantity, such as "256Mi".
Document quantity(model::Bytes size, Span span);
/// Escapes a command, an argument or a variable's value, in which the kubelet expands `$(NAME)` and `$$`.
/// Reports a NUL byte.
Document literal(const Builder& builder, std::string_view value, Span span);

/// Reports an error unless `key` is a valid key of a label or an annotation.
void check_key(const Builder& builder, const std::string& key, Span span);

}  // namespace herdc::kubernetes
