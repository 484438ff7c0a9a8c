#include <fmt/format.h>

#include <ostream>

#include "compiler/cli/commands.h"
#include "compiler/cli/project.h"
#include "compiler/deploy/executor/display/table.h"
#include "compiler/model/topology/isolation/breach.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

/// `herdc check --breach`: lists what an intruder in a container gets.
namespace herdc::cli {
namespace {

using topology::Breach;

std::string reference_of(const Breach::Port& port, const SourceMap& sources) {
  return port.reference.known() ? sources.place(port.reference) : "";
}

std::string label_of(const Breach::Port& port) {
  return port.name + (port.is_unauthenticated ? " (unauthenticated)" : "");
}

/// Formats a table after an empty line, or `if_empty` if it has only its heading.
std::string section(deploy::Table table, std::string_view if_empty) {
  constexpr std::size_t width = 120;
  if (table.size() == 1) return if_empty.empty() ? "" : fmt::format("\n{}\n", if_empty);
  return fmt::format("\n{}\n", join(deploy::lay_out(std::move(table), width), "\n"));
}

std::string breach_text(const model::Model& model, const Breach& breach, const SourceMap& sources) {
  auto text = fmt::format("An intruder in {} gets the following.\n", model[breach.workload].name);
  for (const auto& reason : breach.exceptions) {
    text += fmt::format("It is not isolated, because {}.\n", printable(reason));
  }
  deploy::Table ports = {{"PORT", "REFERENCE"}}, secrets = {{"SECRET", "DECLARED AT"}},
                volumes = {{"VOLUME", "ACCESS", "STORAGE"}};
  deploy::Table forwarded = {{"BEHIND A PROXY", "PROXY", "ROUTE", "DECLARED AT"}},
                outbound = {{"OUTBOUND PORT", "REFERENCE"}};
  for (const auto& port : breach.ports) ports.push_back({label_of(port), reference_of(port, sources)});
  for (const auto& [port, proxy, route] : breach.forwarded) {
    forwarded.push_back({label_of(port), proxy, route, reference_of(port, sources)});
  }
  for (const auto& port : breach.outbound_ports) outbound.push_back({port.name, reference_of(port, sources)});
  for (const auto id : breach.secrets) secrets.push_back({model[id].path, sources.place(model[id].span)});
  for (const auto& volume : breach.volumes) {
    volumes.push_back(
        {model[volume.id].path, volume.is_writable ? "read-write" : "read-only", volume.storage});
  }
  return text + section(ports, "No ports in the cluster.") + section(forwarded, "") +
         fmt::format("\nOutbound access: {}.\n", describe(breach.outbound)) + section(outbound, "") +
         section(secrets, "No secrets.") + section(volumes, "No volumes.");
}

json::Value port_json(const Breach::Port& port, const SourceMap& sources) {
  return json::Value::Object{{"name", port.name},
                             {"reference", reference_of(port, sources)},
                             {"unauthenticated", port.is_unauthenticated}};
}

json::Value outbound_json(const Breach& breach, const SourceMap& sources) {
  json::Value::Array ports;
  for (const auto& port : breach.outbound_ports) ports.push_back(port_json(port, sources));
  return json::Value::Object{{"open", breach.outbound != Breach::Outbound::none},
                             {"link_local", breach.outbound == Breach::Outbound::all},
                             {"ports", ports}};
}

json::Value breach_json(const pipeline::Cluster& cluster, const Breach& breach, const SourceMap& sources) {
  const auto& model = cluster.model;
  json::Value::Array ports, routes, secrets, volumes;
  for (const auto& port : breach.ports) ports.push_back(port_json(port, sources));
  for (const auto& [port, proxy, route] : breach.forwarded) {
    routes.emplace_back(
        json::Value::Object{{"proxy", proxy}, {"route", route}, {"port", port_json(port, sources)}});
  }
  for (const auto id : breach.secrets) secrets.emplace_back(model[id].path);
  for (const auto& volume : breach.volumes) {
    volumes.emplace_back(json::Value::Object{
        {"name", model[volume.id].path}, {"storage", volume.storage}, {"writable", volume.is_writable}});
  }
  return json::Value::Object{
      {"name", cluster.tree.name},
      {"workload", model[breach.workload].name},
      {"exceptions", json::Value::Array(breach.exceptions.begin(), breach.exceptions.end())},
      {"ports", ports},
      {"routes", routes},
      {"outbound", outbound_json(breach, sources)},
      {"secrets", secrets},
      {"volumes", volumes}};
}

}  // namespace

int report_unknown_workload(const pipeline::Compilation& compilation, const std::string& name,
                            Environment& environment) {
  std::vector<std::string> known;
  for (const auto& cluster : compilation.clusters) {
    for (const auto id : topology::breachable(cluster.model)) known.push_back(cluster.model[id].name);
  }
  report_fatal(fmt::format("no service, job or app is called `{}`", name), environment);
  environment.err << fmt::format("  help: {}\n", suggest(name, known, "the names are").text);
  return exit_fatal;
}

int run_breach(const Options& options, Environment& environment) {
  if (options.format != "text" && options.format != "json") {
    return report_fatal(fmt::format("--breach supports the formats text and json, not {}", options.format),
                        environment);
  }
  const auto project = open_project(options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (run->sink.has_errors()) return show_diagnostics(*run, options, environment);

  const auto& compilation = run->compilation;
  std::vector<std::string> sections;
  json::Value::Array clusters;
  for (const auto& cluster : compilation.clusters) {
    const auto breach = topology::breach_of(cluster.model, options.breach);
    if (!breach) continue;
    const auto title = compilation.clusters.size() > 1 ? cluster.tree.name + "\n\n" : "";
    sections.push_back(title + breach_text(cluster.model, *breach, compilation.sources));
    clusters.push_back(breach_json(cluster, *breach, compilation.sources));
  }
  if (sections.empty()) return report_unknown_workload(compilation, options.breach, environment);
  environment.out << (options.format == "text"
                          ? join(sections, "\n")
                          : json::write(json::Value::Object{{"version", 1}, {"clusters", clusters}}));
  return exit_success;
}

}  // namespace herdc::cli
