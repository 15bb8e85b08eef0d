// The settings of the `telemetry` block.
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
  std::vector<std::string> tags{};  // tags added to every line (DogStatsD only)
};
BOOST_DESCRIBE_STRUCT(Sink, (), (to, dialect, tags))

/// Where the hostname appears in a metric.
enum class HostIn { label, gauge_name, nothing };
BOOST_DESCRIBE_ENUM(HostIn, label, gauge_name, nothing)

struct Config {
  std::string host;  // defaults to the node name
  HostIn host_in = HostIn::label;
  /// Allows or blocks metrics by name prefix. The longest matching prefix wins.
  std::map<std::string, bool> prefixes;
  bool filter_default = true;

  bool prometheus = true;
  std::vector<Sink> sinks;
  Duration collection_interval = 1s;
  Duration in_memory_interval{};  // if zero, no intervals are kept in memory
  Duration in_memory_retention = 1min;

  bool process = false;  // whether to report process metrics
  bool dispatched_job_summaries = true;
  bool rpc_identity_labels = true;
  bool hooks = true;
  bool task_metadata = false;
  std::vector<std::string> metadata_keys;  // empty means all keys

  /// How often the leader looks for problems. If zero, it never does, and no agent watches its disk space.
  Duration problem_interval{};
  std::string problem_webhook_url{};
  std::string problem_webhook_token{};
  std::string problem_webhook_format{};  // a name from core/webhook/formats.hpp; empty selects the default
  std::string problem_heartbeat_url{};
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (host, host_in, prefixes, filter_default, prometheus, sinks, collection_interval,
                       in_memory_interval, in_memory_retention, process, dispatched_job_summaries, rpc_identity_labels,
                       hooks, task_metadata, metadata_keys, problem_interval, problem_webhook_url,
                       problem_webhook_token, problem_webhook_format, problem_heartbeat_url))

}  // namespace core::telemetry
