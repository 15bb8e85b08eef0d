// The leader's work is split into duties. Each duty has its own state, is notified of applied commands and deadlines,
// and changes the cluster by proposing commands. leadership.hpp lists the duties.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/parts/hooks.hpp"
#include "core/server/leader/node_credentials.hpp"
#include "core/server/server.hpp"
#include "core/server/world_effects.hpp"
#include "core/state/state.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::server {

/// An RPC caller that is waiting for a reply.
struct Caller {
  world::StreamId connection;
  wire::rpc::CallId call;
};

/// The first feature level with deployments, drains and launches.
inline constexpr std::uint32_t level_of_deployments = 2;
/// The first feature level with root keys.
inline constexpr std::uint32_t level_of_root_keys = 2;

/// Allocation changes within this window are handled together.
inline constexpr Duration gathering_window = 250ms;
/// The longest wait for a wall-clock time. It bounds how late a clock change is noticed.
inline constexpr Duration longest_wait = 1min;

/// The result of a proposal.
struct Outcome {
  std::uint64_t index = 0;  // the state index at which the proposal was applied
  std::string error{};      // set if the proposal was not applied
  wire::rpc::FailureCode code = wire::rpc::FailureCode::unavailable;  // the code for `error`
  bool is_applied() const { return error.empty(); }
};
using Continuation = std::function<void(Now, const Outcome&, Effects&)>;

struct Proposal {
  Continuation then{};
  /// The callers waiting for this proposal. If it fails, they get an error, at the latest when leadership ends. If it
  /// succeeds, they get an automatic reply only if `then` is empty.
  std::vector<Caller> owed{};
  /// Marks a part of a snapshot restore. The last part blocks other proposals until it is applied.
  bool restores = false;
  bool takes_instances = false;  // it may mark allocations to migrate or restart, as a roster has granted
};

/// The interface through which duties use the leader.
class Leader {
 public:
  virtual const Config& config() const = 0;
  virtual const state::State& state() const = 0;
  virtual Rng& rng() = 0;
  /// Frequent operations have their own random number generators, so that they do not change the random sequence that
  /// other code gets. The generators are kept across leadership terms.
  struct Chances {
    Rng heartbeats, twins, identities;
  };
  virtual Chances& chances() = 0;
  virtual NodeCredentials& credentials() = 0;
  /// Whether all servers in the region support `level`. Data that needs the level may be written only then.
  virtual bool knows(std::uint32_t level) const = 0;
  /// The same, leaving out the servers that gossip has not shown since this one started. It must not decide a write.
  virtual bool probably_knows(std::uint32_t level) const { return knows(level); }
  /// The RPC addresses of the region's servers that are alive.
  virtual std::vector<std::string> server_addresses() const = 0;
  virtual void propose(Now now, state::Command command, Proposal proposal, Effects& effects) = 0;
  /// Whether a proposal with `takes_instances` awaits its outcome.
  virtual bool is_taking_instances() const { return false; }
  /// Calls another region's HTTP API. `then` receives the complete ApiReply or a Failure, unless leadership has ended.
  /// A request with a `node_id` goes to that node in this region instead.
  using RegionAnswer = std::function<void(Now, const wire::rpc::Body&, Effects&)>;
  virtual void ask_region(std::string region, wire::rpc::ApiForward request, RegionAnswer then, Effects& effects) = 0;
  /// Returns a token for a computation, which completes with world::Computed.
  virtual world::ComputeToken next_computation() = 0;
  /// Sends an HTTP request. `then` receives the response, unless leadership has ended. Only a leader with a keyring
  /// provider, or of a managed cluster, makes such calls.
  using HttpAnswer = std::function<void(Now, const world::HttpAnswered&, Effects&)>;
  virtual void call_http(const world::CallHttp& /*call*/, const HttpAnswer& /*then*/, Effects& /*effects*/) {
    check(false, "this leader can make HTTP calls");
  }
  /// How long the region had no leader before this one. Returns nullopt if that is unknown, or if this leader cannot
  /// tell which TTLs the nodes were given.
  virtual std::optional<Duration> time_without_leader() const { return std::nullopt; }
  /// Whether that time is unknown only because this server has not known a leader since it started.
  virtual bool follows_restart() const { return false; }
  /// The raw keys of this server's gossip, the primary first.
  virtual std::vector<std::string> gossip_keys() const { return {}; }
  /// Adds `more` to a counter metric. Counters are kept across leadership terms.
  virtual void count(const char* metric, std::uint64_t more) = 0;

 protected:
  Leader() = default;
  Leader(const Leader&) = default;
  Leader& operator=(const Leader&) = default;
  ~Leader() = default;
};

/// A duty is constructed from a Leader& and overrides the hooks that it needs.
class Duty {
 public:
  virtual ~Duty() = default;

  /// All entries of earlier terms are applied.
  virtual void begin(Now, Effects&) {}
  /// A command from any proposer was applied. The state may already show later commands that were committed with it.
  virtual void applied(Now, const state::Command&, const state::Applied&, Effects&) {}
  /// A computation has finished. Returns true if it belongs to this duty.
  virtual bool computed(Now, world::ComputeToken, Effects&) { return false; }
  /// A deadline has passed, though not necessarily this duty's.
  virtual void wake(Now, Effects&) {}
  virtual Instant deadline() const { return Instant::never(); }
  /// The duty is about to be destroyed, and must reply to its waiting callers.
  virtual void end(const wire::rpc::Failure& /*why*/, Effects&) {}
};

inline void log(Effects& effects, world::LogLevel level, std::string module, std::string message,
                std::vector<world::LogField> fields = {}) {
  log(effects.world, level, std::move(module), std::move(message), std::move(fields));
}

inline void reply(const Caller& caller, wire::rpc::Body body, Effects& effects) {
  effects.outputs.push_back(Reply{caller.connection, caller.call, std::move(body)});
}

inline void refuse(const Caller& caller, wire::rpc::FailureCode code, std::string_view why, Effects& effects) {
  reply(caller, wire::rpc::Failure{std::string(why), code}, effects);
}

}  // namespace core::server
