#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "compiler/model/model.h"

/// The building blocks of the typed views. Include views.h instead of this header.
///
/// They are defined here, so that the compiler can drop what a caller does not read. Mostly that is the span.
namespace herdc::model {

/// A reference to a value of the model that may be absent. This is the base of all field views.
///
/// A view is cheap to copy and is valid as long as the value is. Every operation is safe on an absent value,
/// except for `*` and `->`, which stop with an internal error.
class View {
 public:
  View() = default;
  /// Wraps `value`. A null pointer and `none` are both absent.
  explicit View(const Value* value) : View(View().child(value)) {}
  explicit View(const Value& value) : View(&value) {}

  /// Returns whether there is a value, either from the source or from a default.
  bool exists() const { return value_ != nullptr; }
  explicit operator bool() const { return exists(); }
  /// Returns whether the source sets the field. Inside a record, a default from blocks.def counts as set if
  /// the record is.
  bool is_set() const { return exists() && !is_default_ && !value_->is_default; }
  /// Returns the span of the value or, if it has none, that of the enclosing value or declaration.
  Span span() const { return span_; }
  /// Returns the span of the key if this is a map entry, and `span()` otherwise.
  Span key_span() const { return exists() && value_->key.known() ? value_->key : span_; }
  /// Returns the untyped value, or null if it is absent.
  const Value* raw() const { return value_; }

 protected:
  /// Returns a view of `value`, which is a part of this value and may be null.
  View child(const Value* value) const {
    View view = *this;
    view.value_ = value == nullptr || value->is_none() ? nullptr : value;
    if (value != nullptr && value->span.known()) view.span_ = value->span;
    return view;
  }
  /// Returns a view of a field of this value, which must be a record or absent.
  View member(schema::FieldId field) const {
    auto view = child(exists() ? checked<Record>().find(field) : nullptr);
    view.field_ = field;
    return view;
  }
  /// Stops with an internal error that names the field.
  [[noreturn]] void fail() const;

  template <class T>
  const T& checked() const {
    const T* typed = exists() ? value_->get<T>() : nullptr;
    if (typed == nullptr) fail();
    return *typed;
  }

 private:
  friend class DeclarationView;
  template <class Element, class Base>
  friend class ViewIterator;

  const Value* value_ = nullptr;
  Span span_;
  std::optional<schema::FieldId> field_;  ///< used only in internal errors
  bool is_default_ = false;
};

/// A view of a single value of type `T`. It is used like `std::optional<T>`.
template <class T>
class Typed : public View {
 public:
  using View::View;
  explicit Typed(View view) : View(view) {}

  explicit operator bool() const {
    static_assert(!std::is_same_v<T, bool>, "ambiguous for a bool field: use is_true() or exists()");
    return exists();
  }
  const T& operator*() const { return checked<T>(); }
  const T* operator->() const { return &checked<T>(); }
  T value_or(T fallback) const { return exists() ? **this : std::move(fallback); }
  std::optional<T> optional() const { return exists() ? std::optional<T>(**this) : std::nullopt; }
  /// Returns whether a bool field exists and is true.
  bool is_true() const { return exists() && checked<bool>(); }
  /// Compares the value with `other`. An absent value equals nothing.
  template <class U>
    requires(!std::is_base_of_v<View, U>)
  bool operator==(const U& other) const {
    return exists() && **this == other;
  }
};

/// An iterator that yields an `Element` view for each list item, or a (key, view) pair for each map entry.
template <class Element, class Base>
class ViewIterator {
  static constexpr bool is_map = std::is_same_v<Base, Map::const_iterator>;

 public:
  using value_type = std::conditional_t<is_map, std::pair<const std::string&, Element>, Element>;
  using reference = value_type;
  using pointer = void;
  using difference_type = std::ptrdiff_t;
  using iterator_category = std::forward_iterator_tag;

  ViewIterator() = default;
  ViewIterator(View parent, Base position) : parent_(parent), position_(position) {}

  value_type operator*() const {
    if constexpr (is_map) {
      return {position_->first, Element(parent_.child(&position_->second))};
    } else {
      return Element(parent_.child(&*position_));
    }
  }
  ViewIterator& operator++() {
    ++position_;
    return *this;
  }
  ViewIterator operator++(int) { return {parent_, position_++}; }
  bool operator==(const ViewIterator& other) const { return position_ == other.position_; }

 private:
  View parent_;
  Base position_{};
};

/// The common part of list and map views. An absent container is empty.
template <class Container, class Element>
class ContainerView : public View {
 public:
  using View::View;
  using iterator = ViewIterator<Element, typename Container::const_iterator>;
  explicit ContainerView(View view) : View(view) {}

  iterator begin() const { return exists() ? iterator(*this, checked<Container>().begin()) : iterator(); }
  iterator end() const { return exists() ? iterator(*this, checked<Container>().end()) : iterator(); }
  std::size_t size() const { return exists() ? checked<Container>().size() : 0; }
  bool empty() const { return size() == 0; }
  /// Returns the untyped list or map.
  const Container& items() const {
    static const Container no_items;
    return exists() ? checked<Container>() : no_items;
  }
};

/// A view of a list whose items are viewed as `Element`.
template <class Element>
class ListView : public ContainerView<List, Element> {
 public:
  using ContainerView<List, Element>::ContainerView;

  /// Returns the item at `index`, which is absent if the list is too short.
  Element operator[](std::size_t index) const {
    return Element(this->child(index < this->size() ? &this->items()[index] : nullptr));
  }
  Element front() const { return (*this)[0]; }
  /// Copies the items without their spans: a `list(path)` gives a `std::vector<std::string>`.
  auto to_vector() const {
    std::vector<std::remove_cvref_t<decltype(*std::declval<Element>())>> result;
    for (const auto item : *this) result.push_back(*item);
    return result;
  }
};

/// A view of a map whose values are viewed as `Element`. It iterates in the natural order of the keys.
template <class Element>
class MapView : public ContainerView<Map, Element> {
 public:
  using ContainerView<Map, Element>::ContainerView;

  /// Returns the value for `key`, which is absent if there is no such entry.
  Element operator[](std::string_view key) const {
    const auto found = this->items().find(key);
    return Element(this->child(found == this->items().end() ? nullptr : &found->second));
  }
  bool contains(std::string_view key) const { return this->items().contains(key); }
  /// Returns the entries in source order, lower layers first.
  std::vector<std::pair<std::string, Element>> in_written_order() const {
    std::vector<std::pair<std::string, Element>> result;
    for (const auto* entry : model::in_written_order(this->items())) {
      result.emplace_back(entry->first, Element(this->child(&entry->second)));
    }
    return result;
  }
};

/// A view of a value that may differ from host to host. Each host's value is viewed as `Element`.
template <class Element>
class PerHostView : public View {
 public:
  using View::View;
  explicit PerHostView(View view) : View(view) {}

  /// Returns whether the hosts have different values.
  bool varies() const { return exists() && raw()->template get<PerHost>() != nullptr; }
  /// Returns the value on `host`. It is absent if the value varies and was not evaluated for that host.
  Element at(HostId host) const { return Element(child(varies() ? checked<PerHost>().find(host) : raw())); }
  /// Returns the value that all hosts share, which is absent if the value varies.
  Element uniform() const { return Element(child(varies() ? nullptr : raw())); }
  /// Returns the existing values: one per host if the value varies, and otherwise at most one.
  std::vector<Element> variants() const {
    std::vector<Element> result;
    if (varies()) {
      for (const auto& [host, value] : checked<PerHost>().values) {
        if (!value.is_none()) result.emplace_back(child(&value));
      }
    } else if (exists()) {
      result.push_back(uniform());
    }
    return result;
  }
};

/// A view of a value whose type the schema leaves open: `scalar`, `any`, `env_value`, `count_limit` and
/// `size_limit`. In a field marked `varies`, select a host with `at` before testing the type.
class AnyView : public PerHostView<AnyView> {
 public:
  using PerHostView::PerHostView;

  const Value& operator*() const {
    if (!exists()) fail();
    return *raw();
  }
  /// Narrows the view to `T`. The result is absent if the value has another type or varies by host.
  template <class T>
  Typed<T> as() const {
    return Typed<T>(if_holds<T>());
  }
  Typed<std::string> as_string() const { return as<std::string>(); }
  ListView<AnyView> as_list() const { return ListView<AnyView>(if_holds<List>()); }
  MapView<AnyView> as_map() const { return MapView<AnyView>(if_holds<Map>()); }
  /// Formats a string, bool, int or number. Returns std::nullopt for anything else.
  std::optional<std::string> text() const { return exists() ? scalar_text(*raw()) : std::nullopt; }

 private:
  template <class T>
  View if_holds() const {
    return child(exists() && raw()->get<T>() != nullptr ? raw() : nullptr);
  }
};

/// The base of the generated record views. Every field of an absent record is absent.
class RecordView : public View {
 public:
  using View::View;
  explicit RecordView(View view) : View(view) {}

  const Record& operator*() const { return checked<Record>(); }
  const Record* operator->() const { return &checked<Record>(); }
};

/// The base of the generated declaration views. It is absent only if default-constructed or returned by
/// `as`; every field is then absent too.
class DeclarationView {
 public:
  DeclarationView() = default;

  explicit operator bool() const { return declaration_ != nullptr; }
  const Declaration& operator*() const {
    if (declaration_ == nullptr) fail();
    return *declaration_;
  }
  const Declaration* operator->() const { return &**this; }
  /// Lets a view be passed to functions that take a declaration.
  operator const Declaration&() const { return **this; }  // NOLINT(google-explicit-constructor)

 protected:
  /// Wraps `declaration`. Stops with an internal error unless `accepted`, the result of the view's kind test.
  DeclarationView(const Declaration& declaration, bool accepted) : declaration_(&declaration) {
    if (!accepted) fail();
  }

  View member(schema::FieldId field) const {
    View view;
    view.field_ = field;
    if (declaration_ == nullptr) return view;
    view.span_ = declaration_->span;
    const auto* entry = declaration_->fields.find(field);
    if (entry == nullptr) return view;
    view.is_default_ = entry->is_default;
    return view.child(&entry->value);
  }
  /// Returns the first field of a service, or the second field of an app.
  View member(schema::FieldId of_service, schema::FieldId of_app) const {
    const bool is_app = declaration_ != nullptr && declaration_->kind == schema::BlockType::app;
    return member(is_app ? of_app : of_service);
  }

 private:
  /// Stops with an internal error, because the declaration is absent or of another kind.
  [[noreturn]] void fail() const;

  const Declaration* declaration_ = nullptr;
};

}  // namespace herdc::model
