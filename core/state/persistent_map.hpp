// An ordered map of which a copy is a pointer copy and never changes: the tables of the state.
//
// A B+tree that shares its nodes between versions (Driscoll et al., "Making data structures persistent",
// 1989: path copying). A writer whose nodes nobody else holds changes them in place. This is the typed surface; the
// tree is compiled once, in persistent_tree.cpp.
//
// Threads: any number may read, copy and let go of maps that share nodes; one map object has one writer.
#pragma once

#include <cstddef>
#include <new>
#include <string>
#include <string_view>
#include <utility>

#include "core/state/persistent_tree.hpp"

namespace core::state {

/// From strings to `V`, whose move constructor does not throw.
template <class V>
class PersistentMap {
 public:
  struct Entry {
    std::string key;  // first: the tree reads it at the entry's address
    V value;
  };

  /// Walks entries in the order of keys. Good for as long as the map it came from is neither changed nor gone.
  class Iterator {
   public:
    const Entry& operator*() const { return *std::launder(static_cast<const Entry*>(cursor_.entry())); }
    const Entry* operator->() const { return &**this; }
    Iterator& operator++() {
      cursor_.advance();
      return *this;
    }
    bool at_end() const { return cursor_.at_end(); }
    friend bool operator==(const Iterator& a, const Iterator& b) {
      return a.at_end() || b.at_end() ? a.at_end() == b.at_end() : &*a == &*b;
    }

   private:
    friend class PersistentMap;
    Iterator() = default;
    Iterator(const detail::Tree& tree, std::string_view from) : cursor_(tree.lower_bound(from)) {}
    detail::Cursor cursor_;
  };

  std::size_t size() const { return tree_.size(); }
  bool empty() const { return size() == 0; }

  /// The value, or null. Good until the map changes or goes.
  const V* find(std::string_view key) const {
    const void* const entry = tree_.find(key);
    return entry != nullptr ? &std::launder(static_cast<const Entry*>(entry))->value : nullptr;
  }
  bool contains(std::string_view key) const { return tree_.find(key) != nullptr; }

  /// True when the key is new.
  bool insert_or_assign(std::string key, V value) {
    const detail::Tree::Slot slot = tree_.slot_for(key, detail::EntryOperations<Entry>::type);
    if (slot.is_new)
      ::new (slot.entry) Entry{std::move(key), std::move(value)};
    else
      std::launder(static_cast<Entry*>(slot.entry))->value = std::move(value);
    return slot.is_new;
  }

  /// Returns the value for changing it, after inserting the default value if the key is new. Good until the map is
  /// changed again or copied.
  V& writable(std::string_view key) {
    const detail::Tree::Slot slot = tree_.slot_for(key, detail::EntryOperations<Entry>::type);
    if (slot.is_new) ::new (slot.entry) Entry{std::string(key), V{}};
    return std::launder(static_cast<Entry*>(slot.entry))->value;
  }

  /// False when the key is not there (nothing is copied then).
  bool erase(std::string_view key) { return tree_.erase(key); }

  Iterator begin() const { return lower_bound({}); }
  Iterator end() const { return {}; }
  /// The first entry whose key is not below `key`.
  Iterator lower_bound(std::string_view key) const { return {tree_, key}; }

  /// Calls visit(key, value) for entries from `key` on, in order, until it returns false.
  template <class Visit>
  void for_each_from(std::string_view key, Visit&& visit) const {
    for (Iterator it = lower_bound(key); !it.at_end(); ++it)
      if (!visit(it->key, it->value)) return;
  }

  /// Calls visit(key, before, after) for each key whose value differs, in order; null where a key is not
  /// there. Costs about what has changed: subtrees that both versions share are stepped over.
  template <class Visit>
  static void diff(const PersistentMap& before, const PersistentMap& after, Visit&& visit) {
    Iterator a = before.begin();
    Iterator b = after.begin();
    while (!a.at_end() || !b.at_end()) {
      if (detail::Cursor::skip_shared(a.cursor_, b.cursor_)) continue;
      const V* absent = nullptr;
      if (b.at_end() || (!a.at_end() && a->key < b->key)) {
        visit(a->key, &a->value, absent);
        ++a;
      } else if (a.at_end() || b->key < a->key) {
        visit(b->key, absent, &b->value);
        ++b;
      } else {
        if (!(a->value == b->value)) visit(a->key, &a->value, &b->value);
        ++a;
        ++b;
      }
    }
  }

  /// Do both hold equal values under equal keys? At once when one is a copy of the other.
  friend bool operator==(const PersistentMap& a, const PersistentMap& b) {
    if (a.size() != b.size()) return false;
    bool same = true;
    diff(a, b, [&](const std::string&, const V*, const V*) { same = false; });
    return same;
  }

  /// Stops if the tree is not what persistent_node.hpp says it is. For tests.
  void check_invariants() const { tree_.check_invariants(); }

 private:
  detail::Tree tree_;
};

}  // namespace core::state
