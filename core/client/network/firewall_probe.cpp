#include "core/client/network/firewall_probe.hpp"

#include <algorithm>

#include "core/client/dns/task_resolver.hpp"
#include "core/client/dns/zone.hpp"
#include "core/client/network/names.hpp"
#include "core/client/network/nft.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/machine_warnings.hpp"

namespace core::client {
namespace {

constexpr Duration firewall_settle_time = 3s;  // after a change of the tasks
constexpr Duration firewall_interval = 1min;
constexpr Duration blocked_firewall_interval = 10s;
constexpr int failures_of_firewall = 2;  // one may be due to a busy machine
constexpr int exit_code_of_firewall = 124;

// ufw drops a packet, and firewalld answers with an ICMP error. A refusal comes from the port, so it has been reached.
constexpr const char* firewall_script = R"(said=$(timeout 3 bash -c ': <"/dev/tcp/$0/$1"' "$0" "$1" 2>&1)
case $?:$said in 124:* | *"No route to host"*) exit 124 ;; esac)";

}  // namespace

std::map<FirewallProbe::Path, std::string> FirewallProbe::paths_in_use() const {
  namespace warning = model::machine_warning;
  bool has_process = false;    // a service of a process in the host's network
  bool has_container = false;  // Docker's proxy serves its port to the containers on Docker's own bridge
  for (const auto& [id, runner] : allocations_.active()) {
    if (runner->ended()) continue;
    const model::TaskGroup& group = runner->tasks().place_of_group().group;
    if (own_network(group) != nullptr || !has_any_service(group)) continue;
    for (const auto& [name, task] : runner->tasks().all())
      if (task.abilities().files != drivers::Files::image ||
          describe::LooseJson(task.spec().config, "network_mode").text() == "host")
        has_process = true;
      else
        has_container = true;
  }
  std::map<Path, std::string> out;
  for (const auto& [mark, owner] : askers_.owners()) {
    const auto& [network, bridge] = std::tie(owner.caller.network, owner.caller.bridge);
    if (network.empty() || bridge.empty() || bridge == owner.alloc_id) continue;
    if (bridge != config_.bridge.name && listeners_.address().port == standard_dns_port)
      out[{warning::firewall_dns, bridge}] = network;
    if (has_process || (has_container && bridge == docker_bridge)) out[{warning::firewall_ports, bridge}] = network;
  }
  return out;
}

void FirewallProbe::probe(Turn& turn, const Path& path, const std::string& network) {
  Address to = listeners_.address();
  if (path.first == model::machine_warning::firewall_ports) {
    const auto own = node_.get().attributes.find("unique.network.ip-address");
    // A port that a job could have, but hardly ever has.
    to = dns_address(own != node_.get().attributes.end() ? own->second : "",
                     static_cast<std::uint16_t>(config_.max_dynamic_port));
  }
  if (!to.is_set() || to.is_loopback()) return;
  world::RunProgram program{.argv = {"env", "nsenter", "--net=" + network, "sh", "-c", firewall_script, to.ip_text(),
                                     std::to_string(to.port)},
                            .env = {{"PATH", network_tools_path}},
                            .timeout = 10s,
                            .output_limit = 1024};
  send<world::ProgramRan>(turn, calls_, std::move(program), "a test of the host's firewall",
                          [this, path](Turn& next, const world::ProgramRan& ran) {
                            if (!ran.error.empty()) return;
                            if (ran.exit_code == 0) failures_.erase(path);
                            if (ran.exit_code == exit_code_of_firewall) {
                              const bool is_sure = ++failures_[path] >= failures_of_firewall;
                              probe_at_ =
                                  std::min(probe_at_, next.now.instant + (is_sure ? blocked_firewall_interval : 1s));
                            }
                            report(next);
                          });
}

// The remedy for DNS also opens the ports, so one problem is enough.
void FirewallProbe::report(Turn& turn) {
  std::string told;
  for (const char* const key : {model::machine_warning::firewall_dns, model::machine_warning::firewall_ports}) {
    const auto blocked = std::ranges::find_if(failures_, [&](const auto& one) {
      return one.first.first == key && one.first.second != told && one.second >= failures_of_firewall;
    });
    told = blocked != failures_.end() ? blocked->first.second : "";
    node_.set_warning(turn, key, told);
  }
}

void FirewallProbe::wake(Turn& turn) {
  if (std::exchange(followed_version_, askers_.owners_version()) != askers_.owners_version())
    probe_at_ = std::min(probe_at_, turn.now.instant + firewall_settle_time);
  if (probe_at_ > turn.now.instant) return;
  probe_at_ = turn.now.instant + firewall_settle_time;
  if (calls_.has_open()) return;
  const std::map<Path, std::string> paths = paths_in_use();
  // Containers that fail for the firewall are gone most of the time, so the finding stays while the node has work.
  if (allocations_.active().empty()) failures_.clear();
  report(turn);
  probe_at_ = paths.empty() ? Instant::never() : turn.now.instant + firewall_interval;
  for (const auto& [path, network] : paths) probe(turn, path, network);
}

}  // namespace core::client
