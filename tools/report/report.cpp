#include "tools/report/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "compiler/pipeline/compile.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "tools/report/junit.h"
#include "tools/report/pages.h"

namespace herdc::tools {
namespace {

/// Escapes the message of a workflow command. Source: https://docs.github.com/en/actions, "Workflow
/// commands".
std::string command_text(std::string_view text) {
  return replace_all(replace_all(replace_all(text, "%", "%25"), "\r", "%0D"), "\n", "%0A");
}
std::string command_property(std::string_view text) {
  return replace_all(replace_all(command_text(text), ":", "%3A"), ",", "%2C");
}

/// GitHub accepts columns only for single-line ranges.
std::string region(const Location& place) {
  if (place.begin.line == 0) return "";
  auto text = fmt::format(",line={},endLine={}", place.begin.line, place.end.line);
  if (place.begin.line == place.end.line) {
    text += fmt::format(",col={},endColumn={}", place.begin.column, place.end.column);
  }
  return text;
}

}  // namespace

std::string_view level_of(const diagnostics::Code& code) {
  if (code.severity == diagnostics::Severity::note) return "note";
  return is_error(code.severity) ? "error" : "warning";
}

std::string render_lines(const Results& results) {
  std::string text;
  for (const auto& finding : results.findings) {
    text += fmt::format("{}:{}:{}: {}[{}]: {}\n", printable(finding.place.path),
                        std::max(1u, finding.place.begin.line), std::max(1u, finding.place.begin.column),
                        level_of(finding.code), code_text(finding.code), printable(finding.message));
  }
  return text;
}

std::string render_github(const Results& results) {
  std::string text;
  for (const auto& finding : results.findings) {
    auto message = printable(finding.message);
    const bool lists_pins = finding.code.number == catalog::missing_pin.code.number;
    for (const auto& note : finding.notes) {
      if (!note.place || (lists_pins && note.text.ends_with("is not pinned"))) {
        message += "\n" + printable(note.text);
      }
    }
    for (const auto& hint : finding.hints) message += "\n" + printable(hint);
    const auto level = level_of(finding.code);
    text += fmt::format("::{} file={}{},title={}::{}\n", level == "note" ? "notice" : level,
                        command_property(finding.place.path), region(finding.place), code_text(finding.code),
                        command_text(message));
  }
  return text;
}

std::string render_junit(const Results& results) {
  std::vector<TestResult> cases;
  for (const auto& project : results.projects) cases.push_back({"compiles", project, {}, ""});
  for (const auto& finding : results.findings) {
    const auto name = fmt::format("{}:{}:{}", code_text(finding.code), finding.place.begin.line,
                                  finding.place.begin.column);
    cases.push_back({name, finding.place.path, {finding.message}, finding.text});
    cases.back().counts = finding.fails;
  }
  return junit(cases);
}

namespace {

using Array = json::Value::Array;
using Object = json::Value::Object;

json::Value position(const Position& position) {
  return Object{{"line", std::int64_t{position.line}}, {"column", std::int64_t{position.column}}};
}

json::Value place_of(const Location& place) {
  Object result{{"path", place.path}};
  if (place.begin.line > 0) result["begin"] = position(place.begin), result["end"] = position(place.end);
  return result;
}

json::Value row(const Finding& finding) {
  Array notes;
  for (const auto& note : finding.notes) {
    Object row{{"text", note.text}};
    if (note.place) row["location"] = place_of(*note.place);
    notes.emplace_back(std::move(row));
  }
  Array fixes;
  for (const auto& fix : finding.fixes) {
    Array edits;
    for (const auto& edit : fix.edits) {
      edits.emplace_back(Object{{"location", place_of(edit.place)}, {"text", edit.text}});
    }
    fixes.emplace_back(Object{{"title", fix.title}, {"safe", fix.safe}, {"edits", edits}});
  }
  return Object{{"code", code_text(finding.code)},
                {"name", std::string(finding.code.name)},
                {"severity", std::string(level_of(finding.code))},
                {"fails", finding.fails},
                {"location", place_of(finding.place)},
                {"message", finding.message},
                {"label", finding.label},
                {"notes", notes},
                {"fixes", fixes},
                {"help", Array(finding.hints.begin(), finding.hints.end())}};
}

}  // namespace

std::string render_json(const Results& results) {
  Array rows;
  for (const auto& finding : results.findings) rows.push_back(row(finding));
  Object document{{"version", 1},
                  {"projects", Array(results.projects.begin(), results.projects.end())},
                  {"findings", rows},
                  {"omitted", static_cast<std::int64_t>(results.omitted)},
                  {"allowed", static_cast<std::int64_t>(results.suppressed)}};
  document.insert(results.properties.begin(), results.properties.end());
  return json::write(document);
}

namespace {

Object message(std::string text) {
  return {{"text", std::move(text)}};
}

/// Percent-encodes a path (RFC 3986). `std:…` paths keep their colon and so become URIs with their own
/// scheme.
std::string uri(std::string_view path) {
  constexpr std::string_view kept = "-._~/!$&'()*+,;=:@";
  std::string text;
  for (const char c : path) {
    if (is_letter(c) || is_digit(c) || kept.find(c) != std::string_view::npos) {
      text += c;
    } else {
      text += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return text;
}

Object sarif_region(const Location& place) {
  return {{"startLine", std::int64_t{place.begin.line}},
          {"startColumn", std::int64_t{place.begin.column}},
          {"endLine", std::int64_t{place.end.line}},
          {"endColumn", std::int64_t{place.end.column}}};
}

Object location(const Location& place) {
  Object physical{{"artifactLocation", Object{{"uri", uri(place.path)}}}};
  if (place.begin.line > 0) physical["region"] = sarif_region(place);
  return {{"physicalLocation", physical}};
}

Object rule(const diagnostics::Code& code) {
  const auto id = code_text(code);
  const auto title = title_of(code);
  const auto page = std::string(page_of(code));
  return {{"id", id},
          {"name", std::string(code.name)},
          {"shortDescription", message(title.substr(std::min(title.size(), id.size() + 2)))},
          {"help", Object{{"text", page}, {"markdown", page}}},
          {"defaultConfiguration", Object{{"level", std::string(level_of(code))}}}};
}

/// Appends the hints and the notes without a location to the message, because SARIF viewers show no other
/// text.
Object message_of(const Finding& finding) {
  auto text = finding.message;
  for (const auto& note : finding.notes) {
    if (!note.place) text += "\n" + note.text;
  }
  for (const auto& hint : finding.hints) text += "\n" + hint;
  return message(text);
}

/// SARIF groups the edits of a fix by file.
Object fix_of(const Finding::Fix& fix) {
  std::map<std::string, Array> by_file;
  for (const auto& edit : fix.edits) {
    by_file[edit.place.path].emplace_back(
        Object{{"deletedRegion", sarif_region(edit.place)}, {"insertedContent", message(edit.text)}});
  }
  Array changes;
  for (const auto& [path, replacements] : by_file) {
    changes.emplace_back(
        Object{{"artifactLocation", Object{{"uri", uri(path)}}}, {"replacements", replacements}});
  }
  return {{"description", message(fix.title)}, {"artifactChanges", changes}};
}

Object result(const Finding& finding, std::int64_t rule_index) {
  Object row{{"ruleId", code_text(finding.code)},
             {"ruleIndex", rule_index},
             {"level", std::string(level_of(finding.code))},
             {"message", message_of(finding)},
             {"locations", Array{location(finding.place)}}};
  Array related;
  for (const auto& note : finding.notes) {
    if (!note.place) continue;
    related.emplace_back(location(*note.place));
    std::get<Object>(related.back().data)["message"] = message(note.text);
  }
  if (!related.empty()) row["relatedLocations"] = related;
  Array fixes;
  for (const auto& fix : finding.fixes) fixes.emplace_back(fix_of(fix));
  if (!fixes.empty()) row["fixes"] = fixes;
  return row;
}

}  // namespace

std::string render_sarif(const Results& results) {
  std::map<int, diagnostics::Code> codes;
  for (const auto& finding : results.findings) codes.emplace(finding.code.number, finding.code);
  Array rules, rows;
  std::map<int, std::int64_t> index;
  for (const auto& [number, code] : codes) {
    index[number] = static_cast<std::int64_t>(rules.size());
    rules.emplace_back(rule(code));
  }
  for (const auto& finding : results.findings) {
    rows.emplace_back(result(finding, index.at(finding.code.number)));
  }
  const Object driver{{"name", "herdc"}, {"version", std::string(pipeline::version())}, {"rules", rules}};
  Object run{{"tool", Object{{"driver", driver}}}, {"columnKind", "unicodeCodePoints"}, {"results", rows}};
  if (!results.properties.empty()) run["properties"] = results.properties;
  return json::write(Object{{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
                            {"version", "2.1.0"},
                            {"runs", Array{run}}});
}

}  // namespace herdc::tools
