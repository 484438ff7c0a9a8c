#include "compiler/formats/oci/config.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/formats/oci/settings.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::oci {
namespace {

/// Folds a key as Go's encoding/json does, where the long s and the Kelvin sign match ASCII letters.
std::string folded_key(std::string_view key) {
  return to_lower(replace_all(replace_all(key, "\u017F", "s"), "\u212A", "k"));
}

/// Reads typed fields of a JSON object. A missing or null field is empty. A malformed one sets `problem`.
class ConfigFields {
 public:
  ConfigFields(const json::Value::Object& object, std::string& problem)
      : object_(object), problem_(problem) {}

  template <class T>
  const T& get(std::string_view key) const {
    const json::Value* found = nullptr;
    const auto wanted = to_lower(key);
    for (const auto& [name, value] : object_) {
      if (folded_key(name) != wanted) continue;
      if (found) problem_ = fmt::format("duplicate key `{}`", key);
      found = &value;
    }
    static const json::Value null;
    return as<T>(found ? *found : null, key);
  }

  template <class T>
  const T& as(const json::Value& value, std::string_view key) const {
    if (const auto* typed = std::get_if<T>(&value.data)) return *typed;
    if (!std::holds_alternative<std::nullptr_t>(value.data)) {
      problem_ = fmt::format("`{}` has the wrong type", key);
    }
    static const T empty{};
    return empty;
  }

  ConfigFields object(std::string_view key) const { return {get<json::Value::Object>(key), problem_}; }
  std::string string(std::string_view key) const { return get<std::string>(key); }
  std::vector<std::string> strings(std::string_view key) const {
    std::vector<std::string> result;
    for (const auto& item : get<json::Value::Array>(key)) result.push_back(as<std::string>(item, key));
    return result;
  }

 private:
  const json::Value::Object& object_;
  std::string& problem_;
};

void read_settings(const ConfigFields& fields, ImageConfig& config) {
  for (const auto& [name, value] : fields.get<json::Value::Object>("Labels")) {
    config.labels[name] = fields.as<std::string>(value, "Labels");
  }
  config.on_build = fields.strings("OnBuild");
  for (const auto& [path, value] : fields.get<json::Value::Object>("Volumes")) config.volumes.push_back(path);
  config.user = fields.string("User");
  config.health_test = fields.object("Healthcheck").strings("Test");
}

SourceContainer read_source_container(const ConfigFields& fields) {
  SourceContainer container{fields.string("Image"), fields.strings("Cmd")};
  for (const auto* key : {"Tty", "OpenStdin", "AttachStdout", "AttachStderr"}) {
    container.attached |= fields.get<bool>(key);
  }
  return container;
}

}  // namespace

Result<ImageConfig> parse_config(std::string_view json) {
  const auto document = json::parse(json);
  if (!document) return document.failure();
  if (!document->object()) return Failure{"the image configuration is not a JSON object"};

  std::string problem;
  const ConfigFields fields(*document->object(), problem);
  if (fields.get<json::Value::Object>("rootfs").empty()) problem = "`rootfs` is missing";
  // The containerd image store would give the same ID to the image that such a document lists.
  for (const auto* key : {"manifests", "layers"}) {
    if (!fields.get<json::Value::Array>(key).empty()) problem = "it is also a manifest or an index";
  }

  ImageConfig config;
  config.os = fields.string("os");
  config.architecture = fields.string("architecture");
  config.variant = fields.string("variant");
  config.diff_ids = fields.object("rootfs").strings("diff_ids");
  for (const auto& item : fields.get<json::Value::Array>("history")) {
    const ConfigFields entry(fields.as<json::Value::Object>(item, "history"), problem);
    config.history.push_back({entry.string("created_by"), entry.string("comment"), entry.string("author"),
                              entry.get<bool>("empty_layer")});
  }
  std::set<std::string> keys;
  for (const auto& [key, value] : fields.get<json::Value::Object>("config")) {
    if (!keys.insert(folded_key(key)).second) problem = fmt::format("duplicate key `{}`", key);
  }
  read_settings(fields.object("config"), config);
  if (!fields.string("container").empty()) {
    config.container = read_source_container(fields.object("container_config"));
  }
  if (!problem.empty()) return Failure{problem};
  return config;
}

Settings parse_settings(std::string_view json) {
  // Docker copies none of these to a container on Linux. Source: Moby, `merge` in `daemon/commit.go`.
  const std::set<std::string> of_the_build = {"ArgsEscaped", "Hostname", "Image"};
  const std::set<std::string> empty_values = {"null", "false", "\"\"", "[]", "{}"};
  const auto document = json::parse(json);
  std::string problem;
  const ConfigFields fields(*document->object(), problem);
  auto members = fields.get<json::Value::Object>("config");
  for (const auto* key : {"os", "architecture", "variant"}) members[key] = fields.string(key);

  Settings settings;
  for (const auto& [name, value] : members) {
    const std::string text(trim(json::write_line(value), "\n"));
    if (!of_the_build.contains(name) && !empty_values.contains(text)) settings[name] = text;
  }
  return settings;
}

std::size_t layers_before(const ImageConfig& config, std::size_t entries) {
  const auto begin = config.history.begin();
  const auto end = begin + static_cast<std::ptrdiff_t>(std::min(entries, config.history.size()));
  return static_cast<std::size_t>(std::count_if(begin, end, [](const auto& e) { return !e.empty_layer; }));
}

}  // namespace herdc::oci
