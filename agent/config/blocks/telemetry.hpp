// Defines the `telemetry` block of the agent configuration.
#pragma once

#include <optional>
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
  std::optional<bool> prometheus_metrics;  // enabled unless set to false
  bool filter_default = true;
  std::vector<std::string> prefix_filter;
  bool disable_dispatched_job_summary_metrics = false;
  bool disable_rpc_rate_metrics_labels = false;
  std::string statsite_address;
  std::string statsd_address;
  std::string datadog_address;
  std::vector<std::string> datadog_tags;
  std::optional<Duration> in_memory_collection_interval;
  std::optional<Duration> in_memory_retention_period;
  bool include_alloc_metadata_in_metrics = false;
  std::vector<std::string> allowed_metadata_keys_in_metrics;
  bool disable_allocation_hook_metrics = false;
  bool disable_quota_utilization_metrics = false;
  std::string circonus_api_token;
  std::string circonus_api_app;
  std::string circonus_api_url;
  std::string circonus_submission_interval;
  std::string circonus_submission_url;
  std::string circonus_check_id;
  std::string circonus_check_force_metric_activation;
  std::string circonus_check_instance_id;
  std::string circonus_check_search_tag;
  std::string circonus_check_tags;
  std::string circonus_check_display_name;
  std::string circonus_broker_id;
  std::string circonus_broker_select_tag;
  std::optional<Duration> problem_interval;
  std::string problem_webhook_url;
  std::string problem_webhook_token;
  std::string problem_webhook_format{};
  std::string problem_heartbeat_url{};
};
BOOST_DESCRIBE_STRUCT(TelemetryConfig, (),
                      (collection_interval, disable_hostname, use_node_name, publish_allocation_metrics,
                       publish_node_metrics, prometheus_metrics, filter_default, prefix_filter,
                       disable_dispatched_job_summary_metrics, disable_rpc_rate_metrics_labels, statsite_address,
                       statsd_address, datadog_address, datadog_tags, in_memory_collection_interval,
                       in_memory_retention_period, include_alloc_metadata_in_metrics, allowed_metadata_keys_in_metrics,
                       disable_allocation_hook_metrics, disable_quota_utilization_metrics, circonus_api_token,
                       circonus_api_app, circonus_api_url, circonus_submission_interval, circonus_submission_url,
                       circonus_check_id, circonus_check_force_metric_activation, circonus_check_instance_id,
                       circonus_check_search_tag, circonus_check_tags, circonus_check_display_name, circonus_broker_id,
                       circonus_broker_select_tag, problem_interval, problem_webhook_url, problem_webhook_token,
                       problem_webhook_format, problem_heartbeat_url))

}  // namespace agent::config
