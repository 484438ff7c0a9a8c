#pragma once

#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "compiler/model/model.h"
#include "compiler/model/relocations.h"

/// The ledger lists what each workload holds: its data, ports, members and fixed values. The compiler writes
/// it to `ledger/`, and the hosts record the one that was deployed. docs/reference/ledger.md describes it.
namespace herdc::ledger {

/// Its place in the generated directory.
inline constexpr std::string_view directory = "ledger/";

/// Each comment names the columns that the kind uses.
enum class Kind {
  workload,     ///< `subject`: "service", "job" or "app". `value`: what a renamed workload has in common.
                ///< `name`: "single" for a service of which only one copy may run.
  host,         ///< A service or a job runs on `host`. `value`: the address of that host.
  data,         ///< `subject`: the path in the container. `host`, `value`: the location. `name`: the volume.
  unconfirmed,  ///< Only in a record: like `data`, but there may be none yet, or only its host says so.
  port,         ///< `subject`: "80/tcp" or "5000-5010/udp", on `host`. `value`: its address, if it has one.
  members,      ///< `value`: the hosts of an ensemble, separated by commas.
  fixed,        ///< `subject` must keep its `value`, on `host` and for the data at `site`. `name`: the code.
  survivors,    ///< `subject`: how many hosts have to stay if others leave with data: none, one or majority.
  exempt,       ///< Excuses the entries with this `subject` and `name`, at this location if it has one.
  previous,     ///< `workload` is a volume. `subject`: move, restore or leave. `host`, `value`: the location.
  allow,        ///< A suppression. `subject`: the code. `value`: the reason.
};

/// One line of a ledger. No member contains a control character.
struct Entry {
  std::string workload;
  Kind kind;
  std::string subject = {}, host = {}, value = {}, name = {};
  /// For data on a scheduler, whose name is in `host`: where the scheduler puts it. That counts instead.
  std::string site = {};
  /// The sources of the entry, and of the mount point, path or site in it. They are not stored or compared.
  Span span = {};
  std::vector<Span> location_spans = {};

  bool is_data() const { return kind == Kind::data || kind == Kind::unconfirmed; }
  bool is_on_scheduler() const { return is_data() && !site.empty(); }
  /// Returns the location as a `previous` block names it.
  model::DataLocation location() const { return {host, value}; }

  auto columns() const { return std::tie(workload, kind, subject, host, value, name, site); }
  bool operator==(const Entry& other) const { return columns() == other.columns(); }
  auto operator<=>(const Entry& other) const { return columns() <=> other.columns(); }
};

using Ledger = std::set<Entry>;

/// Returns the ledger of a model without errors. That of an empty model is empty.
Ledger ledger_of(const model::Model& model);

/// Returns the entries of one kind of a workload.
std::ranges::subrange<Ledger::const_iterator> entries_of(const Ledger& ledger, const std::string& workload,
                                                         Kind kind);

/// Returns the entry of the kind `workload`, or null if the ledger lacks the workload.
const Entry* find_workload(const Ledger& ledger, const std::string& workload);

/// Returns whether the ledger has a service with `replication = "single"`.
bool is_single(const Ledger& ledger, const std::string& workload);

/// Returns whether the ledger has a service or a job on a host.
bool runs_on(const Ledger& ledger, const std::string& workload, const std::string& host);

/// Returns whether `ledger` has the entry `previous` for any volume. A rename must not make it count again.
bool has_previous(const Ledger& ledger, const Entry& previous);

/// Returns the entry for one location of a `previous` block.
Entry previous_entry(const model::Relocation& relocation, const model::DataLocation& location);
/// Returns the entry for a suppression that applies to `workload`.
Entry allow_entry(const std::string& workload, const model::PlanSuppression& suppression);

/// Formats an entry as columns that are separated by tabs, without a newline. An empty column is `-`, or is
/// left out at the end.
std::string to_text(const Entry& entry);
/// Parses the result of `to_text`. Returns std::nullopt for an unknown kind or a control character.
std::optional<Entry> parse_entry(std::string_view line);

}  // namespace herdc::ledger
