#include "compiler/resolve/unused_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/diagnostics/catalog_rules.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/types/wording.h"

namespace herdc::sema {
namespace {

using schema::BlockType;

bool runs(const BlockDecl& blueprint) {
  return blueprint.kind == BlockType::service || blueprint.kind == BlockType::app ||
         blueprint.kind == BlockType::proxy;
}

/// A Dockerfile of the user's own may name any of them in FROM.
bool has_own_dockerfile(const BlockDecl& blueprint) {
  const auto& items = blueprint.body->items;
  return blueprint.kind == BlockType::image && std::any_of(items.begin(), items.end(), [](const auto& item) {
           const auto* field = std::get_if<ast::Field>(&item.node);
           const auto* name = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
           return name != nullptr && name->text == "dockerfile";
         });
}

/// What a name is called in the message; "" for what is there for its own sake.
std::string_view word_for(const NameEntry& entry, bool images_matter) {
  if (entry.kind == NameEntry::Kind::param) return "param";
  if (entry.kind == NameEntry::Kind::let) return "let";
  if (entry.kind != NameEntry::Kind::declaration) return "";
  const auto kind = entry.blueprint->kind;
  const bool image = kind == BlockType::image || kind == BlockType::base;
  return kind == BlockType::volume || kind == BlockType::secret || (image && images_matter)
             ? schema::info(kind).name
             : "";
}

/// A secret that is read, and not given to who reads it: that one is told.
bool is_missed(const std::string& name, const NameEntry& entry, DiagnosticSink& sink) {
  if (entry.blueprint == nullptr || entry.blueprint->kind != BlockType::secret) return false;
  const auto* absent = sink.find(catalog::absent_secret.code);
  return absent != nullptr && absent->message.find("/" + name + "`") != std::string::npos;
}

/// A volume that nobody mounts is the one that a service forgot, where one loses its data.
bool is_forgotten(const NameEntry& entry, DiagnosticSink& sink) {
  if (entry.blueprint == nullptr || entry.blueprint->kind != BlockType::volume) return false;
  auto* lost = sink.find(catalog::lost_data.code);
  if (lost == nullptr) lost = sink.find(catalog::mounted_twice.code);
  if (lost == nullptr) lost = sink.find(catalog::shared_data.code);
  if (lost == nullptr) return false;
  lost->with_note(entry.span, "nothing mounts this one");
  return true;
}

}  // namespace

void report_literal_names(const References& mentions, DiagnosticSink& sink) {
  for (const auto& [text, written] : mentions.literals()) {
    sink.report(catalog::literal_name, text, written).with_hint(foreign_interpolation(written));
  }
}

void report_unused_names(const Module& project, const References& mentions, DiagnosticSink& sink) {
  const auto& all = project.blueprints;
  if (std::none_of(all.begin(), all.end(), runs)) return;  // what is there is for others
  const bool images_matter = std::none_of(all.begin(), all.end(), has_own_dockerfile);
  const auto look_at = [&](const Names& names) {
    for (const auto& [name, entry] : names) {
      const auto word = word_for(entry, images_matter);
      if (word.empty() || mentions.has(name, entry.span) || is_forgotten(entry, sink) ||
          is_missed(name, entry, sink))
        continue;
      sink.report(catalog::unused_name, entry.span, word, name)
          .with_hint("take it out, or name it where it was meant to be used")
          .with_fix(diagnostics::removal_fix(entry.span));
    }
  };
  look_at(project.names);
  for (const auto& blueprint : all)
    if (blueprint.role != BlockDecl::Role::environment) look_at(blueprint.names);
}

}  // namespace herdc::sema
