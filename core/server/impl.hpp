// The inside of Server, shared by its .cpp files and by nobody else.
#pragma once

#include <deque>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/queue.hpp"
#include "core/server/alloc_waits.hpp"
#include "core/server/archive.hpp"
#include "core/server/consensus.hpp"
#include "core/server/entries.hpp"
#include "core/server/leadership.hpp"
#include "core/server/membership.hpp"
#include "core/server/peers_file.hpp"
#include "core/server/server.hpp"

namespace core::server {

inline constexpr Duration hold_timeout = 5s;           // how long a request waits for a leader (rpc_hold_timeout)
inline constexpr Duration leaderless_patience = 10s;   // then nodes are sent to look for a server that knows a leader
inline constexpr Duration longest_client_retry = 60s;  // of a heartbeat, with a try that fails
inline constexpr Duration misdirected_interval = 10s;  // between two lines about messages for others
inline constexpr Duration leave_patience = 5s;         // for each step of a graceful leave
inline constexpr Duration quorum_patience = 60s;       // of one that the others need until a dead one is removed
inline constexpr std::size_t max_held_requests = 4096;
inline constexpr std::size_t max_waiting_saves = 16;
inline constexpr std::size_t max_early_events = 4096;  // that may come before the disk was read

class Server::Impl final : public Leader {
 public:
  Impl(Config config, Rng rng);

  void handle(Now now, const Event& event, Effects& effects);
  Instant deadline() const;

  // What its duties see (duty.hpp).
  const Config& config() const override { return config_; }
  const state::State& state() const override { return consensus_->state(); }
  Rng& rng() override { return rng_; }
  Chances& chances() override { return chances_; }
  NodeCredentials& credentials() override { return credentials_; }
  bool knows(std::uint32_t level) const override { return consensus_->level() >= level; }
  std::vector<std::string> server_addresses() const override;
  void propose(Now now, state::Command command, Proposal proposal, Effects& effects) override;
  void ask_region(std::string region, wire::rpc::ApiForward request, RegionAnswer then, Effects& effects) override;
  world::ComputeToken next_computation() override { return {2 * ++last_compute_}; }
  void count(const char* metric, std::uint64_t more) override { counted_[metric] += more; }

  // saving.cpp
  void on(Now now, const SnapshotRequested& request, Effects& effects);
  void save_next(Now now, Effects& effects);
  void saved(Now now, Effects& effects);

  // cluster.cpp
  const std::string& own_cluster() const;
  bool is_stranger(const ServerMember& member) const;
  bool is_of_own_cluster(const wire::rpc::RaftCarried& carried) const;
  void turn_away(Now now, const wire::rpc::RaftCarried& carried, Effects& effects);
  void look_at_cluster(Now now, Effects& effects);
  void look_for_strangers(Effects& effects);

  // starting.cpp
  void start(Effects& effects);
  void directory_read(const world::DirectoryRead& read, Effects& effects);
  void cannot_start(std::string reason, Effects& effects);
  std::string take_identity(const world::DirectoryRead& read, Effects& effects);
  void start_written(Now now, const world::DiskBatchDone& done, Effects& effects);
  std::vector<world::DiskOp> identity_ops() const;
  std::vector<world::DiskOp> settle_identity(Effects& effects);
  bool has_lost_its_log() const;
  std::expected<std::vector<world::DiskOp>, std::string> take_peers(Effects& effects);
  void sync_what_was_read(Effects& effects);
  void finish_boot(Now now, Effects& effects);

  // server.cpp
  void on(Now now, const world::Woken&, Effects& effects);
  void on(Now now, const world::DirectoryRead& read, Effects& effects);
  void on(Now now, const world::DiskBatchDone& done, Effects& effects);
  void on(Now now, const world::DatagramReceived& received, Effects& effects);
  void on(Now now, const world::StreamAccepted& accepted, Effects& effects);
  void on(Now now, const world::StreamConnected& connected, Effects& effects);
  void on(Now now, const world::StreamReceived& received, Effects& effects);
  void on(Now now, const world::StreamClosed& closed, Effects& effects);
  void on(Now now, const world::Computed& what, Effects& effects);
  void on(Now now, const Asked& what, Effects& effects) { asked(now, what, effects); }
  void on(Now now, const RaftReceived& received, Effects& effects);
  void on(Now now, const Answered& answered, Effects& effects);
  void on(Now now, const PeerLost& lost, Effects& effects);
  void on(Now, const AskerLost& lost, Effects&);
  void on(Now now, const WriteRequested& request, Effects& effects);
  void on(Now now, const ReadRequested& request, Effects& effects);
  void on(Now now, const JoinRequested& join, Effects& effects);
  void on(Now now, const LeaveRequested&, Effects& effects);
  void on(Now now, const RestoreRequested& request, Effects& effects);
  void on(Now now, const SettingsChanged& changed, Effects& effects);
  void on(Now now, const Stalled& stalled, Effects& effects);
  void on(Now now, const ForceLeaveRequested& leave, Effects& effects);
  void on(Now now, const KeysRequested& keys, Effects& effects);
  void on(Now now, const RemovePeerRequested& request, Effects& effects);
  void on(Now now, const TransferRequested& request, Effects& effects);
  const raft::Server* find_peer(const std::string& id, const std::string& address) const;
  void transfer_ended(Now now, const std::string& error, Effects& effects);
  void leadership_lost_in_transfer(Now now, Effects& effects);
  void wake(Now now, Effects& effects);
  raft::ProposalId change_peers(Now now, const raft::ConfigurationChange& change, Effects& effects);
  std::optional<Address> leader_address() const;

  // outcomes.cpp
  void digest(Now now, std::vector<Consensus::Output> outputs, Effects& effects);
  void digest_one(Now now, Consensus::Output& output, Effects& effects);
  void state_replaced(Now now, Effects& effects);
  void applied(Now now, Consensus::Applied& applied, Effects& effects);
  void settled(Now now, raft::ProposalId id, const Outcome& outcome, const state::Applied* result, Effects& effects);
  void settle(Now now, const Proposal& proposal, const Outcome& outcome, Effects& effects);

  // membership.cpp's news and the bootstrap (peers.cpp)
  void gossip_event(Now now, const gossip::Event& event, Effects& effects);
  void take_gossip_news(Now now, Membership::News news, Effects& effects);
  void write_gossip_file(Membership::News::Write write, Effects& effects);
  void gossip_file_written(Now now, Membership::News::Write::Of of, const std::string& error, Effects& effects);
  void try_bootstrap(Now now, Effects& effects);
  void tell_of_waiting(std::size_t servers, Effects& effects);
  struct AskedPeers;
  void peers_answered(Now now, const AskedPeers& asked, const wire::rpc::Body& body, Effects& effects);
  model::AutopilotConfig autopilot_config() const;
  void hand_over_and_leave(Now now, Effects& effects);
  bool others_can_decide(Now now) const;
  std::string silent_voters(Now now) const;
  bool is_leaving(const ServerMember& member) const;
  /// This server has begun to hand over and leave.
  bool is_going() const { return leave_ > Leave::waiting_for_quorum; }
  bool hears(Now now, const std::string& server_id) const;
  void begin_leave(Now now, Effects& effects);
  void continue_leave(Now now, Effects& effects);

  // leadership.cpp
  void leadership_changed(Now now, Effects& effects);
  void establish(Now now, Effects& effects);
  void start_over(Now now, Effects& effects);
  void begin_leadership();
  void end_leadership(const wire::rpc::Failure& why, Effects& effects);
  bool is_established() const { return leadership_ && leadership_->is_established(); }
  /// Lets duties act. What comes of it is dealt with afterwards, since it may end their leadership.
  template <class Act>
  void lead(Now now, Effects& effects, const Act& act) {
    const bool within = std::exchange(digesting_, true);
    act(*leadership_);
    digesting_ = within;
    if (!within) digest(now, {}, effects);
  }

  // levels.cpp
  RegionLevel region_level() const;
  void look_at_levels(Effects& effects);
  bool is_beyond(const raft::ServerId& to, const raft::Message& message, Effects& effects);

  // requests.cpp
  void asked(Now now, const Asked& asked, Effects& effects);
  void misdirected(Now now, const wire::rpc::RaftCarried& carried, Effects& effects);
  void serve(Now now, const Asked& asked, Effects& effects);
  void hold(Now now, Asked asked, Effects& effects);
  void ask_leader(Now now, Asked asked, Duration wait, Effects& effects);
  void ask_new_leader(Now now, Effects& effects);
  bool lags(Now now, const Asked& asked, std::uint64_t min_index, Duration wait, Effects& effects);
  void release_held(Now now, Effects& effects);
  void on(Now now, const Asked& asked, const wire::rpc::NodeAllocsWanted& body, Effects& effects);
  void on(Now now, const Asked& asked, const wire::rpc::AllocsWanted& body, Effects& effects);
  bool answer_allocs(Now now, const Asked& asked, const wire::rpc::NodeAllocsWanted& body, bool timed_out,
                     Effects& effects);
  void send_waiting_away(Effects& effects);
  void answer_waiting(Now now, const std::string& node_id, Effects& effects);
  void reply(const Asked& asked, wire::rpc::Body body, Effects& effects);
  void fail(const Asked& asked, wire::rpc::FailureCode code, std::string message, Effects& effects);

  Config config_;
  Rng rng_;
  Chances chances_;
  NodeCredentials credentials_{config_.pure_results};
  std::string id_;
  base::Queue<Consensus::Output> inbox_;  // what consensus said and is yet to be dealt with
  bool digesting_ = false;

  // Start-up: five folders are read before anything else happens.
  enum class Folder {
    identity,  // id, log marker, keyring
    gossip,    // the snapshot of its members
    raft,      // where an operator puts peers.json
    log,
    snapshots,  // of the state
  };
  std::uint64_t last_disk_token_ = 0;
  std::map<world::DiskToken, Folder> reading_;
  std::optional<world::DiskToken> syncing_;
  bool had_log_ = false;  // says the log's marker
  world::DirectoryRead log_read_;
  world::DirectoryRead snapshots_read_;
  std::optional<std::string> peers_read_, recovery_read_;
  std::optional<Recovery> recovery_;
  std::string commit_mark_read_;
  std::string older_copy_read_;  // why this server stopped the last time (CommitWitness)
  bool has_foreign_log_ = false;
  GossipFiles gossip_files_;
  bool running_ = false;
  bool broken_ = false;
  std::vector<Event> early_;  // joins and requests that came before the disk was read

  std::optional<Consensus> consensus_;
  std::optional<Membership> membership_;

  std::optional<Leadership> leadership_;
  std::map<raft::ProposalId, Tag> writes_;
  std::map<raft::ReadId, Tag> reads_;

  // Bootstrap (server-internals.md §4).
  bool bootstrapped_ = false;
  std::set<std::string> asked_for_peers_;
  std::set<std::string> without_peers_;  // of the candidates: who answered this round that it has none
  std::vector<std::string> candidates_;
  std::uint64_t peers_round_ = 0;
  Instant ask_peers_again_ = Instant::never();
  std::uint32_t peer_attempts_ = 0;
  std::size_t waiting_with_ = 0;  // servers, when it was told last that there are too few to begin

  std::map<gossip::RequestId, Tag> joins_;
  std::map<gossip::RequestId, Tag> key_requests_;
  std::map<world::DiskToken, Membership::News::Write::Of> gossip_writes_;
  std::uint64_t last_join_ = 0;
  std::set<std::string> reaped_;  // peers that gossip has forgotten, by id
  struct Transferring {
    Tag tag;                           // who asked
    std::string target;                // empty: whoever is the furthest
    Instant until = Instant::never();  // the new leader is to be known: this server leads no more
  };
  std::optional<Transferring> transfer_;

  // Calls we made to other servers.
  struct Forwarded {
    Asked asked;
    Address to;
  };
  struct AskedPeers {
    std::string server_id;
    std::uint64_t round = 0;
  };
  // RegionAnswer: a duty waits for it.
  std::map<wire::rpc::CallId, std::variant<Forwarded, AskedPeers, RegionAnswer>> calls_;
  std::uint64_t last_call_ = 0;
  struct Held {
    Asked asked;
    Instant until;
  };
  std::deque<Held> held_;
  AllocWaits alloc_waits_;
  Instant send_away_at_ = Instant::never();  // whoever waits for allocations, for want of a leader

  Instant nodes_have_until_{};  // whatever their time to live says: this server stood still
  std::uint64_t last_compute_ = 0;
  std::map<std::string, std::uint64_t> counted_{{"nomad.member.duplicate_address", 0},
                                                {"nomad.plan.node_rejected", 0},
                                                {"nomad.replication.failed", 0},
                                                {"nomad.replication.rows", 0}};
  std::uint64_t misdirected_ = 0;  // messages of Raft that were for others
  Instant tell_misdirected_{};
  std::uint64_t turned_away_ = 0;  // messages of Raft that came from another cluster
  Instant tell_turned_away_{};
  std::set<std::string> strangers_;  // servers of other clusters that the log was told of, by id

  // Snapshots for operators.
  std::vector<Tag> save_next_;  // for whom one is made when that under way is done
  struct Saving {
    std::vector<Tag> tags;
    world::ComputeToken token;
    std::shared_ptr<SaveArchive> work;
  };
  std::optional<Saving> saving_;

  // A graceful leave, step by step.
  enum class Leave { no, waiting_for_quorum, handing_over, leaving_gossip, waiting_for_removal, done };
  Leave leave_ = Leave::no;
  Instant leave_step_ends_ = Instant::never();
  Instant leave_gives_up_ = Instant::never();
  bool leave_waits_ = false;  // for a leader that cannot let it go, as the log was told
};

}  // namespace core::server
