#pragma once

#include "tools/deploy/checkout/checkout.h"
#include "tools/deploy/checkout/image_gate.h"
#include "tools/deploy/checkout/signed_builds.h"
#include "tools/deploy/executor/session.h"

/// The builds of a checkout's images: which are outdated, where they are made, and which can be trusted.
namespace herdc::deploy {

/// Where and how the outdated images are built, and the key that signs them.
struct BuildRequest {
  Names build_hosts = {};        ///< the hosts that are preferred to the local Docker engine
  std::string network = {};      ///< empty for Docker's default
  remote::Secrets secrets = {};  ///< see `ImageBuild`
  std::string signing_key = {};  ///< this and the next are the arguments of `SignedBuilds::choose_key`
  Words identities = {};
  /// Asks the user whether to build on a host.
  std::function<bool(const std::string& question)> ask = {};
  /// Checks the hosts and logs in to the registries, unless that has been done. Returns false after an error
  /// event. Only the preparation of a build on this machine does not wait for it.
  std::function<bool()> connect = {};
};

/// What a rollback knows about the builds of the version that it restores.
struct EarlierBuilds {
  /// Later versions of herd.lock, oldest first. The last one is that of the present source.
  std::vector<sema::Lock> later_locks = {};
  bool has_contexts = true;  ///< false for the local copy of a deployment
  /// This machine has deployed the whole version, with the builds of its herd.lock.
  bool was_in_service = false;
};

/// Gives each image of a checkout a build. New builds are recorded in herd.lock, or else signed if the
/// project has herd.signers. A method that returns false has printed an error, or was interrupted or
/// declined.
class ImageBuilds {
 public:
  /// `hosts` returns the hosts of the checkout's last compilation.
  ImageBuilds(Checkout& checkout, pin::RegistryLogins& logins, std::function<Hosts()> hosts,
              const EventSink& emit, Environment& environment);

  /// Reads the signed builds from the hosts, if the project has any. Call it before the other methods.
  void open();

  /// Makes the checkout use the signed builds of its present files.
  bool use_signed_builds();
  /// Records the builds that other environments have of the outdated images, unless builds are signed.
  bool use_shared_builds();
  /// Finds the builds of an earlier version. Only images of the library may remain outdated: the present
  /// library has their files, whereas those of the project's own images may be gone.
  bool use_earlier_builds(const EarlierBuilds& earlier);
  /// If the project signs its builds, counts one as outdated if its image is needed, but is not available
  /// anywhere, or if it is the unsigned parent of a new build.
  bool forget_lost_builds();
  /// Builds and audits the outdated images, on one Docker engine for each architecture, and records them.
  bool build_outdated(const BuildRequest& request);
  /// Restores the entries that herd.lock had at `open`, except for `keys` and their parents. built.json keeps
  /// the other builds for the next deployment.
  bool keep_only_new_builds(Names keys);

  /// Returns the check for `Request::admit`, which refers to this object.
  ImageCheck gate() { return std::bind_front(&ImageGate::admit, &gate_); }
  const ImageSuppliers& suppliers() const { return suppliers_; }
  /// Returns the lines of the signed builds that the checkout uses.
  std::string signed_lines();

 private:
  const pipeline::Cluster& cluster() const { return checkout_.cluster(); }
  bool check(const Status& status) const;
  /// Returns the outdated builds that a rollback cannot make from the library alone.
  std::vector<pin::OutdatedBuild> outdated_own_images() const;
  /// Lets those keep the builds that herd.lock has under another reference.
  bool keep_own_builds();
  /// Returns the recorded images that `builds` are built on.
  std::vector<Deployment::Image> parents_of(const std::vector<pin::OutdatedBuild>& builds) const;
  /// Returns the keys of those of `images` that neither this machine, nor the registry, nor a host has.
  Names find_lost(std::vector<Deployment::Image> images) const;
  /// Returns the keys of the parents of outdated images that must be built again, each with the reason.
  std::map<std::string, std::string> find_unusable_parents();
  /// Passes the recorded parents through the gate. The audit of a new build misses one that it only copies
  /// from.
  bool admit_parents(const std::vector<pin::OutdatedBuild>& builds, const Hosts& hosts);
  bool build_for(const std::string& architecture, const BuildRequest& request);

  Checkout& checkout_;
  pin::RegistryLogins& logins_;
  const std::function<Hosts()> hosts_;
  const EventSink& emit_;
  Environment& environment_;
  /// In a rollback, a build gets this empty directory instead of the working tree, which has another version.
  std::optional<platform::TemporaryDirectory> no_contexts_;
  ImageSuppliers suppliers_;
  std::optional<SignedBuilds> signed_;
  std::optional<Builds> locked_;  ///< the builds that the file herd.lock had at `open`
  ImageGate gate_{checkout_, signed_, logins_, emit_, environment_};
};

}  // namespace herdc::deploy
