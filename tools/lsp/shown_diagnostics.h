#pragma once

#include <string>
#include <vector>

#include "tools/lsp/protocol.h"
#include "tools/lsp/workspace.h"

/// The diagnostics that the editor shows, and their fixes.
namespace herdc::lsp {

/// A diagnostic, and where the editor shows it.
struct ShownDiagnostic {
  const tools::CheckedDiagnostic& found;
  Location location;
  std::span<const Edit> edits;  ///< since the compilation that found it
};

/// Returns the diagnostics that the project's settings select, or only the syntax errors of a file that is in
/// no project. One without a location is shown at the start of the entry file.
std::vector<ShownDiagnostic> shown_diagnostics(const Analysis& analysis);

/// Returns the message, followed by the label, the hints, and the notes that have no location.
std::string full_message(const diagnostics::Diagnostic& diagnostic);

/// The values are those of `DiagnosticSeverity`.
enum class ShownSeverity { error = 1, warning = 2, information = 3 };
ShownSeverity shown_severity(const diagnostics::Diagnostic& diagnostic, const Analysis& analysis);

struct LocatedText {
  Location location;
  std::string text;
};
/// Returns the notes that have a location.
std::vector<LocatedText> related_locations(const ShownDiagnostic& shown);

struct QuickFix {
  std::string title;
  bool is_safe;
  std::vector<LocatedText> edits = {};  ///< each replaces its range with its text
};
/// Returns the fixes that can be applied, followed by a suppression if the diagnostic allows one.
std::vector<QuickFix> quick_fixes(const ShownDiagnostic& shown);

}  // namespace herdc::lsp
