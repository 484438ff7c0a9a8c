#include "tools/deploy/checkout/image_gate.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/artifact/advice.h"
#include "compiler/model/views.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/render_text.h"
#include "tools/deploy/executor/rollout/progress.h"
#include "tools/deploy/executor/waits/wait.h"
#include "tools/lock/new_layers.h"
#include "tools/lock/pin_images.h"

namespace herdc::deploy {
namespace {

Failure advise_rebuild(const std::string& reason, const Deployment::Image& image) {
  return {artifact::advice("{}\nTo build it from its Dockerfile, run `herdc deploy --rebuild {}`.", reason,
                           image.name)};
}

model::Build build_of(const Deployment::Image& image) {
  return {.reference = image.reference, .id = image.id, .digest = image.digest, .context = ""};
}

}  // namespace

bool ImageGate::admit(const NewImages& images, ImageArchives& archives) {
  expectations_ = tools::expectations_of(checkout_.compiled().compilation);
  bool are_admitted = true;
  for (const auto& [key, wanted] : images) {
    const auto checked = check(key, wanted, archives);
    if (was_interrupted()) return false;
    if (checked) continue;
    const Words users(wanted.users.begin(), wanted.users.end());
    emit_(Event::error(
        fmt::format("image {} is refused for {}: {}", key, join(users, ", "), checked.failure().message)));
    are_admitted = false;
  }
  return are_admitted;
}

void ImageGate::trust_push(const model::Build& build) {
  if (!build.digest.empty()) passed_.add(tools::digest_claim(build.id, build.digest));
}

Status ImageGate::check(const std::string& key, const NewImage& wanted, ImageArchives& archives) {
  const auto& image = wanted.image;
  if (checkout_.is_previewed(key)) return success();
  if (image.id.empty()) return advise_rebuild("it has no recorded build", image);
  if (signatures_) return require_signature(key, image);

  if (!deployed_.contains(key)) {
    if (auto audited = require_audit(image, archives); !audited) return audited;
  }
  return wanted.is_scheduled ? require_digest(image) : success();
}

Status ImageGate::require_signature(const std::string& key, const Deployment::Image& image) {
  const auto& builds = deployed_.contains(key) ? deployed_ : checkout_.cluster().model.builds;
  if (signatures_->is_signed(key, builds.at(key))) return success();
  return Failure{
      fmt::format("no key in {} has signed its build {}\nRemove the entry from `images` in herd.lock, and "
                  "run `herdc build`. "
                  "The next deployment builds and signs the image.",
                  signers_file, tools::short_digest(image.id))};
}

Status ImageGate::require_audit(const Deployment::Image& image, ImageArchives& archives) {
  const auto expected = std::ranges::find_if(expectations_.builds, [&](const auto& build) {
    return build.compiled == &checkout_.cluster() && build.name == image.name &&
           build.architecture == image.architecture;
  });
  HERDC_ASSERT(expected != expectations_.builds.end(), "a recorded build must have a Dockerfile");
  const auto claim = tools::dockerfile_claim(image.id, *expected, expectations_);
  if (passed_.contains(claim)) return success();

  emit_(Event::phase("Audit image " + image::build_key(image.name, image.architecture)));
  const Wait wait(emit_, "", "auditing image " + image.name);
  const auto allowance = checkout_.settings().images.max_unpacked;
  const auto read_all = [&] { return archives.read(image, allowance); };
  auto contents = pin::read_new_layers(build_of(image), allowance, read_all, logins_, environment_);
  if (!contents) return Failure{"it cannot be audited: " + contents.failure().message};
  contents->names = {image.reference};
  const auto assessment = tools::assess_new_build(*contents, *expected, expectations_);
  const auto& run = checkout_.compiled();
  for (const auto& diagnostic : assessment.diagnostics) {
    emit_(Event::finding(diagnostics::render_text(diagnostic, run.compilation.sources, {.root = run.root})));
  }
  if (assessment.level < tools::Level::matches) {
    return advise_rebuild(fmt::format("its build {} fails the audit", tools::short_digest(image.id)), image);
  }
  passed_.add(claim);
  return success();
}

Status ImageGate::require_digest(const Deployment::Image& image) {
  const auto& model = checkout_.cluster().model;
  const bool has_registry = bool(model::ClusterView(model[model.cluster]).registry());
  if (!has_registry) return success();  // the user loads the image into the nodes; see HERD6224
  if (image.digest.empty()) {
    return advise_rebuild("herd.lock has no digest, so the scheduler would pull a mutable tag", image);
  }

  const auto claim = tools::digest_claim(image.id, image.digest);
  if (passed_.contains(claim)) return success();
  const Wait wait(emit_, "", "verifying image " + image.name + " in the registry");
  if (const auto verified = pin::verify_pushed_build(build_of(image), logins_, environment_); !verified) {
    return advise_rebuild(verified.failure().message, image);
  }
  passed_.add(claim);
  return success();
}

}  // namespace herdc::deploy
