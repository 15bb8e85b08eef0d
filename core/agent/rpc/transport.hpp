// RPC connections and the calls on them: one connection to each address, opened when first needed and kept;
// either side of a connection may call the other.
//
// Invariant: every call that is made ends exactly once, by its reply or by a Failure (the connection broke, its time
// ran out, or it could not be sent at all). The Failure has the code `not_sent` only if no byte of the call has left.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/agent/rpc/peer_names.hpp"
#include "core/agent/rpc/refused_by.hpp"
#include "core/base/address.hpp"
#include "core/base/metric.hpp"
#include "core/wire/rpc/framing.hpp"
#include "core/world/world.hpp"

namespace core::agent {

/// A connection, by the stream that carries it; zero is this agent itself.
using ConnectionId = world::StreamId;

class Transport {
 public:
  struct Config {
    wire::rpc::Hello hello;  // who we are
    Duration call_timeout = 10s;
    world::RpcTls tls;
    /// Whoever connects has said who it is by then (limits.rpc_handshake_timeout); zero: there is no such time.
    Duration handshake_timeout = 5s;
    Duration keepalive =
        30s;  // of silence, while an answer is awaited, before the other side is asked whether it lives
    /// With a server of another region: until it is reached, and of silence after a call, before it is asked whether it
    /// lives, and until it says so. Regions are cut off from each other more often than servers of one are.
    Duration region_patience = 3s;
    std::size_t max_held_bytes = 256 * 1024 * 1024;  // of frames that are not whole yet, of all connections
    // What may wait for a connection that is being made: one frame of the longest, and what else there is.
    std::size_t max_waiting_bytes = wire::rpc::max_frame_bytes + 8 * 1024 * 1024;
  };

  /// Somebody asks us. To be answered with reply().
  struct Asked {
    ConnectionId connection;
    wire::rpc::CallId call;
    wire::rpc::Body body;
  };
  /// A call of ours is answered. With `more`, further answers follow.
  struct Answered {
    wire::rpc::CallId call;
    wire::rpc::Body body;
    bool more = false;
  };
  /// The other side of an accepted connection said who it is.
  struct Identified {
    ConnectionId connection;
    wire::rpc::Hello hello;
  };
  /// A connection is gone; `address` is where we had opened it to.
  struct Lost {
    ConnectionId connection;
    std::optional<Address> address;
    std::string reason;
    bool accepted = false;
  };
  /// Another connection to this address is to take an older one's place: open() makes it.
  struct Replaced {
    Address address;
  };
  using Output = std::variant<Asked, Answered, Identified, Lost, Replaced>;

  explicit Transport(Config config) : config_(std::move(config)) {}

  // What happened on the network. A stream that was not accepted or opened here is left alone (false).
  void accepted(Now now, world::StreamId stream, const Address& peer);
  bool connected(world::StreamId stream, world::Effects& effects);
  bool received(Now now, world::StreamId stream, std::string_view bytes, std::vector<Output>& out,
                world::Effects& effects);
  bool closed(Now now, world::StreamId stream, const std::string& reason, std::vector<Output>& out);
  /// TLS is spoken from here on: the other side is believed by its certificate's names, or turned away.
  bool secured(Now now, const world::StreamSecured& what, std::vector<Output>& out, world::Effects& effects);
  /// In upgrade mode, a stream whose other side does not speak TLS is opened again without, and what was to be sent on
  /// it goes there. To be asked before closed(); false: it was another end.
  bool speaks_plain(const world::StreamClosed& what, world::StreamId& next_stream, world::Effects& effects);
  /// How connections are protected from now on. Those that would not be made any more are replaced, without a call
  /// lost: new calls take a new connection, and the old one ends with its last answer.
  void set_tls(Now now, const world::RpcTls& tls, std::vector<Output>& out, world::Effects& effects);
  /// Servers at `to` are of that region, and show so by their certificate. Our own, unless it is said.
  void expect_region(const Address& to, const std::string& region);
  /// The client's node has its id: told on all connections of ours, now and later.
  void introduce(const std::string& node_id, world::Effects& effects);
  /// Ends calls whose time has run out.
  void wake(Now now, std::vector<Output>& out, world::Effects& effects);
  Instant deadline() const;

  /// Asks; `wait` is how long the other side may take on purpose (blocking queries). `next_stream`
  /// is the id for a connection that must be opened; it moves on by 4 then (gossip has the even ids between).
  wire::rpc::CallId call(Now now, const Address& to, wire::rpc::Body body, Duration wait, world::StreamId& next_stream,
                         world::Effects& effects);
  /// Asks the other side of a connection that it opened to us. The connection must be open.
  wire::rpc::CallId call_back(Now now, ConnectionId connection, wire::rpc::Body body, Duration wait,
                              world::Effects& effects);
  /// Makes a connection, unless there is one, so that the other side can call us.
  void open(const Address& to, world::StreamId& next_stream, world::Effects& effects) {
    connection_to(to, next_stream, effects);
  }
  /// Says without waiting for an answer. Lost where the other side has just refused us, as on a broken network.
  void tell(Now now, const Address& to, wire::rpc::Body&& body, world::StreamId& next_stream, world::Effects& effects);
  /// Answers a call; nothing happens when the connection is gone.
  void reply(ConnectionId connection, wire::rpc::CallId call, wire::rpc::Body body, bool more, world::Effects& effects);
  /// More of what a call asked, while it is being answered.
  void add(wire::rpc::CallId call, wire::rpc::ApiMore more, world::Effects& effects);
  /// Forgets a call, and tells the other side that nobody waits any more.
  void cancel(wire::rpc::CallId call, world::Effects& effects);

  /// How long a call may take beyond its `wait`.
  Duration call_timeout() const { return config_.call_timeout; }
  /// By Nomad's names, without the "nomad." before them.
  std::vector<base::Metric> metrics() const;

  /// What whoever made that connection says of itself; empty where it has said nothing.
  const std::string& region_of(ConnectionId connection) const;
  bool is_open(ConnectionId connection) const { return connections_.contains(connection); }
  /// Whether this agent has made the connection.
  bool is_ours(ConnectionId connection) const {
    const auto found = connections_.find(connection);
    return found != connections_.end() && !found->second.accepted;
  }

 private:
  struct Connection {
    bool accepted = false;
    bool ready = false;
    std::string node_id{};  // of who connected
    bool greeted = false;
    Instant greet_by = Instant::never();
    std::string region{};  // of whoever made it
    Address peer;
    wire::rpc::FrameReader reader;
    std::string waiting;  // to be sent once connected
    std::set<wire::rpc::CallId> calls;
    Instant last_heard{};
    Instant last_sent{};                      // when a call was last made on it
    std::optional<wire::rpc::CallId> ping{};  // is unanswered
    bool tls = false;                         // it speaks TLS, or is to
    Instant reach_by = Instant::never();      // a server of another region, or it is given up
    bool reached = false;                     // somebody listens there; the handshake is under way
    std::vector<std::string> names{};         // of the other side's certificate
    PeerRole role = PeerRole::any;
    // Another has taken its place: it ends with the last answer, but not before this.
    std::optional<Instant> retired_until{};
    std::set<wire::rpc::CallId> answering{};  // the other side's calls, on connections of ours
    Instant plain_until = Instant::never();   // from then on nothing new is taken without TLS
  };
  struct Pending {
    ConnectionId connection;
    Instant made;
    Instant deadline;
    bool streaming = false;
    std::optional<wire::rpc::Failure> unsent{};  // why it never left; told at the deadline, which is at once
  };

  ConnectionId connection_to(const Address& to, world::StreamId& next_stream, world::Effects& effects);
  /// Why it cannot be sent; nothing when it is, or waits for its connection.
  std::optional<wire::rpc::Failure> send(ConnectionId id, const wire::rpc::Envelope& envelope, world::Effects& effects);
  wire::rpc::CallId start(Now now, ConnectionId id, wire::rpc::Body&& body, Duration wait, world::Effects& effects);
  /// Why no connection to it is made now; empty: there is one, or may be.
  std::string why_not_dialled(Now now, const Address& to) const;
  /// A call that ends at once, with this error.
  wire::rpc::CallId fail_at_once(Now now, std::string why);
  void take(Now now, ConnectionId id, Connection& connection, wire::rpc::Envelope&& envelope, std::vector<Output>& out);
  void end_call(wire::rpc::CallId call);
  /// Why the first that came on an accepted connection is no greeting of ours; empty: it is one.
  std::string greet(ConnectionId id, Connection& connection, const wire::rpc::Envelope& first);
  void refuse(Now now, ConnectionId id, const std::string& why, std::vector<Output>& out, world::Effects& effects);
  Instant look_at(const Connection& connection) const;
  /// False if look_at() gives no time for any connection.
  bool awaits_anybody() const { return !pending_.empty() || !regions_.empty(); }
  void ping_the_silent(Now now, std::vector<Output>& out, world::Effects& effects);
  bool is_in_another_region(const Connection& connection) const {
    return !connection.accepted && regions_.contains(connection.peer);
  }
  void drop(ConnectionId id, const std::string& reason, std::vector<Output>& out);
  world::Effect opening(ConnectionId id, const Connection& connection) const;
  /// Why what comes on this connection is not heard; empty: it is.
  std::string not_protected(const Connection& connection) const;
  /// The same of one thing that it says.
  std::string why_not_heard(Now now, const Connection& connection, const wire::rpc::Envelope& what) const;
  /// Whether the operator has not been told of this for a while: who is refused comes again at once.
  bool is_news(Now now, const Connection& connection, const std::string& what);
  void retire(Now now, ConnectionId id, std::vector<Output>& out);
  void close_when_done(Now now, ConnectionId id, std::vector<Output>& out, world::Effects& effects);
  static bool owes_nothing(const Connection& connection) {
    return connection.calls.empty() && connection.answering.empty();
  }

  Config config_;
  std::map<ConnectionId, Connection> connections_;
  std::map<Address, ConnectionId> opened_;  // ours, by where they go
  std::map<wire::rpc::CallId, Pending> pending_;
  std::set<std::pair<Instant, wire::rpc::CallId>> deadlines_;
  std::set<std::pair<Instant, ConnectionId>> greetings_;  // that are awaited
  wire::rpc::CallId last_call_;
  std::size_t held_bytes_ = 0;              // by the readers
  std::map<Address, std::string> regions_;  // of servers of other regions
  std::set<ConnectionId> retired_;
  RefusedBy refused_by_;
  std::map<std::string, Instant> told_;  // of refusals, and when they are told again
  std::uint64_t accepted_ = 0, requests_ = 0, refused_ = 0, silent_ = 0;
};

}  // namespace core::agent
