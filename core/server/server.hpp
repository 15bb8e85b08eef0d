// The server half of an agent: a Raft peer of its region, a gossip member of all regions, and, while it leads,
// the one who takes writes, hands evaluations to the scheduler, applies plans and watches the nodes.
//
// What came in is an Event; what is to be done is appended to Effects. server.cpp lists the parts.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/metric.hpp"
#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "core/gossip/gossip.hpp"
#include "core/model/autopilot.hpp"
#include "core/parts/call_table.hpp"
#include "core/raft/raft.hpp"
#include "core/server/consensus/snapshotting.hpp"
#include "core/server/leader/garbage.hpp"
#include "core/server/leader/heartbeats.hpp"
#include "core/server/leader/keyring_config.hpp"
#include "core/server/leader/replication_config.hpp"
#include "core/server/leader/scheduling/rejections.hpp"
#include "core/server/leader/scheduling/scheduler_workers.hpp"
#include "core/server/membership/autopilot.hpp"
#include "core/server/requests/event_log.hpp"
#include "core/server/requests/job_limits.hpp"
#include "core/state/state.hpp"
#include "core/wire/rpc/messages.hpp"
#include "core/world/world.hpp"

namespace core::server {

class PureResults;

struct Config {
  std::string region = "global";
  std::string datacenter = "dc1";
  std::string node_name;
  std::string version;
  std::string revision;
  std::uint32_t bootstrap_expect = 0;  // 0: only joins clusters that exist
  bool dev = false;
  Address rpc_advertise;
  Address serf_advertise;
  std::uint32_t raft_multiplier = 1;  // 1..10
  /// What the write-ahead log reserves at a time; 0: as is right for `dev`.
  std::uint64_t log_segment_bytes = 0;
  /// What one message to a follower holds at most, in entries and in bytes; it always holds one.
  std::uint64_t append_entries = 64;
  std::uint64_t append_bytes = 1 << 20;
  /// A snapshot is taken when that many entries were applied since the last one, and `snapshot_interval` (up to twice
  /// of it) has passed; that many entries before it stay in the log for followers a little behind.
  std::uint64_t snapshot_threshold = 8192;
  Duration snapshot_interval = 120s;
  std::uint64_t trailing_logs = 10'240;
  /// On disk, of one message to a follower, and of one command when an operator restores one.
  std::uint64_t snapshot_chunk_bytes = 256 << 10;
  /// Of a snapshot to one follower; 0: as fast as it takes them.
  std::uint64_t snapshot_bytes_per_second = 64 << 20;
  Heartbeats::Config heartbeats;
  GarbageConfig garbage;
  SchedulerWorkers schedulers;
  RejectionConfig rejections;
  std::optional<model::SchedulerConfig> scheduler;  // what the region's first leader writes down; nothing: as it is
  bool lan_gossip = false;           // the LAN profile's timings instead of the WAN profile that Nomad uses
  std::string directory = "server";  // in the agent's data directory
  std::string gossip_key;  // raw; seals gossip from the first start on, and counts no more once a keyring file is there
  bool rejoin_after_leave = false;
  std::uint32_t level = 0;           // a simulated older release knows no more than this; 0: all that the program does
  model::AutopilotConfig autopilot;  // what the region's first leader writes down; later ones find it there
  KeyringConfig keyring;
  IntroductionConfig introduction;
  JobLimits jobs;
  ReplicationConfig replication;
  /// No setting, and not described: the simulator lets its servers share work. It must outlive the server.
  PureResults* pure_results = nullptr;
  /// Likewise: what the first leader of a simulated managed cluster writes. `cluster init` puts it into a snapshot.
  std::shared_ptr<const state::SetClusterTrust> founders{};
  /// Likewise: the agent has the credentials of a managed cluster, so `gossip_key` is not an operator's setting.
  bool is_managed = false;
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (region, datacenter, node_name, version, revision, bootstrap_expect, dev, rpc_advertise,
                       serf_advertise, raft_multiplier, log_segment_bytes, append_entries, append_bytes,
                       snapshot_threshold, snapshot_interval, trailing_logs, snapshot_chunk_bytes,
                       snapshot_bytes_per_second, heartbeats, garbage, schedulers, rejections, scheduler, lan_gossip,
                       directory, gossip_key, rejoin_after_leave, level, autopilot, keyring, introduction, jobs,
                       replication))

/// Names a write or a join to whoever asked for it.
using Tag = base::Strong<struct TagTag>;

// --- events ---
/// An agent asks over RPC.
struct Asked {
  world::StreamId connection;
  wire::rpc::CallId call;
  wire::rpc::Body body;
};
/// A message of another server's Raft, which Raft answers for itself.
struct RaftReceived {
  wire::rpc::RaftCarried carried;
};
/// A call of ours came back.
struct Answered {
  wire::rpc::CallId call;
  wire::rpc::Body body;
};
/// The connection to this address broke.
struct PeerLost {
  Address address;
};
/// A connection that others made to us is gone: what waited on it is forgotten.
struct AskerLost {
  world::StreamId connection;
};
/// Commit this command. Ends in Committed or Refused.
struct WriteRequested {
  Tag tag;
  std::shared_ptr<const state::Command> command;  // large, as are few events
};
/// Does this server lead, and has it applied all that was committed before now? Ends in ReadReady or Refused.
struct ReadRequested {
  Tag tag;
};
struct JoinRequested {
  Tag tag;
  std::vector<Address> addresses;
};
struct LeaveRequested {};
struct ForceLeaveRequested {
  std::string name;
  bool prune = false;
};
/// Change or list the gossip keys of all servers. Ends in KeysDone.
struct KeysRequested {
  Tag tag;
  gossip::KeyOperation operation = gossip::KeyOperation::list;
  std::string key;  // raw
  std::uint8_t relay_factor = 0;
};
/// Remove a peer from Raft, by id or by address. Ends in Committed or Refused.
struct RemovePeerRequested {
  Tag tag;
  std::string id;
  std::string address;
};
/// Hand leadership over to a peer, by id or by address, or to the voter that is the furthest. Ends in Committed or
/// Refused.
struct TransferRequested {
  Tag tag;
  std::string id;
  std::string address;
};

class ArchiveBytes;
struct SavedArchive;

/// The state as an archive to keep (archive.hpp), as far as this server has applied the log. Ends in SnapshotSaved or
/// Refused.
struct SnapshotRequested {
  Tag tag;
  bool in_pieces = false;
};
/// Let the state in this archive take the place of the region's. Ends in Committed or Refused.
struct RestoreRequested {
  Tag tag;
  std::shared_ptr<const std::string> archive;
  std::shared_ptr<const ArchiveBytes> pieces{};  // instead of `archive`
};

/// An operator changed settings that Config has; zero and nothing leave one as it is.
struct SettingsChanged {
  std::uint64_t snapshot_threshold = 0;
  Duration snapshot_interval{};
  std::uint64_t trailing_logs = 0;
  std::optional<SchedulerWorkers> schedulers{};
  std::map<std::string, std::string> tags{};  // to set in gossip; an empty value removes the tag
};

/// The process stood still for so long, which its clock leaves out.
struct Stalled {
  Duration time{};
};

struct EventKinds
    : base::Alternatives<world::Woken, world::DatagramReceived, world::StreamAccepted, world::StreamConnected,
                         world::StreamReceived, world::StreamClosed, world::DiskBatchDone, world::DirectoryRead,
                         world::Computed, Asked, RaftReceived, Answered, PeerLost, AskerLost, WriteRequested,
                         ReadRequested, JoinRequested, LeaveRequested, ForceLeaveRequested, KeysRequested,
                         RemovePeerRequested, TransferRequested, SnapshotRequested, RestoreRequested, SettingsChanged,
                         Stalled, world::HttpAnswered, gossip::KeysAssigned, gossip::PingRequested,
                         gossip::LeaveRequested> {};
using Event = base::Variant<EventKinds>;

// --- effects, beside those on the world ---
struct Call {
  wire::rpc::CallId call;
  Address to;
  wire::rpc::Body body;
  Duration wait{};
};
/// Asks the HTTP API of another region. Ends in Answered: by an ApiReply that has the whole answer, or by a Failure.
struct RegionCall {
  wire::rpc::CallId call;
  std::string region;
  wire::rpc::ApiForward request;
};
struct Tell {
  Address to;
  wire::rpc::Body body;
};
struct Reply {
  world::StreamId connection;
  wire::rpc::CallId call;
  wire::rpc::Body body;
};
struct Committed {
  Tag tag;
  std::uint64_t index = 0;
  state::Applied applied;
  std::shared_ptr<const state::State> earlier{};  // if set, the answer is built from this state
};
/// The error of a write that is refused with FailureCode::leadership_transfer.
inline constexpr std::string_view transferring_text = "leadership transfer in progress";
struct Refused {
  Tag tag;
  std::string error;
  bool bad_request = false;  // what was asked for could never be
  wire::rpc::FailureCode code{};
};
struct SnapshotSaved {
  Tag tag;
  std::string archive;
  std::shared_ptr<const SavedArchive> pieces{};  // instead of `archive`, if the request was for pieces
};
struct ReadReady {
  Tag tag;
};
struct Joined {
  Tag tag;
  int count = 0;
  std::string error;
};
struct KeysDone {
  Tag tag;
  gossip::KeysTally tally;
  std::string error;
};
/// The disk has failed, or what is on it cannot be trusted: the process must end.
struct Broken {
  std::string reason;
};
/// A graceful leave is done.
struct Left {};

struct OutputKinds : base::Alternatives<Call, Tell, Reply, Committed, Refused, ReadReady, SnapshotSaved, Joined,
                                        KeysDone, Broken, Left, RegionCall> {};
using Output = base::Variant<OutputKinds>;

struct Effects {
  world::Effects& world;
  std::vector<Output>& outputs;
  std::vector<state::Touched>& touched;  // rows that changed
};

class Server {
 public:
  /// The tokens of its effects and calls are tickets of `calls`, or by default of a table of its own.
  Server(Config config, Rng rng, parts::CallSection calls = {});
  ~Server();
  Server(Server&&) noexcept;

  void handle(Now now, const Event& event, Effects& effects);
  /// The same as handle(), without copying the files, which can have hundreds of megabytes.
  void take_files(Now now, world::DirectoryRead read, Effects& effects);
  Instant deadline() const;

  const state::State& state() const;
  const EventLog& event_log() const;
  /// Null until the disk has been read.
  const raft::Raft* raft() const;
  const Snapshotting::Stats& snapshots() const;
  const gossip::Gossip* gossip() const;
  const std::string& id() const;
  const SchedulerWorkers& schedulers() const;
  bool is_leader() const;
  /// Leads, and has everything of earlier terms applied and its queues filled.
  bool is_established() const;
  /// Since its start it has applied all that a leader had committed, at least once. Until then its state is old.
  bool has_caught_up() const;
  /// All servers of the region know deployments, so the scheduler makes them.
  bool knows_deployments() const;
  bool knows_admissions() const;
  /// Whether `shown` is the node's secret, or a valid identity of it.
  bool is_client_of(const model::Node& node, std::string_view shown, WallTime now);
  /// Leads for sure (Raft::lease_valid).
  bool holds_lease(Now now) const;
  /// The leader's RPC address, when one is known.
  std::optional<Address> leader_address() const;
  Duration last_contact(Now now) const;
  /// The RPC addresses of the region's servers that are alive.
  std::vector<std::string> server_addresses() const;

  struct Stats {
    std::size_t broker_ready = 0, broker_waiting = 0, broker_unacked = 0, blocked = 0, plan_queue = 0, heartbeats = 0;
  };
  Stats stats() const;
  /// The IDs of up to 100 nodes that should have reported to this leader by now and never have, although they are not
  /// down yet. Empty on a follower.
  std::vector<std::string> unheard_nodes(Now now) const;
  /// By Nomad's names, without the "nomad." before them: "raft.apply" and so on, since the start.
  std::vector<base::Metric> metrics(Now now) const;
  /// How the region's servers do, as the leader last saw them.
  const Autopilot& autopilot() const;
  /// A new root key, made of this server's secret; `key_id` is a UUID that no other has.
  model::RootKey make_root_key(std::string key_id, WallTime now) const;
  /// The secret of an ACL token, of the same kind.
  std::string new_secret(std::string_view public_id) const;
  /// The configuration in force.
  model::AutopilotConfig autopilot_config() const;

 private:
  class Machine;
  std::unique_ptr<Machine> machine_;
};

}  // namespace core::server

extern template class core::base::Variant<core::server::EventKinds>;
extern template class core::base::Variant<core::server::OutputKinds>;
