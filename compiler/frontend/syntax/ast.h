#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include "compiler/support/source/span.h"

/// The abstract syntax tree of one `.herd` file. Names are not resolved and literals are not evaluated.
///
/// Operator chains and member accesses are flat lists, so the nesting limit bounds the depth of the tree.
namespace herdc::ast {

/// A non-null owning pointer that propagates constness, for members of incomplete type.
template <class T>
class Box {
 public:
  Box(T value) : value_(std::make_unique<T>(std::move(value))) {}
  Box(Box&&) noexcept = default;
  Box& operator=(Box&&) noexcept = default;

  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return value_.get(); }
  const T* operator->() const { return value_.get(); }

 private:
  std::unique_ptr<T> value_;
};

/// An optional value on the heap. It keeps nodes small that rarely have the value.
template <class T>
class OptionalBox {
 public:
  OptionalBox() = default;
  OptionalBox(T value) : value_(std::make_unique<T>(std::move(value))) {}
  OptionalBox(std::optional<T> value) : value_(value ? std::make_unique<T>(std::move(*value)) : nullptr) {}

  explicit operator bool() const { return has_value(); }
  bool has_value() const { return value_ != nullptr; }
  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return value_.get(); }
  const T* operator->() const { return value_.get(); }

 private:
  std::unique_ptr<T> value_;
};

struct Expr;

struct Name {
  std::string text;
  Span span;
};

/// One part of a string: either a literal with its escapes decoded, or an interpolated expression.
struct StringPart {
  Span span;
  std::string literal;  ///< used when `expr` is absent
  std::optional<Box<Expr>> expr;
};
struct String {
  std::vector<StringPart> parts;
  /// Returns the value of a string without interpolations, or null if it has any.
  const std::string* constant() const {
    static const std::string empty;
    if (parts.empty()) return &empty;
    return parts.size() == 1 && !parts.front().expr ? &parts.front().literal : nullptr;
  }
};

/// A numeric literal as written: "0.5" and "", or "2" and "GiB". The parser has validated the unit.
struct Number {
  std::string digits;
  std::string unit;
};
struct Bool {
  bool value;
};
struct None {};
struct NameRef {
  std::string name;
};
/// The file that a call of `template` names. The loader parses it after the file that contains the call.
struct Template {
  Name path;
  OptionalBox<Expr> text;  ///< a `String`; absent if the file could not be read or parsed
};
struct Call {
  Name function;
  std::vector<Expr> arguments;
  std::shared_ptr<Template> included = {};  ///< set for `template("…")` with a constant path
};
/// `every(service)`
struct EveryKind {
  Name kind;
};
struct List {
  std::vector<Expr> items;
};

/// The identifier or string to the left of `=`.
struct Key {
  Span span;
  std::variant<Name, String> value;
};
struct MapEntry;
struct Map {
  std::vector<MapEntry> entries;
};

struct ForClause;
/// `[for x in xs if c: value]`, and with `key` the map form `{for k, v in xs: key = value}`.
struct Comprehension {
  Box<ForClause> header;
  std::optional<Box<Expr>> condition;
  std::optional<Box<Expr>> key;
  Box<Expr> value;
};
struct If {
  Box<Expr> condition, then, otherwise;
};

enum class Operator {
  or_,
  and_,
  equal,
  not_equal,
  less,
  less_equal,
  greater,
  greater_equal,
  in,
  range,
  add,
  subtract,
  multiply,
  divide
};
struct Link;
/// `a + b - c`: operators of one precedence, left to right. Comparisons and ranges have exactly one link.
struct Chain {
  Box<Expr> first;
  std::vector<Link> links;
};
struct Not {
  Box<Expr> operand;
};
struct Negate {
  Box<Expr> operand;
};

/// `.name` or `[index]`
struct Selector {
  Span span;
  std::variant<Name, Box<Expr>> value;
};
/// `ops.hosts`, `web["shop"].port`: a primary and at least one step.
struct Access {
  Box<Expr> object;
  std::vector<Selector> steps;
};

struct Expr {
  Span span;
  std::variant<None, Bool, Number, String, NameRef, Call, EveryKind, List, Map, Comprehension, If, Chain, Not,
               Negate, Access>
      node;
};

struct Link {
  Operator op;
  Expr operand;
};
struct MapEntry {
  Key key;
  Expr value;
};
struct ForClause {
  Span span;
  Name first;  ///< the element, or the key if `second` is present
  std::optional<Name> second;
  Expr source;
};

/// `std.zookeeper.server`, `web["shop"]`
struct Path {
  Span span;
  Name first;
  std::vector<Selector> steps;
};

/// A type annotation: `list(string)`, `bytes`, `std.x.y`, `"tcp" | "udp"`.
struct Type {
  Span span;
  OptionalBox<Path> name;  ///< absent for an enum
  std::vector<Type> arguments;
  std::vector<Name> choices;  ///< the values of an enum
};

struct Item;
struct Body {
  Span span;  ///< includes the braces
  std::vector<Item> items;
  bool broken = false;  ///< an item was dropped after an error, so missing fields are not reported
};

struct Field {
  Key key;
  bool append = false;  ///< `+=`
  Expr value;
};
/// `KIND [LABEL] [for …] [if …] [from PATH] { … }`
struct Block {
  Name kind;
  OptionalBox<Key> label;
  OptionalBox<ForClause> for_clause;
  OptionalBox<Expr> condition;
  OptionalBox<Path> from;
  Body body;
};
/// `component KIND NAME [from BASE] { … }`
struct Component {
  Name kind;
  Name name;
  OptionalBox<Path> from;
  Body body;
};
struct Param {
  Name name;
  Type type;
  OptionalBox<Expr> fallback;
  OptionalBox<Body> body;
};
struct Binding {
  bool output = false;  ///< `output`, otherwise `let`
  Name name;
  Expr value;
};
struct Use {
  String path;
  Span path_span;
  std::optional<Name> alias;
};
struct Require {
  Expr condition;
  OptionalBox<Expr> message;
};
struct Allow {
  Name code;
  String reason;
  std::optional<String> until;
};
struct Change {
  std::optional<Name> every;  ///< `change every KIND`
  OptionalBox<Path> target;   ///< `change PATH`
  Body body;
};
struct Remove {
  Path target;
};

struct Item {
  Span span;
  std::variant<Field, Block, Component, Param, Binding, Use, Require, Allow, Change, Remove> node;
};

struct Comment {
  Span span;  ///< from `#` to the end of the line
};

struct File {
  FileId id;
  std::vector<Item> items;        ///< without declarations that have syntax errors
  std::vector<Comment> comments;  ///< in source order
  bool broken = false;  ///< a declaration was dropped after an error, so unknown names are not reported
  std::vector<std::shared_ptr<Template>> templates = {};  ///< in source order
  std::set<std::string> standard_modules = {};       ///< each MODULE of a `std.MODULE`, also in its templates
  std::unordered_set<std::string> identifiers = {};  ///< whatever their role
};

}  // namespace herdc::ast
