#include "compiler/backend/marathon/api_schema.h"
#include "compiler/backend/marathon/app_builder.h"
#include "compiler/backend/marathon/validate.h"
#include "compiler/formats/artifact/document.h"
#include "farm.h"
#include "tests/unit/catch.h"

namespace herdc::marathon {
namespace {

using test::Farm;

std::string written(const Document& document) {
  return print_json(document).finish("x", "x", false).bytes;
}

TEST_CASE("a version without a patch number is the latest release of that line") {
  CHECK(parse_version("1.10") > parse_version("1.10.17"));
  CHECK(parse_version("1.10.2") < parse_version("1.10.17"));
  CHECK(parse_version("0.8") < parse_version("0.13.0"));
  CHECK(parse_version("1.4") < parse_version("1.5.0"));
}

TEST_CASE("field names round-trip between snake case and camel case") {
  for (const auto& [name, field] : app_schema().members) CHECK(camel_case(snake_case(name)) == name);
  CHECK(camel_case("task_kill_grace_period_seconds") == "taskKillGracePeriodSeconds");
  CHECK(camel_case("ignore_http1xx") == "ignoreHttp1xx");
}

TEST_CASE("each API field has an equivalent in an app") {
  for (const auto& [name, field] : app_schema().members) {
    INFO(name);
    const auto equivalent = schema::find_equivalent(schema::BlockType::app, name);
    REQUIRE(equivalent.has_value());
    if (const auto field = typed_field_for(name)) CHECK(equivalent->path == *field);
    if (equivalent->path.starts_with("marathon.")) CHECK(equivalent->path == "marathon." + snake_case(name));
  }
  CHECK_FALSE(schema::find_equivalent(schema::BlockType::service, "backoff_seconds"));
}

TEST_CASE("the API schema is loaded as a tree") {
  const auto& app = app_schema();
  const auto& docker = app.members.at("container").members.at("docker");
  CHECK(docker.members.at("image").required);
  CHECK(docker.members.at("parameters").element.front().members.at("key").type == "string");
  CHECK(app.members.at("container").members.at("volumes").element.front().variants.size() == 4);
  CHECK(app.members.at("labels").is_map());
  CHECK(app.members.at("instances").maximum == 2147483647.0);
  CHECK(app.members.at("tty").since == "1.5.0");
}

TEST_CASE("JSON has sorted keys and one value per line") {
  auto document = Document::object({});
  document.put("b", Document::string("a\"\\\n\x7f\u2028é", {}));
  document.put("a", Document::array({}));
  document.object_at("c", {}).put("d", Document::number(*Decimal::parse("0.25"), {}));
  CHECK(written(document) ==
        "{\n  \"a\": [],\n  \"b\": \"a\\\"\\\\\\n\\u007f\\u2028é\",\n  \"c\": {\n    \"d\": 0.25\n  }\n}\n");
}

TEST_CASE("nested repetitions are detected") {
  for (const auto* text : {"(a+)+", "((a|b)*c)*", "(a{2,}){3,}", "((x*))+", "(?:a*)*"}) {
    INFO(text);
    CHECK(has_nested_repetition(text));
  }
  for (const auto* text : {"", "a+b*", "(a|b)+", "[()*+]+", "\\(a+\\)+", "(a{2}){3}", "(a+)?", ")+("}) {
    INFO(text);
    CHECK_FALSE(has_nested_repetition(text));
  }
}

TEST_CASE("unbalanced brackets and dangling quantifiers are rejected") {
  for (const auto* text :
       {"",           "a",       "[a-c]+", "[]a]", "[^]a]",    "[a[bc]]", "(a|b)*",      "(?:a)?",
        "(?<rack>a)", "a{2,3}?", "a*+",    "\\[",  "\\Q[(\\E", "\\Q[(",   "\\p{Alpha}+", "\\x{1F}",
        "\\c[",       "^a$",     "}",      "|a"}) {
    INFO(text);
    CHECK(validate_java_regex(text) == "");
  }
  for (const auto* text : {"[a", "[]", "[a[b]", "(a", "a)", "(a))(", "*a", "+", "a|*", "(*a)", "a**", "a{2",
                           "\\", "a\\", "\\Qa\\E("}) {
    INFO(text);
    CHECK(validate_java_regex(text) != "");
  }
}

/// Summarizes a pool of agents that sets one flag.
AgentSummary with_flag(const std::string& name, model::Value value) {
  Farm farm;
  model::Map flags;
  flags.emplace(name, std::move(value));
  farm.add(schema::BlockType::slaves, "cattle", {FileId{0}, 40, 41},
           {{schema::field::slaves::hosts, test::list({test::value(model::HostId{0})})},
            {schema::field::slaves::flags, test::map(flags)}});
  return summarize_agents(farm.model);
}

TEST_CASE("agents offer ports 31000 to 32000 by default") {
  CHECK(with_flag("work_dir", test::text("/x")).offers_port(31500));
  CHECK_FALSE(with_flag("work_dir", test::text("/x")).offers_port(4400));
  CHECK_FALSE(with_flag("resources", test::text("cpus:8")).offers_port(4400));
  CHECK(with_flag("resources", test::text("cpus(*):8;ports(*):[31000-32000, 4400-4400]")).offers_port(4400));
  CHECK_FALSE(with_flag("resources", test::text("ports:[4400-4400]")).offers_port(31000));
  const auto json = test::text(R"([{"name": "ports", "ranges": {"range": [{"begin": 4400, "end": 4400}]}}])");
  CHECK(with_flag("resources", json).offers_port(4400));
  CHECK_FALSE(with_flag("resources", json).offers_port(31000));
  // If the ports are unknown, any port is assumed to be offered.
  CHECK(with_flag("resources", test::text("file:///etc/resources")).offers_port(4400));
  CHECK(AgentSummary{}.offers_port(1));
}

TEST_CASE("attributes are read from a string and from a map") {
  CHECK(with_flag("attributes", test::text("rack:r1;level:10")).attributes ==
        std::set<std::string>{"level", "rack"});
  model::Map map;
  map.emplace("rack", test::text("r1"));
  CHECK(with_flag("attributes", test::map(map)).attributes == std::set<std::string>{"rack"});
}

}  // namespace
}  // namespace herdc::marathon
