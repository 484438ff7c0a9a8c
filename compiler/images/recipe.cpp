#include "compiler/images/recipe.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/commands.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/images/packages.h"
#include "compiler/images/quoting.h"
#include "compiler/images/steps.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

using model::ImageView;
using Strings = model::ListView<model::Typed<std::string>>;

constexpr std::string_view apt_install =
    "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends";

/// Replaces the present date for programs such as useradd. It is 1980-01-02, because ZIP has no earlier year.
/// Source: reproducible-builds.org, "SOURCE_DATE_EPOCH specification".
constexpr std::string_view fixed_date = "SOURCE_DATE_EPOCH=315619200";

/// Deletes the logs, caches, keys and IDs that differ between two installations of the same packages. It must
/// be in the same RUN, or the layer would keep them. The key of ssl-cert stays if the configuration of an
/// installed program refers to it, because that program would not start.
constexpr std::string_view apt_clean_up =
    "    && rm -rf /var/lib/apt/lists/*\n"
    "        /var/log/apt/* /var/log/alternatives.log /var/log/dpkg.log /var/log/fontconfig.log\n"
    "        /var/cache/apt/*.bin /var/cache/apt/archives/*.deb /var/cache/debconf/*-old\n"
    "        /var/cache/fontconfig/* /var/cache/ldconfig/aux-cache\n"
    "        /etc/bind/rndc.key /etc/ssh/ssh_host_* /var/lib/dbus/machine-id\n"
    "    && truncate --no-create --size 0 /etc/machine-id\n"
    "    && { grep -rqs snakeoil /etc || find /etc -lname '*snakeoil.key' | grep -q .\n"
    "        || find /etc -name 'ssl-cert-snakeoil.*' -delete -o -lname 'ssl-cert-snakeoil.*' -delete; }";

/// The directory of a context that holds the files of the standard library. The generated `.gitattributes`
/// collapses it in reviews, so it must never hold a file of the project.
constexpr std::string_view library_directory = "std";

/// Returns the `user` of `image` or of its nearest ancestor that sets one.
model::Typed<std::string> inherited_user(const model::Model& model, ImageView image) {
  while (image && !image.user()) image = model::as<ImageView>(model, image.base());
  return image.user();
}

class RecipeBuilder {
 public:
  RecipeBuilder(const model::Model& model, ImageView image, std::string architecture, DiagnosticSink& sink)
      : model_(model), image_(image), architecture_(std::move(architecture)), sink_(sink) {}

  Recipe run(std::string_view from) {
    add("FROM", std::string(from), {image_.base().span(), image_->span});
    add_steps();
    add_map("ENV", image_.env());
    add_map("LABEL", image_.labels());
    add_workdir();
    add_health();
    add_exec("ENTRYPOINT", image_.entrypoint());
    add_exec("CMD", image_.command());
    return std::move(recipe_);
  }

 private:
  void add(std::string_view keyword, std::string rest, std::vector<Span> origins) {
    const auto size = keyword.size() + 1 + rest.size();
    if (size > max_dockerfile_line_bytes) {
      sink_.report(catalog::dockerfile_line_too_long, origins[0], keyword, size)
          .with_label(fmt::format("the limit is {} bytes", max_dockerfile_line_bytes));
    }
    recipe_.instructions.push_back({keyword, std::move(rest), std::move(origins)});
  }

  /// Quotes `text` for an instruction that expands `$`. `subject` names it in diagnostics.
  std::string word(std::string_view text, std::string_view subject, Span span) {
    if (const auto problem = validate_dockerfile_word(text)) {
      sink_.report(catalog::bad_dockerfile_word, span, std::string(subject), *problem);
    }
    return dockerfile_word(text);
  }

  void check_secret(std::string_view name, std::string_view text, Span span) {
    if (const auto found = dockerfile::find_secret(name, text, "the command")) {
      report_secret(*found, span, image_->span, sink_);
    }
  }

  void add_map(std::string_view keyword, model::MapView<model::AnyView> entries) {
    for (const auto& [key, value] : entries) {
      const auto text = model::word(model_, *value);
      check_secret(key, text, value.span());
      add(keyword, dockerfile_word(key) + "=" + word(text, "`" + key + "`", value.span()), {value.span()});
    }
  }

  void add_workdir() {
    const auto path = image_.workdir();
    if (!path) return;
    if (is_kernel_directory(*path)) {
      sink_.report(catalog::kernel_directory, path.span(), *path)
          .with_fix(diagnostics::removal_fix(path.span()));
    }
    add("WORKDIR", word(*path, "the path", path.span()), {path.span()});
  }

  /// Checks a command and returns its exec form. An empty command is reported at `span`.
  std::string exec(Strings command, Span span) {
    for (const auto argument : command) {
      if (argument->find('\0') != std::string::npos) {
        sink_.report(catalog::nul_byte, argument.span(), "this argument");
      }
    }
    for (std::size_t i = 0; i < command.size(); ++i) {
      check_secret(i == 0 ? "" : dockerfile::pending_option(*command[i - 1]), *command[i], command[i].span());
    }
    if (command.empty()) sink_.report(catalog::empty_command, span);
    return exec_form(command.to_vector());
  }

  void add_exec(std::string_view keyword, Strings command) {
    if (command) add(keyword, exec(command, command.span()), {command.span()});
  }

  void add_health() {
    const auto health = image_.health();
    if (!health) return;
    add("HEALTHCHECK",
        fmt::format("--interval={} --timeout={} --start-period={} --retries={} CMD {}",
                    docker_duration(*health.interval()), docker_duration(*health.timeout()),
                    docker_duration(*health.start_period()), *health.retries(),
                    exec(health.command(), health.span())),
        {health.span()});
  }

  // Steps need root, so the `user` of a parent image is reset before them and restored afterward. The USER of
  // a base or of a user-written Dockerfile is not reset.
  void add_steps() {
    const auto user = inherited_user(model_, image_);
    const auto steps = image_.steps();
    const auto origin = image_.user().span();
    const bool inherited = user && !image_.user().is_set();
    if (inherited && !steps.empty()) add("USER", "0:0", {origin, user.span()});
    bool has_date = false;
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (!steps[i].copy() && !std::exchange(has_date, true)) {
        add("ARG", std::string(fixed_date), {steps[i].span()});
      }
      if (steps[i].apt()) add_apt(steps[i].apt());
      if (steps[i].package()) add_package(steps[i].package());
      if (steps[i].run()) add_run(steps[i].run());
      if (steps[i].copy()) add_copy(steps[i], i + 1);
    }
    if (user && (!inherited || !steps.empty())) {
      add("USER", word(*user, "the user", origin), {origin, user.span()});
    }
  }

  void add_apt(Strings packages) {
    auto text = fmt::format("apt-get update\n    && {}\n", apt_install);
    for (const auto package : packages) text += fmt::format("        {}\n", artifact::posix_word(*package));
    add("RUN", text.append(apt_clean_up), {packages.span()});
  }

  void add_package(model::AptPackageView source) {
    const auto* pin = ThirdPartyPackage{source, {}, architecture_}.pin(model_);
    if (pin == nullptr) {  // the step fails even if the Dockerfile is built without images/build.sh
      return add(
          "RUN",
          fmt::format("echo {} && false", artifact::posix_word("run herdc lock to pin " + *source.name())),
          {source.span()});
    }
    add("RUN",
        fmt::format("apt-get update\n"
                    "    && {0} ca-certificates curl\n"
                    "    && curl --fail --silent --show-error --location --output /tmp/package.deb\n"
                    "        {1}\n"
                    "    && echo '{2}  /tmp/package.deb'\n"
                    "        | sha256sum --check\n"
                    "    && {0} /tmp/package.deb\n"
                    "    && rm /tmp/package.deb\n{3}",
                    apt_install, artifact::posix_word(pin->url),
                    pin->digest.substr(pin->digest.find(':') + 1), apt_clean_up),
        {source.span()});
  }

  void add_run(model::Typed<std::string> command) {
    const auto span = command.span();
    check_secret("", *command, span);
    if (command->find('\0') != std::string::npos) sink_.report(catalog::nul_byte, span, "this command");
    report_step(
        steps_.run(dockerfile::shell_words(*command)), [&](std::size_t) { return span; }, image_->span,
        sink_);
    add("RUN", run_form(*command), {span});
  }

  void add_copy(model::StepView step, std::size_t number) {
    const auto copy = step.copy();
    const auto mode = step.mode();
    const bool single = copy->files.size() == 1 && model_.files[copy->files[0]].path == copy->path;
    if (mode && !single) sink_.report(catalog::mode_of_directory, mode.span(), copy->path);
    report_secret_files(model_, copy, image_, sink_);
    const auto name = context_name(copy->path, number);
    std::map<std::string, std::string> evidence;
    for (const auto id : copy->files) {
      const auto& file = model_.files[id];
      const auto path = single ? name : name + file.path.substr(copy->path.size());
      // Files in the context have mode 0644 or 0755, because Git does not preserve other bits.
      recipe_.files.push_back({path, id, mode ? mode == "0755" : file.executable, copy.span()});
      evidence[file.path] = dockerfile::packed_root_evidence(file.bytes);
    }
    for (const auto& root : dockerfile::root_file_systems(evidence)) {
      report_root(root, copy.span(), image_->span, sink_);
    }
    const auto target = word(*step.to(), "the path", step.to().span());
    const auto source = single ? name : name + "/";
    const bool is_plain = target == *step.to();
    add("COPY", is_plain ? source + " " + target : exec_form({source, target}),
        {copy.span(), step.to().span()});
  }

  /// Returns the path in the context for the file or directory `path`, which step `number` copies. It keeps
  /// its name, and moves to a directory of the step if that name is taken, ignoring case.
  std::string context_name(std::string_view path, std::size_t number) {
    const auto directory = path.starts_with(standard_prefix) ? fmt::format("{}/", library_directory) : "";
    const std::string name(dockerfile::base_name(path));
    const bool is_free = taken_.insert(to_lower(directory + name)).second;
    return is_free ? directory + name : fmt::format("{}step-{}/{}", directory, number, name);
  }

  const model::Model& model_;
  ImageView image_;
  const std::string architecture_;
  DiagnosticSink& sink_;
  Recipe recipe_;
  std::set<std::string> taken_ = {"dockerfile", ".dockerignore", "dockerfile.dockerignore",
                                  std::string(library_directory)};
  dockerfile::Stage steps_;
};

}  // namespace

Recipe recipe(const model::Model& model, model::DeclId image, std::string_view from,
              const std::string& architecture, DiagnosticSink& sink) {
  return RecipeBuilder(model, ImageView(model[image]), architecture, sink).run(from);
}

}  // namespace herdc::image
