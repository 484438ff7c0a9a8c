#include "compiler/output/manifest.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <unordered_map>
#include <vector>

#include "compiler/formats/artifact/advice.h"
#include "compiler/output/paths.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/git_text.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/utf8.h"

namespace herdc::output {
namespace {

constexpr std::uint64_t max_bytes = 32u << 20;  // about 100,000 files

using Object = json::Value::Object;

template <class Map>
Object render_map(const Map& map) {
  Object result;
  for (const auto& [key, value] : map) result[key] = value;
  return result;
}

Object render_ordinals(const ManifestFacts& facts) {
  Object result;
  for (const auto& [service, numbers] : facts.ordinals) result[service] = render_map(numbers);
  return result;
}

bool is_digest(const std::string& text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

/// Extracts typed values from a JSON document and records the first error.
class Reader {
 public:
  std::string problem;
  std::string_view file;  ///< the file whose entry is being read, or ""

  const Object& object(const json::Value* value, std::string_view what) {
    static const Object none;
    if (value != nullptr && value->object() != nullptr) return *value->object();
    wrong("{} is not an object", what);
    return none;
  }
  std::string text(const json::Value* value, std::string_view what) {
    if (value != nullptr && value->text() != nullptr) return *value->text();
    wrong("{} is not a string", what);
    return "";
  }
  std::int64_t count(const json::Value* value, std::string_view what) {
    if (value != nullptr && value->integer() != nullptr && *value->integer() >= 0) return *value->integer();
    wrong("{} is not a non-negative integer", what);
    return 0;
  }
  std::string digest(const json::Value* value, std::string_view what) {
    auto found = text(value, what);
    if (!is_digest(found)) wrong("{} is not a SHA-256 digest", what);
    return found;
  }
  bool executable(const json::Value* value, std::string_view what) {
    const auto mode = text(value, what);
    if (mode != "0644" && mode != "0755") wrong("{} is neither 0644 nor 0755", what);
    return mode == "0755";
  }
  void path(const std::string& path) {
    if (const auto why = generated_path_problem(path); !why.empty()) {
      keep(fmt::format("`{}` is not a valid output path: {}", printable(path), why));
    } else if (path == manifest_name) {
      keep("it lists itself");
    }
  }
  void keep(std::string text) {
    if (problem.empty()) problem = std::move(text);
  }

 private:
  void wrong(fmt::format_string<std::string> sentence, std::string_view what) {
    const auto whose = file.empty() ? "" : fmt::format(" of `{}`", printable(file));
    keep(fmt::format(sentence, std::string(what) + whose));
  }
};

void read_file(Reader& reader, const std::string& path, const json::Value& value, const std::string& owner,
               Manifest& manifest) {
  reader.path(path);
  reader.file = path;
  reader.object(&value, "the entry");
  ManifestEntry file{reader.executable(value.member("mode"), "the mode"),
                     reader.digest(value.member("sha256"), "the digest"), owner};
  if (!manifest.files.emplace(path, std::move(file)).second) {
    reader.keep(fmt::format("`{}` is listed twice", printable(path)));
  }
  reader.file = {};
}

std::nullopt_t unreadable(const std::string& display_path, std::string_view why, DiagnosticSink& sink) {
  sink.report(catalog::manifest_unreadable, {}, display_path, why)
      .with_hint(artifact::advice("restore the committed version: `git checkout -- {}`", display_path))
      .with_hint(
          "or delete it; the next build adopts files that already have the right contents and reports the "
          "others");
  return std::nullopt;
}

diagnostics::Diagnostic& report_newer(const std::string& display_path, const std::string& version,
                                      DiagnosticSink& sink) {
  return sink.report(catalog::manifest_newer, {}, display_path)
      .with_hint(version.empty() ? "upgrade herdc" : fmt::format("upgrade to herdc {} or later", version));
}

std::nullopt_t later_format(const json::Value& root, std::int64_t found, const std::string& display_path,
                            DiagnosticSink& sink) {
  const auto* version = root.member("herdc") == nullptr ? nullptr : root.member("herdc")->text();
  report_newer(display_path, version == nullptr ? "" : *version, sink)
      .with_note({}, fmt::format("it has format {}, but this version supports formats up to {}", found,
                                 manifest_format))
      .with_hint("to downgrade on purpose, move the generated directory away and run `herdc build`");
  return std::nullopt;
}

std::optional<Manifest> parse_as_json(std::string_view text, const std::string& display_path,
                                      DiagnosticSink& sink) {
  const auto root = json::parse(text);
  if (!root) return unreadable(display_path, root.failure().message, sink);
  Reader reader;
  const auto found = reader.count(root->member("format"), "`format`");
  if (found < manifest_format) reader.keep(fmt::format("`format` is {}", found));
  if (!reader.problem.empty()) return unreadable(display_path, reader.problem, sink);
  if (found > manifest_format) return later_format(*root, found, display_path, sink);
  Manifest manifest;
  manifest.facts.herdc_version = reader.text(root->member("herdc"), "the version of herdc");
  for (const auto& [service, numbers] : reader.object(root->member("ordinals"), "`ordinals`")) {
    for (const auto& [host, number] : reader.object(&numbers, "an entry of `ordinals`")) {
      manifest.facts.ordinals[service][host] = reader.count(&number, "an ordinal");
    }
  }
  manifest.facts.entry = reader.text(root->member("entry"), "`entry`");
  for (const auto& [owner, files] : reader.object(root->member("files"), "`files`")) {
    for (const auto& [path, file] : reader.object(&files, "a member of `files`")) {
      read_file(reader, path, file, owner, manifest);
    }
  }
  if (!reader.problem.empty()) return unreadable(display_path, reader.problem, sink);
  return manifest;
}

/// Adds the other side of a conflict to `manifest`. Digests and ordinals that differ become undetermined.
void add_side(Manifest& manifest, const Manifest& other) {
  manifest.facts.herdc_version =
      std::max(manifest.facts.herdc_version, other.facts.herdc_version, NaturalLess());
  for (const auto& [path, file] : other.files) {
    auto& known = manifest.files.try_emplace(path, file).first->second;
    if (known.sha256 != file.sha256) known.sha256.clear();
  }
  for (const auto& [service, numbers] : other.facts.ordinals) {
    for (const auto& [host, number] : numbers) {
      auto& known = manifest.facts.ordinals[service];
      if (known.try_emplace(host, number).first->second != number) known.erase(host);
    }
  }
}

void forget_digests(Manifest& manifest) {
  for (auto& [path, file] : manifest.files) file.sha256.clear();
}

std::optional<Manifest> parse_conflict(const ConflictSides& sides, const std::string& display_path,
                                       DiagnosticSink& sink) {
  DiagnosticSink ours_errors, theirs_errors;
  auto ours = parse_as_json(sides.ours, display_path, ours_errors);
  auto theirs = parse_as_json(sides.theirs, display_path, theirs_errors);
  const auto is_later = [](const DiagnosticSink& errors) {
    return errors.has_errors() && errors.sorted().front().code.number == catalog::manifest_newer.code.number;
  };
  if (is_later(theirs_errors)) return parse_as_json(sides.theirs, display_path, sink);
  if (is_later(ours_errors) || (!ours && !theirs)) return parse_as_json(sides.ours, display_path, sink);
  // The lines that merged cleanly can make one side unreadable.
  const bool both = ours && theirs;
  auto manifest = std::move(ours ? *ours : *theirs);
  if (both) {
    add_side(manifest, *theirs);
  } else {
    forget_digests(manifest);
  }
  manifest.conflicted = true;
  return manifest;
}

/// Returns whether git may have followed a rename. It then merges changes to the missing file into another
/// one, and the manifest does not say which.
bool lacks_a_file(const Directory& tree, const Manifest& manifest) {
  return std::any_of(manifest.files.begin(), manifest.files.end(), [&](const auto& file) {
    const auto parent = tree.open_below(parent_path(file.first));
    const auto entry = parent ? parent->entry(base_name(file.first)) : Result<Entry>(parent.failure());
    return !entry || !entry->exists();
  });
}

/// Renders the members of `files`. The general JSON writer would put the digest last, where adding the next
/// entry touches it.
std::string render_files(const Manifest& manifest) {
  const auto& ledger_lines = manifest.facts.ledger_lines;
  std::unordered_map<std::string_view, std::string> by_owner(manifest.files.size());
  for (const auto& [path, file] : manifest.files) {
    constexpr std::size_t typical_size = 256;
    auto& entries = by_owner[file.owner];
    const bool is_first = entries.empty();
    entries.reserve(typical_size);
    json::append_quoted(entries.append(is_first ? "\n      " : ",\n      "), path);
    json::append_quoted(entries.append(": {\n        \"sha256\": "), file.sha256);
    entries.append(",\n        \"mode\": ").append(file.executable ? "\"0755\"" : "\"0644\"");
    if (const auto line = ledger_lines.find(file.owner); is_first && line != ledger_lines.end()) {
      json::append_quoted(entries.append(",\n        \"ledger\": "), line->second);
    }
    entries.append("\n      }");
  }
  for (const auto& [owner, line] : ledger_lines) {
    HERDC_ASSERT(by_owner.contains(owner), "a workload in the ledger must have a generated file");
  }
  struct Member {
    std::string hash;
    std::string_view owner = {};  ///< empty for a separator, which precedes the hashes that it starts
    std::string_view entries = {};
  };
  std::vector<Member> members;
  for (int i = 0; i < 256; ++i) members.push_back({fmt::format("{:02x}", i)});
  for (const auto& [owner, entries] : by_owner) members.push_back({sha256(owner), owner, entries});
  std::ranges::sort(members, BytewiseLess(), &Member::hash);
  std::string text;
  for (const auto& [hash, owner, entries] : members) {
    text.append("\n    ");
    if (entries.empty()) {
      text.append("\"").append(hash).append("\": {},");
    } else {
      json::append_quoted(text, utf8::first_invalid(owner) ? std::string_view(printable(owner)) : owner);
      text.append(": {").append(entries).append("\n    },");
    }
  }
  return text.append(
      "\n    \"end\": {}\n  ");  // otherwise a new last member would add a comma to its neighbor
}

}  // namespace

Provenance provenance(const Manifest& manifest, const std::string& path, std::string_view bytes) {
  const auto file = manifest.files.find(path);
  if (file == manifest.files.end()) return Provenance::unknown;
  const auto& digest = file->second.sha256;
  if (digest.empty() || sha256(bytes) == digest || split_conflict(bytes)) return Provenance::generated;
  const auto with_lf = replace_all(bytes, "\r\n", "\n");
  const bool converted = sha256(with_lf) == digest || sha256(replace_all(with_lf, "\n", "\r\n")) == digest;
  return converted ? Provenance::converted : Provenance::unknown;
}

std::string render(const Manifest& manifest) {
  auto text = json::write(Object{{"entry", manifest.facts.entry},
                                 {"files", Object{}},
                                 {"format", manifest_format},
                                 {"herdc", manifest.facts.herdc_version},
                                 {"ordinals", render_ordinals(manifest.facts)}});
  constexpr std::string_view files_begin = "\n  \"files\": {";
  text.insert(text.find(files_begin) + files_begin.size(), render_files(manifest));
  return text;
}

std::optional<Manifest> parse_manifest(std::string_view text, const std::string& display_path,
                                       DiagnosticSink& sink) {
  const auto sides = split_conflict(text);
  return sides ? parse_conflict(*sides, display_path, sink) : parse_as_json(text, display_path, sink);
}

Result<std::optional<Manifest>> read_manifest(const Directory& tree, DiagnosticSink& sink) {
  const std::string name(manifest_name);
  const auto entry = tree.entry(name);
  if (!entry) return entry.failure();
  if (!entry->exists()) return std::optional<Manifest>(Manifest{});
  const auto display_path = tree.display_path(name);
  if (entry->kind != FileKind::regular) {
    return std::optional<Manifest>(unreadable(display_path, "it is not a regular file", sink));
  }
  const auto bytes = tree.read(name, max_bytes);
  if (bytes) {
    auto manifest = parse_manifest(*bytes, display_path, sink);
    if (manifest && manifest->conflicted && lacks_a_file(tree, *manifest)) forget_digests(*manifest);
    return manifest;
  }
  if (bytes.failure().error_number != EFBIG) return bytes.failure();
  return std::optional<Manifest>(
      unreadable(display_path, fmt::format("it is larger than {} bytes", max_bytes), sink));
}

Result<std::optional<Manifest>> read_manifest(const std::string& output_directory,
                                              const std::string& tree_name, DiagnosticSink& sink) {
  const auto tree = Directory::open(join_path(output_directory, tree_name));
  const bool absent = !tree && tree.failure().error_number == ENOENT;
  if (absent) return std::optional<Manifest>();
  if (!tree) return tree.failure();
  const auto entry = tree->entry(std::string(manifest_name));
  if (entry && !entry->exists()) return std::optional<Manifest>();
  return read_manifest(*tree, sink);
}

bool check_not_newer(const Manifest& manifest, const std::string& own_version,
                     const std::string& display_path, DiagnosticSink& sink) {
  if (!natural_less(own_version, manifest.facts.herdc_version)) return true;
  report_newer(display_path, manifest.facts.herdc_version, sink)
      .with_hint(fmt::format(
          R"(to downgrade on purpose, write `"herdc": "{}"` in the manifest and run `herdc build`)",
          own_version));
  return false;
}

}  // namespace herdc::output
