#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "compiler/eval/budget.h"
#include "compiler/eval/builtins/functions.h"
#include "compiler/eval/compared_texts.h"
#include "compiler/eval/emitted.h"
#include "compiler/eval/entity.h"
#include "compiler/eval/hosts.h"
#include "compiler/eval/input_files.h"
#include "compiler/eval/per_host.h"
#include "compiler/eval/readings.h"
#include "compiler/eval/slot.h"
#include "compiler/eval/trace.h"
#include "compiler/eval/written_fields.h"
#include "compiler/lock/lock.h"
#include "compiler/model/model.h"

namespace herdc::sema {

/// Evaluates lazily: a slot is computed when somebody reads it, at most once (once a host when it varies).
/// Everything that fails gives one diagnostic and then silence: Maybe without a value.
class Evaluator {
 public:
  Evaluator(const SymbolTable& outline, const Lock& lock, const FileSystem& project,
            const FileSystem& standard, SourceMap& sources, Limits limits, DiagnosticSink& sink);

  /// Makes all declarations, their headers evaluated, and tries what nobody uses. Gives back how many
  /// declarations there are: what it makes after those is no result.
  std::size_t prepare();

  // Results, for lowering.
  const std::deque<Instance>& entities() const { return entities_; }
  const Instance& entity(DeclId id) const { return entities_[id.index]; }
  /// Made only to try a component that nobody uses.
  bool is_trial(DeclId id) const { return id.index >= first_trial_; }
  /// In the order in which they are made.
  const std::vector<DeclId>& clusters() const { return clusters_; }
  /// The cluster that a declaration belongs to; not valid for what stands beside several of them.
  DeclId cluster_around(DeclId id) const;
  /// The value of a field; `none` when nobody writes it. A value that varies comes as PerHost at the
  /// innermost places that differ.
  EvalResult field_on_all_hosts(DeclId id, schema::FieldId field);
  /// Also those that nobody reads.
  void evaluate_params(DeclId id);
  /// An output, or a let that nobody may have read.
  EvalResult binding(DeclId id, const ast::Binding& binding);
  /// After all that: texts that no row of any data was equal to.
  void report_misspelt_texts() { compared_.report_misspelt(sink_); }
  std::string emitted_name(DeclId id);
  /// `is_read`: for a value that is made of them, so what they were made from is read, too.
  std::vector<HostId> hosts_of(DeclId id, bool is_read = false);
  EvalResult host_address(HostId host);
  /// What its fields have read of other declarations, in the order of the schema.
  std::vector<std::pair<schema::FieldId, Read>> reads_of(DeclId id) const;
  /// Why it is there, and what it is called.
  Span origin_of(DeclId id);
  /// Without the sub-blocks whose `if` does not hold; nothing after a diagnostic.
  std::optional<std::vector<Write>> holding(const std::vector<Write>& writes);
  /// Whether `route … { … }` is the entry `key`, or makes it for one of its elements.
  bool makes_entry(const Write& write, const std::string& key);
  /// Entries of a field that are computed for each host, or "" for all of it, with the place where they read
  /// `host.number`, if they do.
  std::map<std::string, Span> host_readings(DeclId id, schema::FieldId field) const;
  /// From here on places know what the values there come from.
  void keep_origins(Origins& origins) { readings_.keep(origins); }
  const ProvenanceRecorder& readings() const { return readings_; }
  /// Services that read `host.ordinal`, with the numbers they have now.
  const std::map<DeclId, model::Ordinals>& ordinals() const { return ordinals_; }

  /// What one `require` came to.
  struct Outcome {
    std::optional<bool> holds;  ///< nothing: it could not be evaluated, and why was reported
    std::vector<diagnostics::Part> parts;
    std::vector<DeclId> read;  ///< what it was made from
  };
  Outcome require(const ast::Require& require, const Frame& frame);
  /// The text behind `:`, or the condition itself.
  std::string message_of(const ast::Require& require, const Frame& frame);
  /// What `every` finds: the finished model.
  void show(const model::Model& model) { finished_ = &model; }
  /// What `artifact` finds.
  void show(const Emitted& emitted) { emitted_ = &emitted; }
  /// A test is a declaration while it runs.
  DeclId make_test(const BlockDecl& test) { return add_entity(test, {}, "", {}); }

  // What evaluation needs and makes.
  const SymbolTable& outline() const { return outline_; }
  const SourceMap& sources() const { return sources_; }
  DiagnosticSink& sink() { return sink_; }
  Budget& budget() { return budget_; }
  InputFiles& files() { return files_; }
  Hosts& hosts() { return hosts_; }
  const WrittenFields& writes() const { return writes_; }

  // The language, for functions, operators and conversion.
  EvalResult evaluate(const ast::Expr& expr, const Frame& frame);
  /// As the declaration at hand reads it: on the host at hand, if it differs.
  EvalResult field(DeclId id, schema::FieldId field, Span place = {});
  /// The declaration at hand depends on that one.
  void record_read(DeclId target, Span place);
  /// Adds the defaults of the fields that nobody wrote.
  EvalResult complete_record(model::Record record, Span place);
  /// A declaration, as a bare name finds it; null when the name is something else, or nothing.
  Member* visible_member(std::string_view name, const Frame& frame);
  /// Not in a param, which may hold a pattern that machines define later.
  bool resolves_hosts() const { return context_.resolve_hosts; }
  std::string describe(const Value& value) const;
  /// As one would write it, on one line, and cut when it is long.
  std::string written(const Value& value) const;
  std::string title_of(DeclId id) const;
  std::optional<std::string> text_form(const Value& value) const;
  void no_text_form(const Value& value, Span place, const Frame& frame);
  /// Reports, and names the instance when the mistake stands in a component.
  template <class... Args>
  diagnostics::Diagnostic& report(const Frame& frame, const diagnostics::Definition<Args...>& definition,
                                  Span span, const std::type_identity_t<Args>&... args) {
    auto& diagnostic = sink_.report(definition, span, args...);
    if (frame.blueprint != nullptr) note_instance(frame.entity, frame.blueprint->body->span, diagnostic);
    return diagnostic;
  }

  /// When `place` lies in what the declaration, or one around it, is made from.
  void note_instance(DeclId id, Span place, diagnostics::Diagnostic& diagnostic) const;

  // Special forms.
  EvalResult evaluate_unordered(const ast::Expr& expr, const Frame& frame);
  EvalResult evaluate_at(const ast::Expr& expr, const ast::Expr& host, const Frame& frame);
  EvalResult evaluate_exists(const ast::Expr& expr, const Frame& frame);
  EvalResult evaluate_artifact(const ast::Expr& path, Span span, const Frame& frame);

 private:
  /// What is going on around the expression at hand.
  struct Context {
    DeclId host_domain;  ///< whose hosts `host` runs over
    HostId host;         ///< bound, when evaluating for one host
    HostId foreign;      ///< of `at(x, host)`
    bool unordered = false;
    bool header = false;  ///< of a block: may read little
    bool resolve_hosts = true;
    Thunk* slot = nullptr;   ///< being computed
    Trace* trace = nullptr;  ///< of the `require` whose condition this is
  };
  /// Empties the context at the end of a scope, whose slot it must not point to afterwards.
  struct Leave {
    Context& context;
    ~Leave() { context = {}; }
  };
  struct Active {
    const Thunk* slot;
    SlotName name;
    Span span;
  };

  // instantiate.cpp
  void instantiate();
  void check_unused_components();
  void create(Member& member);
  bool settle(Member& member, Span place);
  void make(Member& member);
  void try_fields(DeclId id);
  void declare_owned(DeclId id);
  void create_owned(DeclId id);
  bool create_collection(const BlockDecl& blueprint, Member& member);
  DeclId add_entity(const BlockDecl& blueprint, DeclId owner, std::string key,
                    std::vector<std::pair<std::string, Value>> loop);
  std::optional<bool> header_condition(const BlockDecl& blueprint, const Frame& frame);

  // changes.cpp
  void add_changes(DeclId id);
  bool is_target(const Target& target, const BlockDecl& blueprint, std::string_view key, DeclId owner,
                 DeclId at, const Frame& frame);
  std::optional<std::string> target_key(const Target::Step& step, const Frame& frame);
  const Removal* removal_of(const BlockDecl& blueprint, std::string_view key, DeclId owner);
  void check_targets();
  void check_targets(const BlockDecl& body, DeclId at);
  void check_target(const Target& target, DeclId at, std::string_view verb, const Frame& frame);
  void check_removed_field(DeclId id, std::size_t layer, const Removal& removal);

  // slots.cpp
  Slots& slots_of(DeclId id) { return id.valid() ? entities_[id.index].slots : common_slots_; }
  EvalResult slot(DeclId id, SlotKey key, SlotName name, Span place,
                  const std::function<EvalResult()>& compute);
  EvalResult constant(DeclId id, SlotKey key, SlotName name, Span place,
                      const std::function<EvalResult()>& compute);
  void pass_on(const std::vector<Read>& reads);
  EvalResult without_reading(const std::function<EvalResult()>& compute);
  void pass_on_order(const std::vector<Read>& reads);
  void run(Thunk& state, SlotName name, Span place, const std::function<EvalResult()>& compute);
  void report_cycle(const Thunk& state, Span place);
  EvalResult outside(DeclId target, Span place, std::string_view what, const Frame& frame,
                     const std::function<EvalResult()>& read);
  EvalResult port_of_all_hosts(DeclId domain, const std::function<EvalResult()>& read);
  DeclId host_domain_of(DeclId id) const;
  Known known_places();

  // fields.cpp
  EvalResult compute_field(DeclId id, const schema::Field& row, const std::vector<Write>& written);
  EvalResult stack_writes(DeclId id, const schema::Field& row, const std::vector<Write>& written,
                          const std::vector<Write>& writes);
  void forget_reads(std::size_t count);
  EvalResult apply(const schema::Type& type, std::string_view what, Value current, const Write& write);
  EvalResult merge_body(const schema::Type& type, std::string_view what, Value current, const Write& write);
  EvalResult merge_record(const schema::Type& type, std::string_view what, Value current, const Write& write);
  EvalResult merge_item(const schema::Type& type, const std::string& key, Value current,
                        const ast::Item& item, const Frame& frame);
  EvalResult apply_item(const schema::Type& type, const std::string& key, Value current,
                        const ast::Item& item, const Frame& frame);

  // map_entries.cpp, entries.cpp
  EvalResult compute_entries(DeclId id, const schema::Field& row, const std::vector<Write>& writes,
                             const model::Map& keys, Span place);
  EvalResult entry(DeclId id, const schema::Field& row, const std::vector<Write>& writes,
                   const std::string& key, Span place);
  EvalResult entries_on_all_hosts(DeclId id, const schema::Field& row);
  EvalResult entry_on_all_hosts(DeclId id, const schema::Field& row, const std::vector<Write>& writes,
                                const std::string& key, const std::vector<HostId>& hosts);
  EvalResult apply_to_entry(const schema::Field& row, Value current, const Write& write,
                            const std::string& key);
  EvalResult literal_entry(const schema::Type& map, const ast::Map& literal, const std::string& key,
                           const Frame& frame);
  template <class Listed>
  bool find_constant(const std::vector<Listed>& list, const std::string& key, const Listed*& found);
  EvalResult keys_of_entries(DeclId id, const schema::Field& row, Span place);
  std::optional<model::Map> known_keys(const std::vector<Write>& writes);
  std::optional<std::string> key_text(const ast::Key& key, const Frame& frame);
  std::optional<std::string> item_key(const ast::Item& item, const Frame& frame);
  using UseEntry = std::function<void(const std::string& key, const Frame& frame)>;
  bool each_entry(const Write& write, const UseEntry& use);
  bool each_element(const Write& write, const UseEntry& use);
  EvalResult elements_by_key(const Write& write);
  std::optional<std::string> entry_key(const ast::Block& block, const Frame& frame);
  EvalResult apply_entries(const schema::Field& row, Value current, const Write& write,
                           const std::string& key);

  // conditional_blocks.cpp
  using Items = std::vector<const ast::Item*>;
  std::optional<bool> is_there(const ast::Block& block, const Frame& frame);
  std::optional<Items> items_there(const ast::Body& body, const Frame& frame);
  std::optional<Items> items_of(const ast::Body& body, const Frame& frame);

  // repeated_keys.cpp
  bool refuse_repeated(const Items& items, const Frame& frame);
  bool refuse_repeated(const std::vector<Write>& writes);

  // names.cpp
  EvalResult look_up(const std::string& name, Span place, const Frame& frame);
  EvalResult named(const NameEntry& entry, const std::string& name, DeclId id, const Module& home,
                   const BlockDecl* blueprint, Span place, const Frame& frame);
  bool settle_clusters(Span place);
  EvalResult own_cluster(Span place, const Frame& frame);
  EvalResult root(const std::string& name, Span place, const Frame& frame);
  EvalResult bound_host(Span place, const Frame& frame);
  Member* find_member(DeclId id, const Module& home, std::string_view name);
  EvalResult member_value(Member& member, Span place, const Frame& frame);
  EvalResult let(const ast::Binding& binding, const Frame& frame, Span place);
  EvalResult param(const ast::Param& param, const Frame& frame, Span place);
  void report_missing(const ast::Param& param, const Frame& frame);

  // access.cpp
  EvalResult access(const ast::Access& access, const Frame& frame);
  EvalResult first_object(const ast::Access& access, std::size_t& next, const Frame& frame);
  EvalResult step(const Value& value, const ast::Step& step, const Frame& frame);
  EvalResult attribute(const Value& value, const std::string& name, Span place, const Frame& frame);
  EvalResult index(const Value& value, const Value& key, Span place, const Frame& frame);
  EvalResult map_element(const model::Map& map, const std::string& key, Span place, const Frame& frame);
  const Member* removed_from(const model::Map& elements, const std::string& key) const;
  EvalResult host_attribute(HostId host, const std::string& name, Span place, const Frame& frame);
  EvalResult record_attribute(const model::Record& record, const std::string& name, Span place,
                              const Frame& frame);
  EvalResult step_into_entry(DeclId id, const schema::Field& row, const ast::Step& step, const Frame& frame);
  EvalResult machine_field(HostId host, std::string_view name);
  model::Ordinals recorded_ordinals(DeclId service);
  void read_recorded_ordinals(DeclId service);
  EvalResult standard_name(const ast::Access& access, const Frame& frame);
  EvalResult library_name(const Module& home, const std::string& title, const ast::Name& name,
                          const Frame& frame);
  EvalResult ordinal(Span place, const Frame& frame);
  EvalResult unknown_attribute(std::string_view of, const std::string& name, std::vector<std::string> names,
                               Span place, const Frame& frame);

  // attributes.cpp
  void evaluate_unread();
  EvalResult entity_attribute(DeclId id, const std::string& name, Span place, const Frame& frame);
  EvalResult entity_entry(DeclId id, const schema::Field& row, const std::string& key, Span place,
                          const Frame& frame);
  EvalResult foreign(DeclId id, const std::string& name, Span place, const Frame& frame,
                     const std::function<EvalResult()>& read);
  EvalResult own_attribute(DeclId id, const std::string& name, Span place, const Frame& frame, bool inside);
  EvalResult layer_attribute(DeclId id, const Layer& layer, const std::string& name, Span place, bool inside,
                             bool& found);
  bool refuses_header(DeclId id, const std::string& name, Span place, const Frame& frame);

  // special_forms.cpp
  std::optional<bool> is_present(Member& member, Span place);
  std::optional<bool> is_present(Member& member, std::span<const ast::Step> steps, const Frame& frame);
  std::optional<std::string> present_key(const ast::Step& step, const Frame& frame);

  // expressions.cpp
  /// Text is copied by whoever reads it.
  EvalResult charged(EvalResult value, Span place);
  EvalResult visit(const ast::None&, Span span, const Frame&) { return Value{{}, span}; }
  EvalResult visit(const ast::Bool& node, Span span, const Frame&) { return Value{node.value, span}; }
  EvalResult visit(const ast::Number& number, Span span, const Frame& frame);
  EvalResult visit(const ast::Text& node, Span span, const Frame& frame) { return text(node, span, frame); }
  EvalResult visit(const ast::NameRef& node, Span span, const Frame& frame) {
    return charged(look_up(node.name, span, frame), span);
  }
  EvalResult visit(const ast::Call& call, Span span, const Frame& frame);
  EvalResult visit(const ast::EveryKind& every, Span span, const Frame&);
  EvalResult visit(const ast::List& node, Span span, const Frame& frame);
  EvalResult visit(const ast::Map& node, Span span, const Frame& frame);
  EvalResult visit(const ast::Comprehension& node, Span span, const Frame& frame);
  EvalResult visit(const ast::If& node, Span span, const Frame& frame);
  EvalResult visit(const ast::Chain& chain, Span span, const Frame& frame);
  EvalResult visit(const ast::Not& node, Span span, const Frame& frame);
  EvalResult visit(const ast::Negate& node, Span span, const Frame& frame);
  EvalResult visit(const ast::Access& node, Span span, const Frame& frame) {
    return charged(access(node, frame), span);
  }
  EvalResult text(const ast::Text& text, Span span, const Frame& frame);
  std::optional<std::string> interpolated(const ast::Expr& expr, const Frame& frame);
  bool comprehend(const ast::Comprehension& node, const Frame& inside, std::uint32_t position,
                  model::List& list, model::Map& map);
  EvalResult logic(const ast::Chain& chain, Span span, const Frame& frame);
  std::optional<bool> condition(const ast::Expr& expr, std::string_view what, const Frame& frame);

  const SymbolTable& outline_;
  const Lock& lock_;
  SourceMap& sources_;
  DiagnosticSink& sink_;
  Budget budget_;
  InputFiles files_;
  Hosts hosts_;

  std::deque<Instance> entities_;  // references stay good while declarations are added
  WrittenFields writes_;
  std::map<const Module*, std::map<std::string, Member>> top_;
  std::vector<DeclId> clusters_;
  std::size_t first_trial_ = SIZE_MAX;  ///< entities from here on only try a component
  std::map<DeclId, model::Ordinals> ordinals_;
  std::optional<OrdinalPlaces> ordinal_places_;  ///< once somebody wants to know

  const model::Model* finished_ = nullptr;
  const Emitted* emitted_ = nullptr;
  std::map<const void*, std::optional<std::map<std::string, std::size_t>>> places_of_keys_;  ///< by list
  Slots common_slots_;  ///< of no declaration
  ProvenanceRecorder readings_;
  ComparedTexts compared_;
  std::vector<Active> active_;
  Context context_;
};

/// Returns the names of the generated directories of all clusters in all environments.
std::set<std::string> trees_of(Evaluator& evaluator);

}  // namespace herdc::sema
