#include "core/server/consensus/commit_witness.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/storage/crc32c.hpp"
#include "core/storage/little_endian.hpp"

namespace core::server {
namespace {

constexpr Duration note_delay = 200ms;
constexpr std::size_t note_bytes = 24;

std::string bytes_of(CommitMark mark, std::uint32_t leader) {
  std::string out;
  storage::put(out, mark.term.value);
  storage::put(out, mark.index.value);
  storage::put(out, leader);
  storage::put(out, storage::crc32c(out));
  return out;
}

// Returns the first index, up to `committed`, at which the leader's log is known to differ from the local log.
std::optional<raft::Index> first_difference(const raft::Log& log, const raft::AppendEntries& message,
                                            raft::Index committed) {
  const auto differs = [&](raft::Index index, raft::Term term) {
    // For entries in the snapshot only the last term is known, but terms never decrease along a log.
    return index < log.base_index() ? term > log.base_term() : log.term_at(index) != term;
  };
  // The leader probes backwards until the logs match, then sends the first differing entry. It cannot probe past the
  // snapshot.
  if (message.previous_index <= log.base_index() && differs(message.previous_index, message.previous_term))
    return message.previous_index;
  if (message.previous_index >= committed || differs(message.previous_index, message.previous_term)) return {};
  for (const raft::Entry& entry : message.entries) {
    if (entry.index > committed) break;
    if (differs(entry.index, entry.term)) return entry.index;
  }
  return std::nullopt;
}

// A leader never sends two entries with one index and term, unless it has forgotten that it led this term before.
std::optional<raft::Index> first_rewritten(const raft::Log& log, const raft::AppendEntries& message) {
  for (const raft::Entry& entry : message.entries) {
    if (entry.index > log.last_index()) break;
    if (entry.index > log.base_index() && log.term_at(entry.index) == entry.term &&
        log.at(entry.index).bytes() != entry.bytes())
      return entry.index;
  }
  return std::nullopt;
}

// Formats each command from index `first` onward as one line of JSON.
std::string commands_from(const raft::Log& log, raft::Index first) {
  std::string out;
  for (raft::Index at = std::max(first, log.base_index().next()); at <= log.last_index(); ++at) {
    const raft::Entry& entry = log.at(at);
    if (!is_command(entry)) continue;
    boost::json::object line{{"Index", at.value}, {"Term", entry.term.value}};
    if (const auto read = decode_command(entry)) line["Command"] = describe::to_json(*read->command);
    out += boost::json::serialize(line) + '\n';
  }
  return out;
}

}  // namespace

CommitWitness::CommitWitness(std::string directory, const std::string& noted) : directory_(std::move(directory)) {
  if (noted.size() != note_bytes) return;
  const CommitMark mark{{storage::get<std::uint64_t>(noted, 0)}, {storage::get<std::uint64_t>(noted, 8)}};
  const auto leader = storage::get<std::uint32_t>(noted, 16);
  if (noted != bytes_of(mark, leader)) return;
  noted_ = mark;
  noted_leader_ = leader;
}

CommitMark CommitWitness::own(const raft::Raft& raft) const {
  const raft::Log& log = raft.log();
  const CommitMark known{log.term_at(raft.known_committed()).value_or(raft::Term{}), raft.known_committed()};
  // The mark may be ahead of the log. An earlier entry of the same term came from the same leader, so it is committed
  // too.
  const raft::Index held = std::min(noted_.index, log.last_index());
  return held > known.index && log.term_at(held) == noted_.term ? CommitMark{noted_.term, held} : known;
}

std::optional<world::WriteAt> CommitWitness::take_note(const raft::Raft& raft) {
  note_at_ = Instant::never();
  const CommitMark now = own(raft);
  if (now <= noted_) return std::nullopt;
  if (now.term != noted_.term) noted_leader_ = 0;
  if (now.term == raft.term() && raft.leader()) noted_leader_ = storage::crc32c(*raft.leader());
  noted_ = now;
  return world::WriteAt{directory_ + '/' + mark_file, 0, bytes_of(noted_, noted_leader_)};
}

void CommitWitness::look(Instant now, const raft::Raft& raft) {
  if (raft.leader()) floor_ = {};
  if (note_at_ == Instant::never() && raft.known_committed() > noted_.index) note_at_ = now + note_delay;
}

bool CommitWitness::is_about_votes(const raft::Message& message) {
  return base::holds_alternative<raft::RequestPreVote>(message) ||
         base::holds_alternative<raft::RequestVote>(message) ||
         base::holds_alternative<raft::RequestPreVoteReply>(message) ||
         base::holds_alternative<raft::RequestVoteReply>(message);
}

bool CommitWitness::helps_a_short_log(const raft::Raft& raft, const raft::Message& message) const {
  const CommitMark own_end{raft.log().last_term(), raft.last_index()};
  if (own_end >= floor_) return false;  // Raft already rejects candidates that are behind this server
  const auto is_short = [&](const auto& request) {
    const CommitMark end{request.last_term, request.last_index};
    return own_end <= end && end < floor_;
  };
  if (const auto* request = base::get_if<raft::RequestPreVote>(&message)) return is_short(*request);
  if (const auto* request = base::get_if<raft::RequestVote>(&message)) return is_short(*request);
  if (const auto* reply = base::get_if<raft::RequestPreVoteReply>(&message)) return reply->granted;
  const auto* reply = base::get_if<raft::RequestVoteReply>(&message);
  return reply != nullptr && reply->granted;
}

bool CommitWitness::proves_own_rollback(const raft::Raft& raft, const raft::Message& message) {
  const auto* heartbeat = base::get_if<raft::Heartbeat>(&message);
  return heartbeat != nullptr && heartbeat->term >= raft.term() && heartbeat->commit > raft.last_index();
}

std::vector<world::DiskOp> CommitWitness::mark_as_older_copy(const std::string& text) const {
  const std::string path = directory_ + '/' + older_copy_file;
  return {world::WriteAt{path, 0, text + '\n'}, world::Sync{path}, world::SyncDirectory{directory_}};
}

bool CommitWitness::is_second_leader(const raft::ServerId& from, const raft::Message& message) const {
  const auto* append = base::get_if<raft::AppendEntries>(&message);
  const auto* heartbeat = base::get_if<raft::Heartbeat>(&message);
  const bool leads_that_term =
      (append != nullptr && append->term == noted_.term) || (heartbeat != nullptr && heartbeat->term == noted_.term);
  return leads_that_term && noted_leader_ != 0 && storage::crc32c(from) != noted_leader_;
}

std::optional<CommitWitness::Loss> CommitWitness::take_loss(const raft::Raft& raft, const raft::ServerId& from,
                                                            const raft::Message& message) {
  const auto* append = base::get_if<raft::AppendEntries>(&message);
  const bool has_second_leader = is_second_leader(from, message);
  if (!has_second_leader && (append == nullptr || append->term < raft.term())) return std::nullopt;
  const CommitMark committed = own(raft);
  if (has_second_leader && committed.term != noted_.term) return std::nullopt;
  auto first = has_second_leader ? raft.log().first_of_term_at(committed.index) : first_rewritten(raft.log(), *append);
  const bool is_same_term = first.has_value();
  if (!first) first = first_difference(raft.log(), *append, committed.index);
  if (!first) return std::nullopt;
  const std::string folder = directory_ + "/lost";
  const std::string file = fmt::format("{}/term-{}-from-{}.jsonl", folder, committed.term.value, first->value);
  noted_ = {};
  noted_leader_ = 0;
  return Loss{*first,
              std::max(*first, committed.index),
              *first <= raft.known_committed(),
              is_same_term,
              file,
              {world::MakeDirectory{folder}, world::WriteAt{file, 0, commands_from(raft.log(), *first)},
               world::Sync{file}, world::SyncDirectory{folder}, world::SyncDirectory{directory_}}};
}

}  // namespace core::server
