#include "agent/config/telemetry.hpp"

#include <array>
#include <charconv>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "core/webhook/formats.hpp"

namespace agent::config {
namespace {

using core::telemetry::Dialect;
using core::world::MetricsDestination;
using core::world::MetricsProtocol;

constexpr Duration default_in_memory_interval = 10s;
constexpr Duration default_in_memory_retention = 1min;
constexpr Duration shortest_metrics_interval = 10ms;  // shorter intervals would starve other work

struct SinkRow {
  std::string_view key;
  std::string TelemetryConfig::* address;
  MetricsProtocol protocol;
  Dialect dialect;
};
constexpr std::array sink_rows{
    SinkRow{"statsd_address", &TelemetryConfig::statsd_address, MetricsProtocol::udp, Dialect::statsd},
    SinkRow{"statsite_address", &TelemetryConfig::statsite_address, MetricsProtocol::tcp, Dialect::statsd},
    SinkRow{"datadog_address", &TelemetryConfig::datadog_address, MetricsProtocol::udp, Dialect::dogstatsd}};

std::optional<MetricsDestination> sink_destination(const SinkRow& row, std::string_view address) {
  constexpr std::string_view scheme = "unix://";
  if (address.empty()) return std::nullopt;
  if (row.dialect == Dialect::dogstatsd && address.starts_with(scheme) && address != scheme)
    return MetricsDestination{MetricsProtocol::unix_datagram, std::string(address.substr(scheme.size())), 0};
  const std::size_t colon = address.rfind(':');
  if (colon == std::string_view::npos || address.ends_with(']'))
    return sink_destination(row, std::string(address) + ":8125");
  std::uint16_t port = 0;
  const char* const end = address.data() + address.size();
  if (std::from_chars(address.data() + colon + 1, end, port).ptr != end || port == 0) return std::nullopt;
  std::string_view host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']'))
    host = host.substr(1, host.size() - 2);
  else if (host.find_first_of(":/[] ") != std::string_view::npos)
    return std::nullopt;
  return MetricsDestination{row.protocol, std::string(host.empty() ? "localhost" : host), port};
}

}  // namespace

std::vector<std::string> telemetry_errors(const TelemetryConfig& block) {
  std::vector<std::string> out;
  for (const SinkRow& row : sink_rows)
    if (const std::string& address = block.*row.address; !address.empty() && !sink_destination(row, address))
      out.push_back(fmt::format("telemetry.{} must be a host and a port, such as \"127.0.0.1:8125\", not \"{}\"",
                                row.key, address));
  for (const std::string& rule : block.prefix_filter)
    if (!rule.empty() && !rule.starts_with('+') && !rule.starts_with('-'))
      out.push_back(fmt::format("telemetry.prefix_filter: a rule must begin with '+' or '-': \"{}\"", rule));
  const Duration interval = block.in_memory_collection_interval.value_or(default_in_memory_interval);
  if (block.problem_interval && (*block.problem_interval < 100ms || *block.problem_interval > 1h))
    out.emplace_back("telemetry.problem_interval must be between 100ms and 1h");
  for (const auto& [key, url] : {std::pair{"problem_webhook_url", block.problem_webhook_url},
                                 {"problem_heartbeat_url", block.problem_heartbeat_url}})
    if (!url.empty() && !url.starts_with("http://") && !url.starts_with("https://"))
      out.push_back(fmt::format("telemetry.{} must begin with http:// or https://", key));
  if (core::webhook::find_format(block.problem_webhook_format) == nullptr) {
    std::string names;
    for (const core::webhook::Format& format : core::webhook::formats())
      names += fmt::format("{}{}", names.empty() ? "" : ", ", format.name);
    out.push_back(fmt::format("telemetry.problem_webhook_format must be one of {}, not \"{}\"", names,
                              block.problem_webhook_format));
  }
  if (block.collection_interval < Duration{}) out.emplace_back("telemetry.collection_interval must not be negative");
  if (interval <= Duration{}) out.emplace_back("telemetry.in_memory_collection_interval must be greater than zero");
  if (interval > block.in_memory_retention_period.value_or(default_in_memory_retention))
    out.emplace_back("telemetry.in_memory_collection_interval must not be longer than in_memory_retention_period");
  return out;
}

core::telemetry::Config telemetry_config(const TelemetryConfig& block) {
  using core::telemetry::HostIn;
  core::telemetry::Config out;
  for (const SinkRow& row : sink_rows)
    if (const auto to = sink_destination(row, block.*row.address))
      out.sinks.push_back({*to, row.dialect, block.datadog_tags});
  out.prometheus = block.prometheus_metrics.value_or(true);
  // If both disable_hostname and use_node_name are set, Nomad puts the node name into gauge names. It does not do so
  // with Datadog, or if metrics are served only as JSON.
  const bool names_in_gauges = block.use_node_name && block.datadog_address.empty() &&
                               (!out.sinks.empty() || block.prometheus_metrics.value_or(false));
  if (block.disable_hostname) out.host_in = names_in_gauges ? HostIn::gauge_name : HostIn::nothing;
  for (const std::string& rule : block.prefix_filter) {
    if (rule.starts_with('+')) out.prefixes.emplace(rule.substr(1), true);
    if (rule.starts_with('-')) out.prefixes[rule.substr(1)] = false;
  }
  out.filter_default = block.filter_default;
  if (block.collection_interval > Duration{})
    out.collection_interval = std::max(block.collection_interval, shortest_metrics_interval);
  if (block.in_memory_collection_interval || block.in_memory_retention_period)
    out.in_memory_interval =
        std::max(block.in_memory_collection_interval.value_or(default_in_memory_interval), shortest_metrics_interval);
  out.in_memory_retention = block.in_memory_retention_period.value_or(default_in_memory_retention);
  out.dispatched_job_summaries = !block.disable_dispatched_job_summary_metrics;
  out.rpc_identity_labels = !block.disable_rpc_rate_metrics_labels;
  out.hooks = !block.disable_allocation_hook_metrics;
  out.problem_interval = block.problem_interval.value_or(Duration{});
  out.problem_webhook_url = block.problem_webhook_url;
  out.problem_webhook_token = block.problem_webhook_token;
  out.problem_webhook_format = block.problem_webhook_format;
  out.problem_heartbeat_url = block.problem_heartbeat_url;
  out.task_metadata = block.include_alloc_metadata_in_metrics;
  out.metadata_keys = block.allowed_metadata_keys_in_metrics;
  return out;
}

}  // namespace agent::config
