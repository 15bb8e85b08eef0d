#include "io-sim/host/networks.hpp"

#include <utility>

#include <boost/json/parse.hpp>

namespace io_sim {

namespace world = core::world;

namespace {

std::map<std::int64_t, std::int64_t> mapped_ports(const std::string& input) {
  std::map<std::int64_t, std::int64_t> out;
  if (!input.contains("runtimeConfig")) return out;
  const boost::json::value config = boost::json::parse(input);
  for (const boost::json::value& one : config.at("runtimeConfig").at("portMappings").as_array())
    out[one.at("hostPort").as_int64()] = one.at("containerPort").as_int64();
  return out;
}

}  // namespace

void Networks::forget_empty() {
  std::erase_if(networks_, [](const auto& each) { return !each.second.has_namespace && each.second.made.empty(); });
}

void Networks::on(const world::MakeNetworkNamespace& make) {
  const auto serve = [this, make] {
    const bool was_there = std::exchange(networks_[make.alloc_id].has_namespace, true);
    return world::NetworkNamespaceMade{make.token, "/run/netns/" + make.alloc_id, was_there, ""};
  };
  link_.call({.service = Service("namespaces"),
              .token = make.token,
              .takes = link_.file_time(),
              .serve = serve,
              .fail = [token = make.token](const CallFailure&) {
                return world::NetworkNamespaceMade{token, "", false, "unshare: Cannot allocate memory"};
              }});
}

void Networks::on(const world::RemoveNetworkNamespace& remove) {
  const auto serve = [this, remove] {
    networks_[remove.alloc_id].has_namespace = false;
    forget_empty();
    return world::NetworkNamespaceRemoved{remove.token, ""};
  };
  link_.call({.service = Service("namespaces"),
              .token = remove.token,
              .takes = link_.file_time(),
              .serve = serve,
              .fail = [token = remove.token](const CallFailure&) {
                return world::NetworkNamespaceRemoved{token, "umount: Device or resource busy"};
              }});
}

// Runs a plugin's ADD and returns its output.
std::string Networks::add(const std::string& alloc_id, const std::string& plugin) {
  AllocNetwork& network = networks_[alloc_id];
  network.made.insert(plugin);
  if (network.address.empty()) {
    const std::uint32_t number = addresses_given_++;
    network.address = "172.26." + std::to_string(64 + number / 250 % 16) + '.' + std::to_string(2 + number % 250);
  }
  return R"({"interfaces": [{"name": "eth0", "sandbox": "own"}], "ips": [{"interface": 0, "address": ")" +
         network.address + R"(/20"}]})";
}

// ADD takes effect immediately, even if the plugin then fails. DEL takes effect when the plugin finishes.
void Networks::run_plugin(const world::RunProgram& program) {
  const std::string plugin = program.argv[0].substr(program.argv[0].rfind('/') + 1);
  const std::string alloc_id = program.env.at("CNI_CONTAINERID");
  const bool adds = program.env.at("CNI_COMMAND") == "ADD";
  const bool checks = program.env.at("CNI_COMMAND") == "CHECK";
  const bool fails = link_.chance().chance(machinery_.plugins_fail);
  const auto fail = [token = program.token](const CallFailure& failure) {
    if (failure.kind == CallFailure::Kind::timed_out)
      return world::ProgramRan{.token = token, .error = failure.text(), .code = failure.code()};
    return world::ProgramRan{.token = token, .exit_code = 1, .output = R"({"code": 11, "msg": "simulated failure"})"};
  };
  const auto serve = [this, token = program.token, plugin, alloc_id, adds, checks, fails, fail,
                      ports = mapped_ports(program.input)] {
    std::string output = adds ? add(alloc_id, plugin) : "";
    if (adds && !ports.empty()) networks_[alloc_id].published = ports;
    if (fails) return fail({});
    const auto found = networks_.find(alloc_id);
    if (checks && (found == networks_.end() || !found->second.made.contains(plugin)))
      return world::ProgramRan{
          .token = token, .exit_code = 1, .output = R"({"code": 999, "msg": "the network does not exist"})"};
    if (!adds && !checks) {
      networks_[alloc_id].made.erase(plugin);
      forget_empty();
    }
    return world::ProgramRan{.token = token, .output = std::move(output)};
  };
  link_.call({.service = Service("cni"),
              .token = program.token,
              .takes = link_.program_time(),
              .timeout = program.timeout,
              .done_at_its_end = !adds,
              .serve = serve,
              .fail = fail});
}

}  // namespace io_sim
