#include "simulator/rules/tasks/driver_orders.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/log_lines.hpp"
#include "simulator/rules/checker.hpp"

namespace simulator::checkers {
namespace {

namespace json = boost::json;
namespace model = core::model;

/// A driver option, and where the request that creates a container has it. All three are JSON pointers.
struct PassedOption {
  const char* option;
  const char* docker;
  const char* podman = nullptr;
};
constexpr PassedOption passed_options[] = {
    {"/entrypoint", "/Entrypoint", "/entrypoint"},
    {"/work_dir", "/WorkingDir"},
    {"/working_dir", nullptr, "/work_dir"},
    {"/tty", "/Tty", "/terminal"},
    {"/interactive", "/OpenStdin"},
    {"/labels", "/Labels", "/labels"},
    {"/mac_address", "/MacAddress"},
    {"/init", "/HostConfig/Init", "/init"},
    {"/privileged", "/HostConfig/Privileged", "/privileged"},
    {"/readonly_rootfs", "/HostConfig/ReadonlyRootfs", "/read_only_filesystem"},
    {"/oom_score_adj", "/HostConfig/OomScoreAdj", "/oom_score_adj"},
    {"/pids_limit", "/HostConfig/PidsLimit", "/resource_limits/pids/limit"},
    {"/shm_size", "/HostConfig/ShmSize"},
    {"/sysctl", "/HostConfig/Sysctls"},
    {"/storage_opt", "/HostConfig/StorageOpt"},
    {"/group_add", "/HostConfig/GroupAdd"},
    {"/cgroupns", "/HostConfig/CgroupnsMode"},
    {"/ipc_mode", "/HostConfig/IpcMode"},
    {"/pid_mode", "/HostConfig/PidMode"},
    {"/uts_mode", "/HostConfig/UTSMode"},
    {"/userns_mode", "/HostConfig/UsernsMode"},
    {"/network_mode", "/HostConfig/NetworkMode"},
    {"/runtime", "/HostConfig/Runtime"},
    {"/logging/0/type", "/HostConfig/LogConfig/Type"},
    {"/logging/0/config", "/HostConfig/LogConfig/Config"},
    {"/devices/0/host_path", "/HostConfig/Devices/0/PathOnHost"},
    {"/devices/0/cgroup_permissions", "/HostConfig/Devices/0/CgroupPermissions"},
    {"/mount/0/target", "/HostConfig/Mounts/0/Target"},
    {"/mount/0/readonly", "/HostConfig/Mounts/0/ReadOnly"},
    {"/mount/0/bind_options/0/propagation", "/HostConfig/Mounts/0/BindOptions/Propagation"},
};

const json::value& value_at_pointer(const json::value& within, const char* pointer) {
  static const json::value none;
  boost::system::error_code missing;
  const json::value* const found = pointer == nullptr ? nullptr : within.find_pointer(pointer, missing);
  return found == nullptr ? none : *found;
}

// Values that are interpolated, or converted to another type, pass.
bool is_passed_on(const json::value& written, const json::value& got) {
  if (written.is_null() || (written.is_string() && written.get_string().find("${") != json::string::npos)) return true;
  if (got.is_null())
    return written == false || written == "false" || written == 0 || written == "0" || written == "" ||
           written == json::array{};
  if (written.is_array() && got.is_object())  // a block
    return std::ranges::all_of(written.get_array(), [&](const json::value& one) { return is_passed_on(one, got); });
  if (written.kind() != got.kind()) return true;
  if (written.is_array()) return std::ranges::equal(written.get_array(), got.get_array(), is_passed_on);
  if (!written.is_object()) return written == got || written == 0 || written == "";
  return std::ranges::all_of(written.get_object(), [&](const json::key_value_pair& entry) {
    const json::value* const other = got.get_object().if_contains(entry.key());
    return entry.key().find("${") != json::string_view::npos || (other && is_passed_on(entry.value(), *other));
  });
}

/// What the job and the allocation say about one task.
class OrderedTask {
 public:
  using Wrong = Rule::Wrong;

  OrderedTask(const model::Node& node, const model::Allocation& alloc, const model::Task& task, core::Duration max_kill)
      : node_(node),
        alloc_(alloc),
        task_(task),
        resources_(alloc.allocated_resources.tasks.at(task.name)),
        kill_timeout_(std::min<core::Duration>(task.kill_timeout.value_or(std::chrono::seconds(5)), max_kill)) {}

  Wrong judge(const core::world::StartTask& start) const {
    const bool limits_memory = task_.driver == "exec" || task_.driver == "java";
    Settings all{{"CPU", start.limits.cpu_mhz, resources_.cpu.cpu_shares},
                 {"memory_max", start.limits.memory_max_mb, limits_memory ? resources_.memory.memory_max_mb : 0},
                 {"kill_timeout", start.stop.timeout.count(), kill_timeout_.count()},
                 {"logs.disabled", start.logs_disabled, logs().disabled}};
    if (task_.kill_signal.empty() || task_.kill_signal.starts_with("SIG"))
      all.push_back({"kill_signal", json::value(start.stop.signal),
                     json::value(task_.kill_signal.empty() ? "SIGINT" : task_.kill_signal)});
    add_logs(start, all);
    for (const core::world::TaskMount& mount : start.mounts) add_mount(mount.target, mount.read_only, all);
    if (!is_passed_on(option("/work_dir"), json::value(start.work_dir))) return "has the wrong work_dir";
    if (!is_passed_on(option("/oom_score_adj"), start.limits.oom_score_adj)) return "has the wrong oom_score_adj";
    if (start.isolation && option("/pid_mode").is_string())
      all.push_back({"pid_mode", start.isolation->host_pid, option("/pid_mode") != "private"});
    if (start.isolation && option("/ipc_mode").is_string())
      all.push_back({"ipc_mode", start.isolation->host_ipc, option("/ipc_mode") != "private"});
    return difference_in(all);
  }

  Wrong judge(const core::world::CallEngine& create) const {
    const json::value body = json::parse(create.body);
    const bool is_docker = task_.driver == "docker";
    const auto got = [&](const char* docker, const char* podman) -> const json::value& {
      return value_at_pointer(body, is_docker ? docker : podman);
    };
    for (const auto& [name, docker, podman] : passed_options)
      if ((is_docker ? docker : podman) != nullptr && !is_passed_on(option(name), got(docker, podman)))
        return fmt::format("has the option {} as {}", name + 1, json::serialize(got(docker, podman)));
    const auto [memory, memory_max] = std::pair(resources_.memory.memory_mb, resources_.memory.memory_max_mb);
    Settings all;
    if (memory_max >= 0 && option("/memory_hard_limit").is_null())
      all.push_back({"memory limit", got("/HostConfig/Memory", "/resource_limits/memory/limit"),
                     std::max<std::int64_t>(memory, memory_max) * mebibyte});
    if (memory_max > 0 && option("/memory_reservation").is_null())
      all.push_back({"memory reservation", got("/HostConfig/MemoryReservation", "/resource_limits/memory/reservation"),
                     memory * mebibyte});
    constexpr std::int64_t unscaled_mhz = 200'000;  // the shares of larger machines may be scaled down
    if (!create.rootless && node_.node_resources.cpu.cpu_shares < unscaled_mhz)
      all.push_back({"CPU", got("/HostConfig/CpuShares", "/resource_limits/cpu/shares"),
                     std::max<std::int64_t>(resources_.cpu.cpu_shares, 2)});
    all.push_back({"kill_timeout", got("/StopTimeout", "/stop_timeout"),
                   std::chrono::ceil<std::chrono::seconds>(kill_timeout_).count()});
    if (const auto number = io_sim::signal_number(task_.kill_signal))
      all.push_back({"kill_signal", got("/StopSignal", "/stop_signal"),
                     is_docker ? json::value(task_.kill_signal) : json::value(*number)});
    if (const json::array* const mounts = got("/HostConfig/Mounts", nullptr).if_array())
      for (const json::value& mount : *mounts)
        add_mount(mount.at("Target").as_string(), mount.at("ReadOnly") == true, all);
    return unless_updated(difference_in(all));
  }

  /// For RecoverTask and CollectContainerLogs.
  template <class Effect>
  Wrong judge(const Effect& effect) const {
    Settings all;
    add_logs(effect, all);
    return unless_updated(difference_in(all));
  }

 private:
  static constexpr std::int64_t mebibyte = std::int64_t{1} << 20;
  struct Setting {
    const char* name;
    json::value got;
    json::value wanted;
  };
  using Settings = std::vector<Setting>;

  const json::value& option(const char* pointer) const { return value_at_pointer(task_.config, pointer); }
  model::LogConfig logs() const { return task_.log_config.value_or(model::LogConfig{}); }

  template <class Effect>
  void add_logs(const Effect& effect, Settings& all) const {
    all.push_back({"logs.max_files", effect.log_max_files, logs().max_files});
    all.push_back({"logs.max_file_size", effect.log_max_file_bytes, logs().max_file_size_mb * mebibyte});
  }

  void add_mount(std::string_view target, bool is_read_only, Settings& all) const {
    const auto& requests = alloc_.job->find_group(alloc_.task_group)->volumes;
    for (const model::VolumeMount& mount : task_.volume_mounts) {
      const auto request = requests.find(mount.volume);
      if (mount.destination == target && request != requests.end() && (mount.read_only || request->second.read_only))
        all.push_back({"a volume's read_only", is_read_only, true});
    }
  }

  static Wrong difference_in(const Settings& all) {
    for (const auto& [name, got, wanted] : all)
      if (judged(got != wanted))
        return fmt::format("has {} = {} instead of {}", name, json::serialize(got), json::serialize(wanted));
    return std::nullopt;
  }

  // A driver keeps the order that it got before the image was pulled.
  Wrong unless_updated(const Wrong& wrong) const {
    const bool is_updated = alloc_.alloc_modify_index != alloc_.create_index;
    return wrong && excused("the allocation was updated", is_updated) ? std::nullopt : wrong;
  }

  const model::Node& node_;
  const model::Allocation& alloc_;
  const model::Task& task_;
  const model::AllocatedTaskResources& resources_;
  core::Duration kill_timeout_;
};

class DriverOrders final : public Rule {
 public:
  explicit DriverOrders(const Cluster& cluster) : cluster_(cluster) {}

  std::optional<Violation> client_handled(const Handled& step) override {
    using namespace core::world;
    using core::base::get_if;
    std::optional<Violation> out;
    for (auto effect = step.effects.begin(); effect != step.effects.end() && !out; ++effect) {
      if (const auto* const start = get_if<StartTask>(&*effect)) out = judge(step, start->key, *start);
      if (const auto* const recover = get_if<RecoverTask>(&*effect)) out = judge(step, recover->key, *recover);
      if (const auto* const collect = get_if<CollectContainerLogs>(&*effect)) out = judge(step, collect->key, *collect);
      if (const auto* const call = get_if<CallEngine>(&*effect); call && call->target.contains("/containers/create"))
        out = judge(step, call->task, *call);
      if (const auto* const line = get_if<Logged>(&*effect); line && line->message == core::log_line::task_event)
        out = judge_event(step, *line);
    }
    return out;
  }

 private:
  template <class Effect>
  std::optional<Violation> judge(const Handled& step, const core::world::TaskKey& key, const Effect& effect) const {
    const core::client::Client* const client = cluster_.agent(step.node)->client();
    const model::Allocation* const alloc = client == nullptr ? nullptr : client->alloc(key.alloc_id);
    if (alloc == nullptr || !alloc->allocated_resources.tasks.contains(key.task)) return std::nullopt;
    const model::Task& task = *alloc->job->find_group(alloc->task_group)->find_task(key.task);
    const OrderedTask ordered(client->node(), *alloc, task, cluster_.plan(step.node).config->client.max_kill_timeout);
    const Wrong wrong = ordered.judge(effect);
    if (!wrong) return std::nullopt;
    return Violation{"DRIVERS", step.at, fmt::format("task {} of {} {}", key.task, alloc->name, *wrong), step.node};
  }

  std::optional<Violation> judge_event(const Handled& step, const core::world::Logged& line) const {
    const auto field = [&](std::string_view name) {
      const auto found = std::ranges::find(line.fields, name, &core::world::LogField::key);
      return found == line.fields.end() ? std::string() : found->value;
    };
    if (field("type") != "Terminated") return std::nullopt;
    const auto& tasks = cluster_.world().host(step.node).tasks();
    const auto task = tasks.find({field("alloc_id"), field("task")});
    if (task == tasks.end() || task->second.is_external || !judged(!task->second.ended)) return std::nullopt;
    if (excused("its engine may not answer", task->second.is_container() && step.has_faults)) return std::nullopt;
    return Violation{"DRIVERS", step.at,
                     fmt::format("task {} of allocation {} still runs, but is reported as ended: {}", field("task"),
                                 field("alloc_id"), field("msg")),
                     step.node};
  }

  const Cluster& cluster_;
};

}  // namespace

std::unique_ptr<Rule> make_driver_orders(const Cluster& cluster) { return std::make_unique<DriverOrders>(cluster); }

}  // namespace simulator::checkers
