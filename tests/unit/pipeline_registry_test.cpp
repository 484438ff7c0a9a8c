#include <array>

#include "compiler/pipeline/registry.h"
#include "tests/unit/catch.h"

namespace herdc::backend {
namespace {

namespace field = schema::field;
using schema::BlockType;

/// Returns a model with one declaration, `shop`, that sets `fields`.
model::Model model_with(BlockType kind, std::initializer_list<schema::FieldId> fields) {
  model::Declaration declaration{};
  declaration.kind = kind;
  declaration.name = "shop";
  for (std::uint32_t offset = 0; const auto id : fields) {
    declaration.fields.set({id, model::Value(true, Span{FileId{0}, offset, offset + 1})});
    ++offset;
  }
  model::Model model;
  model.declarations.push(std::move(declaration));
  return model;
}

std::vector<std::string> warnings(std::vector<Backend> backends, const model::Model& model) {
  DiagnosticSink sink;
  report_ignored_fields(backends, model, sink);
  std::vector<std::string> messages;
  for (const auto& diagnostic : sink.sorted()) messages.push_back(diagnostic.message);
  return messages;
}

constexpr std::array all_fields = {field::service::memory, field::service::restart, field::volume::size};
constexpr std::array few_fields = {field::service::memory};

Backend fake(std::string_view name, std::span<const schema::FieldId> honours, bool claims_services) {
  return {.name = name,
          .summary = "",
          .honours = honours,
          .emit = nullptr,
          .claims = claims_services ? &claims_all<BlockType::service> : nullptr};
}

TEST_CASE("a field must be honoured by each backend that claims the declaration") {
  const auto model = model_with(BlockType::service, {field::service::memory, field::service::restart});
  const std::vector<std::string> expected{"the second backend ignores `restart` of `shop`"};
  CHECK(warnings({fake("first", all_fields, true), fake("second", few_fields, true)}, model) == expected);
  CHECK(warnings({fake("first", all_fields, false), fake("second", few_fields, true)}, model) == expected);
  CHECK(warnings({fake("first", all_fields, true), fake("second", few_fields, false)}, model).empty());
}

TEST_CASE("a field of an unclaimed declaration must be honoured by any backend") {
  const auto model = model_with(BlockType::volume, {field::volume::size, field::volume::owner});
  CHECK(warnings({fake("first", all_fields, true), fake("second", few_fields, true)}, model) ==
        std::vector<std::string>{"every backend ignores `owner` of `shop`"});
}

TEST_CASE("resource kinds have unique names") {
  for (const auto* kind : resource_kinds()) {
    CHECK(&kind_of(Resource{std::string(kind->name), "", "", {}, false, {}}) == kind);
  }
}

}  // namespace
}  // namespace herdc::backend
