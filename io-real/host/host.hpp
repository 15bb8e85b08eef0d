// The host for real: carries out what core wants of the machine it runs on, and tells what came of it. Decides
// nothing. What blocks runs on two worker threads of its own, in order for each allocation; the rest, and every call
// of `deliver`, on the loop's thread.
//
// A task runs under a supervisor process (supervise.hpp) and needs neither this object nor its process to go on:
// destroying a Host leaves all tasks alone.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::host {

class Host {
 public:
  struct Config {
    std::filesystem::path alloc_dir;  // holds a folder for each allocation
    std::filesystem::path state_dir;  // holds the records that tasks are found again by, below `tasks/`
    std::string network_interface;    // "" takes the one of the default route
    bool use_cgroups = true;
    /// How many descriptors a task may have open before it asks for more (its soft limit); 0: as many as the agent.
    std::uint64_t task_open_files = 0;
    std::string cgroup_parent;  // "" takes Nomad's: "nomad.slice" of cgroup2, "nomad" of v1
    /// Whether tasks are kept in a scope of systemd (task_scope.hpp), and the longest that one may take to stop.
    bool may_ask_systemd = false;
    core::Duration max_kill_timeout = std::chrono::seconds(30);
    /// Variables of the agent's environment that tasks must not see. Nomad 2.0 withholds the same.
    std::vector<std::string> env_denylist{"AWS_ACCESS_KEY_ID",
                                          "AWS_METADATA_URL",
                                          "AWS_SECRET_ACCESS_KEY",
                                          "AWS_SESSION_TOKEN",
                                          "CONSUL_HTTP_TOKEN",
                                          "CONSUL_HTTP_TOKEN_FILE",
                                          "CONSUL_LICENSE",
                                          "CONSUL_LICENSE_PATH",
                                          "CONSUL_TOKEN",
                                          "GOOGLE_APPLICATION_CREDENTIALS",
                                          "GOOGLE_OAUTH_ACCESS_TOKEN",
                                          "NOMAD_LICENSE",
                                          "NOMAD_LICENSE_PATH",
                                          "NOMAD_TOKEN",
                                          "VAULT_LICENSE",
                                          "VAULT_LICENSE_PATH",
                                          "VAULT_TOKEN"};
    /// Whether no later agent will read `state_dir`, so that records need not survive a power loss.
    bool is_state_temporary = false;
  };
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;

  /// Makes the two folders where they are not there yet (modes 0711 and 0700), and reads the boot ID. "" or the
  /// error, which names the folder or file.
  static std::string prepare(const Config& config);

  /// `loop` must outlive the host; all calls are made on its thread.
  Host(boost::asio::io_context& loop, Config config, Deliver deliver);
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  void carry_out(const core::world::FingerprintHost& effect);
  void carry_out(const core::world::MakeAllocDir& effect);
  /// What is left is tried again for some hours, unless the allocation's folders are made again.
  void carry_out(const core::world::RemoveAllocDir& effect);
  void carry_out(const core::world::StartTask& effect);
  void carry_out(const core::world::RecoverTask& effect);
  /// Signals wait for a start or recovery that is under way; for a task that does not run they are dropped, and so
  /// are names that are no signals.
  void carry_out(const core::world::SignalTask& effect);
  void carry_out(const core::world::KillTask& effect);
  void carry_out(const core::world::AdjustTask& effect);
  void carry_out(const core::world::PreparePluginTask& effect);
  void carry_out(const core::world::ReleasePluginTask& effect);
  void carry_out(const core::world::ReadAllocFile& effect);
  void carry_out(const core::world::ListAllocDir& effect);
  void carry_out(const core::world::FindTasks& effect);
  void carry_out(const core::world::KillFoundTasks& effect);
  void carry_out(const core::world::ChangeAllocFiles& effect);
  void carry_out(const core::world::WriteTaskFile& effect);
  void carry_out(const core::world::ReadTaskFile& effect);
  void carry_out(const core::world::RunProgram& effect);
  void carry_out(const core::world::EndWork& effect);
  void carry_out(const core::world::MeasureHost& effect);
  void carry_out(const core::world::MeasureTask& effect);
  void carry_out(const core::world::MakeNetworkNamespace& effect);
  void carry_out(const core::world::RemoveNetworkNamespace& effect);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // shared so that what comes back late can see that it is gone
};

}  // namespace io_real::host
