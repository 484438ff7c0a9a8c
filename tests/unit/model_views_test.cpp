#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "compiler/model/views.h"
#include "compiler/support/base/assert.h"
#include "tests/unit/catch.h"

namespace herdc::model {
namespace {

namespace field = schema::field;
using schema::BlockType;

Span at(std::uint32_t offset) {
  return {FileId{0}, offset, offset + 1};
}

Value string_at(const char* text, std::uint32_t offset) {
  return {std::string(text), at(offset)};
}

Declaration declaration_of(BlockType kind, std::vector<FieldValue> fields) {
  Declaration declaration;
  declaration.kind = kind;
  declaration.span = at(1);
  declaration.fields = Fields(std::move(fields));
  return declaration;
}

/// Runs `action` in a child process and returns its exit status and standard error.
template <class Action>
std::pair<int, std::string> run_in_child(Action action) {
  std::array<int, 2> ends{};
  REQUIRE(pipe(ends.data()) == 0);
  const auto child = fork();
  if (child == 0) {
    dup2(ends[1], STDERR_FILENO);
    action();
    _exit(0);
  }
  close(ends[1]);
  int status = 0;
  waitpid(child, &status, 0);
  std::string text(1024, '\0');
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(0, read(ends[0], text.data(), text.size()))));
  close(ends[0]);
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, text};
}

TEST_CASE("a view gives the value, its span and whether the source set it") {
  const auto declaration =
      declaration_of(BlockType::service, {{field::service::memory, {Bytes{64}, at(10)}},
                                          {field::service::network, string_at("bridge", 20), true},
                                          {field::service::read_only, {false, at(30)}}});
  const ServiceView service(declaration);
  CHECK(service.memory()->count == 64);
  CHECK(service.memory().span() == at(10));
  CHECK(service.memory().is_set());
  CHECK((service.network() == "bridge"));
  CHECK((service.network() != "host"));
  CHECK_FALSE(service.network().is_set());
  CHECK(service.read_only().exists());
  CHECK_FALSE(service.read_only().is_true());
}

TEST_CASE("absent fields, even required ones, are safe to inspect") {
  const auto declaration = declaration_of(BlockType::service, {});
  const ServiceView service(declaration);
  CHECK_FALSE(service.memory().exists());
  CHECK(service.memory().span() == declaration.span);
  CHECK(service.pids().value_or(7) == 7);
  CHECK(service.ports().empty());
  CHECK_FALSE(service.ports()["http"].listen().exists());
  CHECK_FALSE(service.health().command().front().exists());
  CHECK_FALSE(service.env()["A"].at(HostId{0}).as_string().exists());
  CHECK_FALSE(as<AppView>(service).instances().exists());
}

TEST_CASE("Workload reads services and apps alike") {
  Model model;
  model.declarations.push(declaration_of(BlockType::app, {{field::app::memory, {Bytes{2}, at(2)}}}));
  model.declarations.push(declaration_of(BlockType::volume, {}));
  model.declarations.push(declaration_of(BlockType::service, {{field::service::memory, {Bytes{1}, at(3)}}}));
  const auto workloads = all<Workload>(model);
  REQUIRE(workloads.size() == 2);
  CHECK(workloads[0].memory()->count == 1);
  CHECK(workloads[1].memory()->count == 2);
  CHECK(workloads[1].is_app());
  CHECK(model.id_of(workloads[0]) == DeclId{2});
}

TEST_CASE("lists, maps, records and per-host values") {
  const HostId first{0}, second{1};
  const auto address =
      make_shared_value(PerHost{{{first, string_at("10.0.0.1", 5)}, {second, Value{}}}}, at(4));
  const Record http{BlockType::port,
                    {{field::port::listen, {std::int64_t{80}, at(3)}}, {field::port::address, address}},
                    {},
                    "http"};
  const auto declaration = declaration_of(
      BlockType::service,
      {{field::service::ports, make_shared_value(Map{{"http", make_shared_value(http, at(2))}}, at(2))},
       {field::service::args, make_shared_value(List{string_at("-v", 6), {std::int64_t{3}, at(7)}}, at(6))}});
  const ServiceView service(declaration);
  CHECK(std::ranges::any_of(service.ports(), [](const auto& entry) { return entry.second.listen() == 80; }));
  const auto port = service.ports().in_written_order().front().second;
  CHECK(port->key == "http");
  CHECK(port.address().varies());
  CHECK(*port.address().at(first) == "10.0.0.1");
  CHECK_FALSE(port.address().at(second).exists());
  CHECK_FALSE(port.address().uniform().exists());
  CHECK(port.address().variants().size() == 1);
  CHECK(std::ranges::count_if(service.args(), [](AnyView arg) { return arg.as_string().exists(); }) == 1);
  CHECK(service.args()[1].text() == "3");
  CHECK(service.args().to_vector().size() == 2);
}

TEST_CASE("a broken invariant ends in an internal error") {
  const auto declaration = declaration_of(BlockType::service, {});
  const auto [status, message] = run_in_child([&] { *ServiceView(declaration).memory(); });
  CHECK(status == exit_internal_error);
  CHECK_THAT(message, Catch::StartsWith("herdc: internal error, please report"));
  CHECK_THAT(message, Catch::ContainsSubstring("`service.memory` must exist"));
  CHECK(run_in_child([&] { AppView{declaration}; }).first == exit_internal_error);
}

}  // namespace
}  // namespace herdc::model
