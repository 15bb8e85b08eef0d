// PEERS: a leader promotes and removes servers as autopilot's settings say, and removes those that have left.
#pragma once

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/jobs/past.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_peers(const Cluster& cluster, std::size_t region, const promises::Past& past);
std::unique_ptr<Rule> make_peers(const Cluster& cluster, std::size_t region, const promises::Past& past,
                                 coverage::Coverage* coverage);

}  // namespace simulator::checkers
