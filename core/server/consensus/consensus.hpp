// Raft, the disk under it and the state above it, as one: propose a command, and hear when it is applied.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/event.hpp"
#include "core/raft/raft.hpp"
#include "core/server/consensus/commit_witness.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/level_gate.hpp"
#include "core/server/consensus/log_write.hpp"
#include "core/server/consensus/pure_results.hpp"
#include "core/server/consensus/raft_metrics.hpp"
#include "core/server/consensus/raft_notes.hpp"
#include "core/server/consensus/snapshotting.hpp"
#include "core/server/requests/event_log.hpp"
#include "core/server/start/peers_file.hpp"
#include "core/state/state.hpp"
#include "core/storage/wal.hpp"
#include "core/wire/rpc/messages.hpp"
#include "core/world/world.hpp"

namespace core::server {

class Consensus {
 public:
  struct Config {
    raft::ServerId self;
    std::string address;    // for log lines
    std::string directory;  // of the log, in the data directory
    std::string marker{};   // a file that tells that there was a log (storage::Wal)
    int raft_multiplier = 1;
    std::uint64_t segment_bytes = 16 << 20;  // of the write-ahead log
    std::uint64_t trailing_logs = 10'240;    // entries kept in the log before a snapshot
    std::uint64_t append_entries = 256;      // in one message, and
    std::uint64_t append_bytes = 1 << 20;
    std::uint64_t snapshot_bytes_per_second = 64 << 20;  // to one follower
    std::uint32_t level = 0;                             // that this server knows; 0: as much as the program
    std::string version{};                               // for those who know less
    Snapshotting::Config snapshots;
    std::string commit_mark{};  // as the disk has it (CommitWitness)
    PureResults* pure_results = nullptr;
  };

  /// A committed command was applied. `proposal` is set on the server that proposed it.
  struct Applied {
    std::uint64_t index = 0;
    std::optional<raft::ProposalId> proposal;
    std::shared_ptr<const state::Command> command;  // large, as are few outputs
    state::Applied result;
    /// Set if a later entry of the same batch deletes its variable: the state before that, for the answer.
    std::shared_ptr<const state::State> earlier{};
  };
  /// A change of the peer set is committed.
  struct ConfigurationCommitted {
    std::optional<raft::ProposalId> proposal;
  };
  /// A proposal will not be carried out, or nobody knows (`unknown`): leadership was lost meanwhile.
  struct ProposalFailed {
    raft::ProposalId proposal;
    std::string error;
    wire::rpc::FailureCode code = wire::rpc::FailureCode::unavailable;
  };
  /// The state here is no older than what was committed when the read was asked for.
  struct ReadReady {
    raft::ReadId read;
  };
  struct ReadRefused {
    raft::ReadId read;
    std::string error;
  };
  struct Send {
    raft::ServerId to;
    raft::Message message;
  };
  struct LeadershipChanged {};
  /// A transfer of leadership came about, or did not.
  struct TransferEnded {
    std::string error;
  };
  /// The peer set is another one, committed or not.
  struct ConfigurationChanged {};
  /// An entry of this leader's own term is applied: everything of earlier terms is, too.
  struct TermReached {};
  /// The whole state is another one: a snapshot came from the leader.
  struct StateReplaced {};
  struct Broken {
    std::string reason;
  };
  struct OutputKinds
      : base::Alternatives<Applied, ConfigurationCommitted, ProposalFailed, ReadReady, ReadRefused, Send,
                           LeadershipChanged, TransferEnded, ConfigurationChanged, TermReached, StateReplaced, Broken> {
  };
  using Output = base::Variant<OutputKinds, base::Copies::yes>;

  /// The owner's sources of tokens for disk batches and computations.
  struct Tokens {
    std::function<world::DiskToken()> disk;
    std::function<world::ComputeToken()> compute;
  };

  Consensus(Config config, Rng rng, Tokens tokens);
  /// For an owner without a table of calls. Consensus then uses the tokens for which owns() is true.
  Consensus(Config config, Rng rng);
  static bool owns(world::DiskToken token) { return token.value % 2 == 1; }
  static bool owns(world::ComputeToken token) { return token.value % 2 == 1; }

  /// What the directories of the log and of the snapshots hold, and what an operator has forced upon it. Until then
  /// nothing else may be asked.
  void recover(Now now, const world::DirectoryRead& log, const world::DirectoryRead& snapshots,
               const std::optional<Recovery>& forced, std::vector<Output>& out, world::Effects& effects);
  void disk_done(Now now, const world::DiskBatchDone& done, std::vector<Output>& out, world::Effects& effects);
  void computed(Now now, const world::Computed& computed, std::vector<Output>& out, world::Effects& effects);
  void deliver(Now now, const raft::ServerId& from, raft::Message message, std::vector<Output>& out,
               world::Effects& effects);
  /// What a message to a peer carries beside it, and what a peer's message carried: before it is delivered.
  CommitMark mark_for(const raft::Message& message) const;
  void peer_holds(const raft::ServerId& from, CommitMark mark);
  void peer_unreachable(Now now, const raft::ServerId& id, std::vector<Output>& out, world::Effects& effects);
  void wake(Now now, std::vector<Output>& out, world::Effects& effects);
  void stalled(Now now, std::vector<Output>& out, world::Effects& effects) { run(now, raft::Stalled{}, out, effects); }
  void bootstrap(Now now, raft::Configuration configuration, std::vector<Output>& out, world::Effects& effects);
  /// Proposes; what becomes of it is said under the id returned, later. What is proposed before the next wake(), which
  /// is due at once, shares one record and one message a peer. What not all servers of the region know is refused, or
  /// left out: `wish` decides.
  raft::ProposalId propose(Now now, state::Command command, std::vector<Output>& out, world::Effects& effects,
                           Wish wish = Wish::of_a_user);
  /// What the servers of the region know has changed.
  void know(RegionLevel region, world::Effects& effects);
  /// Writes files that Raft does not wait for. A failure is logged.
  void write_aside(std::vector<world::DiskOp> ops, world::Effects& effects);
  /// What may be proposed: what all of them know, and what the log has held already.
  std::uint32_t level() const;
  raft::ProposalId change(Now now, raft::ConfigurationChange change, std::vector<Output>& out, world::Effects& effects);
  /// Asks a quorum whether this server still leads; the answer is said under the id returned.
  raft::ReadId read(Now now, std::vector<Output>& out, world::Effects& effects);
  /// Hands leadership over: to that server, or to the voter that is the furthest.
  void transfer(Now now, std::optional<raft::ServerId> target, std::vector<Output>& out, world::Effects& effects);
  /// An operator changed how snapshots are taken.
  void reload(Now now, std::uint64_t threshold, Duration interval, std::uint64_t trailing_logs,
              std::vector<Output>& out, world::Effects& effects);
  Instant deadline() const;

  const state::State& state() const { return state_; }
  /// Attaches the keys to the state, and to every state that replaces it (State::attach).
  void attach(std::shared_ptr<const model::UnwrappedKeys> keys) {
    unwrapped_keys_ = std::move(keys);
    state_.attach(unwrapped_keys_);
  }
  const EventLog& event_log() const { return events_; }
  const raft::Raft* raft() const { return raft_.get(); }
  bool is_leader() const;
  RaftNotes& notes() { return notes_; }
  const LogWrite& log_write() const { return log_write_; }
  /// Since its start, this server has applied all that a leader had committed, at least once.
  bool has_caught_up() const { return has_caught_up_; }
  /// What has happened since the start, by the names of hashicorp/raft.
  std::vector<base::Metric> metrics(Instant now) const;
  const Snapshotting::Stats& snapshot_stats() const { return snapshots_.stats(); }

 private:
  void run(Now now, const raft::Event& event, std::vector<Output>& out, world::Effects& effects);
  void stop(std::string reason, std::vector<Output>& out);
  void carry(raft::Effect& effect, std::vector<Output>& out, world::Effects& effects);
  void apply(const raft::Entry& entry, std::vector<Output>& out, world::Effects& effects);
  void share_payloads(std::vector<raft::Entry>& entries) const;
  bool may_deliver(const raft::ServerId& from, const raft::Message& message, std::vector<Output>& out,
                   world::Effects& effects);
  void write_log(world::Effects& effects);
  void tend(Now now, world::Effects& effects);
  void propose_gathered(Now now, std::vector<Output>& out, world::Effects& effects);
  void digest(Now now, std::vector<Snapshotting::Output> said, std::vector<Output>& out, world::Effects& effects);

  Config config_;
  Rng rng_;
  Tokens tokens_;
  storage::Wal wal_;
  LogWrite log_write_;
  Snapshotting snapshots_;
  CommitWitness witness_;
  std::set<world::DiskToken> aside_;  // batches that are neither the log's nor a snapshot's
  CommitMark told_floor_;
  std::uint64_t lost_entries_ = 0;
  bool has_caught_up_ = false;
  std::unique_ptr<raft::Raft> raft_;
  state::State state_;
  Origin origin_ = empty_origin;  // of the state; only `pure_results` reads it
  EventLog events_;
  Instant last_now_;
  std::uint64_t last_proposal_ = 0;
  raft::Effects said_;            // by Raft in one step; kept for its room
  raft::BatchProposed gathered_;  // what Raft is to be told of together
  std::size_t gathered_bytes_ = 0;
  bool write_waited_ = false;  // for something else, in the last wake
  std::uint64_t last_read_ = 0;
  struct Accepted {
    raft::Index index;
    raft::ProposalId proposal;
    raft::Term term;
  };
  std::deque<Accepted> accepted_;  // proposals of ours in the log, not yet applied, by index
  bool broken_ = false;
  LevelGate level_gate_;
  RaftNotes notes_;
  RaftMetrics metrics_;
  std::shared_ptr<const model::UnwrappedKeys> unwrapped_keys_;
};

}  // namespace core::server
