#include "compiler/images/lineage.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/model/views.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/spelling.h"
#include "tools/cli/commands.h"
#include "tools/cli/picture_output.h"
#include "tools/cli/project.h"

/// `herdc lineage`: shows the origin of each image.
namespace herdc::cli {
namespace {

using image::Ancestry;
using image::Lineage;
using image::Suppressed;

/// The part of one cluster's lineage that is shown.
struct LineageView {
  std::string cluster;
  Lineage lineage;
};

// Selection

/// Returns the key of the image that `name` selects: an image, a base, a reference, or a service or an app
/// that runs an image. Returns "" if there is none.
std::string find_lineage_key(const pipeline::Cluster& cluster, const std::string& name) {
  const auto& lineage = cluster.images.lineage;
  const auto is_named = [&](const model::Declaration& d) { return d.name == name || d.path == name; };
  if (lineage.images.contains(name)) return name;
  for (const auto& [id, key] : lineage.names) {
    if (is_named(cluster.model[id])) return key;
  }
  for (const auto workload : model::all<model::Workload>(cluster.model)) {
    if (is_named(*workload) && workload.image()) return lineage.names.at(*workload.image());
  }
  const auto reference = dockerfile::parse_image_name(name);
  return reference && lineage.images.contains(reference->text()) ? reference->text() : "";
}

/// Copies the image `name` and its ancestors from `all` to `selected`.
void select_ancestors(const Lineage& all, const std::string& name, Lineage& selected) {
  const auto found = all.images.find(name);
  if (found == all.images.end() || !selected.images.insert(*found).second) return;
  for (const auto& parent : found->second.parents) select_ancestors(all, parent.name, selected);
}

std::vector<LineageView> select_lineage(const pipeline::Compilation& c, const std::string& name) {
  std::vector<LineageView> views;
  for (const auto& cluster : c.clusters) {
    if (name.empty()) {
      views.push_back({cluster.tree.name, cluster.images.lineage});
    } else if (const auto key = find_lineage_key(cluster, name); !key.empty()) {
      views.push_back({cluster.tree.name, {}});
      select_ancestors(cluster.images.lineage, key, views.back().lineage);
    }
  }
  return views;
}

int report_unknown_image(const pipeline::Compilation& c, const std::string& name, Environment& environment) {
  std::vector<std::string> known;
  for (const auto& cluster : c.clusters) {
    for (const auto& [id, key] : cluster.images.lineage.names) known.push_back(cluster.model[id].name);
  }
  report_fatal(fmt::format("unknown image `{}`", printable(name)), environment);
  const auto near = did_you_mean(name, known).text;
  environment.err << fmt::format("  help: {}\n",
                                 near.empty() ? "run `herdc lineage` to list all images" : near);
  return exit_fatal;
}

// Text

/// Returns the lines below the name of an image.
std::vector<std::string> detail_lines(const std::vector<image::Fact>& facts,
                                      const std::vector<Suppressed>& suppressed, const SourceMap& sources) {
  std::vector<std::string> lines;
  for (const auto& fact : facts) lines.push_back(fact.label + ": " + fact.value);
  for (const auto& [message, span, by] : suppressed) {
    lines.push_back(fmt::format("suppressed {}: {}", diagnostics::code_text(by.code), message));
    lines.push_back(fmt::format("  because: {} ({}{})", by.reason, sources.place(by.place),
                                by.until.empty() ? "" : ", until " + by.until));
  }
  return lines;
}

/// Prints one image and its ancestors as a tree.
class LineageTree {
 public:
  LineageTree(const Lineage& lineage, const SourceMap& sources, std::string& text)
      : lineage_(lineage), sources_(sources), text_(text) {}

  /// Continues the current line with `name`. The following lines start with `indent`.
  void print(const std::string& name, const std::string& indent) {
    const auto found = lineage_.images.find(name);
    const bool repeated = !printed_.insert(name).second && found != lineage_.images.end();
    text_ += printable(name) + (repeated ? " (see above)\n" : "\n");
    if (repeated || found == lineage_.images.end()) return;
    const auto& image = found->second;
    for (const auto& line : detail_lines(image::facts_of(image), image.suppressed, sources_)) {
      text_ += indent + (image.parents.empty() ? "   " : "│  ") + printable(line) + "\n";
    }
    for (const auto& parent : image.parents) {
      const bool last = &parent == &image.parents.back();
      text_ += fmt::format("{}{} {} ", indent, last ? "└─" : "├─", image::names_of(parent.relation).phrase);
      print(parent.name, indent + (last ? "   " : "│  "));
    }
  }

 private:
  const Lineage& lineage_;
  const SourceMap& sources_;
  std::string& text_;
  std::set<std::string> printed_;
};

/// Prints a tree for each image that no other image needs. All other images appear in these trees.
std::string lineage_text(const std::vector<LineageView>& views, const SourceMap& sources) {
  std::string text;
  for (const auto& [cluster, lineage] : views) {
    text += fmt::format("{}cluster {}\n", text.empty() ? "" : "\n", cluster);
    if (lineage.images.empty()) text += "\nno images are declared\n";
    std::set<std::string> parents;
    for (const auto& [name, image] : lineage.images) {
      for (const auto& parent : image.parents) parents.insert(parent.name);
    }
    for (const auto& [name, image] : lineage.images) {
      if (!parents.contains(name)) LineageTree(lineage, sources, text += "\n").print(name, "");
    }
    for (const auto& [name, suppressed] : lineage.untraced) {
      text += fmt::format("\nundeclared images of {}\n", name);
      for (const auto& line : detail_lines({}, suppressed, sources)) text += "   " + printable(line) + "\n";
    }
  }
  return text;
}

// JSON

json::Value string_or_null(const std::string& text) {
  return text.empty() ? json::Value() : json::Value(text);
}

json::Value suppressions_json(const std::vector<Suppressed>& suppressed, const SourceMap& sources) {
  json::Value::Array list;
  for (const auto& [message, span, by] : suppressed) {
    list.emplace_back(json::Value::Object{{"code", diagnostics::code_text(by.code)},
                                          {"message", message},
                                          {"reason", by.reason},
                                          {"until", string_or_null(by.until)},
                                          {"location", sources.place(by.place)}});
  }
  return list;
}

json::Value ancestry_json(const std::string& name, const Ancestry& image, const SourceMap& sources) {
  json::Value::Array parents;
  for (const auto& parent : image.parents) {
    parents.emplace_back(json::Value::Object{
        {"name", parent.name}, {"relation", std::string(image::names_of(parent.relation).key)}});
  }
  json::Value::Object object{{"name", name},
                             {"third_party", image.is_third_party},
                             {"parents", std::move(parents)},
                             {"suppressions", suppressions_json(image.suppressed, sources)}};
  if (image.is_third_party) {
    object.insert({{"digest", string_or_null(image.digest)},
                   {"verdicts", json::Value::Object(image.verdicts.begin(), image.verdicts.end())},
                   {"sources", json::Value::Array(image.sources.begin(), image.sources.end())},
                   {"trusted", image.trusted}});
  } else {
    object.insert({{"dockerfile", string_or_null(image.dockerfile)},
                   {"target", string_or_null(image.target)},
                   {"hermetic", image.hermetic}});
  }
  return object;
}

std::string lineage_json(const std::vector<LineageView>& views, const SourceMap& sources) {
  json::Value::Array clusters;
  for (const auto& [cluster, lineage] : views) {
    json::Value::Array images, untraced;
    for (const auto& [name, image] : lineage.images) images.push_back(ancestry_json(name, image, sources));
    for (const auto& [name, suppressed] : lineage.untraced) {
      untraced.emplace_back(json::Value::Object{{"declaration", name},
                                                {"suppressions", suppressions_json(suppressed, sources)}});
    }
    clusters.emplace_back(json::Value::Object{
        {"name", cluster}, {"images", std::move(images)}, {"undeclared", std::move(untraced)}});
  }
  return json::write(json::Value::Object{{"version", 1}, {"clusters", std::move(clusters)}});
}

// Pictures

/// Returns the lines in the box of an image. Digests are shortened to 12 digits, as in `docker images`.
std::vector<std::string> box_lines(const Ancestry& image) {
  constexpr std::size_t short_digest = std::string_view("sha256:").size() + 12;
  std::vector<std::string> lines;
  for (const auto& [label, value] : image::facts_of(image)) {
    lines.push_back(label + ": " + (label == "digest" ? value.substr(0, short_digest) : value));
  }
  return lines;
}

diagram::Node lineage_node(schema::BlockType kind, const std::string& name, std::vector<std::string> lines,
                           const std::vector<Suppressed>& suppressed) {
  for (const auto& entry : suppressed) {
    lines.push_back(fmt::format("allow {}: {}", diagnostics::code_text(entry.by.code), entry.by.reason));
  }
  lines.erase(std::unique(lines.begin(), lines.end()), lines.end());
  constexpr std::string_view official = "docker.io/library/";  // It would take up half of the box.
  return {.kind = kind,
          .names = {name.substr(name.starts_with(official) ? official.size() : 0)},
          .requested = {},
          .flagged = !suppressed.empty(),
          .details = std::move(lines)};
}

diagram::Picture lineage_picture(const LineageView& view) {
  using schema::BlockType;
  diagram::Picture drawn;
  drawn.cluster = view.cluster;
  std::map<std::string, std::size_t> indices;
  for (const auto& [name, image] : view.lineage.images) {
    indices[name] = drawn.nodes.size();
    drawn.nodes.push_back(lineage_node(image.is_third_party ? BlockType::base : BlockType::image, name,
                                       box_lines(image), image.suppressed));
  }
  std::set<diagram::Edge> edges;
  for (const auto& [name, image] : view.lineage.images) {
    for (const auto& parent : image.parents) {
      const auto [to, is_new] = indices.emplace(parent.name, drawn.nodes.size());
      if (is_new) drawn.nodes.push_back(lineage_node(BlockType::base, parent.name, {"the empty image"}, {}));
      const bool is_base = parent.relation == image::Parent::Relation::base;
      edges.insert({indices.at(name), to->second,
                    is_base ? diagram::Dependency::extends : diagram::Dependency::needs});
    }
  }
  drawn.edges.assign(edges.begin(), edges.end());
  for (const auto& [name, suppressed] : view.lineage.untraced) {
    drawn.nodes.push_back(lineage_node(BlockType::app, name, {"runs undeclared images"}, suppressed));
  }
  return drawn;
}

std::string render_lineage(const std::vector<LineageView>& views, const PictureFormat& format,
                           const SourceMap& sources) {
  if (format.name == "text") return lineage_text(views, sources);
  if (format.name == "json") return lineage_json(views, sources);
  diagram::Pictures pictures;
  for (const auto& view : views) pictures.push_back(lineage_picture(view));
  return format.write(pictures);
}

}  // namespace

int run_lineage(const Options& options, Environment& environment) {
  const auto& format = select_picture_format(options);
  // As in the other commands, the only argument may be the entry file.
  const bool names_file = options.image.ends_with(".herd") && options.file == default_entry;
  const auto project = open_project(names_file ? options.image : options.file, environment);
  if (!project) return exit_fatal;
  const auto run = compile_project(*project, options, environment);
  if (const int code = show_diagnostics(*run, options, environment); code != exit_success) return code;
  const auto& c = run->compilation;
  const auto views = select_lineage(c, names_file ? "" : options.image);
  if (views.empty()) return report_unknown_image(c, options.image, environment);
  return write_picture(render_lineage(views, format, c.sources), format, options, environment);
}

}  // namespace herdc::cli
