#include "compiler/frontend/resolve/unused_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/model/validation/type_names.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::sema {
namespace {

using schema::BlockType;

bool is_workload(const BlockDecl& block_decl) {
  return block_decl.kind == BlockType::service || block_decl.kind == BlockType::app ||
         schema::has_runner(block_decl.kind) || block_decl.kind == BlockType::job;
}

/// A user-supplied Dockerfile can refer to any image in FROM, so none can be called unused.
bool has_own_dockerfile(const BlockDecl& block_decl) {
  const auto& items = block_decl.body->items;
  return block_decl.kind == BlockType::image && std::any_of(items.begin(), items.end(), [](const auto& item) {
           const auto* field = std::get_if<ast::Field>(&item.node);
           const auto* name = field == nullptr ? nullptr : std::get_if<ast::Name>(&field->key.value);
           return name != nullptr && name->text == "dockerfile";
         });
}

/// Returns the noun for the warning, or "" if the entry is useful without references.
std::string_view unused_noun(const NameEntry& entry, bool images_matter) {
  if (entry.kind == NameEntry::Kind::param) return "param";
  if (entry.kind == NameEntry::Kind::let) return "let";
  if (entry.kind != NameEntry::Kind::declaration) return "";
  const auto kind = entry.block_decl->kind;
  const bool image = kind == BlockType::image || kind == BlockType::base;
  return kind == BlockType::volume || kind == BlockType::secret || (image && images_matter)
             ? schema::info(kind).name
             : "";
}

/// Returns whether another diagnostic already reports that this secret is not passed to its consumer.
bool is_reported_as_absent(const std::string& name, const NameEntry& entry, DiagnosticSink& sink) {
  if (entry.block_decl == nullptr || entry.block_decl->kind != BlockType::secret) return false;
  const auto* absent = sink.find(catalog::absent_secret.code);
  return absent != nullptr && absent->message.find("/" + name + "`") != std::string::npos;
}

/// If a service is reported as losing or sharing data, an unused volume is the likely cause. Adds a note to
/// that diagnostic and returns true.
bool is_reported_as_unmounted(const NameEntry& entry, DiagnosticSink& sink) {
  if (entry.block_decl == nullptr || entry.block_decl->kind != BlockType::volume) return false;
  auto* lost = sink.find(catalog::lost_data.code);
  if (lost == nullptr) lost = sink.find(catalog::mounted_twice.code);
  if (lost == nullptr) lost = sink.find(catalog::shared_data.code);
  if (lost == nullptr) return false;
  lost->with_note(entry.span, "this volume is never mounted");
  return true;
}

}  // namespace

void report_literal_names(const References& references,
                          const std::function<bool(std::string_view written)>& is_harmful,
                          DiagnosticSink& sink) {
  for (const auto& [text, written] : references.literals()) {
    sink.report(catalog::literal_name, text, written)
        .as_harm(is_harmful(written))
        .with_hint(foreign_interpolation(written));
  }
}

void report_unused_names(const Module& project, const References& references, DiagnosticSink& sink) {
  const auto& all = project.block_decls;
  if (std::none_of(all.begin(), all.end(), is_workload)) {
    return;  // a project without workloads only provides definitions
  }
  const bool images_matter = std::none_of(all.begin(), all.end(), has_own_dockerfile);
  const auto check_names = [&](const Names& names) {
    for (const auto& [name, entry] : names) {
      const auto word = unused_noun(entry, images_matter);
      if (word.empty() || references.has(name, entry.span) || is_reported_as_unmounted(entry, sink) ||
          is_reported_as_absent(name, entry, sink)) {
        continue;
      }
      sink.report(catalog::unused_name, entry.span, word, name)
          .with_hint("remove it, or reference it where it is needed")
          .with_fix(diagnostics::removal_fix(entry.span));
    }
  };
  check_names(project.names);
  for (const auto& block_decl : all) {
    if (block_decl.role != BlockDecl::Role::environment) check_names(block_decl.names);
  }
}

}  // namespace herdc::sema
