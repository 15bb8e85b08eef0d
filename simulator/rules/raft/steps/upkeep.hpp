// What every server does in any role.
//
// CONFIG: it uses the last configuration of its log, and announces each change of configuration or leadership.
// COMPACT: it installs a stored snapshot that is ahead of it, and discards as much of its log as the settings say.
// DURABLE: once no write is pending, its disk equals its log. HEAL: its next deadline is in the future.
#pragma once

#include "simulator/rules/raft/safety/commits.hpp"
#include "simulator/rules/raft/steps/step.hpp"

namespace simulator::raft_rules {

void check_upkeep(const Step& step, const Commits& commits);

}  // namespace simulator::raft_rules
