// Checks that a compilation loads the modules of the standard library that it needs, and no others.
#include "compiler/pipeline/compile.h"
#include "compiler/support/base/memory_file_system.h"
#include "tests/unit/catch.h"

namespace herdc::pipeline {
namespace {

struct LibraryUser {
  MemoryFileSystem files;
  DiagnosticSink sink;
  Compilation compilation;

  void compile(const std::string& text, bool loads_whole_library = false) {
    files.add("cluster.herd", "cluster demo { domain = \"example.com\" }\n" + text);
    const Inputs inputs{.project = files,
                        .standard = standard_library(),
                        .entry = "cluster.herd",
                        .loads_whole_library = loads_whole_library};
    compile_into(compilation, inputs, Phase::model, sink);
  }
  bool has_loaded(const std::string& module) const { return compilation.program.standard.contains(module); }
  bool has_hint(std::string_view part) const {
    for (const auto& diagnostic : sink.sorted()) {
      for (const auto& hint : diagnostic.hints) {
        if (hint.find(part) != std::string::npos) return true;
      }
    }
    return false;
  }
};

TEST_CASE("a module is loaded with those that it names, and no others") {
  LibraryUser user;
  user.compile("let client = std.postgres.client\n");
  CHECK_FALSE(user.sink.has_errors());
  CHECK(user.has_loaded("postgres"));
  CHECK(user.has_loaded("etcd"));
  CHECK_FALSE(user.has_loaded("prometheus"));
}

TEST_CASE("a module in a default is loaded only for a block that may need it") {
  LibraryUser user;
  user.compile(
      "machines ops { hosts = \"ops1\", address = \"10.0.0.1\" }\n"
      "proxy edge { on = ops }  # not dhcp\n");
  CHECK_FALSE(user.sink.has_errors());
  CHECK(user.has_loaded("haproxy"));
  CHECK_FALSE(user.has_loaded("kea"));
}

TEST_CASE("the usual base of a Dockerfile is loaded before any Dockerfile is read") {
  LibraryUser user;
  user.compile("");
  CHECK(user.has_loaded("debian"));
  CHECK_FALSE(user.has_loaded("haproxy"));
}

TEST_CASE("a template can name a module") {
  LibraryUser user;
  user.files.add("motd", "\\(std.ruby.image.name)\n");
  user.compile("let motd = template(\"motd\")\n");
  CHECK_FALSE(user.sink.has_errors());
  CHECK(user.has_loaded("ruby"));
}

TEST_CASE("a Dockerfile can name a module, also through a build argument") {
  LibraryUser user;
  user.files.add("app/Dockerfile", "ARG BASE\nFROM std.$BASE.image\n");
  user.compile(
      "allow HERD4110 because \"it must be recorded only once\"\n"
      "image app { dockerfile = \"app/Dockerfile\", build_args { BASE = \"ruby\" } }\n");
  const auto& model = user.compilation.lowered.project_model();
  REQUIRE(model.dockerfile_bases.size() == 1);
  CHECK(model[model.dockerfile_bases.begin()->second].path == "std.ruby.image");
  CHECK(user.sink.suppressions().size() == 1);
  CHECK_FALSE(user.has_loaded("postgres"));
}

TEST_CASE("suggestions include the modules that are not loaded") {
  for (const auto& [text, hint] : {std::pair("service db from std.postgre.server {}", "std.postgres.server"),
                                   std::pair("let client = std.postgre.client", "`postgres`")}) {
    LibraryUser user;
    user.compile(text);
    CHECK(user.has_hint(hint));
  }
}

TEST_CASE("the whole library has no errors") {
  LibraryUser user;
  user.compile("", true);
  CHECK(user.compilation.program.unloaded_modules.empty());
  CHECK_FALSE(user.sink.has_errors());
}

}  // namespace
}  // namespace herdc::pipeline
