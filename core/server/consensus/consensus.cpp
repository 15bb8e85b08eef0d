#include "core/server/consensus/consensus.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/server/consensus/function_work.hpp"
#include "core/server/consensus/refusals.hpp"
#include "core/server/consensus/repeated_dispatch.hpp"
#include "core/server/world_effects.hpp"
#include "core/state/limits.hpp"
#include "core/trust/authority.hpp"

namespace core::server {
namespace {

// Proposals that are gathered into one record, at most; past either Raft hears of them at once.
constexpr std::size_t max_gathered = 1024;
constexpr std::size_t max_gathered_bytes = 1 << 20;
// As stored: compressed, this is about 500 allocations.
constexpr std::size_t max_bytes_applied_at_once = 64 << 10;

// Freeing a million rows takes seconds. A worker gets the last copy of a large state that is about to be replaced.
void free_elsewhere(const state::State& state, const Consensus::Tokens& tokens, world::Effects& effects) {
  if (state.is_large())
    effects.push_back(
        world::Compute{tokens.compute(), "free a replaced state", work_of([state] {}), world::Pool::large_requests});
}

// Of the log and of the snapshots: a server without it takes a new id.
std::string folder_of(const std::string& directory) { return directory.substr(0, directory.rfind('/')); }

}  // namespace

Consensus::Consensus(Config config, Rng rng)
    : Consensus(std::move(config), rng,
                {[last = std::uint64_t{1}]() mutable { return world::DiskToken{last += 2}; },
                 [last = std::uint64_t{1}]() mutable { return world::ComputeToken{last += 2}; }}) {}

Consensus::Consensus(Config config, Rng rng, Tokens tokens)
    : config_(std::move(config)),
      rng_(rng),
      tokens_(std::move(tokens)),
      wal_({.directory = config_.directory, .marker = config_.marker, .segment_bytes = config_.segment_bytes}),
      snapshots_(config_.snapshots, rng_.fork()),
      witness_(folder_of(config_.directory), config_.commit_mark),
      level_gate_(config_.level, config_.version) {}

void Consensus::recover(Now now, const world::DirectoryRead& log, const world::DirectoryRead& snapshots,
                        const std::optional<Recovery>& forced, std::vector<Output>& out, world::Effects& effects) {
  auto snapshot = snapshots_.recover(now.instant, snapshots);
  if (!snapshot) return out.push_back(Broken{snapshot.error()});
  auto recovered = wal_.recover(log);
  if (!recovered) return out.push_back(Broken{recovered.error().text(config_.directory)});
  const raft::Index held = snapshot->meta ? snapshot->meta->index : raft::Index{};
  if (snapshot->meta && !storage::Wal::holds_a_log(log) && !forced)
    return out.push_back(Broken{fmt::format(
        "found snapshots in {} up to entry {}, but no log in {}. The server cannot start, because its vote and later "
        "entries are lost. Restore the log from a backup, or move {} away and let the server join again as a new one.",
        config_.snapshots.directory, held.value, config_.directory, folder_of(config_.directory))});
  if (recovered->state.base.index > held)
    return out.push_back(Broken{fmt::format(
        "the log in {} begins after entry {}, but the newest snapshot in {} ends with entry {}: restore the snapshots "
        "from a backup, or move {} away and let the server join again as a new one.",
        config_.directory, recovered->state.base.index.value, config_.snapshots.directory, held.value,
        folder_of(config_.directory))});
  for (const auto* notes : {&snapshot->notes, &recovered->notes})
    for (const std::string& note : *notes) server::log(effects, world::LogLevel::warn, "nomad.raft.storage", note);
  if (snapshot->meta)
    server::log(effects, world::LogLevel::info, "nomad.raft", "restored from snapshot",
                {{"last-index", std::to_string(snapshot->meta->index.value)},
                 {"last-term", std::to_string(snapshot->meta->term.value)}});
  if (forced) apply_recovery(*forced, recovered->state.entries, snapshot->meta);
  state_ = std::move(snapshot->state);
  if (snapshot->meta) origin_ = unknown_origin;
  share_payloads(recovered->state.entries);
  recovered->state.snapshot = std::move(snapshot->meta);
  raft::Raft::Config config{.self = config_.self, .address = config_.address};
  config.max_payload_bytes = state::max_entry_bytes;
  config.max_commit_bytes = max_bytes_applied_at_once;
  config.trailing_logs = config_.trailing_logs;
  config.max_append_entries = config_.append_entries;
  config.max_append_bytes = config_.append_bytes;
  config.snapshot_bytes_per_second = config_.snapshot_bytes_per_second;
  raft_ = std::make_unique<raft::Raft>(config.scaled(config_.raft_multiplier), std::move(recovered->state), rng_.fork(),
                                       now.instant);
  metrics_.begin(now.instant, *raft_);
  run(now, raft::Started{}, out, effects);
}

void Consensus::disk_done(Now now, const world::DiskBatchDone& done, std::vector<Output>& out,
                          world::Effects& effects) {
  if (aside_.erase(done.token) > 0) {
    if (!done.error.empty())
      log(effects, world::LogLevel::warn, "nomad.raft.storage", "failed to write an auxiliary file of the Raft log",
          {{"error", done.error}});
    return;
  }
  if (snapshots_.awaits(done.token)) {
    std::vector<Snapshotting::Output> said;
    snapshots_.disk_done(now.instant, done, said);
    return digest(now, std::move(said), out, effects);
  }
  const world::DiskToken first_attempt = log_write_.token();
  if (log_write_.keep_trying(now.instant, done)) return;
  const storage::Wal::Outcome outcome = wal_.on({first_attempt, done.error});
  if (const auto* failed = base::get_if<storage::Wal::Failed>(&outcome)) return stop(failed->reason, out);
  run(now, raft::Persisted{base::get<storage::Wal::Durable>(outcome).sequence}, out, effects);
}

void Consensus::computed(Now now, const world::Computed& computed, std::vector<Output>& out, world::Effects& effects) {
  std::vector<Snapshotting::Output> said;
  snapshots_.computed(now.instant, computed, said);
  digest(now, std::move(said), out, effects);
}

// What became of snapshots, told to Raft.
void Consensus::digest(Now now, std::vector<Snapshotting::Output> said, std::vector<Output>& out,
                       world::Effects& effects) {
  for (Snapshotting::Output& one : said) {
    base::visit(
        [&]<class T>(T& what) {
          if constexpr (std::same_as<T, Snapshotting::Taken>) {
            log(effects, world::LogLevel::info, "nomad.raft", "snapshot complete up to",
                {{"index", std::to_string(what.meta.index.value)}});
            run(now, raft::SnapshotTaken{std::move(what.meta)}, out, effects);
          } else if constexpr (std::same_as<T, Snapshotting::Built>) {
            run(now, raft::SnapshotBuilt{std::move(what.snapshot)}, out, effects);
          } else if constexpr (std::same_as<T, Snapshotting::Received>) {
            if (what.newer) return stop("the snapshot that the leader sent cannot be read: " + what.error, out);
            run(now, raft::SnapshotStored{std::move(what.meta), std::move(what.error)}, out, effects);
            snapshots_.received_done();
          } else if constexpr (std::same_as<T, Snapshotting::Failed>) {
            log(effects, world::LogLevel::error, "nomad.raft", "failed to take snapshot", {{"error", what.error}});
          }
        },
        one);
  }
  tend(now, effects);
}

void Consensus::deliver(Now now, const raft::ServerId& from, raft::Message message, std::vector<Output>& out,
                        world::Effects& effects) {
  if (broken_ || !raft_ || !may_deliver(from, message, out, effects)) return;
  auto* const append = base::get_if<raft::AppendEntries>(&message);
  if (config_.pure_results != nullptr && append != nullptr && !append->entries.empty()) {
    std::vector<raft::Entry> entries(append->entries.begin(), append->entries.end());
    share_payloads(entries);
    append->entries = std::move(entries);
  }
  run(now, raft::MessageReceived{from, std::move(message)}, out, effects);
}

void Consensus::share_payloads(std::vector<raft::Entry>& entries) const {
  if (config_.pure_results == nullptr) return;
  for (raft::Entry& entry : entries) entry.payload = config_.pure_results->shared(std::move(entry.payload));
}

CommitMark Consensus::mark_for(const raft::Message& message) const {
  return CommitWitness::is_about_votes(message) ? witness_.own(*raft_) : CommitMark{};
}

void Consensus::peer_holds(const raft::ServerId& from, CommitMark mark) {
  if (raft_ && mark != CommitMark{} && raft_->configuration().contains(from)) witness_.peer_holds(mark);
}

bool Consensus::may_deliver(const raft::ServerId& from, const raft::Message& message, std::vector<Output>& out,
                            world::Effects& effects) {
  const auto stop_as_older_copy = [&](std::string reason) {
    if (trust::trust_of(state_) != nullptr) reason += ". `nomad cluster rejoin` does that";
    write_aside(witness_.mark_as_older_copy(reason), effects);
    stop(reason, out);
    return false;
  };
  const std::string own_folder = folder_of(folder_of(config_.directory));
  if (CommitWitness::proves_own_rollback(*raft_, message))
    return stop_as_older_copy(fmt::format(
        "this server's data is an older copy: it had acknowledged entry {} to the leader, but its log ends at {}. "
        "Letting it vote could lose writes. Move the directory {} away and restart the server to join as a new one",
        base::get<raft::Heartbeat>(message).commit.value, raft_->last_index().value, own_folder));
  if (auto loss = witness_.take_loss(*raft_, from, message)) {
    lost_entries_ += loss->last.value - loss->first.value + 1;
    write_aside(std::move(loss->keep_aside), effects);
    log(effects, world::LogLevel::error, "nomad.raft",
        "DATA LOSS: the leader lacks committed entries that this server holds. Another server was started from an "
        "older copy of its data. The lost writes are kept in a file: repeat those that you need",
        {{"from", std::to_string(loss->first.value)}, {"to", std::to_string(loss->last.value)}, {"file", loss->file}});
    if (loss->is_same_term)
      return stop_as_older_copy(fmt::format(
          "this server's log differs from the leader's, because a server voted twice from an older copy of its data. "
          "Save {}, move the directory {} away and restart this server to join as a new one",
          loss->file, own_folder));
    if (loss->is_applied) {
      stop(
          fmt::format("this server's state has writes that the leader has lost. Restart the server to drop them. If it "
                      "stops again, move the directory {} away first",
                      own_folder),
          out);
      return false;
    }
  }
  if (!witness_.helps_a_short_log(*raft_, message)) return true;
  if (std::exchange(told_floor_, witness_.floor()) != witness_.floor())
    log(effects, world::LogLevel::info, "nomad.raft",
        "withholding votes: a peer holds committed entries that the candidate lacks",
        {{"index", std::to_string(witness_.floor().index.value)}});
  return false;
}

void Consensus::stop(std::string reason, std::vector<Output>& out) {
  broken_ = true;
  out.push_back(Broken{std::move(reason)});
}

void Consensus::write_log(world::Effects& effects) {
  world::DiskBatch batch = wal_.take_batch(tokens_.disk());
  if (auto note = witness_.take_note(*raft_)) batch.ops.emplace_back(std::move(*note));
  log_write_.begin(last_now_, batch);
  effects.push_back(std::move(batch));
}

void Consensus::write_aside(std::vector<world::DiskOp> ops, world::Effects& effects) {
  const world::DiskToken token = tokens_.disk();
  aside_.insert(token);
  effects.push_back(world::DiskBatch{token, std::move(ops)});
}

void Consensus::peer_unreachable(Now now, const raft::ServerId& id, std::vector<Output>& out, world::Effects& effects) {
  run(now, raft::PeerUnreachable{id}, out, effects);
}

void Consensus::wake(Now now, std::vector<Output>& out, world::Effects& effects) {
  if (!raft_ || broken_) return;
  if (log_write_.retry_at() <= now.instant) effects.push_back(world::DiskBatch{tokens_.disk(), log_write_.retry()});
  // One thing at a time: the rest is due at once after it, when the shell has carried that out. A follower's record
  // comes first, for the leader waits for it. A leader's clients wait for what is committed, and have their next
  // proposals ready then, which are to share one record; but a record that is there waits for one thing only, lest the
  // disk stand still, and be taken for one that hangs, while there is always more to apply.
  const bool write_first = !is_leader() || std::exchange(write_waited_, false);
  if (write_first && wal_.wants_batch()) return write_log(effects);
  if (raft_->deadline() <= now.instant) {
    write_waited_ = wal_.wants_batch();
    return run(now, raft::Woken{}, out, effects);
  }
  propose_gathered(now, out, effects);
  if (wal_.wants_batch()) write_log(effects);
  if (witness_.deadline() <= now.instant)
    if (auto note = witness_.take_note(*raft_)) write_aside({std::move(*note)}, effects);
  tend(now, effects);
}

void Consensus::propose_gathered(Now now, std::vector<Output>& out, world::Effects& effects) {
  if (gathered_.proposals.empty()) return;
  gathered_bytes_ = 0;
  run(now, std::exchange(gathered_, {}), out, effects);
}

void Consensus::bootstrap(Now now, raft::Configuration configuration, std::vector<Output>& out,
                          world::Effects& effects) {
  run(now, raft::Bootstrap{std::move(configuration)}, out, effects);
}

std::uint32_t Consensus::level() const { return level_gate_.level(state_.level().level); }

void Consensus::know(RegionLevel region, world::Effects& effects) {
  level_gate_.know(std::move(region), state_.level().level, effects);
}

raft::ProposalId Consensus::propose(Now now, state::Command command, std::vector<Output>& out, world::Effects& effects,
                                    Wish wish) {
  const raft::ProposalId id{++last_proposal_};
  if (const auto* const job = base::get_if<state::RegisterJob>(&command);
      job != nullptr && job->once_per_token && level() < 3) {
    propose_gathered(now, out, effects);
    if (raft() != nullptr && repeats_dispatch(*job, state_, raft()->log())) {
      out.push_back(ProposalFailed{id, "a job is being dispatched with this idempotency token: try again"});
      return id;
    }
  }
  auto encoded = level_gate_.encode(std::move(command), wish, state_.level().level, effects);
  if (!encoded) {
    out.push_back(ProposalFailed{id, std::move(encoded.error())});
    return id;
  }
  if (config_.pure_results != nullptr) encoded->payload = config_.pure_results->shared(std::move(encoded->payload));
  gathered_bytes_ += encoded->payload->size();
  gathered_.proposals.push_back({id, std::move(encoded->payload), encoded->kind});
  if (gathered_.proposals.size() >= max_gathered || gathered_bytes_ >= max_gathered_bytes)
    propose_gathered(now, out, effects);
  return id;
}

raft::ProposalId Consensus::change(Now now, raft::ConfigurationChange change, std::vector<Output>& out,
                                   world::Effects& effects) {
  propose_gathered(now, out, effects);
  const raft::ProposalId id{++last_proposal_};
  run(now, raft::ConfigurationProposed{id, std::move(change)}, out, effects);
  return id;
}

raft::ReadId Consensus::read(Now now, std::vector<Output>& out, world::Effects& effects) {
  const raft::ReadId id{++last_read_};
  run(now, raft::ReadRequested{id}, out, effects);
  return id;
}

void Consensus::transfer(Now now, std::optional<raft::ServerId> target, std::vector<Output>& out,
                         world::Effects& effects) {
  propose_gathered(now, out, effects);
  run(now, raft::TransferRequested{std::move(target)}, out, effects);
}

void Consensus::reload(Now now, std::uint64_t threshold, Duration interval, std::uint64_t trailing_logs,
                       std::vector<Output>& out, world::Effects& effects) {
  snapshots_.reload(now.instant, threshold, interval);
  run(now, raft::TrailingLogsChanged{trailing_logs}, out, effects);
}

Instant Consensus::deadline() const {
  if (!raft_ || broken_) return Instant::never();
  if (wal_.wants_batch() || !gathered_.proposals.empty()) return last_now_;
  return std::min({raft_->deadline(), snapshots_.deadline(), witness_.deadline(), log_write_.retry_at()});
}

bool Consensus::is_leader() const { return raft_ && raft_->is_leader(); }

void Consensus::run(Now now, const raft::Event& event, std::vector<Output>& out, world::Effects& effects) {
  if (broken_ || !raft_) return;
  last_now_ = now.instant;
  raft::Effects said = std::move(said_);
  metrics_.told(now.instant, event, *raft_);
  raft_->handle(now.instant, event, said);
  if (out.empty()) out.reserve(said.size());
  for (raft::Effect& effect : said) {
    metrics_.said(now.instant, effect, *raft_);
    carry(effect, out, effects);
  }
  said.clear();
  said_ = std::move(said);
  metrics_.look(now.instant, *raft_);
  witness_.look(now.instant, *raft_);
  has_caught_up_ = has_caught_up_ || (raft_->leader() && !raft_->has_more_to_commit() &&
                                      raft_->log().term_at(raft_->commit_index()) == raft_->term());
  tend(now, effects);
}

// Snapshots that are to be computed or written now that everything committed is applied.
void Consensus::tend(Now now, world::Effects& effects) {
  if (broken_ || !raft_) return;
  if (snapshots_.wants_build(now.instant))
    effects.push_back(snapshots_.build(now.instant, state_, raft_->snapshot_meta(), tokens_.compute(),
                                       config_.pure_results, origin_));
  if (snapshots_.wants_next_part()) effects.push_back(snapshots_.next_part(tokens_.compute()));
  if (snapshots_.wants_open()) effects.push_back(snapshots_.open(now.instant, tokens_.compute()));
  if (snapshots_.wants_batch()) effects.push_back(snapshots_.take_batch(tokens_.disk()));
}

void Consensus::carry(raft::Effect& effect, std::vector<Output>& out, world::Effects& effects) {
  base::visit(
      [&]<class T>(T& what) {
        if constexpr (std::same_as<T, raft::Send>) {
          out.push_back(Send{std::move(what.to), std::move(what.message)});
        } else if constexpr (std::same_as<T, raft::Persist>) {
          wal_.persist(std::move(what));
        } else if constexpr (std::same_as<T, raft::Committed>) {
          for (raft::Index at = what.first; at <= what.last; ++at) {
            const raft::Entry& entry = raft_->log().at(at);
            apply(entry, out, effects);
            if (broken_) return;
            snapshots_.applied(at, entry.weight());
          }
        } else if constexpr (std::same_as<T, raft::SnapshotWanted>) {
          snapshots_.want();
        } else if constexpr (std::same_as<T, raft::SnapshotReceived>) {
          snapshots_.received(std::move(what.snapshot));
        } else if constexpr (std::same_as<T, raft::SnapshotInstalled>) {
          free_elsewhere(state_, tokens_, effects);
          state_ = snapshots_.installed(what.meta);
          state_.attach(unwrapped_keys_);
          origin_ = unknown_origin;
          out.push_back(StateReplaced{});
        } else if constexpr (std::same_as<T, raft::ProposalAccepted>) {
          // Older ones end with the office they were accepted in, so none is left at this index or past it.
          while (!accepted_.empty() && accepted_.back().index >= what.index) accepted_.pop_back();
          accepted_.push_back({what.index, what.id, what.term});
        } else if constexpr (std::same_as<T, raft::ProposalRefused>) {
          out.push_back(ProposalFailed{what.id, words_for(what.why), code_for(what.why)});
        } else if constexpr (std::same_as<T, raft::ReadReady>) {
          out.push_back(ReadReady{what.id});
        } else if constexpr (std::same_as<T, raft::ReadRefused>) {
          out.push_back(ReadRefused{what.id, words_for(what.why)});
        } else if constexpr (std::same_as<T, raft::LeadershipChanged>) {
          // Whether entries that are not committed yet ever will be, only the next leader knows.
          if (what.role != raft::Role::leader)
            for (const Accepted& accepted : std::exchange(accepted_, {}))
              out.push_back(ProposalFailed{accepted.proposal, "leadership lost while committing log"});
          // What was not told to Raft yet is not proposed in a later office.
          if (what.role != raft::Role::leader) {
            gathered_bytes_ = 0;
            for (const raft::Proposed& gathered : std::exchange(gathered_, {}).proposals)
              out.push_back(
                  ProposalFailed{gathered.id, words_for(raft::Refusal::not_leader), wire::rpc::FailureCode::no_leader});
          }
          out.push_back(LeadershipChanged{});
        } else if constexpr (std::same_as<T, raft::TransferEnded>) {
          out.push_back(TransferEnded{std::move(what.error)});
        } else if constexpr (std::same_as<T, raft::ConfigurationChanged>) {
          out.push_back(ConfigurationChanged{});
        } else if constexpr (std::same_as<T, raft::Note>) {
          notes_.log(last_now_, std::move(what), effects);
        }
      },
      effect);
}

void Consensus::apply(const raft::Entry& entry, std::vector<Output>& out, world::Effects& effects) {
  std::optional<raft::ProposalId> proposal;
  while (!accepted_.empty() && accepted_.front().index < entry.index) accepted_.pop_front();
  if (!accepted_.empty() && accepted_.front().index == entry.index) {
    const Accepted& accepted = accepted_.front();
    if (accepted.term == entry.term)
      proposal = accepted.proposal;
    else
      out.push_back(ProposalFailed{accepted.proposal, "leadership lost while committing log"});
    accepted_.pop_front();
  }
  if (entry.kind == raft::EntryKind::configuration) {
    out.push_back(ConfigurationCommitted{proposal});
  } else if (is_command(entry)) {
    PureResults* const known = config_.pure_results;
    auto read = known != nullptr ? known->decode(entry, config_.level) : decode_command(entry, config_.level);
    // To skip it would make this server's state another than the others' for ever.
    if (!read && read.error().newer)
      return stop(fmt::format("entry {} of the log cannot be applied: {}", entry.index.value, read.error().error), out);
    if (!read) {
      // The same on every server: an entry nobody can read changes nothing, and ends nobody.
      log(effects, world::LogLevel::error, "nomad.fsm", "log entry could not be decoded and was skipped",
          {{"index", std::to_string(entry.index.value)}, {"error", read.error().error}});
      if (proposal) out.push_back(ProposalFailed{*proposal, "log entry could not be decoded"});
      return;
    }
    snapshots_.decoded(last_now_, read->plain_bytes);
    if (read->level.level > 1) state_.raise_level(std::move(read->level));
    if (const auto* change = base::get_if<state::ChangeVariable>(read->command.get());
        change != nullptr && proposal &&
        (change->change == model::VariableChange::remove || change->change == model::VariableChange::remove_cas))
      for (Output& output : out)
        if (auto* const done = base::get_if<Applied>(&output); done != nullptr && done->earlier == nullptr)
          if (const auto* write = base::get_if<state::ChangeVariable>(done->command.get());
              write != nullptr && state::Variables::key(write->variable) == state::Variables::key(change->variable))
            done->earlier = std::make_shared<const state::State>(state_);
    if (const auto* part = base::get_if<state::RestoreSnapshot>(read->command.get());
        part != nullptr && (part->last || part->part == 0))
      free_elsewhere(state_, tokens_, effects);
    events_.before(*read->command, state_);
    state::Applied result = known != nullptr ? known->apply(state_, origin_, entry.index.value, read->command)
                                             : state_.apply(entry.index.value, *read->command);
    state_.attach(unwrapped_keys_);  // a restore or a shared result replaces the whole State
    events_.applied(state_.index(), *read->command, result, state_);
    metrics_.applied();
    out.push_back(Applied{state_.index(), proposal, std::move(read->command), std::move(result)});
  }
  if (raft_->is_leader() && entry.term == raft_->term() && entry.kind == raft::EntryKind::noop)
    out.push_back(TermReached{});
  if (!out.empty() && base::holds_alternative<TermReached>(out.back())) metrics_.caught_up();
}

std::vector<base::Metric> Consensus::metrics(Instant now) const {
  if (!raft_) return {};
  std::vector<base::Metric> out = metrics_.metrics(now, *raft_);
  const Snapshotting::Stats& snapshots = snapshots_.stats();
  const auto sample = [&](const char* name, const base::Tally& tally) {
    out.push_back({base::Metric::Kind::sample, name, {}, tally});
  };
  sample("raft.fsm.snapshot", snapshots.copied);
  sample("raft.fsm.restore", snapshots.restored);
  sample("raft.snapshot.create", snapshots.built);
  sample("raft.snapshot.persist", snapshots.written);
  sample("raft.snapshot.takeSnapshot", snapshots.whole);
  out.push_back(base::Metric::counter_of("nomad.raft.lost_entries", lost_entries_));
  out.push_back(base::Metric::counter_of("nomad.raft.snapshot_failed", snapshots.failed));
  out.push_back(base::Metric::counter_of("nomad.raft.snapshot_refused", snapshots.refused));
  return out;
}

}  // namespace core::server
