#include "core/state/persistent_tree.hpp"

#include <algorithm>
#include <bit>
#include <compare>
#include <cstring>
#include <optional>
#include <string>
#include <utility>

#include "core/base/check.hpp"

namespace core::state::detail {
namespace {

/// The same as hint_of() for the eight bytes at `at`, in one load.
std::uint64_t eight_bytes_at(const char* at) {
  std::uint64_t bytes = 0;
  std::memcpy(&bytes, at, sizeof bytes);
  return std::endian::native == std::endian::little ? std::byteswap(bytes) : bytes;
}

// Most keys of jobs begin with the default namespace and a NUL, which would fill their whole hint. Those get theirs
// from what follows. The top two bits keep them in order with the keys below and above that prefix.
std::uint64_t key_hint(std::string_view key) {
  constexpr std::size_t width = 8;
  const std::uint64_t common = eight_bytes_at("default");
  const std::uint64_t front = key.size() >= width ? eight_bytes_at(key.data()) : hint_of(key);
  if (front != common) return (front < common ? 0 : std::uint64_t{2} << 62U) | front >> 2U;
  const std::size_t rest = std::min(key.size() - std::min(key.size(), width), width);
  const std::uint64_t behind = rest == 0 ? 0 : eight_bytes_at(key.data() + rest) << (8 * (width - rest));
  return std::uint64_t{1} << 62U | behind >> 2U;
}

struct SoughtKey {
  explicit SoughtKey(std::string_view key) : text(key), hint(key_hint(key)) {}
  std::string_view text;
  std::uint64_t hint;
};

/// Returns the index of the child that covers `key`, which is the number of separators less than or equal to it.
/// Like place_in(), it tries the end first, where keys that arrive in order belong.
std::size_t child_for(const Node& node, const SoughtKey& key) {
  const auto is_below = [&](std::size_t at) {
    return key.hint != node.hints[at] ? key.hint < node.hints[at] : key.text < node.key(at);
  };
  if (node.items == 0 || !is_below(node.items - 1U)) return node.items;
  std::size_t low = 0;
  for (std::size_t high = node.items - 1U; low < high;) {
    const std::size_t middle = (low + high) / 2;
    if (is_below(middle))
      high = middle;
    else
      low = middle + 1;
  }
  return low;
}

struct Place {
  std::size_t at = 0;  // the number of entries whose keys are less than the sought one
  bool has_key = false;
};

Place place_in(const Node& leaf, const SoughtKey& key) {
  std::size_t low = 0;
  for (std::size_t high = leaf.items, middle = high - 1; low < high; middle = (low + high) / 2) {
    const auto order = key.hint != leaf.hints[middle] ? leaf.hints[middle] <=> key.hint : leaf.key(middle) <=> key.text;
    if (order == 0) return {middle, true};
    if (order < 0)
      low = middle + 1;
    else
      high = middle;
  }
  return {low, false};
}

/// Returns a child, and loads the parts that a search reads. In a large table each of them is a cache miss, and
/// they would otherwise come one after the other.
const Node* fetched_child(const Node& parent, std::size_t at) {
  constexpr std::size_t line = 64;
  constexpr std::size_t items_bytes = max_entries * sizeof(std::string);  // of an inner node
  const Node* const child = parent.children()[at].get();
  const auto* const bytes = reinterpret_cast<const char*>(child);
  for (std::size_t offset = 0; offset < sizeof(Node) + line; offset += line) __builtin_prefetch(bytes + offset);
  if (parent.height > 1)
    for (std::size_t offset = 0; offset <= max_entries * sizeof(NodePtr); offset += line)
      __builtin_prefetch(bytes + sizeof(Node) + items_bytes + offset);
  return child;
}

/// Loads the entries of a leaf, which an insertion moves.
void fetch_entries(const Node* leaf, std::size_t entry_size) {
  constexpr std::size_t line = 64;
  const auto* const bytes = reinterpret_cast<const char*>(leaf + 1);
  for (std::size_t offset = 0; offset < max_entries * entry_size; offset += line) __builtin_prefetch(bytes + offset);
}

/// Returns the shortest string above `left` and not above `right`. Most fit into a std::string without an allocation.
std::string separator_between(const std::string& left, const std::string& right) {
  return {right.begin(), std::ranges::mismatch(left, right).in2 + 1};
}

void insert_separator(Node& inner, std::size_t at, std::string separator) {
  void* const room = inner.open(at, key_hint(separator));
  ::new (room) std::string(std::move(separator));
}

/// Inserts `child` at index `at` in a node that has `count` children, shifting the later children right.
void insert_child(Node& inner, std::size_t count, std::size_t at, NodePtr child) {
  std::move_backward(inner.children() + at, inner.children() + count, inner.children() + count + 1);
  inner.children()[at] = std::move(child);
}

NodePtr take_child(Node& inner, std::size_t count, std::size_t at) {
  NodePtr taken = std::move(inner.children()[at]);
  std::move(inner.children() + at + 1, inner.children() + count, inner.children() + at);
  return taken;
}

/// The upper half of a split node, to be inserted into the parent.
struct Split {
  std::string separator;
  NodePtr right;
};

std::optional<Split> open_in_leaf(Node& leaf, const SoughtKey& key, Tree::Slot& slot) {
  const auto [at, has_key] = place_in(leaf, key);
  if (has_key) {
    slot = {leaf.item(at), false};
    return std::nullopt;
  }
  if (leaf.items < max_entries) {
    slot = {leaf.open(at, key.hint), true};
    return std::nullopt;
  }
  Split split{separator_between(leaf.key(min_entries - 1), leaf.key(min_entries)), Node::make(0, *leaf.type)};
  Node& right = split.right.own();
  leaf.move_items(min_entries, max_entries - min_entries, right, 0);
  slot = {key.text < split.separator ? leaf.open(at, key.hint) : right.open(at - min_entries, key.hint), true};
  return split;
}

/// Inserts the upper half of child `at` after that child.
void adopt(Node& inner, std::size_t at, Split split) {
  insert_child(inner, inner.size(), at + 1, std::move(split.right));
  insert_separator(inner, at, std::move(split.separator));
}

/// Makes room for a new key in a full leaf by moving entries to a neighbour, and returns whether it did. With splits
/// alone, keys that arrive in order would leave every leaf half empty, and random keys a third.
bool share_with_neighbour(Node& parent, std::size_t at, const SoughtKey& key) {
  constexpr std::size_t min_room = 4;  // less is not worth a copy of the neighbour
  const Node& full = *parent.children()[at].get();
  if (full.items < max_entries) return false;
  const auto [place, has_key] = place_in(full, key);
  if (has_key) return false;
  const std::size_t room_left = at > 0 ? max_entries - parent.children()[at - 1].get()->items : 0;
  const std::size_t room_right = at < parent.items ? max_entries - parent.children()[at + 1].get()->items : 0;
  const bool to_left = room_left >= room_right;
  const std::size_t room = std::max(room_left, room_right);
  if (room < min_room) return false;
  const bool is_in_order = place == (to_left ? max_entries : 0);
  const std::size_t count = is_in_order ? room : room / 2;
  const std::size_t left = to_left ? at - 1 : at;
  Node& a = parent.children()[left].own();
  Node& b = parent.children()[left + 1].own();
  if (to_left)
    b.move_items(0, count, a, a.items);
  else
    a.move_items(a.items - count, count, b, 0);
  parent.remove(left);
  insert_separator(parent, left, separator_between(a.key(a.items - 1U), b.key(0)));
  return true;
}

std::optional<Split> open_below(NodePtr& place, const SoughtKey& key, std::size_t entry_size, Tree::Slot& slot) {
  Node& node = place.own();
  if (node.height == 0) return open_in_leaf(node, key, slot);
  std::size_t at = child_for(node, key);
  // The last child is mostly in the cache already.
  if (at < node.items)
    if (const Node* const child = fetched_child(node, at); node.height == 1) fetch_entries(child, entry_size);
  if (node.height == 1 && share_with_neighbour(node, at, key)) at = child_for(node, key);
  std::optional<Split> below = open_below(node.children()[at], key, entry_size, slot);
  if (!below) return std::nullopt;
  if (node.size() < max_entries) {
    adopt(node, at, std::move(*below));
    return std::nullopt;
  }
  // The separator between the two halves moves to the parent.
  Split split{node.key(min_entries - 1), Node::make(node.height, *node.type)};
  Node& right = split.right.own();
  std::move(node.children() + min_entries, node.children() + max_entries, right.children());
  node.move_items(min_entries, node.items - min_entries, right, 0);
  node.remove(min_entries - 1);
  if (at < min_entries)
    adopt(node, at, std::move(*below));
  else
    adopt(right, at - min_entries, std::move(*below));
  return split;
}

/// Merges children `left` and `left + 1`.
void merge_children(Node& parent, std::size_t left, Node& a, Node& b) {
  const std::size_t children = parent.size();
  if (a.height == 0) {
    parent.remove(left);
  } else {
    std::move(b.children(), b.children() + b.size(), a.children() + a.size());
    parent.move_items(left, 1, a, a.items);
  }
  b.move_items(0, b.items, a, a.items);
  take_child(parent, children, left + 1);
}

/// Rebalances children `left` and `left + 1` after one has become too small. Merges them if they fit in one node, or
/// else moves one entry.
void rebalance(Node& parent, std::size_t left) {
  Node& a = parent.children()[left].own();
  Node& b = parent.children()[left + 1].own();
  if (a.size() + b.size() <= max_entries) return merge_children(parent, left, a, b);
  const bool to_left = a.size() < b.size();
  if (a.height == 0) {
    if (to_left)
      b.move_items(0, 1, a, a.items);
    else
      a.move_items(a.items - 1U, 1, b, 0);
    parent.remove(left);
    insert_separator(parent, left, separator_between(a.key(a.items - 1U), b.key(0)));
  } else if (to_left) {
    a.children()[a.size()] = take_child(b, b.size(), 0);
    parent.move_items(left, 1, a, a.items);
    b.move_items(0, 1, parent, left);
  } else {
    insert_child(b, b.size(), 0, std::move(a.children()[a.size() - 1]));
    parent.move_items(left, 1, b, 0);
    a.move_items(a.items - 1U, 1, parent, left);
  }
}

/// Erases `key`, which must exist, from the subtree, and rebalances nodes that become too small.
void erase_below(NodePtr& place, const SoughtKey& key) {
  Node& node = place.own();
  if (node.height == 0) return node.remove(place_in(node, key).at);
  const std::size_t at = child_for(node, key);
  erase_below(node.children()[at], key);
  if (node.children()[at].get()->size() < min_entries) rebalance(node, at > 0 ? at - 1 : 0);
}

/// Checks the invariants of a subtree and returns its number of entries.
std::size_t check_node(const Node& node, bool is_root, const std::string* low, const std::string* high) {
  check(is_root || node.size() >= min_entries, "a node is at least half full");
  check(node.size() <= max_entries, "a node is not overfull");
  for (std::size_t i = 0; i < node.items; ++i) {
    check(node.hints[i] == key_hint(node.key(i)), "each hint matches its key");
    check(i == 0 || node.key(i - 1) < node.key(i), "keys are in ascending order");
    check(low == nullptr || node.key(i) >= *low, "no key is below its separator");
    check(high == nullptr || node.key(i) < *high, "every key is below the next separator");
  }
  if (node.height == 0) return node.items;
  std::size_t counted = 0;
  for (std::size_t i = 0; i < max_entries; ++i) {
    const Node* const child = node.children()[i].get();
    check((child != nullptr) == (i < node.size()), "a node has exactly one more child than separators");
    if (child == nullptr) continue;
    check(child->height + 1 == node.height, "all leaves are at the same depth");
    counted += check_node(*child, false, i == 0 ? low : &node.key(i - 1), i == node.items ? high : &node.key(i));
  }
  return counted;
}

}  // namespace

void Cursor::push(const Node* node, std::size_t position) {
  nodes_[depth_] = node;
  position_[depth_++] = position;
}

void Cursor::descend_first(const Node* node) {
  for (; node->height > 0; node = node->children()[0].get()) push(node, 0);
  push(node, 0);
}

void Cursor::skip(std::size_t above) {
  depth_ -= above;
  while (depth_ > 0 && ++position_[depth_ - 1] == nodes_[depth_ - 1]->size()) --depth_;
  if (depth_ == 0) return;
  const Node* top = nodes_[depth_ - 1];
  if (top->height > 0) descend_first(top->children()[position_[depth_ - 1]].get());
}

bool Cursor::skip_shared(Cursor& a, Cursor& b) {
  std::size_t shared = 0;
  for (std::size_t up = 1; up <= a.depth_ && up <= b.depth_; ++up) {
    if (a.position_[a.depth_ - up] != 0 || b.position_[b.depth_ - up] != 0) break;
    if (a.nodes_[a.depth_ - up] == b.nodes_[b.depth_ - up]) shared = up;
  }
  if (shared == 0) return false;
  a.skip(shared);
  b.skip(shared);
  return true;
}

const void* Tree::find(std::string_view key) const {
  if (!root_) return nullptr;
  const SoughtKey sought(key);
  const Node* node = root_.get();
  while (node->height > 0) node = fetched_child(*node, child_for(*node, sought));
  const auto [at, has_key] = place_in(*node, sought);
  return has_key ? node->item(at) : nullptr;
}

Cursor Tree::lower_bound(std::string_view key) const {
  Cursor cursor;
  if (!root_) return cursor;
  const SoughtKey sought(key);
  const Node* node = root_.get();
  while (node->height > 0) {
    const std::size_t at = child_for(*node, sought);
    cursor.push(node, at);
    node = node->children()[at].get();
  }
  const std::size_t at = place_in(*node, sought).at;
  const bool is_past_the_leaf = at == node->items;
  cursor.push(node, is_past_the_leaf ? at - 1 : at);
  if (is_past_the_leaf) cursor.skip(0);
  return cursor;
}

Tree::Slot Tree::slot_for(std::string_view key, const EntryType& type) {
  if (!root_) root_ = Node::make(0, type);
  Slot slot{};
  if (std::optional<Split> split = open_below(root_, SoughtKey(key), type.size, slot)) {
    NodePtr top = Node::make(static_cast<std::uint8_t>(root_.get()->height + 1), type);
    top.own().children()[0] = std::move(root_);
    adopt(top.own(), 0, std::move(*split));
    root_ = std::move(top);
  }
  if (slot.is_new) ++size_;
  return slot;
}

bool Tree::erase(std::string_view key) {
  if (find(key) == nullptr) return false;
  erase_below(root_, SoughtKey(key));
  --size_;
  const Node& root = *root_.get();
  if (root.items == 0) root_ = root.height == 0 ? NodePtr() : root.children()[0];
  return true;
}

void Tree::check_invariants() const {
  check((root_ ? check_node(*root_.get(), true, nullptr, nullptr) : 0) == size_,
        "the stored size matches the entry count");
}

}  // namespace core::state::detail
