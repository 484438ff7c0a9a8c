#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "compiler/formats/artifact/lines.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/sink.h"

/// The contents of a zone, and the writer of zone files (RFC 1035, section 5).
namespace herdc::dns {

/// Returns whether `name` is `domain` or a name below it. Neither has a final dot.
bool is_in_domain(std::string_view name, std::string_view domain);

/// The grammars of names. BIND requires host names for addresses, mail servers and the targets of SRV
/// records.
enum class NameSyntax { host, any };

/// Reports `name` at `span` unless it is valid, and returns whether it is. It has no final dot, and its first
/// label may be `*`.
bool check_name(const std::string& name, NameSyntax syntax, Span span, DiagnosticSink& sink);

/// Converts a time to live to seconds. Reports a value that DNS cannot represent.
std::int64_t ttl_seconds(model::Typed<model::Duration> ttl, DiagnosticSink& sink);

/// Formats arbitrary bytes as the data of a TXT record: quoted strings of at most 255 bytes each.
std::string quote_txt(std::string_view bytes);

struct Record {
  std::string data;  ///< In zone file syntax.
  std::size_t size;  ///< Of the data in a DNS message, in bytes.
  std::vector<Span> origins;
};

/// The kinds of declarations that define names. If two define the same name, the earlier kind wins.
enum class Definer { host, record, route, service, app };

/// The records of one name and type.
struct RecordSet {
  std::string name;  ///< Fully qualified, without a final dot.
  std::string type;
  std::vector<Record> records;
  Definer definer;
  std::string title;  ///< The definer in diagnostics: "host `ops1`".
  Span span;          ///< The source of the name.
  std::optional<std::int64_t> ttl = {};
};

class Zone {
 public:
  explicit Zone(std::string origin) : origin_(std::move(origin)) {}

  const std::string& origin() const { return origin_; }

  /// Adds `set`, unless it is empty or its name is outside the zone. Call it in the order of `Definer`.
  ///
  /// Reports and skips a set that has an invalid name, is too large, or contradicts an earlier one.
  void add(RecordSet set, DiagnosticSink& sink);

  /// Returns the sets of `name`, which must be in the zone, or else of a wildcard; null if there are none.
  const std::vector<RecordSet>* lookup(const std::string& name) const;

  /// Appends one line for each record, sorted by name.
  void write(artifact::Lines& lines) const;

 private:
  /// Returns the labels of `name` before the origin.
  std::string relative(const std::string& name) const;

  std::string origin_;
  std::map<std::string, std::vector<RecordSet>, NaturalLess> names_;  ///< By relative name.
};

/// Formats a line of a zone file. `rest` is the type with the data.
std::string record_line(std::string_view owner, std::string_view rest);

}  // namespace herdc::dns
