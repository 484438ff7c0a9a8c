#include "compiler/model/lock/lock.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/oci/history.h"
#include "compiler/support/base/data.h"
#include "compiler/support/base/git_text.h"
#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

// Both versions of herd.lock have the same members. An earlier herdc refuses the second, because it would
// open each port that has no `allow_from`.
constexpr std::int64_t version_with_open_ports = 1, version = 2;
constexpr std::int64_t version_of_builds = 1;
constexpr std::int64_t max_ordinal = 1'000'000'000;

bool is_hexadecimal(std::string_view text, std::size_t digits) {
  return text.size() == digits && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

Result<model::Build> read_build(const json::Value& row) {
  const auto text = [&](const char* name) { return row.text_at(name); };
  model::Build build{text("reference"), text("id"), text("digest"), text("context"),
                     row.is_true_at("exclusive")};
  if (build.reference.empty()) return Failure{"the reference is missing"};
  if (!is_digest(build.id)) return Failure{"the id is not \"sha256:\" and 64 hexadecimal digits"};
  if (row.member("digest") != nullptr && !is_digest(build.digest)) {
    return Failure{"the digest is not \"sha256:\" and 64 hexadecimal digits"};
  }
  if (row.member("context") != nullptr && !is_digest(build.context)) {
    return Failure{"the context is not \"sha256:\" and 64 hexadecimal digits"};
  }
  return build;
}

class LockReader {
 public:
  LockReader(std::string_view text, Span span, DiagnosticSink& sink)
      : text_(text), span_(span), sink_(sink) {}

  Lock read(const json::Value& document) {
    Lock lock;
    const auto* found = document.member("version");
    if (found == nullptr || found->integer() == nullptr) return report_invalid("missing version"), lock;
    lock.has_open_ports = *found->integer() == version_with_open_ports;
    if (*found->integer() != version && !lock.has_open_ports) {
      return report_invalid(fmt::format("unsupported version {}; expected {}", *found->integer(), version)),
             lock;
    }
    lock.project_id = document.text_at("project_id");
    if (document.member("project_id") != nullptr && !is_hexadecimal(lock.project_id, 32)) {
      report_invalid("`project_id` is not 32 hexadecimal digits");
    }
    lock.debian_tag = document.text_at("debian_tag");
    if (document.member("debian_tag") != nullptr && lock.debian_tag.empty()) {
      report_invalid("`debian_tag` is not the tag of an image");
    }
    for (const auto& [name, value] : members(document.member("bases"))) add_digest(lock.bases, name, value);
    for (const auto& [image, platforms] : members(document.member("verdicts"))) {
      for (const auto& [platform, row] : members(&platforms)) add_verdict(lock, image, platform, row);
    }
    for (const auto& [key, row] : members(document.member("debs"))) add_file_pin(lock.debs, key, row);
    for (const auto& [root, value] : members(document.member("packages"))) {
      add_digest(lock.packages, root, value);
    }
    for (const auto& [root, row] : members(document.member("git_packages"))) {
      const auto& pin =
          lock.git_packages[root] = {row.text_at("url"), row.text_at("tag"), row.text_at("commit")};
      if (!is_hexadecimal(pin.commit, 40) && !is_hexadecimal(pin.commit, 64)) {
        report_invalid(fmt::format("the `commit` of `{}` is not a commit ID", root));
      }
    }
    for (const auto& [cluster, services] : members(document.member("ordinals"))) {
      for (const auto& [service, hosts] : members(&services)) {
        lock.ordinals[cluster][service] = ordinals(cluster, service, hosts);
      }
    }
    for (const auto& [tree, images] : members(document.member("images"))) {
      for (const auto& [image, build] : members(&images)) add_build(lock.builds[tree], image, build);
    }
    for (const auto& [image, count] : members(document.member("rebuilds"))) add_rebuilds(lock, image, count);
    add_node_ports(lock, document.member("node_ports"));
    for (const auto& [name, value] : members(document.member("addresses"))) {
      lock.addresses[name] = value.text() == nullptr ? "" : *value.text();  // validated where it is used
    }
    return lock;
  }

 private:
  void report_invalid(std::string_view why) { sink_.report(catalog::bad_lock, span_, why); }

  const json::Value::Object& members(const json::Value* value) {
    static const json::Value::Object empty;
    if (value == nullptr) return empty;
    if (value->object() == nullptr) report_invalid("expected a JSON object");
    return value->object() == nullptr ? empty : *value->object();
  }

  void add_digest(std::map<std::string, std::string>& digests, const std::string& name,
                  const json::Value& value) {
    if (value.text() == nullptr || !is_digest(*value.text())) {
      return report_invalid(
          fmt::format("the digest of `{}` is not \"sha256:\" and 64 hexadecimal digits", name));
    }
    digests[name] = *value.text();
  }

  void add_verdict(Lock& lock, const std::string& image, const std::string& platform,
                   const json::Value& row) {
    const auto* layer = row.member("layer");
    model::Inspection found{row.text_at("verdict"),
                            row.text_at("evidence"),
                            layer == nullptr || layer->integer() == nullptr ? 0 : *layer->integer(),
                            row.text_at("created_by"),
                            row.text_at("id"),
                            row.texts_at("layers"),
                            row.texts_at("on_build")};
    if (const auto* settings = row.member("settings")) {
      found.settings = {settings->texts_at("volumes"), settings->text_at("user"),
                        settings->texts_at("health")};
    }
    found.is_available = !row.is_true_at("unavailable");
    if (!std::ranges::all_of(found.layers, is_digest) || (!found.id.empty() && !is_digest(found.id))) {
      return report_invalid(
          fmt::format("the ID or a layer of `{}` is not \"sha256:\" and 64 hexadecimal digits", image));
    }
    if (!oci::parse_verdict(found.verdict)) {
      return report_invalid(fmt::format("`{}` has the invalid verdict `{}`", image, found.verdict));
    }
    lock.verdicts[image][platform] = found;
  }

  void add_file_pin(std::map<std::string, model::DebPin>& pins, const std::string& key,
                    const json::Value& row) {
    const model::DebPin pin{row.text_at("version"), row.text_at("url"), row.text_at("digest")};
    if (!is_valid(pin)) {
      return report_invalid(fmt::format("`{}` needs a valid `version`, `url` and `digest`", key));
    }
    pins[key] = pin;
  }

  void add_build(std::map<std::string, model::Build>& builds, const std::string& image,
                 const json::Value& value) {
    auto build = read_build(value);
    if (!build) return report_invalid(fmt::format("image `{}`: {}", image, build.failure().message));
    builds[image] = std::move(*build);
  }

  void add_rebuilds(Lock& lock, const std::string& image, const json::Value& value) {
    if (value.integer() == nullptr || *value.integer() < 1) {
      return report_invalid(fmt::format("`rebuilds` of `{}` is not a positive integer", image));
    }
    lock.rebuilds[image] = *value.integer();
  }

  void add_node_ports(Lock& lock, const json::Value* trees) {
    std::map<std::int64_t, std::string> holders;
    for (const auto& [tree, ports] : members(trees)) {
      for (const auto& [key, value] : members(&ports)) {
        if (value.integer() == nullptr || *value.integer() < 1 || *value.integer() > 65535) {
          return report_invalid(fmt::format("the node port of `{}` is not an integer from 1 to 65535", key));
        }
        if (const auto [holder, is_new] = holders.emplace(*value.integer(), key); !is_new) {
          sink_
              .report(catalog::bad_lock, span_,
                      fmt::format("`{}` and `{}` have the same node port", holder->second, key))
              .with_hint(
                  "this happens when two branches each add a route: remove the entry that was not "
                  "deployed from `node_ports`, and run `herdc build`");
        }
        lock.node_ports[tree][key] = *value.integer();
      }
    }
  }

  /// Locates a host's row by searching the text, which need not be valid JSON during a merge.
  Span entry_span(const std::string& tree, const std::string& service, const std::string& host) const {
    std::size_t at = 0;
    for (const auto& key : {std::string("ordinals"), tree, service, host}) {
      at = text_.find(json::quoted(key), at + 1);
    }
    if (at == std::string_view::npos) return span_;
    return {span_.file, static_cast<std::uint32_t>(at),
            static_cast<std::uint32_t>(at + json::quoted(host).size())};
  }

  model::Ordinals ordinals(const std::string& tree, const std::string& service, const json::Value& hosts) {
    model::Ordinals result;
    std::map<std::int64_t, std::string> holders;
    std::vector<std::string> clashing;
    for (const auto& [host, value] : members(&hosts)) {
      if (value.integer() == nullptr || *value.integer() < 1 || *value.integer() > max_ordinal) {
        report_invalid(fmt::format("the ordinal of `{}` is not an integer from 1 to {}", host, max_ordinal));
        continue;
      }
      if (!holders.emplace(*value.integer(), host).second) clashing.push_back(host);
      result[host] = *value.integer();
    }
    auto unused = holders.empty() ? 0 : holders.rbegin()->first;
    for (const auto& host : clashing) {
      const auto number = result[host];
      sink_
          .report(catalog::duplicate_ordinal, entry_span(tree, service, host), holders[number], host, service,
                  number)
          .with_hint(fmt::format("this happens when two branches each add a host: keep {} for the host that "
                                 "was deployed with it (either, if neither was), change the other's ordinal "
                                 "to {} in herd.lock, and run `herdc build`",
                                 number, ++unused));
    }
    return result;
  }

  std::string_view text_;
  Span span_;
  DiagnosticSink& sink_;
};

/// Returns whether `path` leads to a build: `images`, a generated directory and a build key.
bool is_path_of_build(const std::vector<std::string>& path) {
  return path.size() == 3 && path.front() == "images";
}

/// Adds the members of `theirs` to `ours`, recursively. Appends the paths of differing values to `disputed`.
void combine_sides(json::Value& ours, const json::Value& theirs, const std::vector<std::string>& path,
                   std::vector<std::string>& disputed) {
  auto* members = std::get_if<json::Value::Object>(&ours.data);
  if (members == nullptr || theirs.object() == nullptr) {
    if (json::write(ours) != json::write(theirs)) disputed.push_back(fmt::format("`{}`", join(path, ".")));
    return;
  }
  for (const auto& [key, value] : *theirs.object()) {
    const auto [known, added] = members->try_emplace(key, value);
    if (added) continue;
    auto inner_path = path;
    inner_path.push_back(key);
    const auto earlier = disputed.size();
    combine_sides(known->second, value, inner_path, disputed);
    // Each side has built its own code, so keeping either build would deploy only half of the merge.
    if (is_path_of_build(inner_path) && disputed.size() > earlier) {
      disputed.resize(earlier);
      members->erase(known);
    }
  }
}

constexpr const char* disputed_builds_hint =
    "in `images`, delete each build that differs, because neither side has built the merged code";

/// Parses both sides of a conflict into one document. Reports an error and returns std::nullopt if it cannot.
std::optional<json::Value> parse_sides(const ConflictSides& sides, FileId file, DiagnosticSink& sink) {
  const auto begin = static_cast<std::uint32_t>(sides.first_marker);
  const Span marker{file, begin, begin + 7};
  auto ours = json::parse(sides.ours);
  const auto theirs = json::parse(sides.theirs);
  if (!ours || !theirs) {
    sink.report(catalog::bad_lock, marker, "a side of its merge conflict is not valid JSON")
        .with_hint("keep the entries of both sides, delete the conflict markers, and run `herdc build`")
        .with_hint(disputed_builds_hint);
    return std::nullopt;
  }
  std::vector<std::string> disputed;
  combine_sides(*ours, *theirs, {}, disputed);
  if (disputed.empty()) return std::move(*ours);
  constexpr std::size_t most_named = 3;
  if (const auto count = disputed.size(); count > most_named) {
    disputed.resize(most_named);
    disputed.push_back(fmt::format("{} more", count - most_named));
  }
  sink.report(catalog::lock_conflict, marker, enumerate(disputed))
      .with_hint(
          "keep the entries of both sides; where they differ, keep the ordinal or project ID that was "
          "deployed, or the newer digest; then delete the conflict markers and run `herdc build`")
      .with_hint(disputed_builds_hint);
  return std::nullopt;
}

/// Puts an empty line between the digests of `section`, so that git merges updates of neighbouring ones
/// without a conflict.
std::string separate_digests(std::string text, std::string_view section) {
  const auto begin = text.find(fmt::format("\n  \"{}\": {{\n", section));
  if (begin == std::string::npos) return text;
  const auto size = text.find("\n  }", begin) - begin;
  return text.replace(begin, size, replace_all(text.substr(begin, size), ",\n", ",\n\n"));
}

json::Value to_json(const model::ImageSettings& settings) {
  const auto& [volumes, user, health] = settings;
  json::Value::Object row;
  if (!volumes.empty()) row["volumes"] = json::Value::Array(volumes.begin(), volumes.end());
  if (!user.empty()) row["user"] = user;
  if (!health.empty()) row["health"] = json::Value::Array(health.begin(), health.end());
  return row;
}

json::Value to_json(const model::Inspection& found) {
  json::Value::Object row{{"verdict", found.verdict}};
  if (!found.evidence.empty()) row["evidence"] = found.evidence;
  if (!found.id.empty()) row["id"] = found.id;
  if (!found.layers.empty()) row["layers"] = json::Value::Array(found.layers.begin(), found.layers.end());
  if (!found.on_build.empty()) {
    row["on_build"] = json::Value::Array(found.on_build.begin(), found.on_build.end());
  }
  if (found.settings) row["settings"] = to_json(*found.settings);
  if (!found.is_available) row["unavailable"] = true;
  if (found.layer > 0) row["layer"] = found.layer;
  if (!found.created_by.empty()) row["created_by"] = found.created_by;
  return row;
}

json::Value to_json(const model::Verdicts& verdicts) {
  json::Value::Object images;
  for (const auto& [image, platforms] : verdicts) {
    json::Value::Object by_platform;
    for (const auto& [platform, found] : platforms) by_platform[platform] = to_json(found);
    images[image] = std::move(by_platform);
  }
  return images;
}

json::Value to_json(const std::map<std::string, model::DebPin>& pins) {
  json::Value::Object rows;
  for (const auto& [key, pin] : pins) {
    rows[key] = json::Value::Object{{"version", pin.version}, {"url", pin.url}, {"digest", pin.digest}};
  }
  return rows;
}

json::Value to_json(const model::Build& build) {
  json::Value::Object row{{"reference", build.reference}, {"id", build.id}};
  if (!build.digest.empty()) row["digest"] = build.digest;
  if (!build.context.empty()) row["context"] = build.context;
  if (build.is_exclusive) row["exclusive"] = true;
  return row;
}

}  // namespace

bool is_digest(std::string_view text) {
  constexpr std::string_view prefix = "sha256:";
  return text.starts_with(prefix) && is_hexadecimal(text.substr(prefix.size()), 64);
}

bool is_valid(const model::DebPin& pin) {
  return is_digest(pin.digest) && !pin.version.empty() && is_digit(pin.version.front()) &&
         (pin.url.starts_with("https://") || pin.url.starts_with("http://")) &&
         std::ranges::all_of(pin.version + pin.url, [](char c) { return c > ' ' && c <= '~'; });
}

Lock parse_lock(std::string_view text, FileId file, DiagnosticSink& sink) {
  const Span span{file, 0, 0};
  const auto sides = split_conflict(text);
  std::optional<json::Value> document;
  if (sides) {
    document = parse_sides(*sides, file, sink);
  } else if (auto parsed = json::parse(text)) {
    document = std::move(*parsed);
  } else {
    sink.report(catalog::bad_lock, span, parsed.failure().message);
  }
  if (!document) return {.usable = false};
  const auto errors = sink.errors();
  auto lock = LockReader(text, span, sink).read(*document);
  lock.conflicted = sides.has_value();
  lock.usable = sink.errors() == errors;
  return lock;
}

OrdinalSpans ordinal_spans(std::string_view text, FileId file) {
  OrdinalSpans spans;
  const auto document = data::parse_json(text);
  const auto entries = [](const data::Node& node) {
    const auto* map = std::get_if<data::Node::Map>(&node.data);
    return map == nullptr ? data::Node::Map{} : *map;
  };
  for (const auto& part : entries(document.root)) {
    if (part.key == "ordinals") {
      for (const auto& tree : entries(part.value)) {
        for (const auto& service : entries(tree.value)) {
          for (const auto& host : entries(service.value)) {
            spans[{tree.key, service.key, host.key}] = {file, host.key_range.begin, host.value.range.end};
          }
        }
      }
    }
  }
  return spans;
}

Result<std::map<std::string, model::Build>> parse_builds(std::string_view text) {
  const auto document = json::parse(text);
  if (!document) return document.failure();
  const auto* found = document->member("version");
  if (found == nullptr || found->integer() == nullptr || *found->integer() != version_of_builds) {
    return Failure{fmt::format("unsupported version; expected {}", version_of_builds)};
  }
  const auto* images = document->member("images");
  if (images == nullptr || images->object() == nullptr) return Failure{"missing `images`"};
  std::map<std::string, model::Build> builds;
  for (const auto& [image, row] : *images->object()) {
    auto build = read_build(row);
    if (!build) return Failure{fmt::format("image `{}`: {}", image, build.failure().message)};
    builds[image] = std::move(*build);
  }
  return builds;
}

std::string write_lock(const Lock& lock) {
  json::Value::Object bases, ordinals;
  for (const auto& [name, digest] : lock.bases) bases[name] = digest;
  for (const auto& [cluster, services] : lock.ordinals) {
    json::Value::Object by_service;
    for (const auto& [service, hosts] : services) {
      json::Value::Object by_host;
      for (const auto& [host, number] : hosts) by_host[host] = number;
      by_service[service] = std::move(by_host);
    }
    ordinals[cluster] = std::move(by_service);
  }
  json::Value::Object document{{"version", lock.has_open_ports ? version_with_open_ports : version},
                               {"bases", bases},
                               {"ordinals", ordinals}};
  if (!lock.project_id.empty()) document["project_id"] = lock.project_id;
  if (!lock.debian_tag.empty()) document["debian_tag"] = lock.debian_tag;
  json::Value::Object packages;
  for (const auto& [root, digest] : lock.packages) packages[root] = digest;
  if (!packages.empty()) document["packages"] = std::move(packages);
  json::Value::Object git_packages;
  for (const auto& [root, pin] : lock.git_packages) {
    git_packages[root] = json::Value::Object{{"url", pin.url}, {"tag", pin.tag}, {"commit", pin.commit}};
  }
  if (!git_packages.empty()) document["git_packages"] = std::move(git_packages);
  if (!lock.debs.empty()) document["debs"] = to_json(lock.debs);
  json::Value::Object images, rebuilds;
  for (const auto& [tree, builds] : lock.builds) {
    json::Value::Object by_image;
    for (const auto& [image, build] : builds) by_image[image] = to_json(build);
    if (!by_image.empty()) images[tree] = std::move(by_image);
  }
  for (const auto& [image, count] : lock.rebuilds) rebuilds[image] = count;
  if (!images.empty()) document["images"] = std::move(images);
  if (!rebuilds.empty()) document["rebuilds"] = std::move(rebuilds);
  json::Value::Object node_ports;
  for (const auto& [tree, ports] : lock.node_ports) {
    node_ports[tree] = json::Value::Object(ports.begin(), ports.end());
  }
  if (!node_ports.empty()) document["node_ports"] = std::move(node_ports);
  if (!lock.addresses.empty()) {
    document["addresses"] = json::Value::Object(lock.addresses.begin(), lock.addresses.end());
  }
  if (!lock.verdicts.empty()) document["verdicts"] = to_json(lock.verdicts);
  return separate_digests(separate_digests(json::write(document), "bases"), "packages");
}

const model::Ordinals* Lock::find(const std::string& tree, const std::string& service) const {
  const auto services = ordinals.find(tree);
  if (services == ordinals.end()) return nullptr;
  const auto hosts = services->second.find(service);
  return hosts == services->second.end() ? nullptr : &hosts->second;
}

std::string tree_name(const std::string& cluster, const std::string& environment) {
  return environment.empty() ? cluster : fmt::format("{}-{}", cluster, environment);
}

namespace {

bool share_a_host(const model::Ordinals& rows, const std::set<std::string>& hosts) {
  return std::any_of(rows.begin(), rows.end(), [&](const auto& row) { return hosts.contains(row.first); });
}

bool includes(const model::Ordinals& all, const model::Ordinals& some) {
  return std::all_of(some.begin(), some.end(), [&](const auto& row) {
    const auto found = all.find(row.first);
    return found != all.end() && found->second == row.second;
  });
}

}  // namespace

model::Ordinals earlier_ordinals(const Lock& lock, const std::string& tree, const std::string& service,
                                 const std::set<std::string>& hosts, const CurrentNames& present) {
  std::vector<const model::Ordinals*> found;
  for (const auto& [other_tree, services] : lock.ordinals) {
    for (const auto& [other, rows] : services) {
      const bool is_gone = other_tree == tree ? !present.services.contains(other)
                                              : other == service && !present.trees.contains(other_tree);
      if (is_gone && share_a_host(rows, hosts)) found.push_back(&rows);
    }
  }
  const auto most = std::max_element(found.begin(), found.end(),
                                     [](const auto* a, const auto* b) { return a->size() < b->size(); });
  const bool agree =
      std::all_of(found.begin(), found.end(), [&](const auto* rows) { return includes(**most, *rows); });
  return found.empty() || !agree ? model::Ordinals{} : **most;
}

model::Ordinals assign_ordinals(const model::Ordinals& known, const std::vector<std::string>& hosts) {
  std::int64_t last = 0;
  for (const auto& [host, number] : known) last = std::max(last, number);
  model::Ordinals result = known;
  for (const auto& host : hosts) {
    if (!result.contains(host)) result[host] = ++last;
  }
  return result;
}

}  // namespace herdc::sema
