// Implements `nomad queue jobs` and `nomad queue status`.
#include <fmt/format.h>

#include "agent/cli/lookup.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

constexpr int queue_failure = 255;  // Nomad's exit code for these commands

/// Parses the flags and reads the route. The error is the command's exit code; its output is then complete.
std::expected<Json, int> read_queue(Call& call, const char* path, const bool& by_priority) {
  std::string pool;
  call.flags.add("node-pool", pool, "Node pool of the queue. Required.");
  call.formats();
  if (!call.parse()) return std::unexpected(call.exit());
  if (!call.args.empty()) return std::unexpected(call.usage("This command takes no arguments"));
  if (pool.empty()) {
    call.fail("node-pool is required");
    return std::unexpected(queue_failure);
  }
  Query query{{"node_pool", pool}};
  if (by_priority) query["sort"] = "priority";
  auto answer = call.api().get(path, query);
  if (!answer) return std::unexpected(call.fail("Error querying the queue: " + answer.error().text));
  if (call.wants_format()) return std::unexpected(call.print_formatted(*answer));
  if (text(*answer, "Type") != "passthrough") return std::move(*answer);
  call.output("No batch job queue configured for node pool: " + pool);
  return std::unexpected(0);
}

}  // namespace

int queue_jobs(Call& call) {
  bool by_priority = false;
  call.flags.add("p", by_priority, "List the jobs in queue order instead of by ID.");
  const auto queue = read_queue(call, "/v1/queue/jobs", by_priority);
  if (!queue) return queue.error();
  const bool is_dynamic = text(*queue, "Type") == "dynamic_priority";
  std::vector<Row> rows{{"Job ID", "Namespace", "Status", "Position", "Created"}};
  if (is_dynamic) rows[0].insert(rows[0].end(), {"Tenant", "Priority", "Base", "Fairshare", "Age", "CPU", "Memory"});
  for (const Json& job : items(at(*queue, "Workloads"))) {
    rows.push_back({text(job, "JobID"), text(job, "Namespace"), text(job, "Status"),
                    std::to_string(number(job, "Position")), format_time(number(job, "CreatedAt"))});
    if (!is_dynamic) continue;
    rows.back().push_back(text(job, "Tenant"));
    for (const char* const key : {"AdjustedPriority", "BasePriority", "FairshareAdjustment", "AgeAdjustment",
                                  "CpuAdjustment", "MemoryAdjustment"})
      rows.back().push_back(std::to_string(number(job, key)));
  }
  call.output(rows.size() == 1 ? "No jobs are queued" : format_table(rows));
  return 0;
}

int queue_status(Call& call) {
  const auto queue = read_queue(call, "/v1/queue/status", false);
  if (!queue) return queue.error();
  if (!at(*queue, "Status").is_array()) {
    call.fail(fmt::format("Queue type {} does not implement status", quoted(text(*queue, "Type"))));
    return queue_failure;
  }
  std::vector<Row> rows{{"Tenant", "CPU (MHz)", "Memory (MB)", "Share"}};
  for (const Json& tenant : items(at(*queue, "Status"))) {
    const auto share = [&](const char* key) {
      return fmt::format("{}/{}", number(at(tenant, "TenantFairshare"), key),
                         number(at(tenant, "TotalFairshare"), key));
    };
    rows.push_back({text(tenant, "TenantID"), share("cpu"), share("memory"),
                    fmt::format("{}%", number(tenant, "PercentageUsed"))});
  }
  call.output(format_table(rows));
  return 0;
}

}  // namespace agent::cli
