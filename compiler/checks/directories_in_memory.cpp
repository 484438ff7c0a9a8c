#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/model/units.h"

namespace herdc::checks {

namespace field = schema::field;

/// What lies in them counts as the container's memory: it is killed before they are full.
void directories_in_memory(const model::Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const model::Declaration& declaration, const ContainerFields&) {
    const bool app = declaration.kind == schema::BlockType::app;
    const auto* memory = declaration.find(app ? field::app::memory : field::service::memory);
    const auto* directories = declaration.find(app ? field::app::tmpfs : field::service::tmpfs);
    if (memory == nullptr || directories == nullptr) return;
    model::Bytes most;
    for (const auto& [path, directory] : *directories->get<model::Map>())
      most.count += directory.get<model::Record>()->find(field::tmpfs::size)->get<model::Bytes>()->count;
    const auto* swap = declaration.find(app ? field::app::swap : field::service::swap);
    const auto room =
        memory->get<model::Bytes>()->count + (swap == nullptr ? 0 : swap->get<model::Bytes>()->count);
    if (most.count < room) return;
    sink.report(catalog::full_of_files, directories->span, declaration.name, to_text(most),
                to_text(*memory->get<model::Bytes>()))
        .with_note(memory->span, "all that the container may use")
        .with_hint("leave room for the process: more `memory`, or smaller directories");
  });
}

}  // namespace herdc::checks
