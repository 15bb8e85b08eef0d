// A simulated external task driver. Like raw_exec, it starts host processes in the cgroup that the agent names. They
// outlive the plugin and the agent, and a new plugin process recovers them from their handles.
//
// It trusts the agent as a real plugin does: it starts a task again while an earlier run is still there.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "io-sim/host/command.hpp"
#include "io-sim/plugins/cgroups.hpp"
#include "io-sim/plugins/program.hpp"

namespace io_sim::plugins {

class DriverPlugin final : public Program {
 public:
  DriverPlugin(std::string name, AgentLink& link, Tasks& tasks, const Cgroups& cgroups)
      : name_(std::move(name)), link_(link), tasks_(tasks), cgroups_(cgroups) {}

  std::int64_t type() const override { return 2; }
  std::string_view service() const override { return "hashicorp.nomad.plugins.drivers.proto.Driver"; }
  void serve(const Call& call, const Fields& request) override;
  void receive(std::uint64_t call, const Fields& request) override;
  void flood(std::size_t times) override;
  std::string untrue_message(const std::string& method, Stream& chance) const override;
  void process_ended() override;
  void lose_power() override { runs_.clear(); }

  /// Call when a task of any external driver has exited.
  void task_ended(const core::world::TaskExited& exited);

 private:
  // One start of a task, until it is destroyed.
  struct Run {
    core::world::TaskKey key;
    std::optional<core::world::TaskExited> ended{};
    bool is_known = true;         // this process has started or recovered it
    std::vector<Call> waiting{};  // WaitTask and StopTask
  };
  struct Session {
    Call call;
    CommandResult command;
  };

  // driver_plugin.cpp
  Message fingerprint() const;
  void start(const Call& call, const std::string& config_bytes);
  Launch launch_of(const Fields& config) const;
  void recover(const Call& call, const Fields& handle);
  void serve_task(const Call& call, const Fields& request, const std::string& id, Run& run);
  void stop(const Call& call, const Fields& request, const std::string& id, Run& run);
  void destroy(const Call& call, bool force, const std::string& id, Run& run);
  static void answer_waiting(Run& run);
  Run* known_run(const std::string& id);
  // driver_inside.cpp
  void send_statistics(const Call& call, const std::string& id, core::Duration interval);
  void exec(const Call& call, const Fields& request, const Run& run);
  void open_session(const Call& call, const Fields& setup);
  void end_session(std::uint64_t call);

  std::string name_;
  AgentLink& link_;
  Tasks& tasks_;
  const Cgroups& cgroups_;
  std::map<std::string, Run> runs_;  // by the agent's task ID
  std::vector<Call> streams_;        // Fingerprint and TaskEvents
  std::map<std::uint64_t, Session> sessions_;
};

/// Encodes an ExitResult.
Message exit_result(std::int32_t code, std::int32_t signal = 0, bool oom_killed = false);

}  // namespace io_sim::plugins
