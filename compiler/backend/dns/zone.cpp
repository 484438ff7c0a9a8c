#include "compiler/backend/dns/zone.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/model/units.h"

namespace herdc::dns {
namespace {

std::string label_problem(std::string_view label, NameSyntax syntax) {
  if (label.empty()) return "it has an empty label";
  if (label.size() > 63) return "it has a label of more than 63 characters";
  const bool is_host = syntax == NameSyntax::host;
  for (const char c : label) {
    if (c == '_' && is_host) return "the name of a host cannot contain `_`";
    if (!is_lower(c) && !is_digit(c) && c != '-' && c != '_') {
      return "it may contain only letters, digits, `-`, `_` and `.`";
    }
  }
  return label.starts_with('-') || label.ends_with('-') ? "a label starts or ends with `-`" : "";
}

/// Returns whether an answer with all of `set` stays below the limit of 65535 bytes (RFC 1035,
/// section 4.2.2).
bool fits_in_message(const RecordSet& set) {
  constexpr std::size_t header_and_question = 512, record_header = 12;
  auto size = header_and_question;
  for (const auto& record : set.records) size += record_header + record.size;
  return size <= 65535;
}

/// Returns whether every record of `part` is also in `whole`.
bool is_subset(const RecordSet& part, const RecordSet& whole) {
  std::set<std::string_view> data;
  for (const auto& record : whole.records) data.insert(record.data);
  return part.type == whole.type &&
         std::ranges::all_of(part.records, [&](const Record& record) { return data.contains(record.data); });
}

/// Returns whether `later` can be dropped in favor of `first` without a diagnostic.
bool yields_silently(const RecordSet& later, const RecordSet& first) {
  // Routes are usually named after their service, and the name of an app is only a convenience.
  if (later.definer == Definer::app ||
      (later.definer == Definer::service && first.definer == Definer::route)) {
    return true;
  }
  // The name still leads to the right place, as for a service `db` on a host `db`.
  return is_subset(first, later) && (later.definer != Definer::record || is_subset(later, first));
}

void report_collision(const RecordSet& later, const RecordSet& first, DiagnosticSink& sink) {
  const bool is_record = first.definer == Definer::record;
  const auto &here = is_record ? first : later, &there = is_record ? later : first;
  sink.report(catalog::dns_name_collision, here.span, here.title, there.title, here.name)
      .with_note(there.span, "the other definition is here")
      .with_hint(fmt::format("rename one of them, or suppress this error to publish only {}", first.title));
}

}  // namespace

bool is_in_domain(std::string_view name, std::string_view domain) {
  return name.ends_with(domain) &&
         (name.size() == domain.size() || name[name.size() - domain.size() - 1] == '.');
}

bool check_name(const std::string& name, NameSyntax syntax, Span span, DiagnosticSink& sink) {
  std::string problem = name.size() > 253 ? "it is longer than 253 characters" : "";
  for (const auto& label : split(std::string_view(name).substr(name.starts_with("*.") ? 2 : 0), ".")) {
    if (problem.empty()) problem = label_problem(label, syntax);
  }
  if (problem.empty()) return true;
  sink.report(catalog::invalid_dns_name, span, name, problem)
      .with_hint("use labels of up to 63 letters, digits and inner dashes, separated by dots");
  return false;
}

std::int64_t ttl_seconds(model::Typed<model::Duration> ttl, DiagnosticSink& sink) {
  constexpr std::int64_t longest = 0x7fff'ffff;  // RFC 2181, section 8
  const auto seconds = ttl->milliseconds / 1000;
  if (ttl->milliseconds % 1000 != 0 || seconds < 0 || seconds > longest) {
    sink.report(catalog::out_of_range, ttl.span(), "ttl",
                fmt::format("a whole number of seconds up to {}", longest), model::to_text(*ttl))
        .with_hint("use a duration such as 30s or 5min");
  }
  return seconds;
}

std::string quote_txt(std::string_view bytes) {
  std::string text = "\"";
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (i > 0 && i % 255 == 0) text += "\" \"";
    const auto byte = static_cast<unsigned char>(bytes[i]);
    if (byte < ' ' || byte > '~' || byte == '"' || byte == '\\') {
      text += fmt::format("\\{:03}", byte);
    } else {
      text += bytes[i];
    }
  }
  return text + '"';
}

std::string record_line(std::string_view owner, std::string_view rest) {
  // A fixed width, so that a new name changes no other line.
  return fmt::format("{:<31} {}", owner, rest);
}

std::string Zone::relative(const std::string& name) const {
  return name == origin_ ? "" : name.substr(0, name.size() - origin_.size() - 1);
}

void Zone::add(RecordSet set, DiagnosticSink& sink) {
  if (set.records.empty() || !is_in_domain(set.name, origin_)) return;
  const bool names_host = set.type == "A" || set.type == "AAAA" || set.type == "MX";
  if (!check_name(set.name, names_host ? NameSyntax::host : NameSyntax::any, set.span, sink)) return;
  if (const auto found = names_.find(relative(set.name)); found != names_.end()) {
    for (const auto& first : found->second) {
      if (first.type != set.type && first.type != "CNAME" && set.type != "CNAME") continue;
      if (!yields_silently(set, first)) report_collision(set, first, sink);
      return;
    }
  }
  if (fits_in_message(set)) {
    names_[relative(set.name)].push_back(std::move(set));
  } else if (sink.find(catalog::dns_answer_too_large.code, set.span) == nullptr) {
    sink.report(catalog::dns_answer_too_large, set.span, set.type, set.name)
        .with_hint("an answer has at most 64KiB; suppress this error to leave these records out");
  }
}

const std::vector<RecordSet>* Zone::lookup(const std::string& name) const {
  const auto labels = relative(name);
  auto found = names_.find(labels);
  for (auto parts = split(labels, "."); found == names_.end() && !labels.empty() && !parts.empty();
       parts.erase(parts.begin())) {
    parts.front() = std::string("*");
    found = names_.find(join(parts, "."));
  }
  return found == names_.end() ? nullptr : &found->second;
}

void Zone::write(artifact::Lines& lines) const {
  std::vector<Span> origins;
  for (const auto& [name, sets] : names_) {
    const auto owner = name.empty() ? "@" : name;
    for (const auto& set : sets) {
      const auto type = set.ttl ? fmt::format("{} {}", *set.ttl, set.type) : set.type;
      for (const auto& record : set.records) {
        origins = record.origins;
        // A route has the addresses of its proxy, so its name is the more specific origin.
        origins.insert(set.definer == Definer::route ? origins.begin() : origins.end(), set.span);
        lines.add(record_line(owner, fmt::format("{:<5} {}", type, record.data)), origins);
      }
    }
  }
}

}  // namespace herdc::dns
