#pragma once

#include <string>
#include <utility>

#include "compiler/images/contexts.h"

/// Helpers that build models as lowering would, with the defaults of every record filled in.
namespace herdc::test {

namespace field = schema::field;
using model::Bytes;
using model::DeclId;
using model::Duration;
using model::HostId;
using model::List;
using model::Map;
using model::Record;
using model::Value;

inline Value value(Value::Data data, Span span = {}) {
  return Value(std::move(data), span);
}
inline Value text(std::string bytes) {
  return value(std::move(bytes));
}
inline Value texts(const std::vector<std::string>& words) {
  List list;
  for (const auto& word : words) list.push_back(text(word));
  return model::make_shared_value(std::move(list), Span{});
}
inline Value map(Map entries) {
  return model::make_shared_value(std::move(entries), Span{});
}
inline Value list(List items) {
  return model::make_shared_value(std::move(items), Span{});
}
inline Value record(schema::BlockType shape, std::vector<std::pair<schema::FieldId, Value>> fields) {
  return model::make_shared_value(Record{shape, std::move(fields), {}, {}}, Span{});
}

inline Value port(std::int64_t listen, std::int64_t machine = 0, const std::string& protocol = "tcp") {
  return record(schema::BlockType::port, {{field::port::listen, value(listen)},
                                          {field::port::host_port, value(machine == 0 ? listen : machine)},
                                          {field::port::protocol, text(protocol)}});
}
inline Value mount(DeclId volume, bool read_only = false) {
  return record(schema::BlockType::mount,
                {{field::mount::volume, value(volume)}, {field::mount::read_only, value(read_only)}});
}
inline Value health(const std::vector<std::string>& command) {
  return record(schema::BlockType::health, {{field::health::command, texts(command)},
                                            {field::health::interval, value(Duration{10'000})},
                                            {field::health::timeout, value(Duration{5'000})},
                                            {field::health::retries, value(std::int64_t{3})},
                                            {field::health::start_period, value(Duration{30'000})}});
}

/// A cluster `farm` of two machines `cow1` and `cow2`, with a pinned base `debian`.
struct Farm {
  model::Model model;
  graph::DependencyGraph graph;
  SourceMap sources;
  DiagnosticSink sink;
  DeclId machines;
  DeclId base;

  Farm() {
    const auto source = sources.add("cluster.herd", std::string(500, '\n'));
    model.cluster = add(schema::BlockType::cluster, "farm", {source, 0, 1}, {});
    machines = add(schema::BlockType::machines, "cows", {source, 1, 2}, {});
    List hosts;
    for (int i = 1; i <= 2; ++i) {
      const auto name = "cow" + std::to_string(i);
      const auto id =
          model.hosts.push({name, "10.0.0." + std::to_string(i), "", "", machines, {source, 2, 3}});
      hosts.push_back(value(id));
    }
    set(machines, field::machines::hosts, list(hosts));
    base = add(schema::BlockType::base, "debian", {source, 3, 4},
               {{field::base::repository, text("docker.io/library/debian")}, {field::base::tag, text("12")}});
    model.pins.digests["docker.io/library/debian:12"] = "sha256:" + std::string(64, 'a');
  }

  DeclId add(schema::BlockType kind, const std::string& name, Span span,
             std::vector<std::pair<schema::FieldId, Value>> fields) {
    model::Declaration declaration;
    declaration.kind = kind;
    declaration.name = declaration.path = name;
    declaration.span = span;
    for (auto& [id, value] : fields) declaration.fields.set({id, std::move(value)});
    const auto id = model.declarations.push(std::move(declaration));
    if (kind == schema::BlockType::image) graph.build_order.push_back(id);
    if (kind == schema::BlockType::service) graph.start_order.push_back(id);
    return id;
  }
  void set(DeclId id, schema::FieldId field, Value value) {
    model.declarations[id].fields.set({field, std::move(value)});
  }

  DeclId image(const std::string& name, std::vector<std::pair<schema::FieldId, Value>> fields) {
    return add(schema::BlockType::image, name, {FileId{0}, 10, 11}, std::move(fields));
  }
  /// A volume of the project, with one mount of it under `target`.
  DeclId volume(const std::string& name, const std::string& host_path) {
    return add(schema::BlockType::volume, name, {FileId{0}, 30, 31},
               {{field::volume::host_path, text(host_path)}});
  }
  DeclId service(const std::string& name, std::vector<std::pair<schema::FieldId, Value>> fields) {
    const auto id = add(schema::BlockType::service, name, {FileId{0}, 20, 21},
                        {{field::service::image, value(base)},
                         {field::service::on, *model.declarations[machines].find(field::machines::hosts)},
                         {field::service::memory, value(Bytes{std::int64_t{2} << 30})},
                         {field::service::cpus, value(*Decimal::parse("0.5"))},
                         {field::service::restart, text("always")},
                         {field::service::network, text("bridge")},
                         {field::service::pids, value(std::int64_t{4096})},
                         {field::service::stop_timeout, value(Duration{30'000})}});
    for (auto& [field, value] : fields) set(id, field, std::move(value));
    return id;
  }
  /// Returns a different string for each host.
  Value per_host(const std::vector<std::string>& texts) {
    model::PerHost table;
    for (std::uint32_t i = 0; i < texts.size(); ++i) table.values.emplace_back(HostId{i}, text(texts[i]));
    return model::make_shared_value(std::move(table), Span{});
  }

  image::Contexts images() {
    return image::build_contexts(model, graph, image::third_party_images(model), sources, sink);
  }
  /// Returns null if the image or the file does not exist.
  static const artifact::Artifact* file(const image::Contexts& contexts, DeclId image,
                                        std::string_view path) {
    const auto context = contexts.contexts.find(image);
    if (context == contexts.contexts.end()) return nullptr;
    for (const auto& file : context->second.files) {
      if (file.path == path) return &file;
    }
    return nullptr;
  }
  /// Returns the codes of the reported diagnostics, in order.
  std::vector<int> codes() const {
    std::vector<int> numbers;
    for (const auto& diagnostic : sink.sorted()) numbers.push_back(diagnostic.code.number);
    return numbers;
  }
};

}  // namespace herdc::test
