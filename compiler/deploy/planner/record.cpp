#include "compiler/deploy/planner/record.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <ranges>

#include "compiler/diff/preview.h"
#include "compiler/formats/artifact/advice.h"
#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/model/secrets_file.h"
#include "compiler/model/validation/reported_name.h"
#include "compiler/model/views.h"
#include "compiler/pipeline/presentation.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/hex.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/line_diff.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::deploy {
namespace {

using Array = json::Value::Array;
using Object = json::Value::Object;

constexpr std::size_t max_copied_bytes = 256u << 10;
constexpr std::size_t max_reviewed_bytes = 4u << 20;
constexpr const char* vault_placeholder = "$ANSIBLE_VAULT;";

Names names_at(const json::Value& object, const std::string& key) {
  const auto strings = object.texts_at(key);
  return {strings.begin(), strings.end()};
}

Array to_json(const Names& names) {
  return {names.begin(), names.end()};
}

using VolumesByService = std::map<std::string, Record::VolumesByHost>;

Array to_json(const VolumesByService& locations) {
  Array entries;
  for (const auto& [service, by_host] : locations) {
    for (const auto& [host, volumes] : by_host) {
      entries.push_back(Object{{"service", service}, {"host", host}, {"volumes", to_json(volumes)}});
    }
  }
  return entries;
}

VolumesByService locations_at(const json::Value& object, const std::string& key) {
  VolumesByService locations;
  for (const auto& entry : object.items_at(key)) {
    locations[entry.text_at("service")][entry.text_at("host")] = names_at(entry, "volumes");
  }
  return locations;
}

bool has_valid_names(const Record& record) {
  bool is_valid = true;
  for (const auto* locations : {&record.data, &record.placements}) {
    for (const auto& [service, by_host] : *locations) {
      is_valid &= has_syntax(service, NameSyntax::name);
      for (const auto& [host, volumes] : by_host) {
        is_valid &= has_syntax(host, NameSyntax::name) && has_syntax(volumes, NameSyntax::volume);
      }
    }
  }
  for (const auto& [host, names] : record.secrets) {
    is_valid &= has_syntax(host, NameSyntax::name) && has_syntax(names, NameSyntax::name);
  }
  for (const auto& data : record.app_data) {
    is_valid &= has_syntax(data.app, NameSyntax::name) && has_syntax(data.volume, NameSyntax::volume);
  }
  return is_valid;
}

Object to_json(const Sources& sources) {
  Array params, files;
  for (const auto& [name, value] : sources.choices.params) {
    params.push_back(Object{{"name", name}, {"value", value}});
  }
  for (const auto& [path, bytes] : sources.files) {
    files.push_back(utf8::first_invalid(bytes) ? Object{{"path", path}, {"hex", to_hex(bytes)}}
                                               : Object{{"path", path}, {"text", bytes}});
  }
  return Object{{"entry", sources.entry},
                {"cluster", sources.cluster},
                {"environment", sources.choices.environment},
                {"params", std::move(params)},
                {"files", std::move(files)},
                {"executables", to_json(sources.executables)}};
}

Sources sources_from(const json::Value& object) {
  Sources sources{object.text_at("entry"), object.text_at("cluster"), {object.text_at("environment"), {}}};
  for (const auto& param : object.items_at("params")) {
    sources.choices.params.emplace_back(param.text_at("name"), param.text_at("value"));
  }
  for (const auto& file : object.items_at("files")) {
    sources.files[file.text_at("path")] = file.text_at("text") + from_hex(file.text_at("hex")).value_or("");
  }
  sources.executables = names_at(object, "executables");
  return sources;
}

/// Lists what determines a compilation besides the contents of the files, one item per line.
std::string outline_of(const Sources& sources) {
  auto text = fmt::format("entry {}\n", printable(sources.entry));
  for (const auto& [name, value] : sources.choices.params) {
    text += fmt::format("--param {}={}\n", printable(name), printable(value));
  }
  for (const auto& [path, bytes] : sources.files) {
    text += fmt::format("{} {}\n", sources.executables.contains(path) ? "executable" : "file", path);
  }
  return text;
}

/// Compiles sources that are already deployed. They may break rules that herdc has gained since, so this
/// suppresses every error that allows it. Errors hide those of later phases, so it takes several attempts.
Result<pipeline::Compilation> compile_deployed(const pipeline::Inputs& inputs) {
  constexpr int max_attempts = 6;
  std::vector<diagnostics::Suppression> suppressions;
  for (int attempt = 1;; ++attempt) {
    DiagnosticSink sink;
    for (const auto& suppression : suppressions) sink.allow(suppression);
    auto compilation = pipeline::compile(inputs, pipeline::Phase::artifacts, sink);
    if (!sink.has_errors()) return compilation;
    for (const auto& found : sink.sorted()) {
      if (!is_error(found.code.severity)) continue;
      if (found.code.severity == diagnostics::Severity::error || attempt == max_attempts) {
        return Failure{compilation.sources.place(found.span) + ": " + found.message};
      }
      suppressions.push_back({found.code, found.span, {}});
    }
  }
}

void add_findings(DiagnosticSink& sink, const pipeline::Compilation& compilation, const Target& target,
                  const Overrides& overrides, std::vector<Finding>& findings) {
  // This comes first, because `present` may merge the diagnostics of several services. HERD7036 has no
  // subject.
  for (auto& found : sink.take_since(0)) {
    if (!overrides.skips_check(found.code, found.subjects)) sink.add(std::move(found));
  }
  for (auto& found : pipeline::present(sink, compilation)) {
    // The planner hands a port over, or refuses the deployment.
    if (found.code.number == catalog::port_still_in_use.code.number) continue;
    if (is_error(found.code.severity) && !found.subjects.empty()) {
      found.with_hint(artifact::advice("to deploy anyway, pass `--skip-check {}={}`", found.subjects.front(),
                                       code_text(found.code)));
    }
    Finding finding{diagnostics::render_text(found, compilation.sources, target.style),
                    is_error(found.code.severity)};
    if (std::ranges::count(findings, finding) == 0) findings.push_back(std::move(finding));
  }
}

Status check_version(const Record::Version& version, const Target& target, const Names& deployed,
                     const Overrides& overrides, std::vector<Finding>& findings) {
  const auto& sources = version.sources;
  const auto files = open_sources(sources);
  auto old =
      compile_deployed({*files, pipeline::standard_library(), sources.entry, sources.choices, target.limits});
  if (!old) return old.failure();
  const auto cluster = std::ranges::find(old->clusters, sources.cluster,
                                         [](const auto& one) { return one.model[one.model.cluster].name; });
  if (cluster == old->clusters.end()) return Failure{"it has no cluster " + sources.cluster};
  trust_recorded_builds(*cluster);

  // The hosts explain the changes, so these revisions need no provenance.
  const ProvenanceGraph no_origins;
  const std::map<std::string, Span> no_names;
  const auto revision = [&](const pipeline::Cluster& one, const SourceMap& map) {
    return diff::Revision{{one.model, one.graph, one.images, one.tree, map}, no_origins, no_names};
  };
  const topology::ServiceRenames renames(cluster->model, target.cluster.model);
  const auto includes = [&](const std::string& name) {
    return deployed.contains(name) && version.names.contains(renames.old_name(name));
  };
  DiagnosticSink sink, old_sink;
  diff::plan_cluster(revision(*cluster, old->sources), revision(target.cluster, target.compilation.sources),
                     {includes, overrides.changeable_volumes}, sink, old_sink);
  add_findings(sink, target.compilation, target, overrides, findings);
  add_findings(old_sink, *old, target, overrides, findings);
  return success();
}

}  // namespace

std::string write_snapshot(const Snapshot& snapshot) {
  auto object = to_json(snapshot.sources);
  object["private_files"] = to_json(snapshot.private_files);
  object["private_digest"] = snapshot.private_digest;
  return json::write_line(object);
}

Result<Snapshot> parse_snapshot(std::string_view text) {
  const auto document = json::parse(text);
  if (!document) return document.failure();
  auto sources = sources_from(*document);
  for (const auto& [path, bytes] : sources.files) {
    if (path.empty() || printable(path) != path || normalize_path(path) != path ||
        std::ranges::count(split(path, "/"), ".git") > 0) {
      return Failure{fmt::format("the stored sources have the invalid path `{}`", path)};
    }
  }
  // A list of them could be forged, so that a patch would empty the real files.
  Names placeholders;
  for (const auto& [path, bytes] : sources.files) {
    if (bytes.empty() || bytes == vault_placeholder) placeholders.insert(path);
  }
  return Snapshot{.sources = std::move(sources),
                  .placeholders = std::move(placeholders),
                  .private_files = names_at(*document, "private_files"),
                  .private_digest = document->text_at("private_digest")};
}

Snapshot without_private_files(Snapshot snapshot, const std::string& secret_key) {
  std::string digests;
  for (const auto& path : snapshot.private_files) {
    digests += sha256(std::exchange(snapshot.sources.files[path], ""));
  }
  if (!digests.empty()) snapshot.private_digest = sha256(secret_key + sha256(digests));
  return snapshot;
}

Sources sources_for_record(const Snapshot& snapshot, const model::Model& model) {
  auto sources = snapshot.sources;
  for (const auto& path : copied_files(snapshot, model)) {
    if (auto& bytes = sources.files.at(path); snapshot.private_files.contains(path)) {
      bytes.clear();
    } else if (bytes.size() > max_copied_bytes) {
      bytes = sha256(bytes);
    }
  }
  return sources;
}

Names copied_files(const Snapshot& snapshot, const model::Model& model) {
  Names paths;
  for (const auto& file : model.files) {
    // The files of the standard library are not among the sources.
    if (snapshot.sources.files.contains(file.path) && !snapshot.placeholders.contains(file.path)) {
      paths.insert(file.path);
    }
  }
  return paths;
}

Result<std::string> describe_differences(const Sources& before, const Sources& after) {
  const auto outline = outline_of(after);
  std::size_t compared_bytes = outline.size();
  std::string text;
  for (const auto& [path, bytes] : after.files) {
    const auto old = before.files.find(path);
    if (old != before.files.end() && old->second == bytes) continue;
    compared_bytes += bytes.size();
    if (compared_bytes > max_reviewed_bytes) break;
    text += unified_diff(path, old == before.files.end() ? "" : old->second, bytes);
  }
  if (compared_bytes > max_reviewed_bytes) return Failure{"they differ too much for a review"};
  return unified_diff("(arguments and files)", outline_of(before), outline) + text;
}

std::unique_ptr<FileSystem> open_sources(const Sources& sources) {
  auto files = std::make_unique<MemoryFileSystem>();
  for (const auto& [path, bytes] : sources.files) files->add(path, bytes, sources.executables.contains(path));
  return files;
}

void trust_recorded_builds(pipeline::Cluster& cluster) {
  for (auto& [id, context] : cluster.images.contexts) {
    if (const auto* build = context.any_build()) context.checkout_digest = build->context;
  }
}

FileStatus SourceCollector::status(const std::string& path) const {
  const auto found = files_.status(path);
  if ((found.kind == FileKind::regular || found.kind == FileKind::symlink) &&
      seen_.files.try_emplace(path).second) {
    unread_.insert(path);
  }
  if (found.executable) seen_.executables.insert(path);
  return found;
}

Result<std::string> SourceCollector::read(const std::string& path, std::uint64_t max_bytes) const {
  auto bytes = files_.read(path, max_bytes);
  if (!bytes) return bytes;
  seen_.files[path] = *bytes;
  unread_.erase(path);
  return bytes;
}

Snapshot SourceCollector::snapshot(const model::Model& model, const std::string& entry,
                                   const sema::BuildConfig& choices) const {
  Snapshot snapshot{{entry, model[model.cluster].name, choices, seen_.files, seen_.executables}, unread_};
  // A host receives only its own secrets, and a rollback must not bring back earlier values.
  if (const auto path = model::secrets_file_name(model.environment); seen_.files.contains(path)) {
    snapshot.sources.files[path].clear();
    snapshot.placeholders.insert(path);
  }
  for (const auto& declaration : model.declarations) {  // also those of other clusters
    if (const auto vault = model::as<model::SecretView>(declaration).vault()) {
      snapshot.sources.files[vault.file()->path] = vault_placeholder;
      snapshot.placeholders.insert(vault.file()->path);
    }
  }
  const auto copied = copied_files(snapshot, model);
  const auto ignored = dockerfile::git_ignored_files(files_, {copied.begin(), copied.end()});
  snapshot.private_files = {ignored.begin(), ignored.end()};
  for (const auto& [path, bytes] : seen_.files) snapshot.inputs.insert(path);
  return snapshot;
}

void record_locations(const Deployment& cluster, const std::string& name, const Names& hosts,
                      bool is_complete, Record& record) {
  if (is_complete) {
    record.data.erase(name);
    record.placements.erase(name);
  }
  const auto* service = cluster.find_service(name);
  if (service == nullptr) return;
  for (const auto& host : hosts) {
    record.placements[name][host] = service->volumes;
    if (service->keeps_data) record.data[name][host] = service->volumes;
  }
}

std::string write_record(const Record& record) {
  Array versions, app_data, secrets;
  for (const auto& version : record.versions) {
    auto object = to_json(version.sources);
    object["names"] = to_json(version.names);
    versions.push_back(std::move(object));
  }
  for (const auto& [app, volume, site, location] : record.app_data) {
    app_data.push_back(Object{{"app", app}, {"volume", volume}, {"site", site}, {"location", location}});
  }
  for (const auto& [host, names] : record.secrets) {
    secrets.push_back(Object{{"host", host}, {"names", to_json(names)}});
  }
  const auto body = json::write(Object{{"versions", std::move(versions)},
                                       {"data", to_json(record.data)},
                                       {"placements", to_json(record.placements)},
                                       {"app_data", std::move(app_data)},
                                       {"secrets", std::move(secrets)},
                                       {"used_intent", to_json(record.used_intent)}});
  return fmt::format("{} {}\n{}", record.serial, sha256(body), body);
}

Result<Record> parse_record(std::string_view text) {
  Record record;
  if (text.empty()) return record;
  const auto first_line = text.substr(0, text.find('\n')), body = text.substr(text.find('\n') + 1);
  const auto document = json::parse(body);
  if (!document || !first_line.ends_with(sha256(body)) ||
      document->items_at("versions").size() > Record::max_versions) {
    return Failure{"the deployment record is damaged"};
  }
  std::from_chars(first_line.data(), first_line.data() + first_line.size(), record.serial);
  for (const auto& version : document->items_at("versions")) {
    record.versions.push_back({sources_from(version), names_at(version, "names")});
  }
  record.data = locations_at(*document, "data");
  record.placements = document->member("placements") ? locations_at(*document, "placements") : record.data;
  for (const auto& entry : document->items_at("app_data")) {
    record.app_data.insert({.app = entry.text_at("app"),
                            .volume = entry.text_at("volume"),
                            .site = entry.text_at("site"),
                            .location = entry.text_at("location")});
  }
  for (const auto& entry : document->items_at("secrets")) {
    record.secrets[entry.text_at("host")] = names_at(entry, "names");
  }
  record.used_intent = names_at(*document, "used_intent");
  if (!has_valid_names(record)) return Failure{"the deployment record has an invalid name"};
  return record;
}

Record merge_records(const std::map<std::string, Record>& records) {
  if (records.empty()) return {};
  auto merged = std::ranges::max(records | std::views::values, {}, &Record::serial);
  merged.placements.clear();
  for (const auto& [keeper, record] : records) {
    for (const auto& [service, by_host] : record.placements) {
      for (const auto& [host, volumes] : by_host) {
        if (host == keeper && records.size() > 1) continue;
        merged.placements[service][host].insert(volumes.begin(), volumes.end());
      }
    }
    for (const auto& [host, names] : record.secrets) merged.secrets[host].insert(names.begin(), names.end());
    for (const auto& [service, by_host] : record.data) {
      for (const auto& [host, volumes] : by_host) {
        merged.data[service][host].insert(volumes.begin(), volumes.end());
      }
    }
  }
  return merged;
}

std::vector<Finding> check_against_record(const Record& record, const Target& target, const Names& deployed,
                                          const Overrides& overrides) {
  std::vector<Finding> findings;
  auto new_names = deployed;  // each may be the successor of anything
  for (const auto& version : record.versions) {
    std::erase_if(new_names, [&](const auto& name) { return version.names.contains(name); });
  }
  for (auto version : record.versions) {
    if (version.sources == target.sources) continue;
    version.names.insert(new_names.begin(), new_names.end());
    if (const auto checked = check_version(version, target, deployed, overrides, findings); !checked) {
      findings.push_back(
          {"warning: the checks of `herdc plan` were skipped, because the deployed version does not "
           "compile: " +
           checked.failure().message + "\n"});
    }
  }
  return findings;
}

}  // namespace herdc::deploy
