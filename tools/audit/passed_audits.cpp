#include "tools/audit/passed_audits.h"

#include "compiler/support/base/hash.h"
#include "compiler/support/base/json.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/state_directory.h"

// Each claim is a file that is named after its SHA-256.
namespace herdc::tools {
namespace {

/// Increment this when the audit becomes stricter or `oci::LayerFiles` changes, so that all images and layers
/// are read again.
constexpr int audit_revision = 1;
/// Git never checks out a read-only file, so a commit cannot add a claim even if CI keeps its state in the
/// checkout.
constexpr unsigned claim_mode = 0400;

json::Value claim_list(const std::vector<std::string>& strings) {
  return json::Value::Array(strings.begin(), strings.end());
}

}  // namespace

std::string dockerfile_claim(const std::string& id, const ExpectedBuild& build,
                             const Expectations& expectations) {
  std::vector<std::string> dockerfiles;
  for (const auto* link : chain_of(build, expectations)) dockerfiles.push_back(link->context->digest);
  const auto& layers = build.base.diff_ids;
  return json::write(json::Value::Object{{"revision", audit_revision},
                                         {"id", id},
                                         {"architecture", build.architecture},
                                         {"dockerfiles", claim_list(dockerfiles)},
                                         {"base_layers", layers ? claim_list(*layers) : json::Value()},
                                         {"base_triggers", claim_list(build.base.on_build)}});
}

std::string digest_claim(const std::string& id, const std::string& digest) {
  return json::write(json::Value::Object{{"revision", audit_revision}, {"id", id}, {"digest", digest}});
}

std::string layer_claim(const std::string& diff_id, const std::string& summary) {
  return json::write(
      json::Value::Object{{"revision", audit_revision}, {"layer", diff_id}, {"summary", sha256(summary)}});
}

PassedAudits::PassedAudits(const platform::Environment& environment) {
  if (const auto state = platform::state_directory(environment)) directory_ = *state + "/audits";
}

bool PassedAudits::contains(const std::string& claim) const {
  if (added_.contains(claim)) return true;
  if (directory_.empty()) return false;
  const auto directory = platform::Directory::open(directory_ + "/.");  // it may be a symbolic link
  const auto entry = directory ? directory->entry(sha256(claim)) : directory.failure();
  return entry && entry->exists() && entry->mode == claim_mode;
}

void PassedAudits::add(const std::string& claim) {
  added_.insert(claim);
  if (!directory_.empty()) (void)platform::create_file({directory_, sha256(claim)}, claim, claim_mode);
}

}  // namespace herdc::tools
