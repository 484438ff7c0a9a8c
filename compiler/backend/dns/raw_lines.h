#pragma once

#include <string>
#include <vector>

#include "compiler/model/views.h"
#include "compiler/support/diagnostics/sink.h"

namespace herdc::dns {

struct RawLine {
  std::string text;
  Span span;
};

/// The contents of `bind { … }`, split into lines.
struct RawLines {
  std::vector<RawLine> options, statements, zone;
};

/// Returns the raw lines of `block`. Reports those that contain a control character or a secret, or that
/// include a file.
RawLines raw_lines(model::DnsView block, DiagnosticSink& sink);

/// Returns the keywords, names and numbers in a line of named.conf, in lowercase.
std::vector<std::string> config_words(std::string_view line);

}  // namespace herdc::dns
