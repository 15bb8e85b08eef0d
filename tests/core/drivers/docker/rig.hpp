// Runs the docker or podman driver with a simulated engine and a fake clock.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/drivers/driver.hpp"
#include "io-sim/engine.hpp"

namespace tests {

/// An allocation whose only group has one task, `task`, with this `config`.
struct DockerJob {
  explicit DockerJob(const std::string& task, boost::json::value config, int number = 1);
  core::drivers::TaskOrder order() const;

  core::model::Allocation alloc;
  core::model::TaskGroup group;
  core::model::Task task;
  core::drivers::LogLimits logs;
  core::world::TaskLimits limits;
  core::world::TaskKey key;
};

class DockerRig {
 public:
  explicit DockerRig(boost::json::value plugin = nullptr, std::string driver = "docker");

  /// Restarts the agent. The new process has no state and has not recovered any tasks yet.
  void restart_agent();
  void start(const DockerJob& job);
  void pass(core::Duration time);
  /// Runs until no event is due within `longest`.
  void settle(core::Duration longest = std::chrono::hours(1));
  core::drivers::Driver& driver() { return *driver_; }
  /// Calls the driver and executes its effects.
  template <class Call>
  void with_driver(Call call) {
    core::world::Effects effects;
    core::drivers::Out out{effects, news};
    call(*driver_, now(), out);
    carry_out(effects);
  }
  core::Now now() const;

  std::string driver_name;        // applied at the next restart_agent()
  std::string boot_id = "first";  // applied at the next restart_agent()
  bool has_systemd = false;       // applied at the next restart_agent()
  io_sim::Engine engine;
  std::map<std::string, io_sim::TaskLife> lives;  // simulated behavior, by task name
  std::vector<core::drivers::News> news;
  std::optional<std::string> link_at;           // path of an escaping symlink, relative to the allocation directory
  std::vector<std::string> asked;               // requests, such as "POST /containers/create?name=web-..."
  std::map<std::string, std::string> programs;  // output by command line, such as "cat -- /etc/auth.json"
  std::vector<std::string> headers_of_pulls;    // the X-Registry-Auth headers that were sent
  std::string last_creation;                    // the last container create request
  /// Decides whether a response is lost after the engine has executed the request.
  std::function<bool()> loses_answer;
  bool lacks_descriptors = false;  // no new request reaches the engine

 private:
  void carry_out(const core::world::Effects& effects);
  void run(const core::world::RunProgram& program);
  void deliver();

  boost::json::value plugin_;
  io_sim::TrueTime time_{1'000'000'000};
  std::unique_ptr<core::drivers::Driver> driver_;
};

/// Formats a driver event, such as "started web", "exited web code=1" or "said web: Downloading image image=redis:7".
std::string text_of(const core::drivers::News& news);

}  // namespace tests
