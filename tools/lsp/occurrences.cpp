// Finds the places where the name of a symbol is written.

#include <algorithm>

#include "compiler/frontend/resolve/components.h"
#include "compiler/frontend/resolve/sub_blocks.h"
#include "tools/lsp/index.h"

namespace herdc::lsp {

class OccurrenceFinder {
 public:
  OccurrenceFinder(const Index& index, const std::function<bool(Span)>& wanted)
      : index_(index), wanted_(wanted) {}

  std::vector<Occurrence> find() && {
    for (const auto& [span, declared] : index_.declared_) {
      add(span, span);
      if (declared.entry != nullptr && declared.entry->param != nullptr) {
        add_type(declared.entry->param->type, *declared.module);
      }
    }
    for (const auto& site : index_.sites_) add_expression(site);
    for (const auto* module : index_.modules()) {
      for (const auto& block : module->block_decls) add_block(block);
    }
    const auto& project = *index_.symbols().project;
    for (const auto& test : project.tests) {
      for (const auto& param : test.params) add_name(param.name, project);
    }
    add_dockerfiles();
    return std::move(found_);
  }

 private:
  void add(Span span, Span declared) {
    if (!span.known() || !wanted_(span)) return;
    if (auto symbol = index_.declared_at(declared); !symbol.name.empty()) {
      found_.push_back({span, std::move(symbol)});
    }
  }

  /// Adds a name that is declared at the top level of `module`.
  void add_name(const ast::Name& name, const sema::Module& module) {
    if (const auto entry = module.names.find(name.text); entry != module.names.end()) {
      add(name.span, entry->second.span);
    }
  }

  void add_reference(const ast::Expr& expr, const sema::Scope& scope) {
    if (const auto* name = std::get_if<ast::NameRef>(&expr.node); name != nullptr && wanted_(expr.span)) {
      add(expr.span, sema::find_visible(name->name, scope).value_or(Span{}));
    }
  }

  void add_expression(const Site& site) {
    add_reference(*site.expr, site.scope);
    if (const auto* chain = std::get_if<ast::Chain>(&site.expr->node);
        chain != nullptr && chain->links.size() == 1) {
      if (sema::is_environment_name(*chain->first)) add_environments(chain->links.front().operand);
      if (sema::is_environment_name(chain->links.front().operand)) add_environments(*chain->first);
    }
    const auto* access = std::get_if<ast::Access>(&site.expr->node);
    if (access == nullptr) return;
    add_reference(*access->object, site.scope);
    for (std::size_t step = 0; step < access->steps.size(); ++step) {
      if (const auto* name = std::get_if<ast::Name>(&access->steps[step].value);
          name != nullptr && wanted_(name->span)) {
        for (auto& member : index_.members(site, step)) {
          if (member.name == name->text) found_.push_back({name->span, std::move(member)});
        }
      }
    }
  }

  /// Adds a string, or each string of a list, that names an environment.
  void add_environments(const ast::Expr& expr) {
    if (const auto* list = std::get_if<ast::List>(&expr.node)) {
      for (const auto& item : list->items) add_environments(item);
    }
    if (const auto* text = std::get_if<ast::String>(&expr.node);
        text != nullptr && text->constant() != nullptr) {
      for (const auto* environment : index_.symbols().project->environments) {
        if (environment->name.text == *text->constant()) {
          add({expr.span.file, expr.span.begin + 1, expr.span.end - 1}, environment->name.span);
        }
      }
    }
  }

  void add_component(const ast::Path& path, const sema::Module& module) {
    if (!path.steps.empty()) add_name(path.first, module);  // the alias of a package
    const auto* last = path.steps.empty() ? &path.first : std::get_if<ast::Name>(&path.steps.back().value);
    if (last == nullptr || !wanted_(last->span)) return;
    DiagnosticSink ignored;
    if (const auto* component = sema::find_component(index_.symbols(), module, path, ignored)) {
      add(last->span, component->name.span);
    }
  }

  void add_type(const ast::Type& type, const sema::Module& module) {
    if (type.name && (!type.name->steps.empty() || !schema::find_type(type.name->first.text))) {
      add_component(*type.name, module);
    }
    for (const auto& argument : type.arguments) add_type(argument, module);
  }

  /// Adds a key that sets or removes a param.
  void add_param(const ast::Name& name, const sema::BlockDecl& block) {
    if (block.role == sema::BlockDecl::Role::environment) return add_name(name, *block.module);
    if (const auto* param = sema::find_below(block, name.text, sema::NameEntry::Kind::param)) {
      add(name.span, param->span);
    }
  }

  void add_block(const sema::BlockDecl& block) {
    if (block.from != nullptr) add_component(*block.from, *block.module);
    for (const auto& step : block.target.path) add(step.span, step.declared);
    for (const auto& removal : block.removals) {
      for (const auto& step : removal.target.path) add(step.span, step.declared);
      if (!removal.target.field.empty()) add_param(removal.written->target.first, block);
    }
    for (const auto& item : block.body->items) {
      if (const auto* part = std::get_if<ast::Block>(&item.node);
          part != nullptr && sema::may_be_param(*part, block)) {
        add_param(part->kind, block);
      }
      const auto* field = std::get_if<ast::Field>(&item.node);
      const auto* key = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
      if (key != nullptr) add_param(*key, block);
      if (key != nullptr && block.kind == schema::BlockType::test && key->text == "environment") {
        add_environments(field->value);
      }
    }
  }

  /// Adds the images and bases that Dockerfiles name in `FROM` and `COPY --from`.
  void add_dockerfiles() {
    const auto& model = index_.compilation().lowered.project_model();
    for (const auto& edge : model.edges) {
      if (!edge.span.known() ||
          std::ranges::count(model.files, edge.span.file, &model::InputFile::source) == 0) {
        continue;
      }
      const auto declared = model[edge.to].span.without_provenance();
      const auto name = index_.sources().text(declared), written = index_.sources().text(edge.span);
      if (written == name || written.ends_with("." + std::string(name)) ||
          written.ends_with("=" + std::string(name))) {
        add({edge.span.file, edge.span.end - static_cast<std::uint32_t>(name.size()), edge.span.end},
            declared);
      }
    }
  }

  const Index& index_;
  const std::function<bool(Span)>& wanted_;
  std::vector<Occurrence> found_;
};

std::vector<Occurrence> Index::occurrences(const std::function<bool(Span)>& wanted) const {
  return OccurrenceFinder(*this, wanted).find();
}

}  // namespace herdc::lsp
