#pragma once

#include <string>

#include "tools/graph/picture.h"

/// The labels that all output formats share.
namespace herdc::diagram {

/// Returns the title of a node: "zookeeper", or for merged nodes `site[…]` or "mirror, places, search, …".
std::string title(const Node& node);
/// Compresses runs of numbered names into host patterns, such as "ops[100..120 step 10]".
std::vector<std::string> ranges(const std::vector<std::string>& names);
/// Joins the first three names and abbreviates the rest as "…".
std::string abbreviated(const std::vector<std::string>& names);
/// Returns the title of a picture: "demo", or "demo in staging" if an environment was selected.
std::string title(const Picture& picture);
/// Returns the kind of a node, such as "service", or "server" for an address that herdc does not manage.
std::string_view kind(const Node& node);
/// Returns the subtitle of a node: "service on 3 hosts", "36 apps, 84 tasks".
std::string subtitle(const Node& node);
/// Returns the wrapped details of a node, or its subtitle if it has none.
std::vector<std::string> lines_below_title(const Node& node);
/// Returns the legend for a kind of edge: "sends requests to", "starts after".
std::string_view verb(Dependency kind);
/// Returns the phrase between the two names of an edge, such as "partly starts after".
std::string verb(const Picture& picture, const Edge& edge);

/// Formats a count and a noun: "3 hosts", "1 host".
std::string counted(std::int64_t count, std::string_view thing);

/// The labels of one machine, of several identical machines, or of all agent pools together.
struct Box {
  struct Row {
    std::string name, amount;  ///< "zookeeper", "1 cpu, 2 GiB"
  };
  struct Usage {
    std::string text;  ///< "4 of 16 cpus", or "4 cpus in total" if the capacity is unknown.
    std::int64_t requested = 0;
    std::int64_t capacity = 0;  ///< 0 if unknown.
  };
  std::string title, detail;  ///< "ops100", "10.0.0.100"
  std::vector<Row> rows;
  std::vector<Usage> usages;
  std::vector<std::string> machines;  ///< The names of all machines in the box.
};

/// Formats the utilization: "31 %", "<1 %". Returns "" if the capacity is unknown.
std::string in_percent(const Box::Usage& usage);
/// Formats the amount with its utilization: "4 of 16 cpus (25 %)".
std::string to_text(const Box::Usage& usage);
/// Returns whether the box requests more of a resource than its capacity.
bool is_overloaded(const Box& box);

/// A heading ("ops", "3 hosts, each 16 cpus, 64 GiB") and the boxes below it.
struct Section {
  std::string title, subtitle;
  std::vector<Box> boxes;
};
/// Returns one section per group of machines, followed by one for all agent pools.
std::vector<Section> sections(const Picture& picture);

/// Formats a size with at most two decimals: "4.25 GiB", "256 MiB".
std::string to_text(model::Bytes memory);
/// Formats a CPU count: "1 cpu", "0.25 cpus".
std::string to_text(Decimal cpus);

/// Returns `requested` as a percentage of `capacity`, rounded to the nearest integer, or 0 without a
/// capacity. The result is 100 only if both are equal.
std::int64_t percent(std::int64_t requested, std::int64_t capacity);

}  // namespace herdc::diagram
