#include "compiler/formats/dockerfile/expand.h"
#include "compiler/formats/dockerfile/stages.h"
#include "tests/unit/catch.h"

namespace herdc::dockerfile {
namespace {

using Strings = std::vector<std::string>;

Result<std::string> expanded(std::string_view word, Unset unset = Unset::empty) {
  const std::map<std::string, std::string> variables = {{"V", "1.2.3"}, {"P", "linux/arm/v7"}, {"E", ""}};
  const auto lookup = [&](const std::string& name) {
    return variables.contains(name) ? std::optional(variables.at(name)) : std::nullopt;
  };
  return expand(word, lookup, '\\', unset);
}

TEST_CASE("variables are expanded as in BuildKit") {
  const auto [word, expected] = GENERATE(table<std::string, std::string>({
      {"a-$V-${V}x$U", "a-1.2.3-1.2.3x"},
      {"\"$V\"'$V'\\$V\"\\$\\a\"", "1.2.3$V$V$\\a"},
      {"${U:-a}${E:-b}${E-c}${V:-d}", "ab1.2.3"},
      {"${U:+a}${E:+b}${E+c}${V:+-$V}", "c-1.2.3"},
      {"${U:-${E:-${V}}}", "1.2.3"},
      {"${V%.*} ${V%%.*} ${V#*.} ${V##*.} ${V#x}", "1.2 1 2.3 3 1.2.3"},
      {"${P/\\//-} ${P//\\//-}", "linux-arm/v7 linux-arm-v7"},
      {"${V:?}$", "1.2.3$"},
  }));
  CAPTURE(word);
  CHECK(expanded(word).value() == expected);
}

TEST_CASE("a variable that the base image may define can be kept") {
  CHECK(expanded("$U/$V/${U:-x}", Unset::kept).value() == "${U}/1.2.3/x");
}

TEST_CASE("invalid expressions cannot be expanded") {
  std::string nested;
  for (int i = 0; i < 100'000; ++i) nested += "${U:-";
  for (const auto& word :
       Strings{"${", "${}", "${V", "${V:0:1}", "${U:?}", "${E:?}", "'a", "\"a", "${V/a}", nested}) {
    CHECK_FALSE(expanded(word).ok());
  }
}

Strings images_of(std::string_view text, const BuildOptions& options = {}) {
  const auto file = parse(text);
  CHECK(file.errors.empty());
  Strings names;
  for (const auto& reference : references(file, options)) {
    if (is_image(reference)) names.push_back(reference.text);
  }
  return names;
}

TEST_CASE("references are expanded with defaults and build arguments") {
  const auto text = "ARG V=3.12\nARG BASE=\"python:$V\"\nFROM ${BASE}-slim\nARG V=2\nFROM node:$V\n";
  CHECK(images_of(text) == Strings{"python:3.12-slim", "node:3.12"});
  CHECK(images_of(text, {{{"V", "4"}}, "", ""}) == Strings{"python:4-slim", "node:4"});
  CHECK(images_of("FROM a${V}\n", {{{"V", "undeclared"}}, "", ""}) == Strings{"a"});
  CHECK(images_of("ARG T=b\nFROM a\nARG T\nENV V=1\nCOPY --from=$T:$V x y\n") == Strings{"a", "b:1"});
  CHECK(images_of("FROM a\nRUN --mount=\"type=bind,from=b\" --mount=from='c' true\n") ==
        Strings{"a", "b", "c"});
  CHECK(images_of("FROM a\nONBUILD COPY --from=b x y\n") == Strings{"a", "b"});
  CHECK(images_of("# syntax = docker/dockerfile:1 \nFROM scratch\n") == Strings{"docker/dockerfile:1"});
}

TEST_CASE("a reference has the platform of its stage, and is used if the target needs the stage") {
  const auto file = parse(
      "FROM --platform=$BUILDPLATFORM a AS tools\nFROM b AS base-amd64\nFROM c AS base-arm64\n"
      "FROM base-$TARGETARCH AS app\nCOPY --from=tools x y\nFROM d AS test\n");
  Strings found;
  for (const auto& reference : references(file, {{}, "App", "linux/arm64"})) {
    if (reference.is_used) found.push_back(reference.text + " " + reference.platform);
  }
  CHECK(found == Strings{"a linux/amd64", "c linux/arm64", "base-arm64 linux/arm64", "tools linux/arm64"});
}

TEST_CASE("an invalid reference is one error, and names no image") {
  const auto text =
      GENERATE(as<std::string>{}, "ARG B\nFROM $B\n", "ARG V\nFROM a:$V\n", "FROM $R/a\n", "FROM ${A\n",
               "FROM scratch\nCOPY --from=0 a b\n", "FROM scratch AS b\nCOPY --from=b a b\n",
               "FROM scratch\nCOPY --from=b a b\nFROM scratch AS b\n", "FROM --\"\"x=1 -a\n");
  CAPTURE(text);
  const auto file = parse(text);
  const auto build = resolve_stages(file, {});
  CHECK(build.errors.size() == 1);
  CHECK(std::ranges::none_of(build.references, is_image));
}

TEST_CASE("arguments that double in size do not exhaust the memory") {
  std::string text = "ARG A=a\n";
  for (int i = 0; i < 64; ++i) text += "ARG A=$A$A\n";
  const auto file = parse(text + "FROM $A\n");
  CHECK(resolve_stages(file, {}).errors.size() == 1);
}

TEST_CASE("the chain of a target has the instructions of its ancestors") {
  const auto file =
      parse("ARG X\nFROM a AS base\nUSER 1\nFROM b\nUSER 2\nFROM base AS app\nUSER 3\nFROM c\n");
  const auto arguments = [&](const std::string& target) {
    Strings found;
    for (const auto& instruction : stage_chain(file, {{}, target, ""})) {
      found.push_back(instruction.words[0].text);
    }
    return found;
  };
  CHECK(arguments("app") == Strings{"a", "1", "base", "3"});
  CHECK(arguments("") == Strings{"c"});
  CHECK(arguments("missing").empty());
}

TEST_CASE("the operands of a step are expanded") {
  const auto file = parse(
      "FROM a\nARG V=1\nADD app-${V}.jar \"$HOME/x\" /\nCOPY [\"a b\", \"/\"]\nCOPY <<E c /\nE\n"
      "RUN --mount=src=d,target=/d --mount=type=cache,target=/e --mount=target=/f true\n");
  const auto build = resolve_stages(file, {});
  Strings found;
  for (const auto& step : build.stages.at(0).steps) {
    for (const auto& operand : step.operands) found.push_back(operand.text);
  }
  CHECK(found == Strings{"app-1.jar", "${HOME}/x", "a b", "c", "d", "."});
}

TEST_CASE("the body of a here-document holds no instructions") {
  const auto file = parse("FROM a\nRUN <<A cat && 3<<-'B' cat\nFROM b\n A\nA\n\tx\n\tB\r\nUSER 1\n");
  CHECK(file.errors.empty());
  REQUIRE(file.instructions.size() == 3);
  const auto& heredocs = file.instructions[1].heredocs;
  REQUIRE(heredocs.size() == 2);
  CHECK(heredocs[0].body.text == "FROM b\n A\n");
  CHECK(heredocs[1].body.text == "\tx\n");
  CHECK(parse("FROM a\nRUN cat <<EOF\nx\n").errors.size() == 1);
}

TEST_CASE("lines in which BuildKit finds no here-document hide no instructions") {
  const auto line =
      GENERATE(as<std::string>{}, "RUN echo $((1<<n)) $((1 << n))", "RUN cat<<CMD", "RUN cat <<<CMD",
               "RUN echo '<<CMD'", "RUN [\"cat\", \"<<CMD\"]", "CMD cat <<CMD");
  CAPTURE(line);
  CHECK(images_of("FROM a\n" + line + "\nFROM b\nCMD\n") == Strings{"a", "b"});
}

TEST_CASE("a here-document that builders may not recognize is an ambiguity") {
  const auto line =
      GENERATE(as<std::string>{}, "RUN : ${a:0:1} <<CMD", "RUN : \"${a:-\" <<CMD \"}\"", "RUN <<CMD '");
  CAPTURE(line);
  CHECK(parse("FROM a\n" + line + "\nFROM b\nCMD\n").ambiguities.size() == 1);
  CHECK(parse("FROM a\nRUN cat <<'a\\b' >${F:-x}\nab\na\\b\n").instructions.at(1).heredocs.at(0).body.text ==
        "ab\n");
}

TEST_CASE("a variable cannot add an image to a mount") {
  const auto file = parse("FROM a\nARG T=/x,from=pet\nRUN --mount=target=$T true\n");
  CHECK(resolve_stages(file, {}).errors.size() == 1);
}

TEST_CASE("the escape directive changes line continuations and quoting") {
  CHECK(images_of("# escape=`\nFROM a\nENV P=\"C:\\\"\nRUN dir c:\\\nFROM `\n b\n") == Strings{"a", "b"});
  CHECK(images_of("#!/bin/false\n# escape=`\nFROM a\nRUN x `\nFROM b\n") == Strings{"a", "b"});
  CHECK(parse("# escape=x\nFROM a\n").errors.size() == 1);
  CHECK(parse("# check=skip=all\n# check=error=true\nFROM a\n").errors.size() == 1);
}

TEST_CASE("each feature is listed once, and a syntax line supplies it to Docker") {
  const std::string text = "FROM a\nCOPY --link --chown=1 a b\nCOPY --link <<E b\nE\n";
  const auto features = required_features(parse(text));
  REQUIRE(features.size() == 2);
  CHECK(features[0].name == "COPY --link");
  CHECK(features[1].name == "a here-document");
  CHECK_FALSE(features[0].docker.empty());
  CHECK(required_features(parse("# syntax=docker/dockerfile:1\n" + text)).at(0).docker.empty());
}

}  // namespace
}  // namespace herdc::dockerfile
