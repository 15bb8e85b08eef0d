// PRIVATE: with `private_services`, the ports of a task's group on the default network are closed when it starts, and
// for as long as it runs. The exception is a host on which `nft` has just failed.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class ClosedPorts final : public Rule {
 public:
  std::optional<Violation> task_launching(const TaskLaunch& launch) override;
  Wrong at_intervals(const Round& round) override;

 private:
  struct Closed {
    NodeId node;
    core::world::TaskKey key;
    std::uint16_t port;
    friend auto operator<=>(const Closed&, const Closed&) = default;
  };
  std::set<Closed> closed_;
};

}  // namespace simulator::checkers
