#include "tools/audit/render.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

std::string_view level_title(Level level) {
  return level == Level::none      ? "not consistent"
         : level == Level::matches ? "matches its Dockerfile"
                                   : level_name(level);
}

json::Value evidence_row(const LayerEvidence& evidence) {
  return json::Value::Object{{"layer", static_cast<std::int64_t>(evidence.layer)},
                             {"diff_id", evidence.diff_id},
                             {"created_by", evidence.created_by},
                             {"files", json::Value::Array(evidence.files.begin(), evidence.files.end())},
                             {"file_count", static_cast<std::int64_t>(evidence.file_count)}};
}

json::Value comparison_row(const Comparison& comparison) {
  using Object = json::Value::Object;
  const auto or_null = [](const std::string& text) { return text.empty() ? json::Value() : text; };
  json::Value::Array steps, settings;
  for (const auto& step : comparison.steps) {
    json::Value::Array files;
    for (const auto& file : step.files) {
      files.emplace_back(Object{{"path", file.path},
                                {"difference", file.difference},
                                {"explanation", or_null(file.explanation)},
                                {"volatile", file.is_volatile}});
    }
    steps.emplace_back(Object{{"instruction", step.instruction}, {"files", std::move(files)}});
  }
  for (const auto& setting : comparison.settings) {
    settings.emplace_back(Object{
        {"name", setting.name}, {"image", or_null(setting.audited)}, {"rebuild", or_null(setting.rebuilt)}});
  }
  return Object{{"steps", std::move(steps)}, {"settings", std::move(settings)}};
}

json::Value assessment_row(const Assessment& image) {
  return json::Value::Object{
      {"source", image.source},
      {"id", image.id},
      {"names", json::Value::Array(image.names.begin(), image.names.end())},
      {"level", std::string(level_name(image.level))},
      {"verdict", std::string(oci::verdict_name(image.verdict))},
      {"declaration", image.declaration.empty() ? json::Value() : image.declaration},
      {"reason", image.reason},
      {"base_verified", image.level >= Level::matches && image.is_base_verified},
      {"rebuild", image.comparison ? comparison_row(*image.comparison) : json::Value()},
      {"evidence", image.evidence ? evidence_row(*image.evidence) : json::Value()}};
}

}  // namespace

std::string render_assessment(const Assessment& image) {
  auto text = printable(image.title()) + "\n";
  const auto add = [&](std::string_view label, std::string_view value) {
    if (!value.empty()) text += fmt::format("  {:<9} {}\n", label, printable(value));
  };
  if (!image.names.empty()) add("id:", short_digest(image.id));
  add("level:", level_title(image.level));
  add("reason:", image.reason);
  if (image.evidence && image.diagnostics.empty()) {  // otherwise a diagnostic shows it
    for (const auto& line : describe_layer(*image.evidence)) add("", line);
  }
  if (image.level != Level::none) add("history:", oci::verdict_name(image.verdict));
  add("declared:", image.declaration);
  if (!image.is_base_verified) {
    add("base:", "not compared, because herd.lock does not list its layers; run `herdc lock`");
  }
  if (!image.comparison) return text;

  for (const auto& step : image.comparison->steps) {
    add("step:", step.instruction);
    for (const auto& file : step.files) {
      add(file.is_volatile ? "volatile:" : "differs:",
          fmt::format("{}: {}{}{}", file.path, file.difference, file.explanation.empty() ? "" : "; ",
                      file.explanation));
    }
  }
  for (const auto& setting : image.comparison->settings) {
    const auto or_unset = [](const std::string& value) { return value.empty() ? "unset" : value; };
    add("setting:", fmt::format("{:.100}: {:.1000} instead of {:.1000}", setting.name,
                                or_unset(setting.audited), or_unset(setting.rebuilt)));
  }
  return text;
}

std::string render_level_totals(const std::vector<Assessment>& images) {
  std::vector<std::string> parts;
  for (const auto level :
       {Level::reproduced, Level::recorded, Level::matches, Level::consistent, Level::none}) {
    if (const auto count = std::ranges::count(images, level, &Assessment::level); count > 0) {
      parts.push_back(
          fmt::format("{} {}", count,
                      level == Level::matches && count > 1 ? "match their Dockerfile" : level_title(level)));
    }
  }
  return fmt::format("{}{}{}\n", count_noun(images.size(), "image"), parts.empty() ? "" : ": ",
                     join(parts, ", "));
}

json::Value::Object audit_properties(const std::vector<Assessment>& images,
                                     const std::vector<AuditedContainer>& containers) {
  json::Value::Array image_rows, container_rows;
  for (const auto& image : images) image_rows.push_back(assessment_row(image));
  for (const auto& container : containers) {
    container_rows.emplace_back(json::Value::Object{{"id", container.id},
                                                    {"name", container.name},
                                                    {"image", container.image},
                                                    {"image_id", container.image_id},
                                                    {"recorded", container.is_recorded}});
  }
  return {{"images", std::move(image_rows)}, {"containers", std::move(container_rows)}};
}

}  // namespace herdc::tools
