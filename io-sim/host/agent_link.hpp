// How the parts of a simulated host answer their agent: now or later, and only to the life of it that asked.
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

/// Why a call has no real answer.
struct CallFailure {
  enum class Kind { refused, answer_lost, timed_out };
  Kind kind = Kind::refused;

  /// In the words of a Go program.
  std::string text() const;
  core::world::ErrorCode code() const;
};

/// One call of the agent that is answered once.
struct OutsideCall {
  std::optional<Service> service{};  // whose troubles it meets
  core::world::WorkToken token{};    // by which EndWork ends it; zero: nothing does
  core::Duration takes{};            // when all is well
  core::Duration timeout{};          // zero: none
  bool done_at_its_end = false;      // its work is not done if the agent ends or gives up before the answer
  std::function<core::world::Event()> serve{};
  std::function<core::world::Event(const CallFailure&)> fail{};
  std::function<bool()> is_cut_off{};  // asked when the answer is due: has its sender ended meanwhile?
};

class AgentLink {
 public:
  AgentLink(World& world, NodeId node) : world_(world), node_(node) {}

  World& world() const { return world_; }
  NodeId node() const { return node_; }
  TrueTime now() const;
  /// Calls `what` later, whatever happens to the agent meanwhile.
  void after(core::Duration delay, std::function<void()> what) const;
  /// Another number is another life of the agent.
  std::uint64_t life() const;
  /// To the life that runs now, if one does.
  void tell(core::world::Event event, core::Duration delay = {}) const;

  /// How long the host takes to start a program, and to write a file. Both are drawn, and include the machine's lag.
  core::Duration program_time() const;
  core::Duration file_time() const;
  Stream& chance() const;
  bool is_disk_full() const;

  /// Carries a call out, with the fate that its service's troubles give it.
  void call(OutsideCall call);
  /// For a call that somebody else serves in their own time. The function takes the answer.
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
  std::unique_ptr<Stream> fates_;  // made at the first trouble
};

}  // namespace io_sim
