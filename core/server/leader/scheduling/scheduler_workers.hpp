// How many evaluations the leader processes concurrently, and for which job types.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

namespace core::server {

/// "_core" is Nomad's garbage collector. It has no evaluations here, and is listed for API compatibility.
inline constexpr std::array<std::string_view, 5> scheduler_kinds{"batch", "service", "sysbatch", "system", "_core"};

struct SchedulerWorkers {
  std::uint32_t count = 2;
  std::vector<std::string> enabled;  // job types to schedule; empty means all

  bool take(std::string_view type) const {
    return enabled.empty() || std::ranges::find(enabled, type) != enabled.end();
  }
};
BOOST_DESCRIBE_STRUCT(SchedulerWorkers, (), (count, enabled))

}  // namespace core::server
