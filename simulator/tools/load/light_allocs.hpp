// Stands in for an agent's allocation runners, at a hundredth of their memory. The agent still registers, sends
// heartbeats, chooses its server and watches for allocations, but is told that it has none. This class takes the lists
// instead, fetches the allocations and reports on them, with the messages and the batching of a real client.
//
// Tasks start at once, turn healthy on time, and run until they are stopped. There are no services, checks, identities,
// templates or lifecycle hooks.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/client/servers/outage_backoff.hpp"
#include "core/model/allocation.hpp"
#include "core/wire/rpc/messages.hpp"
#include "simulator/tools/load/tally.hpp"

namespace simulator::load {

/// What the allocations of one evaluation and group have in common.
struct LightGroup {
  std::string namespace_;
  std::string job_id;
  std::map<std::string, core::Duration> kill_timeouts;  // by task
};

class LightAllocs {
 public:
  using Envelope = core::wire::rpc::Envelope;
  /// By evaluation ID and group. All clients share one.
  using Groups = std::map<std::pair<std::string, std::string>, LightGroup>;
  struct Out {
    std::vector<Envelope> to_server;  // on the connection of the agent's last watch
    std::vector<Envelope> to_agent;   // from that connection
  };

  LightAllocs(Groups& groups, Tally& tally, std::uint64_t seed = 0) : groups_(groups), tally_(tally), rng_(seed) {}

  /// Adapts the agent's watch, which is about to be sent.
  void watch(core::Instant now, core::wire::rpc::CallId call, core::wire::rpc::NodeAllocsWanted& wanted);
  void registered(std::uint64_t index);
  /// A server has answered a heartbeat, so a report that is waiting goes at once.
  void heartbeat_answered();
  /// Returns false if the reply is for the agent.
  bool take(core::Now now, const Envelope& reply, Out& out);
  /// The connection of the last watch has closed, or the next watch uses another one.
  void disconnected();
  void wake(core::Now now, Out& out);
  core::Instant deadline() const;

 private:
  struct Held {
    const Groups::value_type* group = nullptr;
    std::uint64_t modify_index = 0;
    core::WallTime started_at{};
    core::WallTime healthy_at{};  // unset until then
    core::WallTime stopped_at{};
  };

  core::wire::rpc::CallId send(core::wire::rpc::Body body, Out& out);
  void listed(core::Instant now, const core::wire::rpc::NodeAllocs& list, Out& out);
  void pull(core::Instant now, Out& out);
  void end_watch(core::Instant now, Out& out);
  void put(core::Now now, const core::model::Allocation& alloc);
  void note_change(core::Now now, const std::string& id);
  core::model::Allocation report_of(const std::string& id, const Held& held) const;

  Groups& groups_;
  Tally& tally_;
  core::Rng rng_;
  core::client::OutageBackoff outage_;
  std::map<std::string, Held> held_;
  std::multimap<core::Instant, std::string> healthy_by_;
  bool is_connected_ = false;
  bool is_in_step_ = false;  // `held_` matches the last list
  std::uint64_t calls_ = 0;

  core::wire::rpc::CallId watch_{};
  core::wire::rpc::NodeAllocsWanted wanted_;  // as last sent
  core::Instant watched_at_;                  // when the agent made that call
  core::wire::rpc::CallId pull_{};
  core::wire::rpc::NodeAllocs empty_list_;  // answers the watch once all is fetched
  std::vector<std::string> to_pull_;

  core::wire::rpc::CallId report_{};
  std::set<std::string> unreported_;
  std::vector<std::string> in_report_;
  core::Instant report_at_ = core::Instant::never();
  std::uint64_t life_ = 0;
  std::uint64_t reports_ = 0;
};

}  // namespace simulator::load
