#include "compiler/support/base/wrap.h"

#include <algorithm>
#include <vector>

#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc {
namespace {

/// Splits `text` at spaces outside of backticks.
std::vector<std::string> phrases_of(std::string_view text) {
  std::vector<std::string> phrases(1);
  bool quoted = false;
  for (const char c : text) {
    quoted ^= c == '`';
    if (c == ' ' && !quoted) {
      phrases.emplace_back();
    } else {
      phrases.back() += c;
    }
  }
  return phrases;
}

/// Splits `word` into pieces of at most `room` columns.
std::vector<std::string> cut(std::string_view word, std::size_t room) {
  std::vector<std::string> pieces;
  while (!word.empty()) {
    const auto size = std::max(utf8::fit(word, room).size(), utf8::glyph_at(word, 0).size);
    pieces.emplace_back(word.substr(0, size));
    word.remove_prefix(size);
  }
  return pieces;
}

class WrappedLines {
 public:
  explicit WrappedLines(Wrapping wrapping) : wrapping_(wrapping), column_(wrapping.used) {}

  void add(std::string_view word) {
    const auto length = utf8::width(word);
    const std::size_t space = text_.empty() ? 0 : 1;
    if (column_ + space + length > wrapping_.width) {
      text_ += "\n" + std::string(wrapping_.indent, ' ');
      column_ = wrapping_.indent;
    } else {
      text_.append(space, ' ');
      column_ += space;
    }
    text_ += word;
    column_ += length;
  }
  std::string take() { return std::move(text_); }

 private:
  Wrapping wrapping_;
  std::string text_;
  std::size_t column_;
};

}  // namespace

std::string wrapped(std::string_view text, Wrapping wrapping) {
  if (wrapping.width == 0) return std::string(text);
  const auto room = wrapping.width - std::min(wrapping.indent, wrapping.width - 1);
  WrappedLines lines(wrapping);
  for (const auto& phrase : phrases_of(text)) {
    if (utf8::width(phrase) <= room) {
      lines.add(phrase);
      continue;
    }
    for (const auto& word : split(phrase, " ")) {
      for (const auto& piece : cut(word, room)) lines.add(piece);
    }
  }
  return lines.take();
}

}  // namespace herdc
