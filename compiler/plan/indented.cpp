#include "compiler/plan/indented.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::plan {
namespace {

constexpr std::string_view indentation_characters = " \t";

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
    const bool is_blank = !is_quoted && indentation_characters.find(c) != std::string_view::npos;
    if (!is_blank && is_apart && !text.empty() && is_name(text.back()) && is_name(c)) text += ' ';
    is_apart = is_blank;
    if (is_blank) continue;
    text += c;
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted && c == '\\' && i + 1 < line.size()) text += line[++i];
  }
  return text;
}

std::string_view head_of(std::string_view line) {
  line = line.substr(0, std::min(line.find_first_of("{=:"), line.find(" from ")));
  line.remove_prefix(std::min(line.find_first_not_of(indentation_characters), line.size()));
  return line.substr(0, line.find_last_not_of(indentation_characters) + 1);
}

std::size_t indent_of(std::string_view line) {
  return line.find_first_not_of(indentation_characters);
}

}  // namespace

Indented::Indented(const SourceMap& sources, std::string_view path) : is_herd_(path.ends_with(".herd")) {
  const auto file = sources.find(path);
  lines_.resize(file ? sources[*file].line_starts.size() : 0);
  std::optional<std::size_t> open;
  for (std::uint32_t i = 0; i < lines_.size(); ++i) {
    const auto text = sources.line(*file, i + 1);
    const auto indent = indent_of(text);
    const bool has_words = indent != std::string_view::npos && text[indent] != '#';
    while (has_words && open && indent_of(lines_[*open].text) >= indent) open = lines_[*open].outer;
    lines_[i] = {text, open, {}};
    if (open)
      lines_[*open].inner.push_back(i);
    else
      add(i, top_);
    if (has_words) open = i;
  }
  std::ranges::sort(top_.lines);
}

std::string Indented::compared(std::string_view line) const {
  return is_herd_ ? without_blanks(line) : std::string(line);
}

Indented::Heads Indented::heads_of(std::size_t line) const {
  Heads heads;
  for (std::optional at = line; at; at = lines_[*at].outer) heads.push_back(head_of(lines_[*at].text));
  std::ranges::reverse(heads);
  return heads;
}

bool Indented::has_line(const Heads& block, const std::string& line) {
  const auto* found = find(block);
  return found != nullptr && std::ranges::binary_search(found->lines, line);
}

const std::string& Indented::text_of(const Heads& block) {
  if (const auto* found = find(block)) return found->text;
  if (all_.empty())
    for (const auto& line : lines_) all_ += compared(line.text) + '\n';
  return all_;
}

std::optional<std::size_t> Indented::only_line(const Heads& heads) {
  const auto* found = find(heads);
  if (found == nullptr || found->first_lines.size() != 1) return std::nullopt;
  return found->first_lines.front();
}

const Indented::Block* Indented::find(const Heads& heads) {
  auto* block = &top_;
  for (const auto head : heads) {
    const auto found = block->inner.find(head);
    if (found == block->inner.end()) return nullptr;
    block = &found->second;
    if (block->text.empty()) read(*block);
  }
  return block;
}

void Indented::read(Block& block) const {
  for (const auto first : block.first_lines) {
    block.text += compared(lines_[first].text) + '\n';
    for (const auto line : lines_[first].inner) add(line, block);
  }
  std::ranges::sort(block.lines);
}

void Indented::add(std::size_t line, Block& block) const {
  block.inner[head_of(lines_[line].text)].first_lines.push_back(line);
  block.text += block.lines.emplace_back(compared(lines_[line].text)) + '\n';
}

}  // namespace herdc::plan
