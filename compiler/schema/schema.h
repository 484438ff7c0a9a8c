#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// The language as data, from blocks.def.
namespace herdc::schema {

/// A block kind or a record, in the order of the table.
enum class BlockType : std::uint8_t {
#define KIND(name, doc) name,
#define RECORD(name, short_form, doc) name,
#include "compiler/schema/blocks.def"
};

/// One row FIELD of the table: `FieldId::service_memory`, also as `field::service::memory`.
enum class FieldId : std::uint16_t {
#define FIELD(owner, name, type, fallback, rules, doc) owner##_##name,
#include "compiler/schema/blocks.def"
};

namespace field {
#define FIELD(owner, name, type, fallback, rules, doc)     \
  namespace owner {                                        \
  inline constexpr FieldId name = FieldId::owner##_##name; \
  }
#include "compiler/schema/blocks.def"
// BEGIN transitional names
namespace port { inline constexpr FieldId machine = host_port; }
namespace health { inline constexpr FieldId grace = start_period; }
namespace app_health { inline constexpr FieldId grace = start_period; }
namespace service { inline constexpr FieldId roll = rolling_update, command = entrypoint; }
namespace roll = rolling_update;
// END transitional names
}  // namespace field

enum Rules : std::uint8_t {
  none = 0,
  required = 1,
  varies = 2,     ///< a value that reads `host` is accepted
  compiled = 4,   ///< used by the compiler's own checks and order: no backend has to honour it
  keyed = 8,      ///< a map of records, written as blocks with a label of their own
  any_case = 16,  ///< a choice that is accepted in any letter case, as Marathon's enums are
};
constexpr Rules operator|(Rules a, Rules b) {
  return static_cast<Rules>(int{a} | int{b});
}

/// Types of single values. `scalar` is what an environment variable may hold,
/// `env_value` that or a secret; `count_limit` and `size_limit` are a number and bytes, or "unlimited". The
/// others below it are texts, each with a grammar of its own (compiler/types/text_types.cpp); `endpoint`
/// is a port read from its owner, and `any` keeps whatever value it is given for the backend to check.
enum class Scalar : std::uint8_t {
  boolean,
  integer,
  number,
  text,
  bytes,
  duration,
  scalar,
  env_value,
  path,
  host,
  hosts,
  address,
  cidr,
  mac,
  domain,
  url,
  regex,
  date,
  shell,
  name,
  env_name,
  label_name,
  port_name,
  registry,
  repository,
  tag,
  user,
  restart,
  package,
  mode,
  signal,
  port_number,
  file,
  dockerfile,
  version,
  word,
  flag_name,
  marathon_field,
  app_group,
  app_name,
  app_env_name,
  app_label_name,
  url_path,
  server_address,
  capability,
  sysctl_name,
  owner,
  count_limit,
  size_limit,
  endpoint,
  any,
};
std::string_view to_text(Scalar scalar);

/// `bytes`, `list(text)`, `map(port)`, `"tcp" | "udp"`, `base | image`.
struct Type {
  enum class Form : std::uint8_t { scalar, choice, list, map, record, reference } form = Form::scalar;
  Scalar scalar = Scalar::text;
  Scalar key = Scalar::text;       ///< map
  std::vector<std::string> words;  ///< choice
  std::vector<Type> element;       ///< list, map: exactly one
  std::vector<BlockType> shapes;   ///< record: one; reference: the kinds accepted
  std::string component = {};      ///< reference: only what is made from the component of this path
  bool any_case = false;           ///< choice: the letter case of the written word is ignored

  std::string to_text() const;
};

struct Field {
  FieldId id;
  BlockType owner;
  std::string_view name;
  std::string_view type_text;
  Type type;
  std::string_view fallback;  ///< expression of the language, "" for none
  Rules rules;
  std::string_view doc;

  bool is(Rules rule) const { return (rules & rule) != 0; }
  /// Whether `name { … }` merges into it.
  bool is_sub_block() const { return type.form == Type::Form::map || type.form == Type::Form::record; }
};

struct BlockTypeInfo {
  BlockType shape;
  std::string_view name;
  std::string_view doc;
  bool declares;                ///< KIND, otherwise RECORD
  std::string_view short_form;  ///< RECORD: the field that a bare value stands for
  std::vector<FieldId> fields;  ///< in the table's order
};

const BlockTypeInfo& info(BlockType shape);
const Field& info(FieldId field);
std::span<const BlockTypeInfo> all_block_types();
std::span<const Field> all_fields();

/// A second keyword for `slaves`, which `find_kind` accepts.
inline constexpr std::string_view slaves_alias = "agents";

std::optional<BlockType> find_kind(std::string_view name);
std::optional<FieldId> find_field(BlockType owner, std::string_view name);
/// The field that says on which hosts a declaration of this kind is: `hosts` of machines and slaves, `on` of
/// services and proxies.
std::optional<FieldId> hosts_field(BlockType kind);
/// Whether declarations of this kind say which machines there are.
bool defines_hosts(BlockType kind);
/// A scalar, record or kind by its name in type notation.
std::optional<Type> find_type(std::string_view name);
/// What a word that only later versions understand stands for ("secrets").
std::optional<std::string_view> find_later(std::string_view word);

std::vector<std::string> kind_names();
std::vector<std::string> field_names(BlockType owner);
std::vector<std::string> type_names();

}  // namespace herdc::schema
