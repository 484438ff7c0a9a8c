#pragma once

#include <string>
#include <vector>

#include "compiler/diagnostics/sink.h"

namespace herdc::driver {

/// Where something stands, for other programs: the path as it is from the current directory.
struct Place {
  std::string path;
  Position begin;  ///< line 0: the file as a whole
  Position end;    ///< behind the last character
};

/// One diagnostic without the sources that it needs.
struct Finding {
  diagnostics::Code code;
  bool fails = true;  ///< the check ends with 1 because of it
  Place place;
  std::string message;
  std::string label;
  struct Note {
    std::optional<Place> place;
    std::string text;
  };
  std::vector<Note> notes;
  std::vector<std::string> hints;
  struct Edit {
    Place place;
    std::string text;
  };
  struct Fix {
    std::string title;
    bool safe;
    std::vector<Edit> edits;
  };
  std::vector<Fix> fixes;
  std::string text;  ///< as people see it
};

/// What `herdc check` found in all projects.
struct Report {
  std::vector<Finding> findings;
  std::vector<std::string> projects;  ///< the files that were compiled
  std::size_t allowed = 0;
  std::size_t omitted = 0;  ///< findings beyond `--limit mistakes`
};

/// `error` or `warning`.
std::string_view level_of(const Finding& finding);

std::string report_lines(const Report& report);   ///< path:line:column: severity[CODE]: message
std::string report_github(const Report& report);  ///< commands that a workflow shows beside the lines
std::string report_json(const Report& report);
std::string report_sarif(const Report& report);
std::string report_junit(const Report& report);

}  // namespace herdc::driver
