// RENDERED: a template's file has the mode and owner that the job asks for, and a template without actions is written
// as it is. A task starts with its dispatch payload, if the metadata `sim_payload` says what that is.
//
// A template whose destination ends in ".sim-facts" states its own results. It consists of cases of the form
// `ACTIONS<=>RESULT;;`, each on a new line, and both sides of each case must come out the same.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_rendered(const Cluster& cluster);

}  // namespace simulator::checkers
