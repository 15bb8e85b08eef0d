// Implements the `nomad node pool` commands.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/example_file.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/jobs/job_format.hpp"
#include "agent/cli/list_flags.hpp"
#include "agent/cli/nodes/node_format.hpp"
#include "core/describe/json.hpp"
#include "core/hcl/hcl.hpp"
#include "core/jobspec/node_pool.hpp"

namespace agent::cli {
namespace {

constexpr const char* pools_path = "/v1/node/pools";

std::string pool_path(const std::string& name) { return "/v1/node/pool/" + url_escaped(name); }

std::string format_pools(const Json& pools) {
  std::vector<Row> rows{{"Name", "Description"}};
  for (const Json& pool : items(pools)) rows.push_back({text(pool, "Name"), text(pool, "Description")});
  return format_table(rows);
}

std::string format_pool(const Json& pool, const Paint& paint) {
  std::vector<Row> basics{{"Name", text(pool, "Name")}, {"Description", text(pool, "Description")}};
  if (const std::int64_t ttl = number(pool, "NodeIdentityTTL"); ttl > 0)
    basics.push_back({"Node Identity TTL", go_duration(ttl)});
  std::vector<Row> meta;
  for (const auto& [key, value] : members(pool, "Meta")) meta.push_back({key, text(*value)});
  std::vector<Row> scheduler;
  if (const Json& config = at(pool, "SchedulerConfiguration"); config.is_object()) {
    scheduler.push_back({"Scheduler Algorithm", text(config, "SchedulerAlgorithm")});
    if (has(config, "MemoryOversubscriptionEnabled") && !at(config, "MemoryOversubscriptionEnabled").is_null())
      scheduler.push_back(
          {"Memory Oversubscription Enabled", truth(config, "MemoryOversubscriptionEnabled") ? "true" : "false"});
  }
  return format_pairs(basics) + "\n\n" + paint.bold("Metadata") + "\n" +
         (meta.empty() ? "No metadata" : format_pairs(meta)) + "\n\n" + paint.bold("Scheduler Configuration") + "\n" +
         (scheduler.empty() ? "No scheduler configuration" : format_pairs(scheduler));
}

/// Finds a node pool by exact name or unique prefix.
std::expected<Json, int> find_pool(Call& call, const std::string& prefix) {
  auto pools = call.api().get(pools_path, {{"prefix", prefix}});
  if (!pools) return std::unexpected(call.fail("Error retrieving node pool: " + pools.error().text));
  const auto found = items(*pools);
  for (const Json& pool : found)
    if (found.size() == 1 || text(pool, "Name") == prefix) return pool;
  if (found.empty())
    return std::unexpected(
        call.fail(fmt::format("Error retrieving node pool: No node pool with prefix {} found", quoted(prefix))));
  return std::unexpected(call.fail("Prefix matched multiple node pools\n\n" + format_pools(*pools)));
}

std::expected<Json, std::string> read_pool(const std::string& bytes, const std::string& name, bool json) {
  if (json) return parse_json_file(bytes);
  const auto pool = core::jobspec::parse_node_pool(bytes, name);
  if (!pool) return std::unexpected(core::hcl::one_line(pool.error()));
  return core::describe::to_json(*pool);
}

/// Lists the contents of the named pool. `what` is "nodes" or "jobs".
int list_of_pool(Call& call, const ListFlags& flags, const std::string& what,
                 const std::function<std::string(const Json&)>& format) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <node-pool>");
  const auto pool = find_pool(call, call.args[0]);
  if (!pool) return pool.error();
  auto list = call.api().get(pool_path(text(*pool, "Name")) + "/" + what, flags.query());
  if (!list) return call.fail(fmt::format("Error querying {}: {}", what, list.error().text));
  if (items(*list).empty())
    call.output("No " + what);
  else if (call.wants_format())
    return call.print_formatted(*list);
  else
    call.output(format(*list));
  call.print_next_page();
  return 0;
}

}  // namespace

int show_node_pool(Call& call, const std::string& name) {
  const auto pool = find_pool(call, name);
  if (!pool) return pool.error();
  if (call.wants_format()) return call.print_formatted(*pool);
  call.output(format_pool(*pool, call.paint()));
  return 0;
}

int node_pool_apply(Call& call) {
  bool json = false;
  call.flags.add("json", json, "Parse the file as HTTP API JSON instead of HCL.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <input>");
  const std::string& path = call.args[0];
  const auto bytes = path == "-" ? read_input(call.io(), path) : read_file(call.io(), path, max_input_bytes);
  if (!bytes) return call.fail(fmt::format("Failed to read file {}: {}", quoted(path), bytes.error()));
  const auto pool = read_pool(*bytes, path == "-" ? "stdin" : path, json);
  if (!pool) return call.fail("Failed to parse input content: " + pool.error());
  const std::string name = text(*pool, "Name");
  if (name.empty()) return call.fail("Error applying node pool: missing node pool name");
  const auto done = call.api().put(pools_path, {}, &*pool);
  if (!done) return call.fail("Error applying node pool: " + done.error().text);
  call.output(fmt::format("Successfully applied node pool {}!", quoted(name)));
  return 0;
}

int node_pool_delete(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <node-pool>");
  const auto done = call.api().remove(pool_path(call.args[0]));
  if (!done) return call.fail("Error deleting node pool: " + done.error().text);
  call.output(fmt::format("Successfully deleted node pool {}!", quoted(call.args[0])));
  return 0;
}

int node_pool_info(Call& call) {
  call.formats();
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <node-pool>");
  return show_node_pool(call, call.args[0]);
}

int node_pool_init(Call& call) {
  return init_specification(call, {.what = "node pool specification",
                                   .stem = "pool.nomad",
                                   .hcl = std::string(core::jobspec::example_node_pool(false)),
                                   .json = std::string(core::jobspec::example_node_pool(true))});
}

int node_pool_jobs(Call& call) {
  ListFlags flags;
  flags.add_to(call);
  return list_of_pool(call, flags, "jobs",
                      [&](const Json& jobs) { return format_jobs(jobs, call.api().options().name_space == "*"); });
}

int node_pool_list(Call& call) {
  ListFlags flags;
  flags.add_to(call);
  if (!call.parse()) return call.exit();
  if (!call.args.empty()) return call.usage("This command takes no arguments");
  const auto pools = call.api().get(pools_path, flags.query());
  if (!pools) return call.fail("Error querying node pools: " + pools.error().text);
  if (call.wants_format()) return call.print_formatted(*pools);
  call.output(format_pools(*pools));
  call.print_next_page();
  return 0;
}

int node_pool_nodes(Call& call) {
  ListFlags flags;
  bool verbose = false;
  flags.add_to(call);
  call.flags.add("verbose", verbose, "Show full IDs and more detail.");
  return list_of_pool(call, flags, "nodes",
                      [&](const Json& nodes) { return format_nodes(nodes, {.verbose = verbose, .pool = false}); });
}

}  // namespace agent::cli
