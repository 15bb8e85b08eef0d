// What the server's parts share: the context of an event, the notices and the table of calls.
//
// A part calls only the parts that come before it in server.cpp, and reaches later ones with a notice. Notices are
// queued and delivered after their sender has returned. So are the outputs of Consensus.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/queue.hpp"
#include "core/parts/calls.hpp"
#include "core/server/leader/duty.hpp"

namespace core::server {

/// The disk has been read, and Raft is running.
struct Started {};
/// A gossip member has joined, changed or gone.
struct MembersChanged {};
/// Gossip has handled an event.
struct GossipRan {
  bool has_left = false;  // this server has just left the pool
};
/// An answer of the leader has shown how far its state is.
struct LeaderIndexSeen {
  std::uint64_t index = 0;
};
/// This server has stopped keeping up with the log, or keeps up again.
struct ImpairmentChanged {
  bool is_impaired = false;
};
using Notice = std::variant<Started, MembersChanged, GossipRan, LeaderIndexSeen, ImpairmentChanged>;

struct Turn {
  Now now;
  Effects& effects;
  base::Queue<Notice>& notices;
  world::Effects& out = effects.world;
  bool needs_scheduling = false;  // Raft or a duty has run, so evaluations may be ready

  void tell(Notice notice) { notices.back_end().push_back(notice); }
  void output(Output&& one) { effects.outputs.push_back(std::move(one)); }
  void reply(const Asked& asked, wire::rpc::Body body) { output(Reply{asked.connection, asked.call, std::move(body)}); }
  void log(world::LogLevel level, std::string module, std::string message, std::vector<world::LogField> fields = {}) {
    server::log(effects, level, std::move(module), std::move(message), std::move(fields));
  }
};

inline wire::rpc::Failure no_leader() { return {"No cluster leader", wire::rpc::FailureCode::no_leader}; }

using Calls = parts::Calls<Turn>;

/// Opens a call and returns the token for its effect. `then(Turn&, Answer&)` receives the answer. The call has no
/// timeout or description here, because the agent describes it and enforces the timeouts of RPCs.
template <class Answer, class Then>
std::uint64_t open_call(Calls::Owner& owner, Then then) {
  return owner
      .open<Answer>(Instant{}, {.what = "the agent", .limit = Duration::max(), .is_listed = false}, std::move(then))
      .value;
}

}  // namespace core::server

template <>
struct core::parts::CallKind<core::server::Answered> {
  static server::Answered timed_out(Ticket ticket, const std::string& message) {
    return {{ticket.value}, wire::rpc::Failure{message, wire::rpc::FailureCode::unavailable}};
  }
  static void cancel(server::Turn&, Ticket) {}
};
