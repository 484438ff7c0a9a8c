#include <algorithm>

#include "compiler/base/json.h"
#include "compiler/driver/findings.h"

/// `--format json`; docs/how-to/ci.md has the form.
namespace herdc::driver {
namespace {

using Array = json::Value::Array;
using Object = json::Value::Object;

json::Value position(const Position& position) {
  return Object{{"line", std::int64_t{position.line}}, {"column", std::int64_t{position.column}}};
}

json::Value place_of(const Place& place) {
  Object result{{"path", place.path}};
  if (place.begin.line > 0) result["begin"] = position(place.begin), result["end"] = position(place.end);
  return result;
}

json::Value row(const Finding& finding) {
  Array notes;
  for (const auto& note : finding.notes) {
    Object row{{"text", note.text}};
    if (note.place) row["place"] = place_of(*note.place);
    notes.emplace_back(std::move(row));
  }
  Array fixes;
  for (const auto& fix : finding.fixes) {
    Array edits;
    for (const auto& edit : fix.edits)
      edits.emplace_back(Object{{"place", place_of(edit.place)}, {"text", edit.text}});
    fixes.emplace_back(Object{{"title", fix.title}, {"safe", fix.safe}, {"edits", edits}});
  }
  return Object{{"code", code_text(finding.code)},
                {"name", std::string(finding.code.name)},
                {"severity", std::string(level_of(finding))},
                {"fails", finding.fails},
                {"place", place_of(finding.place)},
                {"message", finding.message},
                {"label", finding.label},
                {"notes", notes},
                {"fixes", fixes},
                {"help", Array(finding.hints.begin(), finding.hints.end())}};
}

}  // namespace

std::string report_json(const Report& report) {
  Array rows;
  for (const auto& finding : report.findings) rows.push_back(row(finding));
  return json::write(Object{{"version", 1},
                            {"projects", Array(report.projects.begin(), report.projects.end())},
                            {"findings", rows},
                            {"omitted", static_cast<std::int64_t>(report.omitted)},
                            {"allowed", static_cast<std::int64_t>(report.allowed)}});
}

}  // namespace herdc::driver
