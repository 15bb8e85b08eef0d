// A sorted map from strings to strings whose copies share their entries until one of them is changed.
//
// Use it for maps that are copied far more often than they change, such as a node's attributes. It has the read
// interface of std::map. Entries are stored contiguously, so any change invalidates iterators and references, and
// inserting in the middle takes linear time.
//
// Thread safety: any number of threads may read, copy and destroy maps that share entries, but only one thread may
// modify a given map object.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/function_ref.hpp"

namespace core::base {

class TextMap {
 public:
  using value_type = std::pair<std::string, std::string>;
  using const_iterator = const value_type*;
  using iterator = const_iterator;

  TextMap() = default;
  /// If keys repeat, the first entry wins.
  TextMap(std::initializer_list<value_type> entries);
  TextMap(const std::map<std::string, std::string>& entries);
  operator std::map<std::string, std::string>() const;

  const_iterator begin() const { return entries_ ? entries_->data() : nullptr; }
  const_iterator end() const { return begin() + size(); }
  std::size_t size() const { return entries_ ? entries_->size() : 0; }
  bool empty() const { return size() == 0; }
  const_iterator find(std::string_view key) const;
  bool contains(std::string_view key) const { return find(key) != end(); }
  std::size_t count(std::string_view key) const { return contains(key) ? 1 : 0; }
  /// Throws std::out_of_range if the key is missing, as std::map does.
  const std::string& at(std::string_view key) const;

  /// Do not copy the map while the returned reference is in use, because a write through it would also change the copy.
  std::string& operator[](std::string_view key);
  /// Does nothing if the key exists.
  void insert(const value_type& entry);
  std::size_t erase(std::string_view key);
  void erase_if(FunctionRef<bool(const value_type&)> goes);
  void reserve(std::size_t entries);
  void clear() { entries_.reset(); }

  friend bool operator==(const TextMap& a, const TextMap& b);

 private:
  const_iterator lower_bound(std::string_view key) const;
  /// Copies the entries if they are shared with another map, and reserves space for `more` additional entries.
  std::vector<value_type>& own(std::size_t more);

  std::shared_ptr<std::vector<value_type>> entries_;  // may be null if the map is empty
};

}  // namespace core::base
