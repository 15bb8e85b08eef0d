#include "io-sim/engine/libpod.hpp"

#include <string>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

namespace io_sim::engine {
namespace {

namespace json = boost::json;

std::string network_mode_of(const json::object& spec) {
  const json::object& space = spec.at("netns").as_object();
  std::string mode = text_of(space, "nsmode");
  if (mode == "container") return "container:" + text_of(space, "value");
  if (mode == "path") return "ns:" + text_of(space, "value");
  return mode == "bridge" ? std::string(spec.at("Networks").as_object().begin()->key()) : mode;
}

json::object host_config_of(const json::object& spec) {
  json::object bindings;
  for (const json::value& port : spec.at("portmappings").as_array()) {
    json::value& outside =
        bindings[json::serialize(port.at("container_port")) + '/' + text_of(port.as_object(), "protocol")];
    (outside.is_array() ? outside.get_array() : outside.emplace_array())
        .push_back(json::object{{"HostPort", json::serialize(port.at("host_port"))}});
  }
  json::array mounts;
  for (const json::value& mount : spec.at("mounts").as_array())
    if (mount.at("type") == "bind")
      mounts.push_back(json::object{{"Source", mount.at("source")}, {"Target", mount.at("destination")}});
  json::object out{
      {"NetworkMode", network_mode_of(spec)}, {"PortBindings", std::move(bindings)}, {"Mounts", std::move(mounts)}};
  if (spec.contains("dns_server")) out["Dns"] = spec.at("dns_server");
  if (const auto* const devices = spec.if_contains("devices"))
    for (json::array& own = out["Devices"].emplace_array(); const json::value& device : devices->as_array()) {
      const std::string path = text_of(device.as_object(), "path");  // "HOST:CONTAINER:PERMISSIONS"
      own.push_back(json::object{{"PathOnHost", path.substr(0, path.find(':'))}});
    }
  out["CpusetCpus"] = spec.at("resource_limits").at("cpu").at("cpus");
  if (const auto* const limit = spec.at("resource_limits").at("memory").as_object().if_contains("limit"))
    out["Memory"] = *limit;
  return out;
}

}  // namespace

bool is_libpod(const Request& request) { return request.call.target.starts_with("/v4.0.0/libpod/"); }

bool is_for_podman(const Request& request) { return request.call.endpoint.contains("podman"); }

std::optional<Reply> about_podman(const Request& request) {
  if (!is_for_podman(request) || request.path != "/info" || !is_libpod(request)) return std::nullopt;
  const json::object host{{"cgroupVersion", "v2"},
                          {"cgroupManager", "systemd"},
                          {"security", json::object{{"rootless", request.call.endpoint.contains("/run/user/")}}}};
  return Reply{200, json::serialize(json::object{{"host", host}})};
}

json::object configuration_of(const json::object& spec) {
  json::array env;
  for (const auto& [name, value] : spec.at("env").as_object())
    env.emplace_back(std::string(name) + '=' + std::string(value.as_string()));
  return {{"Image", spec.at("image")},         {"Cmd", spec.at("command")},   {"User", spec.at("user")},
          {"Hostname", spec.at("hostname")},   {"Labels", spec.at("labels")}, {"Env", std::move(env)},
          {"HostConfig", host_config_of(spec)}};
}

}  // namespace io_sim::engine
