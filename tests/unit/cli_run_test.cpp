#include <sstream>

#include "compiler/support/base/memory_file_system.h"
#include "compiler/support/base/text.h"
#include "tests/unit/catch.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"

namespace herdc::cli {
namespace {

/// Runs herdc in process, with in-memory files, no subprocesses and a fixed clock.
struct Tool {
  MemoryFileSystem files;
  std::ostringstream out, err;
  std::map<std::string, std::string> variables;
  bool terminal = false;

  int run(const std::vector<std::string>& words) {
    auto made = environment();
    return cli::run(words, made);
  }

  Environment environment() {
    out.str("");
    err.str("");
    return {out,
            err,
            terminal,
            [this](const std::string& name) {
              const auto found = variables.find(name);
              return found == variables.end() ? std::nullopt : std::optional<std::string>(found->second);
            },
            [this](const std::string&) -> Result<std::unique_ptr<FileSystem>> {
              return std::unique_ptr<FileSystem>(std::make_unique<MemoryFileSystem>(files));
            },
            [](const std::vector<std::string>&) {
              return platform::ProgramResult{127, "", "there are no programs here"};
            },
            [] { return 1.0; }};
  }
};

const std::string good =
    "cluster demo { domain = \"example.com\" }\n"
    "machines ops { hosts = \"ops[1..2]\", address = \"10.0.0.\\(host.number)\" }\n";

const std::string service =
    "base debian { repository = \"docker.io/library/debian\", tag = \"12\" }\n"
    "service web { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }\n";

const std::string lock =
    "{\"version\": 2, \"bases\": {\"docker.io/library/debian:12\": \"sha256:" + std::string(64, 'a') +
    "\"}}\n";

TEST_CASE("check exits with status 0, 1 or 2") {
  Tool tool;
  CHECK(tool.run({"check"}) == exit_fatal);
  tool.files.add("cluster.herd", good);
  CHECK(tool.run({"check"}) == exit_success);
  CHECK((tool.out.str() + tool.err.str()).empty());
  tool.files.add("cluster.herd", good + "volume data { requires_mount = \"/disk\" }\n");
  CHECK(tool.run({"check"}) == exit_findings);
  CHECK(tool.err.str().find("error[HERD3038]") != std::string::npos);
}

TEST_CASE("an unreported failure is an internal error: status 2 and no output") {
  Tool tool;
  tool.files.add("herd.lock", lock);
  tool.files.add("cluster.herd", good + service);
  const auto compile_losing = [&](std::string_view lost_in) {
    CompiledProject run;
    const auto lose = [&](std::string_view phase) {
      if (phase == lost_in) run.sink.mark_skipped({FileId{0}, 8, 12});
    };
    run.compilation = pipeline::compile({tool.files, pipeline::standard_library(), "cluster.herd"},
                                        pipeline::Phase::artifacts, run.sink, lose);
    auto environment = tool.environment();
    return std::pair{show_diagnostics(run, {}, environment),
                     run.compilation.clusters.front().tree.artifacts.empty()};
  };
  CHECK(compile_losing("") == std::pair{exit_success, false});
  CHECK(compile_losing("lower") == std::pair{exit_fatal, true});
  CHECK(tool.err.str().find("cluster.herd:1:9: error[HERD0002]") != std::string::npos);
  tool.files.add(
      "cluster.herd",
      good + "volume data { requires_mount = \"/disk\" }\n");  // a reported error explains the failure
  CHECK(compile_losing("lower") == std::pair{exit_findings, true});
  CHECK(tool.err.str().find("HERD0002") == std::string::npos);
}

TEST_CASE("suppressions are counted and can expire") {
  Tool tool;
  tool.files.add("herd.lock", lock);
  tool.files.add("cluster.herd",
                 good +
                     "base debian { repository = \"docker.io/library/debian\", tag = \"12\" }\n"
                     "service web { image = debian, on = ops, memory = 64MiB, cpus = 0.1, network "
                     "= \"host\"\n allow HERD4110 because \"why\" until \"2027-01-01\" }\n");
  CHECK(tool.run({"check", "--verbose"}) == exit_success);
  CHECK(tool.err.str() == "1 warning suppressed\n");
  CHECK(tool.run({"check"}) == exit_success);
  CHECK(tool.err.str().empty());
  CHECK(tool.run({"check", "--today=2027-01-01"}) == exit_success);
  CHECK(tool.run({"check", "--today=2027-01-02"}) == exit_findings);
  CHECK(tool.err.str().find("warning[HERD4103]") != std::string::npos);
  CHECK(tool.err.str().find("error[HERD4110]") != std::string::npos);
  CHECK(tool.err.str().find("HERD4102") == std::string::npos);
  CHECK(tool.run({"check", "--today=2027-02-30"}) == exit_fatal);
}

TEST_CASE("color is used on a terminal unless NO_COLOR is set") {
  Tool tool;
  tool.terminal = true;
  tool.files.add("cluster.herd", good + "volume data { requires_mount = \"/disk\" }\n");
  tool.run({"check"});
  CHECK(tool.err.str().find('\x1b') != std::string::npos);
  tool.variables["NO_COLOR"] = "1";
  tool.run({"check"});
  CHECK(tool.err.str().find('\x1b') == std::string::npos);
}

TEST_CASE("each phase prints a deterministic dump") {
  Tool tool;
  tool.files.add("cluster.herd", good + service);
  tool.files.add("herd.lock", lock);
  for (const auto& name : pipeline::phase_names()) {
    CAPTURE(name);
    CHECK(tool.run({"check", "--print=" + name}) == exit_success);
    const auto first = tool.out.str();
    CHECK_FALSE(first.empty());
    CHECK(tool.run({"check", "--print", name}) == exit_success);
    CHECK(tool.out.str() == first);
    CHECK(pipeline::find_phase(name).has_value());
  }
  CHECK_FALSE(pipeline::find_phase("nothing"));
}

TEST_CASE("the order of declarations does not affect the model") {
  Tool tool;
  const std::vector<std::string> parts = {
      "cluster demo { domain = \"example.com\" }\n",
      "machines ops { hosts = \"ops[1..2]\", address = \"10.0.0.\\(host.number)\" }\n",
      "volume data { host_path = \"/srv/data\" }\n", "let heap = 64MiB\n",
      "machines edge { hosts = \"edge[1..2]\", address = \"10.1.0.\\(host.number)\" }\n"};
  tool.files.add("cluster.herd", join(parts, ""));
  CHECK(tool.run({"check", "--print=model"}) == exit_success);
  const auto model = tool.out.str();
  tool.files.add("cluster.herd", join({parts.rbegin(), parts.rend()}, ""));
  CHECK(tool.run({"check", "--print=model"}) == exit_success);
  CHECK(tool.out.str() == model);
}

TEST_CASE("without arguments, help goes to standard error") {
  Tool tool;
  CHECK(tool.run({}) == exit_fatal);
  CHECK(tool.out.str().empty());
  const auto shown = tool.err.str();
  CHECK(tool.run({"--help"}) == exit_success);
  CHECK(tool.out.str() == shown);
}

TEST_CASE("usage errors do not throw") {
  Tool tool;
  for (const auto& words : std::vector<std::vector<std::string>>{{""},
                                                                 {"-"},
                                                                 {"--"},
                                                                 {"bild"},
                                                                 {"build", "--nothing"},
                                                                 {"build", "--color"},
                                                                 {"explain", "--all"},
                                                                 {"\x1b[31m"},
                                                                 {"check", "--print="},
                                                                 {std::string(100'000, 'x')}}) {
    CHECK(tool.run(words) == exit_fatal);
    CHECK(tool.err.str().starts_with("herdc: "));
    CHECK(tool.err.str().find('\x1b') == std::string::npos);
  }
}

}  // namespace
}  // namespace herdc::cli
