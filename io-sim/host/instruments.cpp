#include "io-sim/host/instruments.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

world::HostFingerprinted Instruments::fingerprint(const world::FingerprintHost& wanted) const {
  const World& all = link_.world();
  world::HostFingerprinted host =
      fingerprint_of(machinery_, all.name(link_.node()), all.address(link_.node(), 0).ip_text(), wanted);
  if (is_network_up_) return host;
  for (world::NetworkInterface& interface : host.interfaces) interface.addresses.clear();
  host.default_interface.clear();
  host.attributes.erase("unique.network.ip-address");
  return host;
}

void Instruments::set_network_up(bool is_up) {
  is_network_up_ = is_up;
  const world::HostFingerprinted host = fingerprint({});
  link_.tell(world::NetworkChanged{host.interfaces, host.default_interface});
}

void Instruments::on(const world::FingerprintHost& wanted) const {
  world::HostFingerprinted host = fingerprint(wanted);
  host.boot_id = tasks_.boot_id();
  for (const auto& [alloc_id, network] : networks_.all())
    if (network.has_namespace) host.network_namespaces.push_back(alloc_id);
  link_.tell(std::move(host), link_.program_time());
}

void Instruments::on(const world::MeasureHost& measure) const {
  constexpr std::uint64_t ns_a_tick = 10'000'000;
  constexpr std::uint64_t ticks_a_second = 100;
  std::uint64_t used_mb = 0;
  std::uint64_t busy_ns = 0;
  for (const auto& [key, task] : tasks_.all()) {
    if (task.ended) continue;
    used_mb += task.life.memory_mb;
    busy_ns += task.life.cpu_ns(link_.now() - task.runs_since);
  }
  const std::uint64_t ticks = static_cast<std::uint64_t>(link_.now().ns) / ns_a_tick;
  world::HostMeasured out{.token = measure.token, .uptime_seconds = ticks / ticks_a_second};
  for (std::uint32_t core = 0; core < machinery_.cpu_cores; ++core) {
    const std::uint64_t busy = std::min(ticks, busy_ns / ns_a_tick / machinery_.cpu_cores);
    out.cpus.push_back({"cpu" + std::to_string(core), busy, 0, ticks - busy, ticks});
  }
  out.memory_total = machinery_.memory_mb << 20;
  out.memory_available = out.memory_free = (machinery_.memory_mb - std::min(used_mb, machinery_.memory_mb)) << 20;
  const std::uint64_t size = machinery_.disk_mb << 20;
  const std::uint64_t used = link_.is_disk_full() ? size : 0;
  out.alloc_dir = {.device = "/dev/sda1", .mountpoint = "/", .size = size, .used = used, .available = size - used};
  out.disks = {out.alloc_dir};
  link_.tell(std::move(out));
}

void Instruments::on(const world::InspectProcess& inspect) const {
  world::ProcessInspected out{.token = inspect.token};
  if (inspect.what == world::Inspection::command_line)
    out.bytes = std::string("nomad") + '\0' + "agent";
  else if (inspect.what != world::Inspection::usage)
    out.error = "this inspection is not supported for a simulated agent";
  link_.tell(std::move(out));
}

}  // namespace io_sim
