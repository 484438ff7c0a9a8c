#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/docker/script_head.h"
#include "compiler/backend/docker/scripts.h"
#include "compiler/base/text.h"
#include "compiler/image/contexts.h"

namespace herdc::docker {
namespace {

std::string shell_literal(std::string_view text) {
  return ShellWord::literal(text).text();
}

void add_parts(artifact::Lines& lines, std::initializer_list<std::string_view> names) {
  for (const auto name : names) {
    lines.add("");
    add_part(lines, name);
  }
}

/// A row of /etc/hosts: the full name first, so that `hostname -f` finds it.
std::string hosts_line(const HostAddress& machine, const std::string& domain) {
  const auto full = domain.empty() ? "" : machine.name + "." + domain + " ";
  return machine.address + " " + full + machine.name;
}

void add_images(artifact::Lines& lines, std::string_view name,
                const std::vector<ImageBuilds::Image>& images) {
  lines.add(fmt::format("{}=(", name));
  for (const auto& image : images) {
    auto row = image.directory.empty() ? image.reference : image.directory + " " + image.reference;
    if (!image.dockerfile.empty() && image.dockerfile != image::usual_dockerfile)
      row += " " + image.dockerfile;
    lines.add("  " + shell_literal(row), image.origins);
  }
  lines.add(")");
}

/// Their ids, and their digests in the registry; nothing when herd.lock knows none.
void add_recorded(artifact::Lines& lines, const std::vector<ImageBuilds::Image>& images) {
  const bool any =
      std::any_of(images.begin(), images.end(), [](const auto& i) { return i.build.has_value(); });
  if (!any) return;
  lines.add("").add("# What was built of them before, from herd.lock: id, and digest in the registry.");
  lines.add("recorded=(");
  for (const auto& image : images)
    if (image.build) {
      const auto& build = *image.build;
      const auto digest = build.digest.empty() ? "" : " " + build.digest;
      lines.add(fmt::format("  [{}]={}", shell_literal(image.directory), shell_literal(build.id + digest)),
                image.origins);
    }
  lines.add(")");
}

/// Those that `herdc lock --refresh` asked for.
void add_again(artifact::Lines& lines, const std::vector<ImageBuilds::Image>& images) {
  std::vector<std::string> names;
  for (const auto& image : images)
    if (image.again) names.push_back(shell_literal(image.directory));
  if (names.empty()) return;
  lines.add("").add("# Built again for newer packages: no step of theirs is taken from an earlier build.");
  lines.add("again=(" + join(names, " ") + ")");
}

/// What the scripts of one directory share.
artifact::Lines shared_lines(Span cluster, std::initializer_list<std::string_view> parts) {
  artifact::Lines lines(cluster);
  lines.add(image::banner)
      .add("#")
      .add("# What the scripts of this directory share; by itself it does nothing.");
  lines.add("# shellcheck shell=bash");
  lines.add("# shellcheck disable=SC2034 # not every script uses every name");
  add_parts(lines, parts);
  return lines;
}

}  // namespace

artifact::Lines library(Span cluster) {
  return shared_lines(cluster, {"talk", "host", "image", "volumes", "containers", "start", "roll", "leave",
                                "inputs", "commands", "members", "group"});
}

artifact::Lines images_library(Span cluster) {
  return shared_lines(cluster, {"talk", "image", "build", "gc"});
}

artifact::Lines group_script(const GroupUp& group) {
  artifact::Lines lines(group.place);
  add_head(lines,
           fmt::format("All services that the machines {} of cluster {} run. See --help.", group.group,
                       group.cluster),
           {group.place, group.cluster_place});
  add_library(lines);
  lines.add("").add("cluster=" + shell_literal(group.cluster), {group.place, group.cluster_place});
  lines.add("group=" + shell_literal(group.group));
  lines.add("").add("# Each service and its hosts, in the order in which they start.").add("services=(");
  for (const auto& service : group.services)
    lines.add("  " + shell_literal(service.name + " " + join(service.hosts, " ")), service.origins);
  lines.add(")").add("");
  add_table(lines, group.hosts);
  lines.add("").add("group_main \"$@\"");
  return lines;
}

artifact::Lines prepare_script(const Preparation& preparation) {
  artifact::Lines lines(preparation.place);
  add_head(lines,
           fmt::format("Prepares each of the machines {} for the containers of cluster {}. See --help.",
                       preparation.group, preparation.cluster),
           {preparation.place, preparation.cluster_place});
  lines.add("").add("cluster=" + shell_literal(preparation.cluster),
                    {preparation.place, preparation.cluster_place});
  lines.add("").add("# The machines of the cluster, for /etc/hosts.").add("names=(");
  for (const auto& machine : preparation.machines)
    lines.add("  " + shell_literal(hosts_line(machine, preparation.domain)),
              {machine.span, preparation.domain_place});
  lines.add(")");
  lines.add("").add("directories=(");
  for (const auto& directory : preparation.directories)
    lines.add("  " + shell_literal(directory.path), directory.span);
  lines.add(")").add("");
  add_table(lines, preparation.hosts);
  add_parts(lines, {"talk", "host", "daemon", "clock", "boot", "prepare"});
  std::vector places{preparation.place, preparation.cluster_place};
  places.insert(places.end(), preparation.boot_places.begin(), preparation.boot_places.end());
  if (!preparation.boot_unit.empty())
    lines.add("", places).add("boot_unit=" + shell_literal(preparation.boot_unit), places);
  lines.add("").add("prepare_main \"$@\"");
  return lines;
}

artifact::Lines build_script(const ImageBuilds& builds) {
  artifact::Lines lines(builds.place);
  add_head(lines, fmt::format("Builds the images of cluster {}. See --help.", builds.cluster),
           {builds.place});
  add_library(lines);
  lines.add("").add("cluster=" + shell_literal(builds.cluster));
  lines.add("registry=" + shell_literal(builds.registry), builds.registry_place);
  lines.add("").add("# Images of others, by digest.");
  add_images(lines, "bases", builds.bases);
  lines.add("").add("# Directory and name of each image, and its Dockerfile when that has another name.");
  lines.add("# In the order in which they are built.");
  add_images(lines, "images", builds.images);
  add_recorded(lines, builds.images);
  add_again(lines, builds.images);
  lines.add("").add("build_main \"$@\"");
  return lines;
}

artifact::Lines image_removal_script(const ImageBuilds& builds) {
  artifact::Lines lines(builds.place);
  add_head(lines,
           fmt::format("Removes images of cluster {} that nobody needs from this machine. See --help.",
                       builds.cluster),
           {builds.place});
  add_library(lines);
  lines.add("").add("cluster=" + shell_literal(builds.cluster));
  lines.add("").add("# What the images of this cluster are called, and what they are now.");
  lines.add("images=(");
  for (const auto& image : builds.images) {
    const auto id = image.build ? " " + image.build->id : "";
    lines.add("  " + shell_literal(image.reference + id), image.origins);
  }
  lines.add(")");
  lines.add("").add("gc_main \"$@\"");
  return lines;
}

}  // namespace herdc::docker
