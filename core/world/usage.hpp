// The kernel's resource usage counters for the host and its tasks. Core computes percentages and rates from two
// readings.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/world/host.hpp"

namespace core::world {

/// Effect: read the host's counters. Answered by HostMeasured.
struct MeasureHost {
  HostToken token;
};
/// The time that one CPU has spent in each state since boot, in clock ticks.
struct CpuTime {
  std::string cpu;         // "cpu0"
  std::uint64_t user = 0;  // includes nice time
  std::uint64_t system = 0;
  std::uint64_t idle = 0;  // includes iowait
  std::uint64_t total = 0;
};
struct DiskUse {
  std::string device;
  std::string mountpoint;
  std::uint64_t size = 0;  // bytes
  std::uint64_t used = 0;
  std::uint64_t available = 0;
  std::uint64_t inodes = 0;
  std::uint64_t inodes_free = 0;
};
/// Event: the host's counters. Sizes are in bytes.
struct HostMeasured {
  HostToken token;
  std::uint64_t uptime_seconds = 0;
  std::vector<CpuTime> cpus;
  std::uint64_t memory_total = 0;
  std::uint64_t memory_available = 0;
  std::uint64_t memory_free = 0;
  std::vector<DiskUse> disks;
  DiskUse alloc_dir;  // the file system that holds the allocation directories
  std::string error;
};

/// Effect: read the counters of a task that the host started. Answered by TaskMeasured.
struct MeasureTask {
  HostToken token;
  TaskKey key;
};
/// Event: the task's usage, read from its cgroups or, without cgroups, from its processes.
struct TaskMeasured {
  HostToken token;
  std::uint64_t cpu_user_ns = 0;
  std::uint64_t cpu_system_ns = 0;
  std::uint64_t throttled_periods = 0;
  std::uint64_t throttled_ns = 0;
  std::map<std::string, std::uint64_t> memory;  // keyed by Nomad's names: "RSS", "Cache", "Swap", "Usage", ...
  std::string error;
};

BOOST_DESCRIBE_STRUCT(MeasureHost, (), (token))
BOOST_DESCRIBE_STRUCT(CpuTime, (), (cpu, user, system, idle, total))
BOOST_DESCRIBE_STRUCT(DiskUse, (), (device, mountpoint, size, used, available, inodes, inodes_free))
BOOST_DESCRIBE_STRUCT(HostMeasured, (),
                      (token, uptime_seconds, cpus, memory_total, memory_available, memory_free, disks, alloc_dir,
                       error))
BOOST_DESCRIBE_STRUCT(MeasureTask, (), (token, key))
BOOST_DESCRIBE_STRUCT(TaskMeasured, (),
                      (token, cpu_user_ns, cpu_system_ns, throttled_periods, throttled_ns, memory, error))

}  // namespace core::world
