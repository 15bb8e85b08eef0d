// The `telemetry` block.
#pragma once

#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

struct TelemetryConfig {
  Duration collection_interval = 1s;
  bool disable_hostname = false;
  bool use_node_name = false;
  bool publish_allocation_metrics = false;
  bool publish_node_metrics = false;
  bool prometheus_metrics = false;
  bool filter_default = true;
  std::vector<std::string> prefix_filter;
  bool disable_dispatched_job_summary_metrics = false;
  bool disable_rpc_rate_metrics_labels = false;
  std::string statsite_address;
  std::string statsd_address;
  std::string datadog_address;
  std::vector<std::string> datadog_tags;
};
BOOST_DESCRIBE_STRUCT(TelemetryConfig, (),
                      (collection_interval, disable_hostname, use_node_name, publish_allocation_metrics,
                       publish_node_metrics, prometheus_metrics, filter_default, prefix_filter,
                       disable_dispatched_job_summary_metrics, disable_rpc_rate_metrics_labels, statsite_address,
                       statsd_address, datadog_address, datadog_tags))

}  // namespace agent::config
