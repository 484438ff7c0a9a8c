#include "compiler/frontend/eval/input_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/dockerfile/git_ignore.h"
#include "compiler/frontend/load/paths.h"
#include "compiler/support/base/data.h"
#include "compiler/support/base/git_text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::sema {

namespace {

std::string prefix_of(bool standard) {
  return standard ? std::string(standard_prefix) : "";
}

/// Returns the path of the source file that contains `span`, relative to the project or the standard library.
std::string source_path(const SourceMap& sources, Span span, bool standard) {
  const auto& path = sources[span.file].path;
  return standard && path.starts_with(standard_prefix) ? path.substr(standard_prefix.size()) : path;
}

std::string package_root(const Module* module) {
  return module == nullptr ? "" : module->root;
}

/// A converter from parsed data to values, which reports numbers that cannot be represented.
class DataConverter {
 public:
  DataConverter(FileId file, DataFormat format, DiagnosticSink& sink)
      : file_(file), format_(format), sink_(sink) {}

  Value convert(const data::Node& node) {
    return std::visit([&](const auto& data) { return make(data, span_of(node.range)); }, node.data);
  }
  bool failed() const { return failed_; }

 private:
  Span span_of(data::Range range) const { return {file_, range.begin, range.end}; }

  Value make(std::monostate, Span span) { return {{}, span}; }
  Value make(bool truth, Span span) { return {truth, span}; }
  Value make(const std::string& text, Span span) { return {text, span}; }

  Value make(const data::Node::Number& number, Span span) {
    const bool whole = number.digits.find_first_not_of("-0123456789") == std::string::npos;
    if (whole) {
      if (const auto integer = parse_integer(number.digits)) return {*integer, span};
    }
    if (const auto decimal = Decimal::parse_scientific(number.digits); decimal && !whole) {
      return {*decimal, span};
    }
    failed_ = true;
    sink_.report(catalog::data_number, span, number.digits)
        .with_hint(
            "integers have 64 bits, and other numbers have at most 12 digits before the point and six after "
            "it");
    return {{}, span};
  }

  Value make(const data::Node::List& list, Span span) {
    model::List items;
    for (const auto& item : list) items.push_back(convert(item));
    return model::make_shared_value(std::move(items), span);
  }

  Value make(const data::Node::Map& map, Span span) {
    model::Map entries;
    for (const auto& entry : map) {
      auto value = convert(entry.value);
      value.key = span_of(entry.key_range);
      value.is_csv_cell = format_ == DataFormat::csv;
      value.position = static_cast<std::uint32_t>(entries.size());
      entries.emplace(entry.key, std::move(value));
    }
    return model::make_shared_value(std::move(entries), span);
  }

  FileId file_;
  DataFormat format_;
  DiagnosticSink& sink_;
  bool failed_ = false;
};

/// Returns how many bytes `node` counts towards the `bytes` limit.
std::size_t data_size(const data::Node& node) {
  std::size_t total = value_cost;
  if (const auto* text = std::get_if<std::string>(&node.data)) total += text->size();
  if (const auto* list = std::get_if<data::Node::List>(&node.data)) {
    for (const auto& item : *list) total += data_size(item);
  }
  if (const auto* map = std::get_if<data::Node::Map>(&node.data)) {
    for (const auto& entry : *map) total += data_size(entry.value) + entry.key.size();
  }
  return total;
}

constexpr std::size_t max_data_bytes = 4u << 20;

constexpr std::string_view format_name(DataFormat format) {
  return format == DataFormat::yaml ? "YAML" : format == DataFormat::csv ? "CSV" : "JSON";
}

void report_parse_error(const data::ParseError& error, FileId file, const std::string& path,
                        DataFormat format, DiagnosticSink& sink) {
  const Span span{file, error.range.begin, error.range.end};
  switch (error.kind) {
    case data::ParseError::Kind::malformed:
      sink.report(catalog::bad_data_file, span, path, format_name(format), error.what).with_hint(error.hint);
      return;
    case data::ParseError::Kind::duplicate_key:
      sink.report(catalog::duplicate_data_key, span, error.what, path)
          .with_note({file, error.other.begin, error.other.end}, "first defined here")
          .with_hint("remove one of them; parsers disagree about which one takes precedence");
      return;
    case data::ParseError::Kind::ambiguous:
      sink.report(catalog::ambiguous_scalar, span, error.what)
          .with_hint(error.hint)
          .with_fix(diagnostics::replacement_fix(span, error.right));
  }
}

data::Document parse_document(std::string_view text, DataFormat format) {
  if (const auto bad = utf8::first_invalid(text)) {
    const auto at = static_cast<std::uint32_t>(*bad);
    return {{},
            {{data::ParseError::Kind::malformed, {at, at + 1}, "invalid UTF-8", "save the file as UTF-8"}}};
  }
  if (format == DataFormat::csv) return data::parse_csv(text);
  return format == DataFormat::yaml ? data::parse_yaml(text) : data::parse_json(text);
}

}  // namespace

InputFiles::Location InputFiles::locate(const std::string& path, Span span, const Module* module) const {
  const bool standard = module != nullptr && module->is_standard();
  return {standard ? standard_ : project_, standard,
          resolve_relative_path(source_path(sources_, span, standard), path)};
}

Result<model::Files> InputFiles::read_path(const std::string& path, Span span, const Module* module) {
  const auto target = locate(path, span, module);
  if (auto problem = check_inside(target.files, target.path, package_root(module))) return *problem;
  if (target.files.status(*target.path).kind == FileKind::directory) {
    return read_all(target, list_directory(target.files, *target.path));
  }
  DirectoryListing listing;
  if (auto problem = collect_files(target.files, *target.path, listing.files)) return Failure{*problem};
  return read_all(target, listing);
}

Result<model::Files> InputFiles::read_dockerfile(const std::string& path, Span span, const Module* module) {
  const auto target = locate(path, span, module);
  if (auto problem = check_inside(target.files, target.path, package_root(module))) return *problem;
  if (target.files.status(*target.path).kind == FileKind::directory) {
    return Failure{"expected a Dockerfile, found a directory"};
  }
  if (target.standard) return read_all(target, list_directory(target.files, parent_of(*target.path)));
  const auto file = read_single(path, span, module);
  if (!file) return file.failure();
  return model::Files{*target.path, {*file}};
}

Result<model::Files> InputFiles::find_directory(const std::string& path, Span span,
                                                const Module* module) const {
  const auto target = locate(path, span, module);
  if (auto problem = check_inside(target.files, target.path, package_root(module))) return *problem;
  const auto kind = target.files.status(*target.path).kind;
  if (kind == FileKind::directory) return model::Files{prefix_of(target.standard) + *target.path, {}};
  return Failure{kind == FileKind::missing ? fmt::format("`{}` does not exist", *target.path)
                                           : "it is not a directory"};
}

Result<model::InputFileId> InputFiles::read_single(const std::string& path, Span span, const Module* module) {
  const auto target = locate(path, span, module);
  if (auto problem = check_inside(target.files, target.path, package_root(module))) return *problem;
  if (target.files.status(*target.path).kind == FileKind::directory) return Failure{"it is a directory"};
  std::vector<std::string> found;
  if (auto problem = collect_files(target.files, *target.path, found)) return Failure{*problem};
  if (!committed_.contains(*target.path)) {  // a loop may read the same file many times
    if (auto problem = check_committed(target.files, *target.path, package_root(module))) return *problem;
  }
  committed_.insert(*target.path);
  return read(target, *target.path);
}

Suggestion InputFiles::suggest_path(const std::string& path, Span span, const Module* module) const {
  const auto target = locate(path, span, module);
  return target.path ? suggest_file(target.files, *target.path) : Suggestion("");
}

Result<model::Files> InputFiles::read_all(const Location& location, const Result<DirectoryListing>& listing) {
  if (!listing) return listing.failure();
  model::Files result{prefix_of(location.standard) + *location.path, {}};
  result.git_ignored = dockerfile::git_ignored_files(location.files, listing->files);
  for (const auto& path : listing->files) {
    const auto id = read(location, path);
    if (!id) return id.failure();
    result.files.push_back(*id);
  }
  // git cannot store an empty directory, so an empty file replaces the metadata that kept it.
  for (const auto& directory : listing->placeholders) {
    result.files.push_back(add(prefix_of(location.standard) + directory + "/.gitkeep", "", false));
  }
  if (result.files.empty()) return Failure{"the directory is empty, or all of its files are ignored"};
  return result;
}

Result<model::InputFileId> InputFiles::read(const Location& location, const std::string& path) {
  const auto name = prefix_of(location.standard) + path;
  if (const auto known = by_path_.find(name); known != by_path_.end()) return known->second;
  auto bytes = location.files.read(path, max_input_bytes);
  if (!bytes) return bytes.failure();
  return add(name, normalize_line_endings(std::move(*bytes)), location.files.status(path).executable);
}

model::InputFileId InputFiles::add(const std::string& name, std::string bytes, bool executable) {
  if (const auto known = by_path_.find(name); known != by_path_.end()) return known->second;
  const auto source = sources_.add(name, bytes);
  const auto id = all_.push({name, std::move(bytes), executable, source});
  by_path_[name] = id;
  return id;
}

Result<EvalResult> InputFiles::read_data(const std::string& path, DataFormat format, Span span,
                                         const Module* module) {
  const auto file = read_single(path, span, module);
  if (!file) return file.failure();
  const auto& source = all_[*file];
  if (source.bytes.size() > max_data_bytes) return Failure{"a data file must not be larger than 4 MiB"};
  const auto [known, is_new] = data_.try_emplace({*file, format});
  if (is_new) known->second = parse_data(source, format);
  return known->second;
}

EvalResult InputFiles::parse_data(const model::InputFile& file, DataFormat format) {
  data_sources_.insert(file.source);
  const auto document = parse_document(file.bytes, format);
  for (const auto& error : document.errors) report_parse_error(error, file.source, file.path, format, sink_);
  if (!document.errors.empty()) return std::nullopt;
  if (!budget_.spend_bytes(data_size(document.root), {file.source, 0, 0})) return std::nullopt;
  DataConverter converter(file.source, format, sink_);
  auto value = converter.convert(document.root);
  return converter.failed() ? std::nullopt : EvalResult(std::move(value));
}

}  // namespace herdc::sema
