// Manages RPC connections and the calls on them. There is one outbound connection per address, which is opened on first
// use and kept open. Either side of a connection may call the other.
//
// A silent connection (silence.hpp) is replaced within seconds. Its reads fail at once, so that their callers can try
// elsewhere. Its writes and streams cannot be repeated, so they get `call_timeout` to recover. Large frames travel in
// pieces (bulk.hpp), and no call times out while those move.
//
// Invariant: every call ends exactly once, with a reply or a Failure (connection lost, timed out, or not sent). The
// code is `not_sent` only if no byte of the call was sent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/agent/rpc/bulk.hpp"
#include "core/agent/rpc/connection.hpp"
#include "core/agent/rpc/peer_names.hpp"
#include "core/agent/rpc/refused_by.hpp"
#include "core/agent/rpc/silence.hpp"
#include "core/agent/rpc/silence_judge.hpp"
#include "core/base/address.hpp"
#include "core/base/metric.hpp"
#include "core/wire/rpc/framing.hpp"
#include "core/world/world.hpp"

namespace core::agent {

/// Identifies a connection by its stream. Zero means this agent.
using ConnectionId = world::StreamId;

class Transport {
 public:
  struct Config {
    wire::rpc::Hello hello;  // identifies this agent
    Duration call_timeout = 10s;
    world::RpcTls tls;
    /// Time allowed for a peer's Hello (limits.rpc_handshake_timeout). Zero disables the timeout.
    Duration handshake_timeout = 5s;
    Duration keepalive = 30s;  // a peer that is silent this long during a blocking call is pinged
    /// The longest wait for a handshake or a ping in another region. It is short because another server can be tried.
    Duration region_patience = 3s;
    std::size_t max_held_bytes = 256 * 1024 * 1024;  // limit on buffered partial frames, across all connections
    // The send buffer limit while connecting: one maximum-size frame plus headroom.
    std::size_t max_waiting_bytes = wire::rpc::max_frame_bytes + 8 * 1024 * 1024;
    /// The address of this agent's server. Messages to it, or to no address, need no socket: see deliver_own().
    std::optional<Address> own_server{};
  };

  /// An incoming call. Respond with reply().
  struct Asked {
    ConnectionId connection;
    wire::rpc::CallId call;
    wire::rpc::Body body;
  };
  /// A reply to an outgoing call. If `more` is set, further replies follow.
  struct Answered {
    wire::rpc::CallId call;
    wire::rpc::Body body;
    bool more = false;
  };
  /// The peer of an inbound connection has identified itself.
  struct Identified {
    ConnectionId connection;
    wire::rpc::Hello hello;
  };
  /// A connection was closed. `address` is the dialed address of an outbound connection.
  struct Lost {
    ConnectionId connection;
    std::optional<Address> address;
    std::string reason;
    bool accepted = false;
  };
  /// The connection to this address must be replaced. Call open() to do so.
  struct Replaced {
    Address address;
  };
  using Output = std::variant<Asked, Answered, Identified, Lost, Replaced>;

  explicit Transport(Config config)
      : config_(std::move(config)), judge_({config_.call_timeout, config_.keepalive, config_.region_patience}) {}

  // Handlers for network events. connected(), received() and closed() return false for a stream that this Transport
  // does not own.
  void accepted(Now now, world::StreamId stream, const Address& peer);
  bool connected(world::StreamId stream, world::Effects& effects);
  bool received(Now now, world::StreamId stream, std::string_view bytes, std::vector<Output>& out,
                world::Effects& effects);
  bool closed(Now now, world::StreamId stream, const std::string& reason, std::vector<Output>& out);
  /// Handles a completed TLS handshake: accepts or rejects the peer based on its certificate names.
  bool secured(Now now, const world::StreamSecured& what, std::vector<Output>& out, world::Effects& effects);
  /// In upgrade mode, reconnects in plaintext if the peer does not support TLS, and keeps the queued data. Call before
  /// closed(). Returns false if the stream closed for another reason.
  bool speaks_plain(const world::StreamClosed& what, world::StreamId& next_stream, world::Effects& effects);
  /// Changes the TLS settings. Connections that no longer match are replaced without losing calls: new calls use a new
  /// connection, and the old one closes after its last reply.
  void set_tls(Now now, const world::RpcTls& tls, std::vector<Output>& out, world::Effects& effects);
  /// Requires the server at `to` to present a certificate for `region`. The default is the local region.
  void expect_region(const Address& to, const std::string& region);
  /// Announces the client's node ID on all current and future outbound connections.
  void introduce(const std::string& node_id, world::Effects& effects);
  /// Handles expired timers: fails timed-out calls, pings silent peers, and closes connections whose deadlines have
  /// passed.
  void wake(Now now, std::vector<Output>& out, world::Effects& effects);
  Instant deadline() const;

  /// Sends a call. `wait` is how long the peer may block (blocking queries). If a connection must be opened, it uses
  /// `next_stream`, which then advances by 4 (gossip uses the even IDs in between).
  wire::rpc::CallId call(Now now, const Address& to, wire::rpc::Body body, Duration wait, world::StreamId& next_stream,
                         world::Effects& effects);
  /// Calls the peer over an inbound connection, which must be open.
  wire::rpc::CallId call_back(Now now, ConnectionId connection, wire::rpc::Body body, Duration wait,
                              world::Effects& effects);
  /// Opens a connection to `to` if there is none, so that the peer can call this agent.
  void open(const Address& to, world::StreamId& next_stream, world::Effects& effects) {
    connection_to(to, next_stream, effects);
  }
  /// Sends a one-way message. The message is dropped during the backoff that follows a rejected connection to this
  /// peer.
  void tell(Now now, const Address& to, wire::rpc::Body&& body, world::StreamId& next_stream, world::Effects& effects);
  /// Replies to a call. Does nothing if the connection is closed.
  void reply(ConnectionId connection, wire::rpc::CallId call, wire::rpc::Body body, bool more, world::Effects& effects);
  /// Sends an additional message on a streaming call.
  void add(wire::rpc::CallId call, wire::rpc::ApiMore more, world::Effects& effects);
  /// Cancels a call and notifies the peer.
  void cancel(wire::rpc::CallId call, world::Effects& effects);

  /// Sets the time for the functions that are not given it.
  void advance(Now now) { now_ = now.instant; }
  /// Receives the messages between this agent and its own server.
  void deliver_own(std::vector<Output>& out);
  bool has_own_messages() const { return !own_messages_.empty(); }

  /// How long a call may take beyond its `wait`.
  Duration call_timeout() const { return config_.call_timeout; }
  /// Returns metrics with Nomad's names, without the "nomad." prefix.
  std::vector<base::Metric> metrics() const;

  /// Returns the region in the dialing side's Hello, or an empty string if there was none.
  const std::string& region_of(ConnectionId connection) const;
  bool is_open(ConnectionId connection) const { return connections_.contains(connection); }
  /// Whether the connection is outbound.
  bool is_ours(ConnectionId connection) const {
    const auto found = connections_.find(connection);
    return found != connections_.end() && !found->second.accepted;
  }
  /// Whether the connection is open, and the peer has not presented a client's certificate. Without verified names,
  /// any peer may be a server.
  bool may_be_server(ConnectionId connection) const {
    const auto found = connections_.find(connection);
    return found != connections_.end() && found->second.role != PeerRole::client;
  }

 private:
  using Connection = RpcConnection;
  struct Pending {
    ConnectionId connection;
    Instant deadline;
    bool streaming = false;
    bool is_prompt = false;
    bool is_read = false;                        // the caller loses nothing by asking again
    std::optional<wire::rpc::Failure> unsent{};  // the send error, reported at the next wake-up
  };

  ConnectionId connection_to(const Address& to, world::StreamId& next_stream, world::Effects& effects);
  /// Returns a failure, or nullopt if the envelope was sent or queued.
  std::optional<wire::rpc::Failure> send(ConnectionId id, wire::rpc::Envelope&& envelope, world::Effects& effects);
  wire::rpc::CallId start(Now now, ConnectionId id, wire::rpc::Body&& body, Duration wait, world::Effects& effects);
  /// Returns why `to` cannot be dialed now, or an empty string if it is connected or may be dialed.
  std::string why_not_dialled(Now now, const Address& to) const;
  /// Creates a call that fails immediately with `why`.
  wire::rpc::CallId fail_at_once(Now now, std::string why);
  /// Checks and handles one message. Returns why the connection must be closed, or an empty string.
  std::string admit(Now now, ConnectionId id, Connection& connection, wire::rpc::Envelope&& envelope,
                    std::vector<Output>& out, world::Effects& effects);
  void take(ConnectionId id, Connection& connection, wire::rpc::Envelope&& envelope, std::vector<Output>& out);
  void end_call(wire::rpc::CallId call);
  /// Validates the Hello on an inbound connection. Returns an error or an empty string.
  std::string greet(ConnectionId id, Connection& connection, const wire::rpc::Envelope& first);
  void refuse(Now now, ConnectionId id, const std::string& why, std::vector<Output>& out, world::Effects& effects);
  /// When the connection must next be pinged, replaced or closed.
  Instant look_at(const Connection& connection) const;
  void look(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects);
  void replace_silent(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects);
  void watch_way_back(Connection& inbound, const wire::rpc::Body& body, world::Effects& effects);
  void ping(ConnectionId id, world::Effects& effects);
  void drop(ConnectionId id, const std::string& reason, std::vector<Output>& out);
  world::Effect opening(ConnectionId id, const Connection& connection) const;
  /// Returns an error if the connection violates the TLS settings, or else an empty string.
  std::string not_protected(const Connection& connection) const;
  /// Returns an error if the TLS settings or the peer's role do not allow this message, and an empty string otherwise.
  std::string why_not_heard(Now now, const Connection& connection, const wire::rpc::Envelope& what) const;
  /// Returns true if this rejection should be logged. Logging is rate-limited, because rejected peers keep
  /// reconnecting.
  bool is_news(Now now, const Connection& connection, const std::string& what);
  void retire(Now now, ConnectionId id, std::vector<Output>& out);
  void close_when_done(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects);

  Config config_;
  std::map<ConnectionId, Connection> connections_;
  std::map<Address, ConnectionId> opened_;  // outbound connections by address
  std::map<wire::rpc::CallId, Pending> pending_;
  std::set<std::pair<Instant, wire::rpc::CallId>> deadlines_;
  std::set<std::pair<Instant, ConnectionId>> greetings_;  // deadlines of pending Hellos
  wire::rpc::CallId last_call_;
  std::size_t held_bytes_ = 0;              // bytes buffered by the frame readers
  std::map<Address, std::string> regions_;  // the region of each remote server
  std::set<ConnectionId> watched_;          // outbound connections, and inbound ones with calls of ours
  SilenceJudge judge_;
  std::vector<wire::rpc::Envelope> own_messages_;
  Instant now_;
  RefusedBy refused_by_;
  std::map<std::string, Instant> told_;  // when each rejection may be logged again
  std::uint64_t accepted_ = 0, requests_ = 0, refused_ = 0, silent_ = 0;
};

}  // namespace core::agent
