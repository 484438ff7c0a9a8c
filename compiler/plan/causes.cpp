#include "compiler/plan/causes.h"

#include <algorithm>
#include <tuple>

#include "compiler/base/both.h"
#include "compiler/base/text.h"

namespace herdc::plan {
namespace {

constexpr std::string_view blanks = " \t";

bool is_name(char c) {
  return is_lower(c) || is_upper(c) || is_digit(c) || c == '_';
}

/// A line of herd without the blanks that only set it apart, as `herdc fmt` does: those in quotes are left,
/// and one between names. What a line begins with becomes what its text begins with.
std::string without_blanks(std::string_view line) {
  std::string text;
  bool is_quoted = false, is_apart = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    const bool is_blank = !is_quoted && blanks.find(c) != std::string_view::npos;
    if (!is_blank && is_apart && !text.empty() && is_name(text.back()) && is_name(c)) text += ' ';
    is_apart = is_blank;
    if (is_blank) continue;
    text += c;
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted && c == '\\' && i + 1 < line.size()) text += line[++i];
  }
  return text;
}

/// A piece of a line.
struct Piece {
  std::string_view line;
  std::size_t begin, end;

  std::string_view text() const { return line.substr(begin, end - begin); }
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
bool has(std::string_view text, const Piece& piece) {
  const auto words = piece.text();
  const auto end = end_of(piece.line, piece.end);
  for (auto at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1))
    if (begins(text, at) && end_of(text, at + words.size()) == end) return true;
  return false;
}

/// What is looked for of a line. Blanks may matter in files that are none of ours.
std::string compared(std::string_view path, std::string_view line) {
  return path.ends_with(".herd") ? without_blanks(line) : std::string(line);
}

/// What a line is known by, whatever its value: "service web", "heap".
std::string_view head_of(std::string_view line) {
  line = line.substr(0, std::min(line.find_first_of("{=:"), line.find(" from ")));
  line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
  return line.substr(0, line.find_last_not_of(blanks) + 1);
}

std::string inside(const std::string& block, std::string_view line) {
  return std::string(block).append(head_of(line)) + '\n';
}

/// What each line is in, as its indentation shows: "service web", then "env".
std::vector<std::string> blocks_of(const std::vector<std::string_view>& lines) {
  std::vector<std::pair<std::size_t, std::string>> open;  // by how far its first line is indented
  std::vector<std::string> blocks;
  for (const auto line : lines) {
    const auto indent = line.find_first_not_of(blanks);
    const bool has_words = indent != std::string_view::npos && line[indent] != '#';
    while (has_words && !open.empty() && open.back().first >= indent) open.pop_back();
    blocks.push_back(open.empty() ? "" : open.back().second);
    if (has_words) open.emplace_back(indent, inside(blocks.back(), line));
  }
  return blocks;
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

Causes::Text Causes::read(const SourceMap& sources, std::string_view path) {
  const auto file = sources.find(path);
  if (!file) return {};
  std::vector<std::string_view> lines;
  for (std::uint32_t number = 1; number <= sources[*file].line_starts.size(); ++number)
    lines.push_back(sources.line(*file, number));
  Text text{{}, blocks_of(lines), {}, {}, {}};
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto line = compared(path, lines[i]);
    text.lines.emplace(text.blocks[i], line);
    text.all.append(line).append("\n");
    const auto& head = text.heads.emplace(inside(text.blocks[i], lines[i]), i)->first;
    text.inside[text.blocks[i]].append(line).append("\n");
    text.inside[head].append(line).append("\n");
  }
  return text;
}

const std::pair<Causes::Text, Causes::Text>& Causes::texts(FileId file) const {
  const auto [known, is_first] = texts_.try_emplace(file);
  const auto& path = side_.sources[file].path;
  auto& texts = known->second;
  if (is_first)
    both([&] { texts.first = read(side_.sources, path); },
         [&] { texts.second = read(other_.sources, path); });
  return texts;
}

bool Causes::is_new(Span derived) const {
  const auto place = side_.origins.plain(derived);
  if (!place.known()) return false;
  const auto& file = side_.sources[place.file];
  if (file.path.starts_with(standard_prefix)) return false;
  const auto& [own, other] = texts(place.file);
  const auto number = side_.sources.start(place).line;
  const auto written = side_.sources.line(place.file, number);
  const auto line = compared(file.path, written);
  const auto& block = own.blocks[number - 1];
  if (other.lines.contains({block, line})) return false;
  const auto begin = place.begin - file.line_starts[number - 1];
  const auto length_to = [&](std::size_t end) { return compared(file.path, written.substr(0, end)).size(); };
  const auto piece = with_name({line, length_to(begin), length_to(begin + place.end - place.begin)});
  const bool is_inside = line.substr(0, piece.begin).find('{') != std::string::npos;
  const auto around = other.inside.find(is_inside ? inside(block, written) : block);
  return !has(around == other.inside.end() ? other.all : around->second, piece);
}

Span Causes::counterpart(Span derived) const {
  const auto place = side_.origins.plain(derived);
  const auto file = place.known() ? other_.sources.find(side_.sources[place.file].path) : std::nullopt;
  if (!file) return {};
  const auto& [own, other] = texts(place.file);
  const auto number = side_.sources.start(place).line;
  const auto key = inside(own.blocks[number - 1], side_.sources.line(place.file, number));
  if (own.heads.count(key) != 1 || other.heads.count(key) != 1) return {};
  const auto begin = other_.sources[*file].line_starts[other.heads.find(key)->second];
  return {*file, begin, begin};
}

}  // namespace herdc::plan
