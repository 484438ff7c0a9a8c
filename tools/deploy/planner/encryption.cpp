// The steps of the tunnel between the hosts. runtime/encryption/files.sh describes its stages.

#include <fmt/format.h>

#include <algorithm>

#include "tools/deploy/planner/draft.h"

namespace herdc::deploy {
namespace {

class TunnelPlanner {
 public:
  explicit TunnelPlanner(Draft& draft) : draft_(draft), scope_(draft.scope) {
    for (const auto& host : scope_.cluster.hosts) {
      if (scope_.hosts.contains(host.name)) {
        if (!host.is_retired) selected_.push_back(host.name);
      } else if (!scope_.absent.contains(host.name) && !scope_.locked.contains(host.name)) {
        excluded_.push_back(host.name);
      }
    }
  }

  void switch_on(const Deployment::Encryption& wanted) {
    std::map<std::string, std::vector<std::string>> changes;  // by host
    bool is_joined = false, is_reconfigured = false, has_members = false;
    for (const auto& host : selected_) {
      const auto* tunnel = draft_.find<TunnelReport>(host);
      if (tunnel == nullptr || !tunnel->is_enforced() || tunnel->key.empty()) {
        changes[host].emplace_back("exchange the keys, use the tunnel, and then drop cleartext");
        is_joined = true;
      } else if (tunnel->generation < wanted.key_generation || tunnel->port != wanted.port) {
        changes[host].emplace_back(tunnel->port != wanted.port ? "verify the new port"
                                                               : "exchange the new keys");
        is_reconfigured = true;
      } else {
        has_members = true;
        for (const auto& peer : tunnel->peers) {
          // It may only pretend to be down, or to have been emptied.
          if (scope_.cluster.is_retired(peer) && scope_.absent.contains(peer)) {
            changes[host].push_back("revoke the key of " + peer);
          }
        }
        if (const auto silent = unexpected_silence(*tunnel); !silent.empty()) {
          changes[host].push_back("no handshake with " + backend::describe_hosts(silent));
        }
      }
    }
    if (is_joined || is_reconfigured) require_all_hosts(has_members && !is_reconfigured);

    // A change of the setup may add a peer, remove one, or restart the tunnel.
    const bool must_verify = has_step<SetUpHost>(), retires = has_step<Retire>();
    for (const auto& host : selected_) {
      if (must_verify || !changes.empty()) {
        const auto found = changes.find(host);
        auto& step = add(Encrypt{}, host, "encrypt");
        step.is_implied = found == changes.end();
        if (!step.is_implied) step.details = found->second;
      }
      if (retires) add(RevokeKeys{}, host, "revoke the keys of the retired hosts").is_implied = true;
    }
  }

  void switch_off() {
    for (const auto& host : scope_.hosts) {
      if (draft_.find<TunnelReport>(host) == nullptr) continue;
      add(Decrypt{}, host, "remove").details = {"the traffic between the hosts is NO LONGER ENCRYPTED"};
    }
    if (has_step<Decrypt>()) require_all_hosts(false);
  }

 private:
  template <class Type>
  bool has_step() const {
    return std::ranges::any_of(draft_.steps, &Step::is<Type>);
  }

  Step& add(Work work, const std::string& host, const std::string& action) {
    return draft_.steps.emplace_back(Step{std::move(work), host, action});
  }

  /// Returns the peers without a handshake, except for those that the user has left out.
  std::vector<std::string> unexpected_silence(const TunnelReport& tunnel) const {
    auto silent = tunnel.silent;
    std::erase_if(silent, [&](const auto& peer) { return std::ranges::count(excluded_, peer) > 0; });
    return silent;
  }

  /// Refuses the deployment if it would cut an excluded host off. One that has never been deployed needs no
  /// key yet. `tolerates_down_hosts` lets a host join while another one cannot be reached.
  void require_all_hosts(bool tolerates_down_hosts) {
    auto missing = excluded_;
    std::erase_if(missing, [&](const auto& host) {
      const auto* identity = draft_.find<IdentityReport>(host);
      return identity == nullptr ? tolerates_down_hosts : identity->is_new;
    });
    if (missing.empty()) return;
    draft_.refuse(
        fmt::format("this deployment changes the encryption, which would cut off {0}; add {0} to --limit",
                    backend::describe_hosts(missing)));
  }

  Draft& draft_;
  const Scope& scope_;
  std::vector<std::string> selected_;  ///< the hosts of the scope that are not retired
  std::vector<std::string> excluded_;  ///< by --limit
};

}  // namespace

void plan_encryption(Draft& draft) {
  if (const auto& wanted = draft.scope.cluster.encryption) {
    TunnelPlanner(draft).switch_on(*wanted);
  } else {
    TunnelPlanner(draft).switch_off();
  }
}

}  // namespace herdc::deploy
