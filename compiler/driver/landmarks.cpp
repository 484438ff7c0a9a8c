#include "compiler/driver/landmarks.h"

#include <fmt/format.h>

#include "compiler/base/text.h"

namespace herdc::driver {
namespace {

std::string name_of(const ast::Key& key) {
  if (const auto* name = std::get_if<ast::Name>(&key.value)) return name->text;
  const auto* text = std::get<ast::Text>(key.value).constant();
  return text == nullptr ? "…" : *text;
}

std::string path_of(const ast::Path& path) {
  auto text = path.first.text;
  for (const auto& step : path.steps)
    if (const auto* name = std::get_if<ast::Name>(&step.value)) text += "." + name->text;
  return text;
}

class Walk {
 public:
  explicit Walk(Span place) : place_(place) {}

  std::string in(const std::vector<ast::Item>& items, const std::string& around) {
    for (const auto& item : items)
      if (is_inside(place_, item.span))
        return std::visit([&](const auto& node) { return visit(node, around); }, item.node);
    return around;
  }

 private:
  std::string visit(const ast::Binding& binding, const std::string& around) const {
    return fmt::format("{} `{}`{}", binding.output ? "output" : "let", binding.name.text, of(around));
  }
  std::string visit(const ast::Param& param, const std::string& around) const {
    return fmt::format("param `{}`{}", param.name.text, of(around));
  }
  std::string visit(const ast::Field&, const std::string& around) const { return around; }
  std::string visit(const ast::Component& component, const std::string&) {
    return in(component.body.items, fmt::format("component `{}`", component.name.text));
  }
  std::string visit(const ast::Change& change, const std::string& around) {
    const auto what = change.every    ? "every " + change.every->text
                      : change.target ? path_of(*change.target)
                                      : "";
    return in(change.body.items, fmt::format("change of `{}`{}", what, of(around)));
  }
  /// A block with a name is a declaration; one without is a field of what it stands in.
  std::string visit(const ast::Block& block, const std::string& around) {
    if (!block.label) return in(block.body.items, around);
    const auto name = fmt::format("{} `{}`", block.kind.text, name_of(*block.label));
    return in(block.body.items, name + (around.starts_with("component") ? of(around) : ""));
  }
  template <class T>
  std::string visit(const T&, const std::string& around) const {
    return around;
  }

  static std::string of(const std::string& around) { return around.empty() ? "" : " of " + around; }

  Span place_;
};

}  // namespace

std::string landmark(const sema::Program& program, const SourceMap& sources, Span place) {
  const auto& path = sources[place.file].path;
  if (path.starts_with("std:defaults/")) return "default";
  const auto look = [&](const ast::File& file) { return Walk(place).in(file.items, ""); };
  for (const auto& file : program.files)
    if (file.id == place.file) return look(file);
  for (const auto& [module, files] : program.standard)
    for (const auto& file : files)
      if (file.id == place.file) return look(file);
  return path.starts_with(standard_prefix) ? "file of the standard library" : "file of the project";
}

}  // namespace herdc::driver
