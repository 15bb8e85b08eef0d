// Maps the stream IDs of one agent process to the world's connection numbers. IDs count up from 1, so most are stored
// in an array.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

namespace io_sim {

class StreamNumbers {
 public:
  /// Returns 0 if the ID is unknown.
  std::uint64_t find(std::uint64_t id) const;
  /// Maps the stream ID to a connection number, which must not be 0.
  void add(std::uint64_t id, std::uint64_t number);
  /// Returns false if the ID is unknown.
  bool erase(std::uint64_t id);
  /// Returns all connection numbers in ascending order.
  std::vector<std::uint64_t> all() const;

 private:
  std::vector<std::uint64_t> of_small_ids_;
  std::map<std::uint64_t, std::uint64_t> of_large_ids_;
};

}  // namespace io_sim
