#pragma once

#include "compiler/backend/docker/container.h"
#include "compiler/formats/artifact/document.h"
#include "tools/up/selection.h"

/// The flags of `docker create` for a container, and their equivalents in Compose.
namespace herdc::local {

/// The flag `--name=value`, or an argument of the program if `name` is empty.
struct Flag {
  std::string name;
  std::string value;
  bool varies = false;  ///< The value differs between hosts.
};

/// Returns the flags and arguments of a service on the host in row `index`, without its secrets.
std::vector<Flag> service_flags(const docker::Container& container, std::size_t index);

/// Returns the flags and arguments that a scheduler would give the task `index` of an app or a job, without
/// its secrets.
std::vector<Flag> task_flags(const model::Model& model, const Unit& unit, std::size_t index);

/// Adds `flag` to the definition of a Compose service, unless it does not apply locally.
void apply(const Flag& flag, artifact::Document& service);

/// Makes Docker check a Compose service every few seconds if it would do so once a minute, which is the
/// default. Compose waits for Docker's result, unlike a deployment. `image_interval` is that of the image's
/// HEALTHCHECK.
void shorten_default_interval(std::string_view image_interval, artifact::Document& service);

/// Returns a string that Compose does not interpolate.
artifact::Document literal(std::string_view text);

/// Appends `item` to the list `key` of `object`, and creates the list if necessary.
void append(artifact::Document& object, const std::string& key, artifact::Document item);

}  // namespace herdc::local
