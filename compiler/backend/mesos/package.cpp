// The Mesos package of a pool of agents.

#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/mesos/agent_pool.h"
#include "compiler/images/packages.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/catalog.h"

namespace herdc::mesos {
namespace {

constexpr std::string_view clusterd_package = "aventer-mesos";

bool is_armored(const model::InputFile& key) {
  return key.bytes.starts_with("-----BEGIN ");
}

bool ends_with_apt_operator(std::string_view text) {
  return text.ends_with('-') || text.ends_with('+');
}

// Source: Debian Policy 5.6.12. apt would read anything else as a pattern or a suite, and a trailing `-` or
// `+` as a command.
bool is_package_version(std::string_view text) {
  const auto parts = split(text, ":");
  const std::string_view rest = parts.back();
  const bool epoch = parts.size() == 1 || (parts.size() == 2 && is_count(parts.front()));
  return epoch && !rest.empty() && is_digit(rest.front()) && !ends_with_apt_operator(rest) &&
         std::all_of(rest.begin(), rest.end(), [](char c) {
           return is_letter(c) || is_digit(c) || std::string_view(".+-~").find(c) != std::string_view::npos;
         });
}

// provision.sh looks the name up in the output of `apt-mark showhold`, which lists bare names.
std::string validate_package_name(std::string_view name) {
  if (name.find('=') != std::string_view::npos) return "set the version in the field `version`";
  if (name.find(':') != std::string_view::npos) return "the host's architecture is always used";
  return ends_with_apt_operator(name) ? "apt-get treats a trailing `+` or `-` as a command" : "";
}

// A suite that ends in a slash is a directory and has no components; any other needs one. Source:
// sources.list(5).
std::string expected_components(const Package& package) {
  const bool directory = package.suite.ends_with('/');
  if (directory == package.components.empty()) return "";
  return directory ? fmt::format("empty for the suite `{}`, which is a directory", package.suite)
                   : fmt::format("non-empty for the suite `{}`, which does not end in `/`", package.suite);
}

std::string validate_key(const model::InputFile& key) {
  if (key.bytes.find("PRIVATE KEY BLOCK") != std::string::npos) return "it contains a private key";
  if (is_armored(key)) {
    return key.bytes.starts_with("-----BEGIN PGP PUBLIC KEY BLOCK-----")
               ? ""
               : "it contains another kind of armored data";
  }
  // The tag of a public-key packet in the old and the new format. Source: RFC 4880.
  const auto first = key.bytes.empty() ? 0U : static_cast<unsigned char>(key.bytes.front());
  return (first & 0xFCU) == 0x98U || first == 0xC6U ? "" : "it does not start with a public-key packet";
}

model::TargetsView targets_of(const model::Model& model) {
  return model::ClusterView(model[model.cluster]).targets();
}

/// Returns the pool's own package or, unless the cluster has Mesosphere's layout, the ClusterD package that
/// the image of its masters installs.
model::AptPackageView package_of(const model::Model& model, model::SlavesView pool) {
  if (pool.package() || targets_of(model).layout() == "mesosphere") return pool.package();
  auto image = model::as<model::ImageView>(model, model::ServiceView(model[*pool.masters()]).image());
  // The bound ends a cycle of bases, which is reported elsewhere.
  for (auto left = model.declarations.size(); image && left > 0; --left) {
    for (const auto step : image.steps()) {
      if (step.package().name() == clusterd_package) return step.package();
    }
    image = model::as<model::ImageView>(model, image.base());
  }
  return pool.package();
}

void check_source(const Package& package, model::AptPackageView source, DiagnosticSink& sink) {
  if (const auto problem = validate_package_name(package.name); !problem.empty()) {
    sink.report(catalog::bad_text, source.name().span(), package.name, "a package name", problem);
  }
  const auto expected = expected_components(package);
  if (expected.empty()) return;
  // Non-empty components may be the default, so point at the suite in that case.
  const auto span = package.components.empty() ? source.components().span() : source.suite().span();
  const auto found = package.components.empty() ? "empty" : join(package.components, " ");
  auto& problem = sink.report(catalog::out_of_range, span, "components", expected, found);
  if (!package.components.empty()) problem.with_hint("write `components = []`");
}

void check_clusterd_targets(model::TargetsView targets, model::SlavesView pool, DiagnosticSink& sink) {
  const auto report = [&](Span span, const std::string& reason) {
    sink.report(catalog::package_of_other_target, span, std::string(clusterd_package), reason)
        .with_note(pool->span, "these agents install it")
        .with_hint("remove this setting, or give the agents a `package` that matches it");
  };
  if (targets.layout() == "mesosphere") {
    report(targets.layout().span(), "it has the layout \"clusterd\"");
  } else if (parse_version(targets.mesos().value_or("1.11")) < Version{1, 11}) {
    report(targets.mesos().span(), "it is Mesos 1.11");
  }
}

}  // namespace

bool uses_clusterd(const model::Model& model, model::SlavesView pool) {
  const auto layout = targets_of(model).layout();
  return layout ? layout == "clusterd" : package_of(model, pool).name() == clusterd_package;
}

Span layout_span(const model::Model& model, model::SlavesView pool) {
  const auto layout = targets_of(model).layout();
  return layout ? layout.span() : package_of(model, pool).span();
}

void check_installation(const model::Model& model, model::DeclId pool, DiagnosticSink& sink) {
  if (package_of(model, model::SlavesView(model[pool]))) return;
  const auto mark = sink.mark();
  sink.report(catalog::no_mesos_package, model[pool].span, model[pool].path)
      .with_hint("set `package`; ClusterD for Debian 12 is `std.mesos.package`");
  model::attach_owner(model[pool], mark, sink);
}

std::optional<Package> read_package(const model::Model& model, model::SlavesView pool,
                                    const std::string& program, DiagnosticSink& sink) {
  const auto source = package_of(model, pool);
  if (!source) return std::nullopt;
  Package package{.repository = *source.repository(),
                  .suite = *source.suite(),
                  .components = source.components().to_vector(),
                  .name = *source.name(),
                  .version = source.version().value_or(""),
                  .span = source.span()};
  if (source.key()) {
    package.key = &model.files[source.key()->files.front()];
    package.key_span = source.key().span();
    // apt determines the format of a key from the file extension.
    package.key_file =
        fmt::format("etc/apt/keyrings/herd-{}.{}", program, is_armored(*package.key) ? "asc" : "gpg");
    if (const auto problem = validate_key(*package.key); !problem.empty()) {
      sink.report(catalog::not_a_public_key, source.key().span(), package.key->path, problem)
          .with_hint("export the key with `gpg --armor --export KEY`");
    }
    if (!source.version()) {
      sink.report(catalog::missing_field, source.span(), "this package", "`version`")
          .with_hint("set the version, or remove `key` so that `herdc lock` pins the newest one");
    }
  }
  if (source.version() && !is_package_version(package.version)) {
    sink.report(catalog::bad_package_version, source.version().span(), package.version)
        .with_hint("use one exact version as shown by `apt-cache policy`: \"1.11.0-2.0.1\"");
  }
  if (const auto* pin = image::ThirdPartyPackage{source, {}, topology::architecture_of(*pool)}.pin(model);
      pin != nullptr && !source.key()) {
    package.version = pin->version;
    package.url = pin->url;
    package.sha256 = pin->digest.substr(pin->digest.find(':') + 1);
  }
  check_source(package, source, sink);
  if (package.name == clusterd_package) {
    // It depends on libcurl4-nss-dev, which Debian 13 has dropped. Source: ClusterD 1.11.0-0.9.0,
    // CMakeLists.txt.
    if (package.suite == "bookworm") package.release = package.suite;
    check_clusterd_targets(targets_of(model), pool, sink);
  }
  return package;
}

}  // namespace herdc::mesos
