// The events that wait for the loop's thread. Any thread may post; all other functions are for the loop's thread.
//
// Invariant: events from one source stay in order. Only the bytes of urgent streams overtake other events.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <span>
#include <utility>
#include <variant>

#include "core/world/machine.hpp"

namespace io_real::loop {

class EventQueue {
 public:
  /// An event, or a function to call once the events before it are handled.
  using Item = std::variant<core::world::Event, std::function<void()>>;

  /// `schedule_turn` is called on the posting thread, at most once between two calls of take_posted().
  explicit EventQueue(std::function<void()> schedule_turn) : schedule_turn_(std::move(schedule_turn)) {}

  /// Returns the number of items posted since take_posted().
  std::size_t post(Item item);
  void request_turn();
  /// Items that are posted from now on are dropped.
  void close();

  /// Begins a turn: pop() and size() see only the items that were posted before this call.
  void take_posted();
  /// Moves the bytes received on these streams to the front, and returns the number of those events.
  std::size_t prioritize(std::span<const core::world::StreamId> streams);
  std::size_t size() const { return taken_.size(); }
  Item pop();

 private:
  std::function<void()> schedule_turn_;
  std::deque<Item> taken_;

  std::mutex mutex_;  // guards the fields below
  std::deque<Item> posted_;
  bool is_scheduled_ = false;
  bool is_closed_ = false;
};

}  // namespace io_real::loop
