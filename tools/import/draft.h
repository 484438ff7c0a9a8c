#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/import/expression.h"
#include "tools/import/input.h"
#include "tools/project/new_project.h"

/// `herdc import`: converts the descriptions of other tools to a source file. Each converter adds blocks to a
/// `Draft`, and `repair` then compiles the draft and drops the rejected fields.
namespace herdc::importer {

/// Returns an image reference with a tag or a digest, which the language requires.
std::string with_tag(const std::string& image);
/// Reads a string, a number or a boolean, and keeps its type and its spelling.
Expression scalar_of(const Input& value);
/// Reads each of the `items` of `list`.
std::vector<std::string> strings_of(const Input& list);
/// Returns the integer at the start of `text`, or 0.
std::int64_t integer_of(std::string_view text);

/// A part of a block that can be dropped.
struct Field {
  std::optional<Name> group = {};         ///< a list or a sub-block, such as `config.mounts`, that has it
  std::optional<std::string> key = {};    ///< absent for an item of a list
  std::optional<std::string> label = {};  ///< makes it the sub-block `KEY "LABEL" { … }`; its value is a map
  Expression value;
  std::string source = {};   ///< the path in the input; if empty, dropping the field is not a loss
  std::string comment = {};  ///< follows a field that has its own line

  /// The keys of a map value that can be dropped without the rest.
  std::set<std::string> optional_entries = {};
  /// Whether the later fields of its group are numbered after it. Its map is emptied instead of dropped.
  bool keeps_position = false;

  /// Returns whether this is the field `name` of the block itself.
  bool is(const Name& name) const { return !group && key == name.text(); }
};

/// A top-level declaration: `KIND NAME { … }`. The kind `variable` is a `let`, whose value is its only field.
struct Block {
  Name kind, name;
  std::string comment = {};
  bool is_from_arguments = false;  ///< the user has given its fields, so `repair` drops none
  bool is_needed = false;          ///< it is written even if it is auxiliary and no field uses it
  bool is_implied = false;         ///< a secret that `secret_env` declares, so that only its value is written
  std::vector<Field> fields = {};
  std::set<int> allowed = {};                     ///< the codes that it suppresses
  std::map<std::string, std::string> files = {};  ///< to create with it, by relative path
  std::string secret_value = {};                  ///< for the secrets file

  /// The path in the input of a service that may run once. See `declare_completions`.
  std::string completion_source = {};

  std::string dockerfile = {}, context = {};  ///< the relative paths of an image that the input builds
  std::set<std::string> tags = {};  ///< the normalized references under which the input knows such an image

  /// Sets a field of the block itself, and replaces an earlier value. `from` is the `Field::source`.
  void set(const Name& key, Expression value, std::string from = "");
  /// Adds an entry to the sub-block `group`.
  void put(Name group, std::string key, Expression value, std::string from = "");
  /// Appends to a list, unless it already has the value.
  void append(Name list, Expression value, std::string from = "");
  bool has_item(const Name& list, const Expression& value) const;
  /// Returns whether the block is written only if a field uses it.
  bool is_auxiliary() const {
    return kind == "volume" || kind == "secret" || kind == "image" || kind == "variable";
  }
};

/// An entry in the summary of the import. docs/how-to/import.md explains the kinds.
struct Remark {
  enum class Kind { approximated, to_copy, kept, skipped, suppressed, lost } kind;
  std::string text;
  auto operator<=>(const Remark&) const = default;
};

/// A variable of the input whose value must not be in the source.
struct SecretVariable {
  std::string name, value;
  std::string origin;  ///< tells it from other variables of that name, for example by its file
  bool operator==(const SecretVariable&) const = default;
};

struct Secret {
  SecretVariable variable;
  Name block;
};

struct Draft {
  std::deque<Block> blocks = {};                         ///< The first one is the cluster.
  std::map<Remark, std::set<std::string>> remarks = {};  ///< with the paths in the input that each concerns
  std::vector<Secret> secrets = {};
  /// The names and values of the variables that were not public, whether or not they are secrets.
  std::set<std::pair<std::string, std::string>> private_values = {};
  std::set<std::string> private_paths = {};  ///< of this machine, with secrets or data that no image may get
  std::set<std::string> mounted_paths = {};  ///< of this machine, whose contents a container still receives

  /// Adds a block whose name is valid, unused, and as close to `wanted` as possible.
  Block& add(Name kind, std::string_view wanted);
  Block* find(std::string_view name);
  /// Returns whether `add` would give a service or a volume exactly this name.
  bool is_available(const std::string& name);
  /// Adds the `machines` block of `hosts`. `is_local` means that the only host is this machine.
  Block& add_machines(const std::vector<tools::NewHost>& hosts, bool is_local);
  /// Each adds a remark about the value at `path` in the input.
  void approximate(const std::string& path, std::string how);
  void lose(const std::string& path, std::string why);
  /// Removes one entry from the map in `field`, as a loss.
  void lose_entry(Field& field, const std::string& key, std::string why);
  /// Reports each unread part of `input` as lost.
  void lose_unread(const Input& input);

  /// Reports the image of `owner` at `path` as lost, and declares one with the skeleton of a Dockerfile.
  /// Returns its name.
  Name add_skeleton(const Name& owner, const std::string& path, const std::string& why);

  /// Declares a secret, unless this variable has one.
  Secret add_secret(const SecretVariable& variable);
  /// Returns whether `text` contains a secret that `add_secret` has seen, or looks like a secret. `name` is
  /// the variable or the option that has it as its value, or "".
  bool has_secret(std::string_view name, const std::string& text) const;
  /// Returns `text` as an expression in which each secret is a reference. `parts` are those from which it
  /// is known to be made. If it has one of unknown origin, all of `text` becomes a new secret, which is named
  /// after `owner` and `name`.
  Expression hide_secrets(const Name& owner, const std::string& name, const std::string& text,
                          const std::vector<Secret>& parts = {});

  /// Drops each field that still has the value of a secret, as a loss.
  void drop_exposed_secrets();
  /// Reports each of `private_values` that has not become a secret, or is still in a written block.
  void report_kept_values();
  /// Masks the secrets in the text of a remark.
  std::string without_secrets(std::string text) const;
};

}  // namespace herdc::importer
