// A FIFO queue for items that are drained often, for example at the end of each turn.
//
// Unlike std::deque it uses no memory before the first item, and does not allocate once it has grown. Space is
// reclaimed only when the queue is empty, so do not use it for a queue that never drains.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace core::base {

template <class T>
class Queue {
 public:
  bool empty() const { return taken_ == items_.size(); }
  void push(T&& item) { items_.push_back(std::move(item)); }
  /// Returns the underlying vector. Callers may only append to it.
  std::vector<T>& back_end() { return items_; }

  /// The queue must not be empty.
  T take() {
    T item = std::move(items_[taken_++]);
    if (!empty()) return item;
    taken_ = 0;
    items_.clear();
    if (items_.capacity() > most_kept) items_.shrink_to_fit();
    return item;
  }

 private:
  static constexpr std::size_t most_kept = 64;  // maximum capacity of an empty queue

  std::vector<T> items_;
  std::size_t taken_ = 0;
};

}  // namespace core::base
