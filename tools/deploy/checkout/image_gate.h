#pragma once

#include "tools/audit/passed_audits.h"
#include "tools/deploy/checkout/checkout.h"
#include "tools/deploy/checkout/signed_builds.h"
#include "tools/deploy/executor/image_archives.h"
#include "tools/deploy/planner/new_images.h"

namespace herdc::deploy {

/// Enforces the Dockerfile-only rule for the images that a command puts into service. Any commit can edit
/// herd.lock, so an entry there proves nothing.
class ImageGate {
 public:
  /// `signatures` is set if the project has herd.signers.
  ImageGate(const Checkout& checkout, std::optional<SignedBuilds>& signatures, pin::RegistryLogins& logins,
            const EventSink& emit, Environment& environment)
      : checkout_(checkout),
        signatures_(signatures),
        logins_(logins),
        emit_(emit),
        environment_(environment),
        passed_(environment) {}

  /// Requires a signature for each image if the project signs its builds, and otherwise an audit. Reads an
  /// image only if it has not passed on this machine before. Returns false after an error or an interrupt.
  bool admit(const NewImages& images, ImageArchives& archives);

  /// Accepts the digest of a build that this command has pushed, perhaps to a registry that only hosts reach.
  void trust_push(const model::Build& build);
  /// Accepts a build that this machine has deployed before, under whatever reference it has today. The audit
  /// would need the Dockerfiles of the herdc that made it. Its signature is still required.
  void trust_deployed(const std::string& key, const model::Build& build) { deployed_[key] = build; }

 private:
  Status check(const std::string& key, const NewImage& wanted, ImageArchives& archives);
  Status require_signature(const std::string& key, const Deployment::Image& image);
  Status require_audit(const Deployment::Image& image, ImageArchives& archives);
  Status require_digest(const Deployment::Image& image);

  const Checkout& checkout_;
  std::optional<SignedBuilds>& signatures_;
  pin::RegistryLogins& logins_;
  const EventSink& emit_;
  Environment& environment_;
  tools::PassedAudits passed_;
  Builds deployed_;                   ///< see `trust_deployed`
  tools::Expectations expectations_;  ///< of the compilation that `admit` checks
};

}  // namespace herdc::deploy
