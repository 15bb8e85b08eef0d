// From the stream IDs of one life of an agent to the world's numbers of those connections. Agents count their IDs up
// from 1, so most are found in an array.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace io_sim {

class StreamNumbers {
 public:
  /// 0: there is none.
  std::uint64_t find(std::uint64_t id) const;
  /// `number` is not 0.
  void add(std::uint64_t id, std::uint64_t number);
  /// False: there was none.
  bool erase(std::uint64_t id);
  /// The numbers, in ascending order.
  std::vector<std::uint64_t> all() const;

 private:
  std::vector<std::uint64_t> of_small_ids_;
  std::map<std::uint64_t, std::uint64_t> of_large_ids_;
};

}  // namespace io_sim
