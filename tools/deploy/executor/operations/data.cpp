// The operations of `HostClient` that move data. runtime/deploy/moves.sh describes their order.

#include <herdc/embedded_relay_script.h>

#include <array>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "tools/deploy/executor/display/renderer.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {
namespace {

/// Returns an operation with its first arguments, followed by `storage`.
template <class Storage>
Words with_storage(Words words, const Storage& storage) {
  words.insert(words.end(), storage.begin(), storage.end());
  return words;
}

Words new_storage(const DataMove& move) {
  Words storage;
  for (const auto& volume : move.volumes) storage.push_back(volume.storage);
  return storage;
}

/// Reads the log of `receive_volume`.
struct TransferLog {
  Wait& wait;
  TransferAnswer answer = {};
  bool has_finished = false;

  void add(std::string_view line) {
    static const Regex progress(R"(\d{1,18} \d{1,3}%)"), summary(R"(sent \d+ bytes +received \d+ bytes.*)");
    constexpr std::string_view received = "received ";
    if (progress.matches(line)) {
      const auto words = split(line, " ");
      wait.set_detail(format_size(parse_integer(words.front()).value_or(0)) + ", " + words.back());
    } else if (summary.matches(line)) {
      line.remove_prefix(line.find(received) + received.size());
      answer.bytes = parse_integer(line.substr(0, line.find(' '))).value_or(0);
    } else if (line == "finished") {
      has_finished = true;
    } else {
      answer.log.append(line).append("\n");
      platform::keep_end_of_log(answer.log);
    }
  }
};

}  // namespace

TextAnswer HostClient::receive(const DataMove::Volume& volume, const Names& hidden) const {
  const Script script{*volume.service};
  auto words = concat({{"core/" + script.service.name + ".sh", "--receive=" + volume.target},
                       hosts_.service_options(script.service.name, name()),
                       hosts_.moving_options(name())});
  for (const auto& storage : hidden) words.push_back("--hide=" + storage);
  const auto answer = in_release("run", words, secrets_for(script));
  if (const auto* line = answer.report.find<VolumeReport>()) return {answer, line->storage};
  return {answer.ok() ? Answer::failure("the host did not report the volume") : Answer(answer)};
}

OfferAnswer HostClient::offer_volume(const std::string& storage) const {
  const auto answer = call(Duration::change, {{"offer_volume", storage}});
  const auto* size = answer.report.find<UsageReport>();
  if (size == nullptr) return {answer};
  return {answer, size->used, size->is_hidden, size->is_open};
}

Answer HostClient::expect_volume(const std::string& storage, const OfferAnswer& offer) const {
  Words words = {"expect_volume", storage, std::to_string(offer.bytes)};
  if (offer.is_hidden && offer.is_open) words.emplace_back("--hidden");
  return call(Duration::change, {std::move(words)});
}

TransferAnswer HostClient::copy_from(const HostClient& source, const DataMove::Volume& volume,
                                     Pass pass) const {
  constexpr std::array passes = {"first", "last", "repair", "verify"};  // in the order of `Pass`
  const auto sender = hosts_.stream_command(source.name(), {"send_volume", volume.old_storage});
  const auto receiver = hosts_.stream_command(
      name(), {"receive_volume", passes.at(static_cast<std::size_t>(pass)), volume.storage});

  HERDC_ASSERT((sender + receiver).find('\0') == std::string::npos, "a NUL byte would start another command");

  const std::string verb = pass == Pass::verify ? "comparing " : "copying ";
  Wait wait(hosts_.settings.on_wait, name(), verb + volume.name + " of " + source.name());
  TransferLog log{wait};
  const auto result =
      platform::run({.words = {"bash", "-c", std::string(embedded::relay_script.front().bytes)},
                     .input = {stream_of(sender + '\0' + receiver + '\0')},
                     .on_line = [&](bool, std::string_view line) { log.add(line); },
                     .keeps_input_open = true,
                     .blocks_sigint = true,
                     .tolerated_interrupts = tolerated_interrupts_,
                     .limits = {.time = time_limit(Duration::transfer)}});
  if (platform::InterruptCounter::count() > tolerated_interrupts_) return {{.log = "interrupted"}};
  log.answer.log += result.errors;
  // The status passes through sudo and the login shell, so it proves nothing by itself.
  log.answer.status = result.exit_code == 0 && !log.has_finished ? 1 : result.exit_code;
  return log.answer;
}

Answer HostClient::freeze(const DataMove& move) const {
  const Words last_first(move.stopped.rbegin(), move.stopped.rend());
  return call(Duration::change,
              {with_storage({"freeze_volumes", join(last_first, ",")}, move.frozen_storage())});
}

Answer HostClient::require_restored(const std::string& storage) const {
  return call(Duration::change, {Words{"require_restored", storage}});
}

Answer HostClient::seal_volumes(const DataMove& move) const {
  Words words = {"seal_volumes", move.has_old_copy() ? move.from : ""};
  for (const auto& volume : move.volumes) words.insert(words.end(), {volume.storage, volume.old_storage});
  return call(Duration::change, {std::move(words)});
}

Answer HostClient::forget_runs(const Service& job, std::int64_t since) const {
  return call(Duration::change, {{"forget_runs", job.name, std::to_string(since)}});
}

Answer HostClient::leave_volumes(const DataMove& move) const {
  Words words = {"leave_volumes", move.to};
  for (const auto& volume : move.volumes) {
    words.insert(words.end(), {volume.old_storage, volume.old_name, volume.old_service, volume.storage});
  }
  return call(Duration::change, {std::move(words)});
}

Answer HostClient::thaw_volumes(const DataMove& move) const {
  return call(Duration::change, {with_storage({"thaw_volumes"}, move.frozen_storage())});
}

Answer HostClient::test_service(const Service& service) const {
  return run_script({service}, concat({update_options(service), {"--test"}}), secrets_for({service}));
}

Answer HostClient::discard_test(const Service& service) const {
  return run_script({service}, {"--end-surge", "--kill"});
}

Answer HostClient::open_volumes(const DataMove& move) const {
  const auto lost_hosts = join({move.lost_hosts.begin(), move.lost_hosts.end()}, ",");
  return call(Duration::change, {with_storage({"open_volumes", lost_hosts}, new_storage(move))});
}

Answer HostClient::follow(const DataMove& move) const {
  Words words = {"follow_move"};
  for (const auto& client : move.clients.at(name())) {
    words.push_back(client.name + " " + join(client.entries, " "));
  }
  return call(Duration::query, {std::move(words)});
}

Answer HostClient::forget_lost_host(const std::string& host, const std::string& storage) const {
  return call(Duration::change, {{"forget_lost_host", host, storage}});
}

Answer HostClient::delete_copy(const std::string& storage) const {
  return call(Duration::transfer, {{"delete_copy", storage}});
}

}  // namespace herdc::deploy
