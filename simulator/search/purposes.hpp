// What a run draws for: the streams of its choices are called PURPOSE or PURPOSE/ENTITY. A replay file that names
// another was mistyped. A test compares the table with the sources.
#pragma once

#include <array>
#include <string_view>

namespace simulator::search {

inline constexpr std::array<std::string_view, 32> purposes{
    "agent",       "api",         "clock",   "cluster",  "compute", "disk",     "disk-faults", "dns",
    "dns queries", "flaky links", "host",    "latency",  "link",    "liveness", "machine",     "nemesis",
    "network",     "operator",    "outside", "plugins",  "power",   "readers",  "registers",   "start",
    "swarm",       "task times",  "tasks",   "timeline", "traps",   "workload", "workload in", "world"};

}  // namespace simulator::search
