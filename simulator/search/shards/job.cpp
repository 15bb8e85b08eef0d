#include "simulator/search/shards/job.hpp"

#include <fmt/format.h>

#include "simulator/search/build_id.hpp"

namespace simulator::shards {
namespace {

namespace json = boost::json;

constexpr std::uint64_t mhz_per_thread = 1000;
constexpr int shard_priority = 20;  // below the default, so that other work is scheduled first
constexpr int disk_mb = 100;        // space for the logs and for a downloaded nomad-sim binary

json::array list_of(json::value only) {
  json::array out;
  out.push_back(std::move(only));
  return out;
}

json::object shard_task(const ShardRequest& request, const ClusterSettings& settings) {
  const std::string request_file = "${NOMAD_TASK_DIR}/request";
  json::object task{{"Name", task_name},
                    {"Driver", settings.driver},
                    {"Templates", list_of(json::object{{"DestPath", "local/request"},
                                                       {"ChangeMode", "noop"},
                                                       {"EmbeddedTmpl", request_text(request, search::build_id())}})},
                    {"Resources", json::object{{"CPU", mhz_per_thread * request.threads},
                                               {"MemoryMB", settings.memory_mb * request.threads}}},
                    {"LogConfig", json::object{{"MaxFiles", 2}, {"MaxFileSizeMB", 10}}}};
  if (!settings.worker.contains("://")) {
    task["Config"] = json::object{{"command", settings.worker}, {"args", json::array{"shard", request_file}}};
    return task;
  }
  // Run the downloaded binary directly as the task's command. Downloads are not executable, and drivers set the
  // executable bit only on the command.
  task["Artifacts"] = list_of(
      json::object{{"GetterSource", settings.worker}, {"GetterMode", "file"}, {"RelativeDest", "local/nomad-sim"}});
  task["Config"] = json::object{{"command", "local/nomad-sim"}, {"args", json::array{"shard", request_file}}};
  return task;
}

}  // namespace

agent::cli::Json shard_job(const std::string& id, const ShardRequest& request, const ClusterSettings& settings,
                           const ExcludedNodes& excluded) {
  json::array constraints;
  for (const auto& [node, why] : excluded)
    constraints.push_back(json::object{{"LTarget", "${node.unique.id}"}, {"Operand", "!="}, {"RTarget", node}});
  json::object group{{"Name", task_name},
                     {"Count", 1},
                     {"RestartPolicy", json::object{{"Attempts", 0}, {"Mode", "fail"}}},
                     {"ReschedulePolicy", json::object{{"Attempts", 0}, {"Unlimited", false}}},
                     {"EphemeralDisk", json::object{{"SizeMB", disk_mb}}},
                     {"Tasks", list_of(shard_task(request, settings))}};
  json::object job{{"ID", id},
                   {"Name", id},
                   {"Type", "batch"},
                   {"Priority", shard_priority},
                   {"Datacenters", list_of("*")},
                   {"Meta", json::object{{"scenario", request.scenario},
                                         {"first_seed", fmt::to_string(request.first_seed)},
                                         {"seeds", fmt::to_string(request.seeds)}}},
                   {"Constraints", std::move(constraints)},
                   {"TaskGroups", list_of(std::move(group))}};
  if (!settings.node_pool.empty()) job["NodePool"] = settings.node_pool;
  return job;
}

}  // namespace simulator::shards
