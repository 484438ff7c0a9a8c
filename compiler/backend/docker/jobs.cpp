#include "compiler/backend/docker/jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/model/tables.h"
#include "compiler/model/units.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::docker {
namespace {

/// Formats one component of a calendar event: "*" for all `count` values, or a list such as "01,09..17".
std::string calendar_component(const std::set<int>& values, std::size_t count) {
  if (values.size() == count) return "*";
  std::vector<std::string> runs;
  for (const int first : values) {
    if (values.contains(first - 1)) continue;
    int last = first;
    while (values.contains(last + 1)) ++last;
    runs.push_back(first == last ? fmt::format("{:02}", first) : fmt::format("{:02}..{:02}", first, last));
  }
  return join(runs, ",");
}

/// Returns "Mon,Fri ", or "" for every day.
std::string weekday_prefix(const std::set<int>& weekdays) {
  constexpr std::array names = {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
  std::vector<std::string> listed;
  for (const int day : weekdays) listed.emplace_back(names[static_cast<std::size_t>(day - 1)]);
  return listed.size() == names.size() ? "" : join(listed, ",") + " ";
}

/// Hashes the inputs of an image, except for the files of the checkout. Unlike the image's tag, the result
/// does not depend on the registry or on the number of forced rebuilds.
std::string recipe_digest(const image::Contexts& images, model::DeclId id) {
  const auto found = images.contexts.find(id);
  if (found == images.contexts.end()) {  // a base
    const auto reference = images.references.find(id);
    return reference == images.references.end() ? "" : split(reference->second, ":").back();
  }
  const auto& context = found->second;
  std::map<std::string, std::string> inputs;
  for (const auto& flag : context.flags) inputs[flag.prefix] = flag.value;
  for (const auto& file : context.files) {
    inputs[file.path] = (file.executable ? "x" : "-") + replace_all(file.bytes, image::banner, "");
  }
  auto& dockerfile = inputs[std::string(image::default_dockerfile)];
  for (const auto parent : context.parents) {
    dockerfile = replace_all(dockerfile, images.contexts.at(parent).reference, recipe_digest(images, parent));
  }
  std::string canonical;
  for (const auto& [name, bytes] : inputs) canonical += fmt::format("{} {}\n", name, sha256(bytes));
  return sha256(canonical);
}

/// Identifies the source of the image that a script runs. Returns "" if herd.lock does not record which files
/// of the checkout it was built from.
std::string image_source(const image::Contexts& images, model::DeclId id) {
  const auto found = images.contexts.find(id);
  if (found == images.contexts.end() || !found->second.reads_checkout) return recipe_digest(images, id);
  const auto* build = found->second.any_build();
  return build != nullptr ? recipe_digest(images, id) + " " + build->context : "";
}

/// Returns whether a change of the property runs a job again. This mirrors `print_job_identity` in
/// runtime/job/definition.sh.
bool is_part_of_definition(const backend::Property& property) {
  constexpr std::array<std::string_view, 7> prefixes = {"argument ", "core/", "entrypoint", "env ",
                                                        "mount",     "user",  "workdir"};
  return std::ranges::any_of(prefixes, [&](auto prefix) { return property.name.starts_with(prefix); });
}

}  // namespace

std::vector<std::string> on_calendar(const CronSchedule& schedule, const std::string& time_zone) {
  const auto event = [&](const std::string& weekdays, const std::string& days) {
    return fmt::format("{}*-{}-{} {}:{}:00 {}", weekdays, calendar_component(schedule.months, 12), days,
                       calendar_component(schedule.hours, 24), calendar_component(schedule.minutes, 60),
                       time_zone);
  };
  const auto weekdays = weekday_prefix(schedule.weekdays), days = calendar_component(schedule.days, 31);
  // A calendar event must match both, but a timer fires for any of its events.
  if (schedule.either_day) return {event("", days), event(weekdays, "*")};
  return {event(weekdays, days)};
}

artifact::Lines job_settings(const model::Model& model, model::DeclId id, const image::Contexts& images) {
  const auto quoted = [](const std::string& text) { return artifact::ShellWord::literal(text).text(); };
  const auto job = model::job_of(model, model[id]);
  const auto mode = model::mode_of(job);
  artifact::Lines lines(job->span);
  lines.add(fmt::format("job={}", to_text(mode)), job.schedule().span());
  if (mode == model::JobMode::once) {  // `herdc blame` attributes a line with a reference to the image
    lines.add(fmt::format("image_source={} # of {}", quoted(image_source(images, *job.image())),
                          artifact::comment_text(images.references.at(*job.image()))),
              job.image().span());
  }
  if (mode == model::JobMode::scheduled) {
    std::vector<std::string> events;
    for (const auto& event : on_calendar(*parse_cron(*job.schedule()), job.time_zone().value_or("UTC"))) {
      events.push_back(quoted(event));
    }
    lines.add("calendar=(" + join(events, " ") + ")", {job.schedule().span(), job.time_zone().span()});
  }
  for (const auto volume : job.guards()) {
    lines.add(fmt::format("guarded_volumes+=({})", quoted(model[*volume].name)), volume.span());
  }
  if (job.backup_role() == "first") {
    lines.add("is_first_backup=yes", job.backup_role().span());
    if (std::ranges::count(model::edges_to(model, id), model::EdgeKind::starts, &model::Edge::kind) == 0) {
      lines.add("may_fail=yes", job.backup_role().span());
    }
  }
  if (const auto timeout = job.timeout()) {
    lines.add(fmt::format("timeout_seconds={}", timeout->milliseconds / 1000), timeout.span());
  }
  for (const auto service : job.backs_up()) {
    lines.add(fmt::format("backs_up+=({})", quoted(model[*service].name)), service.span());
  }
  for (const auto volume : job.restores()) {
    lines.add(fmt::format("restores+=({})", quoted(model[*volume].name)), volume.span());
  }
  return lines;
}

backend::Resource job_resource(backend::Resource container, model::JobView job,
                               const image::Contexts& images) {
  using backend::Effect;
  container.kind = "job";
  auto& properties = container.properties;
  if (properties.empty()) return container;  // none of its files changed
  const auto context = images.contexts.find(*job.image());
  const auto source = recipe_digest(images, *job.image()) +
                      (context == images.contexts.end() ? "" : context->second.checkout_digest);
  for (auto& property : properties) {
    property.effect_of_change = nullptr;  // each run has a new container
    if (property.effect != Effect::none) {
      property.effect = is_part_of_definition(property) ? Effect::replace : Effect::update_in_place;
    }
  }
  if (model::mode_of(job) == model::JobMode::once) {
    properties.push_back({"image source", sha256(source).substr(0, 12), Effect::replace, job.image().span()});
  }
  const auto add = [&](std::string name, model::View field, std::string value) {
    if (field) {
      properties.push_back({std::move(name), std::move(value), Effect::update_in_place, field.span()});
    }
  };
  add("schedule", job.schedule(), job.schedule().value_or(""));
  add("time_zone", job.time_zone(), job.time_zone().value_or(""));
  add("timeout", job.timeout(), to_text(job.timeout().value_or({})));
  return container;
}

void complete_job_change(const backend::Transition& transition, backend::ResourceChange& planned) {
  using backend::Action;
  if (planned.action != Action::add && planned.action != Action::replace) return;
  const auto& model = transition.after.model;
  if (model::runs_once(model, *checks::find_by_name(model, schema::BlockType::service, planned.name))) {
    planned.action = Action::run;
  } else if (planned.action == Action::replace) {
    planned.action = Action::update_in_place;
  }
}

}  // namespace herdc::docker
