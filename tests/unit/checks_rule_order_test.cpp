#include <filesystem>
#include <fstream>
#include <sstream>

#include "compiler/checks/rules.h"
#include "compiler/pipeline/compile.h"
#include "compiler/pipeline/registry.h"
#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tests/unit/catch.h"

namespace herdc::pipeline {
namespace {

std::vector<checks::Rule> every_rule() {
  std::vector<checks::Rule> rules(checks::rules().begin(), checks::rules().end());
  for (const auto& target : backend::all()) {
    rules.insert(rules.end(), target.rules.begin(), target.rules.end());
  }
  return rules;
}

/// Runs `rules`, including the optional ones, on every cluster and renders their findings.
std::string findings_of(const std::vector<checks::Rule>& rules, const Compilation& compilation) {
  DiagnosticSink sink;
  for (const auto& cluster : compilation.clusters) checks::run_rules(rules, cluster.model, sink);
  return diagnostics::render_text(sink.sorted(), compilation.sources, {});
}

std::string read_source(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

/// Compiles `source`. Returns std::nullopt if it has errors that keep the rules from running.
std::optional<Compilation> compile_for_rules(const std::string& source) {
  MemoryFileSystem files;
  files.add("cluster.herd", source);
  files.add("herd.lock", read_source("examples/factual/herd.lock"));
  DiagnosticSink sink;
  auto compilation = compile({files, standard_library(), "cluster.herd"}, Phase::graph, sink);
  for (const auto& diagnostic : sink.sorted()) {
    if (is_error(diagnostic.code.severity) && diagnostic.code.number / 100 != 41) return std::nullopt;
  }
  return compilation;
}

TEST_CASE("rules have distinct names") {
  std::set<std::string_view> names;
  for (const auto& rule : every_rule()) CHECK(names.insert(rule.name).second);
}

TEST_CASE("the rules report the same in reverse order") {
  const auto forward = every_rule();
  const std::vector reversed(forward.rbegin(), forward.rend());
  int with_findings = 0;
  for (const auto& entry : std::filesystem::directory_iterator("tests/diagnostics")) {
    const auto& path = entry.path();
    if (!path.filename().string().starts_with("HERD41") || path.extension() != ".herd") continue;
    INFO(path);
    const auto compilation = compile_for_rules(read_source(path));
    if (!compilation) continue;
    const auto findings = findings_of(forward, *compilation);
    CHECK(findings_of(reversed, *compilation) == findings);
    with_findings += !findings.empty();
  }
  CHECK(with_findings > 50);
}

TEST_CASE("a superseded finding is dropped in either order") {
  const auto compilation = compile_for_rules(R"herd(
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\(host.number)" }
service zookeeper from std.zookeeper.server {
  on = ops, memory = 1GiB, cpus = 1
  env { ZK_SERVER_ID = host.number + 10 }
})herd");
  REQUIRE(compilation);
  auto rules = every_rule();
  if (GENERATE(false, true)) std::ranges::reverse(rules);
  CHECK_THAT(findings_of(rules, *compilation),
             Catch::ContainsSubstring("HERD4124") && !Catch::ContainsSubstring("HERD4114"));
  std::erase_if(rules, [](const auto& rule) { return rule.name == "zookeeper-id"; });
  CHECK_THAT(findings_of(rules, *compilation), Catch::ContainsSubstring("HERD4114"));
}

}  // namespace
}  // namespace herdc::pipeline
