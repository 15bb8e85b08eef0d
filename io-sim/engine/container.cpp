#include "io-sim/engine/container.hpp"

#include <utility>

#include "io-sim/engine/http.hpp"

namespace io_sim::engine {
namespace {

namespace json = boost::json;

constexpr std::int64_t ns_a_second = 1'000'000'000;
constexpr std::size_t uuid_length = 36;

// Parses a container name of the form "<task>-<allocation ID>".
core::world::TaskKey task_of(const std::string& name) {
  if (name.size() <= uuid_length) return {"", name};
  const auto dash = name.size() - uuid_length - 1;
  return {name.substr(dash + 1), name.substr(0, dash)};
}

Launch launch_of(const std::string& name, const json::object& configuration) {
  Launch launch;
  launch.key = task_of(name);
  const std::string driver = text_of(configuration.at("Labels").as_object(), "com.hashicorp.nomad.driver");
  launch.driver = driver.empty() ? "docker" : driver;
  launch.hostname = text_of(configuration, "Hostname");
  launch.image = text_of(configuration, "Image");
  launch.args = texts_of(configuration, "Cmd");
  if (!launch.args.empty()) {
    launch.command = launch.args.front();
    launch.args.erase(launch.args.begin());
  }
  for (const std::string& setting : texts_of(configuration, "Env"))
    launch.env[setting.substr(0, setting.find('='))] = setting.substr(setting.find('=') + 1);
  if (const auto task = launch.env.find("NOMAD_TASK_NAME"); task != launch.env.end()) launch.key.task = task->second;
  launch.user = text_of(configuration, "User");
  const json::object& host = configuration.at("HostConfig").as_object();
  launch.network_mode = text_of(host, "NetworkMode");
  if (launch.network_mode.starts_with("ns:")) launch.network_namespace = launch.network_mode.substr(3);
  if (const auto* const bindings = host.if_contains("PortBindings"))
    for (const auto& [inside, outside] : bindings->as_object())
      for (const json::value& one : outside.as_array())
        launch.published[std::stoll(text_of(one.as_object(), "HostPort"))] = std::stoll(std::string(inside));
  if (const auto* const memory = host.if_contains("Memory"))
    launch.limits.memory_mb = memory->to_number<std::int64_t>() / (std::int64_t{1024} * 1024);
  launch.limits.shared_cores = text_of(host, "CpusetCpus");
  if (const auto* const mounts = host.if_contains("Mounts"))
    for (const json::value& mount : mounts->as_array())
      launch.mounts.push_back({text_of(mount.as_object(), "Source"), text_of(mount.as_object(), "Target")});
  if (const auto* const devices = host.if_contains("Devices"))
    for (const json::value& device : devices->as_array())
      launch.devices.push_back(
          {text_of(device.as_object(), "PathOnHost"), text_of(device.as_object(), "PathInContainer")});
  return launch;
}

const char* status_of(const Container& container) {
  if (container.state == Container::State::created) return "created";
  return container.runs() ? "running" : "exited";
}

}  // namespace

Container::Container(std::string its_name, json::object asked_for, TrueTime now)
    : name(std::move(its_name)),
      configuration(std::move(asked_for)),
      launch(launch_of(name, configuration)),
      created((world_began_unix_ns + now.ns) / ns_a_second) {
  constexpr std::string_view shared = "container:";
  const std::string mode = text_of(configuration.at("HostConfig").as_object(), "NetworkMode");
  if (mode.starts_with(shared)) network_of = mode.substr(shared.size());
  stop_signal = signal_number(text_of(configuration, "StopSignal")).value_or(sigterm);
}

void Container::set_cores(const std::string& cores) {
  configuration.at("HostConfig").as_object()["CpusetCpus"] = launch.limits.shared_cores = cores;
}

json::object Container::listed(const std::string& id) const {
  return {{"Id", id},
          {"Names", json::array{json::value("/" + name)}},
          {"Created", created},
          {"State", status_of(*this)},
          {"Labels", configuration.at("Labels")}};
}

std::string Container::network() const {
  const std::string mode = text_of(configuration.at("HostConfig").as_object(), "NetworkMode");
  if (mode.contains(':') || mode == "host" || mode == "none" || mode == "slirp4netns") return "";
  return mode.empty() || mode == "default" ? "bridge" : mode;
}

std::string Container::address() const {
  if (!runs() || network().empty()) return "";
  return (network() == "bridge" ? "172.17." : "172.18.") + std::to_string(pid / 250 % 250) + '.' +
         std::to_string(2 + pid % 250);
}

json::object Container::inspected(const std::string& id) const {
  json::object networks;
  if (!network().empty()) networks[network()] = json::object{{"IPAddress", address()}};
  return {{"Id", id},
          {"Name", "/" + name},
          {"Image", launch.image},
          {"HostConfig", configuration.at("HostConfig")},
          {"NetworkSettings",
           json::object{{"Networks", networks}, {"SandboxKey", runs() ? "/run/docker/netns/" + id : ""}}},
          {"State",
           {{"Status", status_of(*this)},
            {"Running", runs()},
            {"Pid", runs() ? pid : 0},
            {"OOMKilled", oom_killed},
            {"ExitCode", exit_code}}},
          {"Config", {{"Labels", configuration.at("Labels")}, {"Tty", false}}}};
}

json::object Container::statistics(TrueTime now) const {
  const std::uint64_t bytes = life.memory_mb << 20U;
  const json::object cpu{{"usage_in_usermode", life.cpu_ns(now - started_at)}, {"usage_in_kernelmode", 0}};
  const json::object memory{{"anon", bytes}, {"file", 0}};
  return {{"cpu_stats", json::object{{"cpu_usage", cpu}}},
          {"memory_stats", json::object{{"usage", bytes}, {"stats", memory}}}};
}

}  // namespace io_sim::engine
