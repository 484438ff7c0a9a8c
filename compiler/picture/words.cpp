#include "compiler/picture/words.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/picture/resources.h"

namespace herdc::picture {
namespace {

using schema::BlockType;

bool in_one_collection(const std::vector<std::string>& names) {
  const auto bracket = names.front().find('[');
  if (bracket == std::string::npos) return false;
  const auto start = names.front().substr(0, bracket + 1);
  return std::all_of(names.begin(), names.end(), [&](const auto& name) { return name.starts_with(start); });
}

std::string copies(const Node& node) {
  if (node.copies == 0) return "";
  if (node.kind == BlockType::app) return ", " + counted(node.copies, "task");
  if (node.names.size() > 1 && node.kind != BlockType::slaves)
    return ", " + counted(node.copies, "container");
  return fmt::format("{}{}", node.kind == BlockType::slaves ? ", " : " on ", counted(node.copies, "machine"));
}

}  // namespace

std::string counted(std::int64_t count, std::string_view thing) {
  const auto plural = thing == "proxy" ? "proxies" : thing.ends_with('s') ? thing : "";
  return count_noun(static_cast<std::size_t>(count), thing, plural);
}

std::string title(const Node& node) {
  if (node.names.size() == 1) return node.names.front();
  if (in_one_collection(node.names))
    return node.names.front().substr(0, node.names.front().find('[')) + "[…]";
  return some_of(node.names);
}

std::string some_of(const std::vector<std::string>& names) {
  constexpr std::size_t most = 3;
  if (names.size() <= most) return join(names, ", ");
  return join({names.begin(), names.begin() + most}, ", ") + ", …";
}

std::string title(const Picture& picture) {
  return picture.cluster + (picture.environment.empty() ? "" : " in " + picture.environment);
}

std::string_view kind(const Node& node) {
  return node.kind == BlockType::route ? "server" : schema::info(node.kind).name;
}

std::string about(const Node& node) {
  const auto count = static_cast<std::int64_t>(node.names.size());
  const auto what = count == 1 ? std::string(kind(node)) : counted(count, kind(node));
  if (node.kind == BlockType::route) return what + " outside";
  return what + (node.elsewhere ? " of another cluster" : copies(node));
}

bool is_overloaded(const Box& box) {
  return std::any_of(box.shares.begin(), box.shares.end(),
                     [](const Box::Share& share) { return share.there > 0 && share.asked > share.there; });
}

std::string in_percent(const Box::Share& share) {
  if (share.there == 0) return "";
  const auto whole = percent(share.asked, share.there);
  return whole == 0 && share.asked > 0 ? "<1 %" : fmt::format("{} %", whole);
}

std::string_view to_text(Need need) {
  switch (need) {
    case Need::builds:
      return "builds";
    case Need::starts:
      return "starts";
    case Need::relies:
      return "relies";
    case Need::mounts:
      return "mounts";
    case Need::routes:
      return "routes";
    case Need::reads:
      return "reads";
  }
  return "";
}

std::string_view verb(Need kind) {
  switch (kind) {
    case Need::builds:
      return "uses, or is built on";
    case Need::starts:
      return "starts after";
    case Need::relies:
      return "relies on";
    case Need::mounts:
      return "mounts";
    case Need::routes:
      return "sends requests to";
    case Need::reads:
      return "reads values of";
  }
  return "";
}

std::string verb(const Picture& picture, const Edge& edge) {
  const bool is_image = picture.nodes[edge.from].kind == BlockType::image;
  const auto words = edge.kind != Need::builds ? verb(edge.kind) : is_image ? "is built on" : "uses";
  return fmt::format("{}{}", edge.partly ? "partly " : "", words);
}

}  // namespace herdc::picture
