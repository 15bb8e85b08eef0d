// An in-memory container engine with the subset of Docker's HTTP API that the agent uses. Containers follow scripts and
// outlive the agent. They stop with the engine unless live restore is enabled.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/world/engine.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/engine/container.hpp"
#include "io-sim/engine/execs.hpp"
#include "io-sim/engine/images.hpp"
#include "io-sim/host/task_life.hpp"

namespace io_sim {

class Engine {
 public:
  struct Traits {
    core::Duration answers_in{1'000'000};
    core::Duration pulls_in{2'000'000'000};
    bool registry_is_up = true;
    bool live_restore = false;
    core::Duration starts_in{};  // how long the engine takes to start after the machine boots
  };
  using Container = engine::Container;
  /// Decides how a starting container behaves.
  using Script = std::function<TaskLife(const Launch&)>;
  /// Optional callbacks between the engine and its host.
  struct Hooks {
    std::function<ImageLife(const std::string& name)> image{};
    std::function<bool()> is_disk_full{};
    std::function<void(const std::string& id, const Container&)> started{};
    std::function<void(const Container&, std::int32_t signal)> signalled{};
    std::function<void(const Container&)> ended{};
    std::function<void(const Container&)> moved{};  // the container's CPU cores changed
    /// The machine's value of a node attribute such as "driver.docker.version", or `usual`.
    std::function<std::string(const std::string& name, const std::string& usual)> attribute{};
  };
  /// What happens to containers when the engine stops. Podman containers stop only with the machine. In a shutdown, a
  /// container that obeys its stop signal exits with 0.
  enum class Ending { live_restore, killed, shut_down, power_loss, machine_shut_down };

  Engine(Traits traits, Script script) : traits_(traits), script_(std::move(script)) {}

  /// Executes the request immediately and responds after a short delay.
  void call(TrueTime now, const core::world::CallEngine& call);
  void send(TrueTime now, const core::world::SendToEngine& input);
  void collect(TrueTime now, const core::world::CollectContainerLogs& collect);
  void end_call(core::world::EngineCallId call);
  /// The time of the engine's next response or action.
  TrueTime next() const;
  std::vector<core::world::EngineAnswered> advance(TrueTime now);

  /// Drops all open calls because the agent has exited.
  void hang_up();
  /// stop() and start() simulate stopping and restarting the engine's process.
  void stop(TrueTime now, Ending how = Ending::killed);
  void start(TrueTime now);
  bool is_up() const { return up_; }
  void kill_for_memory(TrueTime now, const std::string& id);
  /// Makes commands inside the container see its task's failure.
  void set_check_failure(const std::string& id, const CheckFailure& failure) {
    if (const auto found = containers_.find(id); found != containers_.end()) found->second.life.check_failure = failure;
  }

  Traits& traits() { return traits_; }
  const std::map<std::string, Container>& containers() const { return containers_; }  // by id
  std::size_t running() const;
  const std::set<std::string>& images() const { return images_.names(); }

  Hooks hooks;

 private:
  using Request = engine::Request;
  using Reply = engine::Reply;

  Reply answer(const Request& request);
  Reply answer_image(const Request& request, const std::string& name);
  Reply create(const Request& request);
  Reply answer_container(const Request& request, const std::string& name, const std::string& what);
  Reply start_container(const Request& request, const std::string& id);
  Reply kill_container(const Request& request, Container& container) const;
  void end_container(TrueTime now, Container& container, std::int32_t exit_code, bool oom_killed);
  void say(TrueTime now, core::world::EngineCallId call, Reply reply);
  std::string find(const std::string& name) const;  // returns the container ID, or ""

  Traits traits_;
  Script script_;
  bool up_ = true;
  // The ID of the default network. As in Docker, it changes whenever the engine stops without live restore.
  std::uint64_t runs_ = 1;
  std::map<std::string, Container> containers_;
  engine::Images images_;
  engine::Execs execs_;
  std::multimap<TrueTime, core::world::EngineAnswered> answers_;
  std::map<core::world::EngineCallId, core::world::CallEngine> for_its_return_;
  std::set<core::world::EngineCallId> watching_;  // streaming calls that stay open until the engine stops
  std::uint64_t last_id_ = 0;
};

}  // namespace io_sim
