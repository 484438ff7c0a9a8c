#pragma once

#include <string>
#include <vector>

#include "compiler/support/base/json.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::tools {

/// A source range. The path is relative to the working directory.
struct Location {
  std::string path;
  Position begin;  ///< line 0 means the whole file
  Position end;    ///< exclusive
};

/// A diagnostic with resolved locations, independent of the `SourceMap`.
struct Finding {
  diagnostics::Code code;
  bool fails = true;  ///< whether it causes exit status 1
  Location place;
  std::string message;
  std::string label;
  struct Note {
    std::optional<Location> place;
    std::string text;
  };
  std::vector<Note> notes;
  std::vector<std::string> hints;
  struct Edit {
    Location place;
    std::string text;
  };
  struct Fix {
    std::string title;
    bool safe;
    std::vector<Edit> edits;
  };
  std::vector<Fix> fixes;
  std::string text;  ///< the rendered diagnostic
};

/// The results of `herdc check` for all projects, or of `herdc audit`.
struct Results {
  std::vector<Finding> findings;
  std::vector<std::string> projects;  ///< the files that were compiled
  std::size_t suppressed = 0;
  std::size_t omitted = 0;         ///< findings beyond `--max errors`
  json::Value::Object properties;  ///< further members of the JSON output, and the SARIF run's properties
};

/// Returns "error", "warning" or "note".
std::string_view level_of(const diagnostics::Code& code);

/// Renders one `path:line:column: severity[CODE]: message` line per finding.
std::string render_lines(const Results& results);
/// Renders GitHub Actions workflow commands, which annotate the lines of a pull request.
std::string render_github(const Results& results);
/// Renders the JSON format described in docs/reference/reports.md.
std::string render_json(const Results& results);
/// Renders SARIF 2.1.0 for code scanning services.
std::string render_sarif(const Results& results);
/// Renders JUnit XML with one test case per project and per finding.
std::string render_junit(const Results& results);

}  // namespace herdc::tools
