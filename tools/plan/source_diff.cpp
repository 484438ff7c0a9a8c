#include "tools/plan/source_diff.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "compiler/images/third_party.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "tools/plan/changed_lines.h"

namespace herdc::diff {
namespace {

bool is_path_character(char c) {
  return is_letter(c) || is_digit(c) || c == '_' || c == '-';
}

/// Returns whether `text` refers to an image by its tag or its digest.
bool mentions_image(std::string_view text, const image::Context& context) {
  const auto pinned = context.pinned_reference();
  return text.find(context.reference) != text.npos || (!pinned.empty() && text.find(pinned) != text.npos);
}

/// An identifier or any other single character.
struct LineToken {
  std::string_view text;
  bool is_reference;  ///< neither inside a string nor the target of an assignment
};

bool is_assignment(std::string_view rest) {
  return (rest.starts_with('=') && !rest.starts_with("==")) || rest.starts_with("+=");
}

std::vector<LineToken> tokenize_line(std::string_view line) {
  std::vector<LineToken> words;
  std::string open;  // the unclosed quotes and parentheses
  while (!line.empty()) {
    const bool in_string = open.ends_with('"');
    const auto name =
        static_cast<std::size_t>(std::ranges::find_if_not(line, is_path_character) - line.begin());
    const auto word = line.substr(0, std::max<std::size_t>(name, in_string && line.front() == '\\' ? 2 : 1));
    line.remove_prefix(word.size());
    if (word == (in_string ? "\"" : ")") && !open.empty()) {
      open.pop_back();
    } else if (word == "\"" || word == (in_string ? "\\(" : "(")) {
      open += word.back();
    }
    words.push_back({word, !in_string && !is_assignment(line)});
  }
  return words;
}

constexpr std::string_view spaces = " \t";

/// A byte range of a normalized line.
struct Fragment {
  std::string_view line;
  std::size_t begin, end;
};

/// Extends a value to include its key ("memory=2GiB"), and the key of a data file to include its colon.
Fragment extend_to_key(Fragment fragment) {
  const auto& line = fragment.line;
  if (fragment.end < line.size() && line[fragment.end] == ':') ++fragment.end;
  const auto before = line.substr(0, fragment.begin).find_last_of(",{[(");
  const auto from = line.find_first_not_of(spaces, before == std::string_view::npos ? 0 : before + 1);
  return {line, std::min(from, fragment.begin), fragment.end};
}

/// Returns the next significant character, or a newline if the value ends at `at`. This distinguishes "heap"
/// from "heap * 2" and "1" from "12".
char terminator_at(std::string_view text, std::size_t at) {
  at = text.find_first_not_of(spaces, at);
  constexpr std::string_view ends = "\n,}])#";
  return at == std::string_view::npos || ends.find(text[at]) != std::string_view::npos ? '\n' : text[at];
}

/// Returns whether `at` is the start of a line, a list item or a block item.
bool starts_item(std::string_view text, std::size_t at) {
  const auto before = text.substr(0, at).find_last_not_of(spaces);
  return before == std::string_view::npos ||
         std::string_view("\n,{[(").find(text[before]) != std::string_view::npos;
}

/// Returns whether `text` contains the renamed fragment as a whole item.
bool contains_fragment(std::string_view text, const Fragment& fragment, const NameRenames& renames) {
  auto item = apply_renames(fragment.line.substr(0, fragment.end), renames);
  item.erase(0, apply_renames(fragment.line.substr(0, fragment.begin), renames).size());
  const auto end = terminator_at(fragment.line, fragment.end);
  for (auto at = text.find(item); at != std::string_view::npos; at = text.find(item, at + 1)) {
    if (starts_item(text, at) && terminator_at(text, at + item.size()) == end) return true;
  }
  return false;
}

/// Removes duplicates and spans that contain another span.
std::vector<Span> innermost(std::vector<Span> spans) {
  std::sort(spans.begin(), spans.end(), [](Span a, Span b) {  // inner spans after outer ones
    return std::tuple(a.file, a.begin, b.end) < std::tuple(b.file, b.begin, a.end);
  });
  std::vector<Span> kept;
  for (auto span = spans.rbegin(); span != spans.rend(); ++span) {
    if (kept.empty() || !is_inside(kept.back(), *span)) kept.push_back(*span);
  }
  std::reverse(kept.begin(), kept.end());
  return kept;
}

bool is_known(const Revision& revision, const std::string& reference) {
  const auto& contexts = revision.images.contexts;
  return std::any_of(contexts.begin(), contexts.end(),
                     [&](const auto& entry) { return entry.second.reference == reference; });
}

/// Returns whether `model` has a base with the same repository and tag, and thus the same entry in herd.lock.
bool has_base(const model::Model& model, model::BaseView wanted) {
  return std::ranges::any_of(model::all<model::BaseView>(model), [&](model::BaseView base) {
    return base.repository() == *wanted.repository() && base.tag().optional() == wanted.tag().optional();
  });
}

/// Returns the contents of a file in the build context of the image `name`, or "" if there is no such file.
std::string_view context_file(const Revision& revision, const std::string& name, const std::string& path) {
  const auto* image = checks::find_by_name(revision.model, schema::BlockType::image, name);
  if (image == nullptr || !revision.images.contexts.contains(revision.model.id_of(*image))) return {};
  const auto& files = revision.images.contexts.at(revision.model.id_of(*image)).files;
  const auto file = std::ranges::find(files, path, &artifact::Artifact::path);
  return file == files.end() ? std::string_view() : file->bytes;
}

}  // namespace

DeclarationsByPath declarations_by_path(const model::Model& model) {
  DeclarationsByPath declarations;
  for (std::uint32_t i = 0; i < model.declarations.size(); ++i) {
    if (const model::DeclId id{i}; model[id].in_use) declarations.emplace(model[id].path, id);
  }
  return declarations;
}

PathRenames path_renames(const model::Model& model, const DeclarationsByPath& own,
                         const model::Model& other_model, const DeclarationsByPath& other) {
  std::map<std::pair<schema::BlockType, std::string_view>, std::string_view> only_in_other;
  for (const auto& [path, id] : other) {
    if (!own.contains(path)) only_in_other[{other_model[id].kind, other_model[id].name}] = path;
  }
  PathRenames paths;
  for (const auto& [path, id] : own) {
    if (const auto same = only_in_other.find({model[id].kind, model[id].name});
        same != only_in_other.end() && !other.contains(path)) {
      paths.emplace(path, same->second);
    }
  }
  return paths;
}

NameRenames name_renames(const PathRenames& paths) {
  NameRenames found;
  for (const auto& [path, other_path] : paths) {
    const auto own = tokenize_line(path), other = tokenize_line(other_path);
    for (std::size_t i = 0; i < own.size() && own.size() == other.size(); ++i) {
      if (own[i].is_reference && own[i].text != other[i].text) found.emplace(own[i].text, other[i].text);
    }
  }
  return found;
}

std::string apply_renames(std::string_view line, const NameRenames& renames) {
  if (renames.empty()) return std::string(line);
  std::string result;
  for (const auto& [text, is_reference] : tokenize_line(line)) {
    const auto other = is_reference ? renames.find(text) : renames.end();
    result += other == renames.end() ? text : other->second;
  }
  return result;
}

std::vector<Span> SourceDiff::find_changed(std::span<const Span> spans) const {
  std::vector<Span> found;
  for (const auto span : spans) {
    const auto [known, is_first] = cache_.emplace(span, std::vector<Span>());
    if (is_first) {
      for (const auto span : revision_.origins.transitive_inputs({&span, 1})) {
        if (is_new(span)) known->second.push_back(span);
      }
      known->second = innermost(std::move(known->second));
    }
    found.insert(found.end(), known->second.begin(), known->second.end());
  }
  found = innermost(std::move(found));
  const auto is_known = [&](Span cause) { return !is_in_unshared_data_file(cause); };
  if (std::any_of(found.begin(), found.end(), is_known)) {
    std::erase_if(found, [&](Span cause) { return !is_known(cause); });
  }
  return found;
}

bool SourceDiff::is_in_unshared_data_file(Span cause) const {
  const auto& path = revision_.sources[cause.file].path;
  return !path.ends_with(".herd") && !other_.sources.find(path);
}

SourceDiff::Versions& SourceDiff::versions(FileId file) const {
  const auto& path = revision_.sources[file].path;
  if (!versions_.contains(file)) {
    versions_.emplace(file, Versions{{revision_.sources, path}, {other_.sources, path}});
  }
  return versions_.at(file);
}

SourceOutline::Heads SourceDiff::heads_in_other(SourceOutline::Heads heads) const {
  for (auto& head : heads) {
    if (!renames_.empty() && head.find(' ') != std::string_view::npos) {  // `KIND NAME`, as opposed to a key
      head = *other_heads_.insert(in_other_names(head)).first;
    }
  }
  return heads;
}

bool SourceDiff::is_line_changed(Span span) const {
  if (!span.known() || revision_.sources[span.file].path.starts_with(standard_prefix)) return false;
  auto& [own, other] = versions(span.file);
  const auto number = revision_.sources.start(span).line;
  auto block = heads_in_other(own.heads_of(number - 1));
  block.pop_back();
  return !other.has_line(block, own.normalize(revision_.sources.line(span.file, number)));
}

Span SourceDiff::first_changed_line(std::span<const Span> spans) const {
  const auto behind = revision_.origins.transitive_inputs(spans);
  const auto found = std::ranges::find_if(behind, [&](Span span) { return is_line_changed(span); });
  return found == behind.end() ? Span{} : *found;
}

bool SourceDiff::is_new(Span span) const {
  return is_line_changed(span) && !exists_in_other(span, {});
}

bool SourceDiff::differs_only_by_renames(Span span) const {
  return !renames_.empty() && revision_.sources[span.file].path.ends_with(".herd") &&
         exists_in_other(span, renames_);
}

bool SourceDiff::exists_in_other(Span span, const NameRenames& renames) const {
  const auto& file = revision_.sources[span.file];
  auto& [own, other] = versions(span.file);
  const auto number = revision_.sources.start(span).line;
  const auto raw_line = revision_.sources.line(span.file, number);
  const auto line = own.normalize(raw_line);
  const auto begin = span.begin - file.line_starts[number - 1];
  const auto length_to = [&](std::size_t end) { return own.normalize(raw_line.substr(0, end)).size(); };
  const auto fragment = extend_to_key({line, length_to(begin), length_to(begin + span.end - span.begin)});
  const bool is_inside = line.substr(0, fragment.begin).find('{') != std::string::npos;
  auto block = heads_in_other(own.heads_of(number - 1));
  const bool is_known_head =
      block.size() == 1 && fragment.begin == 0 && other.unique_line(block);  // avoids scanning the whole file
  if (!is_inside && !is_known_head) block.pop_back();
  return contains_fragment(other.text_of(block), fragment, renames);
}

Span SourceDiff::counterpart(Span span) const {
  const auto file = span.known() ? other_.sources.find(revision_.sources[span.file].path) : std::nullopt;
  if (!file) return {};
  auto& [own, other] = versions(span.file);
  const auto heads = own.heads_of(revision_.sources.start(span).line - 1);
  const auto line = other.unique_line(heads);
  if (!line || !own.unique_line(heads)) return {};
  const auto begin = other_.sources[*file].line_starts[*line];
  return {*file, begin, begin};
}

void ImageDiff::add_digest_origins(std::string_view text, std::vector<Span>& spans) const {
  constexpr std::string_view prefix = "sha256:";
  const auto lock = revision_.sources.find("herd.lock");
  if (!lock) return;
  for (auto at = text.find(prefix); at != std::string_view::npos; at = text.find(prefix, at + 1)) {
    const auto digest = text.substr(at, prefix.size() + 64);
    if (add_base(digest, spans)) continue;
    const auto found = revision_.sources[*lock].text.find(digest);
    if (found != std::string::npos) {
      spans.push_back(
          {*lock, static_cast<std::uint32_t>(found), static_cast<std::uint32_t>(found + digest.size())});
    }
  }
}

/// Appends the repository and tag of each new base with this digest. Returns whether there is one.
bool ImageDiff::add_base(std::string_view digest, std::vector<Span>& spans) const {
  bool found = false;
  for (const auto id : revision_.model.of_kind(schema::BlockType::base)) {
    const model::BaseView base(revision_.model[id]);
    if (image::base_digest(revision_.model, id) != digest || has_base(other_.model, base)) continue;
    found = true;
    spans.insert(spans.end(), {base.repository().span(), base.tag().span()});
  }
  return found;
}

void ImageDiff::add_changed_origins(std::string_view text, std::vector<Span>& spans) const {
  for (const auto& [image, context] : revision_.images.contexts) {
    if (!mentions_image(text, context)) continue;
    const auto& found = changed_origins(image, context);
    spans.insert(spans.end(), found.begin(), found.end());
  }
}

std::string ImageDiff::describe_change(std::string_view text) const {
  for (const auto& [image, context] : revision_.images.contexts) {
    if (mentions_image(text, context) && !is_known(other_, context.reference)) {
      return fmt::format("the image {} changed", revision_.model[image].name);
    }
  }
  return "";
}

const std::vector<Span>& ImageDiff::changed_origins(model::DeclId image,
                                                    const image::Context& context) const {
  const auto [known, is_first] = cache_.try_emplace(image);
  if (!is_first) return known->second;
  std::vector<Span> spans = {model::ClusterView(revision_.model[revision_.model.cluster]).registry().span()};
  for (const auto& file : context.files) {
    const auto old_bytes = context_file(other_, revision_.model[image].name, file.path);
    if (old_bytes == file.bytes) continue;
    std::size_t count = 0;
    for (const auto& line : without_comments(changed_lines(old_bytes, file.bytes))) {
      if (!line.is_in(true) || line.after >= file.origins.size()) continue;
      if (++count > max_traced_lines) break;
      const auto origins = file.origins[line.after];
      spans.insert(spans.end(), origins.begin(), origins.end());
      add_digest_origins(line.text, spans);
      add_changed_origins(line.text, spans);  // follows `FROM` to the base image
    }
  }
  return known->second = std::move(spans);
}

DeclarationIndex::DeclarationIndex(const Revision& revision) {
  for (model::DeclId id{0}; id.index < revision.model.declarations.size(); ++id.index) {
    entries_.push_back({revision.model[id].span, id});
    for (const auto& field : revision.model[id].fields) entries_.push_back({field.value.span, id});
  }
  std::ranges::sort(entries_, {}, &Entry::span);
  for (Entry before{}; auto& entry : entries_) {
    entry.reach = std::max(entry.span.end, entry.span.file == before.span.file ? before.reach : 0);
    before = entry;
  }
}

std::set<model::DeclId> DeclarationIndex::around(Span span) const {
  const auto later =
      std::ranges::upper_bound(entries_, Span{span.file, span.begin, UINT32_MAX}, {}, &Entry::span);
  std::set<model::DeclId> found;
  for (auto entry = std::reverse_iterator(later); entry != entries_.rend(); ++entry) {
    if (entry->span.file != span.file || entry->reach < span.end) break;
    if (is_inside(span, entry->span)) found.insert(entry->declaration);
  }
  return found;
}

}  // namespace herdc::diff
