#include "tools/deploy/checkout/signed_builds.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <tuple>

#include "compiler/support/base/json.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/streams.h"
#include "tools/deploy/executor/host_client.h"

namespace herdc::deploy {
namespace {

constexpr std::uint64_t max_signers_bytes = 1u << 20;
/// The number of lines of one host that a search examines. Each may need two processes to be rejected.
constexpr int max_candidates = 8;

platform::ProgramResult ssh_keygen(const Words& arguments, const std::string& input) {
  return platform::run({.words = concat({{"ssh-keygen", "-Y"}, arguments}), .input = {stream_of(input)}});
}

/// Returns whether a line of `signers` has the key of `public_key`, which is "TYPE BASE64 [COMMENT]".
bool is_listed(const std::string& signers, std::string_view public_key) {
  const auto words = split(trim(public_key, "\n"), " ");
  return words.size() >= 2 && std::ranges::any_of(split(signers, "\n"), [&](const auto& line) {
           return !line.starts_with('#') && line.find(words[0] + " " + words[1]) != line.npos;
         });
}

}  // namespace

Result<std::optional<std::string>> read_signers(const tools::Project& project) {
  if (project.files->status(signers_file).kind == FileKind::missing) return std::optional<std::string>();
  auto signers = project.files->read(signers_file, max_signers_bytes);
  if (!signers) return signers.failure();
  return std::optional(std::move(*signers));
}

SignedBuilds::SignedBuilds(std::string signers, std::string project_id)
    : signers_(std::move(signers)), project_id_(std::move(project_id)) {}

// --- The lines ---

std::string SignedBuilds::message_of(const Entry& entry) const {
  const auto& build = entry.build;
  return fmt::format("project {}\nimage {}\nreference {}\ncontext {}\nid {}\ndigest {}\nserial {}\n",
                     project_id_, entry.key, build.reference, build.context, build.id, build.digest,
                     entry.serial);
}

std::string SignedBuilds::line_of(const Entry& entry) const {
  return json::write_line(json::Value::Object{{"project", project_id_},
                                              {"image", entry.key},
                                              {"reference", entry.build.reference},
                                              {"context", entry.build.context},
                                              {"id", entry.build.id},
                                              {"digest", entry.build.digest},
                                              {"serial", entry.serial},
                                              {"signature", entry.signature}});
}

void SignedBuilds::add(std::string_view lines) {
  auto& list = lists_.emplace_back();
  for (const auto& line : split(lines, "\n")) {
    const auto value = json::parse(line);
    const auto* serial = value ? value->member("serial") : nullptr;
    if (serial == nullptr || serial->integer() == nullptr || value->text_at("project") != project_id_) {
      continue;
    }
    const model::Build build{.reference = value->text_at("reference"),
                             .id = value->text_at("id"),
                             .digest = value->text_at("digest"),
                             .context = value->text_at("context")};
    const Entry entry{.key = value->text_at("image"),
                      .build = build,
                      .serial = *serial->integer(),
                      .signature = value->text_at("signature")};
    list.push_back(&entries_.try_emplace(line, entry).first->second);
  }
}

Names SignedBuilds::add_from(const Hosts& hosts) {
  auto keepers = hosts.machines();
  std::erase_if(keepers, [&](const auto& host) { return !hosts.keeps_records(host); });
  Names reachable;
  for (const auto& [host, answer] : on_each(hosts, keepers, &HostClient::read_signed_builds)) {
    if (!answer.is_lost()) reachable.insert(host);
    add(answer.text);
  }
  return reachable;
}

std::string SignedBuilds::lines_of(const Builds& builds) {
  std::string lines;
  for (const auto& [key, build] : builds) {
    if (const auto* entry = find(key, build)) lines += line_of(*entry);
  }
  return lines;
}

// --- Selecting ---

const SignedBuilds::Entry* SignedBuilds::find_latest(const std::string& key,
                                                     const std::function<bool(const model::Build&)>& wanted) {
  std::vector<Entry*> candidates;
  for (const auto& list : lists_) {
    const auto matches = [&](const Entry* entry) { return entry->key == key && wanted(entry->build); };
    auto latest = list | std::views::reverse | std::views::filter(matches) | std::views::take(max_candidates);
    std::ranges::copy(latest, std::back_inserter(candidates));
  }
  // The ID breaks a tie, so that the choice does not depend on the order in which a host has stored them.
  std::ranges::sort(candidates, std::greater{},
                    [](const Entry* entry) { return std::tie(entry->serial, entry->build.id); });
  for (auto* entry : candidates) {
    if (!entry->is_valid) entry->is_valid = verify(message_of(*entry), entry->signature);
    if (*entry->is_valid) return entry;
  }
  return nullptr;
}

const SignedBuilds::Entry* SignedBuilds::find(const std::string& key, const model::Build& build) {
  return find_latest(key, [&](const auto& other) { return other == build; });
}

bool SignedBuilds::is_signed(const std::string& key, const model::Build& build) {
  return find(key, build) != nullptr;
}

std::optional<model::Build> SignedBuilds::select_one(const std::string& key, const image::Context& context,
                                                     const Builds& locked) {
  const auto has_reference = [&](const model::Build& build) { return build.reference == context.reference; };
  const auto is_current = [&](const model::Build& build) {
    return has_reference(build) && build.context == context.checkout_digest;
  };
  if (const auto* entry = find_latest(key, is_current)) return entry->build;
  const auto in_lock = locked.find(key);
  if (in_lock != locked.end() && is_current(in_lock->second)) return in_lock->second;

  for (const auto& [line, entry] : entries_) {
    if (entry.key == key && is_current(entry.build)) rejected_.insert(key);
  }
  if (const auto* entry = find_latest(key, has_reference)) return entry->build;
  return in_lock == locked.end() ? std::nullopt : std::optional(in_lock->second);
}

Builds SignedBuilds::select(const pipeline::Cluster& cluster, const Builds& locked) {
  Builds builds;
  for (const auto& [id, context] : cluster.images.contexts) {
    for (const auto& architecture : context.architectures) {
      const auto key = image::build_key(cluster.model[id].name, architecture);
      if (auto build = select_one(key, context, locked)) builds[key] = std::move(*build);
    }
  }
  return builds;
}

// --- Signing ---

Result<std::string> SignedBuilds::find_key(const Words& identities) const {
  // With a public key, ssh-keygen signs through the agent.
  for (const auto& public_key : split(platform::run({{"ssh-add", "-L"}}).output, "\n")) {
    if (is_listed(signers_, public_key)) return write_file_for_tool("key.pub", public_key + "\n");
  }
  for (const auto& file : identities) {
    const auto public_key = platform::read_file(file + ".pub");
    if (public_key && is_listed(signers_, *public_key)) return file;
  }
  return Failure{fmt::format("no key that {} lists is in the SSH agent or in ~/.ssh", signers_file)};
}

Status SignedBuilds::choose_key(const std::string& file, const Words& identities) {
  const auto chosen = file.empty() ? find_key(identities) : file;
  if (!chosen) return chosen.failure();
  key_file_ = *chosen;

  const std::string sample = "herdc tests this key\n";
  const auto signature = signature_of(sample);
  if (!signature) return signature.failure();
  if (verify(sample, *signature)) return success();
  return Failure{fmt::format("{} does not allow {} to sign in the namespace `{}`", signers_file,
                             file.empty() ? "your key" : file, signature_namespace)};
}

Status SignedBuilds::sign(const std::string& key, const model::Build& build) {
  const auto* latest =
      find_latest(key, [&](const auto& other) { return other.reference == build.reference; });
  Entry entry{.key = key, .build = build, .serial = latest == nullptr ? 1 : latest->serial + 1};
  const auto signature = signature_of(message_of(entry));
  if (!signature) return signature.failure();
  entry.signature = *signature;
  add(line_of(entry));
  return success();
}

// --- ssh-keygen ---

Result<std::string> SignedBuilds::write_file_for_tool(const std::string& name, std::string_view bytes) const {
  if (auto written = platform::replace_file({directory_.path(), name}, bytes); !written) {
    return written.failure();
  }
  return join_path(directory_.path(), name);
}

Result<std::string> SignedBuilds::signature_of(const std::string& message) const {
  const auto result = ssh_keygen({"sign", "-q", "-n", signature_namespace, "-f", key_file_}, message);
  if (result.exit_code == 0) return result.output;
  return Failure{fmt::format("ssh-keygen cannot sign: {}", trim(result.errors, "\r\n"))};
}

bool SignedBuilds::verify(const std::string& message, const std::string& signature) const {
  const auto signers = write_file_for_tool("signers", signers_);
  const auto file = write_file_for_tool("signature", signature);
  if (!signers || !file) return false;

  const Words files = {"-f", *signers, "-s", *file};
  const auto principals = ssh_keygen(concat({{"find-principals"}, files}), "");
  if (principals.exit_code != 0) return false;
  return std::ranges::any_of(split(trim(principals.output, "\n"), "\n"), [&](const auto& principal) {
    const Words arguments = {"verify", "-n", signature_namespace, "-I", principal};
    return ssh_keygen(concat({arguments, files}), message).exit_code == 0;
  });
}

}  // namespace herdc::deploy
