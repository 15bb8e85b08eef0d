// The hardware and software of a simulated machine. It fingerprints as a Debian 12 host.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/model/device.hpp"
#include "core/world/host.hpp"

namespace io_sim {

struct Machinery {
  std::uint64_t cpu_mhz = 4000;
  std::uint32_t cpu_cores = 4;
  std::uint64_t memory_mb = 8192;
  std::uint64_t disk_mb = 100'000;
  std::map<std::string, std::string> attributes;  // added to the default attributes
  bool networks = false;                          // whether CNI plugins are installed
  double plugins_fail = 0;                        // fraction of CNI calls that fail
  bool java = true;
  bool qemu = true;
  std::map<std::string, std::string> files{};           // host files by path
  bool consul_cni = false;                              // whether the consul-cni plugin is installed
  std::string cloud{};                                  // the cloud whose metadata service answers; empty if none
  std::vector<std::string> drivers{};                   // external task drivers
  std::vector<core::model::NodeDeviceGroup> devices{};  // each vendor has a device plugin; its IDs are unique

  /// The value in `attributes`, or `usual`. Simulated software reports its version and similar facts this way.
  std::string attribute(const std::string& name, const std::string& usual) const;
};

core::world::HostFingerprinted fingerprint_of(const Machinery& machinery, const std::string& name,
                                              const std::string& address, const core::world::FingerprintHost& wanted);

}  // namespace io_sim
