// Converts `marathon { … }`, the API fields that have no app field, and merges it into the app definition.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/marathon/api_schema.h"
#include "compiler/backend/marathon/app_builder.h"
#include "compiler/formats/artifact/merge.h"
#include "compiler/model/topology/apps.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

using model::AnyView;

constexpr std::array mebibyte_fields = {"size", "maxSize", "shmSize"};

std::string describe_value(AnyView value) {
  if (value.as<bool>().exists()) return "a bool";
  if (value.as_string()) return "a string";
  if (value.as<std::int64_t>() || value.as<Decimal>()) return "a number";
  if (value.as<model::Bytes>()) return "a size";
  if (value.as<model::Duration>()) return "a duration";
  if (value.as_list()) return "a list";
  return value ? "a map" : "none";
}

std::string expected_type(const ApiField& field) {
  if (field.type == "array") return "a list";
  if (field.type == "object") return field.is_map() ? "a map" : "a block of fields";
  if (field.type == "boolean") return "a bool";
  if (field.type == "union") return "one of several types";
  return field.type == "string" ? "a string" : field.type == "integer" ? "an integer" : "a number";
}

/// Returns the variant of a union that matches most of `value`, or `field` itself if it is not a union.
const ApiField& select_variant(const ApiField& field, AnyView value) {
  if (field.type != "union") return field;
  const auto map = value.as_map();
  const auto score = [&](const ApiField& variant) {
    if (!map) {
      return variant.type != "object" && (variant.type == "string") == value.as_string().exists() ? 1 : 0;
    }
    return static_cast<int>(std::count_if(map.begin(), map.end(), [&](const auto& entry) {
      return variant.members.contains(camel_case(entry.first));
    }));
  };
  const auto less = [&](const ApiField& a, const ApiField& b) { return score(a) < score(b); };
  const auto& variant = *std::max_element(field.variants.begin(), field.variants.end(), less);
  return variant.type == "union" ? select_variant(variant, value) : variant;
}

class RawFieldConverter {
 public:
  explicit RawFieldConverter(AppBuilder& builder) : builder_(builder) {}

  /// Converts `value` according to its schema. Reports and omits the parts that do not match.
  std::optional<Document> convert(AnyView value, const ApiField& declared, const std::string& path) {
    const auto& field = select_variant(declared, value);
    if (field.type == "object") return object(value, field, path);
    if (field.type == "array") return list(value, field, path);
    auto scalar = field.type == "boolean"  ? boolean(value)
                  : field.type == "string" ? text(value, field)
                                           : number(value, path);
    if (!scalar) report_type(value, field, path);
    return scalar;
  }

  std::optional<Document> object(AnyView value, const ApiField& field, const std::string& path) {
    const auto map = value.as_map();
    if (!map) return report_type(value, field, path), std::nullopt;
    auto object = Document::object(value.span());
    for (const auto& [key, item] : map) add_member(object, key, item, field, path);
    return object;
  }

 private:
  void add_member(Document& object, const std::string& key, AnyView item, const ApiField& field,
                  const std::string& path) {
    const auto name = field.is_map() ? key : camel_case(key);
    const auto* member =
        field.is_map() ? &field.element.front() : find_member(field, key, name, item.key_span());
    if (member == nullptr) return;
    const auto inner = path.empty() ? name : path + "." + name;
    if (check_typed_field(inner, item.key_span())) return;
    auto converted = convert(item, *member, inner);
    if (!converted) return;
    if (item) converted->key_span = (*item).key;
    object.put(name, std::move(*converted));
  }

  const ApiField* find_member(const ApiField& field, const std::string& key, const std::string& name,
                              Span span) {
    const auto found = field.members.find(name);
    if (found != field.members.end() && snake_case(name) == key) return &found->second;
    auto& diagnostic = builder_.sink().report(catalog::unknown_raw_field, span, "marathon", key);
    if (found != field.members.end()) {
      diagnostic.with_hint(fmt::format("write it as `{}`", snake_case(name)));
    } else {
      diagnostic.with_hint(did_you_mean(key, field.member_names()));
    }
    return nullptr;
  }

  bool check_typed_field(const std::string& path, Span span) {
    const auto typed = typed_field_for(path);
    if (!typed || (path == "user" && topology::runs_in_docker(builder_.app()))) {
      return false;  // the app's `user` then goes to Docker
    }
    builder_.sink()
        .report(catalog::has_typed_field, span, path, *typed)
        .with_hint(fmt::format("set `{}` in the app, outside `marathon`", *typed));
    return true;
  }

  std::optional<Document> list(AnyView value, const ApiField& field, const std::string& path) {
    const auto items = value.as_list();
    if (!items) return report_type(value, field, path), std::nullopt;
    auto list = Document::array(value.span());
    for (const auto item : items) {
      if (auto converted = convert(item, field.element.front(), path + "[]")) list.add(std::move(*converted));
    }
    if (path.ends_with(".constraints[]") &&
        list.as_array()->size() > 1) {  // the operator is case-insensitive, like an enum
      list.as_array()->at(1).data = to_upper(*list.as_array()->at(1).as_string());
    }
    return list;
  }

  static std::optional<Document> boolean(AnyView value) {
    const auto flag = value.as<bool>();
    return flag.exists() ? std::optional(Document::boolean(*flag, value.span())) : std::nullopt;
  }
  /// Converts a scalar to a string. Marathon reads an enum in any letter case and returns the canonical
  /// spelling, so that spelling is emitted. Source: Marathon 1.11, `EnumVisitor` of the type generator.
  static std::optional<Document> text(AnyView value, const ApiField& field) {
    const auto scalar = value.text();
    if (!scalar) return std::nullopt;
    for (const auto& choice : field.choices) {
      if (to_lower(choice) == to_lower(*scalar)) return Document::string(choice, value.span());
    }
    return Document::string(*scalar, value.span());
  }

  /// Converts a number. A duration or a size is accepted where Marathon expects seconds or MiB.
  static std::optional<Document> number(AnyView value, const std::string& path) {
    if (const auto integer_value = value.as<std::int64_t>()) {
      return Document::integer(*integer_value, value.span());
    }
    if (const auto decimal = value.as<Decimal>()) return Document::number(*decimal, value.span());
    const auto duration = value.as<model::Duration>();
    if (duration && path.ends_with("Seconds")) {
      return Document::number(Decimal::from_millionths(duration->milliseconds * 1000), value.span());
    }
    const auto bytes = value.as<model::Bytes>();
    const auto name = path.substr(path.rfind('.') + 1);
    const bool sized =
        std::find(mebibyte_fields.begin(), mebibyte_fields.end(), name) != mebibyte_fields.end();
    if (bytes && sized && bytes->count % (1 << 20) == 0) {
      return Document::integer(bytes->count >> 20, value.span());
    }
    return std::nullopt;
  }

  void report_type(AnyView value, const ApiField& field, const std::string& path) {
    builder_.sink().report(catalog::invalid_raw_value, value.span(), path, "Marathon",
                           fmt::format("expected {}, found {}", expected_type(field), describe_value(value)));
  }

  AppBuilder& builder_;
};

}  // namespace

void merge_raw_fields(AppBuilder& builder) {
  const AnyView raw(builder.app().marathon());
  if (!raw) return;
  const artifact::MergeRules rules{
      [](const std::string& path) {
        return path == "container.volumes" || path == "container.docker.parameters";
      },
      [&](const Document& existing, const Document& added, const std::string& path) {
        builder.sink()
            .report(catalog::reserved_raw_key, added.span, path, "Marathon", "a field of the app sets it too")
            .with_note(existing.span, "it is also set by this")
            .with_hint("remove one of them")
            .with_fix(diagnostics::removal_fix(added.span));
      }};
  if (auto converted = RawFieldConverter(builder).object(raw, app_schema(), "")) {
    artifact::merge(builder.document, std::move(*converted), rules);
  }
}

}  // namespace herdc::marathon
