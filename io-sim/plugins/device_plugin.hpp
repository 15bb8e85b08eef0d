// A simulated device plugin, which reports all devices of one vendor.
//
// A reservation gives the task a device node and a variable for each device. The variable reaches tasks of every
// driver, so it is how the host knows which devices a process uses (HostTask::devices).
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/model/device.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/plugins/program.hpp"

namespace io_sim::plugins {

enum class DeviceTrouble { unhealthy, vanished };

class DevicePlugin final : public Program {
 public:
  explicit DevicePlugin(AgentLink& link) : link_(link) {}
  void add(core::model::NodeDeviceGroup group) { installed_.push_back(std::move(group)); }

  std::int64_t type() const override { return 3; }
  std::string_view service() const override { return "hashicorp.nomad.plugins.device.DevicePlugin"; }
  void serve(const Call& call, const Fields& request) override;
  void flood(std::size_t times) override;
  std::string untrue_message(const std::string& method, Stream& chance) const override;
  void process_ended() override { streams_.clear(); }

  void break_device(const std::string& id, DeviceTrouble trouble);
  /// An empty ID stands for all devices.
  void mend_device(const std::string& id);
  bool has_had_faults() const { return has_had_faults_; }
  /// The devices as a fingerprint would report them now.
  std::vector<core::model::NodeDeviceGroup> present() const;

 private:
  void reserve(const Call& call, const std::vector<std::string>& ids) const;
  void send_statistics(const Call& call, core::Duration interval) const;

  AgentLink& link_;
  std::vector<core::model::NodeDeviceGroup> installed_;
  std::map<std::string, DeviceTrouble> troubles_;  // by device ID
  std::vector<Call> streams_;                      // Fingerprint
  bool has_had_faults_ = false;
};

/// The path of a device's node, on the host and in a task.
inline std::string device_path(const std::string& vendor, const std::string& id) { return "/dev/" + vendor + '/' + id; }

}  // namespace io_sim::plugins
