#pragma once

#include <map>
#include <string>
#include <vector>

#include "compiler/images/third_party.h"
#include "compiler/model/lock/lock.h"
#include "tools/lock/registry_logins.h"

/// The part of `herdc lock` that queries registries, through skopeo.
namespace herdc::pin {

/// Extracts the message from skopeo's log line: `time="…" level=fatal msg="…"`.
std::string skopeo_message(std::string_view log);

/// Fails unless a pull of the digest of `build` yields its ID on every platform. Reads only manifests.
Status verify_pushed_build(const model::Build& build, RegistryLogins& logins, Environment& environment);

/// Returns whether `--refresh` names the image `name`, in any spelling that Docker accepts.
bool names_image(const std::string& written, const dockerfile::ImageName& name);

/// Returns the digest that the tag of `name` has in its registry.
Result<std::string> resolve_image(const dockerfile::ImageName& name, RegistryLogins& logins,
                                  Environment& environment);

/// What a registry has now.
struct TagState {
  std::string digest;             ///< of one tag
  std::vector<std::string> tags;  ///< all those of its repository
};
Result<TagState> query_tag(const dockerfile::ImageName& name, RegistryLogins& logins,
                           Environment& environment);

/// Collects the failures that affect all images of a registry, so that each is printed once.
class UnreachableRegistries {
 public:
  /// Records that the query for `name` has failed. Returns false if `failure` concerns only that image.
  bool add(const dockerfile::ImageName& name, const Failure& failure);
  /// Prints each failure with its images, and what works without the registries.
  void print(Environment& environment) const;

 private:
  struct Registry {
    std::string reason;
    std::vector<std::string> images;
  };
  std::map<std::string, Registry> registries_;  ///< by host
};

/// Adds the digests and verdicts that `lock` lacks for `images`, and resolves again the tags that `settings`
/// asks to update. Prints each change.
///
/// Continues after a failure, so that one unreachable registry does not block the others. Returns false if an
/// image could not be pinned or updated; its entries are then unchanged.
bool pin_images(const std::vector<image::ThirdPartyImage>& images, RegistryLogins& logins,
                const Settings& settings, sema::Lock& lock, Environment& environment);

/// Removes the digests, verdicts and default tag that none of `images` uses, and prints each removed pin.
void prune_pins(const std::vector<image::ThirdPartyImage>& images, const Settings& settings, sema::Lock& lock,
                Environment& environment);

}  // namespace herdc::pin
