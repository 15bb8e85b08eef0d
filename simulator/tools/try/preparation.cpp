#include "simulator/tools/try/preparation.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/json/serialize.hpp>

#include "simulator/report/story.hpp"
#include "simulator/scenario/needs/client_settings.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/scenario/needs/task_inputs.hpp"
#include "simulator/tools/try/clients.hpp"
#include "simulator/tools/try/devices.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;
namespace model = core::model;
using namespace std::chrono_literals;

constexpr core::Duration usual_batch_time = 30s;
constexpr core::Duration lifecycle_task_time = 2s;

constexpr const char* csi_plugin_text = R"(job "{}" {{
  type      = "system"
  node_pool = "all"
  priority  = 100
  group "plugin" {{
    task "plugin" {{
      driver = "raw_exec"
      config {{ command = "/usr/local/bin/csi-plugin" }}
      csi_plugin {{
        id   = "storage"
        type = "monolith"
      }}
    }}
  }}
}}
)";

constexpr const char* stand_in_group_text = R"(  group "{}" {{
    network {{
      port "any" {{}}
    }}
{}    task "server" {{
      driver = "raw_exec"
      config {{ command = "/usr/local/bin/server" }}
    }}
  }}
)";

constexpr const char* stand_in_service_text = R"(    service {{
      name     = "{}"
      provider = "{}"
      port     = "any"
      tags     = {}
    }}
)";

// Tasks are told apart by their names alone, so one name cannot have two behaviours.
std::expected<void, Refusal> add_task_behaviour(const Request& request, Draft& draft) {
  const model::Job& job = request.job;
  json::object& tasks = block(draft.keys, "tasks");
  const std::string start_time = scenario_duration(request.start_time);
  block(tasks, job.id)["healthy_after"] = start_time;
  std::map<std::string, core::Duration> run_times;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks) {
      const bool is_short = !is_main(task) && (!task.lifecycle->sidecar || task.lifecycle->hook == "poststop");
      const core::Duration runs = is_short                         ? lifecycle_task_time
                                  : is_main(task) && is_batch(job) ? batch_run_time(job)
                                                                   : 0s;
      if (run_times.emplace(task.name, runs).first->second != runs)
        return std::unexpected(
            Refusal{Refusal::Kind::unsupported,
                    fmt::format(R"(two groups have a task "{}" with different lifecycles; rename one)", task.name)});
      if (runs > 0s) block(tasks, job.id + '/' + task.name)["runs"] = scenario_duration(runs);
    }
  // The names above reach the job's children, but not the launches of a dispatched child.
  if (job.is_periodic() && job.is_parameterized())
    block(tasks, job.id + "/dispatch-*")["runs"] = scenario_duration(batch_run_time(job));
  draft.assumptions.push_back(is_batch(job)
                                  ? fmt::format("Main tasks succeed after {}", scenario_duration(batch_run_time(job)))
                                  : fmt::format("Tasks answer requests and checks {} after they start", start_time));
  return {};
}

void add_job(const std::string& id, const std::string& text, const model::Job& beside, Preparation& out) {
  out.draft.files[id + ".nomad"] = text;
  out.jobs.push_back({{"run", id + ".nomad"}});
  if (beside.namespace_ != "default") out.jobs.back()["namespace"] = beside.namespace_;
}

// They have a client of their own, so that no step moves them.
void add_stand_ins(const model::Job& job, const TemplateInputs::Services& services, Preparation& out) {
  static const re2::RE2 valid_name("[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?");
  std::map<std::string, std::string> blocks;  // by provider, because a group can have only one
  std::vector<std::string> names;
  for (auto [service, tags] : services) {
    if (!re2::RE2::FullMatch(service.name, valid_name)) continue;
    std::erase_if(tags, [](const std::string& tag) { return tag.contains('{'); });
    const std::string provider = service.is_in_consul ? "consul" : "nomad";
    blocks[provider] += fmt::format(stand_in_service_text, service.name, provider,
                                    json::serialize(json::array(tags.begin(), tags.end())));
    names.push_back(service.name);
  }
  if (names.empty()) return;
  out.has_stand_ins = true;
  std::string text = fmt::format("job \"{}\" {{\n  node_pool = \"stand-ins\"\n", stand_in_job);
  for (const auto& [provider, group] : blocks) text += fmt::format(stand_in_group_text, provider, group);
  add_job(stand_in_job, text + "}\n", job, out);
  block(out.draft.keys, "cluster")["clients"].as_array().push_back(
      json::object{{"name", "stand-ins"}, {"pool", "stand-ins"}});
  out.draft.assumptions.push_back("These services of other jobs exist and never move: " + list_text(names));
}

void add_volume(const char* verb, const json::object& specification, std::size_t times, Preparation& out) {
  const std::string file = fmt::format("try-volume-{}.json", out.volumes.size() + 1);
  out.draft.files[file] = json::serialize(specification) + '\n';
  out.volumes.insert(out.volumes.end(), times, {{"operator", fmt::format("volume {} {}", verb, file)}});
}

json::object capability_of(const model::VolumeRequest& request) {
  const char* const usual_access = request.read_only ? "single-node-reader-only" : "single-node-writer";
  return {{"access_mode", request.access_mode.empty() ? usual_access : request.access_mode},
          {"attachment_mode", request.attachment_mode.empty() ? "file-system" : request.attachment_mode}};
}

void add_volumes(const model::Job& job, std::size_t clients, Preparation& out) {
  std::map<std::pair<bool, std::string>, json::array> capabilities;  // by whether it is a CSI volume, and by name
  for (const model::TaskGroup& group : job.task_groups)
    for (const auto& [label, request] : group.volumes)
      for (const std::string& name : volume_names(group, request))
        if (request.type == "csi" || request.sticky)
          capabilities[{request.type == "csi", name}].push_back(capability_of(request));
  for (const auto& [volume, wanted] : capabilities) {
    const auto& [is_csi, name] = volume;
    json::object specification{{"type", is_csi ? "csi" : "host"},
                               {"name", name},
                               {"namespace", job.namespace_},
                               {"plugin_id", is_csi ? "storage" : "mkdir"},
                               {"capability", wanted}};
    if (is_csi) specification["id"] = specification["external_id"] = name;
    // Each creation of a host volume chooses a client that does not have it yet.
    add_volume(is_csi ? "register" : "create", specification, is_csi ? 1 : clients, out);
    out.has_csi_plugin = out.has_csi_plugin || is_csi;
  }
  if (!out.has_csi_plugin) return;
  add_job(csi_plugin_job, fmt::format(csi_plugin_text, csi_plugin_job), job, out);
  out.draft.assumptions.emplace_back(
      "A CSI plugin runs on every client, and its volumes are reachable from all of them");
}

}  // namespace

core::Duration batch_run_time(const model::Job& job) {
  core::Duration out = usual_batch_time;
  for (const model::TaskGroup& group : job.task_groups)
    if (group.max_run_duration) out = std::min(out, *group.max_run_duration / 2);
  return std::max<core::Duration>(std::chrono::floor<std::chrono::milliseconds>(out), 1ms);
}

Draft one_ordinary_client(const Request& request) {
  Draft out{.files = request.files, .assumptions = request.assumptions};
  out.keys["name"] = "try";
  out.keys["cluster"] = json::object{{"servers", 1}, {"clients", 1}};
  if (request.job.region != "global") block(out.keys, "cluster")["region"] = request.job.region;
  add_client_settings(request.job, out);
  add_plugins(request.drivers, request.devices, out);
  return out;
}

std::expected<Preparation, Refusal> prepare(const Request& request, const model::Node& ordinary) {
  const model::Job& job = request.job;
  const auto clients = fitting_clients(job, ordinary, clients_for_devices(job, request.devices));
  if (!clients) return std::unexpected(clients.error());
  Preparation out{one_ordinary_client(request)};
  if (const auto added = add_task_behaviour(request, out.draft); !added) return std::unexpected(added.error());
  const TemplateInputs::Services services = add_task_inputs(job, clients->nodes, out.draft);
  // The simulator's tokens otherwise expire within minutes, which restarts tasks. This is Vault's own default.
  if (json::object& cluster = block(out.draft.keys, "cluster"); cluster.contains("vault"))
    cluster["vault_token_ttl"] = "768h";
  add_clients(job, *clients, out.draft);
  add_stand_ins(job, services, out);
  add_volumes(job, clients->nodes.size() + (out.has_stand_ins ? 1 : 0), out);
  out.draft.assumptions.emplace_back(
      "The clients are otherwise idle, and each has the driver settings, networks and host volumes that the job needs");
  return out;
}

}  // namespace simulator::trial
