#include "core/state/persistent_node.hpp"

#include <cstring>
#include <memory>

namespace core::state::detail {
namespace {

/// Moves the items starting at index `from`, and their key hints, so that they start at index `to`.
void shift_items(Node& node, std::size_t from, std::size_t to) {
  const std::size_t count = node.items - from;
  if (count > 0 && from != to) {
    node.type->relocate(node.item(to), node.item(from), count);
    std::memmove(&node.hints[to], &node.hints[from], count * sizeof(std::uint64_t));
  }
  node.items = static_cast<std::uint8_t>(to + count);
}

}  // namespace

NodePtr Node::make(std::uint8_t height, const EntryType& entries) {
  const EntryType& type = height == 0 ? entries : EntryOperations<std::string>::type;
  const std::size_t for_each_item = type.size + (height == 0 ? 0 : sizeof(NodePtr));
  Node* const node = ::new (::operator new(sizeof(Node) + max_entries * for_each_item)) Node;
  node->height = height;
  node->item_size = static_cast<std::uint16_t>(type.size);
  node->type = &type;
  if (height > 0) std::uninitialized_default_construct_n(static_cast<NodePtr*>(node->item(max_entries)), max_entries);
  return NodePtr(node);
}

void* Node::open(std::size_t at, std::uint64_t hint) {
  shift_items(*this, at, at + 1);
  hints[at] = hint;
  return item(at);
}

void Node::remove(std::size_t at) {
  type->destroy(item(at), 1);
  shift_items(*this, at + 1, at);
}

void Node::move_items(std::size_t from, std::size_t count, Node& into, std::size_t to) {
  shift_items(into, to, to + count);
  type->relocate(into.item(to), item(from), count);
  std::memcpy(into.hints.data() + to, hints.data() + from, count * sizeof(std::uint64_t));
  shift_items(*this, from + count, from);
}

NodePtr::NodePtr(Node* node) : node_(node) {
  if (node_ != nullptr) node_->references.fetch_add(1, std::memory_order_relaxed);
}

NodePtr::~NodePtr() {
  if (node_ == nullptr || node_->references.fetch_sub(1, std::memory_order_acq_rel) != 1) return;
  node_->type->destroy(node_->item(0), node_->items);
  if (node_->height > 0) std::destroy_n(node_->children(), max_entries);
  std::destroy_at(node_);
  ::operator delete(node_);
}

Node& NodePtr::own() {
  // Acquire ordering ensures that threads that released this node have finished reading it before it is modified.
  if (node_->references.load(std::memory_order_acquire) == 1) return *node_;
  NodePtr made = Node::make(node_->height, *node_->type);
  Node& copy = *made.node_;
  copy.type->copy(copy.item(0), node_->item(0), node_->items);
  copy.items = node_->items;
  std::memcpy(copy.hints.data(), node_->hints.data(), copy.items * sizeof(std::uint64_t));
  if (copy.height > 0)
    for (std::size_t i = 0; i < copy.size(); ++i) copy.children()[i] = node_->children()[i];
  *this = std::move(made);
  return copy;
}

}  // namespace core::state::detail
