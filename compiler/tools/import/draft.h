#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "compiler/tools/import/input.h"

/// `herdc import`: converts the descriptions of other tools to a source file. Each converter adds blocks to a
/// `Draft`, and `repair` then compiles the draft and drops the rejected fields.
namespace herdc::importer {

/// An expression of the language.
struct Expression {
  std::string text;
  std::vector<std::string> uses = {};  ///< the volumes, secrets and images that it refers to

  Expression(std::string source) : text(std::move(source)) {}
  Expression(const char* source) : text(source) {}
  Expression(std::string source, std::vector<std::string> names)
      : text(std::move(source)), uses(std::move(names)) {}
};

/// Returns a string literal.
std::string quote(std::string_view text);
/// Returns `text` as the key of a map, in quotes if it needs them.
std::string key_literal(const std::string& text);
/// Returns a list of string literals.
std::string quote_all(const std::vector<std::string>& strings);
/// Returns an image reference as a literal, which must have a tag or a digest.
std::string image_literal(const std::string& reference);
/// Returns `{ a, b }`.
std::string record(const std::vector<std::string>& entries);
/// Reads each of the `items` of `list`.
std::vector<std::string> strings_of(const Input& list);
/// Each returns a literal such as `512MiB` or `90s`.
std::string size_literal(std::int64_t bytes);
std::string duration_literal(std::int64_t milliseconds);
/// Returns the integer at the start of `text`, or 0.
std::int64_t integer_of(std::string_view text);

/// The smallest part of a block that can be dropped.
struct Field {
  std::string group;  ///< "" for the block itself, a sub-block such as "config.mounts", or a list
  std::string key;    ///< empty for an item of a list
  Expression value;
  std::string source;         ///< the path in the input; if empty, dropping the field is not a loss
  std::string fallback = {};  ///< the block that replaces an image that cannot be used
};

/// A top-level declaration: `KIND NAME from COMPONENT { … }`, or a `let` whose value is its only field.
struct Block {
  std::string kind, name;
  std::string component = {};
  std::string comment = {};
  std::vector<std::string> lines = {};  ///< fixed text before the fields
  std::vector<Field> fields = {};
  std::set<int> allowed = {};                     ///< the codes that it suppresses
  std::map<std::string, std::string> files = {};  ///< to create with it, by relative path

  std::string dockerfile = {}, context = {};  ///< the relative paths of an image that the input builds

  /// Sets a field of the block itself, and replaces an earlier value. `from` is the `Field::source`.
  void set(std::string key, Expression value, std::string from = "");
  /// Adds an entry to the sub-block `group`.
  void put(std::string group, const std::string& key, Expression value, std::string from = "");
  /// Appends to a list, unless it already has the value.
  void append(std::string list, Expression value, std::string from = "");
  /// Returns whether the block is written only if a field uses it.
  bool is_auxiliary() const { return kind == "volume" || kind == "secret" || kind == "image"; }
};

/// An entry in the summary of the import. docs/how-to/import.md explains the kinds; `census` is "Pets".
struct Remark {
  enum class Kind { census, approximated, suppressed, lost } kind;
  std::string text;
  auto operator<=>(const Remark&) const = default;
};

struct Draft {
  std::deque<Block> blocks = {};                         ///< The first one is the cluster.
  std::map<Remark, std::set<std::string>> remarks = {};  ///< with the paths in the input that each concerns
  std::map<std::string, std::string> pins = {};          ///< the digests that are running, by image reference
  std::string secrets_directory = "secrets";

  /// Adds a block whose name is valid, unused, and as close to `wanted` as possible.
  Block& add(std::string kind, std::string_view wanted);
  Block* find(std::string_view name);
  /// Each adds a remark about the value at `path` in the input.
  void approximate(const std::string& path, std::string how);
  void lose(const std::string& path, std::string why);
  /// Reports each unread part of `input` as lost.
  void lose_unread(const Input& input);

  /// Reports the image of `owner` at `path` as lost, and declares one with the skeleton of a Dockerfile.
  /// Returns its name.
  std::string add_skeleton(const std::string& owner, const std::string& path, const std::string& why);

  /// Declares a secret with this value, unless one exists. Returns its name.
  std::string add_secret(const std::string& name, const std::string& value);
  /// Returns whether `text` contains a secret that `add_secret` has seen, or looks like a secret. `name` is
  /// the variable or the option that has it as its value, or "".
  bool has_secret(std::string_view name, const std::string& text) const;
  /// Returns `text` as an expression in which each known secret is a reference. If it has an unknown one, all
  /// of `text` becomes a new secret, which is named after `owner` and `name`.
  Expression hide_secrets(const std::string& owner, const std::string& name, const std::string& text);

  /// Drops each field that still has the value of a secret, as a loss.
  void drop_exposed_secrets();

  std::map<std::string, std::string> secrets = {};  ///< their names by value
};

/// The unformatted text of a draft.
struct Rendering {
  /// The bytes of `text` that represent some fields of a block, or the whole block if `fields` is empty.
  struct Region {
    std::size_t begin, end;
    std::size_t block;                ///< an index of `Draft::blocks`
    std::vector<std::size_t> fields;  ///< indices of `Block::fields`
  };
  std::string text;
  std::vector<Region> regions;       ///< inner ones first
  std::vector<const Block*> blocks;  ///< those that it contains
};
Rendering render(const Draft& draft);

}  // namespace herdc::importer
