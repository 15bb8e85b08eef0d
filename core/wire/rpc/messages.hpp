// What agents say to each other on the RPC port. One envelope a frame (framing.hpp); the bodies below are
// the alternatives of its `oneof`, and the proto file is the contract.
//
// A call is a request with an id of the caller's choice; its reply carries the same id. Replies may come in
// any order. A reply with `more` is followed by others of the same call.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/variant.hpp"
#include "core/model/acl.hpp"
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "core/model/volume.hpp"
#include "core/raft/message.hpp"

namespace core::wire::rpc {

using CallId = base::Strong<struct CallIdTag>;

/// Why a call failed, for programs to decide by.
enum class FailureCode {
  unspecified,
  not_sent,   // the call never left this agent, so it is safe to make it again
  timed_out,  // it may have been carried out
  no_leader,
  node_not_found,
  wrong_secret,
  invalid_identity,
  second_agent,
  too_large,
  refused,      // the caller may not ask this; no other server would answer differently
  unavailable,  // the connection broke, or this server cannot answer now; it may have been carried out
  no_path_to_node,
  leadership_transfer,  // nothing was written, and the next leader may be asked
};
BOOST_DESCRIBE_ENUM(FailureCode, unspecified, not_sent, timed_out, no_leader, node_not_found, wrong_secret,
                    invalid_identity, second_agent, too_large, refused, unavailable, no_path_to_node,
                    leadership_transfer)

/// Said once by the side that connected, before anything else.
struct Hello {
  std::uint32_t version = 1;
  std::string region;
  std::string name;
  std::string server_id;      // of a server
  std::string node_id;        // of a client
  bool takes_pieces = false;  // it knows Piece and Receipt. If the other side does too, it says so with a Receipt
};

// --- from clients -------------------------------------------------------------------------------------

/// A client registers its node, or what has changed of it. Answered by NodeHeard.
struct NodeRegister {
  std::shared_ptr<const model::Node> node;  // large, as are few bodies
  std::uint64_t life = 0;                   // of the agent: another each time that it starts
  std::string introduction{};               // the token that an operator gave it for its first time
  std::string identity{};                   // the node's, which it has
  bool wants_identity = false;              // it has none, or is to have another
};
// In the messages below `secret_id` is the node's secret, or the identity that servers have signed for the node.
// Whoever shows neither gets one of these failures.
inline constexpr std::string_view other_secret_text = "node secret ID does not match";
inline constexpr std::string_view invalid_identity_text = "the identity of the node is not valid";

/// What is about to stop, in an agent's last heartbeat: the agent alone, or its machine with all tasks.
enum class Stop { none, agent, machine };
BOOST_DESCRIBE_ENUM(Stop, none, agent, machine)

/// The heartbeat. Answered by NodeHeard; by a failure "node not found" when the servers do not know the node.
struct NodeHeartbeat {
  std::string node_id;
  std::string secret_id;
  model::NodeStatus status = model::NodeStatus::ready;
  std::uint64_t life = 0;
  std::uint64_t stamp = 0;  // the last that it was told
  bool wants_identity = false;
  bool is_quick = false;  // the next one follows within NodeHeard::quick_interval
  Stop stop = Stop::none;
  Duration stop_grace{};  // with Stop::agent: how long the servers are to wait for it; zero: the leader decides
};
struct NodeHeard {
  Duration heartbeat_ttl{};
  std::vector<std::string> servers;  // "ip:port" of the region's servers
  std::uint64_t index = 0;
  bool has_leader = true;
  std::uint64_t stamp = 0;     // zero: the one before counts on
  std::string identity{};      // signed anew for the node; empty: it keeps the one that it has
  bool ineligible = false;     // for the labels of the client's metrics
  bool stores_health = false;  // see Done
  bool wants_devices = false;  // all servers can store devices, and have none for this node
  /// Of what the servers have stored of the registration. Clients only compare it. Zero: an earlier release.
  std::uint64_t node_hash = 0;
  Duration quick_interval{};  // between quick heartbeats; zero: the leader wants none
};
/// The failure that another agent under the node's ids gets.
inline constexpr std::string_view second_agent_text = "another agent runs under this node's ID";
/// A client leaves: its node is drained, until the agent is started again. Answered by Done.
struct NodeLeave {
  std::string node_id;
  std::string secret_id;
  std::uint64_t life = 0;  // zero: a client of an earlier release
  Duration deadline{};     // of the drain; zero: all allocations stop at once
  bool ignore_system_jobs = false;
};
/// Waits until something about the node's allocations is newer than `min_index`. Answered by NodeAllocs.
struct NodeAllocsWanted {
  std::string node_id;
  std::string secret_id;
  std::uint64_t min_index = 0;
  Duration max_wait{};
  /// How many allocations the last list had. A shorter list is news, too: a deletion raises no index.
  std::uint64_t listed = 0;
  bool takes_changes = false;            // the answer may leave out allocations that have not changed since `min_index`
  std::vector<std::string> kept_jobs{};  // "NAMESPACE/ID" of the allocations that it keeps from a state that was lost
};
/// All allocations that the node should know of, with the index of each one's last change by the servers, and of the
/// state that says so.
struct NodeAllocs {
  std::uint64_t index = 0;
  std::map<std::string, std::uint64_t> alloc_modify_indexes;
  std::uint64_t state_index = 0;
  std::vector<std::string> waiting{};     // those that must not start yet: what they replace still runs on another node
  std::uint64_t unchanged = 0;            // how many allocations were left out of `alloc_modify_indexes`
  std::string cluster_id{};               // of the state, which a snapshot keeps; empty: an earlier release
  std::vector<std::string> known_jobs{};  // those of `kept_jobs` that this state has
  std::vector<std::string> ended{};       // only in a client's first list: those that the state knows to have ended
};
/// Answered by Allocs. `min_index`: answer from a state at least this new.
/// The answer has only allocations of `node_id`. Releases before 0.6.0 name no node (NodePaths::add_credential).
struct AllocsWanted {
  std::vector<std::string> ids;
  std::uint64_t min_index = 0;
  std::string node_id{};
  std::string secret_id{};
};
struct Allocs {
  std::vector<model::Allocation> allocs;
};
/// What became of the node's allocations. Answered by Done. Reports are ordered by life, which is the index that the
/// node's last registration was answered with, and then by number: a call that was given up may still arrive.
struct AllocsUpdate {
  std::string node_id;
  std::string secret_id;
  std::vector<model::Allocation> allocs;
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  std::vector<std::string> stranded{};  // allocations that cannot work here any more, and are to be replaced
  std::uint64_t node_hash = 0;          // with `stranded`: from the answer to the registration that gives the reason
};
struct Done {
  std::uint64_t index = 0;
  bool stores_health = false;  // all servers can store `unhealthy_checks` and `tasks_stopping` of an AllocsUpdate
};
/// A client asks for a claim on a CSI volume, again and again until the volume is attached to its node. Answered by
/// CsiClaimGranted, or by a Failure that says what it waits for.
struct CsiClaimWanted {
  std::string node_id;
  std::string secret_id;
  std::string alloc_id;
  std::string volume_id;
};
struct CsiClaimGranted {
  std::shared_ptr<const model::CsiVolume> volume;  // with this claim alone
};

/// Who holds this secret? Answered by TokenFound, or by a failure for whoever showed it.
struct TokenWanted {
  std::string secret_id;
};
/// `token` is null for the empty secret, which is everybody's.
struct TokenFound {
  std::shared_ptr<const model::AclToken> token;
  std::vector<model::AclPolicy> policies;  // its own and those of its roles
};

// --- between any two agents ---------------------------------------------------------------------------

/// An HTTP API request handed on: to the leader, to a server, or to the client that runs an allocation.
struct ApiForward {
  std::string method;
  std::string target;
  std::map<std::string, std::string> headers;
  std::string body;
  std::string node_id;  // not empty: for this client, through whichever server it is connected to
  std::uint32_t hops = 0;
};
/// Its answer; a streamed body comes as several with `more`.
struct ApiReply {
  std::uint32_t status = 200;
  std::map<std::string, std::string> headers;
  Bytes body;
  bool more = false;
  FailureCode code{};  // set when the request did not reach whoever was to answer it
};
/// What to decide by, also for a reply from an earlier release, which has no code.
FailureCode code_of(const ApiReply& reply);
inline constexpr std::string_view no_path_to_node_text = "No path to node";
/// More of what was forwarded: a message of the websocket that the request has become.
struct ApiMore {
  Bytes message;
};
/// The caller of a streamed or waiting call has gone.
struct Cancel {};

/// Before bootstrap: whom does your Raft know? Answered by RaftPeers.
struct RaftPeersWanted {};
struct RaftPeers {
  std::vector<std::string> server_ids;
  std::vector<std::string> candidates;  // with whom it would bootstrap, sorted; empty: it does not, or knows too few
};
/// One message of Raft. Not answered; Raft answers for itself. For whom it is stands in it, since an address may be
/// another server's by now, even one of another cluster.
struct RaftCarried {
  std::string from;  // server ids
  std::string to;
  raft::Message message;
  std::string cluster{};  // that the sender's log belongs to; empty: not named yet, or by the first release
  // With vote messages: the last committed entry that the sender holds (core/server/consensus/commit_witness.hpp).
  std::uint64_t committed_term = 0;
  std::uint64_t committed_index = 0;
};

/// From the side that accepted a connection without TLS and now wants all to speak it: another connection is to take
/// this one's place. What is under way on this one is still answered. Not answered.
struct NewConnectionWanted {};

/// A part of a large frame, so that other frames can pass it. The envelope has the `call` and `reply` of that frame. A
/// last piece without bytes withdraws the frame.
struct Piece {
  Bytes bytes;
  bool is_last = false;
};
/// Confirms that data is arriving. Not answered.
struct Receipt {
  std::uint64_t pieces = 0;  // how many have arrived on this connection
};

/// A server of a managed cluster asks another for the gossip keys. Its TLS key proves that it may, so this is never
/// forwarded. Answered by GossipKeysFound.
struct GossipKeysWanted {};
struct GossipKeysFound {
  std::uint64_t index = 0;          // of the state's row that has them
  std::vector<std::string> keys{};  // in base64, the primary first
};

/// The call failed. `message` is Nomad's text, for people: "No cluster leader", "node not found", ...
struct Failure {
  std::string message;
  FailureCode code{};
};
/// What to decide by, also for a failure from an earlier release, which has no code.
FailureCode code_of(const Failure& failure);

struct BodyKinds
    : base::Alternatives<Hello, NodeRegister, NodeHeartbeat, NodeHeard, NodeLeave, NodeAllocsWanted, NodeAllocs,
                         AllocsWanted, Allocs, AllocsUpdate, Done, ApiForward, ApiReply, Cancel, RaftPeersWanted,
                         RaftPeers, RaftCarried, Failure, ApiMore, TokenWanted, TokenFound, NewConnectionWanted,
                         CsiClaimWanted, CsiClaimGranted, Piece, Receipt, GossipKeysWanted, GossipKeysFound> {};
using Body = base::Variant<BodyKinds, base::Copies::yes>;

struct Envelope {
  CallId call;  // 0 where there is nothing to answer
  bool reply = false;
  Body body;
};

BOOST_DESCRIBE_STRUCT(Hello, (), (version, region, name, server_id, node_id, takes_pieces))
BOOST_DESCRIBE_STRUCT(NodeRegister, (), (node, life, introduction, identity, wants_identity))
BOOST_DESCRIBE_STRUCT(NodeHeartbeat, (),
                      (node_id, secret_id, status, life, stamp, wants_identity, is_quick, stop, stop_grace))
BOOST_DESCRIBE_STRUCT(NodeHeard, (),
                      (heartbeat_ttl, servers, index, has_leader, stamp, identity, ineligible, stores_health,
                       wants_devices, node_hash, quick_interval))
BOOST_DESCRIBE_STRUCT(NodeLeave, (), (node_id, secret_id, life, deadline, ignore_system_jobs))
BOOST_DESCRIBE_STRUCT(NodeAllocsWanted, (), (node_id, secret_id, min_index, max_wait, listed, takes_changes, kept_jobs))
BOOST_DESCRIBE_STRUCT(NodeAllocs, (),
                      (index, alloc_modify_indexes, state_index, waiting, unchanged, cluster_id, known_jobs, ended))
BOOST_DESCRIBE_STRUCT(AllocsWanted, (), (ids, min_index, node_id, secret_id))
BOOST_DESCRIBE_STRUCT(Allocs, (), (allocs))
BOOST_DESCRIBE_STRUCT(AllocsUpdate, (), (node_id, secret_id, allocs, life, number, stranded, node_hash))
BOOST_DESCRIBE_STRUCT(Done, (), (index, stores_health))
BOOST_DESCRIBE_STRUCT(CsiClaimWanted, (), (node_id, secret_id, alloc_id, volume_id))
BOOST_DESCRIBE_STRUCT(CsiClaimGranted, (), (volume))
BOOST_DESCRIBE_STRUCT(TokenWanted, (), (secret_id))
BOOST_DESCRIBE_STRUCT(TokenFound, (), (token, policies))
BOOST_DESCRIBE_STRUCT(ApiForward, (), (method, target, headers, body, node_id, hops))
BOOST_DESCRIBE_STRUCT(ApiReply, (), (status, headers, body, more, code))
BOOST_DESCRIBE_STRUCT(ApiMore, (), (message))
BOOST_DESCRIBE_STRUCT(Cancel, (), ())
BOOST_DESCRIBE_STRUCT(RaftPeersWanted, (), ())
BOOST_DESCRIBE_STRUCT(RaftPeers, (), (server_ids, candidates))
BOOST_DESCRIBE_STRUCT(RaftCarried, (), (from, to, message, cluster, committed_term, committed_index))
BOOST_DESCRIBE_STRUCT(NewConnectionWanted, (), ())
BOOST_DESCRIBE_STRUCT(Piece, (), (bytes, is_last))
BOOST_DESCRIBE_STRUCT(Receipt, (), (pieces))
BOOST_DESCRIBE_STRUCT(GossipKeysWanted, (), ())
BOOST_DESCRIBE_STRUCT(GossipKeysFound, (), (index, keys))
BOOST_DESCRIBE_STRUCT(Failure, (), (message, code))
BOOST_DESCRIBE_STRUCT(Envelope, (), (call, reply, body))

}  // namespace core::wire::rpc

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<wire::rpc::Body>();
extern template const Type& type_of<wire::rpc::Envelope>();
}  // namespace core::describe

extern template class core::base::Variant<core::wire::rpc::BodyKinds, core::base::Copies::yes>;
