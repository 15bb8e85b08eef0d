// The docker or the podman driver with a simulated engine, and time that passes when it is told to.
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

  /// The agent's process ends, and another begins: it knows nothing, and is told of nothing yet.
  void restart_agent();
  void start(const DockerJob& job);
  void pass(core::Duration time);
  /// Until nothing more happens by itself within `longest`.
  void settle(core::Duration longest = std::chrono::hours(1));
  core::drivers::Driver& driver() { return *driver_; }
  /// Calls the driver, and carries out what it wants.
  template <class Call>
  void with_driver(Call call) {
    core::world::Effects effects;
    core::drivers::Out out{effects, news};
    call(*driver_, now(), out);
    carry_out(effects);
  }
  core::Now now() const;

  std::string driver_name;        // from the next restart_agent() on
  std::string boot_id = "first";  // the same
  bool has_systemd = false;       // the same
  io_sim::Engine engine;
  std::map<std::string, io_sim::TaskLife> lives;  // by task
  std::vector<core::drivers::News> news;
  std::optional<std::string> link_at;  // where a task has put a link that leads out, from the allocation's folder
  std::vector<std::string> asked;      // "POST /containers/create?name=web-..."
  std::map<std::string, std::string> programs;  // what a command line prints: "cat -- /etc/auth.json"
  std::vector<std::string> headers_of_pulls;    // X-Registry-Auth, where it was sent
  std::string last_creation;                    // what was asked for of the last container
  /// Whether an answer gets lost on its way, though what was asked for was done.
  std::function<bool()> loses_answer;

 private:
  void carry_out(const core::world::Effects& effects);
  void run(const core::world::RunProgram& program);
  void deliver();

  boost::json::value plugin_;
  io_sim::TrueTime time_{1'000'000'000};
  std::unique_ptr<core::drivers::Driver> driver_;
};

/// "started web", "exited web code=1", "said web: Downloading image image=redis:7"
std::string text_of(const core::drivers::News& news);

}  // namespace tests
