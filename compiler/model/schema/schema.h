#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// The block kinds, records and fields of the language, as defined in blocks.def.
namespace herdc::schema {

/// A KIND or a RECORD of blocks.def.
enum class BlockType : std::uint8_t {
#define KIND(name, doc) name,
#define RECORD(name, short_form, doc) name,
#include "compiler/model/schema/blocks.def"
};

/// A FIELD of blocks.def. `FieldId::service_memory` is also available as `field::service::memory`.
enum class FieldId : std::uint16_t {
#define FIELD(owner, name, type, fallback, rules, doc) owner##_##name,
#include "compiler/model/schema/blocks.def"
};

inline constexpr std::size_t field_count =
    std::initializer_list<FieldId>{
#define FIELD(owner, name, type, fallback, rules, doc) FieldId::owner##_##name,
#include "compiler/model/schema/blocks.def"
    }
        .size();

namespace field {
#define FIELD(owner, name, type, fallback, rules, doc)     \
  namespace owner {                                        \
  inline constexpr FieldId name = FieldId::owner##_##name; \
  }
#include "compiler/model/schema/blocks.def"
}  // namespace field

/// The flags in the `rules` column of blocks.def.
enum Rules : std::uint8_t {
  none = 0,
  required = 1,
  varies = 2,        ///< The value may read `host` and thus differ between hosts.
  compiled = 4,      ///< Used only by the compiler's checks and ordering, so no backend has to honor it.
  keyed = 8,         ///< A map of records that are written as labeled blocks: `route "NAME" { … }`.
  any_case = 16,     ///< A choice that is case-insensitive, like Marathon's enums.
  shell_form = 32,   ///< A command, which may also be a string. That is short for ["/bin/sh", "-c", STRING].
  for_authors = 64,  ///< A contract between the compiler and a component, which the reference lists last.
};
constexpr Rules operator|(Rules a, Rules b) {
  return static_cast<Rules>(int{a} | int{b});
}

/// The types of single values.
///
/// `scalar` is a string, a number or a bool, and `env_value` is a scalar or a secret. `count_limit` and
/// `size_limit` are a number or a size, or "unlimited". `endpoint` is a port of a service or an app. `any`
/// accepts all data and leaves the checking to the backend. Most others are strings with a grammar of their
/// own, which compiler/model/validation defines. `scalar_view` in generate_views.cpp lists those that are not
/// strings.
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
  host_address,
  public_address,
  cidr,
  client_network,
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
  publisher,
  tag,
  user,
  restart,
  package,
  mode,
  signal,
  port_number,
  file,
  dockerfile,
  directory,
  platform,
  version,
  word,
  flag_name,
  marathon_field,
  app_group,
  app_name,
  app_label_name,
  url_path,
  server_address,
  route_pattern,
  header_name,
  ssh_host,
  ssh_user,
  ssh_jump,
  schedule,
  time_zone,
  capability,
  sysctl_name,
  owner,
  count_limit,
  size_limit,
  endpoint,
  any,
};
/// Returns the name of `scalar` in the language.
std::string_view to_text(Scalar scalar);

/// The type of a field or param, such as `bytes`, `list(string)`, `"tcp" | "udp"` or `base | image`.
struct Type {
  enum class Form : std::uint8_t { scalar, choice, list, map, record, reference } form = Form::scalar;
  Scalar scalar = Scalar::text;
  Scalar key = Scalar::text;       ///< map
  std::vector<std::string> words;  ///< choice
  std::vector<Type> element;       ///< list, map: exactly one element
  std::vector<BlockType> shapes;   ///< record: exactly one; reference: the accepted kinds
  std::string component = {};      ///< reference: if set, the component that the target must be made from
  bool any_case = false;           ///< choice: whether matching is case-insensitive
  bool shell_form = false;         ///< list: whether a shell command is accepted instead
  bool is_of_param = false;        ///< scalar: whether the value may still become a string

  /// Formats the type in the notation of the language. The key type of a map is omitted.
  std::string to_text() const;
};

/// The description of one field.
struct Field {
  FieldId id;
  BlockType owner;
  std::string_view name;
  std::string_view type_text;
  Type type;
  std::string_view fallback;  ///< The default as an expression of the language; empty if there is none.
  Rules rules;
  std::string_view doc;

  bool is(Rules rule) const { return (rules & rule) != 0; }
  /// Returns whether the field can be written as a sub-block: `name { … }`.
  bool is_sub_block() const { return type.form == Type::Form::map || type.form == Type::Form::record; }
};

/// The description of one kind or record.
struct BlockTypeInfo {
  BlockType shape;
  std::string_view name;
  std::string_view doc;
  bool is_kind;                 ///< True for a KIND, false for a RECORD.
  std::string_view short_form;  ///< The field of a record that a bare value sets; may be empty.
  std::vector<FieldId> fields;  ///< In the order of blocks.def.
};

/// Returns the description of a block type or a field.
const BlockTypeInfo& info(BlockType type);
const Field& info(FieldId field);
/// Returns all descriptions, indexed by `BlockType` or `FieldId`.
std::span<const BlockTypeInfo> all_block_types();
std::span<const Field> all_fields();

/// A second keyword for `slaves`, which `find_kind` accepts.
inline constexpr std::string_view slaves_alias = "agents";

/// Looks up a kind by its keyword. Records are not found.
std::optional<BlockType> find_kind(std::string_view name);
/// Looks up a field of `owner` by name.
std::optional<FieldId> find_field(BlockType owner, std::string_view name);
/// Returns the field that lists the hosts of a kind: `hosts` for machines and agents, `on` for services, jobs
/// and proxies. Other kinds have none.
std::optional<FieldId> hosts_field(BlockType kind);
/// Returns whether a backend generates a service that runs blocks of `kind`: `proxy`, `dns`, `dhcp` and
/// `pxe`.
bool has_runner(BlockType kind);
/// Returns whether declarations of this kind introduce hosts.
bool defines_hosts(BlockType kind);
/// Returns whether `type` is a reference that may be a `base`. Such a type also accepts an image reference.
bool accepts_base(const Type& type);
/// Looks up a scalar, a record or a kind by its name in type notation.
std::optional<Type> find_type(std::string_view name);

/// Returns the valid names of kinds, fields or types, for use in suggestions.
std::vector<std::string> kind_names();
std::vector<std::string> field_names(BlockType owner);
std::vector<std::string> type_names();

}  // namespace herdc::schema
