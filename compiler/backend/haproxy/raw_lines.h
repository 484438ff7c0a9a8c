#pragma once

#include "compiler/backend/haproxy/proxy.h"
#include "compiler/formats/artifact/lines.h"
#include "compiler/model/views.h"

namespace herdc::haproxy {

/// Splits a line at spaces outside quotes, and removes the quotes. A comment counts as words, because it is
/// written to the generated file too.
std::vector<std::string> raw_words(std::string_view line);

/// Returns whether a raw line is the first one of a section.
bool starts_section(std::string_view line);

/// Returns the raw lines for the inside of a section. A string may hold several lines.
///
/// Reports a line that has a control character, starts another section or contains a literal secret. The
/// syntax is left to `haproxy -c`.
std::vector<SpannedString> build_raw_lines(model::ProxyView proxy,
                                           model::ListView<model::Typed<std::string>> source,
                                           DiagnosticSink& sink);

/// Reads and checks the `haproxy` block of a proxy.
RawLines build_raw_block(model::ProxyView proxy, DiagnosticSink& sink);

/// Reports a request header whose literal `value` is a credential.
void check_header_secret(model::ProxyView proxy, const std::string& name, model::Typed<std::string> value,
                         DiagnosticSink& sink);

/// Adds raw lines. Only the first line of a section is not indented.
void add_raw_lines(artifact::Lines& lines, const std::vector<SpannedString>& raw);

}  // namespace herdc::haproxy
