// Makes the state of a running cluster fit to begin another cluster with, while the first one goes on.
//
// Nodes are down until their clients come over, and allocations that have not ended are lost. Services are evaluated,
// and so wait for nodes. A job that would do harm by running in both clusters does not start by itself: one that is
// periodic, a batch job that has not ended, and one that writes to a volume.
#pragma once

#include <string>
#include <vector>

#include "core/state/state.hpp"

namespace core::migration {

enum class Destination {
  here,   // such jobs are held
  nomad,  // which has no holds: periodic jobs are disabled, and the others stopped
};

struct WaitingJob {
  std::string namespace_;
  std::string id;
  std::string why;
};

struct HandedOver {
  state::State state;
  std::vector<WaitingJob> waiting;
  std::vector<std::string> left_behind;  // each "what: why"
};

HandedOver hand_over(const state::State& running, Destination destination, WallTime now);

}  // namespace core::migration
