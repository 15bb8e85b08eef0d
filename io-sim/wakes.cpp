#include "io-sim/wakes.hpp"

#include <algorithm>
#include <utility>

namespace io_sim {
namespace {

constexpr std::size_t heap_children = 4;  // a 4-ary heap has half as many levels as a binary heap

}  // namespace

void Wakes::set(NodeId node, Due due) {
  if (places_.size() <= node) places_.resize(node + 1, nowhere);
  if (places_[node] != nowhere) return settle(places_[node], {due, node});
  heap_.emplace_back();
  settle(heap_.size() - 1, {due, node});
}

void Wakes::cancel(NodeId node) {
  if (places_.size() <= node || places_[node] == nowhere) return;
  const std::size_t at = std::exchange(places_[node], nowhere);
  const Wake last = heap_.back();
  heap_.pop_back();
  if (at < heap_.size()) settle(at, last);
}

void Wakes::settle(std::size_t at, Wake wake) {
  while (at > 0 && wake.due.is_before(heap_[(at - 1) / heap_children].due)) {
    put(at, heap_[(at - 1) / heap_children]);
    at = (at - 1) / heap_children;
  }
  for (std::size_t first = at * heap_children + 1; first < heap_.size(); first = at * heap_children + 1) {
    std::size_t earliest = first;
    for (std::size_t child = first + 1; child < std::min(first + heap_children, heap_.size()); ++child)
      if (heap_[child].due.is_before(heap_[earliest].due)) earliest = child;
    if (!heap_[earliest].due.is_before(wake.due)) break;
    put(at, heap_[earliest]);
    at = earliest;
  }
  put(at, wake);
}

void Wakes::put(std::size_t at, const Wake& wake) {
  places_[wake.node] = static_cast<std::uint32_t>(at);
  heap_[at] = wake;
}

}  // namespace io_sim
