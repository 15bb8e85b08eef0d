// The `server_join` block of servers and clients.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

struct ServerJoin {
  std::vector<std::string> start_join;
  std::vector<std::string> retry_join;
  std::int32_t retry_max = 0;  // 0 means unlimited
  Duration retry_interval = 30s;
};
BOOST_DESCRIBE_STRUCT(ServerJoin, (), (start_join, retry_join, retry_max, retry_interval))

}  // namespace agent::config
