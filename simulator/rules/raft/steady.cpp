#include "simulator/rules/raft/steady.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace simulator::checkers {

bool Steady::in_core(const core::raft::Configuration& configuration, std::size_t server, TrueTime since) const {
  ServerSet voters = 0;
  for (std::size_t other = 0; other < ids_.size(); ++other)
    if (configuration.is_voter(ids_[other])) voters |= ServerSet{1} << other;
  // A voter that was never seen cannot be judged.
  return static_cast<std::size_t>(__builtin_popcount(voters)) == configuration.voters() &&
         health_.majority_since(voters, static_cast<NodeId>(server), since) != 0;
}

// A lossy link counts as open, but its retransmissions can delay heartbeats beyond the election timeout.
bool Steady::has_reliable_majority(const Sight& sight) const {
  constexpr core::Duration time_for_an_election{5'000'000'000};
  const core::raft::Configuration& configuration = sight.raft.configuration();
  std::size_t reliable = 0;
  for (NodeId other = 0; other < ids_.size(); ++other)
    if (configuration.is_voter(ids_[other]) &&
        health_.reliable_since(sight.node, other, sight.at - time_for_an_election))
      ++reliable;
  return 2 * reliable > configuration.voters();
}

void Steady::note_transfer(const Sight& sight) {
  const HandOver& begun = sight.hand_over;
  if (!sight.raft.is_leader() || begun.at != sight.at) return;
  transfer_ = Transfer{sight.server,
                       sight.name,
                       sight.raft.term(),
                       begun.at,
                       begun.to,
                       patience * sight.raft.config().election_timeout,
                       sight.raft.configuration()};
}

// The target leads only after it and a majority have stored their votes. An idle leader cannot know their disks.
bool Steady::has_prompt_disks(const Transfer& transfer, TrueTime since) const {
  std::size_t prompt = 0;
  for (NodeId server = 0; server < ids_.size(); ++server) {
    const bool is_prompt = health_.disk_prompt_since(server, since);
    if (!is_prompt && ids_[server] == transfer.to) return false;
    if (is_prompt && transfer.configuration.is_voter(ids_[server]) && health_.well_since(server, since)) ++prompt;
  }
  return 2 * prompt > transfer.configuration.voters();
}

bool Steady::could_succeed(const Transfer& transfer) const {
  const TrueTime since = std::max(transfer.at, TrueTime{} + calm) - calm;
  const auto target = std::find(ids_.begin(), ids_.end(), transfer.to);
  return target != ids_.end() && in_core(transfer.configuration, transfer.from, since) &&
         health_.meet_since(static_cast<NodeId>(transfer.from), static_cast<NodeId>(target - ids_.begin()), since) &&
         !excused("the target does not reach a majority",
                  !in_core(transfer.configuration, static_cast<std::size_t>(target - ids_.begin()), since)) &&
         !excused("a slow or failing disk delays the votes",
                  !has_prompt_disks(transfer, std::max(since, transfer.at - transfer.most)));
}

// Somebody has begun to lead while a leadership is being handed over.
std::optional<std::string> Steady::judge_successor(const Sight& sight) {
  const core::raft::Term term = sight.raft.term();
  if (!transfer_ || term <= transfer_->term) return std::nullopt;
  const Transfer transfer = *std::exchange(transfer_, std::nullopt);
  if (sight.id == transfer.to && term == transfer.term.next()) {
    led_[sight.server].since = led_[transfer.from].since;
    return std::nullopt;
  }
  if (!could_succeed(transfer)) return std::nullopt;
  return fmt::format(
      "{} led term {} while connected to a majority and transferred leadership to {}, but {} leads term {}",
      transfer.name, transfer.term.value, transfer.to, sight.name, term.value);
}

// A server that this leader chose may have stood still, and stand for election when it wakes, although it was given up
// long ago: that costs an election (thesis §3.10).
bool Steady::chosen_stood(const Sight& sight, const Led& was) const {
  const HandOver& last = sight.hand_over;
  const auto chosen = std::find(ids_.begin(), ids_.end(), last.to);
  return last.at != TrueTime::never() && last.at >= was.began && chosen != ids_.end() &&
         stood_[static_cast<std::size_t>(chosen - ids_.begin())] == was.term.next();
}

std::optional<std::string> Steady::saw(const Sight& sight) {
  ids_[sight.server] = sight.id;
  const core::raft::Raft& raft = sight.raft;
  const Led was = led_[sight.server];
  Led& is = led_[sight.server];
  std::optional<std::string> wrong;
  if (raft.role() == core::raft::Role::candidate || raft.is_leader()) stood_[sight.server] = raft.term();
  if (!raft.is_leader()) {
    is.term = {};  // since when it led is still asked for by who takes over from it
  } else if (was.term != raft.term() || was.life != sight.life) {
    is = {sight.life, raft.term(), sight.at, sight.at};
    wrong = judge_successor(sight);
  }
  note_transfer(sight);
  if (wrong) return wrong;
  // Who steps down within its term has a reason of its own: its disk, its quorum.
  const bool deposed = was.term != core::raft::Term{} && was.life == sight.life && raft.term() > was.term;
  if (!deposed || was.since + calm > sight.at || chosen_stood(sight, was)) return std::nullopt;
  if (!judged(in_core(raft.configuration(), sight.server, sight.at - calm)) ||
      excused("loss", !has_reliable_majority(sight)))
    return std::nullopt;
  return fmt::format("{} led term {} and was connected to a majority for {} s, but was deposed by term {}", sight.name,
                     was.term.value, calm.count() / 1'000'000'000, raft.term().value);
}

std::optional<std::string> Steady::at_intervals(const Round& round) {
  if (!transfer_ || round.at <= transfer_->at + transfer_->most) return std::nullopt;
  const Transfer transfer = *std::exchange(transfer_, std::nullopt);
  if (!could_succeed(transfer)) return std::nullopt;
  return fmt::format(
      "{} led term {} while connected to a majority and transferred leadership to {}, which is not the leader after {} "
      "s",
      transfer.name, transfer.term.value, transfer.to, static_cast<double>((round.at - transfer.at).count()) / 1e9);
}

}  // namespace simulator::checkers
