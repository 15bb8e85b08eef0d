// A leader's work is made of duties. Each is a part with a state of its own that is told what was applied and when its
// time has come, and that changes the cluster by proposing commands. All of them live in Leadership and end with it.
//
// A duty is a class with a constructor from Leader&, and as many of these as it needs:
//
//   void begin(Now, Effects&);                           all of earlier terms is applied: look at the state
//   void applied(Now, const state::Command&, const state::Applied&, Effects&);
//                                                        a command was applied, whoever proposed it
//   void wake(Now, Effects&);                            deadline() has come, or that of another duty
//   Instant deadline() const;
//   void end(const wire::rpc::Failure& why, Effects&);   answer those who still wait; then it is destroyed
//
// leadership.hpp lists them, a row each.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/server/node_credentials.hpp"
#include "core/server/server.hpp"
#include "core/state/state.hpp"
#include "core/wire/rpc/messages.hpp"
#include "core/world/world.hpp"

namespace core::server {

/// Whoever asked by RPC, and is owed an answer.
struct Caller {
  world::StreamId connection;
  wire::rpc::CallId call;
};

/// From which on all servers know deployments, drains and launches.
inline constexpr std::uint32_t level_of_deployments = 2;
/// ... and root keys.
inline constexpr std::uint32_t level_of_root_keys = 2;

/// What happens to several allocations at the same time is looked at once.
inline constexpr Duration gathering_window = 250ms;
/// For a time of the wall clock: it may be set, and that bounds how late it is noticed.
inline constexpr Duration longest_wait = 1min;

/// What became of a proposal.
struct Outcome {
  std::uint64_t index = 0;                                            // of the state that it was applied to
  std::string error{};                                                // why it was not, when it was not
  wire::rpc::FailureCode code = wire::rpc::FailureCode::unavailable;  // of `error`
  bool is_applied() const { return error.empty(); }
};
using Continuation = std::function<void(Now, const Outcome&, Effects&)>;

struct Proposal {
  Continuation then{};
  /// They hear of a refusal, and at the latest when leadership ends. Where `then` is empty they hear of success, too.
  std::vector<Caller> owed{};
  /// A part of a state that an operator restores: the last one lets nothing else be proposed until it is applied.
  bool restores = false;
};

/// The server that leads, as its duties see it.
class Leader {
 public:
  virtual const Config& config() const = 0;
  virtual const state::State& state() const = 0;
  virtual Rng& rng() = 0;
  /// Of those that draw so often that they would change what others draw. They go on from one leadership to the next.
  struct Chances {
    Rng heartbeats, twins, identities;
  };
  virtual Chances& chances() = 0;
  virtual NodeCredentials& credentials() = 0;
  /// Whether all servers of the region know that level: only then may be written what needs it.
  virtual bool knows(std::uint32_t level) const = 0;
  /// The RPC addresses of the region's servers that are alive.
  virtual std::vector<std::string> server_addresses() const = 0;
  virtual void propose(Now now, state::Command command, Proposal proposal, Effects& effects) = 0;
  /// Asks the HTTP API of another region. `then` hears the whole answer (ApiReply) or why there is none (Failure),
  /// unless leadership has ended meanwhile. A request with a `node_id` goes to that node of this region instead.
  using RegionAnswer = std::function<void(Now, const wire::rpc::Body&, Effects&)>;
  virtual void ask_region(std::string region, wire::rpc::ApiForward request, RegionAnswer then, Effects& effects) = 0;
  /// Names a computation, whose end comes as world::Computed.
  virtual world::ComputeToken next_computation() = 0;
  /// Metrics that go on from one leadership to the next.
  virtual void count(const char* metric, std::uint64_t more) = 0;

 protected:
  Leader() = default;
  Leader(const Leader&) = default;
  Leader& operator=(const Leader&) = default;
  ~Leader() = default;
};

inline void log(Effects& effects, world::LogLevel level, std::string module, std::string message,
                std::vector<world::LogField> fields = {}) {
  effects.world.push_back(world::Logged{level, std::move(module), std::move(message), std::move(fields)});
}

inline void reply(const Caller& caller, wire::rpc::Body body, Effects& effects) {
  effects.outputs.push_back(Reply{caller.connection, caller.call, std::move(body)});
}

inline void refuse(const Caller& caller, wire::rpc::FailureCode code, std::string_view why, Effects& effects) {
  reply(caller, wire::rpc::Failure{std::string(why), code}, effects);
}

}  // namespace core::server
