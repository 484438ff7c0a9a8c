#include "tools/import/import_project.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <ostream>
#include <sstream>

#include "compiler/support/base/overlay_file_system.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/process.h"
#include "compiler/support/platform/repository.h"
#include "tools/import/list_inventory.h"
#include "tools/import/local_files.h"
#include "tools/lock/pin_images.h"
#include "tools/lock/update_lock.h"
#include "tools/project/new_project.h"
#include "tools/secrets/secret_store.h"

namespace herdc::importer {
namespace {

using platform::Environment;

class ProjectImporter {
 public:
  ProjectImporter(const Request& request, Environment& environment)
      : request_(request), environment_(environment) {}

  Result<Outcome> run() && {
    if (const auto read = start(); !read) return read.failure();
    const auto compile = [&](const Rendering& source, DiagnosticSink& sink) {
      set_files(source, source.text);
      return compile_files(sink);
    };
    repair(draft_, compile, tried_);
    if (has_images()) {
      DiagnosticSink ignored;
      pin(compile(render(draft_), ignored));
      repair(draft_, compile, tried_);
    }
    if (std::ranges::any_of(draft_.blocks,
                            [](const auto& block) { return !block.completion_source.empty(); })) {
      DiagnosticSink ignored;
      declare_completions(draft_, compile(render(draft_), ignored));
    }
    draft_.report_kept_values();
    // A suppression in a block does not cover a variable that has moved out of it.
    const auto count_findings = [&](const Draft& draft) {
      DiagnosticSink sink;
      compile(render(draft), sink);
      return sink.sorted().size();
    };
    list_secret_variables(draft_);
    auto shared = draft_;
    share_environments(shared);
    if (count_findings(shared) <= count_findings(draft_)) draft_ = std::move(shared);
    return finish();
  }

 private:
  bool has_images() const { return request_.kind != "inventory"; }
  bool exists(const std::string& path) const {
    return project_.files->status(path).kind != FileKind::missing;
  }

  Status start() {
    const auto entry = platform::Destination::from_argument(path_in(project_, project_.entry));
    if (auto made = platform::make_parents(entry); !made) return made;
    auto files = platform::open_working_tree(project_.root, environment_);
    if (!files) return files.failure();
    project_.files = std::move(*files);
    for (const auto& path : {project_.entry, std::string(pipeline::lock_file)}) {
      if (exists(path)) {
        return Failure{fmt::format("`{}` already exists; use `-o` to import into another directory",
                                   path_in(project_, path))};
      }
    }
    if (has_images() && !platform::is_installed("skopeo", environment_.variable("PATH").value_or(""))) {
      return Failure{"`skopeo` is required to pin images; install it with `apt-get install skopeo`"};
    }
    draft_.add("cluster", "-");  // it must be the first block, and gets its name below
    const auto read = request_.kind == "compose" ? read_compose() : has_images() ? read_apps() : read_hosts();
    // The cluster is named last, so that it takes no name from another block. The temporary block only finds
    // a free name.
    const auto name = draft_.add("cluster", tools::directory_name(project_.root)).name;
    draft_.blocks.pop_back();
    draft_.blocks.front().name = name;
    keep_secrets_out_of_images(draft_, project_);
    lock_ = pin::with_project_id({});
    return read;
  }

  Status read_compose() {
    const auto hosts = tools::parse_new_hosts(request_.hosts, environment_);
    if (!hosts) return hosts.failure();
    const auto machines = draft_.add_machines(*hosts, request_.hosts.empty()).name;
    const auto projects = read_compose_files(request_.inputs, machines, environment_);
    if (!projects) return projects.failure();
    const bool is_local = has_this_machine(*hosts);
    has_other_hosts_ = !is_local || request_.hosts.size() > 1;
    const ComposeSettings settings{
        .directory = (std::filesystem::absolute(project_.root) / "").lexically_normal(),
        .inspect = [&](const auto& path) { return inspect_file(path, project_, *projects, environment_); },
        .is_local = is_local,
        .has_other_hosts = has_other_hosts_,
        .converts_routes = request_.converts_routes};
    add_compose_projects(draft_, *projects, settings);
    return success();
  }

  bool has_this_machine(const std::vector<tools::NewHost>& hosts) const {
    if (request_.hosts.empty()) return true;
    const auto own = environment_.run({"ip", "-4", "-o", "address", "show"}).output;
    return std::ranges::any_of(hosts, [&](const tools::NewHost& host) {
      return own.find(" inet " + host.address + "/") != std::string::npos;
    });
  }

  Status read_hosts() {
    const auto names = join(request_.inputs, "`, `");
    const auto inventory = parse_input(names, list_inventory(request_.inputs, environment_), "");
    if (!inventory) return inventory.failure();
    const auto added = add_inventory(draft_, *inventory, request_.variables);
    return added ? added
                 : Status(Failure{fmt::format("cannot read `{}`: {}", names, added.failure().message)});
  }

  Status read_apps() {
    std::vector<Input> documents;
    for (const auto& name : request_.inputs) {
      const bool is_url = name.find("://") != std::string::npos;
      const auto text =
          is_url ? output_of({"curl", "--fail", "--silent", "--show-error", "--location", "--url", name},
                             environment_)
                 : output_of({"cat", "--", name}, environment_);
      const auto document = parse_input(name, text, is_url ? "" : name);
      if (!document) return document.failure();
      documents.push_back(*document);
    }
    return add_marathon_apps(draft_, documents);
  }

  void set_files(const Rendering& source, const std::string& text) {
    overlay_ = std::make_unique<OverlayFileSystem>(*project_.files);
    for (const auto* block : source.blocks) {
      overlay_->contents.insert(block->files.begin(), block->files.end());
    }
    overlay_->contents[project_.entry] = text;
    overlay_->contents[std::string(pipeline::lock_file)] = sema::write_lock(lock_);
  }

  pipeline::Compilation compile_files(DiagnosticSink& sink) const {
    return pipeline::compile({*overlay_, pipeline::standard_library(), project_.entry, {}, request_.limits},
                             pipeline::Phase::artifacts, sink);
  }

  void pin(const pipeline::Compilation& compilation) {
    std::ostringstream discarded;
    Environment quiet{discarded,         environment_.err, environment_.terminal, environment_.variable,
                      environment_.open, environment_.run, environment_.seconds};
    pin::RegistryLogins logins({project_.root, {}}, quiet);
    for (const auto& cluster : compilation.clusters) {
      auto images = image::third_party_images(cluster.model);
      std::erase_if(images, [&](const auto& use) { return !tried_.insert(use.name.text()).second; });
      pin::pin_images(images, logins, {}, lock_, quiet);
    }
  }

  Status write_project(const Rendering& source) const {
    if (auto checked = tools::check_new_files(overlay_->contents, project_.root); !checked) return checked;
    remote::Secrets secrets;
    for (const auto* block : source.blocks) {
      if (!block->secret_value.empty()) secrets[block->name.text()] = block->secret_value;
    }
    const auto key_notice = remote::create_secret_store(project_.root, secrets, environment_);
    if (!key_notice) return key_notice.failure();
    const auto written = tools::write_new_files(overlay_->contents, project_.root, environment_);
    environment_.out << *key_notice;
    return written;
  }

  /// Compose keeps the data directory of an image in an anonymous volume, which no file mentions.
  void list_unmounted_data(const DiagnosticSink& sink) {
    for (const auto& diagnostic : sink.sorted()) {
      if (diagnostic.code.number != catalog::lost_data.code.number) continue;
      draft_.remarks[{Remark::Kind::to_copy, "mount one, and copy the data from the container"}].insert(
          diagnostic.message);
    }
  }

  Result<Outcome> finish() {
    const auto source = render(draft_);
    set_files(source, tools::format_source(source.text));
    DiagnosticSink sink;
    const auto compilation = compile_files(sink);
    for (const auto& cluster : compilation.clusters) {
      for (const auto& [service, ordinals] : cluster.model.ordinals) {
        lock_.ordinals[cluster.tree.name][service] = ordinals;
      }
    }
    overlay_->contents[std::string(pipeline::lock_file)] = sema::write_lock(lock_);
    if (const auto written = write_project(source); !written) return written.failure();
    if (has_other_hosts_) list_unmounted_data(sink);
    Outcome outcome{std::move(draft_)};
    for (const auto& diagnostic : sink.sorted()) {
      (is_resolved_by_lock(diagnostic) ? outcome.needs_lock : outcome.has_errors) |=
          is_error(diagnostic.code.severity);
    }
    return outcome;
  }

  const Request& request_;
  Environment& environment_;
  tools::Project project_{request_.root, request_.entry, nullptr};
  Draft draft_;
  bool has_other_hosts_ = false;
  sema::Lock lock_;
  std::set<std::string> tried_;  ///< the images whose registries have been asked
  std::unique_ptr<OverlayFileSystem> overlay_;
};

}  // namespace

Result<Outcome> import_project(const Request& request, Environment& environment) {
  return ProjectImporter(request, environment).run();
}

}  // namespace herdc::importer
