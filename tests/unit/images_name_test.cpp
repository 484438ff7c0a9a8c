#include "compiler/formats/dockerfile/image_name.h"
#include "tests/unit/catch.h"

using herdc::dockerfile::parse_image_name;

TEST_CASE("image references are normalized as in Docker") {
  const auto digest = "@sha256:" + std::string(64, 'a');
  const auto [written, normalized] = GENERATE_COPY(table<std::string, std::string>({
      {"postgres", "docker.io/library/postgres:latest"},
      {"localhost:5000", "docker.io/library/localhost:5000"},
      {"index.docker.io/postgres:16", "docker.io/library/postgres:16"},
      {"acme/tool:V_1.0-rc", "docker.io/acme/tool:V_1.0-rc"},
      {"localhost/tool", "localhost/tool:latest"},
      {"Registry/tool", "Registry/tool:latest"},
      {"[::1]:5000/a__b/c--d", "[::1]:5000/a__b/c--d:latest"},
      {"postgres" + digest, "docker.io/library/postgres" + digest},
      {"ghcr.io/a/b:1" + digest, "ghcr.io/a/b:1" + digest},
  }));
  const auto name = parse_image_name(written);
  REQUIRE(name.ok());
  CHECK(name->text() == normalized);
}

TEST_CASE("invalid image references are rejected") {
  const auto written =
      GENERATE(as<std::string>{}, "", "Postgres", "a b", "a:", "a:-1", "a//b", "/a", "a/", "a_-b",
               "https://ghcr.io/a", "a@sha256:1234", "a:1\n", "$BASE", std::string(64, 'a'),
               "sha256:" + std::string(64, 'a'), "a/" + std::string(255, 'b'));
  CAPTURE(written);
  CHECK_FALSE(parse_image_name(written).ok());
}

TEST_CASE("a tag has at most 128 bytes, and a digest exactly 64 lowercase digits") {
  CHECK(parse_image_name("a:" + std::string(128, 't')).ok());
  CHECK_FALSE(parse_image_name("a:" + std::string(129, 't')).ok());
  CHECK_FALSE(parse_image_name("a@sha256:" + std::string(65, 'a')).ok());
  CHECK_FALSE(parse_image_name("a@sha256:" + std::string(64, 'A')).ok());
}
