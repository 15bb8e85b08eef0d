// A region's leader without Raft, network or disk. It uses the real API routes, leader duties, scheduler and state
// store, with a queue as its log. Commits and computations take a random time, so decisions use stale state as in a
// real cluster.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/api/api.hpp"
#include "core/server/leader/duty.hpp"
#include "simulator/worlds/leader/agenda.hpp"

namespace simulator::quick {

class LoneLeader final : private core::server::Leader {
 public:
  using Body = core::wire::rpc::Body;
  using Applied = std::function<void(const core::state::Command&, const core::state::Applied&)>;

  /// `slowness` is the maximum duration of a commit. A computation takes up to four times as long.
  LoneLeader(Agenda& agenda, core::server::Config config, core::Rng rng, core::Duration slowness, Applied applied);
  LoneLeader(const LoneLeader&) = delete;
  LoneLeader& operator=(const LoneLeader&) = delete;
  ~LoneLeader();

  const core::state::State& state() const override { return state_; }
  /// Sends an operator request. A request that is in flight during a leader change gets no response.
  void request(core::api::Request request, std::function<void(const core::api::Answer&)> answered);
  /// Proposes a command in an operator's name. `applied` may be null.
  void write(core::state::Command command, std::function<void(const core::state::Applied&)> applied);
  /// Sends a client RPC. Unlike request(), it gets a response even if the leader changes.
  void call(const Body& body, std::function<void(const Body&)> answered);
  /// Simulates a leader change: stops the duties, commits some pending proposals, drops the rest and starts new duties.
  void change_leader();

  core::Instant deadline() const;
  void wake();
  /// Whether all proposals are applied, and no evaluation or plan is under way.
  bool is_idle() const;
  std::uint64_t term() const { return term_; }

 private:
  struct Duties;
  struct Entry {
    core::state::Command command;
    core::server::Proposal proposal;
    std::function<void(const core::state::Applied&)> applied;  // callback for an operator's write
  };

  const core::server::Config& config() const override { return config_; }
  core::Rng& rng() override { return rng_; }
  Chances& chances() override { return chances_; }
  core::server::NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t /*level*/) const override { return true; }
  std::vector<std::string> server_addresses() const override { return {}; }
  void propose(core::Now now, core::state::Command command, core::server::Proposal proposal,
               core::server::Effects& effects) override;
  bool is_taking_instances() const override;
  void ask_region(std::string region, core::wire::rpc::ApiForward request, RegionAnswer then,
                  core::server::Effects& effects) override;
  core::world::ComputeToken next_computation() override { return core::world::ComputeToken{++last_token_}; }
  void count(const char* /*metric*/, std::uint64_t /*more*/) override {}

  /// Runs the duties and executes their effects.
  void turn(core::base::FunctionRef<void(core::Now, core::server::Effects&)> act);
  void begin();
  void append(Entry entry);
  void commit_soon();
  void commit();
  core::state::Applied apply(const core::state::Command& command);

  Agenda& agenda_;
  const core::server::Config config_;
  core::Rng rng_;
  Chances chances_;
  const core::Duration slowness_;
  const Applied on_applied_;
  core::server::NodeCredentials credentials_;
  core::state::State state_;
  std::deque<Entry> log_;
  std::uint64_t term_ = 0;
  std::uint64_t last_token_ = 0;
  std::map<std::uint64_t, std::function<void(const Body&)>> calls_;
  std::unique_ptr<Duties> duties_;
};

}  // namespace simulator::quick
