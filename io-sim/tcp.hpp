// TCP as Linux runs it, with the options of core/world/stream_options.hpp.
//
// A cut is silent. What it stops is sent again after 200 ms, and then after twice as long each time, so a connection
// stays dead for a while after the cut has healed. Each end gives up by itself: when its data or its keep-alive probes
// have been unacknowledged for Timings::stream_timeout. The other end learns of that only from a reset.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/world/net.hpp"
#include "io-sim/clock.hpp"
#include "io-sim/network.hpp"

namespace io_sim {

class World;

class Tcp {
 public:
  explicit Tcp(World& world) : world_(world) {}

  void open(NodeId from, const core::world::OpenStream& open, bool tls);
  void send(NodeId node, core::world::SendStream& send);
  void close(NodeId node, core::world::StreamId stream);
  /// The node's process ends. Its kernel closes the connections, unless the machine has lost its power.
  void process_ends(NodeId node, bool kernel_lives);
  /// A firewall drops all further packets of the connections that are open between the two.
  void forget(NodeId one, NodeId other);
  /// Call when a path may have broken. Keep-alive probes are played only on such paths, because others always answer.
  void paths_changed();
  /// Sends and delivers what is due from one end. World calls it at the times that were scheduled.
  void move(std::uint64_t id, bool from_acceptor);

 private:
  struct Chunk {
    enum class What { connect, connected, tls_wanted, secured, bytes, close } what = What::bytes;
    std::string bytes{};  // or the reason of a close
    TrueTime arrives{};
    bool is_sent_again = false;
  };
  struct End {
    NodeId node = 0;
    std::uint64_t stream = 0;     // the ID by which the process knows it; 0: it has closed it, or has not accepted it
    bool has_socket = false;      // false: the kernel answers with a reset
    std::vector<Chunk> sent{};    // on the way to the other end, in order
    std::vector<Chunk> unsent{};  // waiting for a link of limited bandwidth
    std::size_t unsent_bytes = 0;
    std::size_t offset = 0;  // into the first of `unsent`
    TrueTime may_send_at{};
    std::optional<TrueTime> unacknowledged_since{};
    TrueTime retry_at{};
    core::Duration retry_after{};
    TrueTime heard{};
    bool is_probing = false;
  };
  struct Connection {
    std::array<End, 2> ends;  // the opener's, then the acceptor's
    core::world::Listener listener = core::world::Listener::rpc;
    bool tls = false;
    bool is_connected = false;  // as the opener sees it
    bool is_forgotten = false;
  };

  /// The end that the process knows by this ID, as the connection's number (0: none) and whether it is the acceptor's.
  std::pair<std::uint64_t, bool> find(NodeId node, core::world::StreamId stream) const;
  bool passes(const Connection& connection, bool from_acceptor, std::size_t bytes = 0) const;
  void push(std::uint64_t id, bool from_acceptor, Chunk chunk);
  void transmit(std::uint64_t id, bool from_acceptor, Chunk chunk);
  void transmit_unsent(std::uint64_t id, bool from_acceptor);
  void back_off(std::uint64_t id, bool from_acceptor);
  void arrive(std::uint64_t id, bool from_acceptor, Chunk chunk);
  void accept(std::uint64_t id);
  void watch(std::uint64_t id, bool is_acceptor);
  void probe(std::uint64_t id, bool is_acceptor, TrueTime silent_since);
  /// Removes the socket of one end, and tells its process.
  void abort(std::uint64_t id, bool is_acceptor, const std::string& reason);

  World& world_;
  std::vector<std::unique_ptr<Connection>> connections_ = std::vector<std::unique_ptr<Connection>>(1);  // null: ended
  bool is_scan_due_ = false;
};

}  // namespace io_sim
