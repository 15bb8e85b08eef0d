// Plans the way back: everything that Nomad does not know is stopped, and our records are removed.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/adoption/machine.hpp"
#include "core/adoption/steps.hpp"
#include "core/client/store.hpp"

namespace core::adoption {

/// What our agent has left on the machine.
struct OwnState {
  client::StoredState stored;
  std::vector<std::string> alloc_ids;              // of all record files, also damaged or incomplete ones
  std::map<world::TaskKey, Selection> supervised;  // the tasks that have a supervisor's record
  std::vector<ProcessId> collectors;
};

struct Undoing {
  std::vector<Step> steps;
  std::vector<std::string> warnings;
};

/// Requires a marker. The containers and networks that Nomad has made stay as they are.
Undoing plan_undo(const Machine& machine, const OwnState& own);

}  // namespace core::adoption
