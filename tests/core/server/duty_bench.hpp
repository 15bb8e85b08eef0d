// Runs one leader duty against a World. The test controls when its proposals are applied.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/server/leader/duty.hpp"
#include "tests/core/scheduler/world.hpp"

namespace tests {

template <class Duty>
class DutyBench final : public core::server::Leader {
 public:
  World world;
  std::uint32_t level = 3;
  std::vector<std::string> keys_of_gossip;
  std::vector<std::pair<state::Command, core::server::Proposal>> proposed;

  core::Now now() const { return {instant_, world.now}; }
  core::server::Config& settings() { return config_; }
  core::server::Effects& effects() { return effects_; }
  void begin() { duty.begin(now(), effects_); }
  /// Applies a command and notifies the duty.
  std::string apply(const state::Command& command) {
    const state::Applied result = world.state.apply(++world.index, command);
    duty.applied(now(), command, result, effects_);
    return result.error;
  }
  /// Applies all commands before it notifies the duty of the first, as a server does with entries committed together.
  void apply_together(const std::vector<state::Command>& commands) {
    std::vector<state::Applied> results;
    results.reserve(commands.size());
    for (const state::Command& command : commands) results.push_back(world.state.apply(++world.index, command));
    for (std::size_t i = 0; i < commands.size(); ++i) duty.applied(now(), commands[i], results[i], effects_);
  }
  void commit() {
    for (auto& [command, proposal] : std::exchange(proposed, {})) {
      std::string error = apply(command);
      if (proposal.then) proposal.then(now(), {.index = world.index, .error = std::move(error)}, effects_);
    }
  }
  void refuse() {
    for (auto& [command, proposal] : std::exchange(proposed, {})) proposal.then(now(), {.error = "refused"}, effects_);
  }
  /// Runs the computations that the duty has asked for, and tells it of each.
  void finish_computations() {
    for (const auto& effect : std::exchange(world_effects_, {}))
      if (const auto* const compute = core::base::get_if<core::world::Compute>(&effect)) {
        compute->work->run();
        duty.computed(now(), compute->token, effects_);
      }
  }
  /// Advances time and wakes the duty if its deadline has passed.
  void wait(core::Duration time) {
    instant_ = instant_ + time;
    world.now = world.now + time;
    if (duty.deadline() <= instant_) duty.wake(now(), effects_);
  }

  const core::server::Config& config() const override { return config_; }
  const state::State& state() const override { return world.state; }
  core::Rng& rng() override { return world.rng; }
  Chances& chances() override { return chances_; }
  core::server::NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t wanted) const override { return wanted <= level; }
  std::vector<std::string> server_addresses() const override { return {}; }
  void propose(core::Now, core::state::Command command, core::server::Proposal proposal,
               core::server::Effects&) override {
    proposed.emplace_back(std::move(command), std::move(proposal));
  }
  void ask_region(std::string, core::wire::rpc::ApiForward, RegionAnswer, core::server::Effects&) override {}
  core::world::ComputeToken next_computation() override { return {}; }
  std::vector<std::string> gossip_keys() const override { return keys_of_gossip; }
  void count(const char*, std::uint64_t) override {}

 private:
  core::Instant instant_{};
  core::server::Config config_;
  core::world::Effects world_effects_;
  std::vector<core::server::Output> outputs_;
  std::vector<core::state::Touched> touched_;
  core::server::Effects effects_{world_effects_, outputs_, touched_};
  core::server::NodeCredentials credentials_;
  Chances chances_{core::Rng{1}, core::Rng{2}, core::Rng{3}};

 public:
  Duty duty{*this};  // last, because its constructor may read the other members
};

}  // namespace tests
