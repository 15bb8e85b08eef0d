// Delivers answers from a simulated host to its agent, immediately or after a delay. Answers are dropped if the agent
// has restarted.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/world/world.hpp"
#include "io-sim/choices.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/outside/troubles.hpp"

namespace io_sim {

class World;

/// The reason that a call failed.
struct CallFailure {
  enum class Kind { refused, answer_lost, timed_out };
  Kind kind = Kind::refused;

  /// The error message in Go's format.
  std::string text() const;
  core::world::ErrorCode code() const;
};

/// A call from the agent to its host or an external service. It gets a single answer.
struct OutsideCall {
  std::optional<Service> service{};  // the service whose faults apply
  core::world::WorkToken token{};    // for cancellation by EndWork; zero if not cancellable
  core::Duration takes{};            // duration without faults
  core::Duration timeout{};          // zero means no timeout
  bool done_at_its_end = false;      // if true, the call takes effect only if the agent is still waiting when it ends
  std::function<core::world::Event()> serve{};
  std::function<core::world::Event(const CallFailure&)> fail{};
  std::function<bool()> is_cut_off{};  // returns true if the service has stopped; called when the answer is due
};

class AgentLink {
 public:
  AgentLink(World& world, NodeId node) : world_(world), node_(node) {}

  World& world() const { return world_; }
  NodeId node() const { return node_; }
  TrueTime now() const;
  /// Calls `what` after `delay`, even if the agent has stopped or restarted by then.
  void after(core::Duration delay, std::function<void()> what) const;
  /// Identifies the current agent process; changes on restart.
  std::uint64_t life() const;
  /// Sends an event to the current agent process, if one is running.
  void tell(core::world::Event event, core::Duration delay = {}) const;

  /// Random durations for starting a program and for writing a file. Both include the machine's lag.
  core::Duration program_time() const;
  core::Duration file_time() const;
  Stream& chance() const;
  /// Also true if files cannot be written for another reason.
  bool is_disk_full() const;
  bool lacks_descriptors() const;
  /// Calls `what` at once, or when a hanging disk responds again. It is dropped if the agent ends before that.
  void when_disk_responds(std::function<void()> what) const;

  /// Executes a call, subject to its service's faults.
  void call(OutsideCall call);
  /// Registers a call that is served asynchronously. Pass the answer to the returned function.
  std::function<void(core::world::Event)> await(OutsideCall call);
  Fate draw_fate(Service service);

  void on(const core::world::EndWork& end) { open_.erase(end.token); }
  void agent_ended() { open_.clear(); }

 private:
  struct Pending {
    OutsideCall call;
    std::uint64_t life = 0;
    bool answered = false;
  };
  using Shared = std::shared_ptr<Pending>;

  Shared open(OutsideCall call);
  void arm_timeout(const Shared& pending);
  bool is_awaited(const Pending& pending) const;
  void arrive(const Shared& pending, const Fate& fate);
  void answer(Pending& pending, core::world::Event event);

  World& world_;
  NodeId node_;
  std::set<core::world::WorkToken> open_;
  std::unique_ptr<Stream> fates_;  // random stream for fault outcomes; created at the first fault
};

}  // namespace io_sim
