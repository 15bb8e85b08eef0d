#include "agent/cli/operator/state_json.hpp"

#include <string_view>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/volumes/shapes.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/raft/configuration.hpp"
#include "core/server/consensus/entries.hpp"

namespace agent::cli {
namespace {

namespace json = boost::json;
using core::describe::to_json;

// What speaks for a node or a token, and the parts of root keys (WrappingKey, WrappedKey and so on).
bool is_secret(std::string_view key) { return key == "SecretID" || key.starts_with("Wrapp"); }

template <class Table>
json::array rows_json(const core::state::State& state) {
  json::array out;
  state.rows<Table>("", [&](const auto& row) { return out.push_back(without_secrets(to_json(*row))), true; });
  return out;
}

json::array csi_plugins_json(const core::state::State& state) {
  json::array out;
  for (const auto& [id, plugin] : core::state::csi_plugins(state))
    out.push_back(core::api::volumes::plugin_json(plugin));
  return out;
}

// As the API shows them: without their secrets.
json::array csi_volumes_json(const core::state::State& state) {
  auto plugins = core::state::csi_plugins(state);
  json::array out;
  state.rows<core::state::CsiVolumes>("", [&](const auto& volume) {
    out.push_back(core::api::volumes::volume_json(*volume, plugins[volume->plugin_id]));
    return true;
  });
  return out;
}

}  // namespace

Json without_secrets(Json value) {
  if (auto* list = value.if_array())
    for (Json& one : *list) one = without_secrets(std::move(one));
  if (auto* object = value.if_object())
    for (auto& [key, one] : *object) one = is_secret(key) ? Json("") : without_secrets(std::move(one));
  return value;
}

Json state_json(const core::state::State& state) {
  json::array nodes, jobs, versions, evals, allocs, deployments;
  state.nodes("", [&](const auto& node) { return nodes.push_back(without_secrets(to_json(*node))), true; });
  state.jobs("*", "", [&](const auto& job) {
    jobs.push_back(to_json(*job));
    state.job_versions(job->namespace_, job->id,
                       [&](const auto& version) { return versions.push_back(to_json(*version)), true; });
    return true;
  });
  state.evals("", [&](const auto& eval) { return evals.push_back(to_json(*eval)), true; });
  state.allocs("", [&](const auto& alloc) {
    core::model::Allocation copy = *alloc;
    copy.job = nullptr;  // JobVersions has it
    allocs.push_back(to_json(copy));
    return true;
  });
  state.deployments("", [&](const auto& deployment) { return deployments.push_back(to_json(*deployment)), true; });
  const auto autopilot = state.autopilot();
  return json::object{{"Index", state.index()},
                      {"ClusterID", state.cluster_id()},
                      {"Autopilot", autopilot != nullptr ? to_json(*autopilot) : Json(nullptr)},
                      {"Nodes", std::move(nodes)},
                      {"Jobs", std::move(jobs)},
                      {"JobVersions", std::move(versions)},
                      {"Evals", std::move(evals)},
                      {"Deployments", std::move(deployments)},
                      {"Allocs", std::move(allocs)},
                      {"ACLPolicies", rows_json<core::state::AclPolicies>(state)},
                      {"ACLTokens", rows_json<core::state::AclTokens>(state)},
                      {"CSIPlugins", csi_plugins_json(state)},
                      {"CSIVolumes", csi_volumes_json(state)},
                      {"HostVolumes", rows_json<core::state::HostVolumes>(state)},
                      {"JobSummaries", rows_json<core::state::JobSummaries>(state)},
                      {"PeriodicLaunches", rows_json<core::state::PeriodicLaunches>(state)},
                      {"RootKeys", rows_json<core::state::RootKeys>(state)},
                      {"ScalingEvents", rows_json<core::state::ScalingEvents>(state)}};
}

Json entry_json(const core::raft::Entry& entry) {
  json::object out{{"Index", entry.index.value}, {"Term", entry.term.value}};
  switch (entry.kind) {
    case core::raft::EntryKind::noop:
      out["Type"] = "LogNoop";
      break;
    case core::raft::EntryKind::configuration: {
      out["Type"] = "LogConfiguration";
      const auto configuration = core::raft::decode_configuration(entry.bytes());
      if (configuration)
        out["Configuration"] = to_json(*configuration);
      else
        out["DecodeError"] = configuration.error();
      break;
    }
    case core::raft::EntryKind::command:
    case core::raft::EntryKind::newer_command: {
      out["Type"] = "LogCommand";
      const auto decoded = core::server::decode_command(entry);
      if (!decoded) {
        out["DecodeError"] = decoded.error().error;
        break;
      }
      core::base::visit(
          [&]<class T>(const T& command) {
            out["MsgType"] = core::describe::type_of<T>().name;
            out["Body"] = without_secrets(to_json(command));
          },
          *decoded->command);
      break;
    }
  }
  return out;
}

}  // namespace agent::cli
