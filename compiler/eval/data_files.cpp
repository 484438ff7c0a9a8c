#include <algorithm>

#include "compiler/base/utf8.h"
#include "compiler/eval/data_values.h"
#include "compiler/eval/input_files.h"
#include "compiler/load/file_trees.h"

/// What a YAML or JSON file beside the source holds: made once, however often it is named.
namespace herdc::sema {
namespace {

constexpr std::size_t max_data_bytes = 4u << 20;

constexpr std::string_view written_as(DataFormat format) {
  return format == DataFormat::yaml ? "YAML" : "JSON";
}

void report_mistake(const data::ParseError& mistake, FileId file, const std::string& path, DataFormat format,
                    DiagnosticSink& sink) {
  const Span place{file, mistake.range.begin, mistake.range.end};
  switch (mistake.kind) {
    case data::ParseError::Kind::malformed:
      sink.report(catalog::bad_data_file, place, path, written_as(format), mistake.what)
          .with_hint(mistake.hint);
      return;
    case data::ParseError::Kind::duplicate_key:
      sink.report(catalog::duplicate_data_key, place, mistake.what, path)
          .with_note({file, mistake.other.begin, mistake.other.end}, "the first one")
          .with_hint("readers keep one of them and drop the other: leave one out");
      return;
    case data::ParseError::Kind::ambiguous:
      sink.report(catalog::ambiguous_scalar, place, mistake.what)
          .with_hint(mistake.hint)
          .with_fix(diagnostics::replacement_fix(place, mistake.right));
  }
}

data::Document parse(std::string_view text, DataFormat format) {
  if (const auto bad = utf8::first_invalid(text)) {
    const auto at = static_cast<std::uint32_t>(*bad);
    return {{},
            {{data::ParseError::Kind::malformed, {at, at + 1}, "it is not UTF-8 here", "save it as UTF-8"}}};
  }
  return format == DataFormat::yaml ? data::parse_yaml(text) : data::parse_json(text);
}

}  // namespace

Result<EvalResult> InputFiles::data(const std::string& path, DataFormat format, Span place,
                                    const Module* home) {
  const auto file = find_one(path, place, home);
  if (!file) return file.failure();
  const auto& source = all_[*file];
  if (source.bytes.size() > max_data_bytes) return Failure{"a data file is 4 MiB large at most"};
  const auto [known, fresh] = data_.try_emplace({*file, format});
  if (fresh) known->second = read_data(source, format);
  return known->second;
}

bool InputFiles::is_data(Span place) const {
  return place.known() && data_sources_.contains(place.file);
}

/// Every mistake of the file is reported, and then it is silent.
EvalResult InputFiles::read_data(const model::InputFile& file, DataFormat format) {
  data_sources_.insert(file.source);
  const auto document = parse(file.bytes, format);
  for (const auto& mistake : document.mistakes)
    report_mistake(mistake, file.source, file.path, format, sink_);
  if (!document.mistakes.empty()) return std::nullopt;
  if (!budget_.spend_bytes(weight(document.root), {file.source, 0, 0})) return std::nullopt;
  return to_value(document.root, file.source, [&](Span place, const std::string& digits) {
    sink_.report(catalog::data_number, place, digits)
        .with_hint("whole numbers have 64 bits, others six digits behind the point; write no exponent");
  });
}

}  // namespace herdc::sema
