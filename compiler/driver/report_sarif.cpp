#include <fmt/format.h>

#include <map>

#include "compiler/base/json.h"
#include "compiler/base/text.h"
#include "compiler/driver/findings.h"
#include "compiler/driver/pages.h"
#include "compiler/driver/version.h"

/// SARIF 2.1.0, the form that code scanning services read.
namespace herdc::driver {
namespace {

using Array = json::Value::Array;
using Object = json::Value::Object;

Object message(std::string text) {
  return {{"text", std::move(text)}};
}

/// RFC 3986. A path that begins like a scheme (`std:…`) is one: nobody has such a file.
std::string uri(std::string_view path) {
  constexpr std::string_view kept = "-._~/!$&'()*+,;=:@";
  std::string text;
  for (const char c : path)
    if (is_letter(c) || is_digit(c) || kept.find(c) != std::string_view::npos)
      text += c;
    else
      text += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return text;
}

Object sarif_region(const Place& place) {
  return {{"startLine", std::int64_t{place.begin.line}},
          {"startColumn", std::int64_t{place.begin.column}},
          {"endLine", std::int64_t{place.end.line}},
          {"endColumn", std::int64_t{place.end.column}}};
}

Object location(const Place& place) {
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
          {"defaultConfiguration", Object{{"level", is_error(code.severity) ? "error" : "warning"}}}};
}

/// The message, and the ways out behind it: viewers show nothing else.
Object message_of(const Finding& finding) {
  auto text = finding.message;
  for (const auto& hint : finding.hints) text += "\n" + hint;
  return message(text);
}

/// All edits of one file are one change of it.
Object fix_of(const Finding::Fix& fix) {
  std::map<std::string, Array> by_file;
  for (const auto& edit : fix.edits)
    by_file[edit.place.path].emplace_back(
        Object{{"deletedRegion", sarif_region(edit.place)}, {"insertedContent", message(edit.text)}});
  Array changes;
  for (const auto& [path, replacements] : by_file)
    changes.emplace_back(
        Object{{"artifactLocation", Object{{"uri", uri(path)}}}, {"replacements", replacements}});
  return {{"description", message(fix.title)}, {"artifactChanges", changes}};
}

Object result(const Finding& finding, std::int64_t rule_index) {
  Object row{{"ruleId", code_text(finding.code)},
             {"ruleIndex", rule_index},
             {"level", std::string(level_of(finding))},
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

std::string report_sarif(const Report& report) {
  std::map<int, diagnostics::Code> codes;
  for (const auto& finding : report.findings) codes.emplace(finding.code.number, finding.code);
  Array rules, results;
  std::map<int, std::int64_t> index;
  for (const auto& [number, code] : codes) {
    index[number] = static_cast<std::int64_t>(rules.size());
    rules.emplace_back(rule(code));
  }
  for (const auto& finding : report.findings)
    results.emplace_back(result(finding, index.at(finding.code.number)));
  const Object driver{{"name", "herdc"}, {"version", std::string(version)}, {"rules", rules}};
  return json::write(Object{{"$schema", "https://json.schemastore.org/sarif-2.1.0.json"},
                            {"version", "2.1.0"},
                            {"runs", Array{Object{{"tool", Object{{"driver", driver}}},
                                                  {"columnKind", "unicodeCodePoints"},
                                                  {"results", results}}}}});
}

}  // namespace herdc::driver
