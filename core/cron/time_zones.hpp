// Time zones read from the host's tzdata, as plain data.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

namespace core::cron {

/// A period in which local time is `offset` seconds ahead of UTC. It ends at the Unix time `until`.
struct ZonePeriod {
  std::int64_t until = 0;
  std::int64_t offset = 0;
};
BOOST_DESCRIBE_STRUCT(ZonePeriod, (), (until, offset))

struct ZoneData {
  std::vector<ZonePeriod> periods;  // in chronological order
  std::string rule;                 // applies after the last period: "CET-1CEST,M3.5.0,M10.5.0/3"
};
BOOST_DESCRIBE_STRUCT(ZoneData, (), (periods, rule))

/// The zones that differ from the built-in table (zones.cpp) or are not in it.
struct TimeZones {
  std::map<std::string, ZoneData> by_name;
};
BOOST_DESCRIBE_STRUCT(TimeZones, (), (by_name))

}  // namespace core::cron
