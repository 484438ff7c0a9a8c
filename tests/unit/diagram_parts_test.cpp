#include "compiler/tools/diagram/labels.h"
#include "compiler/tools/diagram/layout.h"
#include "compiler/tools/diagram/svg.h"
#include "tests/unit/catch.h"

namespace herdc::diagram {
namespace {

constexpr Sizes sizes{.box_width = 100, .box_height = 40, .gap = 20, .row_gap = 60, .max_per_row = 3};

TEST_CASE("amounts are abbreviated, and sums saturate") {
  CHECK(to_text(model::Bytes{(std::int64_t{17} << 30) / 4}) == "4.25 GiB");
  CHECK(to_text(model::Bytes{256 << 20}) == "256 MiB");
  CHECK(to_text(*Decimal::parse("1")) == "1 cpu");
  CHECK(to_text(*Decimal::parse("0.25")) == "0.25 cpus");
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  const Resources all{Decimal::from_millionths(most), {most}};
  CHECK(all + all == all);
  CHECK(3 * all == all);
}

TEST_CASE("usage is rounded to whole percent, and is 100 only when exact") {
  CHECK(percent(0, 1000) == 0);
  CHECK(percent(5, 16) == 31);
  CHECK(percent(999, 1000) == 99);
  CHECK(percent(1001, 1000) == 101);
  CHECK(percent(5, 0) == 0);
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  CHECK(percent(most, most) == 100);
}

TEST_CASE("small usage is shown as less than one percent") {
  CHECK(in_percent({"", 0, 1000}) == "0 %");
  CHECK(in_percent({"", 1, 1000}) == "<1 %");
  CHECK(in_percent({"", 1000, 1000}) == "100 %");
  CHECK(in_percent({"", 1, 0}).empty());
}

TEST_CASE("a shortened list keeps whole names") {
  using svg::Font;
  const auto width = svg::width_of("ops11, ops13, …", Font::name) + 1;
  CHECK(svg::fitted_names("ops11, ops13, ops17, …", Font::name, width) == "ops11, ops13, …");
  CHECK(svg::fitted_names("ops11, ops13", Font::name, width) == "ops11, ops13");
  CHECK(svg::fitted_names("ops11, ops13", Font::name, svg::width_of("op…1, …", Font::name) + 1) == "op…1, …");
}

TEST_CASE("a box is above its dependencies, even with a cycle") {
  const auto layout = arrange(3, {{0, 1}, {1, 2}, {2, 0}}, sizes, 400);
  CHECK(layout.boxes[0].y < layout.boxes[1].y);
  CHECK(layout.boxes[1].y < layout.boxes[2].y);
  CHECK(layout.lines[2].points.front().y > layout.lines[2].points.back().y);  // the reversed arc
}

TEST_CASE("no row exceeds the maximum, and boxes stay on the page") {
  std::vector<Arc> arcs;
  for (std::size_t i = 1; i < 11; ++i) arcs.push_back({i, 0});
  const auto layout = arrange(12, arcs, sizes, 400);
  std::map<int, int> rows;
  for (const auto& box : layout.boxes) {
    CHECK(++rows[box.y] <= sizes.max_per_row);
    CHECK(box.x >= 0);
    CHECK(box.x + sizes.box_width <= layout.width);
    CHECK(box.y + sizes.box_height <= layout.height);
  }
}

TEST_CASE("long lines with the same target and style are merged") {
  const auto joining = [](int style) {
    const auto layout = arrange(5, {{0, 1}, {1, 2}, {0, 2}, {3, 1}, {3, 2, style}}, sizes, 600);
    return std::count_if(layout.lines.begin(), layout.lines.end(),
                         [](const Line& line) { return line.joins; });
  };
  CHECK(joining(0) == 1);
  CHECK(joining(1) == 0);
}

/// Returns whether a line passes through a box or misses its target.
bool touches(const Layout& layout, const Line& line, const Point& target) {
  const auto inside = [](const Point& box, int x) { return x > box.x && x < box.x + sizes.box_width; };
  for (std::size_t i = 1; i + 1 < line.points.size(); i += 2)
    for (const auto& box : layout.boxes)
      if (box.y == std::min(line.points[i].y, line.points[i + 1].y) && inside(box, line.points[i].x))
        return true;
  return !line.joins && !inside(target, line.points.back().x);
}

TEST_CASE("lines of any graph go around its boxes") {
  std::uint32_t state = 1;
  const auto random = [&](std::size_t below) {
    return (state = state * 1664525 + 1013904223) / 65536 % below;
  };
  for (int round = 0; round < 200; ++round) {
    const auto boxes = 2 + random(30);
    std::vector<Arc> arcs;
    for (auto count = random(2 * boxes); count > 0; --count) {
      const auto from = random(boxes);
      arcs.push_back({from, (from + 1 + random(boxes - 1)) % boxes, static_cast<int>(random(3))});
    }
    const auto layout = arrange(boxes, arcs, sizes, 400);
    for (std::size_t i = 0; i < arcs.size(); ++i)
      REQUIRE_FALSE(touches(layout, layout.lines[i], layout.boxes[arcs[i].to]));
  }
}

TEST_CASE("long text is shortened in the middle, at character boundaries") {
  CHECK(svg::fitted("zookeeper", svg::Font::name, 200) == "zookeeper");
  const auto cut = svg::fitted("жжжжжжжжжжжж", svg::Font::name, 60);
  CHECK(cut.find("ж…ж") != std::string::npos);
  CHECK(svg::width_of(cut, svg::Font::name) <= 60);
  CHECK(svg::fitted("zookeeper", svg::Font::name, 0) == "…");
  CHECK(svg::fitted("", svg::Font::name, 0).empty());
}

TEST_CASE("XML metacharacters are escaped") {
  CHECK(svg::escaped("a<b>&\"\x1b") == "a&lt;b&gt;&amp;&quot;\\u{1b}");
}

}  // namespace
}  // namespace herdc::diagram
