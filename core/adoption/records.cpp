#include "core/adoption/records.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/client/network/cni.hpp"
#include "core/client/network/names.hpp"
#include "core/client/services/consul_tokens.hpp"
#include "core/client/store.hpp"
#include "core/client/task/steps/artifacts.hpp"
#include "core/client/task/task_event.hpp"
#include "core/describe/json.hpp"
#include "core/describe/loose_json.hpp"
#include "core/drivers/driver.hpp"
#include "core/migration/msgpack_tree.hpp"

namespace core::adoption {
namespace {

using model::TaskRunState;

client::Store store_in(const Folders& folders) {
  client::Config config;
  config.state_dir = folders.records();
  return client::Store(config);
}

void add_files(const client::StoreChange& change, std::vector<WriteFile>& out) {
  std::string bytes;
  for (const world::DiskOp& op : change.ops) {
    if (const auto* const write = base::get_if<world::WriteAt>(&op)) bytes = write->bytes;
    if (const auto* const rename = base::get_if<world::Rename>(&op)) out.push_back({rename->to, bytes});
  }
}

// The task keeps its tokens until a third of their lifetime is left. Nomad would have renewed them a little earlier.
void add_identities(const NomadAlloc& alloc, const model::Task& task, std::set<std::string>& steps) {
  for (const auto& [name, value] : alloc.tasks.at(task.name).env)
    if ((name == "NOMAD_TOKEN" || name.starts_with("NOMAD_TOKEN_")) && !task.env.contains(name))
      steps.insert(fmt::format("identities:{}={}", name, value));
  WallTime renewal;
  if (const auto known = alloc.identities_expire.find(task.name); known != alloc.identities_expire.end())
    for (const model::WorkloadIdentity& identity : task.identities) {
      const auto expires = known->second.find(identity.name);
      if (expires == known->second.end() || !expires->second.is_set() || identity.ttl <= Duration{}) continue;
      const WallTime due = expires->second + -identity.ttl / 3;
      renewal = renewal.is_set() ? std::min(renewal, due) : due;
    }
  steps.insert(fmt::format("identities:renewal {}", renewal.unix_ns));
}

// Services may name variables that templates have set. They are registered before any template is rendered again.
void add_service_variables(const model::Task& task, const NomadTask& nomad, std::set<std::string>& steps) {
  if (task.services.empty()) return;
  const std::string services = boost::json::serialize(describe::to_json(task.services));
  for (const auto& [name, value] : nomad.env)
    if (!name.starts_with("NOMAD_") && !task.env.contains(name) && services.contains("${" + name + '}'))
      steps.insert(fmt::format("env:{}={}", name, value));
}

// Templates need no entry: the agent compares its first rendering with the file.
std::vector<std::string> steps_of(const Machine& machine, const NomadAlloc& alloc, const model::Task& task, Fate fate) {
  const NomadTask& nomad = alloc.tasks.at(task.name);
  std::set<std::string> steps;
  if (nomad.has_artifacts)
    for (const model::Artifact& artifact : task.artifacts) steps.insert("artifacts:" + client::artifact_name(artifact));
  for (std::size_t index = 0; index < task.templates.size(); ++index)
    if (task.templates[index].once && nomad.state.started_at.is_set())
      steps.insert(fmt::format("templates:{} once", index));
  if (const auto token = machine.vault_tokens.find({alloc.alloc.id, task.name}); token != machine.vault_tokens.end())
    steps.insert("vault:" + token->second);
  if (fate == Fate::keeps_running) {
    add_identities(alloc, task, steps);
    add_service_variables(task, nomad, steps);
  }
  return {steps.begin(), steps.end()};
}

client::StoredTask stored_task_of(const Machine& machine, const NomadAlloc& alloc, const model::Task& task) {
  const NomadTask& nomad = alloc.tasks.at(task.name);
  const Fate fate = fate_of(machine, alloc, task);
  client::StoredTask out;
  out.state = nomad.state;
  if (fate == Fate::has_ended) return out;
  out.steps = steps_of(machine, alloc, task, fate);
  const auto note = [&](model::TaskEvent event) {
    event.time = machine.now.unix_ns;
    client::task_event::append(out.state, std::move(event));
  };
  if (fate == Fate::keeps_running) {
    out.run = client::StoredRun::running;
    out.handle = nomad.handle;
    note(client::task_event::of_source("Adopted", "Taken over from HashiCorp's Nomad"));
  } else if (fate == Fate::has_exited) {
    out.run = client::StoredRun::running;
  } else if (fate == Fate::restarts) {
    out.state.state = TaskRunState::pending;
    out.state.last_restart = machine.now;
    ++out.state.restarts;
    note(client::task_event::restarting({}, "Taken over from HashiCorp's Nomad"));
  } else if (is_container(task)) {
    out.run = client::StoredRun::starting;  // Nomad may have started it without storing that, so look for it by name
  }
  return out;
}

// The result that the plugins would have given, as far as the agent needs it.
std::string result_of(const model::AllocNetworkStatus& status, const std::string& path) {
  boost::json::array ips;
  for (const std::string& address : std::set{status.address, status.address_ipv6}) {
    const bool is_ipv6 = address.contains(':');
    if (!address.empty())
      ips.push_back(boost::json::object{
          {"version", is_ipv6 ? "6" : "4"}, {"interface", 0}, {"address", address + (is_ipv6 ? "/128" : "/32")}});
  }
  boost::json::array interfaces;
  interfaces.push_back(boost::json::object{{"name", status.interface_name}, {"sandbox", path}});
  return boost::json::serialize(
      boost::json::object{{"cniVersion", "0.4.0"}, {"interfaces", std::move(interfaces)}, {"ips", std::move(ips)}});
}

// Without the plugins' real result, a CHECK would call a working network broken.
std::string unchecked_bridge(const client::BridgeSettings& bridge) {
  boost::json::value config = boost::json::parse(client::bridge_network(bridge));
  config.get_object()["disableCheck"] = true;
  return boost::json::serialize(config);
}

std::string consul_tokens_of(const NomadClient& nomad) {
  boost::json::object tokens;
  for (const auto& [id, alloc] : nomad.allocs) {
    if (alloc.has_ended()) continue;
    boost::json::object own;
    // Nomad names a service's token by its identity, and a task's "IDENTITY/TASK".
    for (const auto& [name, secret] : alloc.consul_tokens) {
      const model::Task* const task =
          name.contains('/') ? alloc.group().find_task(name.substr(name.find('/') + 1)) : nullptr;
      if (!secret.empty()) own[task == nullptr ? name : client::login_key(id, *task).second] = secret;
    }
    if (!own.empty()) tokens[id] = std::move(own);
  }
  return boost::json::serialize(boost::json::object{{"Tokens", std::move(tokens)}});
}

// Nomad has run this allocation to its end and removed it since the snapshot. Without a record it would run again.
model::Allocation removed_alloc(const Machine& machine, const std::string& id, const ClusterView::Alloc& known) {
  model::Allocation out;
  out.id = id;
  out.name = known.name;
  out.node_id = machine.node_id;
  out.client_status = model::ClientStatus::complete;
  out.client_description = "Ended and garbage collected before the migration";
  for (const std::string& task : known.tasks) {
    out.task_states[task].state = TaskRunState::dead;
    out.task_states[task].finished_at = machine.now;
  }
  return out;
}

constexpr const char* lease_folder = "/var/run/cni";

// Makes the plugins release the moved lease when the allocation ends.
std::string with_our_lease_folder(const std::string& config) {
  boost::json::value tree = describe::parse_or_null(config);
  if (describe::LooseJson(tree, "plugins").items().empty()) return config;
  for (boost::json::value& plugin : tree.at("plugins").get_array())
    if (describe::LooseJson(plugin, "ipam").value().is_object())
      plugin.at("ipam").get_object()["dataDir"] = lease_folder;
  return boost::json::serialize(tree);
}

}  // namespace

bool is_container(const model::Task& task) {
  const drivers::Row* const row = drivers::find_row(task.driver);
  return row != nullptr && row->abilities.files == drivers::Files::image;
}

Fate fate_of(const Machine& machine, const NomadAlloc& alloc, const model::Task& task) {
  const NomadTask& nomad = alloc.tasks.at(task.name);
  if (nomad.state.state == TaskRunState::dead) return Fate::has_ended;
  if (nomad.state.state != TaskRunState::running) return Fate::not_started;
  if (is_container(task)) return Fate::keeps_running;
  const auto exit = machine.exits.find({alloc.alloc.id, task.name});
  return exit != machine.exits.end() && exit->second ? Fate::has_exited : Fate::restarts;
}

std::optional<client::StoredNetwork> network_of(const Machine& machine, const NomadAlloc& alloc) {
  const model::NetworkResource* const wanted = client::own_network(alloc.group());
  if (wanted == nullptr || alloc.has_ended()) return std::nullopt;
  boost::system::error_code error;
  const auto cached = machine.cni_cache.find(alloc.alloc.id);
  const boost::json::value cache = boost::json::parse(cached == machine.cni_cache.end() ? "" : cached->second, error);
  client::StoredNetwork out;
  for (const auto& [name, task] : alloc.tasks)
    if (!task.network_namespace.empty() && !machine.present.contains(out.path)) out.path = task.network_namespace;
  if (out.path.empty()) out.path = migration::string_of(cache, "netns");
  const auto& status = alloc.alloc.network_status;
  out.config = base::from_base64(migration::string_of(cache, "config")).value_or("");
  if (const auto& result = migration::member_of(cache, "result"); result.is_object() && !out.config.empty()) {
    out.result = boost::json::serialize(result);
  } else if (status && wanted->mode != "none") {
    out.config = wanted->mode == "bridge" ? unchecked_bridge(machine.client->bridge) : "";
    out.result = result_of(*status, out.path);
  }
  if (!moved_leases(machine, alloc).empty()) out.config = with_our_lease_folder(out.config);
  // With a transparent proxy, Nomad has replaced the plugins' name servers.
  if (status && status->dns && status->dns->servers.size() == 1)
    out.result = client::with_name_server(out.result, status->dns->servers.front());
  out.is_up = machine.present.contains(out.path) && !machine.has_rebooted && (status || wanted->mode == "none");
  return out;
}

client::StoredTasks stored_tasks_of(const Machine& machine, const NomadAlloc& alloc) {
  client::StoredTasks out;
  out.dir_made = machine.present.contains(machine.folders.alloc + '/' + alloc.alloc.id) &&
                 std::ranges::any_of(alloc.tasks, [](const auto& task) { return task.second.has_folder; });
  for (const model::Task& task : alloc.group().tasks) out.tasks[task.name] = stored_task_of(machine, alloc, task);
  out.network = network_of(machine, alloc);
  out.boot_id = machine.has_rebooted ? "before the adoption" : machine.boot_id;
  return out;
}

std::vector<WriteFile> record_files(const Machine& machine, const ClusterView& cluster) {
  const client::Store store = store_in(machine.folders);
  std::vector<WriteFile> out;
  for (const auto& [id, alloc] : machine.nomad.allocs)
    add_files(store.put(id, &alloc.alloc, stored_tasks_of(machine, alloc)), out);
  for (const auto& [id, known] : cluster.allocs) {
    if (!known.is_live || !known.has_started || machine.nomad.allocs.contains(id) || !client::is_file_safe(id))
      continue;
    const model::Allocation removed = removed_alloc(machine, id, known);
    add_files(store.put(id, &removed, {}), out);
  }
  client::StoredVolumes volumes{machine.nomad.host_volumes, {}};
  for (model::DynamicHostVolume& volume : volumes.host_volumes) volume.node_pool = machine.client->node_pool;
  add_files(store.put_volumes(volumes), out);
  add_files(store.put_metadata(machine.nomad.metadata), out);
  add_files(store.put_consul_tokens(consul_tokens_of(machine.nomad)), out);
  if (machine.folders.records() != machine.folders.state)
    add_files(store.put_ids(machine.node_id, machine.secret_id), out);
  return out;
}

std::vector<std::string> alloc_ids_in(const world::DirectoryRead& records) {
  std::set<std::string> ids;
  for (const world::FileContents& file : records.files)
    for (const std::string_view prefix : {"alloc-", "tasks-"})
      if (file.name.starts_with(prefix) && client::is_file_safe(file.name.substr(prefix.size())))
        ids.insert(file.name.substr(prefix.size()));
  return {ids.begin(), ids.end()};
}

std::vector<std::string> own_files(const Folders& folders, const std::vector<std::string>& alloc_ids) {
  const client::Store store = store_in(folders);
  const model::Allocation any;
  std::vector<WriteFile> files;
  for (const std::string& id : alloc_ids) add_files(store.put(id, &any, {}), files);
  for (const client::StoreChange& change :
       {store.put_identity(""), store.put_volumes({}), store.put_metadata({}), store.put_consul_tokens(""),
        store.put_service_attributes(""), store.put_dns_services(""), store.put_heartbeat_due({}),
        store.put_origins(""), store.put_cloud_attributes(""), store.put_devices("")})
    add_files(change, files);
  std::vector<std::string> out;
  out.reserve(files.size());
  for (WriteFile& file : files) out.push_back(std::move(file.path));
  return out;
}

std::vector<WriteFile> moved_leases(const Machine& machine, const NomadAlloc& alloc) {
  std::vector<WriteFile> out;
  for (const auto& [address, holder] : machine.old_leases)
    if (holder.starts_with(alloc.alloc.id) && !alloc.has_ended())
      out.push_back({fmt::format("{}/nomad/{}", lease_folder, address), holder});
  return out;
}

}  // namespace core::adoption
