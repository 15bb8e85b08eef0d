#include "io-sim/host/machinery.hpp"

#include <algorithm>
#include <sstream>

#include "io-sim/host/task_life.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

core::base::TextMap attributes_of(const Machinery& machinery, const std::string& name, const std::string& address) {
  const std::string disk_bytes = std::to_string(machinery.disk_mb << 20);
  core::base::TextMap out{{"cpu.arch", "amd64"},
                          {"cpu.frequency", std::to_string(machinery.cpu_mhz / std::max(machinery.cpu_cores, 1U))},
                          {"cpu.modelname", "Simulated CPU"},
                          {"cpu.numcores", std::to_string(machinery.cpu_cores)},
                          {"cpu.totalcompute", std::to_string(machinery.cpu_mhz)},
                          {"kernel.arch", "x86_64"},
                          {"kernel.landlock", "v2"},
                          {"kernel.name", "linux"},
                          {"kernel.version", "6.1.0"},
                          {"memory.totalbytes", std::to_string(machinery.memory_mb << 20)},
                          {"os.cgroups.version", "2"},
                          {"os.name", "debian"},
                          {"os.signals", signal_names()},
                          {"os.version", "12"},
                          {"unique.cgroup.mountpoint", "/sys/fs/cgroup"},
                          {"unique.cgroup.version", "v2"},
                          {"unique.hostname", name},
                          {"unique.network.ip-address", address},
                          {"unique.storage.bytesfree", disk_bytes},
                          {"unique.storage.bytestotal", disk_bytes},
                          {"unique.storage.volume", "/dev/sda1"}};
  for (const auto& [key, value] : machinery.attributes) out[key] = value;
  return out;
}

world::ProbeResult probe_result(const Machinery& machinery, const world::Probe& probe) {
  if (probe.name == "java" && machinery.java)
    return {.output = "openjdk version \"" + machinery.attribute("driver.java.version", "17.0.15") +
                      "\" 2025-04-15\nOpenJDK Runtime Environment (build 17.0.15+6)\n"
                      "OpenJDK 64-Bit Server VM (build 17.0.15+6, mixed mode, sharing)\n",
            .path = "/usr/lib/jvm/java-17-openjdk-amd64/bin/java"};
  if (probe.name == "qemu" && machinery.qemu)
    return {.output = "/usr/bin/qemu-system-x86_64\nQEMU emulator version " +
                      machinery.attribute("driver.qemu.version", "7.2.17") + '\n',
            .path = "/bin/sh"};
  if (probe.name != "cni") return {.error = "executable file not found in $PATH"};
  if (!machinery.networks) return {};
  std::string printed = "has iptables\n";
  const auto print = [&](const std::string& type, const std::string& usual) {
    printed += "plugin /opt/cni/bin/" + type + "\nCNI " + type + " plugin " +
               machinery.attribute("plugins.cni.version." + type, usual) + '\n';
  };
  for (const char* const type : {"bridge", "firewall", "host-local", "loopback", "portmap"}) print(type, "v1.4.0");
  if (machinery.consul_cni) print("consul-cni", "v1.8.0");
  return {.output = std::move(printed)};
}

}  // namespace

std::string Machinery::attribute(const std::string& name, const std::string& usual) const {
  const auto found = attributes.find(name);
  return found == attributes.end() ? usual : found->second;
}

world::HostFingerprinted fingerprint_of(const Machinery& machinery, const std::string& name, const std::string& address,
                                        const world::FingerprintHost& wanted) {
  world::HostFingerprinted out;
  out.token = wanted.token;
  out.hostname = name;
  out.attributes = attributes_of(machinery, name, address);
  out.cpu_mhz = machinery.cpu_mhz;
  out.cpu_cores = machinery.cpu_cores;
  for (std::uint32_t core = 0; core < machinery.cpu_cores; ++core)
    out.usable_cores.push_back(static_cast<std::uint16_t>(core));
  out.memory_mb = machinery.memory_mb;
  out.disk_mb = machinery.disk_mb;
  out.interfaces = {{"eth0", "02:00:00:00:00:01", 1000, {address + "/16"}}};
  world::NetworkInterface second{"eth1", "02:00:00:00:00:02", 1000, {}};
  std::istringstream others(machinery.attribute("unique.network.other-addresses", ""));
  for (std::string other; others >> other;) second.addresses.push_back(other + (other.contains(':') ? "/128" : "/32"));
  if (!second.addresses.empty()) out.interfaces.push_back(std::move(second));
  out.default_interface = "eth0";
  out.is_root = true;
  out.environment = {{"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}};
  for (const world::Probe& probe : wanted.probes) out.probes[probe.name] = probe_result(machinery, probe);
  for (const std::string& folder : wanted.folders)
    for (const auto& [path, text] : machinery.files)
      if (path.starts_with(folder + '/')) out.files.emplace(path, text);
  return out;
}

}  // namespace io_sim
