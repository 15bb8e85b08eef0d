// The nodes of a PersistentMap: a B+tree whose nodes are counted, shared between versions of the map, and
// written in place only by one who holds the sole reference. Keys are strings; the type of the values is erased, so the
// tree is compiled once for all tables.
//
// Invariants: all leaves are at height 0 and equally deep; every node but the root holds at least
// min_entries; separator i is above every key of child i and not above any key of child i + 1.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <utility>

namespace core::state::detail {

// 16 entries: a copied path costs little, and a million rows are six levels deep.
inline constexpr std::size_t max_entries = 16;
inline constexpr std::size_t min_entries = max_entries / 2;

/// The front of a text as a number that orders as the texts do, as far as it goes. Searches mostly end on these, side
/// by side in the node, without a look at keys that lie all over the memory.
inline std::uint64_t hint_of(std::string_view key) {
  constexpr std::size_t bytes = 8;
  std::uint64_t out = 0;
  if (key.size() >= bytes) {  // compilers make one load of it
    for (std::size_t i = 0; i < bytes; ++i) out = out << 8 | static_cast<unsigned char>(key[i]);
    return out;
  }
  for (std::size_t i = 0; i < bytes; ++i) out = out << 8 | (i < key.size() ? static_cast<unsigned char>(key[i]) : 0U);
  return out;
}

/// What the tree knows of its entries.
struct EntryType {
  std::size_t size;
  void (*copy)(void* to, const void* from, std::size_t count);
  /// Moves entries to uninitialised memory and destroys the originals. The ranges may overlap.
  void (*relocate)(void* to, void* from, std::size_t count) noexcept;
  void (*destroy)(void* at, std::size_t count) noexcept;
  /// Returns an entry's key. If this is null, an entry begins with its key.
  const std::string& (*key)(const void* at) = nullptr;
};

template <class Entry>
struct EntryOperations {
  static void copy(void* to, const void* from, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i)
      ::new (static_cast<Entry*>(to) + i) Entry(static_cast<const Entry*>(from)[i]);
  }
  static void relocate(void* to, void* from, std::size_t count) noexcept {
    for (std::size_t step = 0; step < count; ++step) {
      const std::size_t i = to < from ? step : count - 1 - step;
      Entry& source = static_cast<Entry*>(from)[i];
      ::new (static_cast<Entry*>(to) + i) Entry(std::move(source));
      source.~Entry();  // NOLINT(bugprone-use-after-move): a moved-from value has to be destroyed
    }
  }
  static void destroy(void* at, std::size_t count) noexcept {
    for (std::size_t i = 0; i < count; ++i) static_cast<Entry*>(at)[i].~Entry();
  }
  static constexpr EntryType type{sizeof(Entry), &copy, &relocate, &destroy};
};

struct Node;

/// Counts a reference to a node; the last one frees it. Counts are atomic: versions are let go on any thread.
class NodePtr {
 public:
  NodePtr() = default;
  explicit NodePtr(Node* node);
  NodePtr(const NodePtr& other) : NodePtr(other.node_) {}
  NodePtr(NodePtr&& other) noexcept : node_(std::exchange(other.node_, nullptr)) {}
  NodePtr& operator=(NodePtr other) noexcept {
    std::swap(node_, other.node_);
    return *this;
  }
  ~NodePtr();

  const Node* get() const { return node_; }
  explicit operator bool() const { return node_ != nullptr; }

  /// The node, for writing: itself when nobody else refers to it, else a copy put in its place.
  Node& own();

 private:
  Node* node_ = nullptr;
};

/// A node is followed in memory by room for max_entries items, each of which has a key: the entries of a leaf,
/// the separators of an inner node. An inner node has its children behind those.
struct Node {
  /// An empty node. `entries` is not used above the leaves.
  static NodePtr make(std::uint8_t height, const EntryType& entries);

  std::atomic<std::uint32_t> references{0};
  std::uint8_t height = 0;  // 0: a leaf
  std::uint8_t items = 0;
  std::uint16_t item_size = 0;
  const EntryType* type = nullptr;
  std::array<std::uint64_t, max_entries> hints;  // of the items' keys

  /// Entries of a leaf; children of an inner node, which are one more than its separators.
  std::size_t size() const { return height == 0 ? items : items + 1U; }
  const void* item(std::size_t i) const { return reinterpret_cast<const std::byte*>(this + 1) + i * item_size; }
  void* item(std::size_t i) { return reinterpret_cast<std::byte*>(this + 1) + i * item_size; }
  const std::string& key(std::size_t i) const {
    return type->key != nullptr ? type->key(item(i)) : *std::launder(static_cast<const std::string*>(item(i)));
  }
  /// Room for max_entries; those past size() are null.
  const NodePtr* children() const { return std::launder(static_cast<const NodePtr*>(item(max_entries))); }
  NodePtr* children() { return std::launder(static_cast<NodePtr*>(item(max_entries))); }

  /// Makes room at `at` for an item with this hint. The caller constructs it there.
  void* open(std::size_t at, std::uint64_t hint);
  /// Destroys an item and closes the gap.
  void remove(std::size_t at);
  /// Moves `count` items from `from` on to position `to` of another node of this height.
  void move_items(std::size_t from, std::size_t count, Node& into, std::size_t to);
};

}  // namespace core::state::detail
