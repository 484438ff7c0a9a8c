#pragma once

#include "tools/deploy/planner/planner.h"

namespace herdc::deploy {

/// An image of the project that a plan may put into service.
struct NewImage {
  Deployment::Image image;
  Names users = {};           ///< the services, jobs and apps to which it is new
  bool is_scheduled = false;  ///< a scheduler pulls it by its digest, and does not compare its ID
};

/// By `image::build_key`.
using NewImages = std::map<std::string, NewImage>;

/// Returns the new images of a deployment, or none if its plan is empty.
///
/// Every image in the scope is new unless `reports` show that its user already has it, so a new type of step
/// cannot start an image unnoticed. A host's report exempts only that host and its scheduler.
NewImages new_images_of_deployment(const Plan& plan, const Scope& scope, const HostReports& reports);

/// Returns the keys of the images that the steps of `plan` have run and not rolled back, or may have, and of
/// those that `reports` show to be in use already.
Names images_in_service(const Plan& plan, const Scope& scope, const HostReports& reports);

/// Returns all images of the hosts that a plan reinstalls. Other maintenance starts only deployed versions.
NewImages new_images_of_maintenance(const Plan& plan, const Scope& scope);

}  // namespace herdc::deploy
