#include "compiler/frontend/lower/inline_bases.h"

#include <algorithm>
#include <map>
#include <utility>

#include "compiler/formats/dockerfile/image_name.h"

namespace herdc::sema {
namespace {

using model::DeclId;
using model::Value;

class InlineBases {
 public:
  explicit InlineBases(model::Model& model) : model_(model) {}

  void run() && {
    for (DeclId user{0}; user.index < model_.declarations.size(); ++user.index) {
      auto& fields = model_.declarations[user].fields;
      for (const auto& entry : fields) replace(fields.at(entry.field), entry.field, user);
    }
    if (bases_.empty()) return;
    for (auto& base : bases_) model_.declarations.push(std::move(base));
    model::sort_edges(model_);
  }

 private:
  /// Replaces the references in `value`, which `field` of `user` holds. Returns whether there were any.
  bool replace(Value& value, schema::FieldId field, DeclId user) {
    const auto& type = schema::info(field).type;
    if (const auto* text = value.get<std::string>(); text != nullptr && schema::accepts_base(type)) {
      value = Value{use(*text, value.span, field, user), value.span};
      return true;
    }
    const auto* record = value.get<model::Record>();
    const auto takes_image = [](const auto& row) {
      return schema::accepts_base(schema::info(row.first).type);
    };
    if (record == nullptr || std::ranges::none_of(record->fields, takes_image)) return false;
    auto copy = *record;
    bool changed = false;
    for (auto& [id, item] : copy.fields) changed |= replace(item, id, user);
    if (changed) value = model::make_shared_value(std::move(copy), value.span);
    return changed;
  }

  DeclId use(const std::string& text, Span span, schema::FieldId field, DeclId user) {
    const auto name = *dockerfile::parse_image_name(text);  // validated by the conversion to the field's type
    const auto first_id = model_.declarations.size();
    const auto [known, is_new] = positions_.emplace(name.text(), bases_.size());
    if (is_new) bases_.push_back(declaration_of(name, span));
    const DeclId base{static_cast<std::uint32_t>(first_id + known->second)};
    if (model_[user].in_use) {
      bases_[known->second].in_use = true;
      // The service that runs a virtual IP takes over the proxy's edge when it is generated.
      const auto kind = field == schema::field::vip::image ? model::EdgeKind::reads : model::EdgeKind::builds;
      const auto is_same = [&](const model::Edge& e) {
        return e.from == user && e.to == base && e.kind == kind;
      };
      if (model_.edges.empty() || !is_same(model_.edges.back())) {
        model_.edges.push_back({user, base, kind, span});
      }
    }
    return base;
  }

  static model::Declaration declaration_of(const dockerfile::ImageName& name, Span span) {
    model::Declaration base;
    base.kind = schema::BlockType::base;
    base.name = base.path = name.text();
    base.span = span;
    base.is_inline = true;
    base.in_use = false;
    base.fields.set({schema::field::base::repository, Value{name.repository, span}});
    if (!name.tag.empty()) base.fields.set({schema::field::base::tag, Value{name.tag, span}});
    return base;
  }

  model::Model& model_;
  std::vector<model::Declaration> bases_;
  std::map<std::string, std::size_t> positions_;  ///< in `bases_`, by reference
};

}  // namespace

void declare_inline_bases(model::Model& model) {
  InlineBases(model).run();
}

}  // namespace herdc::sema
