// Captures a region through the HTTP API, using only routes and fields that HashiCorp's Nomad also has.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/traits.hpp"
#include "core/migration/record_kinds.hpp"
#include "core/model/running.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/capture.hpp"
#include "simulator/tools/rehearse/fields.hpp"
#include "simulator/tools/rehearse/machines.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/replica.hpp"
#include "simulator/tools/rehearse/server_settings.hpp"
#include "simulator/tools/rehearse/waiting_jobs.hpp"

namespace simulator::rehearse {
namespace {

namespace cli = agent::cli;
using cli::Json;

constexpr std::uint16_t status_without_acls = 400;
constexpr std::uint16_t status_forbidden = 403;
constexpr std::uint16_t status_not_found = 404;

// Returns "nomad" or "consul", or an empty string if the allocation has no checks. A group has only one provider.
std::string check_provider_of(const model::Allocation& alloc) {
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr) return "";
  for (const model::Service& service : core::jobspec::all_services(*group))
    if (!service.checks.empty()) return service.provider == "nomad" ? "nomad" : "consul";
  return "";
}

// After the first error, the reader sends no more requests and returns empty values.
class ApiReader {
 public:
  explicit ApiReader(cli::Api& api) : api_(api) {}

  std::expected<Capture, std::string> read(core::WallTime now) && {
    out_.taken = now;
    read_nodes();
    read_checks();
    read_servers();
    locate_servers(out_);
    read_server_settings();
    read_jobs();
    take_awaited_jobs(out_);
    read_evals();
    read_settings();
    read_volumes();
    check_namespaces();
    if (!unknown_.empty())
      out_.notes.doubts.push_back(
          fmt::format("The cluster sets fields that this release does not know: {}.", list_text(unknown_)));
    if (!error_.empty()) return std::unexpected(error_);
    return std::move(out_);
  }

 private:
  enum class If { needed, still_there, allowed };

  // Sends a GET request and returns the response, or null on failure. A failure sets `error_` unless `wanted` permits
  // its status. `right` is the ACL capability to name in the error message.
  Json get(const std::string& path, const cli::Query& query, std::string_view right, If wanted = If::needed) {
    if (!error_.empty()) return nullptr;
    auto answer = api_.get(path, query);
    if (answer) return std::move(*answer);
    const std::uint16_t status = answer.error().status;
    if (wanted == If::still_there && status == status_not_found) return nullptr;
    if (wanted == If::allowed && (status == status_forbidden || status == status_not_found)) return nullptr;
    error_ = status == status_forbidden ? fmt::format("permission denied for {}: the token needs {}", path, right)
                                        : fmt::format("cannot read {}: {}", path, answer.error().text);
    return nullptr;
  }

  template <class T>
  T decoded(const Json& value, std::string_view what) {
    T out{};
    const auto read = core::describe::from_json(core::describe::type_of<T>(), value, &out);
    if (!read && error_.empty()) error_ = fmt::format("cannot read {}: {}", what, read.error().text());
    return out;
  }

  template <class T>
  std::shared_ptr<const T> row(const Json& value, std::string_view what) {
    return std::make_shared<const T>(decoded<T>(value, what));
  }

  // Allocations and versions share one copy of each version of a job.
  JobRef job_of(const Json& value) {
    JobRef& known = jobs_[{cli::text(value, "Namespace"), cli::text(value, "ID"), cli::number(value, "ModifyIndex")}];
    if (known != nullptr) return known;
    known = row<model::Job>(value, "job " + cli::text(value, "ID"));
    if (const auto fields = unknown_fields(core::describe::type_of<model::Job>(), value); !fields.empty())
      add_new(out_.unknown_job_fields[{known->namespace_, known->id}], fields);
    return known;
  }

  // Reads an object that concerns the whole cluster, and notes its unknown fields.
  template <class T>
  std::shared_ptr<const T> setting(const Json& value, std::string_view what) {
    add_new(unknown_, unknown_fields(core::describe::type_of<T>(), value));
    return row<T>(value, what);
  }

  void read_nodes() {
    const Json list = get("/v1/nodes", {}, "node:read");
    if (error_.empty() && !list.is_array()) error_ = "/v1/nodes did not answer with a list of nodes";
    for (const Json& stub : cli::items(list)) {
      const std::string path = "/v1/node/" + cli::url_escaped(cli::text(stub, "ID"));
      const Json node = get(path, {}, "node:read", If::still_there);
      if (node.is_null()) continue;
      out_.nodes.push_back(*setting<model::Node>(node, path));
      Json allocs = get(path + "/allocations", all_, "node:read", If::still_there);
      if (!allocs.is_array()) continue;
      for (Json& alloc : allocs.as_array()) read_alloc(alloc);
    }
  }

  void read_alloc(Json& value) {
    if (!cli::at(value, "Job").is_object()) {
      if (error_.empty())
        error_ = fmt::format("the response for allocation {} does not include its job", cli::text(value, "ID"));
      return;
    }
    JobRef job = job_of(cli::at(value, "Job"));
    value.as_object().erase("Job");
    value.as_object().erase("Metrics");
    core::migration::kind_of_type(core::migration::alloc_record)->to_ours(value.as_object());
    out_.allocs.push_back(decoded<model::Allocation>(value, "allocation " + cli::text(value, "ID")));
    out_.allocs.back().job = std::move(job);
  }

  // HashiCorp's clients and older ones do not report checks to the servers, and a report may be on its way.
  void read_checks() {
    std::set<std::string> answering;
    for (const model::Node& node : out_.nodes)
      if (node.status == model::NodeStatus::ready) answering.insert(node.id);
    std::vector<std::string> silent;
    bool uses_consul = false;
    for (model::Allocation& alloc : out_.allocs) {
      if (!error_.empty() || !model::is_running(alloc) || !answering.contains(alloc.node_id)) continue;
      const std::string provider = check_provider_of(alloc);
      uses_consul = uses_consul || provider == "consul";
      if (provider != "nomad" || !alloc.unhealthy_checks.empty()) continue;
      const auto results = api_.get("/v1/client/allocation/" + cli::url_escaped(alloc.id) + "/checks",
                                    {{"namespace", alloc.namespace_}});
      if (!results) {
        answering.erase(alloc.node_id);
        silent.push_back(alloc.node_name);
      }
      if (!results || !results->is_object()) continue;
      for (const auto& result : results->get_object())
        if (cli::text(result.value(), "Status") != "success" && cli::text(result.value(), "Mode") != "readiness")
          alloc.unhealthy_checks.emplace_back();
    }
    if (!silent.empty())
      out_.notes.doubts.push_back(
          fmt::format("The checks on {} cannot be read and may be failing.", list_text(silent)));
    if (uses_consul)
      out_.notes.assumptions.emplace_back(
          "Consul checks pass, unless a client has reported their failure to the servers.");
  }

  void read_servers() {
    const Json peers = get("/v1/status/peers", {}, "no capabilities");
    const std::string leader = cli::text(get("/v1/status/leader", {}, "no capabilities"));
    const Json members = get("/v1/agent/members", {}, "node:read");
    for (const Json& peer : cli::items(peers)) {
      CapturedServer server{.name = cli::text(peer), .leads = cli::text(peer) == leader, .address = cli::text(peer)};
      for (const Json& member : cli::items(members, "Members")) {
        const Json& tags = cli::at(member, "Tags");
        const std::string port = cli::text(tags, "port");
        const auto is_at = [&](const std::string& host) {
          return cli::text(peer) == fmt::format("{}:{}", host, port) ||
                 cli::text(peer) == fmt::format("[{}]:{}", host, port);
        };
        if (!is_at(cli::text(tags, "rpc_addr")) && !is_at(cli::text(member, "Addr"))) continue;
        // several members can share an address; keep the live one
        if (!server.machine.empty() && server.alive) continue;
        out_.region = cli::text(tags, "region");
        server.name = cli::text(member, "Name");
        server.machine = server.name.substr(0, server.name.rfind('.' + out_.region));
        server.datacenter = cli::text(tags, "dc");
        server.alive = cli::text(member, "Status") == "alive";
        // Our servers have announced their level since release 0.2.
        if (!cli::has(tags, "level")) out_.hashicorp_version = cli::text(tags, "build");
      }
      if (server.machine.empty())
        out_.notes.doubts.push_back(
            fmt::format("The server at {} is not a known member and may be down.", server.name));
      out_.servers.push_back(std::move(server));
    }
  }

  void read_server_settings() {
    const Json self = get("/v1/agent/self", {}, "agent:read", If::allowed);
    const Json& server = cli::at(self, {"config", "Server"});
    if (!cli::truth(server, "Enabled") || cli::text(cli::at(self, {"config", "Region"})) != out_.region) {
      out_.knows_heartbeats = false;
      out_.notes.assumptions.emplace_back(
          "The servers have the default settings, also for heartbeats. To use the cluster's actual settings, connect "
          "to a server in the "
          "region with a token that has agent:read.");
      return;
    }
    take_server_settings(out_, server);
  }

  // Returns the newest update that has not started, or null.
  JobRef read_versions(const JobRef& job, const std::string& path) {
    const Json versions = get(path + "/versions", {{"namespace", job->namespace_}}, "read-job", If::still_there);
    JobRef update;
    for (const Json& version : cli::items(versions, "Versions")) {
      out_.versions.push_back(job_of(version));
      if (update == nullptr && out_.versions.back()->is_unapplied_update()) update = out_.versions.back();
    }
    return update;
  }

  // Older servers and HashiCorp's answer that there is no such job.
  Json gate_at(const JobRef& job, const std::string& path) {
    if (!out_.hashicorp_version.empty()) return nullptr;
    return get(path + "/gate", {{"namespace", job->namespace_}}, "read-job", If::still_there);
  }

  void read_gate(const JobRef& job, const Json& found, const JobRef& update) {
    if (!cli::has(found, "Stage")) return;
    boost::json::object known;
    for (const char* const key : {"Stage", "EvalID", "Since"}) known[key] = cli::at(found, key);
    auto gate = decoded<model::JobGate>(known, "a waiting job");
    gate.namespace_ = job->namespace_;
    gate.job_id = job->id;
    gate.stage_since = gate.since;
    gate.skipped = cli::truth(found, "Skipped");
    if (cli::truth(found, "IsUpdate")) {
      // Servers of release 0.5 do not show the update.
      if (update == nullptr && gate.waits())
        out_.notes.doubts.push_back(fmt::format("The waiting update of {} cannot be read, and may start.", job->id));
      if (update == nullptr) return;
      gate.update = update;
    }
    gate.create_index = gate.modify_index = (gate.update != nullptr ? gate.update : job)->job_modify_index;
    take_gate(out_, std::move(gate), [&] { return cli::text(found, "Description"); });
  }

  // A dependency names a job without a parent, or a launch. Older launches than the last have had their effect.
  std::set<const Json*> finished_jobs_in(const Json& list) const {
    std::map<std::pair<std::string, std::string>, const Json*> last;
    for (const Json& stub : cli::items(list)) {
      const std::string id = cli::text(stub, "ID");
      const std::string parent = cli::text(stub, "ParentID");
      if (cli::text(stub, "Status") != "dead" || !out_.hashicorp_version.empty()) continue;
      if (parent.empty() ? is_batch(cli::text(stub, "Type")) : id.starts_with(parent + "/periodic-"))
        last[{cli::text(stub, "Namespace"), parent.empty() ? id : parent + '/'}] = &stub;
    }
    std::set<const Json*> out;  // only for lookups
    for (const auto& [name, stub] : last) out.insert(stub);
    return out;
  }

  void read_jobs() {
    const Json list = get("/v1/jobs", all_, "list-jobs and read-job");
    const std::set<const Json*> finished = finished_jobs_in(list);
    for (const Json& stub : cli::items(list)) {
      const bool is_dead = cli::text(stub, "Status") == "dead";
      if (is_dead && !finished.contains(&stub)) continue;
      const std::string path = "/v1/job/" + cli::url_escaped(cli::text(stub, "ID"));
      const cli::Query in{{"namespace", cli::text(stub, "Namespace")}};
      const Json found = get(path, in, "read-job", If::still_there);
      if (found.is_null()) continue;
      const JobRef job = (is_dead ? out_.finished_jobs : out_.jobs).emplace_back(job_of(found));
      if (cli::truth(cli::at(stub, {"JobSummary", "Held"}))) out_.held_jobs.emplace(job->namespace_, job->id);
      const Json gate = gate_at(job, path);
      const bool has_versions = job->version > 0 || cli::truth(gate, "IsUpdate");
      if (!is_dead && !has_versions) out_.versions.push_back(job);
      read_gate(job, gate, !is_dead && has_versions ? read_versions(job, path) : nullptr);
    }
    const Json deployments = get("/v1/deployments", all_, "read-job");
    for (const Json& deployment : cli::items(deployments))
      out_.deployments.push_back(decoded<model::Deployment>(deployment, "a deployment"));
  }

  void read_evals() {
    for (const char* const status : {"pending", "blocked"}) {
      const Json list = get("/v1/evaluations", {{"namespace", "*"}, {"status", status}}, "read-job");
      for (const Json& stub : cli::items(list)) {
        boost::json::object known;  // omit TriggeredBy, whose value this program may not recognize
        for (const char* const key : {"ID", "Namespace", "Priority", "Type", "JobID", "WaitUntil", "CreateIndex"})
          known[key] = cli::at(stub, key);
        out_.open_evals.push_back(decoded<model::Evaluation>(known, "an evaluation"));
      }
    }
  }

  void read_settings() {
    const Json scheduler = get("/v1/operator/scheduler/configuration", {}, "operator:read", If::allowed);
    if (const Json& config = cli::at(scheduler, "SchedulerConfig"); config.is_object())
      out_.settings.emplace_back(
          core::state::SchedulerConfigRecord{setting<model::SchedulerConfig>(config, "settings")});
    else
      out_.notes.doubts.emplace_back("The token lacks operator:read, so the default scheduler configuration is used.");
    if (const Json autopilot = get("/v1/operator/autopilot/configuration", {}, "operator:read", If::allowed);
        autopilot.is_object())
      out_.settings.emplace_back(core::state::AutopilotRecord{setting<model::AutopilotConfig>(autopilot, "autopilot")});
    const Json pools = get("/v1/node/pools", {}, "node_pool:read", If::allowed);
    std::set<std::string> unread;
    for (const model::Node& node : out_.nodes) unread.insert(node.node_pool);
    for (const Json& pool : cli::items(pools)) {
      unread.erase(cli::text(pool, "Name"));
      out_.settings.emplace_back(core::state::NodePoolRecord{setting<model::NodePool>(pool, "a node pool")});
    }
    unread.erase("default");  // the default pool cannot be modified
    if (!unread.empty())
      out_.notes.assumptions.push_back(
          fmt::format("The token cannot read the node pools {}, so their scheduler settings are ignored.",
                      fmt::join(unread, ", ")));
    const Json namespaces = get("/v1/namespaces", {}, "any capability in a namespace");
    for (const Json& one : cli::items(namespaces))
      out_.settings.emplace_back(core::state::NamespaceRecord{setting<model::Namespace>(one, "a namespace")});
  }

  void read_volumes() {
    std::set<std::string> unread;
    for (const model::Node& node : out_.nodes)
      for (const auto& [name, volume] : node.host_volumes)
        if (!volume.id.empty()) unread.insert(volume.id);
    if (unread.empty()) return;
    const Json list = get("/v1/volumes", {{"namespace", "*"}, {"type", "host"}}, "host-volume-read", If::allowed);
    for (const Json& stub : cli::items(list)) {
      const std::string id = cli::text(stub, "ID");
      const Json volume = get("/v1/volume/host/" + cli::url_escaped(id), {{"namespace", cli::text(stub, "Namespace")}},
                              "host-volume-read", If::allowed);
      if (volume.is_null()) continue;
      unread.erase(id);
      out_.settings.emplace_back(core::state::HostVolumeRecord{row<model::DynamicHostVolume>(volume, "a volume")});
    }
    const Json claims = get("/v1/volumes/claims", all_, "host-volume-read", If::allowed);
    for (const Json& claim : cli::items(claims))
      out_.settings.emplace_back(core::state::HostVolumeClaimRecord{row<model::HostVolumeClaim>(claim, "a claim")});
    if (!unread.empty())
      out_.notes.doubts.emplace_back("The token lacks host-volume-read for some dynamic host volumes.");
  }

  // Checks that the token can read all namespaces. Lists omit objects that the token cannot read, so hidden allocations
  // would look like free capacity. The check includes a nonexistent namespace, because only a wildcard rule grants
  // access to it.
  void check_namespaces() {
    const auto may_read = [&](const std::string& name) {
      for (const char* const list : {"/v1/deployments", "/v1/jobs"}) {
        const auto answer = api_.get(list, {{"namespace", name}, {"per_page", "1"}});
        if (!answer && answer.error().status == status_forbidden) return false;
      }
      return true;
    };
    if (!error_.empty()) return;
    bool reads_all = may_read("no-such-namespace");
    for (const core::state::Record& record : out_.settings)
      if (const auto* const one = core::base::get_if<core::state::NamespaceRecord>(&record))
        reads_all = reads_all && may_read(one->namespace_->name);
    if (!reads_all) {
      out_.notes.doubts.emplace_back(
          "The token lacks read-job or list-jobs in some namespaces. Their allocations are missing, so nodes may have "
          "less free capacity.");
      return;
    }
    const auto token = api_.get("/v1/acl/token/self");
    if (token && cli::text(*token, "Type") == "client" && cli::text(*token, "AccessorID") != "acls-disabled")
      out_.notes.assumptions.emplace_back(
          "The token's policies do not deny access to any namespace that has allocations.");
    else if (token || token.error().status == status_without_acls)
      read_variable_paths();
  }

  // The list has no values. It omits what the token may not list, so it is useful only without restrictions.
  void read_variable_paths() {
    const Json list = get("/v1/vars", all_, "list on variables", If::allowed);
    if (!list.is_array()) return;
    out_.variable_paths.emplace();
    for (const Json& one : cli::items(list))
      out_.variable_paths->emplace(cli::text(one, "Namespace"), cli::text(one, "Path"));
  }

  cli::Api& api_;
  const cli::Query all_{{"namespace", "*"}};
  std::map<std::tuple<std::string, std::string, std::int64_t>, JobRef> jobs_;
  Capture out_;
  std::vector<std::string> unknown_;
  std::string error_;
};

}  // namespace

std::expected<Capture, std::string> capture_from_api(agent::cli::Api& api, core::WallTime now) {
  return ApiReader(api).read(now);
}

}  // namespace simulator::rehearse
