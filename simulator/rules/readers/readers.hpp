// Rules for the API in generated workloads. Each factory returns null for a scenario that it does not judge.
#pragma once

#include <memory>
#include <string_view>

#include "simulator/rules/rule.hpp"

namespace core::state {
class State;
}
namespace simulator {
class Cluster;
struct Scenario;
}  // namespace simulator

namespace simulator::readers {

/// Only one request is ever sent for a variable whose path starts so.
inline constexpr std::string_view single_write_prefix = "once/";

/// READS, WATCH and ACCESS, for a sample of the routes and of the writes.
std::unique_ptr<checkers::Rule> make_samples(const Scenario& scenario, const core::state::State& committed);
/// STREAM and WRITES, for the requests of the feature `readers`.
std::unique_ptr<checkers::Rule> make_streams(const Cluster& cluster, const Scenario& scenario,
                                             const core::state::State& committed);
std::unique_ptr<checkers::Rule> make_single_writes(const Scenario& scenario);

}  // namespace simulator::readers
