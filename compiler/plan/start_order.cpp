#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/plan/reasons.h"

/// Why services of a group of machines start one after the other in another order.
namespace herdc::plan {
namespace {

using Names = std::vector<std::string>;

/// Who starts after whom, and what says so.
std::map<std::pair<std::string, std::string>, Span> needs_of(const model::Model& model) {
  std::map<std::pair<std::string, std::string>, Span> needs;
  for (const auto& edge : model.edges)
    if (edge.kind == model::EdgeKind::starts && model[edge.from].kind == schema::BlockType::service)
      needs.emplace(std::pair(model[edge.from].name, model[edge.to].name), edge.span);
  return needs;
}

/// Whether one comes before the other; both are among the names.
bool is_before(const Names& names, const std::string& one, const std::string& other) {
  const auto first = std::find(names.begin(), names.end(), one);
  return first != names.end() && std::find(first, names.end(), other) != names.end();
}

/// What one side has and the other one lacks.
struct OnlyHere {
  std::string text;
  Span place;
};

/// `order` and `needs` of this side with `other` ones: new services, and needs that turn two around.
std::vector<OnlyHere> only_here(const model::Model& model, const Names& order,
                                const model::Model& other_model, const Names& other, std::string_view comes,
                                std::string_view needs) {
  std::vector<OnlyHere> found;
  for (const auto id : model.of_kind(schema::BlockType::service))
    if (const auto& name = model[id].name; is_before(order, name, name) && !is_before(other, name, name))
      found.push_back({fmt::format("{} {}", name, comes), model[id].span});
  const auto known = needs_of(other_model);
  for (const auto& [need, span] : needs_of(model))
    if (!known.contains(need) && is_before(other, need.first, need.second))
      found.push_back({fmt::format(fmt::runtime(needs), need.first, need.second), span});
  return found;
}

}  // namespace

std::string Reasons::why_in_order(const std::string& before, const std::string& after) const {
  const auto old = split(before, ", "), now = split(after, ", ");
  std::vector<Reason> reasons;
  const auto add = [&](const Side& side, const Causes& causes, const OnlyHere& found) {
    const auto changed = causes.find({&found.place, 1});
    const auto place = place_in(side, changed.empty() ? found.place : changed.front());
    reasons.push_back({place, found.text, place});
  };
  for (const auto& found :
       only_here(after_.model, now, before_.model, old, "runs here now", "{} starts after {}"))
    add(after_, new_, found);
  for (const auto& found : only_here(before_.model, old, after_.model, now, "does not run here any more",
                                     "{} does not start after {} any more"))
    add(before_, gone_, found);
  return in_words(reasons);
}

}  // namespace herdc::plan
