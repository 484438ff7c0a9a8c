#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/pipeline/compile.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/platform/environment.h"
#include "tools/cli/log_time.h"
#include "tools/project/project.h"

/// The parsed command line. All commands share one `Options`, and each reads only its own members.
namespace herdc::cli {

using platform::Environment;

using tools::default_entry;

/// The value of `--color`.
enum class Color { automatic, always, never };

/// The options of `herdc audit`.
struct AuditOptions {
  std::vector<std::string> inputs;  ///< paths, or image names with --docker
  std::string project;              ///< "" selects cluster.herd, if it exists
  std::string require;              ///< the name of a level, or ""
  bool docker = false;
  bool running = false;
  bool rebuild = false;
};

/// The options of the commands that contact hosts.
struct RemoteOptions {
  std::string cluster;             ///< "" selects the only cluster
  std::vector<std::string> hosts;  ///< --limit
  std::vector<std::string> only;
  std::vector<std::string> rebuild;
  std::vector<std::string> new_hosts;  ///< --accept-new-host
  std::vector<std::string> take_over;
  std::vector<std::string> replaced;      ///< --replace
  std::vector<std::string> former_hosts;  ///< --allow-host
  std::vector<std::string> skipped_checks, skipped_gates, skipped_route_checks;
  std::vector<std::string> empty_volumes;         ///< --init-volume
  std::vector<std::string> started_services;      ///< --start
  std::vector<std::string> discarded_containers;  ///< --discard-changes
  std::string restart_id;                         ///< see `deploy::Settings`
  std::vector<std::string> ssh_options;           ///< as arguments of ssh
  std::string sudo_password_file;                 ///< "prompt" asks for the password, here and below
  std::vector<std::string> vault_password_files;
  std::vector<std::string> service_options, provision_options, launch_options;
  std::string launch_host;
  std::string build_network;
  std::vector<std::string> build_hosts;
  std::string signing_key;
  std::size_t parallel = 32;
  std::optional<int> wait, timeout;  ///< in seconds
  bool yes = false;
  bool prune = false;
  std::vector<std::string> broken_locks;       ///< --break-lock
  std::vector<std::string> adopting_services;  ///< --adopt; "true" if the flag has no value
  std::vector<std::string> deleted_copies;     ///< --delete-old-copy
  std::string service;                         ///< logs, run, exec, restart
  std::string host;                            ///< logs, exec
  std::vector<std::string> arguments;          ///< the words after `--`
  std::vector<std::string> reinstalled;        ///< the HOSTs of `herdc reinstall`
  bool only_outdated = false;
  std::vector<std::string> tolerated;  ///< --allow-downtime
  std::string entry;                   ///< rollback: --to; history: --diff
  bool upgrade = false;
  bool is_temporary = false;  ///< --rm
  bool no_terminal = false;
  std::optional<int> tail;
  bool usage = false;
};

/// The options of `herdc logs`.
struct LogOptions {
  std::optional<LogTime> since;
  std::optional<Regex> grep;  ///< matches the whole of each line that contains the user's pattern
  int previous = 0;           ///< how many containers to go back
  bool follow = false;
  bool timestamps = false;
};

/// The options of `herdc import`.
struct ImportOptions {
  std::string kind;
  std::vector<std::string> inputs;
  std::vector<std::string> variables;
  bool accepts_losses = false;
  bool routes = false;  ///< --traefik-routes
};

/// The arguments of `herdc secret`.
struct SecretOptions {
  std::string action;
  std::vector<std::string> names;
};

/// The options of `herdc up` and `herdc down`.
struct LocalOptions {
  int port = 8080;
  bool print = false;
  bool volumes = false;
};

/// The parsed command line. Comments name the option, or the command that uses a field.
struct Options {
  std::vector<std::string> line;  ///< all arguments; part of the build cache key
  std::string file = default_entry;
  std::string output;  ///< -o; "" selects `generated` next to the entry file
  std::optional<pipeline::Phase> print;
  std::string layers;         ///< --print=layers: NAME.FIELD
  sema::BuildConfig choices;  ///< --env, --param
  Limits limits;              ///< --max
  Color color = Color::automatic;
  bool quiet = false;
  bool verbose = false;
  bool locked = false;
  bool timings = false;
  bool tolerates_harm = false;                 ///< set by rollback; see `DiagnosticSink::tolerate_harm`
  std::string format = "text";                 ///< the valid values depend on the command
  std::string from = "HEAD";                   ///< plan, check: a git revision; plan: or a source directory
  bool has_from = false;                       ///< plan: whether `--from` was given
  bool exit_code = false;                      ///< plan
  int survive = 0;                             ///< check: the number of simultaneous failures, or 0
  std::string today;                           ///< --today, as YYYY-MM-DD, or ""
  std::string generated_location;              ///< blame: PATH[:LINE] of a generated file
  std::string impact;                          ///< blame: FILE:LINE of a source file
  std::vector<std::string> codes;              ///< explain: codes or keywords
  std::string shell;                           ///< completion
  std::vector<std::string> words;              ///< reference: names; fmt: paths
  std::string around;                          ///< graph
  std::string picture_format;                  ///< graph, lineage: "" infers the format from `output`
  bool everything = false;                     ///< graph
  std::string image;                           ///< lineage
  bool dry_run = false;                        ///< --dry-run; fmt: --check
  bool diff = false;                           ///< fmt
  std::string directory = ".";                 ///< init
  std::vector<std::string> new_hosts;          ///< init, import
  std::string ci;                              ///< init: a CI system, or ""
  std::vector<std::string> refresh;            ///< lock
  std::vector<std::string> unsigned_packages;  ///< lock
  std::string release;                         ///< lock: an image with a tag or a digest
  std::vector<std::string> files = {default_entry};          ///< check: files and directories
  bool staged = false;                                       ///< check
  bool fix = false;                                          ///< check
  tools::Selection selection;                                ///< check
  bool builds_images = false;                                ///< build --images
  bool compare = false;                                      ///< build --check
  bool update = false;                                       ///< lock
  bool outdated = false;                                     ///< lock
  bool built = false;                                        ///< lock
  std::vector<std::string> moved_volumes, restored_volumes;  ///< plan, deploy: --move and --restore
  std::vector<std::string> changeable_volumes;               ///< plan, deploy: --allow-data-change
  AuditOptions audit;
  ImportOptions import;
  LogOptions logs;
  RemoteOptions remote;
  LocalOptions local;
  SecretOptions secret;
};

inline constexpr int exit_success = 0;
inline constexpr int exit_findings = 1;
inline constexpr int exit_fatal = 2;

}  // namespace herdc::cli
