#include "core/adoption/nomad_client.hpp"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "core/adoption/bolt.hpp"
#include "core/base/base64.hpp"
#include "core/base/utf8.hpp"
#include "core/client/store.hpp"
#include "core/describe/loose_json.hpp"
#include "core/drivers/driver.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/migration/go_struct.hpp"
#include "core/migration/msgpack_tree.hpp"

namespace core::adoption {
namespace {

using migration::member_of;
using migration::string_of;
using Tree = boost::json::value;

constexpr std::size_t memory_per_state_byte = 16;
constexpr std::size_t least_state_memory = std::size_t{1} << 20;
constexpr std::size_t max_shown_key = 64;
constexpr std::size_t max_task_name = 200;

std::int64_t pid_in(const Tree& tree) {
  constexpr std::int64_t highest_pid = 1 << 22;
  const Tree& pid = member_of(tree, "Pid");
  return pid.is_int64() && pid.get_int64() > 0 && pid.get_int64() <= highest_pid ? pid.get_int64() : 0;
}

bool is_true(const Tree& tree, std::string_view key) { return member_of(tree, key) == Tree(true); }

const boost::json::array& list_in(const Tree& tree, std::string_view key) {
  static const boost::json::array none;
  const boost::json::array* const list = member_of(tree, key).if_array();
  return list == nullptr ? none : *list;
}

bool is_task_name(std::string_view name) {
  return !name.empty() && name.size() <= max_task_name && name != "." && name != ".." && name != "alloc" &&
         !name.contains('/') && !name.contains('\0');
}

std::string shown_key(std::string_view key) { return base::valid_utf8(std::string(key.substr(0, max_shown_key))); }

// The first failure is kept, and later reads return nothing.
class ClientReader {
 public:
  explicit ClientReader(std::size_t file_bytes) : reading_{least_state_memory + memory_per_state_byte * file_bytes} {}

  std::expected<NomadClient, std::string> run(const Bucket& root) {
    NomadClient out;
    for (const auto& [id, bucket] : root.bucket("allocations").buckets) {
      place_ = "allocation " + shown_key(id);
      // Nomad can leave the bucket of a removed allocation behind, without the allocation itself.
      if (!bucket.value("alloc").empty()) out.allocs.emplace(id, read_alloc(id, bucket));
    }
    place_ = "node metadata";
    const Tree metadata = tree_of(root.bucket("nodemeta").value("meta"));
    if (metadata.is_object())
      for (const auto& [key, value] : metadata.get_object()) {
        if (value.is_string())
          out.metadata.values.emplace(key, value.get_string());
        else
          out.metadata.removed.emplace_back(key);
      }
    for (const auto& [id, bytes] : root.bucket("host_volumes_to_create").values) {
      place_ = "host volume " + shown_key(id);
      const Tree volume = tree_of(bytes);
      if (!reading_.spend(sizeof(model::DynamicHostVolume))) refuse(migration::too_much_memory);
      if (!error_.empty()) break;
      decode(member_of(volume, "CreateReq"), out.host_volumes.emplace_back());
      out.host_volumes.back().host_path = string_of(volume, "HostPath");
    }
    if (!error_.empty()) return std::unexpected(error_);
    return out;
  }

 private:
  void refuse(std::string_view why) {
    if (error_.empty()) error_ = base::valid_utf8(fmt::format("{}: {}", place_, why));
  }

  Tree tree_of(std::string_view bytes, bool may_be_invalid = false) {
    if (bytes.empty() || !error_.empty()) return nullptr;
    wire::serf::Reader in(bytes);
    Tree tree = migration::read_tree(in);
    if (in.ok()) return tree;
    if (!may_be_invalid) refuse(wire::serf::describe(*in.error()));
    return nullptr;
  }

  template <class T>
  void decode(const Tree& tree, T& into) {
    if (const auto read = migration::read_go(describe::type_of<T>(), tree, &into, reading_); !read)
      refuse(read.error());
    reading_.unknown.clear();
  }

  void read_allocation(const Bucket& bucket, model::Allocation& alloc) {
    Tree entry = tree_of(bucket.value("alloc"));
    if (!member_of(entry, "Alloc").is_object()) return refuse("the record has no allocation");
    Tree& tree = entry.get_object().at("Alloc");
    // The servers send these again, and their form differs from ours.
    for (const char* const key : {"AllocStates", "Metrics"}) tree.get_object().erase(key);
    decode(tree, alloc);
    if (alloc.job) alloc.job = std::make_shared<const model::Job>(jobspec::in_own_form(*alloc.job));
    std::optional<model::AllocDeploymentStatus> health;
    decode(member_of(tree_of(bucket.value("deploy_status")), "DeploymentStatus"), health);
    if (health && health->healthy) {
      if (!alloc.deployment_status) alloc.deployment_status.emplace();
      alloc.deployment_status->healthy = health->healthy;
      alloc.deployment_status->timestamp = health->timestamp;
    }
    if (const Tree status = tree_of(bucket.value("network_status")); member_of(status, "NetworkStatus").is_object())
      decode(member_of(status, "NetworkStatus"), alloc.network_status.emplace());
  }

  NomadAlloc read_alloc(std::string_view id, const Bucket& bucket) {
    NomadAlloc out;
    if (!reading_.spend(sizeof out)) refuse(migration::too_much_memory);
    read_allocation(bucket, out.alloc);
    if (out.alloc.id != id || !client::is_file_safe(id)) refuse("its ID is invalid");
    if (out.alloc.job == nullptr || out.alloc.job->find_group(out.alloc.task_group) == nullptr)
      refuse("it has no job or task group");
    if (!error_.empty()) return {};
    const Tree tokens = tree_of(bucket.value("alloc_consul_acl_token_identities"));
    for (const Tree& token : list_in(tokens, "Tokens"))
      out.consul_tokens[std::string(string_of(token, "TokenID"))] =
          string_of(describe::parse_or_null(base::from_base64(string_of(token, "ACLToken")).value_or("")), "SecretID");
    const Tree identities = tree_of(bucket.value("alloc_identities"));
    for (const Tree& identity : list_in(identities, "Identities")) {
      auto& of_task = out.identities_expire[std::string(string_of(identity, "WorkloadIdentifier"))];
      decode(member_of(identity, "Expiration"), of_task[std::string(string_of(identity, "IdentityName"))]);
    }
    for (const model::Task& task : out.group().tasks) {
      place_ = fmt::format("allocation {}, task {}", id, shown_key(task.name));
      if (!is_task_name(task.name) || out.tasks.contains(task.name)) refuse("its name is invalid");
      if (!error_.empty()) return {};
      out.tasks[task.name] = read_task(task, bucket.bucket("task-" + task.name));
    }
    return out;
  }

  NomadTask read_task(const model::Task& spec, const Bucket& bucket) {
    NomadTask out;
    decode(tree_of(bucket.value("task_state")), out.state);
    const Tree local = tree_of(bucket.value("local_state"));
    const Tree& hooks = member_of(local, "Hooks");
    out.has_artifacts = is_true(member_of(hooks, "artifacts"), "PrestartDone");
    out.has_folder = !member_of(hooks, "task_dir").is_null();
    out.logmon_pid =
        pid_in(describe::parse_or_null(string_of(member_of(member_of(hooks, "logmon"), "Data"), "reattach_config")));

    const Tree& network = member_of(local, "DriverNetwork");
    out.handle.address = string_of(network, "IP");
    out.handle.in_named_network = is_true(network, "AutoAdvertise");

    const Tree& config = member_of(member_of(local, "TaskHandle"), "Config");
    out.alloc_dir = string_of(config, "AllocDir");
    out.network_namespace = string_of(member_of(config, "NetworkIsolation"), "Path");
    decode(member_of(config, "Env"), out.env);

    // An external driver's state may have any form. It is of use only if it names an executor as the built-in ones do.
    const bool is_external = drivers::find_row(spec.driver) == nullptr;
    const Tree driver = tree_of(string_of(member_of(local, "TaskHandle"), "DriverState"), is_external);
    if (!is_external) out.handle.container = string_of(driver, "ContainerID");
    if (!out.handle.container.empty() && !client::is_file_safe(out.handle.container))
      refuse("its container ID is invalid");
    out.handle.pid = pid_in(driver);
    out.helper_pid = pid_in(member_of(driver, "ReattachConfig"));
    out.helper_socket = string_of(member_of(driver, "ReattachConfig"), "Addr");
    out.logs_to_pipe = spec.driver == "podman" && !is_true(driver, "LogStreamer");
    return out;
  }

  migration::GoReading reading_;
  std::string place_;
  std::string error_;
};

}  // namespace

bool NomadAlloc::has_ended() const {
  return std::ranges::all_of(tasks,
                             [](const auto& task) { return task.second.state.state == model::TaskRunState::dead; });
}

std::expected<NomadClient, std::string> read_nomad_client(std::string_view state_db) {
  const auto root = read_bolt(state_db);
  if (!root) return std::unexpected(root.error());
  const std::string_view version = root->bucket("meta").value("version");
  if (version != "2" && version != "3")
    return std::unexpected(
        fmt::format("its schema version is \"{}\", and Nomad 1.9 to 2.0 write 2 or 3", shown_key(version)));
  return ClientReader(state_db.size()).run(*root);
}

}  // namespace core::adoption
