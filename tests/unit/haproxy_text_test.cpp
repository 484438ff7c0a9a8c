#include "compiler/backend/haproxy/render.h"
#include "tests/unit/catch.h"

namespace herdc::haproxy {
namespace {

using model::Duration;

TEST_CASE("a word of the configuration is quoted when necessary") {
  CHECK(ConfigWord::literal("/master/state").text() == "/master/state");
  CHECK(ConfigWord::literal("127.0.0.1:80").text() == "127.0.0.1:80");
  CHECK(ConfigWord::literal("").text() == "''");
  CHECK(ConfigWord::literal("a b").text() == "'a b'");
  CHECK(ConfigWord::literal("$HOME").text() == "'$HOME'");
  CHECK(ConfigWord::literal("a#b").text() == "'a#b'");
  CHECK(ConfigWord::literal("it's").text() == "'it'\\''s'");
  CHECK(ConfigWord::literal("a\\b\"c").text() == "'a\\b\"c'");
}

TEST_CASE("a time is written in its largest exact unit") {
  CHECK(config_time(Duration{1500}) == "1500ms");
  CHECK(config_time(Duration{10'000}) == "10s");
  CHECK(config_time(Duration{120'000}) == "2m");
  CHECK(config_time(Duration{86'400'000}) == "1d");
}

TEST_CASE("the failover time is the longer of the rise and fall times") {
  const auto bound = [](std::int64_t interval, std::int64_t retry, std::int64_t fall, std::int64_t rise) {
    return max_failover_time({Duration{interval}, Duration{retry}, fall, rise, {}}).milliseconds;
  };
  CHECK(bound(10'000, 1000, 1, 1) == 10'000);
  CHECK(bound(10'000, 10'000, 1, 3) == 30'000);
  CHECK(bound(10'000, 1000, 3, 2) == 12'000);
}

Proxy empty_proxy() {
  Proxy proxy;
  proxy.name = "edge";
  proxy.cluster = "demo";
  return proxy;
}

std::string text_of(const Proxy& proxy) {
  return render_config(proxy).finish("", "", false).bytes;
}

TEST_CASE("the description changes with any other line, and only then") {
  const auto description = [](const Proxy& proxy) {
    const auto text = text_of(proxy);
    return text.substr(text.find("  description herd-"), 35);
  };
  auto proxy = empty_proxy();
  const auto before = description(proxy);
  CHECK(description(proxy) == before);
  proxy.port = 81;
  CHECK(description(proxy) != before);
}

TEST_CASE("every file ends in a newline, which HAProxy requires") {
  CHECK(text_of(empty_proxy()).ends_with("\n"));
}

}  // namespace
}  // namespace herdc::haproxy
