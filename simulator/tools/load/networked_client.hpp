// A production agent in a simulated world whose streams use real sockets. All other effects stay simulated. RPC frames
// are inspected to measure heartbeat latency.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/agent/rpc/bulk.hpp"
#include "core/wire/rpc/framing.hpp"
#include "io-sim/world.hpp"
#include "simulator/tools/load/light_allocs.hpp"
#include "simulator/tools/load/limit_watch.hpp"
#include "simulator/tools/load/sockets.hpp"
#include "simulator/tools/load/tally.hpp"

namespace simulator::load {

/// State shared by all clients of a load test. The world is declared last because it owns the clients, which use the
/// other members.
struct Surroundings {
  Sockets sockets;
  Tally tally;
  LimitWatch limits;
  std::optional<LightAllocs::Groups> light_groups;  // set if the clients use LightAllocs
  io_sim::World world{0, {}};
};

class NetworkedClient final : public core::world::Machine, private Sockets::Owner {
 public:
  NetworkedClient(Surroundings& around, io_sim::NodeId node, core::agent::Config config, std::uint64_t seed)
      : around_(around), node_(node), agent_(std::move(config), seed) {
    if (around.light_groups) light_.emplace(*around.light_groups, around.tally, seed);
  }
  ~NetworkedClient() override;

  void handle(core::Now now, const core::world::Event& event, core::world::Effects& effects) override;
  core::Instant deadline() const override;

 private:
  using CallId = core::wire::rpc::CallId;
  struct Connection {
    core::world::StreamId stream;
    core::Address server;
    core::WallTime opened;
    bool is_answered = false;
    bool has_sent = false;
    core::wire::rpc::FrameReader sent{true};
    core::wire::rpc::FrameReader received{false};
    core::agent::BulkReceiver pieces{};
    // The IDs of the calls in flight, and the time at which the pending heartbeat was sent.
    CallId registration{}, heartbeat{}, watch{};
    core::WallTime heartbeat_sent{};
  };
  using Connections = std::map<Sockets::Socket, Connection>;

  /// Executes a stream effect on a real socket, or counts a log line. Returns false for any other effect, which the
  /// simulated world must handle.
  bool carry_out(const core::world::Effect& effect);
  void open(const core::world::OpenStream& open);
  void send(Sockets::Socket socket, Connection& connection, std::string_view bytes);
  void note_sent(Connection& connection, const core::wire::rpc::Envelope& call);
  void note_received(Connection& connection, const core::wire::rpc::Envelope& reply, core::WallTime arrived);
  void run_light(core::Now now);
  void set_watch(Connection& connection, CallId call);
  void forget(Connections::iterator connection);
  Connections::iterator find(core::world::StreamId stream);
  void tell(core::world::Event event);

  void connected(Sockets::Socket socket) override;
  void received(Sockets::Socket socket, std::string_view bytes, core::WallTime arrived) override;
  void closed(Sockets::Socket socket, std::string reason) override;

  Surroundings& around_;
  io_sim::NodeId node_;
  core::agent::Agent agent_;
  core::Instant agent_deadline_ = agent_.deadline();  // cached, because most events of a light client bypass the agent
  core::Instant now_;
  Connections connections_;
  std::optional<LightAllocs> light_;
  core::world::StreamId light_stream_{};  // of the agent's last watch
  /// What has arrived for `light_` to sort out in the next handle() call.
  std::vector<std::pair<core::world::StreamId, core::wire::rpc::Envelope>> unsorted_;
  std::vector<core::world::Event> arrived_;  // socket events to pass to the agent in the next handle() call
  std::uint32_t watches_ = 0;                // connections with an open blocking query for allocations
  std::set<std::string> failed_last_;        // the URLs of flapping checks whose last request failed
  bool is_registered_ = false;
};

}  // namespace simulator::load
