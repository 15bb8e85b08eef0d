// Explains what the drains, updates, rolling restarts and lower counts of a job wait for.
#pragma once

#include "core/api/call.hpp"
#include "core/scheduler/roster.hpp"

namespace core::api {

/// Reads scheduler::current_allocs() within the call's budget. A caller that keeps the result passes `owners`.
scheduler::AllocList read_current_allocs(const Call& call, const model::Job& job,
                                         std::vector<state::Ref<model::Allocation>>* owners = nullptr);

struct GroupWait {
  const model::Allocation* alloc = nullptr;               // the first one that waits
  std::string text;                                       // the reason, and what ends the wait
  bool blocks_drain = false;                              // nothing that is under way will end it
  std::optional<scheduler::Roster::Obstacle> obstacle{};  // unset for a stand-in, which holds nothing up
};

/// Returns at most one wait for each group and purpose.
std::vector<GroupWait> waits_of(const state::State& state, const model::Job& job, const scheduler::AllocList& current);

}  // namespace core::api
