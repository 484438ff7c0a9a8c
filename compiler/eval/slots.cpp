#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "compiler/eval/evaluator.h"
#include "compiler/model/instances.h"

namespace herdc::sema {

using schema::BlockType;

Evaluator::Evaluator(const SymbolTable& outline, const Lock& lock, const FileSystem& project,
                     const FileSystem& standard, SourceMap& sources, Limits limits, DiagnosticSink& sink)
    : outline_(outline),
      lock_(lock),
      sources_(sources),
      sink_(sink),
      budget_(limits, sink),
      files_(project, standard, sources, budget_, sink),
      writes_(outline, sources, entities_) {}

std::string SlotName::text() const {
  const auto whole = owner.empty() ? std::string(name) : fmt::format("{}.{}", owner, name);
  return entry.empty() ? whole : fmt::format("{}[\"{}\"]", whole, entry);
}

/// First for no host in particular; only when that turns out to read `host`, once for the host at hand.
EvalResult Evaluator::slot(DeclId id, SlotKey key, SlotName name, Span place,
                           const std::function<EvalResult()>& compute) {
  const HostId bound = context_.host;
  Slots& slots = slots_of(id);
  Thunk* state = &slots[key];
  context_.host = {};
  run(*state, name, place, compute);
  context_.host = bound;
  if (state->varies) {
    if (!bound.valid()) {
      if (context_.slot != nullptr) context_.slot->varies = true;
      return std::nullopt;
    }
    key.host = bound;
    state = &slots[key];
    run(*state, name, place, compute);
  }
  if (context_.slot != nullptr && context_.slot != state) pass_on(state->reads);
  if (state->value) readings_.read(state->value->span);
  return state->value;
}

/// Of what is written without a name in it. Kept only when it is wrong, which is said once, or has read
/// something all the same, as by a default of its record.
EvalResult Evaluator::constant(DeclId id, SlotKey key, SlotName name, Span place,
                               const std::function<EvalResult()>& compute) {
  if (slots_of(id).contains(key)) return slot(id, std::move(key), name, place, compute);
  Thunk state;
  const HostId bound = std::exchange(context_.host, {});
  run(state, name, place, compute);
  context_.host = bound;
  if (!state.value || !state.reads.empty() || state.varies) {
    slots_of(id).emplace(key, std::move(state));
    return slot(id, std::move(key), name, place, compute);
  }
  readings_.read(state.value->span);
  return std::move(state.value);
}

/// Who reads a value depends on what that was made from.
void Evaluator::pass_on(const std::vector<Read>& reads) {
  // Copying costs a step for each read, so that the step limit also limits this memory.
  if (reads.empty() || !budget_.spend_step(reads.front().span, reads.size())) return;
  for (auto read : reads) {
    read.unordered |= context_.unordered;
    context_.slot->reads.push_back(read);
  }
}

/// What the value was made from is nothing to the slot at hand.
EvalResult Evaluator::without_reading(const std::function<EvalResult()>& compute) {
  auto* const reader = std::exchange(context_.slot, nullptr);
  auto value = compute();
  context_.slot = reader;
  return value;
}

/// What another declaration's value was made from in turn is that one's own business, but for the services
/// and machines among it: a value of theirs has come here by way of it.
void Evaluator::pass_on_order(const std::vector<Read>& reads) {
  if (context_.slot == nullptr || reads.empty() || !budget_.spend_step(reads.front().span, reads.size()))
    return;
  for (auto read : reads) {
    if (!read.target.valid()) continue;
    const auto kind = entity(read.target).blueprint->kind;
    if (!schema::hosts_field(kind)) continue;
    read.unordered |= context_.unordered;
    context_.slot->reads.push_back(read);
  }
}

void Evaluator::run(Thunk& state, SlotName name, Span place, const std::function<EvalResult()>& compute) {
  if (state.state == Thunk::State::done) return;
  if (state.state == Thunk::State::active) return report_cycle(state, place);
  state.state = Thunk::State::active;
  active_.push_back({&state, name, place});
  const Context outer = context_;
  context_.slot = &state;
  context_.trace = nullptr;
  context_.unordered = false;  // the value is everybody's; only this reader does not wait
  readings_.begin();
  state.value = compute();
  readings_.end(state.value);
  context_ = outer;
  active_.pop_back();
  state.state = Thunk::State::done;
  if (state.varies) state.value = std::nullopt;
}

void Evaluator::report_cycle(const Thunk& state, Span place) {
  auto step = std::find_if(active_.begin(), active_.end(), [&](const Active& a) { return a.slot == &state; });
  auto& diagnostic = sink_.report(catalog::value_cycle, place, step->name.text());
  for (auto next = step + 1; next != active_.end(); ++step, ++next)
    diagnostic.with_note(next->span,
                         fmt::format("`{}` reads `{}` here", step->name.text(), next->name.text()));
  diagnostic.with_note(place, fmt::format("`{}` reads `{}` again", active_.back().name.text(),
                                          std::find_if(active_.begin(), active_.end(), [&](const Active& a) {
                                            return a.slot == &state;
                                          })->name.text()));
  const auto name = active_.back().name.text();
  const auto dot = name.find('.');
  const auto module = outline_.standard.find(name.substr(0, dot));
  const bool offered = dot != std::string::npos && module != outline_.standard.end() &&
                       module->second->names.contains(name.substr(dot + 1));
  if (offered && &state == active_.back().slot)
    diagnostic.with_hint(fmt::format("what the standard library offers is called `std.{}`", name));
}

DeclId Evaluator::host_domain_of(DeclId id) const {
  for (; id.valid(); id = entity(id).owner) {
    const auto kind = entity(id).blueprint->kind;
    if (kind == BlockType::service || schema::defines_hosts(kind)) return id;
  }
  return {};
}

/// Of a value that was made for each host of the declaration at hand.
Known Evaluator::known_places() {
  if (!readings_.on()) return {};
  const auto domain = context_.host_domain;
  const auto hosts = field(domain, *schema::hosts_field(entity(domain).blueprint->kind));
  return {readings_.origins(), hosts ? hosts->span : Span{}};
}

/// A port whose address differs from host to host is still one port, which a route may lead to.
EvalResult Evaluator::port_of_all_hosts(DeclId domain, const std::function<EvalResult()>& read) {
  std::vector<std::pair<HostId, Value>> values;
  for (const auto host : hosts_of(domain)) {
    context_.host = host;
    auto value = read();
    const auto* record = value ? value->get<model::Record>() : nullptr;
    if (record == nullptr || record->shape != BlockType::port) return std::nullopt;
    values.emplace_back(host, std::move(*value));
  }
  return values.empty() ? EvalResult{} : zip(values, known_places());
}

namespace {

/// The path that ends at `place`, as it is on one host.
diagnostics::Fix at_one_host(const SourceMap& sources, Span place, const std::string& host) {
  const auto before = std::string_view(sources[place.file].text).substr(0, place.begin);
  const auto begin = before.find_last_of(" \t\n([{,") + 1;
  const Span whole{place.file, static_cast<std::uint32_t>(begin), place.end};
  return diagnostics::replacement_fix(whole, fmt::format("at({}, \"{}\")", sources.text(whole), host));
}

}  // namespace

/// Reads something of another declaration, whose values may differ over hosts that are not ours.
EvalResult Evaluator::outside(DeclId target, Span place, std::string_view what, const Frame& frame,
                              const std::function<EvalResult()>& read) {
  const Context outer = context_;
  const DeclId domain = host_domain_of(target);
  const bool same_hosts = domain == outer.host_domain;
  Thunk watch;
  context_.slot = &watch;
  context_.unordered = false;
  if (!same_hosts) {
    context_.host_domain = domain;
    context_.host = outer.foreign;
    context_.foreign = {};
  }
  auto value = read();
  if (watch.varies && !same_hosts) value = port_of_all_hosts(domain, read);
  context_ = outer;
  pass_on_order(watch.reads);
  if (!watch.varies || (value && !same_hosts)) return value;
  if (same_hosts) {
    if (context_.slot != nullptr) context_.slot->varies = true;
    return value;
  }
  const auto hosts = hosts_of(domain);
  if (hosts.empty()) return std::nullopt;  // reported where it should say on which
  report(frame, catalog::varies_outside, place, what, "another declaration")
      .with_hint(fmt::format("`at({}, \"HOST\")` reads the value of one host", what))
      .with_fix(at_one_host(sources_, place, hosts_[hosts.front()].name));
  return std::nullopt;
}

void Evaluator::record_read(DeclId target, Span place) {
  if (context_.slot != nullptr) context_.slot->reads.push_back({target, context_.unordered, place});
}

EvalResult Evaluator::charged(EvalResult value, Span place) {
  const auto* text = value ? value->get<std::string>() : nullptr;
  if (text != nullptr && !budget_.spend_bytes(text->size(), place)) return std::nullopt;
  return value;
}

void Evaluator::note_instance(DeclId id, Span place, diagnostics::Diagnostic& diagnostic) const {
  std::vector<model::MadeBlock> blocks;
  for (; id.valid(); id = entity(id).owner) {
    const auto& at = entity(id);
    model::MadeBlock block{title_of(id), at.path, at.default_name, at.blueprint->name.span, {}, {}};
    for (const auto& layer : at.layers)
      if (layer.blueprint != at.blueprint)
        (layer.blueprint->is_component() ? block.components : block.changes)
            .push_back(layer.blueprint->body->span);
    blocks.push_back(std::move(block));
  }
  model::note_instances(blocks, place, diagnostic);
}

std::string Evaluator::title_of(DeclId id) const {
  return fmt::format("{} `{}`", schema::info(entity(id).blueprint->kind).name, entity(id).path);
}

std::vector<std::pair<schema::FieldId, Read>> Evaluator::reads_of(DeclId id) const {
  std::vector<std::pair<schema::FieldId, Read>> reads;
  const auto rows = schema::all_fields();
  for (const auto& [key, slot] : entity(id).slots) {
    if (slot.reads.empty()) continue;
    const auto row =
        std::ranges::lower_bound(rows, key.what, {}, [](const auto& one) -> const void* { return &one; });
    if (row == rows.end() || &*row != key.what || row->owner != entity(id).blueprint->kind) continue;
    for (const auto& read : slot.reads)
      if (read.target.valid()) reads.emplace_back(row->id, read);
  }
  return reads;
}

std::map<std::string, Span> Evaluator::host_readings(DeclId id, schema::FieldId field) const {
  std::map<std::string, Span> found;
  const SlotKey first{&schema::info(field), "", HostId{0}};
  const auto& slots = entity(id).slots;
  for (auto slot = slots.lower_bound(first); slot != slots.end() && slot->first.what == first.what; ++slot) {
    const auto& entry = slot->first.entry;
    if (slot->second.varies) found.emplace(entry, Span{});
    for (const auto& read : slot->second.reads)
      if (!read.target.valid() && !entry.empty() && !found[entry].known()) found[entry] = read.span;
  }
  if (found.size() > 1) found.erase("");  // the whole is made for each host because its entries are
  return found;
}

}  // namespace herdc::sema
