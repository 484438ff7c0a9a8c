#pragma once

#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// Makes of a value what a field or a param asks for. In go the value and a type of the schema; out comes a
/// value of that type, or nothing after one diagnostic.
class Conversion {
 public:
  /// The value is for `what`: a field, a param or a key. It is taken to be written at `place`, where the
  /// reader looks for it; its parts keep their own places.
  Conversion(Evaluator& evaluator, std::string_view what, Span place, const Frame& frame)
      : evaluator_(evaluator), what_(what), place_(place), frame_(frame) {}

  EvalResult convert(const Value& value, const schema::Type& type);
  /// The same for what is a part of a value: it is no step of its own.
  EvalResult convert_scalar(const Value& value, schema::Scalar scalar);
  diagnostics::Diagnostic& report_wrong_type(const Value& value, std::string_view wanted);

 private:
  /// For another part of the value.
  Conversion at(std::string_view what, Span place) const { return {evaluator_, what, place, frame_}; }
  template <class... Args>
  diagnostics::Diagnostic& report(const diagnostics::Definition<Args...>& definition, Span span,
                                  const std::type_identity_t<Args>&... args) {
    return evaluator_.report(frame_, definition, span, args...);
  }
  std::string describe(const Value& value) const { return evaluator_.describe(value); }

  // convert.cpp
  EvalResult convert_list(const Value& value, const schema::Type& type);
  EvalResult convert_map(const Value& value, const schema::Type& type);
  EvalResult convert_choice(const Value& value, const schema::Type& type);
  EvalResult wrong_type(const Value& value, std::string_view wanted);

  // convert_scalars.cpp
  EvalResult convert_env_value(const Value& value);
  EvalResult convert_any_scalar(const Value& value);
  EvalResult convert_text(const std::string& text, schema::Scalar scalar);
  EvalResult convert_files(const std::string& path, schema::Scalar scalar);
  EvalResult in_range(const Value& value, schema::Scalar scalar);
  EvalResult wrong_text(const std::string& text, schema::Scalar scalar);
  void wrong_scalar(const Value& value, schema::Scalar scalar);

  // convert_records.cpp
  EvalResult convert_record(const Value& value, const schema::Type& type);
  EvalResult record_of_map(const model::Map& map, schema::BlockType shape);

  // convert_references.cpp
  EvalResult convert_reference(const Value& value, const schema::Type& type);
  bool names_declaration(const std::string& text);
  std::string reference_hint(const std::string& text, const schema::Type& type);

  // convert_hosts.cpp
  EvalResult convert_hosts(const Value& value);
  bool collect_hosts(const Value& value, std::vector<HostId>& found);

  // convert_open.cpp
  EvalResult convert_endpoint(const Value& value);
  bool names_port(const std::string& text);
  bool is_open_value(const Value& value);

  Evaluator& evaluator_;
  std::string_view what_;
  Span place_;
  const Frame& frame_;
};

/// Whether a map whose keys are of this type may have this one, which stands at `place`. If not, that is
/// reported.
bool key_fits(Evaluator& evaluator, const std::string& key, schema::Scalar scalar, Span place,
              const Frame& frame);

}  // namespace herdc::sema
