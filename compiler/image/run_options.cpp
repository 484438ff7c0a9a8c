#include "compiler/image/run_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

#include "compiler/image/data_owner.h"
#include "compiler/image/dockerfile_words.h"
#include "compiler/image/limits.h"

namespace herdc::image {
namespace {

namespace field = schema::field;
using model::Record;
using model::Value;
using schema::FieldId;

/// The same fields of the two kinds.
struct Fields {
  FieldId ulimits, shm_size, capabilities, read_only, tmpfs, init, sysctls, swap, memory, mounts, network;
};
constexpr Fields of_service = {
    field::service::ulimits,   field::service::shm_size, field::service::capabilities,
    field::service::read_only, field::service::tmpfs,    field::service::init,
    field::service::sysctls,   field::service::swap,     field::service::memory,
    field::service::mounts,    field::service::network};
constexpr Fields of_app = {field::app::ulimits,   field::app::shm_size, field::app::capabilities,
                           field::app::read_only, field::app::tmpfs,    field::app::init,
                           field::app::sysctls,   field::app::swap,     field::app::memory,
                           field::app::mounts,    field::app::network};

const Fields& fields_of(const model::Declaration& declaration) {
  return declaration.kind == schema::BlockType::app ? of_app : of_service;
}

constexpr std::int64_t unlimited = std::numeric_limits<std::int64_t>::max();

std::int64_t limit(const Value& value) {
  if (const auto* count = value.get<std::int64_t>()) return *count;
  const auto* bytes = value.get<model::Bytes>();
  return bytes == nullptr ? unlimited : bytes->count;
}

std::string spell_limit(std::int64_t limit) {
  return limit == unlimited ? "-1" : std::to_string(limit);
}

/// The kernel takes no `b` behind the size of a file system.
std::string tmpfs_size(model::Bytes size) {
  auto text = docker_size(size);
  if (text.ends_with('b')) text.pop_back();
  return text;
}

bool contains(const model::List& list, const Value& value) {
  return std::any_of(list.begin(), list.end(), [&](const Value& item) { return model::same(item, value); });
}

class Options {
 public:
  Options(const model::Model& model, const model::Declaration& declaration, DiagnosticSink& sink)
      : model_(model), declaration_(declaration), fields_(fields_of(declaration)), sink_(sink) {}

  std::vector<RunOption> all() && {
    add_ulimits();
    if (const auto* size = declaration_.find(fields_.shm_size))
      add("shm-size", docker_size(*size->get<model::Bytes>()), model::place(declaration_, fields_.shm_size));
    add_capabilities();
    // No engine has another default, as it may for `init`: writing out `false` replaces no container.
    if (const auto* value = declaration_.find(fields_.read_only); value != nullptr && *value->get<bool>())
      add_truth("read-only", fields_.read_only);
    for (const auto& [path, value] : model::map(declaration_, fields_.tmpfs)) add_tmpfs(path, value);
    add_truth("init", fields_.init);
    for (const auto& [name, value] : model::map(declaration_, fields_.sysctls)) add_sysctl(name, value);
    return std::move(options_);
  }

 private:
  void add(std::string name, std::string value, Span span) {
    options_.push_back({std::move(name), std::move(value), span});
  }

  diagnostics::Diagnostic& refuse(Span span, std::string_view why) {
    return sink_.report(catalog::engine_rule, span, why);
  }

  void add_truth(std::string name, FieldId id) {
    if (const auto* value = declaration_.find(id))
      add(std::move(name), *value->get<bool>() ? "true" : "false", model::place(declaration_, id));
  }

  void add_ulimits() {
    const auto* ulimits = model::record(declaration_, fields_.ulimits);
    if (ulimits == nullptr) return;
    for (const auto& [id, value] : ulimits->fields) {
      const auto& pair = value.get<Record>()->fields;  // `hard`, and `soft` when it is written
      const auto hard = limit(pair.front().second), soft = limit(pair.back().second);
      const std::string name(schema::info(id).name);
      if (soft > hard) refuse(value.span, fmt::format("the soft limit of `{}` is above its hard one", name));
      add("ulimit", name + "=" + (soft == hard ? "" : spell_limit(soft) + ":") + spell_limit(hard),
          value.span);
    }
  }

  void add_capabilities() {
    const auto* capabilities = model::record(declaration_, fields_.capabilities);
    if (capabilities == nullptr) return;
    const model::List none;
    const auto list = [&](FieldId id) -> const model::List& {
      const auto* found = capabilities->find(id);
      return found == nullptr ? none : *found->get<model::List>();
    };
    const auto& added = list(field::capabilities::add);
    for (const auto& name : list(field::capabilities::drop)) {
      if (contains(added, name))
        refuse(name.span, fmt::format("`{}` is added and dropped", *name.get<std::string>()));
      add("cap-drop", *name.get<std::string>(), name.span);
    }
    for (const auto& name : added) add("cap-add", *name.get<std::string>(), name.span);
  }

  void add_tmpfs(const std::string& path, const Value& value) {
    check_place(path, value.span);
    const auto& tmpfs = *value.get<Record>();
    const auto size = *tmpfs.find(field::tmpfs::size)->get<model::Bytes>();
    if (size.count < 4096)
      sink_.report(catalog::engine_limit, value.span, "size", docker_size(size), "from 4k on; 0 is no bound");
    auto text = path + ":size=" + tmpfs_size(size);
    const auto owner = data_owner(model_, declaration_);
    if (const auto colon = owner.find(':'); !owner.empty() && owner != "0:0")
      text += ",uid=" + owner.substr(0, colon) + ",gid=" + owner.substr(colon + 1);
    if (const auto* exec = tmpfs.find(field::tmpfs::exec); exec != nullptr && *exec->get<bool>())
      text += ",exec";
    add("tmpfs", std::move(text), value.span);
    options_.back().also = places_of_owner(model_, declaration_);
  }

  void check_place(const std::string& path, Span span) {
    const auto& mounts = model::map(declaration_, fields_.mounts);
    const auto taken = mounts.find(path);
    if (path == "/") sink_.report(catalog::mount_over_root, span);
    if (is_kernel_directory(path)) sink_.report(catalog::kernel_directory, span, path);
    if (path.find(':') != std::string::npos) refuse(span, "a path of `tmpfs` ends where docker sees a `:`");
    if (taken != mounts.end())
      refuse(span, fmt::format("`{}` is the place of two things", path))
          .with_note(taken->second.span, "the other one");
  }

  void add_sysctl(const std::string& name, const Value& value) {
    const auto* network = model::find_text(declaration_, fields_.network);
    if (network != nullptr && *network == "host" && name.starts_with("net."))
      refuse(value.span,
             fmt::format("`{}` belongs to the network, and with `network = \"host\"` that is the machine's",
                         name))
          .with_hint("set it on the machine, in /etc/sysctl.d, or take the network `bridge`")
          .with_fix(diagnostics::removal_fix(value.span));
    add("sysctl", name + "=" + model::scalar_text(value).value_or(""), value.span);
  }

  const model::Model& model_;
  const model::Declaration& declaration_;
  const Fields& fields_;
  DiagnosticSink& sink_;
  std::vector<RunOption> options_;
};

// What an empty `log` block would say.
constexpr model::Bytes log_size{10 << 20};
constexpr std::int64_t log_files = 3;

}  // namespace

std::vector<RunOption> run_options(const model::Model& model, const model::Declaration& declaration,
                                   DiagnosticSink& sink) {
  return Options(model, declaration, sink).all();
}

std::vector<RunOption> log_options(const model::Record* log, Span span) {
  const auto* size = log == nullptr ? nullptr : log->find(field::log::max_size);
  const auto* files = log == nullptr ? nullptr : log->find(field::log::files);
  const auto most = size == nullptr ? log_size : *size->get<model::Bytes>();
  const auto count = files == nullptr ? log_files : *files->get<std::int64_t>();
  return {{"log-opt", "max-size=" + docker_size(most), span},
          {"log-opt", fmt::format("max-file={}", count), span}};
}

std::string memory_with_swap(const model::Declaration& declaration) {
  const auto& fields = fields_of(declaration);
  const auto* swap = declaration.find(fields.swap);
  const auto memory = static_cast<std::uint64_t>(model::bytes(declaration, fields.memory).count);
  const auto more = swap == nullptr ? 0 : static_cast<std::uint64_t>(swap->get<model::Bytes>()->count);
  return docker_size({static_cast<std::int64_t>(memory + more)});
}

}  // namespace herdc::image
