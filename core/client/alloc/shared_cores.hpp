// The cores that nobody has reserved. Tasks without cores of their own run on these, so that reserved ones are
// exclusive.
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
  /// `usable` are all that the agent may run on. Those that `node` keeps for the system are never shared.
  void set_host(std::vector<std::uint16_t> usable, const model::Node& node);
  /// Whether the allocation holds its cores now. True if get() has changed.
  bool update(const model::Allocation& alloc, bool holds);
  /// "0-1,3". Empty: no limit, because no core is reserved, or all are.
  const std::string& get() const { return shared_; }

 private:
  bool compute();

  std::vector<std::uint16_t> usable_;
  std::map<std::string, std::vector<std::uint16_t>> reserved_;  // by allocation ID; under "" those of the system
  std::string shared_;
};

}  // namespace core::client
