#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "compiler/model/fields.h"
#include "compiler/model/table_cache.h"
#include "compiler/model/value.h"
#include "compiler/support/base/file_system.h"
#include "compiler/support/digraph/digraph.h"

namespace herdc::model {

/// The environment that keeps the names of a project without environments. To achieve that, its name is empty
/// in the model and in `environment.name`.
inline constexpr std::string_view default_environment = "default";

inline constexpr const char* unknown_retired_host_hint =
    "a retired host stays in `hosts` until a deployment has retired it; then remove it from both fields";

/// One host of a `machines` declaration or an agent pool.
struct Host {
  std::string name;
  std::string address;
  std::string rack;  ///< Empty if not set.
  std::string mac;   ///< Empty if not set.
  DeclId machines;
  Span span;
  /// The values that the inventory gives for this host, by the name of a field of its group.
  std::map<std::string, Value> fields = {};
  std::string public_address = {};  ///< IPv4 or IPv6; empty if not set.
  /// A retired host is in no list of hosts, not even in that of its group. Its `fields` also have the `ssh`
  /// and the `connection` of the group.
  bool is_retired = false;
};

/// A fully evaluated declaration. Every field has the type given in the schema, and absent fields have no
/// entry. Use views.h to read the fields.
struct Declaration {
  schema::BlockType kind;
  /// The emitted name: unique per kind and safe as a file name. It is a DNS label, except for apps, where it
  /// may contain dots and includes the group (`qualified_app_name`), and for what an app owns.
  std::string name;
  std::string path;  ///< The name in the source: `zookeeper.data`, `web["shop"]`, `std.zookeeper.image`.
  Span span;         ///< The span of the declared name.
  DeclId owner;      ///< The enclosing declaration; invalid at the top level.
  std::vector<Span> made_from;  ///< The bodies of its components, base first.
  bool library = false;         ///< Declared in the standard library or a package.
  bool is_inline = false;       ///< A `base` for a string such as "postgres:16". Its name is the reference.
  bool in_use = true;           ///< False for unreferenced library declarations and those of other clusters.
  bool valid = true;            ///< False after an error in it; any field may then be missing.
  Fields fields;
  std::map<std::string, Value> outputs;
  /// A field or map entry whose expression reads `host`.
  struct HostReading {
    schema::FieldId field;
    std::string key;  ///< The key of the map entry; empty for the whole field.
    Span number;      ///< The span of `host.number`, if the expression reads it.
  };
  std::vector<HostReading> host_readings;

  /// Returns the value of `field`, or null if it is absent.
  const Value* find(schema::FieldId field) const {
    const auto* entry = fields.find(field);
    return entry == nullptr ? nullptr : &entry->value;
  }
  /// Returns whether the source sets `field`.
  bool is_set(schema::FieldId field) const;
};

/// The reason why one declaration depends on another.
enum class EdgeKind {
  builds,  ///< An image depends on its base, and a service or an app on its image.
  starts,  ///< A service or job reads another one, or `after` or `before` defines an order.
  mounts,
  routes,  ///< A proxy routes to a service or an app.
  reads,
};
/// Returns the name of `kind`, such as "builds".
std::string_view to_text(EdgeKind kind);

/// A dependency between two declarations.
struct Edge {
  DeclId from;  ///< Depends on `to`.
  DeclId to;
  EdgeKind kind;
  Span span;                    ///< The expression that creates the dependency.
  DeclId through{};             ///< If valid, the declaration through which `from` reads `to`.
  bool named_in_after = false;  ///< The edge comes from `after` or `before`, not from reading a value.
  /// If known, the expression that needs the name of `to` to resolve: an entry of `links`, or a read of its
  /// `name`, of the `endpoint` of a port or of a private port.
  Span name_use{};
};

/// A use of the name, the hosts or a port of a service or a proxy, or of an `AppAddress`, with which a
/// process can connect to it.
struct AddressUse {
  DeclId from, to;
  std::string port;  ///< The name of the port; empty if the expression reads none.
  Span span;
};

/// The address at which clients reach a port of an app, wherever its tasks run.
struct AppAddress {
  DeclId provider;  ///< The proxy that listens on it, or the `kubernetes` block that names it.
  std::set<std::string> endpoints;  ///< Each "HOST:PORT" that the source reads.
  Value allow_from;                 ///< The clients that the source names; `none` for the default.
};
/// By app and port name.
using AppAddresses = std::map<std::pair<DeclId, std::string>, AppAddress>;

/// A project file that is copied into the output.
struct InputFile {
  std::string path;
  std::string bytes;
  bool executable = false;
  FileId source;  ///< Its entry in the source map, for the origins of generated lines.
};

/// A file, directory or symbolic link in a build context.
struct ContextEntry {
  std::string path;  ///< Relative to the context.
  FileKind kind = FileKind::regular;
  bool executable = false;
  std::string link_target = {};
  std::string secret_kind = {};    ///< The result of `dockerfile::secret_file_kind`, or empty.
  std::string root_evidence = {};  ///< The result of `dockerfile::packed_root_evidence`.
  bool has_secret = false;         ///< Whether a file with a `secret_kind` has a key or a password in it.
};

/// The build context of a user-written Dockerfile, which images/build.sh reads from the checkout.
struct SourceContext {
  std::string directory;                 ///< Relative to the project root, which is "".
  std::string ignore_path;               ///< The ignore file in the project; empty if there is none.
  std::string ignore_text;               ///< The contents of the ignore file, which are valid.
  std::vector<ContextEntry> entries;     ///< Everything that is not ignored, depth first.
  std::vector<std::string> git_ignored;  ///< The project paths of the files that a `.gitignore` excludes.
};

/// Generated configuration files that a container reads from a host directory. The service's script installs
/// them and reloads the process instead of replacing the container.
struct Configuration {
  std::vector<std::string> files;     ///< Paths in the generated directory: "haproxy/edge.cfg".
  std::string directory;              ///< The directory in the container that holds the files.
  std::vector<std::string> validate;  ///< Runs in the image; exits with 0 if the files are valid.
  std::vector<std::string> verify;    ///< Runs after the reload; exits with 0 if it took effect.
  std::string reload;                 ///< The signal that triggers a reload: "SIGUSR2".
  Span span = {};                     ///< The source of the configuration as a whole.
};

/// The `host.ordinal` of each host of a service, by host name.
using Ordinals = std::map<std::string, std::int64_t, NaturalLess>;

/// The result of an image build, as recorded in herd.lock.
struct Build {
  std::string reference;  ///< The content-addressed reference that this build is valid for.
  std::string id;         ///< "sha256:…"
  std::string digest;     ///< The digest in the registry; empty if the image was not pushed.
  /// The digest of the checkout's files that went into the image or its parents; empty if there are none.
  std::string context = {};
  /// It was made on a host or with build secrets, so no other environment may run it.
  bool is_exclusive = false;

  bool operator==(const Build&) const = default;
};

/// The settings of a third-party image that affect its containers.
struct ImageSettings {
  std::vector<std::string> volumes;  ///< The paths of its `VOLUME` instructions.
  std::string user;                  ///< As in `USER`; empty for root.
  std::vector<std::string> health;   ///< As in Docker's `Healthcheck.Test`: {"CMD", …}; may be empty.

  bool operator==(const ImageSettings&) const = default;
};

/// What `herdc lock` concluded from the history of a third-party image.
struct Inspection {
  std::string verdict;     ///< "dockerfile", "other-builder", "unknown" or "handcrafted"
  std::string evidence;    ///< One line that explains the verdict; may be empty.
  std::int64_t layer = 0;  ///< The layer that decided it, counted from 1; 0 if there is none.
  std::string created_by;  ///< The command of that layer.
  std::string id;          ///< The digest of the configuration, which is Docker's image ID; may be empty.
  std::vector<std::string> layers;    ///< The digests of the uncompressed layers (`rootfs.diff_ids`).
  std::vector<std::string> on_build;  ///< Its `ONBUILD` instructions, which become part of derived images.
  std::optional<ImageSettings> settings = {};  ///< Absent if an older herdc has inspected the image.
  bool is_available = true;  ///< False if the image does not exist for the platform; `evidence` says why.

  bool operator==(const Inspection&) const = default;
};
/// Inspections by "REPOSITORY@DIGEST" and platform.
using Verdicts = std::map<std::string, std::map<std::string, Inspection>>;

/// The file of a Debian package from a third-party repository.
struct DebPin {
  std::string version;
  std::string url;
  std::string digest;  ///< "sha256:…"

  bool operator==(const DebPin&) const = default;
};

/// What herd.lock records about third-party images and packages.
struct ImagePins {
  std::map<std::string, std::string> digests;  ///< By "REPOSITORY:TAG".
  Verdicts verdicts;
  std::map<std::string, DebPin> debs = {};  ///< By `image::ThirdPartyPackage::key`.
};

/// An `allow` for a check of `herdc plan`.
struct PlanSuppression {
  std::string code;         ///< "HERD7053"
  std::string declaration;  ///< The name of the declaration whose block contains it.
  std::string reason;
  Span region = {};  ///< That block.
  bool is_expired = false;
};

/// The evaluated program for one cluster, which is the input of checks and backends.
///
/// Ids follow the source order. `of_kind`, edges and maps do not, so reordering declarations does not change
/// the output.
struct Model {
  IdVector<DeclId, Declaration> declarations;
  IdVector<HostId, Host> hosts;
  IdVector<InputFileId, InputFile> files;
  std::vector<Edge> edges;               ///< Sorted and unique.
  std::vector<Edge> outside_edges;       ///< Edges that start in another cluster.
  std::vector<AddressUse> address_uses;  ///< Of all clusters; see topology/isolation/access.h.
  AppAddresses app_addresses;            ///< Those that the source reads, in all clusters.
  /// False in a rollback to a source of 1.0.0, whose containers needed no reference to an unauthenticated
  /// port.
  bool guards_open_servers = true;
  DeclId cluster;
  std::vector<HostId> retired_hosts;  ///< Those of `cluster`. A group that has no others is not in use.
  /// The names in `retired` that are no hosts here, which another environment must therefore have.
  std::map<std::string, Span> retired_elsewhere;
  /// With the cluster's name, these two identify a deployment to its hosts. Each is empty if there is none,
  /// and so is the `default_environment`.
  std::string environment, project_id;
  /// Returns the name that selects the environment, for messages.
  std::string environment_label() const {
    return environment.empty() ? std::string(default_environment) : environment;
  }
  /// The `VaultEnvelope::version` of each value in the secrets file, by name. No generated file may use it.
  std::map<std::string, std::string> secret_versions;
  std::string secret_key_id;  ///< The ID of that file's key; empty unless it has exactly one.
  ImagePins pins;
  /// Whether a pin is missing for which the source does not suppress HERD7001. A deployment then fails if it
  /// skips something.
  bool requires_missing_pin = false;
  std::map<std::string, Ordinals> ordinals;          ///< By name, for services that read `host.ordinal`.
  std::map<std::string, Ordinals> earlier_ordinals;  ///< `ordinals` before this compilation.
  bool signs_builds = false;                         ///< Whether the project has herd.signers.
  std::map<std::string, Build> builds;               ///< By `image::build_key`.
  std::map<std::string, std::int64_t> rebuilds;      ///< The number of requested rebuilds, by image name.
  /// The Kubernetes node ports through which proxies reach apps, by app and port name.
  std::map<std::pair<DeclId, std::string>, std::int64_t> node_ports;
  std::map<DeclId, DeclId>
      runners;  ///< Maps a generated service to the `proxy`, `dns`, `dhcp` or `pxe` that it runs.
  std::map<DeclId, Configuration> configurations;  ///< By service.
  std::map<DeclId, DeclId> replicas;  ///< Maps each service that `expand_replicas` has added to its original.
  /// The jobs as declared. `expand_jobs` has replaced each of them in `declarations` with a service.
  std::map<DeclId, Declaration> jobs;
  /// The context of each image whose Dockerfile is not in the standard library.
  std::map<DeclId, std::shared_ptr<const SourceContext>> source_contexts;
  std::map<DeclId, DeclId> dockerfile_bases;  ///< The declared image or base that a Dockerfile builds on.
  std::vector<PlanSuppression> plan_suppressions;
  std::vector<std::vector<DeclId>> by_kind;  ///< Empty until `mark_finished` is called.
  TableCache tables;                         ///< See tables.h.

  bool is_finished() const { return !by_kind.empty(); }
  const Declaration& operator[](DeclId id) const { return declarations[id]; }
  /// Returns the id of `declaration`, which must be an element of `declarations` and not a copy.
  DeclId id_of(const Declaration& declaration) const;
  /// Returns the declarations of `kind` that are in use, sorted by name.
  std::vector<DeclId> of_kind(schema::BlockType kind) const;
  /// Returns the hosts of a service, proxy, `machines` declaration or agent pool, in order; otherwise none.
  std::vector<HostId> hosts_of(DeclId id) const;
};

/// Builds the index that speeds up `of_kind`, and lets the model keep the tables that are derived from it.
/// Call it when its declarations, edges and hosts are complete, and again if they change.
void mark_finished(Model& model);

/// Returns the span of a field's value, or that of the declaration if the field is absent. This is for fields
/// that are chosen at run time; otherwise use views.h.
Span field_span(const Declaration& declaration, schema::FieldId field);

using EdgeFilter = std::function<bool(const Edge&)>;

/// Returns the dependency graph, with those edges that pass `filter`. An arc leads to a dependency.
Digraph<DeclId> dependencies(const Model& model, const EdgeFilter& filter);
/// Returns the reverse of that graph, in which an arc leads to a dependent.
Digraph<DeclId> dependents(const Model& model, const EdgeFilter& filter);

/// Works like `Model::of_kind`, but skips declarations that are invalid or that use an invalid image, volume
/// or secret, directly or indirectly.
std::vector<DeclId> valid_of_kind(const Model& model, schema::BlockType kind);

/// Returns the entry for `host` if `value` is a `PerHost`, and `value` itself otherwise.
const Value& for_host(const Value& value, HostId host);
/// Formats a scalar like `scalar_text`, and a host as its name. Returns "" for other values.
std::string word(const Model& model, const Value& value);

/// A field or map entry that a `remove` statement took from a declaration.
struct RemovedField {
  std::string declaration;  ///< The path of the declaration.
  schema::FieldId field;
  std::string entry;  ///< The key of the entry; empty for the whole field.
  Span span;          ///< The operand of `remove`.
};

/// Sorts the edges by the paths of their ends, so that the output does not depend on the order of
/// declarations.
void sort_edges(Model& model);

}  // namespace herdc::model
