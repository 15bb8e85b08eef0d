// The B+tree behind every PersistentMap, without the type of its values. Use persistent_map.hpp.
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
  /// An entry that may be written. If `is_new`, it is uninitialised memory, where the caller constructs the entry
  /// before anything else is done with the tree.
  struct Slot {
    void* entry;
    bool is_new;
  };

  std::size_t size() const { return size_; }
  /// The entry, or null.
  const void* find(std::string_view key) const;
  /// The first entry whose key is not below `key`.
  Cursor lower_bound(std::string_view key) const;
  Slot slot_for(std::string_view key, const EntryType& type);
  bool erase(std::string_view key);
  void check_invariants() const;

 private:
  NodePtr root_;
  std::size_t size_ = 0;
};

}  // namespace core::state::detail
