#include "compiler/backend/dns/raw_lines.h"

#include <algorithm>

#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/mentions.h"
#include "compiler/support/base/text.h"

namespace herdc::dns {
namespace {

enum class Syntax { config, zone };

bool is_control_character(char c) {
  return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
}

void check_line(model::DnsView block, const RawLine& line, Syntax syntax, DiagnosticSink& sink) {
  const auto has_keyword = [&](std::string_view keyword) {
    return syntax == Syntax::config && std::ranges::count(config_words(line.text), keyword) > 0;
  };
  if (std::ranges::any_of(line.text, is_control_character)) {
    sink.report(catalog::invalid_bind_line, line.span, "contains a control character").with_hint("remove it");
  } else if (has_keyword("include") || to_lower(line.text).find("$include") != std::string::npos) {
    sink.report(catalog::invalid_bind_line, line.span, "includes a file, which the servers do not receive")
        .with_hint("write the contents of the file as raw lines");
  } else if (const auto name =
                 has_keyword("secret") ? "secret" : dockerfile::find_secret("", line.text, "bind")) {
    const auto mark = sink.mark();
    sink.report(catalog::literal_secret, line.span, *name)
        .about(block->span)
        .with_hint("remove it, and restrict clients by address instead of with a key");
    model::attach_owner(block, mark, sink);
  }
}

std::vector<RawLine> split_and_check(model::DnsView block, model::ListView<model::Typed<std::string>> source,
                                     Syntax syntax, DiagnosticSink& sink) {
  std::vector<RawLine> lines;
  for (const auto item : source) {
    for (auto& text : split(*item, "\n")) {
      if (!trim(text).empty()) {
        check_line(block, lines.emplace_back(RawLine{std::move(text), item.span()}), syntax, sink);
      }
    }
  }
  return lines;
}

}  // namespace

std::vector<std::string> config_words(std::string_view line) {
  std::vector<std::string> words;
  for (const auto word : topology::words_in(line)) words.push_back(to_lower(word));
  return words;
}

RawLines raw_lines(model::DnsView block, DiagnosticSink& sink) {
  const auto source = block.bind();
  return {split_and_check(block, source.options(), Syntax::config, sink),
          split_and_check(block, source.statements(), Syntax::config, sink),
          split_and_check(block, source.zone(), Syntax::zone, sink)};
}

}  // namespace herdc::dns
