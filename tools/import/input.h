#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "compiler/support/base/data.h"
#include "compiler/support/base/result.h"

namespace herdc::importer {

/// A value in a JSON document that remembers what has been read, so that no key is dropped unnoticed. A
/// missing value behaves like null.
class Input {
 public:
  /// Creates a missing value.
  Input() : Input(std::make_shared<Document>(), nullptr, "", "") {}
  /// Parses `text`. `name` starts the path of each value, and may be empty.
  static Result<Input> parse(std::string_view text, std::string name);

  /// Parses each document of YAML `text`. Tags and ambiguous scalars are no errors, because the program that
  /// owns the file has accepted them.
  static Result<std::vector<Input>> parse_yaml(std::string_view text);

  /// Returns false for a missing value and for null.
  explicit operator bool() const;
  bool is_map() const;
  bool is_list() const;
  bool is_string() const;
  bool is_number() const;

  Input operator[](std::string_view key) const;
  /// Returns the items of a list or the members of a map. A scalar is a list of one.
  std::vector<Input> items() const;
  /// Returns the value's key in its map.
  const std::string& key() const { return key_; }
  /// Returns its location, such as "services.db.ports[0]".
  const std::string& path() const { return path_; }

  /// Returns a scalar as a string, and marks it as read. Any other value gives `fallback`, and stays unread.
  std::string text(std::string_view fallback = "") const;
  /// Returns a string without marking it as read, and "" for any other value.
  std::string peek() const { return is_string() ? *get<std::string>() : ""; }
  bool is_true() const { return text() == "true"; }
  /// Marks the value and all its parts as read.
  void accept() const;
  /// Returns whether the value or a part of it has been read.
  bool is_touched() const;
  /// Returns the largest parts of which nothing was read. Null, false, empty values and Compose's extensions
  /// (`x-…`) do not count.
  std::vector<Input> unread() const;

 private:
  struct Document {
    data::Node root;
    std::set<const data::Node*> read = {};
  };
  Input(std::shared_ptr<Document> document, const data::Node* node, std::string key, std::string path)
      : document_(std::move(document)), node_(node), key_(std::move(key)), path_(std::move(path)) {}
  template <class T>
  const T* get() const {
    return node_ == nullptr ? nullptr : std::get_if<T>(&node_->data);
  }
  Input member(const data::Node* node, std::string key) const;

  std::shared_ptr<Document> document_;
  const data::Node* node_;
  std::string key_, path_;
};

}  // namespace herdc::importer
