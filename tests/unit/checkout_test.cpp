#include "tools/deploy/checkout/checkout.h"

#include <fmt/format.h>

#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/subprocess.h"
#include "tests/unit/catch.h"

namespace herdc::deploy {
namespace {

constexpr const char* source = R"herd(cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\(host.number)" }
base debian { repository = "docker.io/library/debian", tag = "12" }
service web { image = debian, on = ops, memory = 64MiB, cpus = 0.1, env { ID = host.ordinal } }
)herd";

/// A project on disk whose herd.lock lacks the ordinals of its hosts.
struct NewProject {
  NewProject() {
    const auto lock = fmt::format(R"({{"version": 2, "project_id": "{}", "bases": {{"{}": "sha256:{}"}}}})",
                                  std::string(32, 'b'), "docker.io/library/debian:12", std::string(64, 'a'));
    REQUIRE(platform::replace_file({root.path(), "cluster.herd"}, source).ok());
    REQUIRE(platform::replace_file({root.path(), "herd.lock"}, lock).ok());
    project.files = std::move(environment.open(root.path()).value());
  }

  Checkout checkout() {
    Checkout::Settings settings{};
    settings.output_directory = root.path() + "/generated";
    settings.compile.observe = [this](std::string_view phase) { compilations += phase == "load"; };
    const Checkout::Observer observer{
        .emit =
            [](const Event& event) {
              if (event.type != Event::Type::activity) FAIL(event.message);
            },
        .show_diagnostics = [](const auto& run) { FAIL(run.sink.sorted().front().message); },
        .select = [](pipeline::Compilation& compilation) { return &compilation.clusters.front(); }};
    return {project, settings, observer, environment};
  }

  platform::TemporaryDirectory root;
  Environment environment = platform::real_environment();
  tools::Project project{root.path(), "cluster.herd", nullptr};
  int compilations = 0;
};

TEST_CASE("one compilation writes herd.lock and the generated files, and gives the sources of the next") {
  NewProject project;
  auto first = project.checkout();
  REQUIRE((first.compile_with_pins() && first.ensure_project_id() && first.find_outdated_images()));
  REQUIRE(first.generate());
  CHECK(project.compilations == 1);
  CHECK_THAT(first.snapshot().sources.files.at("herd.lock"), Catch::ContainsSubstring("ordinals"));

  auto next = project.checkout();
  REQUIRE(next.compile());
  CHECK(next.require_up_to_date());
  CHECK((next.snapshot().sources == first.snapshot().sources));
}

}  // namespace
}  // namespace herdc::deploy
