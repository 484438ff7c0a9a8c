#include "compiler/model/instances.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "compiler/support/base/text.h"

namespace herdc::model {
namespace {

using diagnostics::Diagnostic;
using model::Declaration;
using model::DeclId;
using model::Model;

bool is_in_any(Span span, const std::vector<Span>& bodies) {
  return std::any_of(bodies.begin(), bodies.end(), [&](Span body) { return is_inside(span, body); });
}

bool has_note_at(const Diagnostic& diagnostic, Span span) {
  return std::any_of(diagnostic.notes.begin(), diagnostic.notes.end(), [&](const diagnostics::Note& note) {
    return note.span.file == span.file && note.span.begin == span.begin;
  });
}

std::string made_from_note(std::string_view title, std::size_t more) {
  if (more == 0) return fmt::format("in {}, which is an instance of this component", title);
  return fmt::format("in {} and {} more, which are instances of this component", title, more);
}

/// Returns the declaration and its owners, innermost first.
std::vector<InstanceInfo> blocks_of(const Model& model, DeclId id) {
  std::vector<InstanceInfo> blocks;
  for (; id.valid(); id = model[id].owner) {
    const auto& d = model[id];
    blocks.push_back(
        {fmt::format("{} `{}`", schema::info(d.kind).name, d.path), d.path, d.name, d.span, d.made_from, {}});
  }
  return blocks;
}

/// Returns the parts of `message` that are in backticks.
std::vector<std::string> quoted_names(std::string_view message) {
  auto parts = split(message, "`");
  std::vector<std::string> words;
  for (std::size_t i = 1; i < parts.size(); i += 2) words.push_back(std::move(parts[i]));
  return words;
}

/// An index of the instances of one component. There can be thousands, each with the same error.
class Instances {
 public:
  /// Call `add` and `add_inside` in model order.
  void add(DeclId id, const Declaration& instance) {
    instances_.push_back(id);
    by_span_.try_emplace(beginning(instance.span), id);
  }
  void add_inside(DeclId id, const Declaration& declaration) {
    by_name_[declaration.name] = by_path_[declaration.path] = id;
  }

  /// Adds the notes for the instance at `path`, or else for one that the message or a note names, or else
  /// for the first instance.
  void note(const Model& model, std::string_view path, Diagnostic& diagnostic) const {
    if (const auto own = by_path_.find(path); own != by_path_.end() && !instances_.empty()) {
      note_instances(blocks_of(model, own->second), diagnostic.span, diagnostic, instances_.size() - 1);
    } else if (const auto ids = named(diagnostic.message); !ids.empty()) {
      note_instances(blocks_of(model, std::ranges::max(ids)), diagnostic.span, diagnostic,
                     0);  // the innermost one
    } else if (!instances_.empty()) {
      note_instances(blocks_of(model, noted(diagnostic)), diagnostic.span, diagnostic, instances_.size() - 1);
    }
  }

 private:
  static Span beginning(Span span) { return {span.file, span.begin, span.begin}; }

  template <class Key>
  static void look_up(const std::map<Key, DeclId>& known, Key key, std::vector<DeclId>& ids) {
    if (const auto found = known.find(key); found != known.end()) ids.push_back(found->second);
  }

  /// Returns the declarations that `message` names. `east.masters` also names `east`.
  std::vector<DeclId> named(std::string_view message) const {
    std::vector<DeclId> ids;
    for (const std::string_view word : quoted_names(message)) {
      look_up(by_name_, word, ids);
      for (std::size_t end = 1; end <= word.size(); ++end) {
        if (end == word.size() || word[end] == '.' || word[end] == '[') {
          look_up(by_path_, word.substr(0, end), ids);
        }
      }
    }
    return ids;
  }

  DeclId noted(const Diagnostic& diagnostic) const {
    std::vector<DeclId> ids;
    look_up(by_span_, beginning(diagnostic.block), ids);
    for (const auto& note : diagnostic.notes) look_up(by_span_, beginning(note.span), ids);
    return ids.empty() ? instances_.front() : std::ranges::min(ids);
  }

  std::vector<DeclId> instances_;
  std::map<Span, DeclId> by_span_;
  std::map<std::string_view, DeclId> by_name_, by_path_;  ///< Includes nested declarations.
};

/// Indexes all instances by the body of their component. Such bodies are never nested.
std::map<Span, Instances> instances_of(const Model& model) {
  std::map<Span, Instances> all;
  for (DeclId id{0}; id.index < model.declarations.size(); ++id.index) {
    if (!model[id].in_use) continue;  // It belongs to another cluster.
    for (const auto body : model[id].made_from) all[body].add(id, model[id]);
    for (auto owner = id; owner.valid(); owner = model[owner].owner) {
      for (const auto body : model[owner].made_from) all[body].add_inside(id, model[id]);
    }
  }
  return all;
}

}  // namespace

void note_instances(const std::vector<InstanceInfo>& blocks, Span span, Diagnostic& diagnostic,
                    std::size_t more) {
  for (const auto& block : blocks) {
    const bool changed = is_in_any(span, block.changes);
    if (!changed && !is_in_any(span, block.components)) continue;
    if (!has_note_at(diagnostic, block.span)) {
      diagnostic.with_note(block.span, changed ? fmt::format("in {}, which this block modifies", block.title)
                                               : made_from_note(block.title, more));
    }
    diagnostic.instance_names = {block.path, block.name};
    if (!changed) span = block.span;
  }
}

std::vector<std::string> subjects_of(const Model& model, const Declaration& declaration) {
  auto id = model.id_of(declaration);
  if (model.replicas.contains(id)) id = model.replicas.at(id);
  std::vector<std::string> names;
  for (; id.valid() && model[id].kind != schema::BlockType::cluster; id = model[id].owner) {
    names.push_back(model[id].name);
  }
  return names;
}

void name_instances(const Model& model, std::size_t mark, DiagnosticSink& sink) {
  if (sink.mark() == mark) return;
  const auto all = instances_of(model);
  for (auto& diagnostic : sink.take_since(mark)) {
    const auto owners = std::exchange(diagnostic.instance_names, {});
    for (const auto& [body, instances] : all) {
      if (is_inside(diagnostic.span, body)) {
        instances.note(model, owners.empty() ? "" : owners.front(), diagnostic);
      }
    }
    sink.add(std::move(diagnostic));
  }
}

}  // namespace herdc::model
