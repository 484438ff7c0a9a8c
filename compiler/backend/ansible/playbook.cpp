#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "compiler/backend/ansible/documents.h"
#include "compiler/support/base/text.h"

namespace herdc::ansible {
namespace {

using backend::Deployment;

/// Returns the group of a play. `group_of` in the role's steps.py builds the same names.
std::string play_group(const std::string& name, std::string_view purpose) {
  return fmt::format("herd_{}__{}", replace_all(name, "-", "_"), purpose);
}

Play play_for(const std::string& name, Span span, std::string_view purpose, std::string title) {
  return {.title = std::move(title), .name = name, .group = play_group(name, purpose), .span = span};
}

/// Adds a play for each host of a service in turn, and one for the hosts that had to wait. The second one is
/// there even if no host can be postponed, so that an edit of a service leaves site.yml as it is.
///
/// A gate needs a third play, because it makes the leader wait for the others, which may come after it in the
/// second one.
void add_rolling_plays(Play play, bool is_gated, std::vector<Play>& plays) {
  const auto title = play.title, group = play.group;
  play.postpones_to = group + "_later";
  plays.push_back(play);

  play.title = title + " on the hosts that had to wait";
  play.group = std::exchange(play.postpones_to, is_gated ? group + "_last" : "");
  play.is_retry = is_gated;
  plays.push_back(play);
  if (!is_gated) return;

  play.title = title + " on its leader, and on the hosts that had to wait again";
  play.group = std::exchange(play.postpones_to, "");
  play.is_retry = false;
  plays.push_back(std::move(play));
}

void add_update_plays(const Deployment::Service& service, Span span, std::vector<Play>& plays) {
  const auto& name = service.name;
  auto update = play_for(name, span, "update", "Update " + name);
  if (service.is_ensemble) {
    auto start = play_for(name, span, "start", fmt::format("Start the stopped members of {} together", name));
    start.postpones_to = update.group;
    start.is_serial = false;
    plays.push_back(std::move(start));
  }
  if (service.job) {
    update.title = "Deploy the job " + name;
    plays.push_back(std::move(update));
  } else {
    if (service.is_proxy) update.title = fmt::format("Start or repair the proxy {}", name);
    add_rolling_plays(std::move(update), service.is_gated, plays);
  }
}

/// Inserts a play for each proxy that logs in to Marathon, directly after the last play of a Marathon.
void insert_login_plays(const model::Model& model, const Deployment& deployment, std::vector<Play>& plays) {
  const auto updates_marathon = [&](const Play& play) {
    return deployment.find_service(play.name)->is_marathon;
  };
  for (const auto& proxy : deployment.services) {
    if (proxy.marathon_login.empty()) continue;
    auto play = play_for(proxy.name, model[proxy.id].span, "login",
                         fmt::format("Give {} the new password of Marathon", proxy.name));
    play.kind = "login";
    play.is_serial = false;
    plays.insert(std::find_if(plays.rbegin(), plays.rend(), updates_marathon).base(), std::move(play));
  }
}

}  // namespace

Tags tags_of(const model::Model& model, const Deployment& deployment) {
  Tags tags;
  // A job has the tags of all that wait for it, which start later.
  for (const auto& service : deployment.services | std::views::reverse) {
    auto& own = tags[service.name] = {"herd-" + service.name, "herd-" + service.declared_name()};
    for (const auto& name : service.before) own.insert(tags[name].begin(), tags[name].end());
  }
  // The agents have the secrets of the apps.
  Deployment::Names schedulers;
  for (const auto& launcher : deployment.launchers) {
    tags[launcher.name].insert("herd-" + launcher.name);
    if (!launcher.is_local) schedulers.insert("herd-" + launcher.name);
  }
  for (const auto id : model.of_kind(schema::BlockType::slaves)) {
    auto& own = tags[model[id].name] = schedulers;
    own.insert("herd-" + model[id].name);
  }
  return tags;
}

std::vector<Play> plays_of(const model::Model& model, const Deployment& deployment) {
  std::vector<Play> plays;
  for (const auto& service : deployment.services) {
    if (!service.is_monitoring) add_update_plays(service, model[service.id].span, plays);
  }
  insert_login_plays(model, deployment, plays);
  for (const auto id : model.of_kind(schema::BlockType::slaves)) {
    const auto& pool = model[id];
    plays.push_back(play_for(pool.name, pool.span, "provision", "Provision the agents of " + pool.name));
    plays.back().kind = "agent";
    plays.back().postpones_to = "herd__waiting";  // the role tells the launchers about these agents
  }
  for (const auto& launcher : deployment.launchers) {
    const auto& name = launcher.name;
    plays.push_back(play_for(name, launcher.span, "launch", "Launch the apps and jobs on " + name));
    plays.back().kind = "launcher";
  }
  for (const auto& service : deployment.services) {
    if (!service.is_proxy) continue;
    const auto title = "Update the routes of " + service.name;
    add_rolling_plays(play_for(service.name, model[service.id].span, "reload", title), service.is_gated,
                      plays);
  }
  for (const auto& service : deployment.services) {
    if (service.is_monitoring) add_update_plays(service, model[service.id].span, plays);
  }
  return plays;
}

artifact::Lines print_playbook(const std::vector<Play>& plays, const Tags& tags, Span cluster) {
  artifact::Lines lines(cluster);
  lines
      .add(
          "# Deploys the cluster. Run `ansible-playbook site.yml` in this directory, or use "
          "`import_playbook`.")
      .add(
          "# roles/herd/defaults/main.yml describes the variables. A play runs only where something has "
          "changed.")
      .add("- name: Compare the hosts with the commit, and prepare them")
      .add("  ansible.builtin.import_playbook: begin.yml");

  // A play reads best with its name first, but `print_yaml` sorts the keys. Only names are inserted here,
  // which consist of letters, digits and hyphens. The one that stands alone is quoted, since it may be `no`
  // or `null`.
  for (const auto& play : plays) {
    auto role = fmt::format("role: herd, herd_name: \"{}\"", play.name);
    if (!play.kind.empty()) role += ", herd_kind: " + play.kind;
    if (!play.postpones_to.empty()) role += ", herd_postpone_to: " + play.postpones_to;
    if (play.is_retry) role += ", herd_is_retry: true";

    lines.add("", play.span)
        .add("- name: " + play.title, play.span)
        .add(fmt::format("  hosts: {}:!{}", play.group, stopped_group), play.span);
    if (play.is_serial) lines.add("  serial: 1", play.span);
    lines.add("  gather_facts: false", play.span)
        .add(fmt::format("  tags: [{}]", fmt::join(tags.at(play.name), ", ")), play.span)
        .add(fmt::format("  roles: [{{ {} }}]", role), play.span);
  }

  lines.add("")
      .add("- name: Remove what the commit no longer has, and check the result")
      .add("  ansible.builtin.import_playbook: end.yml");
  return lines;
}

}  // namespace herdc::ansible
