// The type-erased B+tree that implements PersistentMap. Other code should include persistent_map.hpp instead.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "core/state/persistent_node.hpp"

namespace core::state::detail {

/// A position in a tree: the path from the root to an entry.
class Cursor {
 public:
  bool at_end() const { return depth_ == 0; }
  const void* entry() const { return nodes_[depth_ - 1]->item(position_[depth_ - 1]); }
  void advance() {
    if (position_[depth_ - 1] + 1 < nodes_[depth_ - 1]->items)
      ++position_[depth_ - 1];
    else
      skip(0);
  }
  /// If both cursors are at the first entry of a shared subtree, advances both past the highest such subtree.
  static bool skip_shared(Cursor& a, Cursor& b);

 private:
  friend class Tree;
  // A deeper tree would have at least 8^20 entries, which cannot fit in memory.
  static constexpr std::size_t max_depth = 20;

  void push(const Node* node, std::size_t position);
  void descend_first(const Node* node);
  /// Advances past the current entry if `above` is 0, or else past the subtree of the last `above` nodes on the path.
  void skip(std::size_t above);

  std::array<const Node*, max_depth> nodes_;
  std::array<std::size_t, max_depth> position_;
  std::size_t depth_ = 0;
};

class Tree {
 public:
  /// A writable entry. If `is_new` is set, `entry` is uninitialized memory, and the caller must construct the entry
  /// there before using the tree again.
  struct Slot {
    void* entry;
    bool is_new;
  };

  std::size_t size() const { return size_; }
  /// Returns the entry with this key, or null if there is none.
  const void* find(std::string_view key) const;
  /// Returns a cursor to the first entry whose key is not less than `key`.
  Cursor lower_bound(std::string_view key) const;
  Slot slot_for(std::string_view key, const EntryType& type);
  bool erase(std::string_view key);
  void check_invariants() const;

 private:
  NodePtr root_;
  std::size_t size_ = 0;
};

}  // namespace core::state::detail
