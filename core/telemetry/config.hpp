// What the `telemetry` block decides.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/time.hpp"
#include "core/world/telemetry.hpp"

namespace core::telemetry {

enum class Dialect { statsd, dogstatsd };
BOOST_DESCRIBE_ENUM(Dialect, statsd, dogstatsd)

struct Sink {
  world::MetricsDestination to;
  Dialect dialect = Dialect::statsd;
  std::vector<std::string> tags{};  // dogstatsd: added to every line
};
BOOST_DESCRIBE_STRUCT(Sink, (), (to, dialect, tags))

/// Where a metric names its host.
enum class HostIn { label, gauge_name, nothing };
BOOST_DESCRIBE_ENUM(HostIn, label, gauge_name, nothing)

struct Config {
  std::string host;  // empty: the node's name
  HostIn host_in = HostIn::label;
  /// Whether names with a prefix are reported. The longest prefix that fits decides.
  std::map<std::string, bool> prefixes;
  bool filter_default = true;

  bool prometheus = true;
  std::vector<Sink> sinks;
  Duration collection_interval = 1s;
  Duration in_memory_interval{};  // zero: no intervals are kept
  Duration in_memory_retention = 1min;

  bool process = false;  // there is a real process to measure
  bool dispatched_job_summaries = true;
  bool rpc_identity_labels = true;
  bool hooks = true;
  bool task_metadata = false;
  std::vector<std::string> metadata_keys;  // empty: all
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (host, host_in, prefixes, filter_default, prometheus, sinks, collection_interval,
                       in_memory_interval, in_memory_retention, process, dispatched_job_summaries, rpc_identity_labels,
                       hooks, task_metadata, metadata_keys))

}  // namespace core::telemetry
