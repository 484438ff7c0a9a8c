// Reads JSON from standard input and prints it with the compiler's YAML printer. See yaml_printer.py.

#include <iostream>
#include <iterator>

#include "compiler/formats/artifact/document.h"
#include "compiler/support/base/json.h"

namespace {

using herdc::artifact::Document;

Document convert(const herdc::json::Value& value) {
  if (const auto* text = value.text()) return Document::string(*text, {});
  if (const auto* number = value.integer()) return Document::integer(*number, {});
  if (const auto* flag = std::get_if<bool>(&value.data)) return Document::boolean(*flag, {});
  if (const auto* items = value.array()) {
    auto array = Document::array({});
    for (const auto& item : *items) array.add(convert(item));
    return array;
  }
  if (value.object() == nullptr) return Document::null({});
  auto object = Document::object({});
  for (const auto& [name, member] : *value.object()) object.put(name, convert(member));
  return object;
}

}  // namespace

int main() {
  const auto value = herdc::json::parse(std::string(std::istreambuf_iterator<char>(std::cin), {}));
  if (!value.ok()) return 1;
  std::cout << print_yaml(convert(value.value())).finish("", "", false).bytes;
}
