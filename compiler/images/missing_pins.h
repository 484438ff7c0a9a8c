#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/model.h"
#include "compiler/support/diagnostics/sink.h"

/// The handling of any pin that only `herdc lock` can fetch. A missing pin is an error that can be
/// suppressed, so that a project compiles offline. The generated scripts then refuse whatever depends on it.
///
/// To add a kind of pin, call `report_missing_pin` and add the declaration to the `MissingPins` that are
/// passed to `with_dependents`. Its script calls `add_missing_pins` and the shell function `require_pins`.
namespace herdc::image {

/// The missing pins by declaration. Each is a noun phrase: "image docker.io/library/postgres:16".
using MissingPins = std::map<model::DeclId, std::set<std::string>>;

/// Reports that `subject`, such as "image `postgres:16`", has no pin.
diagnostics::Diagnostic& report_missing_pin(const std::string& subject, Span span, DiagnosticSink& sink);

/// Extends `pins` to the images and workloads that use the affected declarations, directly or indirectly, and
/// to the apps that must be deployed after an affected app.
MissingPins with_dependents(const model::Model& model, MissingPins pins);

/// Returns a placeholder for an image that has no pin. It is not a valid reference and its registry cannot
/// exist (RFC 2606), so a Dockerfile or an app definition fails even if it is used without the scripts.
std::string unpinned_reference(std::string_view name);

/// A row of the table that `require_pins` reads.
struct Blocked {
  std::string name;
  std::set<std::string> pins;
  Span span;
};
/// Returns the rows for those declarations of `kind` that lack a pin.
std::vector<Blocked> blocked(const model::Model& model, const MissingPins& pins, schema::BlockType kind);

/// Adds the table `missing_pins` for runtime/common/pins.sh, unless `rows` is empty.
void add_missing_pins(artifact::Lines& lines, const std::vector<Blocked>& rows);

}  // namespace herdc::image
