#include "compiler/frontend/eval/evaluator.h"

#include <fmt/format.h>

#include <algorithm>

namespace herdc::sema {

std::string ThunkName::to_string() const {
  const auto whole = owner.empty() ? std::string(name) : fmt::format("{}.{}", owner, name);
  return entry.empty() ? whole : fmt::format("{}[\"{}\"]", whole, entry);
}

Evaluator::Evaluator(const SymbolTable& symbols, const Lock& lock, const FileSystem& project,
                     const FileSystem& standard, SourceMap& sources, Limits limits, DiagnosticSink& sink)
    : symbols_(symbols),
      lock_(lock),
      sources_(sources),
      sink_(sink),
      budget_(limits, sink),
      files_(project, standard, sources, budget_, sink) {}

EvalResult Evaluator::force(DeclId owner, ThunkKey key, ThunkName name, Span span, const Compute& compute) {
  HERDC_ASSERT(!key.host.valid(), "the host of a thunk is chosen here");
  Thunks& thunks = owner.valid() ? instances_[owner].thunks : top_level_thunks_;
  Thunk* thunk = &thunks[key];
  const HostId bound = std::exchange(context_.host, {});
  run(*thunk, name, span, compute);
  context_.host = bound;
  if (thunk->dependencies.varies) {
    if (!bound.valid()) {
      record_varying();
      return std::nullopt;
    }
    key.host = bound;
    thunk = &thunks[key];
    run(*thunk, name, span, compute);
  }
  if (auto* const reader = context_.dependencies; reader != nullptr && reader != &thunk->dependencies) {
    const auto own = reader->reads.size();
    inherit_reads(thunk->dependencies.reads);
    // The reader depends on these declarations only because of the reference at `span`.
    for (auto& read : std::span(reader->reads).subspan(own)) {
      read.span = provenance_.derive(read.span, {span.without_provenance()});
    }
  }
  if (thunk->value) provenance_.read(thunk->value->span);
  return thunk->value;
}

void Evaluator::run(Thunk& thunk, ThunkName name, Span span, const Compute& compute) {
  if (thunk.state == Thunk::State::done) return;
  if (thunk.state == Thunk::State::running) return report_cycle(thunk, span);
  const ScopedContext scope(*this);
  context_.dependencies = &thunk.dependencies;
  context_.trace = nullptr;
  context_.unordered = false;  // The result is shared by all readers, and `unordered` applies to only one.
  thunk.state = Thunk::State::running;
  stack_.push_back({&thunk, name, span});
  provenance_.begin();
  thunk.value = compute();
  provenance_.end(thunk.value);
  HERDC_ASSERT(stack_.back().thunk == &thunk, "thunks finish in stack order");
  stack_.pop_back();
  thunk.state = Thunk::State::done;
  if (thunk.dependencies.varies) thunk.value = std::nullopt;
}

void Evaluator::report_cycle(const Thunk& thunk, Span span) {
  const auto first = std::ranges::find(stack_, &thunk, &RunningThunk::thunk);
  HERDC_ASSERT(first != stack_.end(), "a running thunk is on the stack");
  const auto name = first->name.to_string();
  auto& diagnostic = sink_.report(catalog::value_cycle, span, name);
  for (auto reader = first; reader + 1 != stack_.end(); ++reader) {
    diagnostic.with_note(reader[1].span, fmt::format("`{}` reads `{}` here", reader->name.to_string(),
                                                     reader[1].name.to_string()));
  }
  diagnostic.with_note(span, fmt::format("`{}` reads `{}` again", stack_.back().name.to_string(), name));

  // `image = zookeeper.image` in a block named `zookeeper` probably lacks the `std.` prefix.
  const auto dot = name.find('.');
  const auto& modules = all_standard_modules(symbols_);
  const auto library = modules.find(name.substr(0, dot));
  if (&thunk == stack_.back().thunk && dot != std::string::npos && library != modules.end() &&
      library->second->names.contains(name.substr(dot + 1))) {
    diagnostic.with_hint(fmt::format("to refer to the standard library, write `std.{}`", name));
  }
}

void Evaluator::record_read(DeclId target, Span span, bool uses_name) {
  if (context_.dependencies != nullptr) {
    context_.dependencies->reads.push_back({target, context_.unordered, span, uses_name});
  }
}

void Evaluator::record_address_use(DeclId target, Span span, const std::string& port) {
  if (context_.dependencies == nullptr) return;
  // A loop over hosts repeats the same few uses, and each reader copies them.
  constexpr std::size_t compared = 8;
  auto& reads = context_.dependencies->reads;
  const auto is_same = [&](const Read& read) { return read.target == target && read.port == port; };
  if (std::ranges::none_of(std::span(reads).last(std::min(compared, reads.size())), is_same)) {
    reads.push_back({.target = target, .unordered = true, .span = span, .port = port});
  }
}

void Evaluator::record_varying() {
  if (context_.dependencies != nullptr) context_.dependencies->varies = true;
}

// Each copied read costs one step, so that the step limit also limits the memory for reads.
void Evaluator::inherit_reads(const std::vector<Read>& reads) {
  if (context_.dependencies == nullptr || reads.empty() ||
      !budget_.spend_step(reads.front().span, reads.size())) {
    return;
  }
  for (const auto& read : reads) {
    context_.dependencies->reads.push_back(
        {read.target, read.unordered || context_.unordered, read.span, read.uses_name, read.port});
  }
}

void Evaluator::inherit_start_order(const std::vector<Read>& reads) {
  if (context_.dependencies == nullptr || reads.empty() ||
      !budget_.spend_step(reads.front().span, reads.size())) {
    return;
  }
  for (const auto& read : reads) {
    if (read.target.valid() && (read.port || schema::hosts_field(instances_[read.target].kind()))) {
      context_.dependencies->reads.push_back(
          {read.target, read.unordered || context_.unordered, read.span, read.uses_name, read.port});
    }
  }
}

}  // namespace herdc::sema
