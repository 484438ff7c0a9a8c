#include "tools/plan/source_outline.h"

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::diff {
namespace {

constexpr std::string_view indentation_characters = " \t";

bool is_identifier_character(char c) {
  return is_lower(c) || is_upper(c) || is_digit(c) || c == '_';
}

/// Removes the whitespace that `herdc fmt` may change. Keeps whitespace inside strings and one space between
/// names.
std::string without_spacing(std::string_view line) {
  std::string text;
  bool is_quoted = false, after_space = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    const bool is_space = !is_quoted && indentation_characters.find(c) != std::string_view::npos;
    if (!is_space && after_space && !text.empty() && is_identifier_character(text.back()) &&
        is_identifier_character(c)) {
      text += ' ';
    }
    after_space = is_space;
    if (is_space) continue;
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

SourceOutline::SourceOutline(const SourceMap& sources, std::string_view path)
    : is_herd_(path.ends_with(".herd")) {
  const auto file = sources.find(path);
  lines_.resize(file ? sources[*file].line_starts.size() : 0);
  std::optional<std::size_t> open;
  for (std::uint32_t i = 0; i < lines_.size(); ++i) {
    const auto text = sources.line(*file, i + 1);
    const auto indent = indent_of(text);
    const bool has_code = indent != std::string_view::npos && text[indent] != '#';
    while (has_code && open && indent_of(lines_[*open].text) >= indent) open = lines_[*open].parent;
    lines_[i] = {text, open, {}};
    if (open) {
      lines_[*open].children.push_back(i);
    } else {
      add(i, top_);
    }
    if (has_code) open = i;
  }
  std::ranges::sort(top_.lines);
}

std::string SourceOutline::normalize(std::string_view line) const {
  return is_herd_ ? without_spacing(line) : std::string(line);
}

SourceOutline::Heads SourceOutline::heads_of(std::size_t line) const {
  Heads heads;
  for (std::optional at = line; at; at = lines_[*at].parent) heads.push_back(head_of(lines_[*at].text));
  std::ranges::reverse(heads);
  return heads;
}

bool SourceOutline::has_line(const Heads& block, const std::string& line) {
  const auto* found = find(block);
  return found != nullptr && std::ranges::binary_search(found->lines, line);
}

const std::string& SourceOutline::text_of(const Heads& block) {
  if (const auto* found = find(block)) return found->text;
  if (whole_text_.empty()) {
    for (const auto& line : lines_) whole_text_ += normalize(line.text) + '\n';
  }
  return whole_text_;
}

std::optional<std::size_t> SourceOutline::unique_line(const Heads& heads) {
  const auto* found = find(heads);
  if (found == nullptr || found->line_numbers.size() != 1) return std::nullopt;
  return found->line_numbers.front();
}

const SourceOutline::Block* SourceOutline::find(const Heads& heads) {
  auto* block = &top_;
  for (const auto head : heads) {
    const auto found = block->children.find(head);
    if (found == block->children.end()) return nullptr;
    block = &found->second;
    if (block->text.empty()) read(*block);
  }
  return block;
}

void SourceOutline::read(Block& block) const {
  for (const auto first : block.line_numbers) {
    block.text += normalize(lines_[first].text) + '\n';
    for (const auto line : lines_[first].children) add(line, block);
  }
  std::ranges::sort(block.lines);
}

void SourceOutline::add(std::size_t line, Block& block) const {
  block.children[head_of(lines_[line].text)].line_numbers.push_back(line);
  block.text += block.lines.emplace_back(normalize(lines_[line].text)) + '\n';
}

}  // namespace herdc::diff
