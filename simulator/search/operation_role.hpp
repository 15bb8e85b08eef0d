// What an operation does to the cluster, which decides whether a search may leave it out.
#pragma once

#include "simulator/drive/faults/operation.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::search {

enum class OperationRole {
  setup,       // gives the cluster work, which an expectation may be about
  repair,      // ends a fault
  disruption,  // a fault, a drain, or a generated step
};

inline OperationRole role_of(const Scenario& scenario, const Operation& operation) {
  if (operation.entry >= scenario.timeline.size()) return OperationRole::disruption;
  return core::base::visit(
      []<class T>(const T&) {
        if (std::same_as<T, Start> || std::same_as<T, Resume> || std::same_as<T, Heal>) return OperationRole::repair;
        const bool is_setup = std::same_as<T, RunJob> || std::same_as<T, StopJob> || std::same_as<T, OperatorCommand> ||
                              std::same_as<T, ConsulKey> || std::same_as<T, LookUpService> ||
                              std::same_as<T, RebalanceJobs>;
        return is_setup ? OperationRole::setup : OperationRole::disruption;
      },
      scenario.timeline[operation.entry].action);
}

}  // namespace simulator::search
