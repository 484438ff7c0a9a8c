#include "compiler/pipeline/presentation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "compiler/images/users.h"
#include "compiler/support/base/text.h"

namespace herdc::pipeline {
namespace {

using diagnostics::Diagnostic;
using diagnostics::Note;
using Words = std::vector<std::string>;

/// The number of repeats or pins that one diagnostic lists. It counts the rest.
constexpr std::size_t max_listed = 20;

bool is_in_project(Span span, const SourceMap& sources) {
  return span.known() && !sources.is_in_standard_library(span);
}

/// Returns the location for a diagnostic that has no note in the project: the block that it is about, or else
/// a user of the library image that it points to, or else the cluster, or else the start of the entry file.
Span responsible_block(const Diagnostic& diagnostic, const Compilation& c) {
  if (is_in_project(diagnostic.block, c.sources)) return diagnostic.block;
  for (const auto& cluster : c.clusters) {
    const auto& model = cluster.model;
    for (const auto id : model.of_kind(schema::BlockType::image)) {
      const auto span = model[id].span;
      if (span != diagnostic.span && std::ranges::count(diagnostic.notes, span, &Note::span) == 0) continue;
      for (const auto& [user, reference] : image::users_of(model, id)) {
        if (is_in_project(model[user].span, c.sources)) return model[user].span;
      }
    }
  }
  for (const auto& cluster : c.clusters) {
    if (cluster.model.cluster.valid()) return cluster.model[cluster.model.cluster].span;
  }
  return c.program.files.empty() ? Span{} : Span{c.program.files.front().id, 0, 0};
}

/// Exchanges the location and the label of `diagnostic` with those of its first note in the project.
void move_to_project(Diagnostic& diagnostic, const Compilation& c) {
  auto& notes = diagnostic.notes;
  Note origin{diagnostic.span,
              diagnostic.label.empty() ? "reported in the standard library" : diagnostic.label};
  const auto own =
      std::ranges::find_if(notes, [&](const Note& note) { return is_in_project(note.span, c.sources); });
  if (own == notes.end()) {
    diagnostic.span = responsible_block(diagnostic, c);
    diagnostic.label.clear();
  } else {
    diagnostic.span = own->span;
    // The note of an instance refers to an excerpt that no longer precedes it.
    diagnostic.label = replace_all(own->text, "this component", "a library component");
    notes.erase(own);
  }
  notes.insert(notes.begin(), std::move(origin));
}

std::set<Span> declaration_spans(const Compilation& c) {
  std::set<Span> spans;
  for (const auto& cluster : c.clusters) {
    for (const auto& declaration : cluster.model.declarations) spans.insert(declaration.span);
  }
  return spans;
}

/// Splits `message` at the spaces outside backticks and double quotes, and drops the punctuation after words.
Words words_of(std::string_view message) {
  Words words(1);
  char quote = 0;
  for (const char c : message) {
    if (c == ' ' && quote == 0) {
      auto& word = words.back();
      word.erase(word.find_last_not_of(",:;") + 1);
      words.emplace_back();
      continue;
    }
    if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '`' || c == '"')) {
      quote = c;
    }
    words.back() += c;
  }
  return words;
}

bool is_field_name(std::string_view name) {
  return std::ranges::count(schema::all_fields(), name, &schema::Field::name) > 0;
}

/// Returns whether `name` occurs in `source` other than as part of a longer word.
bool has_word(std::string_view source, std::string_view name) {
  const auto is_boundary = [&](std::size_t at) {
    return at >= source.size() || !(is_letter(source[at]) || is_digit(source[at]));
  };
  for (auto at = source.find(name); at != source.npos; at = source.find(name, at + 1)) {
    if ((at == 0 || is_boundary(at - 1)) && is_boundary(at + name.size())) return true;
  }
  return false;
}

/// Returns whether two messages of equal length are the same sentence. Plain words may differ only in as many
/// places as an unquoted name, such as that of a host, can explain.
bool is_same_sentence(const Words& first, const Words& other) {
  constexpr int max_unquoted_names = 2;
  int differences = 0;
  for (std::size_t i = 0; i < first.size(); ++i) {
    if (first[i] != other[i] && std::ranges::all_of(other[i], is_letter)) ++differences;
  }
  return differences <= max_unquoted_names;
}

/// Formats the words of `other` that differ from those of `first`: "`web-b` (8002)".
std::string describe_difference(const Words& first, const Words& other) {
  Words words;
  for (std::size_t i = 0; i < first.size(); ++i) {
    if (first[i] != other[i] && std::ranges::count(words, other[i]) == 0) words.push_back(other[i]);
  }
  if (words.size() <= 1) return join(words, "");
  return fmt::format("{} ({})", words.front(), fmt::join(words.begin() + 1, words.end(), ", "));
}

}  // namespace

Diagnostics present(const DiagnosticSink& sink, const Compilation& compilation) {
  auto list = merge_repeats(locate_in_project(sink.sorted(), compilation), compilation);
  for (const auto severity : pin_severities) list = merge_missing_pins(std::move(list), severity);
  return list;
}

Diagnostics locate_in_project(Diagnostics list, const Compilation& compilation) {
  for (auto& diagnostic : list) {
    if (compilation.sources.is_in_standard_library(diagnostic.span)) move_to_project(diagnostic, compilation);
  }
  std::ranges::stable_sort(list, {}, &Diagnostic::span);
  return list;
}

Diagnostics merge_repeats(Diagnostics list, const Compilation& compilation) {
  if (list.size() < 2) return list;
  const auto declarations = declaration_spans(compilation);
  struct Group {
    std::size_t first;  ///< an index into `result`
    Words words;        ///< of the first message
    Words repeats = {};
  };
  std::map<std::tuple<std::string, std::size_t, std::vector<Span>>, Group> groups;
  Diagnostics result;
  for (auto& diagnostic : list) {
    const auto words = words_of(diagnostic.message);
    // The elements of a loop share their block, but their values may come from different locations.
    std::vector<Span> blocks;
    for (const auto& note : diagnostic.notes) {
      if (declarations.contains(note.span)) blocks.push_back(note.span);
    }
    const auto [entry, is_new] = groups.try_emplace(
        {cause_key(diagnostic, compilation.sources), words.size(), blocks}, Group{result.size(), words});
    auto& group = entry->second;
    if (is_new || !is_same_sentence(group.words, words)) {
      result.push_back(std::move(diagnostic));
    } else if (words != group.words) {
      group.repeats.push_back(describe_difference(group.words, words));
    }
  }
  for (auto& [key, group] : groups) {
    auto& repeats = group.repeats;
    if (const auto count = repeats.size(); count > max_listed) {
      repeats.resize(max_listed);
      repeats.push_back(fmt::format("{} more", count - max_listed));
    }
    if (!repeats.empty()) result[group.first].with_note({}, "also reported for " + enumerate(repeats));
  }
  return result;
}

bool is_missing_pin(const Diagnostic& diagnostic, diagnostics::Severity severity) {
  return diagnostic.code.number == catalog::missing_pin.code.number && diagnostic.code.severity == severity;
}

Diagnostics merge_missing_pins(Diagnostics list, diagnostics::Severity severity) {
  const auto is_pin = [&](const Diagnostic& diagnostic) { return is_missing_pin(diagnostic, severity); };
  const auto first = std::ranges::find_if(list, is_pin);
  if (first == list.end()) return list;
  std::set<std::string> known{first->message};
  std::vector<Note> others;
  for (const auto& diagnostic : list) {
    if (is_pin(diagnostic) && known.insert(diagnostic.message).second && others.size() < max_listed) {
      others.push_back({diagnostic.span, diagnostic.message});
    }
  }
  if (const auto count = known.size() - 1; count > 0) {
    first->message += fmt::format(", and {} more {} missing", count, count == 1 ? "pin is" : "pins are");
    first->notes = std::move(others);
  }
  list.erase(std::remove_if(first + 1, list.end(), is_pin), list.end());
  return list;
}

std::string cause_key(const Diagnostic& diagnostic, const SourceMap& sources) {
  const auto number = diagnostic.code.number;
  Words parts{std::to_string(number), diagnostic.is_harm ? "harm" : ""};  // a warning must not absorb it
  const auto add_location = [&](Span span) {
    parts.push_back(fmt::format("{}:{}:{}", sources[span.file].path, span.begin, span.end));
  };
  if (diagnostic.span.known()) add_location(diagnostic.span);
  // Without a location, only the message identifies the cause. `merge_missing_pins` needs each pin.
  if (!diagnostic.span.known() || number == catalog::missing_pin.code.number) {
    parts.push_back(diagnostic.message);
  }
  for (const auto& note : diagnostic.notes) {
    if (sources.is_in_standard_library(note.span)) add_location(note.span);
  }
  const auto pieces = split(diagnostic.message, "`");
  for (std::size_t i = 1; i < pieces.size(); i += 2) {
    if (is_field_name(pieces[i]) || has_word(sources.text(diagnostic.span), pieces[i])) {
      parts.push_back(pieces[i]);
    }
  }
  for (const auto& fix : diagnostic.fixes) {
    if (fix.safe) parts.push_back(fix.title);
  }
  // A plan check describes the effect on one resource, such as a loss of data, so each must be reviewed.
  if (number >= catalog::member_id_changed.code.number) parts.push_back(diagnostic.message);
  return join(parts, "\n");
}

}  // namespace herdc::pipeline
