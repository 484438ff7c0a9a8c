#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/domain/agents.h"
#include "compiler/domain/ensemble.h"
#include "compiler/model/images.h"
#include "compiler/model/model.h"
#include "compiler/model/mounts.h"

/// What several rules read of a model.
namespace herdc::checks {

using model::Mounted;

/// The fields that a service and an app have in common, as each of the two kinds has them.
struct ContainerFields {
  schema::FieldId image, mounts, env;
};
/// Every service, then every app.
void each_container(const model::Model& model,
                    const std::function<void(const model::Declaration&, const ContainerFields&)>& see);

/// Whether all that is in an image is known: it is a bare Debian or Ubuntu, or steps upon one.
bool is_known(const model::Model& model, const model::Value& image);
/// The container as it runs: with the variables, program and arguments of its image where it has none itself.
/// Images of the library are left out: they say what is right for them. Nothing when that is how it is
/// written.
std::optional<model::Declaration> as_run(const model::Model& model, const model::Declaration& container);
/// Whether a value of it is its image's, which others run, too.
bool is_of_image(const model::Model& model, const model::Declaration& container, const model::Value& value);
/// Whether its members decide by majority.
bool is_ensemble(const model::Model& model, const model::Declaration& service);
/// All of them; those that stand on the same machines together.
std::map<std::vector<model::HostId>, std::vector<model::DeclId>> ensembles_by_hosts(
    const model::Model& model);

/// A text that a process gets, and how it is called: "MESOS_ZK", "args".
using SeeText =
    std::function<void(std::string_view name, const std::string& text, const model::Value& value)>;
/// All texts in `env`, `args`, `command` and the like of a service or an app, of each host.
void each_text(const model::Declaration& declaration, const SeeText& see);
/// The same for one host.
void each_text(const model::Declaration& declaration, model::HostId host, const SeeText& see);

/// Whether `path` is `directory` or lies below it.
bool is_within(std::string_view path, std::string_view directory);

/// "`ops1`, `ops2` and `ops3`"
std::string names_of(const model::Model& model, const std::vector<model::HostId>& hosts);
std::string names_of(const model::Model& model, const std::vector<model::DeclId>& declarations);

}  // namespace herdc::checks
