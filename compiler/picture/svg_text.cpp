#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/picture/resources.h"
#include "compiler/picture/svg.h"

namespace herdc::picture::svg {
namespace {

/// Thousandths of the font's size, not less than in DejaVu Sans, the widest font that readers usually have.
int width_of(char32_t letter) {
  const auto among = [letter](std::string_view letters) {
    return letter < 0x80 && letters.find(static_cast<char>(letter)) != std::string_view::npos;
  };
  if (among("ijlI'.,:;| ")) return 340;
  if (among("frtJ-()[]\"!/\\")) return 460;
  if (among("mwMW@%")) return 1000;
  if (letter < 0x80) return is_upper(static_cast<char>(letter)) || among("&#+<=>~^") ? 840 : 640;
  return letter < 0x1f000 ? 1000 : 1500;
}

}  // namespace

std::string escaped(std::string_view text) {
  return escape_xml(printable(text));
}

int width_of(std::string_view text, Font font) {
  int thousandths = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto [letter, size] = utf8::decode(text, at);
    thousandths += width_of(letter);
    at += size == 0 ? 1 : size;
  }
  const int bold = font == Font::small ? 100 : 113;  // names and headings are bold
  return static_cast<int>(std::int64_t{thousandths} * static_cast<int>(font) * bold / 100'000) + 1;
}

std::string fitted(std::string_view text, Font font, int width) {
  const auto shown = printable(text);
  if (shown.empty() || width_of(shown, font) <= width) return shown;
  std::vector<std::size_t> letters;  // where each begins
  for (std::size_t at = 0; at < shown.size(); at += std::max<std::size_t>(1, utf8::decode(shown, at).size))
    letters.push_back(at);
  for (auto kept = letters.size() - 1; kept > 1; --kept) {
    const auto head = (kept + 1) / 2, tail = kept - head;
    auto part = shown.substr(0, letters[head]) + "…" + shown.substr(letters[letters.size() - tail]);
    if (width_of(part, font) <= width) return part;
  }
  return "…";
}

std::string fitted_names(std::string_view names, Font font, int width) {
  constexpr std::string_view others = ", …";
  auto parts = split(printable(names), ", ");
  if (parts.size() == 1 || width_of(names, font) <= width) return fitted(names, font, width);
  if (parts.back() == "…") parts.pop_back();
  const int room = width - width_of(others, font);
  while (parts.size() > 1 && width_of(join(parts, ", "), font) > room) parts.pop_back();
  return fitted(join(parts, ", "), font, room).append(others);
}

std::string tooltip(const std::vector<std::string>& names) {
  constexpr std::size_t most = 60;
  auto parts = ranges(names);
  if (parts.size() > most) parts[most] = "…";
  parts.resize(std::min(parts.size(), most + 1));
  return escaped(join(parts, ", "));
}

std::string line(Point place, std::string_view look, std::string_view text) {
  return fmt::format("<text x=\"{}\" y=\"{}\" class=\"{}\">{}</text>\n", place.x, place.y, look,
                     escaped(text));
}

std::string bar(Point left, int width, const Box::Share& share) {
  const auto draw = [&](std::string_view look, int length) {
    return fmt::format("<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"4\" rx=\"2\" class=\"{}\"/>\n", left.x,
                       left.y, length, look);
  };
  const auto part = std::min<std::int64_t>(percent(share.asked, share.there), 100);
  const auto filled = std::max(static_cast<int>(part) * width / 100, 4);
  return draw("track", width) +
         (share.asked == 0 ? "" : draw(share.asked > share.there ? "over" : "bar", filled));
}

std::string frame(Point corner, int width, int height) {
  return fmt::format("<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" rx=\"6\" class=\"box\"/>\n",
                     corner.x, corner.y, width, height);
}

}  // namespace herdc::picture::svg
