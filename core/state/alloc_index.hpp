// Allocations in groups, such as by node or by job. Like a PersistentMap, a copy is cheap and never changes.
//
// Each group is a tree of its own, ordered by ID. An entry has no key beside its allocation, so it takes a third of the
// memory of one in a map from (group, ID), and copying a leaf allocates no strings.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/function_ref.hpp"
#include "core/model/allocation.hpp"
#include "core/state/persistent_map.hpp"

namespace core::state {

class AllocIndex {
 public:
  using Alloc = std::shared_ptr<const model::Allocation>;
  struct Entry {
    Alloc alloc;
    std::uint64_t alloc_modify_index = 0;  // a copy, so that a client's query does not load each allocation
  };
  /// Returns false to stop.
  using Visit = base::FunctionRef<bool(const Entry&)>;

  /// Adds or replaces the allocation. Returns true if it is new in the group.
  bool put(std::string_view group, const Alloc& alloc);
  void erase(std::string_view group, std::string_view id);
  /// Visits a group in the order of IDs.
  void for_each(std::string_view group, Visit visit) const;
  /// Visits each group for which pair_key(group, "") starts with `prefix`.
  void for_each_prefixed(std::string_view prefix, Visit visit) const;

  // For programs of release 0.3.0; defined in simulator/package/released. The rest reads like a PersistentMap from
  // pair_key(group, ID). It is slower, because it builds each key.
  using KeyedEntry = PersistentMap<Alloc>::Entry;
  class Iterator {
   public:
    /// Valid until the iterator advances.
    const KeyedEntry& operator*() const { return entry_; }
    const KeyedEntry* operator->() const { return &entry_; }
    Iterator& operator++();
    bool at_end() const { return group_.at_end(); }
    friend bool operator==(const Iterator& a, const Iterator& b) { return a.entry_.key == b.entry_.key; }

   private:
    friend class AllocIndex;
    Iterator(const PersistentMap<detail::Tree>::Iterator& group, std::string_view first_id);
    void settle();

    PersistentMap<detail::Tree>::Iterator group_;
    detail::Cursor in_group_;
    KeyedEntry entry_;  // empty at the end
  };
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const Alloc* find(std::string_view key) const;
  bool contains(std::string_view key) const { return find(key) != nullptr; }
  Iterator begin() const { return lower_bound({}); }
  Iterator end() const { return {groups_.end(), {}}; }
  Iterator lower_bound(std::string_view key) const;
  void for_each_from(std::string_view key, base::FunctionRef<bool(const std::string&, const Alloc&)> visit) const;
  /// Copies all entries.
  operator PersistentMap<Alloc>() const;

 private:
  PersistentMap<detail::Tree> groups_;  // none is empty, and no name begins with another and a zero byte
  std::size_t size_ = 0;
};

/// Calls visit(allocation) until it returns false.
template <class Visit>
void for_each_prefixed(const AllocIndex& index, std::string_view prefix, Visit&& visit) {
  index.for_each_prefixed(prefix, [&](const AllocIndex::Entry& entry) -> bool { return visit(entry.alloc); });
}

}  // namespace core::state
