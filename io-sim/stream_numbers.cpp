#include "io-sim/stream_numbers.hpp"

#include <algorithm>
#include <utility>

namespace io_sim {
namespace {

constexpr std::uint64_t first_large_id = 1 << 18;

}  // namespace

std::uint64_t StreamNumbers::find(std::uint64_t id) const {
  if (id < of_small_ids_.size()) return of_small_ids_[id];
  const auto found = of_large_ids_.find(id);
  return found == of_large_ids_.end() ? 0 : found->second;
}

void StreamNumbers::add(std::uint64_t id, std::uint64_t number) {
  if (id < first_large_id && of_small_ids_.size() <= id) of_small_ids_.resize(id + 1);
  (id < first_large_id ? of_small_ids_[id] : of_large_ids_[id]) = number;
}

bool StreamNumbers::erase(std::uint64_t id) {
  return id < of_small_ids_.size() ? std::exchange(of_small_ids_[id], 0) != 0 : of_large_ids_.erase(id) != 0;
}

std::vector<std::uint64_t> StreamNumbers::all() const {
  std::vector<std::uint64_t> out;
  for (const std::uint64_t number : of_small_ids_)
    if (number != 0) out.push_back(number);
  for (const auto& [id, number] : of_large_ids_) out.push_back(number);
  std::ranges::sort(out);
  return out;
}

}  // namespace io_sim
