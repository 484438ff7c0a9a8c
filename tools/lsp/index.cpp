#include "tools/lsp/index.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/instantiate.h"
#include "compiler/frontend/resolve/components.h"
#include "compiler/model/validation/declared_names.h"
#include "compiler/support/base/text.h"
#include "tools/reference/library_reference.h"

namespace herdc::lsp {
namespace {

using model::DeclId;
using sema::BlockDecl;
using sema::NameEntry;

std::vector<const ast::Binding*> outputs_of(const BlockDecl& block) {
  std::vector<const ast::Binding*> outputs;
  for (const auto& item : block.body->items) {
    if (const auto* binding = std::get_if<ast::Binding>(&item.node); binding != nullptr && binding->output) {
      outputs.push_back(binding);
    }
  }
  return outputs;
}

const std::string& root_name(const ast::Access& access) {
  static const std::string none;
  const auto* root = std::get_if<ast::NameRef>(&access.object->node);
  return root != nullptr ? root->name : none;
}

void add_computed(const std::vector<std::string>& names, std::vector<Symbol>& found) {
  for (const auto& name : names) found.push_back({name, Symbol::Kind::field});
}

/// Collects the values of one expression.
class Sampler {
 public:
  Sampler(sema::Evaluator& ev, const Site& site, std::size_t steps) : ev_(ev), site_(site), steps_(steps) {
    // A loop with two variables is in the list twice.
    for (const auto* local = site.scope.locals; local != nullptr; local = local->outer) {
      if (local->name == &local->loop->first) loops_.insert(loops_.begin(), local->loop);
    }
  }

  void add_instance(DeclId id) {
    const sema::Frame frame{site_.scope.module, site_.scope.block_decl, id};
    const auto label = id.valid() ? ev_.instance(id).path : "";
    sema::Dependencies dependencies;
    const sema::ScopedContext context(ev_, sema::root_context(ev_, id, dependencies));
    // Evaluate without a host first. If the value turns out to depend on one, start again for each host.
    const auto earlier_samples = samples.size();
    add_iterations(frame, 0, label);
    if (!dependencies.varies) return;
    samples.resize(earlier_samples);
    for (const auto host : sema::hosts_of(ev_, ev_.context().host_domain)) {
      ev_.context().host = host;
      if (!is_full()) add_iterations(frame, 0, fmt::format("{} on {}", label, ev_.hosts()[host].name));
    }
  }

  std::vector<Sample> samples;

 private:
  bool is_full() const {
    return samples.size() >= Index::max_samples || attempts_ >= 10 * Index::max_samples;
  }

  void add_iterations(const sema::Frame& frame, std::size_t depth, const std::string& label) {
    ++attempts_;
    if (depth == loops_.size()) {
      const auto* access = std::get_if<ast::Access>(&site_.expr->node);
      const auto value = access != nullptr ? sema::evaluate_access(ev_, *access, frame, steps_)
                                           : sema::evaluate(ev_, *site_.expr, frame);
      if (value) samples.push_back({label, *value});
      return;
    }
    const auto& loop = *loops_[depth];
    const auto source = sema::evaluate(ev_, loop.source, frame);
    const auto iterations = source ? sema::iterate(ev_, loop, *source, frame) : std::nullopt;
    if (!iterations) return;
    for (const auto& [first, second] : *iterations) {
      if (is_full()) return;
      add_iterations(sema::LoopScope(loop, first, second, frame).frame(), depth + 1,
                     fmt::format("{}{}{} = {}", label, label.empty() ? "" : ", ", loop.first.text,
                                 sema::format_value(ev_, first)));
    }
  }

  sema::Evaluator& ev_;
  const Site& site_;
  std::size_t steps_, attempts_ = 0;
  std::vector<const ast::ForClause*> loops_;  ///< outermost first
};

}  // namespace

Symbol symbol_of(const schema::Field& field) {
  const auto suffix = field.is(schema::required) ? " (required)"
                      : field.fallback.empty()   ? ""
                                                 : fmt::format(" = {}", field.fallback);
  return {std::string(field.name), Symbol::Kind::field, field.type.to_text() + suffix,
          std::string(field.doc)};
}

Index::Index(const pipeline::Compilation& compilation) : compilation_(compilation) {
  add_module(*symbols().project);
  for (const auto* libraries : {&symbols().packages, &symbols().standard}) {
    for (const auto& [name, module] : *libraries) add_module(*module);
  }
  DiagnosticSink ignored;
  sema::resolve(symbols(), ignored, [&](const ast::Expr& expr, const sema::Scope& scope) {
    sites_.push_back({&expr, {scope.module, scope.block_decl, keep(scope.locals)}});
  });
}

void Index::add_module(const sema::Module& module) {
  modules_.push_back(&module);
  const auto add_names = [&](const sema::Names& names) {
    for (const auto& [name, entry] : names) declared_[entry.span] = {name, &entry, &module};
  };
  add_names(module.names);
  for (const auto& block : module.block_decls) {
    add_names(block.names);
    add_loop(sema::loop_of(block));
    for (const auto* output : outputs_of(block)) {
      auto& declared = declared_[output->name.span] = {output->name.text};
      for (const auto* layer : sema::lower_layers(block)) {
        for (const auto* lower : outputs_of(*layer)) {
          if (lower->name.text == output->name.text && !declared.overrides.known()) {
            declared.overrides = lower->name.span;
          }
        }
      }
    }
  }
}

void Index::add_loop(const ast::ForClause* loop) {
  if (loop == nullptr) return;
  declared_[loop->first.span] = {loop->first.text};
  if (loop->second) declared_[loop->second->span] = {loop->second->text};
}

/// Copies a list of loop variables, which the resolver has on its stack.
const sema::Locals* Index::keep(const sema::Locals* locals) {
  if (locals == nullptr) return nullptr;
  add_loop(locals->loop);
  const auto* outer = keep(locals->outer);
  return &locals_.emplace_back(sema::Locals{locals->name, locals->loop, outer});
}

const Site* Index::site_at(Span point) const {
  const Site* found = nullptr;
  for (const auto& site : sites_) {
    if (touches(site.expr->span, point) &&
        (found == nullptr || is_inside(site.expr->span, found->expr->span))) {
      found = &site;
    }
  }
  return found;
}

const Site* Index::site_of(const ast::Expr& expr) const {
  const auto found = std::ranges::find(sites_, &expr, &Site::expr);
  return found == sites_.end() ? nullptr : &*found;
}

const BlockDecl* Index::block_at(Span point) const {
  const BlockDecl* found = nullptr;
  for (const auto* module : modules_) {
    for (const auto& block : module->block_decls) {
      if (const auto body = block.body->span; touches(body, point) && point.begin > body.begin &&
                                              (found == nullptr || is_inside(body, found->body->span))) {
        found = &block;
      }
    }
  }
  return found;
}

std::vector<DeclId> Index::instances_of(const BlockDecl* block) const {
  std::vector<DeclId> ids;
  const auto& instances = evaluator().instances();
  for (DeclId id{0}; block != nullptr && id.index < instances.size() && ids.size() < max_samples;
       ++id.index) {
    if (std::ranges::count(instances[id].layers, block, &sema::Layer::decl) > 0) ids.push_back(id);
  }
  if (!ids.empty()) return ids;
  const bool is_test = block != nullptr && block->kind == schema::BlockType::test && instances.size() > 0;
  return {is_test ? sema::instantiate_test(evaluator(), *block) : DeclId{}};
}

std::vector<Sample> Index::values(const Site& site, std::size_t steps) const {
  auto& ev = evaluator();
  const auto mark = ev.sink().mark();
  ev.features().model = &compilation_.lowered.project_model();
  Sampler sampler(ev, site, steps);
  for (const auto id : instances_of(site.scope.block_decl)) sampler.add_instance(id);
  ev.sink().take_since(mark);  // an expression in a branch that is not taken may fail
  return std::move(sampler.samples);
}

Symbol Index::declared_at(Span span) const {
  const auto found = declared_.find(span);
  if (found == declared_.end()) return {"", Symbol::Kind::value};
  const auto& [name, entry, module, overrides] = found->second;
  if (overrides.known()) return declared_at(overrides);
  Symbol symbol{std::string(name), Symbol::Kind::value, "", "", span};
  if (entry != nullptr && entry->param != nullptr) {
    const auto& param = *entry->param;
    symbol.kind = Symbol::Kind::param;
    symbol.detail =
        fmt::format("{}{}{}", sources().text(param.type.span), param.fallback ? " = " : " (required)",
                    param.fallback ? sources().text(param.fallback->span) : "");
  } else if (entry != nullptr && entry->block_decl != nullptr) {
    const auto& block = *entry->block_decl;
    symbol.kind = block.is_component() ? Symbol::Kind::component : Symbol::Kind::block;
    symbol.detail = block.is_component() ? fmt::format("{} component", schema::info(block.kind).name)
                                         : block.block->kind.text;
  } else if (entry != nullptr && entry->package != nullptr) {
    symbol.kind = Symbol::Kind::module;
  }
  symbol.doc = tools::comment_above(sources()[span.file].text, span.begin);
  return symbol;
}

void Index::add_members(schema::BlockType kind, const std::vector<const BlockDecl*>& layers,
                        std::vector<Symbol>& found) const {
  for (const auto* layer : layers) {
    for (const auto* output : outputs_of(*layer)) found.push_back(declared_at(output->name.span));
    for (const auto& [name, entry] : layer->names) found.push_back(declared_at(entry.span));
  }
  for (const auto field : schema::info(kind).fields) found.push_back(symbol_of(schema::info(field)));
  add_computed(sema::computed_attributes(kind), found);
}

void Index::add_members(const model::Value& object, std::vector<Symbol>& found) const {
  auto& ev = evaluator();
  if (const auto* id = object.get<DeclId>()) {
    std::vector<const BlockDecl*> layers;
    for (const auto& layer : ev.instance(*id).layers) layers.push_back(layer.decl);
    add_members(ev.instance(*id).kind(), layers, found);
  } else if (const auto* map = object.get<model::Map>()) {
    for (const auto& [key, value] : *map) {
      found.push_back(
          {key, Symbol::Kind::choice, sema::format_value(ev, value), "", value.key.without_provenance()});
    }
  } else if (const auto* record = object.get<model::Record>()) {
    for (const auto field : schema::info(record->shape).fields) {
      found.push_back(symbol_of(schema::info(field)));
    }
    if (record->shape == schema::BlockType::port) add_computed({"endpoint", "endpoints"}, found);
  } else if (object.get<model::HostId>() != nullptr) {
    add_computed(sema::host_attributes(), found);
  }
}

/// Returns the members of `std`, of its modules, of a package and of `environment`, which are not values.
std::optional<std::vector<Symbol>> Index::library_members(const Site& site, std::size_t step) const {
  const auto& access = std::get<ast::Access>(site.expr->node);
  const auto& root = root_name(access);
  std::vector<Symbol> found;
  const sema::Module* library = nullptr;
  if (const auto alias = site.scope.module->names.find(root);
      step == 0 && alias != site.scope.module->names.end()) {
    library = alias->second.package;
  }
  if (root == "std" && step == 1) {
    if (const auto* name = std::get_if<ast::Name>(&access.steps[0].value);
        name != nullptr && symbols().standard.contains(name->text)) {
      library = symbols().standard.at(name->text).get();
    }
  }
  if (library != nullptr) {
    for (const auto& [name, entry] : library->names) {
      if (entry.package == nullptr) found.push_back(declared_at(entry.span));
    }
  } else if (root == "std" && step == 0) {
    for (const auto& [name, files] : compilation_.program.standard) {
      const auto& text = sources()[files.front().id].text;
      found.push_back({name,
                       Symbol::Kind::module,
                       "",
                       tools::comment_above(text, text.find("\n\n") + 1),
                       {files.front().id, 0, 0}});
    }
  } else if (step == 0 && (root == "environment" || root == "host")) {
    add_computed(root == "host" ? sema::host_attributes() : std::vector<std::string>{"name"}, found);
  } else {
    return std::nullopt;
  }
  return found;
}

/// Adds the members that follow from the declaration of the first name of an access.
void Index::add_declared_members(const Site& site, std::vector<Symbol>& found) const {
  const auto& root = root_name(std::get<ast::Access>(site.expr->node));
  const auto declared = declared_.find(sema::find_visible(root, site.scope).value_or(Span{}));
  const auto* entry = declared == declared_.end() ? nullptr : declared->second.entry;
  const auto* block = root == "self" ? site.scope.block_decl : nullptr;
  if (entry != nullptr && entry->kind == NameEntry::Kind::declaration &&
      sema::loop_of(*entry->block_decl) == nullptr) {
    block = entry->block_decl;
  }
  if (entry != nullptr && entry->param != nullptr && entry->param->type.name) {
    const auto& type = *entry->param->type.name;
    if (const auto kind = schema::find_kind(type.first.text); kind && type.steps.empty()) {
      return add_members(*kind, {}, found);
    }
    DiagnosticSink ignored;
    block = sema::find_component(symbols(), *declared->second.module, type, ignored);
  }
  if (block == nullptr) return;
  auto layers = sema::lower_layers(*block);
  layers.push_back(block);
  add_members(block->kind, layers, found);
}

std::vector<Symbol> Index::members(const Site& site, std::size_t step) const {
  if (auto members = library_members(site, step)) return std::move(*members);
  const auto& access = std::get<ast::Access>(site.expr->node);
  auto objects = values(site, step);
  // A field that varies by host cannot be read as a whole from another block, but its entries can.
  if (const auto* name =
          objects.empty() && step > 0 ? std::get_if<ast::Name>(&access.steps[step - 1].value) : nullptr) {
    auto& ev = evaluator();
    const auto mark = ev.sink().mark();
    for (const auto& owner : values(site, step - 1)) {
      if (const auto* id = owner.value.get<DeclId>()) {
        if (const auto field = schema::find_field(ev.instance(*id).kind(), name->text)) {
          if (const auto value = sema::evaluate_field_on_all_hosts(ev, *id, *field)) {
            objects.push_back({"", *value});
          }
        }
      }
    }
    ev.sink().take_since(mark);
  }
  std::vector<Symbol> found;
  for (const auto& object : objects) add_members(object.value, found);
  // Without a value, as in a disabled block or an unused component, the declaration still tells the members.
  if (objects.empty() && step == 0) add_declared_members(site, found);
  const bool is_self = step == 0 && root_name(access) == "self";
  std::erase_if(found, [&](const Symbol& one) {  // a `let` is private to its block
    const auto declared = declared_.find(one.declared);
    return !is_self && declared != declared_.end() && declared->second.entry != nullptr &&
           declared->second.entry->let != nullptr;
  });
  std::set<std::pair<std::string, Span>> seen;
  std::erase_if(found, [&](const Symbol& one) { return !seen.emplace(one.name, one.declared).second; });
  return found;
}

}  // namespace herdc::lsp
