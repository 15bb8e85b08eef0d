// Reports host and task resource usage in Nomad's format.
#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/nodes/usage.hpp"
#include "core/api/routes.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

/// Returns a counter's increase, or 0 if the counter was reset.
std::uint64_t grown(std::uint64_t before, std::uint64_t now) { return now > before ? now - before : 0; }
double percent(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : 100.0 * static_cast<double>(part) / static_cast<double>(whole);
}

json::object disk_json(const world::DiskUse& disk) {
  return {{"Available", disk.available},
          {"Device", disk.device},
          {"InodesUsedPercent", percent(grown(disk.inodes_free, disk.inodes), disk.inodes)},
          {"Mountpoint", disk.mountpoint},
          {"Size", disk.size},
          {"Used", disk.used},
          {"UsedPercent", percent(disk.used, disk.used + disk.available)}};
}

/// `ticks` is the host's total CPU capacity in MHz.
json::object host_json(const Readings<world::HostMeasured>& host, double ticks, WallTime at) {
  json::array cpus;
  double consumed = 0;
  for (const world::CpuTime& cpu : host.now.cpus) {
    const auto before = std::ranges::find(host.before.cpus, cpu.cpu, &world::CpuTime::cpu);
    if (before == host.before.cpus.end()) continue;
    const std::uint64_t total = grown(before->total, cpu.total);
    const double idle = percent(grown(before->idle, cpu.idle), total);
    const double used = total == 0 ? 0 : 100.0 - idle;
    const double its_ticks = used / 100.0 * ticks / static_cast<double>(host.now.cpus.size());
    consumed += its_ticks;
    cpus.push_back(json::object{{"CPU", cpu.cpu},
                                {"Idle", idle},
                                {"System", percent(grown(before->system, cpu.system), total)},
                                {"TotalPercent", used},
                                {"TotalTicks", its_ticks},
                                {"User", percent(grown(before->user, cpu.user), total)}});
  }
  json::array disks;
  for (const world::DiskUse& disk : host.now.disks) disks.push_back(disk_json(disk));
  const world::HostMeasured& now = host.now;
  return {{"AllocDirStats", disk_json(now.alloc_dir)},
          {"CPU", std::move(cpus)},
          {"CPUTicksConsumed", consumed},
          {"DeviceStats", nullptr},
          {"DiskStats", std::move(disks)},
          {"Memory", json::object{{"Available", now.memory_available},
                                  {"Free", now.memory_free},
                                  {"Total", now.memory_total},
                                  {"Used", grown(now.memory_available, now.memory_total)}}},
          {"Timestamp", at.unix_ns},
          {"Uptime", now.uptime_seconds}};
}

/// A task memory statistic, with its name in the "Measured" list and its metric name.
struct MemoryFigure {
  std::string_view name;
  std::string_view measured;
  std::string_view metric;
};
constexpr std::array memory_figures{MemoryFigure{"RSS", "RSS", "rss"},
                                    MemoryFigure{"Cache", "Cache", "cache"},
                                    MemoryFigure{"Swap", "Swap", "swap"},
                                    MemoryFigure{"MappedFile", "Mapped File", "mapped_file"},
                                    MemoryFigure{"Usage", "Usage", "usage"},
                                    MemoryFigure{"MaxUsage", "Max Usage", "max_usage"},
                                    MemoryFigure{"KernelUsage", "Kernel Usage", "kernel_usage"},
                                    MemoryFigure{"KernelMaxUsage", "Kernel Max Usage", "kernel_max_usage"}};

/// The resource usage of one task, or the sum over several.
struct Use {
  double user = 0;  // percent of one processor
  double system = 0;
  std::uint64_t throttled_periods = 0;
  std::uint64_t throttled_ns = 0;
  std::map<std::string, std::uint64_t> memory;
  json::array devices{};

  void add(const Use& other) {
    user += other.user;
    system += other.system;
    throttled_periods += other.throttled_periods;
    throttled_ns += other.throttled_ns;
    for (const auto& [name, bytes] : other.memory) memory[name] += bytes;
    for (const json::value& group : other.devices) devices.push_back(group);
  }
};

Use use_of(const Readings<world::TaskMeasured>& task) {
  const auto time = static_cast<std::uint64_t>(std::max<std::int64_t>(1, task.between.count()));
  return {.user = percent(grown(task.before.cpu_user_ns, task.now.cpu_user_ns), time),
          .system = percent(grown(task.before.cpu_system_ns, task.now.cpu_system_ns), time),
          .throttled_periods = task.now.throttled_periods,
          .throttled_ns = task.now.throttled_ns,
          .memory = task.now.memory};
}

/// `ticks_a_cpu` is the speed of one CPU in MHz.
json::object usage_json(const Use& usage, double ticks_a_cpu, bool measured) {
  json::object memory;
  json::array of_memory;
  for (const MemoryFigure& figure : memory_figures) {
    const auto found = usage.memory.find(std::string(figure.name));
    memory[figure.name] = found == usage.memory.end() ? 0 : found->second;
    if (found != usage.memory.end()) of_memory.emplace_back(figure.measured);
  }
  json::array of_cpu{"System Mode", "User Mode", "Percent", "Throttled Periods", "Throttled Time"};
  const double all = usage.user + usage.system;
  memory["Measured"] = measured ? json::value(std::move(of_memory)) : json::value();
  return {{"CpuStats", json::object{{"Measured", measured ? json::value(std::move(of_cpu)) : json::value()},
                                    {"Percent", all},
                                    {"SystemMode", usage.system},
                                    {"ThrottledPeriods", usage.throttled_periods},
                                    {"ThrottledTime", usage.throttled_ns},
                                    {"TotalTicks", all / 100.0 * ticks_a_cpu},
                                    {"UserMode", usage.user}}},
          {"DeviceStats", usage.devices},
          {"MemoryStats", std::move(memory)}};
}

json::object device_stats_json(const model::DeviceGroupStats& group, json::object instances) {
  return {
      {"InstanceStats", std::move(instances)}, {"Name", group.name}, {"Type", group.type}, {"Vendor", group.vendor}};
}

json::value devices_of_host(const Usage& usage) {
  json::array out;
  for (const model::DeviceGroupStats& group : usage.devices) out.push_back(device_stats_json(group, group.instances));
  return out.empty() ? json::value() : json::value(std::move(out));
}

json::array devices_of_task(const Usage& usage, const TaskUsage& task) {
  json::array out;
  if (usage.devices.empty()) return out;
  const auto given = task.alloc->allocated_resources.tasks.find(task.task);
  if (given == task.alloc->allocated_resources.tasks.end()) return out;
  for (const model::DeviceGroupStats& group : usage.devices) {
    json::object own;
    for (const model::AllocatedDevice& held : given->second.devices) {
      if (held.vendor != group.vendor || held.type != group.type) continue;
      for (const std::string& id : held.device_ids)
        if (const json::value* const stats = group.instances.if_contains(id)) own[id] = *stats;
    }
    if (!own.empty()) out.push_back(device_stats_json(group, std::move(own)));
  }
  return out;
}

/// A node's total CPU capacity in MHz, and its CPU count.
struct Processors {
  double ticks = 0;
  double count = 1;
};
Processors processors_of(const model::Node* node) {
  if (node == nullptr) return {};
  const model::NodeCpu& cpu = node->node_resources.cpu;
  return {static_cast<double>(cpu.cpu_shares), static_cast<double>(std::max<std::uint16_t>(1, cpu.total_cpu_cores))};
}

/// Builds a counter of CPU time in Nomad's unit, MHz times seconds. Only the metric's sum is set, not its sample count
/// (see core/telemetry/deltas.hpp).
Metric ticks_counter(const std::string& family, double seconds, const Processors& cpus, Metric::Labels labels) {
  return {Metric::Kind::counter,
          family + "cpu.total_ticks_count",
          std::move(labels),
          {.sum = seconds * cpus.ticks / cpus.count}};
}

}  // namespace

Outcome client_stats(Call& call) {
  if (auto there = other_node(call, call.query.get("node_id"))) return std::move(*there);
  const bool pretty = call.query.pretty();
  return Measure{
      .host = true,
      .answer = [pretty, ticks = processors_of(call.view.node()).ticks, at = call.now.wall](const Usage& usage) {
        if (!usage.host->now.error.empty()) return failure(500, usage.host->now.error);
        json::object host = host_json(*usage.host, ticks, at);
        host["DeviceStats"] = devices_of_host(usage);
        return json_answer(std::move(host), pretty);
      }};
}

Outcome client_alloc_stats(Call& call) {
  if (auto there = other_client(call)) return std::move(*there);
  const Processors cpus = processors_of(call.view.node());
  const bool pretty = call.query.pretty();
  const auto make = [pretty, ticks_a_cpu = cpus.ticks / cpus.count, at = call.now.wall](const Usage& usage) {
    Use all;
    json::object tasks;
    for (const TaskUsage& task : usage.tasks) {
      Use use = use_of(task.readings);
      use.devices = devices_of_task(usage, task);
      all.add(use);
      tasks[task.task] = json::object{
          {"Pids", nullptr}, {"ResourceUsage", usage_json(use, ticks_a_cpu, true)}, {"Timestamp", at.unix_ns}};
    }
    return json_answer(json::object{{"ResourceUsage", usage_json(all, ticks_a_cpu, !usage.tasks.empty())},
                                    {"Tasks", std::move(tasks)},
                                    {"Timestamp", at.unix_ns}},
                       pretty);
  };
  return Measure{.alloc_id = call.id, .task = call.query.get("task"), .answer = make};
}

void add_host_metrics(const Readings<world::HostMeasured>& readings, const model::Node& node,
                      const Metric::Labels& of_node, std::vector<Metric>& out) {
  if (!readings.now.error.empty()) return;
  const auto with = [&](const char* label, std::string_view value) {
    Metric::Labels labels = of_node;
    labels[label] = value;
    return labels;
  };
  using Figures = std::initializer_list<std::pair<const char*, const char*>>;  // metric name and JSON key
  const auto add = [&](const std::string& family, const json::value& of, const Metric::Labels& labels,
                       Figures figures) {
    for (const auto& [name, key] : figures)
      out.push_back(Metric::gauge_of(family + name, of.at(key).to_number<double>(), labels));
  };
  const Processors cpus = processors_of(&node);
  const json::value host = host_json(readings, cpus.ticks, {});
  add("client.", host, of_node, {{"uptime", "Uptime"}});
  add("client.host.memory.", host.at("Memory"), of_node,
      {{"available", "Available"}, {"free", "Free"}, {"total", "Total"}, {"used", "Used"}});
  for (const json::value& cpu : host.at("CPU").as_array())
    add("client.host.cpu.", cpu, with("cpu", cpu.at("CPU").as_string()),
        {{"idle", "Idle"},
         {"system", "System"},
         {"user", "User"},
         {"total", "TotalPercent"},
         {"total_percent", "TotalPercent"},
         {"total_ticks", "TotalTicks"}});
  for (const json::value& disk : host.at("DiskStats").as_array())
    add("client.host.disk.", disk, with("disk", disk.at("Device").as_string()),
        {{"available", "Available"},
         {"inodes_percent", "InodesUsedPercent"},
         {"size", "Size"},
         {"used", "Used"},
         {"used_percent", "UsedPercent"}});
  constexpr double clock_ticks_a_second = 100;  // the kernel's USER_HZ
  for (const world::CpuTime& cpu : readings.now.cpus)
    out.push_back(ticks_counter("client.host.", static_cast<double>(grown(cpu.idle, cpu.total)) / clock_ticks_a_second,
                                cpus, with("cpu", cpu.cpu)));
}

void add_task_metrics(const TaskUsage& task, const model::Node& node, const Metric::Labels& labels,
                      std::vector<Metric>& out) {
  const auto add = [&](const std::string& name, auto value) {
    out.push_back(Metric::gauge_of("client.allocs." + name, static_cast<double>(value), labels));
  };
  const Processors cpus = processors_of(&node);
  const Use use = use_of(task.readings);
  const double all = use.user + use.system;
  add("cpu.system", use.system);
  add("cpu.user", use.user);
  add("cpu.total_percent", all);
  add("cpu.total_ticks", all / 100 * cpus.ticks / cpus.count);
  add("cpu.throttled_periods", use.throttled_periods);
  add("cpu.throttled_time", use.throttled_ns);
  const std::uint64_t used_ns = task.readings.now.cpu_user_ns + task.readings.now.cpu_system_ns;
  out.push_back(ticks_counter("client.allocs.", static_cast<double>(used_ns) / 1e9, cpus, labels));
  for (const MemoryFigure& figure : memory_figures)
    if (const auto bytes = use.memory.find(std::string(figure.name)); bytes != use.memory.end())
      add("memory." + std::string(figure.metric), bytes->second);
  const auto given = task.alloc->allocated_resources.tasks.find(task.task);
  if (given == task.alloc->allocated_resources.tasks.end()) return;
  add("cpu.allocated", given->second.cpu.cpu_shares);
  add("memory.allocated", given->second.memory.memory_mb << 20);
  if (given->second.memory.memory_max_mb > 0) add("memory.max_allocated", given->second.memory.memory_max_mb << 20);
}

}  // namespace core::api
