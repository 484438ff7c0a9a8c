#pragma once

#include <optional>
#include <string>

#include "compiler/model/database_facts.h"
#include "compiler/model/views.h"

/// The official images of databases.
namespace herdc::model {

/// The official image that a service or an app runs.
struct OfficialDatabase {
  const DatabaseFacts* facts;
  std::string tag;  ///< Empty if the reference has only a digest, or is that of a derived image.
  Span span;        ///< The `base`, the string or the `FROM` that names the image, or else the data's mount.
};

/// Returns the official image that the image of `workload` is, or is built on. One that a third party has
/// derived, such as postgis/postgis, counts if the workload sets one of the `init_env` and has a writable
/// volume at the `data_path`. Returns std::nullopt for any other image, and if the workload keeps no data in
/// it: it is a job or a cache, or has `database = false`.
std::optional<OfficialDatabase> official_database(const Model& model, const Declaration& workload);

/// Returns whether `workload` contains one of the `replica_words`.
bool has_configured_replicas(const Declaration& workload, const DatabaseFacts& facts);

/// Returns whether an image of `workload` declares a database, or else whether it has an `official_database`.
bool is_database(const Model& model, const Declaration& workload);

/// Returns whether there is any sign of a database, even one that `is_database` does not accept: an official
/// image that may be a cache, or a mount or a `VOLUME` at a `data_path`. `database = false` overrides these.
bool may_be_database(const Model& model, const Declaration& workload);

}  // namespace herdc::model
