#include "io-real/loop/event_queue.hpp"

#include <algorithm>
#include <iterator>

namespace io_real::loop {

std::size_t EventQueue::post(Item item) {
  std::unique_lock lock(mutex_);
  if (is_closed_) return 0;
  posted_.push_back(std::move(item));
  const std::size_t count = posted_.size();
  const bool was_scheduled = std::exchange(is_scheduled_, true);
  lock.unlock();
  if (!was_scheduled) schedule_turn_();
  return count;
}

void EventQueue::request_turn() {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(is_scheduled_, true)) schedule_turn_();
}

void EventQueue::close() {
  const std::lock_guard lock(mutex_);
  is_closed_ = true;
}

void EventQueue::take_posted() {
  const std::lock_guard lock(mutex_);
  if (taken_.empty())
    taken_.swap(posted_);
  else
    std::ranges::move(posted_, std::back_inserter(taken_));
  posted_.clear();
  is_scheduled_ = false;
}

// A stream becomes urgent by the bytes that it has carried, so the events of its opening are never overtaken.
std::size_t EventQueue::prioritize(std::span<const core::world::StreamId> streams) {
  const auto is_urgent = [&](const Item& item) {
    const auto* const event = std::get_if<core::world::Event>(&item);
    const auto* const bytes = event != nullptr ? core::base::get_if<core::world::StreamReceived>(event) : nullptr;
    return bytes != nullptr && std::ranges::count(streams, bytes->stream) != 0;
  };
  const auto count = static_cast<std::size_t>(std::ranges::count_if(taken_, is_urgent));
  if (count != 0) std::ranges::stable_partition(taken_, is_urgent);
  return count;
}

EventQueue::Item EventQueue::pop() {
  Item first = std::move(taken_.front());
  taken_.pop_front();
  return first;
}

}  // namespace io_real::loop
