// TASKAPI: every running task has its Task API socket, even after an agent restart, and no dead task has one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class TaskSockets final : public Checker {
 public:
  TaskSockets(const Cluster& cluster, std::size_t region);
  std::string_view invariant() const override { return "TASKAPI"; }
  std::optional<std::string> at_intervals(const Round& round) override;

 private:
  struct Client {
    NodeId node;
    TrueTime wrong_since = TrueTime::never();
  };
  static std::optional<std::string> look_at(const Cluster& cluster, NodeId node);

  std::vector<Client> clients_;
  std::size_t next_ = 0;  // position in `clients_`; each round checks only some of the clients
};

}  // namespace simulator::checkers
