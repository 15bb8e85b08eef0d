// STATEHASH: servers that have applied the same index have the same state.
#pragma once

#include <map>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class StateHash final : public Checker {
 public:
  std::string_view invariant() const override { return "STATEHASH"; }
  std::optional<std::string> saw(const Sight& sight) override;

 private:
  struct At {
    std::uint64_t hash = 0;
    std::string server;
  };
  std::map<std::uint64_t, At> by_index_;  // sparse, because a restore skips millions of indexes
};

}  // namespace simulator::checkers
