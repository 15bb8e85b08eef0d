// What a simulated machine is made of, and what it says of itself: that it is a Debian 12 host.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/base/time.hpp"
#include "core/world/host.hpp"

namespace io_sim {

struct Machinery {
  std::uint64_t cpu_mhz = 4000;
  std::uint32_t cpu_cores = 4;
  std::uint64_t memory_mb = 8192;
  std::uint64_t disk_mb = 100'000;
  std::map<std::string, std::string> attributes;  // beside the usual ones
  bool networks = false;                          // it has CNI plugins
  double plugins_fail = 0;                        // the share of their calls
  bool java = true;
  bool qemu = true;
  std::map<std::string, std::string> files{};  // of the host, by path
  bool consul_cni = false;                     // among its CNI plugins
};

core::world::HostFingerprinted fingerprint_of(const Machinery& machinery, const std::string& name,
                                              const std::string& address, const core::world::FingerprintHost& wanted);

}  // namespace io_sim
