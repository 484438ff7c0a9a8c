#include "tools/deploy/planner/snapshot.h"

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/model/secrets_file.h"
#include "compiler/model/views.h"
#include "compiler/support/base/hex.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/utf8.h"

namespace herdc::deploy {
namespace {

using Array = json::Value::Array;
using Object = json::Value::Object;

constexpr const char* vault_placeholder = "$ANSIBLE_VAULT;";

Names names_at(const json::Value& object, const std::string& key) {
  const auto strings = object.texts_at(key);
  return {strings.begin(), strings.end()};
}

Array to_json(const Names& names) {
  return {names.begin(), names.end()};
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
                {"environment", sources.choices.environment},
                {"params", std::move(params)},
                {"files", std::move(files)},
                {"executables", to_json(sources.executables)}};
}

Sources sources_from(const json::Value& object) {
  Sources sources{object.text_at("entry"), {object.text_at("environment"), {}}};
  for (const auto& param : object.items_at("params")) {
    sources.choices.params.emplace_back(param.text_at("name"), param.text_at("value"));
  }
  for (const auto& file : object.items_at("files")) {
    sources.files[file.text_at("path")] = file.text_at("text") + from_hex(file.text_at("hex")).value_or("");
  }
  sources.executables = names_at(object, "executables");
  return sources;
}

}  // namespace

std::string write_snapshot(const Snapshot& snapshot) {
  auto object = to_json(snapshot.sources);
  object["placeholders"] = to_json(snapshot.placeholders);
  return json::write_line(object);
}

Result<Snapshot> parse_snapshot(std::string_view text) {
  const auto document = json::parse(text);
  if (!document) return document.failure();
  Snapshot snapshot{.sources = sources_from(*document), .placeholders = names_at(*document, "placeholders")};
  if (document->member("placeholders") == nullptr) {  // herdc 1.0.0 at 5edef2a67 did not list them
    for (const auto& [path, bytes] : snapshot.sources.files) {
      if (bytes.empty() || bytes == vault_placeholder) snapshot.placeholders.insert(path);
    }
  }
  return snapshot;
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

std::unique_ptr<FileSystem> open_sources(const Sources& sources) {
  auto files = std::make_unique<MemoryFileSystem>();
  for (const auto& [path, bytes] : sources.files) files->add(path, bytes, sources.executables.contains(path));
  return files;
}

Result<pipeline::Compilation> compile_deployed(const pipeline::Inputs& inputs) {
  constexpr int max_attempts = 6;
  std::vector<diagnostics::Suppression> suppressions;
  for (int attempt = 1;; ++attempt) {
    DiagnosticSink sink;
    sink.tolerate_harm();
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
  Snapshot snapshot{{entry, choices, seen_.files, seen_.executables}, unread_};
  // A rollback must not bring back earlier values of the secrets.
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

}  // namespace herdc::deploy
