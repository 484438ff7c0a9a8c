#include "compiler/images/lineage.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "compiler/model/build_options.h"
#include "compiler/model/declared_images.h"
#include "compiler/model/views.h"

namespace herdc::image {
namespace {

using Relation = Parent::Relation;

/// Sorts `items` and keeps the first of those with the same key.
template <class T, class Key>
void sort_distinct(std::vector<T>& items, const Key& key) {
  std::ranges::stable_sort(items, {}, key);
  items.erase(std::ranges::unique(items, {}, key).begin(), items.end());
}

void sort_suppressed(std::vector<Suppressed>& list) {
  sort_distinct(list, [](const Suppressed& s) { return std::tie(s.by.code.number, s.message, s.by.reason); });
}

/// Returns whether `span` is in the source of `value` or of a value that is nested in it.
bool is_in_value(Span span, const model::Value& value) {
  const model::AnyView view(value);
  const auto is_in_part = [&](const auto& part) { return is_in_value(span, part.second); };
  if (is_inside(span, value.span)) return true;
  if (const auto* record = value.get<model::Record>()) return std::ranges::any_of(record->fields, is_in_part);
  if (const auto* per_host = value.get<model::PerHost>()) {
    return std::ranges::any_of(per_host->values, is_in_part);
  }
  return std::ranges::any_of(view.as_map().items(), is_in_part) ||
         std::ranges::any_of(view.as_list().items(),
                             [&](const auto& item) { return is_in_value(span, item); });
}

bool is_in_declaration(Span span, const model::Declaration& declaration) {
  return span == declaration.span || std::ranges::any_of(declaration.fields, [&](const auto& field) {
           return is_in_value(span, field.value);
         });
}

/// Returns whether a diagnostic belongs to another instance of a component. All instances have the same
/// spans. A warning is attributed to an arbitrary instance, so it counts for all of them.
bool is_of_other_instance(const diagnostics::Diagnostic& diagnostic, const model::Declaration& declaration) {
  return diagnostic.code.severity == diagnostics::Severity::deny && !diagnostic.instance_names.empty() &&
         !(declaration.path + ".").starts_with(diagnostic.instance_names.front() + ".");
}

Relation relation_of(const dockerfile::Reference& reference,
                     const std::vector<dockerfile::Instruction>& chain) {
  using Kind = dockerfile::Reference::Kind;
  if (reference.kind == Kind::syntax) return Relation::frontend;
  if (!reference.is_used) return Relation::unused;
  if (reference.kind != Kind::from) return reference.kind == Kind::copy ? Relation::copy : Relation::mount;
  const bool starts_chain = !chain.empty() && chain.front().range.begin <= reference.range.begin &&
                            reference.range.end <= chain.front().range.end;
  return starts_chain ? Relation::base : Relation::stage;
}

class LineageTracer {
 public:
  LineageTracer(const model::Model& model, const DiagnosticSink& sink)
      : model_(model), suppressed_(sink.suppressed()) {}

  Lineage run(const std::vector<ThirdPartyImage>& third_party) && {
    for (const auto& use : third_party) add_third_party(use);
    const auto images = model_.of_kind(schema::BlockType::image);
    for (const auto id : images) lineage_.names[id] = model_[id].name;
    for (const auto id : images) add_image(id);
    add_untraced();
    for (auto& [name, image] : lineage_.images) sort_suppressed(image.suppressed);
    return std::move(lineage_);
  }

 private:
  void add_third_party(const ThirdPartyImage& use) {
    auto& image = lineage_.images[use.name.text()];
    image.is_third_party = true;
    image.digest = use.digest;
    image.trusted = use.trusted;
    if (use.inspection) image.verdicts[use.platform] = use.inspection->verdict;
    if (!use.source.empty()) image.sources.insert(use.source);
    if (use.base.valid()) lineage_.names[use.base] = use.name.text();
    if (!third_party_spans_.emplace(use.span, use.name.text()).second) return;
    for (const auto& [diagnostic, suppression] : suppressed_) {
      if (diagnostic.span == use.span) {
        image.suppressed.push_back({diagnostic.message, diagnostic.span, suppression});
      }
    }
  }

  void add_image(model::DeclId id) {
    const model::ImageView view(model_[id]);
    auto& image = lineage_.images[view->name];
    image.target = view.target().value_or("");
    image.hermetic = view.hermetic().value_or(false);
    const auto* file = user_dockerfile(view);
    if (file != nullptr) {
      add_references(id, *file, image);
    } else {
      image.parents.push_back({Relation::base, lineage_.names.at(*view.base()), view.base().span()});
    }
    for (const auto& [diagnostic, suppression] : suppressed_) {
      if (is_about_image(diagnostic, *view, file != nullptr ? file->source : FileId{})) {
        image.suppressed.push_back({diagnostic.message, diagnostic.span, suppression});
      }
    }
  }

  const model::InputFile* user_dockerfile(model::ImageView image) const {
    if (const auto named = image.dockerfile()) {
      for (const auto id : named->files) {
        if (model_.files[id].path == named->path) return &model_.files[id];
      }
    }
    return nullptr;
  }

  void add_references(model::DeclId id, const model::InputFile& file, Ancestry& image) const {
    image.dockerfile = file.path;
    const auto parsed = dockerfile::parse(file.bytes);
    const auto options = model::build_options(model::ImageView(model_[id]));
    const auto chain = dockerfile::stage_chain(parsed, options);
    for (const auto& reference : dockerfile::references(parsed, options)) {
      const auto relation = relation_of(reference, chain);
      const Span span{file.source, static_cast<std::uint32_t>(reference.range.begin),
                      static_cast<std::uint32_t>(reference.range.end)};
      if (const auto name = parent_name(id, reference);
          !name.empty() && (name != "scratch" || relation == Relation::base)) {
        image.parents.push_back({relation, name, span});
      }
    }
    sort_distinct(image.parents, [](const Parent& parent) { return std::tie(parent.relation, parent.name); });
  }

  /// Returns `Parent::name`, or "" for a stage or an invalid reference.
  std::string parent_name(model::DeclId image, const dockerfile::Reference& reference) const {
    if (!dockerfile::is_image(reference)) return reference.is_stage ? "" : reference.text;
    if (const auto declared = model::declared_image(model_, image, reference.text); declared.valid()) {
      return lineage_.names.at(declared);
    }
    const auto name = dockerfile::parse_image_name(reference.text);
    return name ? name->text() : "";
  }

  /// Several images can share a Dockerfile, so a diagnostic in one belongs to the image that its notes name.
  bool is_about_image(const diagnostics::Diagnostic& diagnostic, const model::Declaration& image,
                      FileId dockerfile) const {
    const auto listed = third_party_spans_.lower_bound({diagnostic.span, ""});
    if (listed != third_party_spans_.end() && listed->first == diagnostic.span) return false;
    if (is_of_other_instance(diagnostic, image)) return false;
    if (diagnostic.span.file != dockerfile) return is_in_declaration(diagnostic.span, image);
    return std::ranges::any_of(diagnostic.notes,
                               [&](const auto& note) { return is_in_declaration(note.span, image); });
  }

  void add_untraced() {
    constexpr std::array codes = {catalog::docker_in_command.code.number,
                                  catalog::image_in_setting.code.number};
    for (const auto& [diagnostic, suppression] : suppressed_) {
      if (std::ranges::count(codes, diagnostic.code.number) == 0) continue;
      for (const auto& declaration : model_.declarations) {
        if (declaration.in_use && declaration.kind != schema::BlockType::image &&
            !is_of_other_instance(diagnostic, declaration) &&
            is_in_declaration(diagnostic.span, declaration)) {
          lineage_.untraced[std::string(schema::info(declaration.kind).name) + " " + declaration.name]
              .push_back({diagnostic.message, diagnostic.span, suppression});
        }
      }
    }
    for (auto& [name, list] : lineage_.untraced) sort_suppressed(list);
  }

  const model::Model& model_;
  const std::vector<std::pair<diagnostics::Diagnostic, diagnostics::Suppression>> suppressed_;
  std::set<std::pair<Span, std::string>> third_party_spans_;  ///< Each reference or `base`, with its name.
  Lineage lineage_;
};

}  // namespace

Lineage trace_lineage(const model::Model& model, const std::vector<ThirdPartyImage>& third_party,
                      const DiagnosticSink& sink) {
  return LineageTracer(model, sink).run(third_party);
}

RelationNames names_of(Parent::Relation relation) {
  constexpr auto names = std::to_array<RelationNames>({{"base", "built on"},
                                                       {"stage", "has a build stage on"},
                                                       {"copy", "copies files from"},
                                                       {"mount", "mounts files from"},
                                                       {"frontend", "built with the frontend"},
                                                       {"unused", "has an unused stage that needs"}});
  return names.at(static_cast<std::size_t>(relation));
}

std::vector<Fact> facts_of(const Ancestry& image) {
  std::vector<Fact> facts;
  if (!image.is_third_party) {
    facts.push_back({"Dockerfile", image.dockerfile.empty() ? "generated" : image.dockerfile});
    if (!image.target.empty()) facts.push_back({"target", image.target});
    if (image.hermetic) facts.push_back({"network", "none (hermetic)"});
    return facts;
  }
  facts.push_back({"digest", image.digest.empty() ? "not pinned" : image.digest});
  for (const auto& [platform, verdict] : image.verdicts) {
    facts.push_back(
        {platform == dockerfile::default_platform ? "origin" : "origin for " + platform, verdict});
  }
  if (image.verdicts.empty()) facts.push_back({"origin", "not recorded"});
  if (image.trusted) facts.push_back({"publisher", "trusted"});
  for (const auto& source : image.sources) facts.push_back({"source", source});
  if (image.sources.empty() && !image.trusted) facts.push_back({"source", "not declared"});
  return facts;
}

}  // namespace herdc::image
