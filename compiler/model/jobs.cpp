#include "compiler/model/jobs.h"

#include "compiler/model/schedulers.h"

#include <algorithm>

namespace herdc::model {
namespace {

/// Changes the `field` of each entry to the service's field of the same name, or erases the entry.
template <class Entries>
void convert_to_service_fields(Entries& entries) {
  const auto counterpart = [](const auto& entry) {
    return schema::find_field(schema::BlockType::service, schema::info(entry.field).name);
  };
  std::erase_if(entries, [&](const auto& entry) { return !counterpart(entry); });
  for (auto& entry : entries) entry.field = *counterpart(entry);
}

}  // namespace

JobMode mode_of(JobView job) {
  if (!job.schedule()) return JobMode::once;
  return job.schedule() == "manual" ? JobMode::manual : JobMode::scheduled;
}

std::string_view to_text(JobMode mode) {
  return mode == JobMode::once ? "once" : mode == JobMode::scheduled ? "scheduled" : "manual";
}

Declaration as_service(Declaration job) {
  job.kind = schema::BlockType::service;
  std::vector fields(job.fields.begin(), job.fields.end());
  convert_to_service_fields(fields);
  job.fields = Fields(std::move(fields));
  convert_to_service_fields(job.host_readings);
  return job;
}

void expand_jobs(Model& model) {
  for (auto& declaration : model.declarations) {
    if (declaration.kind != schema::BlockType::job || scheduler_of(declaration).valid()) continue;
    model.jobs.emplace(model.id_of(declaration), declaration);
    declaration = as_service(std::move(declaration));
  }
}

JobView job_of(const Model& model, const Declaration& declaration) {
  if (model.jobs.empty()) return {};
  const auto found = model.jobs.find(model.id_of(declaration));
  return found == model.jobs.end() ? JobView() : JobView(found->second);
}

bool runs_once(const Model& model, const Declaration& declaration) {
  const auto job = job_of(model, declaration);
  return job && mode_of(job) == JobMode::once;
}

std::string_view keyword_of(const Model& model, const Declaration& declaration) {
  return schema::info(job_of(model, declaration) ? schema::BlockType::job : declaration.kind).name;
}

}  // namespace herdc::model
