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

/// The purposes that decide how long things take, and not what is done to the cluster.
inline constexpr std::array<std::string_view, 10> timing_purposes{"agent",   "clock", "compute", "disk",  "host",
                                                                  "latency", "link",  "network", "start", "world"};

constexpr std::string_view purpose_of(std::string_view stream) { return stream.substr(0, stream.find('/')); }

}  // namespace simulator::search
