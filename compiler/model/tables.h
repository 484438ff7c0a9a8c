#pragma once

#include <bit>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/model/views.h"

/// Tables that are derived from a model. A check or a backend that runs for each declaration uses these
/// instead of scanning the model, which would make it quadratic.
namespace herdc::model {

/// Returns `derive(model, id)`. After `mark_finished`, it is computed only on first use. `derive` must not
/// read `Declaration::valid`, which validation changes later.
template <class T, class... Id>
  requires(sizeof...(Id) <= 1)
std::shared_ptr<const T> derived(const Model& model, T (*derive)(const Model&, Id...), Id... id) {
  const auto compute = [&] { return std::make_shared<const T>(derive(model, id...)); };
  if (!model.is_finished()) return compute();
  const TableCache::Key key{std::bit_cast<std::uintptr_t>(derive), (0U + ... + id.index)};
  return std::static_pointer_cast<const T>(model.tables.get(key, std::cref(compute)));
}

/// Returns the edges that start at `id`, in the order of `Model::edges`.
std::vector<const Edge*> edges_from(const Model& model, DeclId id);
/// Returns the edges that end at `id`, in the order of `Model::edges`.
std::vector<const Edge*> edges_to(const Model& model, DeclId id);

/// Returns the hosts that are called `name`, including retired ones and those of other clusters.
std::vector<HostId> hosts_named(const Model& model, std::string_view name);

/// Returns the secrets in use that are called `name`. There are several only after an error.
std::vector<SecretView> secrets_named(const Model& model, std::string_view name);

/// Returns the services that mount `volume` or another one with the same `host_path`, sorted by name.
std::vector<ServiceView> services_mounting(const Model& model, VolumeView volume);
/// Returns those of `services_mounting` whose mount is writable.
std::vector<ServiceView> services_writing(const Model& model, VolumeView volume);

/// Returns the services that adopt a container of the Compose project with `prefix`, such as "shop/". They
/// are sorted by name.
std::vector<ServiceView> services_adopting(const Model& model, std::string_view prefix);

/// Returns the services that `expand_replicas` has added for `original`, in order.
std::vector<DeclId> replicas_of(const Model& model, DeclId original);

/// The `dockerfile::stage_chain` of the Dockerfile of an image.
struct TargetStage {
  FileId source;
  std::vector<dockerfile::Instruction> instructions;
};
/// Returns the target stage of an image, which has no instructions unless the image has a `dockerfile`.
std::shared_ptr<const TargetStage> target_stage(const Model& model, DeclId image);

}  // namespace herdc::model
