#include "compiler/checks/queries.h"

#include "compiler/support/base/text.h"

#include <fmt/format.h>

#include "compiler/model/apps.h"
#include "compiler/model/environment.h"
#include "compiler/model/tables.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/regex.h"

namespace herdc::checks {
namespace {

void collect_strings(std::string_view name, AnyView value, HostId host, std::vector<ProcessString>& strings) {
  if (host.valid()) value = value.at(host);
  if (!value) return;
  if (const auto text = value.as_string()) return strings.push_back({std::string(name), *text, text.span()});
  if (const auto list = value.as_list()) {
    for (const auto item : list) collect_strings(name, item, host, strings);
  } else if (value.varies()) {
    for (const auto own : value.variants()) collect_strings(name, own, host, strings);
  } else {
    for (const auto& [key, item] : value.as_map()) collect_strings(key, item, host, strings);
  }
}

/// Returns the field that replaces the image's entrypoint: `entrypoint` of a service or `cmd` of an app.
AnyView own_command(Workload workload) {
  return AnyView(workload.is_app() ? AppView(*workload).cmd().raw()
                                   : ServiceView(*workload).entrypoint().raw());
}

/// Returns a list field of the nearest image that sets it.
template <class Accessor>
model::List inherited_list(const std::vector<ImageView>& images, Accessor field) {
  for (const auto image : images) {
    if (const auto list = (image.*field)()) return list.items();
  }
  return {};
}

std::vector<Process> collect_processes(const Model& model) {
  std::vector<Process> processes;
  for (const auto workload : all<Workload>(model)) processes.push_back({workload, process_strings(workload)});
  return processes;
}

void replace_field(Declaration& declaration, std::string_view name, model::Value value) {
  declaration.fields.set({*schema::find_field(declaration.kind, name), std::move(value)});
}

}  // namespace

std::vector<ProcessString> process_strings(Workload workload, HostId host) {
  const auto env = workload.env();
  const auto args = workload.args();
  std::vector<ProcessString> strings;
  strings.reserve(env.size() + args.size() + 1);
  for (const auto& [name, value] : env) collect_strings(name, value, host, strings);
  collect_strings(workload.is_app() ? "cmd" : "entrypoint", own_command(workload), host, strings);
  collect_strings("args", AnyView(args.raw()), host, strings);
  for (const auto& [name, value] : model::raw_variables(*workload)) {
    collect_strings(name, AnyView(value), host, strings);
  }
  return strings;
}

std::shared_ptr<const std::vector<Process>> all_processes(const Model& model) {
  return model::derived(model, collect_processes);
}

model::View host_network(const Declaration& owner, model::Typed<std::string> network) {
  const auto raw_networks = AnyView(model::raw_field(owner, {"networks"})).as_list();
  if (raw_networks && raw_networks.empty()) return raw_networks;  // Marathon's default is the host's network

  // Docker receives the name of a network in the same option as its modes, such as `container:NAME`.
  std::vector modes{network, AnyView(model::raw_field(owner, {"container", "docker", "network"})).as_string(),
                    AnyView(model::raw_field(owner, {"ip_address", "network_name"})).as_string()};
  for (const auto entry : raw_networks) {
    modes.push_back(entry.as_map()["mode"].as_string());
    modes.push_back(entry.as_map()["name"].as_string());
  }
  // The keepalived of a proxy needs host networking and opens no port. It gets the mode as a default.
  static const Regex isolated("[[:alnum:]][[:alnum:]_./-]*");
  const auto is_host = [](auto mode) {
    return mode.is_set() && (to_lower(*mode) == "host" || !isolated.matches(*mode));
  };
  const auto found = std::ranges::find_if(modes, is_host);
  return found == modes.end() ? model::View() : *found;
}

std::string settings_text(const Model& model, Workload workload) {
  std::string text;
  const auto merged = with_image_defaults(model, workload);
  for (const auto& string : process_strings(Workload(merged))) {
    const bool is_word = string.name == "args" || string.name == "entrypoint";
    text += is_word ? " " + string.text : "\n" + string.name + "=" + string.text + "\n";
  }
  const auto add_files = [&](model::Typed<model::Files> named) {
    for (const auto id : named->files) text += "\n" + model.files[id].bytes;
  };
  if (const auto service = model::as<ServiceView>(*workload)) {
    for (const auto named : service.config().files()) add_files(named);
    for (const auto& [path, named] : service.config().mounts()) add_files(named);
    for (const auto& [path, content] : service.config().content()) {
      for (const auto variant : AnyView(content).variants()) text += "\n" + variant.text().value_or("");
    }
  }
  for (const auto image : image_chain(model, workload.image())) {
    if (const auto* file = dockerfile_of(model, image)) text += "\n" + file->bytes;
  }
  auto lines = split(to_lower(text), "\n");
  // A stock configuration file lists every option in a comment.
  std::erase_if(lines, [](const std::string& line) { return trim(line, " \t").starts_with('#'); });
  return join(lines, "\n");
}

AnyView env_var(Workload workload, std::string_view name) {
  return AnyView(model::env_value(*workload, name));
}

Declaration with_image_defaults(const Model& model, Workload workload) {
  auto merged = *workload;
  auto images = image_chain(model, workload.image());
  std::erase_if(images, [](ImageView image) { return image->library; });
  if (images.empty()) return merged;
  auto env = workload.env().items();
  for (const auto image : images) env.insert(image.env().items().begin(), image.env().items().end());
  auto args = workload.args().items();
  if (!own_command(workload)) {
    if (args.empty()) args = inherited_list(images, &ImageView::command);
    const auto entrypoint = inherited_list(images, &ImageView::entrypoint);
    args.insert(args.begin(), entrypoint.begin(), entrypoint.end());
  }
  replace_field(merged, "env", model::make_shared_value(std::move(env), {}));
  replace_field(merged, "args", model::make_shared_value(std::move(args), {}));
  return merged;
}

bool is_set_by_image(const Model& model, Workload workload, Span span) {
  for (const auto image : image_chain(model, workload.image())) {
    for (const auto& entry : image->fields) {
      if (is_inside(span, entry.value.span)) return true;
    }
  }
  return false;
}

std::vector<ImageView> image_chain(const Model& model, ImageRef image) {
  std::vector<ImageView> images;
  for (const auto* declaration : model::image_ancestry(model, image.raw())) images.emplace_back(*declaration);
  return images;
}

bool has_known_contents(const Model& model, ImageRef image) {
  const auto images = image_chain(model, image);
  const auto base = model::as<model::BaseView>(model, images.empty() ? image : images.back().base());
  return is_plain_distribution(base.repository().value_or(""));
}

bool is_plain_distribution(std::string_view repository) {
  const auto name = repository.substr(repository.rfind('/') + 1);
  return name == "debian" || name == "ubuntu";
}

const model::InputFile* dockerfile_of(const Model& model, ImageView image) {
  const auto context = image.dockerfile();
  if (!context) return nullptr;
  for (const auto id : context->files) {
    if (model.files[id].path == context->path) return &model.files[id];
  }
  return nullptr;
}

std::int64_t instance_count(Workload workload) {
  return workload.is_app() ? *AppView(*workload).instances() : std::ssize(ServiceView(*workload).on());
}

std::optional<std::int64_t> published_number(PortView port) {
  if (port.publish() == false) return std::nullopt;
  return (port.host_port() ? port.host_port() : port.listen()).optional();
}

std::string quoted_names(const Model& model, const std::vector<HostId>& hosts) {
  std::vector<std::string> names;
  for (const auto host : hosts) names.push_back(fmt::format("`{}`", model.hosts[host].name));
  return enumerate(names);
}

bool name_has_word(std::string_view variable, std::span<const std::string_view> words) {
  return std::ranges::any_of(split(to_lower(variable), "_"),
                             [&](const auto& part) { return contains(words, part); });
}

bool is_fetched_at_startup(const ProcessString& string) {
  constexpr std::string_view words[] = {"clone", "download", "fetch", "pull", "repo", "repository"};
  constexpr std::string_view commands[] = {"git clone ", "git fetch ", "git pull ", "curl ", "wget "};
  return name_has_word(string.name, words) || std::ranges::any_of(commands, [&](auto command) {
           return string.text.find(command) != std::string::npos;
         });
}

}  // namespace herdc::checks
