#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/model/views.h"
#include "compiler/support/base/file_system.h"

/// Queries on the model that several rules share.
namespace herdc::checks {

using model::all;
using model::AnyView;
using model::AppView;
using model::Declaration;
using model::DeclId;
using model::HostId;
using model::ImageView;
using model::Model;
using model::PortView;
using model::ProxyView;
using model::ServiceView;
using model::VolumeView;
using model::Workload;
using ImageRef = model::Typed<DeclId>;

/// A string that a container's process receives.
struct ProcessString {
  std::string name;  ///< the environment variable, or the field: "args", "entrypoint" or "cmd"
  std::string text;
  Span span;
};

/// Returns the strings in the environment, the command and the arguments of `workload`, in that order.
/// A string that differs per host is listed for every host, or only for `host` if that is valid.
std::vector<ProcessString> process_strings(Workload workload, HostId host = {});

struct Process {
  Workload workload;
  std::vector<ProcessString> strings;
};
/// Returns each workload with its `process_strings`. Many rules search them, so they are collected once.
std::shared_ptr<const std::vector<Process>> all_processes(const Model& model);

/// Returns the settings of a workload in lowercase, for a search for options: its variables, its command, its
/// configuration files and the Dockerfiles of its images. Each starts on a new line.
std::string settings_text(const Model& model, Workload workload);

/// Returns the value that puts the container of a workload or a job into the host's network, if there is one.
model::View host_network(const Declaration& owner, model::Typed<std::string> network);

/// Returns the environment variable `name` of `workload`. See `model::env_value`.
AnyView env_var(Workload workload, std::string_view name);

/// Returns a copy of `workload` whose `env` and `args` include the defaults of its images. Library images are
/// ignored, because their defaults are known to be correct.
Declaration with_image_defaults(const Model& model, Workload workload);

/// Returns whether `span` is in the definition of the workload's image, which other workloads may share.
bool is_set_by_image(const Model& model, Workload workload, Span span);

/// Returns `image` and the images that it is built on, nearest first. A `base` declaration ends the list and
/// is not included.
std::vector<ImageView> image_chain(const Model& model, ImageRef image);

/// Returns whether all contents of `image` are known: it is plain Debian or Ubuntu, plus generated steps.
bool has_known_contents(const Model& model, ImageRef image);

/// Returns whether a repository is that of plain Debian or Ubuntu.
bool is_plain_distribution(std::string_view repository);

/// Returns the image's own Dockerfile, or null if the Dockerfile is generated.
const model::InputFile* dockerfile_of(const Model& model, ImageView image);

/// Returns the number of hosts of a service, or the `instances` of an app.
std::int64_t instance_count(Workload workload);

/// Returns the number of a service's port on the host, or std::nullopt if the port has no number.
std::optional<std::int64_t> published_number(PortView port);

/// Formats names for a message: "`ops1`, `ops2` and `ops3`".
std::string quoted_names(const Model& model, const std::vector<HostId>& hosts);

/// Returns whether `range` has an element that is equal to `value`.
template <class Range, class T>
bool contains(const Range& range, const T& value) {
  return std::find(std::begin(range), std::end(range), value) != std::end(range);
}

/// Returns whether a part of `variable` between underscores is one of the lowercase `words`.
bool name_has_word(std::string_view variable, std::span<const std::string_view> words);

/// Returns whether a string such as `git clone …` or `SETTINGS_REPO` names something to download at startup.
bool is_fetched_at_startup(const ProcessString& string);

}  // namespace herdc::checks
