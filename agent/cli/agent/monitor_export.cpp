// `nomad monitor export` prints an agent's stored logs.
#include <chrono>

#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {

int monitor_export(Call& call) {
  std::string node, server, service;
  core::Duration since = std::chrono::hours(72);
  bool on_disk = false, follow = false;
  call.flags.add("node-id", node, "Export the log of this client.", "node")
      .add("server-id", server, "Export the log of this server. Use \"leader\" for the current leader.", "server")
      .add("on-disk", on_disk, "Export the agent's current log_file.")
      .add("service-name", service, "Export the journal of this systemd unit. Its name must contain \"nomad\".", "unit")
      .add("logs-since", since, "How far to go back in the journal. Default 72h.")
      .add("follow", follow, "Keep printing new lines of the journal.");
  if (!call.parse_flags_only()) return call.exit();
  if (on_disk && !service.empty()) return call.usage("Cannot target journalctl and nomad log file simultaneously");
  if (!on_disk && service.empty()) return call.usage("One of -service-name or -on-disk must be set");
  Query query{{"plain", "true"},
              {"server_id", server},
              {"service_name", service},
              {"logs_since", go_duration(since.count())},
              {"on_disk", on_disk ? "true" : "false"},
              {"follow", follow ? "true" : "false"}};
  if (!node.empty()) {
    const auto id = find_node(call, node);
    if (!id) return id.error();
    query["node_id"] = *id;
  }
  bool is_empty = true;
  const auto done = call.api().stream("/v1/agent/monitor/export", query, [&](std::string_view bytes) {
    is_empty = is_empty && bytes.empty();
    call.io().out(bytes);
    return true;
  });
  if (!done) return call.fail((is_empty ? "Error starting monitor: " : "Error monitoring logs: ") + done.error().text);
  return is_empty ? call.fail("Error starting monitor: the log is empty") : 0;
}

}  // namespace agent::cli
