// Tracks the unreserved CPU cores. Tasks without reserved cores run on these, which keeps reserved cores exclusive.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::client {

class SharedCores {
 public:
  /// `usable` lists all cores available to the agent. Cores that `node` reserves for the system are never shared.
  void set_host(std::vector<std::uint16_t> usable, const model::Node& node);
  /// Records whether the allocation currently holds its cores. Returns true if get() changed.
  bool update(const model::Allocation& alloc, bool holds);
  /// Returns a cpuset such as "0-1,3", or "" (no limit) if no cores or all cores are reserved.
  const std::string& get() const { return shared_; }

 private:
  bool compute();

  std::vector<std::uint16_t> usable_;
  std::map<std::string, std::vector<std::uint16_t>> reserved_;  // by allocation ID; "" for the system's cores
  std::string shared_;
};

}  // namespace core::client
