// Containers of one pointer's size for the members of an allocation, of which a server holds millions. Each has the
// interface of the standard type that it replaces, and its value is private, shared or packed (compact.hpp).
//
// Calling a non-const member makes the value private, and invalidates references that const members have returned.
#pragma once

#include <atomic>
#include <concepts>
#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/describe/type.hpp"
#include "core/model/compact.hpp"
#include "core/model/packing.hpp"

namespace core::model {

/// The members that a list and a map have in common.
template <class Plain>
class CompactRange {
 public:
  using value_type = typename Plain::value_type;
  using size_type = std::size_t;
  using iterator = typename Plain::iterator;
  using const_iterator = typename Plain::const_iterator;

  const Plain& read() const {
    if (const void* const value = storage_.read()) return *static_cast<const Plain*>(value);
    static const Plain& none = *new Plain;  // never freed, because other threads may read it while the process exits
    return none;
  }
  Plain& write() { return *static_cast<Plain*>(storage_.write(detail::OperationsOf<Plain>::plain)); }
  operator const Plain&() const { return read(); }
  operator Plain&() { return write(); }

  const_iterator begin() const { return read().begin(); }
  const_iterator end() const { return read().end(); }
  const_iterator cbegin() const { return begin(); }
  const_iterator cend() const { return end(); }
  auto rbegin() const { return read().rbegin(); }
  auto rend() const { return read().rend(); }
  auto crbegin() const { return rbegin(); }
  auto crend() const { return rend(); }
  iterator begin() { return write().begin(); }
  iterator end() { return write().end(); }
  auto rbegin() { return write().rbegin(); }
  auto rend() { return write().rend(); }
  void clear() { storage_ = {}; }
  void swap(Plain& other) { write().swap(other); }

 protected:
  detail::Compact storage_;  // NOLINT(misc-non-private-member-variables-in-classes)
};

template <class Plain, class Predicate>
std::size_t erase_if(CompactRange<Plain>& range, Predicate is_erased) {
  return std::erase_if(range.write(), std::move(is_erased));
}

/// A std::vector that can be packed.
template <class T>
class CompactList : public CompactRange<std::vector<T>> {
  using Plain = std::vector<T>;

 public:
  CompactList() = default;
  CompactList(Plain items) {
    if (!items.empty()) this->write() = std::move(items);
  }
  CompactList(std::initializer_list<T> items) : CompactList(Plain(items)) {}

  /// Does not unpack.
  std::size_t size() const {
    std::string_view bytes = this->storage_.packed_bytes();
    return bytes.empty() ? this->read().size() : unpack_number(bytes);
  }
  bool empty() const { return size() == 0; }
  std::size_t capacity() const { return this->read().capacity(); }
  const T* data() const { return this->read().data(); }
  const T& operator[](std::size_t i) const { return this->read()[i]; }
  const T& at(std::size_t i) const { return this->read().at(i); }
  const T& front() const { return this->read().front(); }
  const T& back() const { return this->read().back(); }

  T* data() { return this->write().data(); }
  T& operator[](std::size_t i) { return this->write()[i]; }
  T& at(std::size_t i) { return this->write().at(i); }
  T& front() { return this->write().front(); }
  T& back() { return this->write().back(); }
  void push_back(T item) { this->write().push_back(std::move(item)); }
  template <class... Arguments>
  T& emplace_back(Arguments&&... arguments) {
    return this->write().emplace_back(std::forward<Arguments>(arguments)...);
  }
  void pop_back() { this->write().pop_back(); }
  void reserve(std::size_t items) { this->write().reserve(items); }
  void resize(std::size_t items) { this->write().resize(items); }
  void resize(std::size_t items, T item) { this->write().resize(items, std::move(item)); }
  void shrink_to_fit() { this->write().shrink_to_fit(); }
  void assign(std::size_t items, const T& item) { *this = Plain(items, item); }
  void assign(std::initializer_list<T> items) { *this = Plain(items); }
  template <class Iterator>
  void assign(Iterator from, Iterator to) {
    *this = Plain(from, to);
  }
  template <class... Arguments>
  auto emplace(typename Plain::const_iterator place, Arguments&&... arguments) {
    return insert(place, T(std::forward<Arguments>(arguments)...));
  }
  auto insert(typename Plain::const_iterator place, T item) {
    place = own(place);
    return this->write().insert(place, std::move(item));
  }
  auto insert(typename Plain::const_iterator place, std::size_t items, T item) {
    place = own(place);
    return this->write().insert(place, items, std::move(item));
  }
  template <class Iterator>
  auto insert(typename Plain::const_iterator place, Iterator from, Iterator to) {
    place = own(place);
    return this->write().insert(place, from, to);
  }
  auto erase(typename Plain::const_iterator place) { return erase(place, place + 1); }
  auto erase(typename Plain::const_iterator from, typename Plain::const_iterator to) {
    const auto count = to - from;
    const auto first = own(from);
    return this->write().erase(first, first + count);
  }

  void pack() {
    if (empty()) return this->clear();
    this->storage_.pack(detail::OperationsOf<Plain>::described);
  }
  static const describe::Packing* packing() { return detail::Compact::packing<Plain>(); }

 private:
  /// Makes the value private, and returns the same position in it. Call it before write(), which moves the value.
  typename Plain::const_iterator own(typename Plain::const_iterator place) {
    const auto offset = place - this->read().begin();
    return this->write().begin() + offset;
  }
};

/// A std::map from strings that can be shared.
template <class V>
class CompactMap : public CompactRange<std::map<std::string, V>> {
  using Plain = std::map<std::string, V>;

 public:
  using key_type = std::string;
  using mapped_type = V;

  CompactMap() = default;
  CompactMap(Plain entries) {
    if (!entries.empty()) this->write() = std::move(entries);
  }
  CompactMap(std::initializer_list<typename Plain::value_type> entries) : CompactMap(Plain(entries)) {}

  std::size_t size() const { return this->read().size(); }
  bool empty() const { return this->read().empty(); }
  bool contains(const std::string& key) const { return this->read().contains(key); }
  std::size_t count(const std::string& key) const { return this->read().count(key); }
  auto find(const std::string& key) const { return this->read().find(key); }
  auto lower_bound(const std::string& key) const { return this->read().lower_bound(key); }
  auto upper_bound(const std::string& key) const { return this->read().upper_bound(key); }
  auto equal_range(const std::string& key) const { return this->read().equal_range(key); }
  const V& at(const std::string& key) const { return this->read().at(key); }

  auto find(const std::string& key) { return this->write().find(key); }
  auto lower_bound(const std::string& key) { return this->write().lower_bound(key); }
  auto upper_bound(const std::string& key) { return this->write().upper_bound(key); }
  auto equal_range(const std::string& key) { return this->write().equal_range(key); }
  V& at(const std::string& key) { return this->write().at(key); }
  V& operator[](const std::string& key) { return this->write()[key]; }
  std::size_t erase(const std::string& key) { return this->write().erase(key); }
  auto erase(typename Plain::const_iterator place) { return erase(place, std::next(place)); }
  auto erase(typename Plain::const_iterator from, typename Plain::const_iterator to) {
    const auto offset = std::distance(this->read().begin(), from);
    const auto entries = std::distance(from, to);
    const auto first = std::next(this->write().begin(), offset);
    return this->write().erase(first, std::next(first, entries));
  }
  auto extract(const std::string& key) { return this->write().extract(key); }
  void merge(Plain& other) { this->write().merge(other); }
  template <class Iterator>
  void insert(Iterator from, Iterator to) {
    this->write().insert(from, to);
  }
  auto insert(typename Plain::value_type entry) { return this->write().insert(std::move(entry)); }
  auto insert_or_assign(const std::string& key, V value) {
    return this->write().insert_or_assign(key, std::move(value));
  }
  template <class... Arguments>
  auto emplace(Arguments&&... arguments) {
    return this->write().emplace(std::forward<Arguments>(arguments)...);
  }
  template <class... Arguments>
  auto try_emplace(const std::string& key, Arguments&&... arguments) {
    return this->write().try_emplace(key, std::forward<Arguments>(arguments)...);
  }

  void share() { this->storage_.share(); }
  bool is_shared_with(const CompactMap& other) const { return this->storage_.is_shared_with(other.storage_); }

  static describe::Type& make_table() {
    describe::Type& type = describe::detail::new_type(describe::Kind::map, sizeof(CompactMap));
    type.key = &describe::type_of<std::string>;
    type.element = &describe::type_of<V>;
    type.map_size = [](const void* at) { return static_cast<const CompactMap*>(at)->size(); };
    type.map_each = [](const void* at, void* context, void (*visit)(void*, const void*, const void*)) {
      for (const auto& entry : *static_cast<const CompactMap*>(at)) visit(context, &entry.first, &entry.second);
    };
    type.map_at = [](void* at, const void* key) -> void* {
      return &(*static_cast<CompactMap*>(at))[*static_cast<const std::string*>(key)];
    };
    type.reset = [](void* at) { static_cast<CompactMap*>(at)->clear(); };
    return type;
  }
};

/// A std::optional that takes no room while it is empty.
template <class T>
class CompactOptional {
 public:
  using value_type = T;

  CompactOptional() = default;
  CompactOptional(std::nullopt_t /*none*/) {}
  CompactOptional(T value) { emplace(std::move(value)); }
  CompactOptional(std::optional<T> value) {
    if (value) emplace(std::move(*value));
  }
  template <std::same_as<T> Value = T>
  CompactOptional& operator=(Value value) {
    emplace(std::move(value));
    return *this;
  }
  operator std::optional<T>() const { return has_value() ? std::optional<T>(**this) : std::nullopt; }

  bool has_value() const { return storage_.has_value(); }
  explicit operator bool() const { return has_value(); }
  friend bool operator==(const CompactOptional& one, std::nullopt_t /*none*/) { return !one.has_value(); }
  const T* operator->() const { return static_cast<const T*>(storage_.read()); }
  const T& operator*() const { return *operator->(); }
  const T& value() const { return has_value() ? **this : throw std::bad_optional_access(); }
  T value_or(T other) const { return has_value() ? **this : std::move(other); }
  /// These three work on a copy of the value.
  auto transform(auto function) const {
    std::optional<T> copy = *this;
    return copy.transform(std::move(function));
  }
  auto and_then(auto function) const {
    std::optional<T> copy = *this;
    return copy.and_then(std::move(function));
  }
  std::optional<T> or_else(auto function) const { return has_value() ? std::optional<T>(**this) : function(); }

  T* operator->() { return static_cast<T*>(storage_.write(detail::OperationsOf<T>::plain)); }
  T& operator*() { return *operator->(); }
  T& value() { return has_value() ? **this : throw std::bad_optional_access(); }
  T& emplace(T value = {}) { return **this = std::move(value); }
  void reset() { storage_ = {}; }

  static describe::Type& make_table() {
    describe::Type& type = describe::detail::new_type(describe::Kind::optional, sizeof(CompactOptional));
    type.element = &describe::type_of<T>;
    type.get = [](const void* at) { return static_cast<const CompactOptional*>(at)->storage_.read(); };
    type.emplace = [](void* at) -> void* { return &static_cast<CompactOptional*>(at)->emplace(); };
    type.reset = [](void* at) { static_cast<CompactOptional*>(at)->reset(); };
    return type;
  }

 private:
  detail::Compact storage_;
};

/// A std::shared_ptr<const T> that can be packed.
template <class T>
class CompactPointer {
 public:
  using element_type = const T;

  CompactPointer() = default;
  CompactPointer(std::nullptr_t /*none*/) {}
  explicit CompactPointer(T value) { emplace() = std::move(value); }
  template <class Held>
    requires std::same_as<const Held, const T>
  CompactPointer(const std::shared_ptr<Held>& value) {
    if (value != nullptr) emplace() = *value;
  }
  operator std::shared_ptr<const T>() const {
    if (!*this) return nullptr;
    const auto owner = std::make_shared<CompactPointer>(*this);
    return {owner, owner->get()};
  }
  /// The result expires when the last pointer to this value is destroyed, reset or packed.
  operator std::weak_ptr<const T>() const {
    if (!*this) return {};
    auto& watched = static_cast<const Stored*>(storage_.read())->watched;
    std::shared_ptr<const T> none;
    watched.compare_exchange_strong(none, std::make_shared<const T>(**this));
    return watched.load();
  }

  explicit operator bool() const { return storage_.has_value(); }
  friend bool operator==(const CompactPointer& one, std::nullptr_t /*none*/) { return !one; }
  friend bool operator==(const CompactPointer& a, const CompactPointer& b) {
    return a.storage_.is_shared_with(b.storage_);
  }
  const T* get() const { return static_cast<const T*>(storage_.read()); }
  const T* operator->() const { return get(); }
  const T& operator*() const { return *get(); }
  void reset() { storage_ = {}; }

  void pack() { storage_.pack(detail::OperationsOf<T, Stored>::described); }

  static describe::Type& make_table() {
    describe::Type& type = describe::detail::new_type(describe::Kind::shared, sizeof(CompactPointer));
    type.element = &describe::type_of<T>;
    type.get = [](const void* at) -> const void* { return static_cast<const CompactPointer*>(at)->get(); };
    type.emplace = [](void* at) -> void* { return &static_cast<CompactPointer*>(at)->emplace(); };
    type.reset = [](void* at) { static_cast<CompactPointer*>(at)->reset(); };
    type.packing = detail::Compact::packing<T, Stored>();
    return type;
  }

 private:
  struct Stored {
    Stored() = default;
    explicit Stored(T from) : value(std::move(from)) {}
    T value{};  // first, because the storage reads it at the struct's address
    mutable std::atomic<std::shared_ptr<const T>> watched;  // the copy that weak pointers refer to
  };

  /// The caller fills the value in before any copy is made.
  T& emplace() {
    reset();
    T& value = *static_cast<T*>(storage_.write(detail::OperationsOf<T, Stored>::plain));
    storage_.share();
    return value;
  }

  detail::Compact storage_;
};

}  // namespace core::model

// Programs of release 0.3.0 call std::erase_if on these members. See the end of core/base/variant.hpp.
#ifndef NOMAD_OWN_BUILD
namespace std {
using core::model::erase_if;
}  // namespace std
#endif
