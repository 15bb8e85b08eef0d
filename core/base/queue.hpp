// A first-in, first-out queue that is emptied again and again, such as one that is worked off before a turn ends.
//
// Unlike std::deque it takes no memory before the first item, and allocates nothing once it has grown. The room of
// items that were taken is free only when the queue is empty, so it does not suit a queue that never runs empty.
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
  /// For code that appends to a vector. It must do nothing else with it.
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
  static constexpr std::size_t most_kept = 64;  // items for which an empty queue keeps room

  std::vector<T> items_;
  std::size_t taken_ = 0;
};

}  // namespace core::base
