// DRIVERS: a driver asks the host or the container engine for what the job says: limits, stop signal and timeout, log
// sizes, read-only volumes, and the options that it passes on unchanged. It reports no running task as ended.
//
// ENV judges variables, arguments and networks, and CORES the cores.
#pragma once

#include <memory>

#include "simulator/rules/rule.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_driver_orders(const Cluster& cluster);

}  // namespace simulator::checkers
