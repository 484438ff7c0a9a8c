#include "compiler/plan/causes.h"

#include <algorithm>
#include <tuple>

namespace herdc::plan {
namespace {

constexpr std::string_view blanks = " \t";

/// A piece of a line.
struct Piece {
  std::string_view line;
  std::size_t begin, end;
};

/// The place as far as it is on its first line, with the name that it is written behind: "memory=2GiB". A key
/// of a data file is more than a word: "blog:".
Piece with_name(Piece piece) {
  const auto& line = piece.line;
  if (piece.end < line.size() && line[piece.end] == ':') ++piece.end;
  const auto before = line.substr(0, piece.begin).find_last_of(",{[(");
  const auto from = line.find_first_not_of(blanks, before == std::string_view::npos ? 0 : before + 1);
  return {line, std::min(from, piece.begin), piece.end};
}

/// What a value or a name ends at. Another character goes on with it: "heap" in "heap * 2", "1" in "12".
char end_of(std::string_view text, std::size_t at) {
  at = text.find_first_not_of(blanks, at);
  constexpr std::string_view ends = "\n,}])#";
  return at == std::string_view::npos || ends.find(text[at]) != std::string_view::npos ? '\n' : text[at];
}

/// Whether something begins here, and not in the middle of a word or value.
bool begins(std::string_view text, std::size_t at) {
  const auto before = text.substr(0, at).find_last_not_of(blanks);
  return before == std::string_view::npos ||
         std::string_view("\n,{[(").find(text[before]) != std::string_view::npos;
}

/// Whether another text has the same piece, whatever stands around it.
bool has(std::string_view text, const Piece& piece, const OtherWords& other) {
  auto words = with_other_words(piece.line.substr(0, piece.end), other);
  words.erase(0, with_other_words(piece.line.substr(0, piece.begin), other).size());
  const auto end = end_of(piece.line, piece.end);
  for (auto at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1))
    if (begins(text, at) && end_of(text, at + words.size()) == end) return true;
  return false;
}

/// Without those that are around another one, each once.
std::vector<Span> innermost(std::vector<Span> spans) {
  std::sort(spans.begin(), spans.end(), [](Span a, Span b) {  // what is inside comes later
    return std::tuple(a.file, a.begin, b.end) < std::tuple(b.file, b.begin, a.end);
  });
  std::vector<Span> kept;
  for (auto span = spans.rbegin(); span != spans.rend(); ++span)
    if (kept.empty() || !is_inside(kept.back(), *span)) kept.push_back(*span);
  std::reverse(kept.begin(), kept.end());
  return kept;
}

}  // namespace

std::vector<Span> Causes::find(std::span<const Span> places) const {
  std::vector<Span> found;
  for (const auto place : places) {
    const auto [known, is_first] = known_.emplace(place, std::vector<Span>());
    if (is_first) {
      for (const auto span : side_.origins.all_behind({&place, 1}))
        if (is_new(span)) known->second.push_back(span);
      known->second = innermost(std::move(known->second));
    }
    found.insert(found.end(), known->second.begin(), known->second.end());
  }
  found = innermost(std::move(found));
  const auto is_known = [&](Span cause) { return !is_only_read_here(cause); };
  if (std::any_of(found.begin(), found.end(), is_known))
    std::erase_if(found, [&](Span cause) { return !is_known(cause); });
  return found;
}

bool Causes::is_only_read_here(Span cause) const {
  const auto& path = side_.sources[side_.origins.plain(cause).file].path;
  return !path.ends_with(".herd") && !other_.sources.find(path);
}

Causes::Versions& Causes::versions(FileId file) const {
  const auto& path = side_.sources[file].path;
  if (!versions_.contains(file))
    versions_.emplace(file, Versions{{side_.sources, path}, {other_.sources, path}});
  return versions_.at(file);
}

Indented::Heads Causes::as_the_other_has(Indented::Heads heads) const {
  for (auto& head : heads)
    if (!words_.empty() && head.find(' ') != std::string_view::npos)  // KIND NAME, and no key
      head = *other_heads_.insert(in_other_words(head)).first;
  return heads;
}

bool Causes::is_on_another_line(Span place) const {
  if (!place.known() || side_.sources[place.file].path.starts_with(standard_prefix)) return false;
  auto& [own, other] = versions(place.file);
  const auto number = side_.sources.start(place).line;
  auto block = as_the_other_has(own.heads_of(number - 1));
  block.pop_back();
  return !other.has_line(block, own.compared(side_.sources.line(place.file, number)));
}

Span Causes::on_another_line(std::span<const Span> places) const {
  const auto behind = side_.origins.all_behind(places);
  const auto found = std::ranges::find_if(behind, [&](Span place) { return is_on_another_line(place); });
  return found == behind.end() ? Span{} : *found;
}

bool Causes::is_new(Span derived) const {
  const auto place = side_.origins.plain(derived);
  return is_on_another_line(place) && !is_there(place, {});
}

bool Causes::has_other_paths_only(Span place) const {
  const auto plain = side_.origins.plain(place);
  return !words_.empty() && side_.sources[plain.file].path.ends_with(".herd") && is_there(plain, words_);
}

bool Causes::is_there(Span place, const OtherWords& words) const {
  const auto& file = side_.sources[place.file];
  auto& [own, other] = versions(place.file);
  const auto number = side_.sources.start(place).line;
  const auto written = side_.sources.line(place.file, number);
  const auto line = own.compared(written);
  const auto begin = place.begin - file.line_starts[number - 1];
  const auto length_to = [&](std::size_t end) { return own.compared(written.substr(0, end)).size(); };
  const auto piece = with_name({line, length_to(begin), length_to(begin + place.end - place.begin)});
  const bool is_inside = line.substr(0, piece.begin).find('{') != std::string::npos;
  auto block = as_the_other_has(own.heads_of(number - 1));
  const bool is_known_head = block.size() == 1 && piece.begin == 0 && other.only_line(block);  // of thousands
  if (!is_inside && !is_known_head) block.pop_back();
  return has(other.text_of(block), piece, words);
}

Span Causes::counterpart(Span derived) const {
  const auto place = side_.origins.plain(derived);
  const auto file = place.known() ? other_.sources.find(side_.sources[place.file].path) : std::nullopt;
  if (!file) return {};
  auto& [own, other] = versions(place.file);
  const auto heads = own.heads_of(side_.sources.start(place).line - 1);
  const auto line = other.only_line(heads);
  if (!line || !own.only_line(heads)) return {};
  const auto begin = other_.sources[*file].line_starts[*line];
  return {*file, begin, begin};
}

}  // namespace herdc::plan
