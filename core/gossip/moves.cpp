#include "core/gossip/moves.hpp"

#include <algorithm>

namespace core::gossip {

bool is_same_server(const Identity& one, const Identity& other) {
  return one.tags.contains("id") && other.tags.contains("id") && one.tags.at("id") == other.tags.at("id");
}

Moves::Verdict Moves::Check::verdict() const {
  if (!after.has_answered) return Verdict::unknown;
  if (before.has_answered) return Verdict::copied;
  return rounds > rounds_to_decide ? Verdict::moved : Verdict::unknown;
}

Moves::Verdict Moves::claimed(Instant now, const Node& node, const Address& address, SeqNo& last_seq_no) {
  if (const auto found = checks_.find(node.name()); found != checks_.end()) {
    if (found->second.after.address == address) return found->second.verdict();
    if (found->second.verdict() != Verdict::copied) return Verdict::unknown;
  }
  const Place before{node.address(), ++last_seq_no};
  const Place after{address, ++last_seq_no};
  checks_.insert_or_assign(node.name(), Check{before, after, now});
  return Verdict::unknown;
}

void Moves::acked(SeqNo seq_no) {
  for (auto& [name, one] : checks_)
    for (Place* const place : {&one.before, &one.after})
      if (place->seq_no == seq_no) place->has_answered = true;
}

std::vector<Moves::Action> Moves::due(Instant now) {
  std::vector<Action> out;
  std::erase_if(checks_,
                [&](const auto& entry) { return entry.second.next_round <= now && entry.second.rounds >= max_rounds; });
  for (auto& [name, one] : checks_) {
    if (one.next_round > now) continue;
    ++one.rounds;
    one.next_round = one.verdict() == Verdict::copied ? Instant::never() : now + interval_;
    if (one.verdict() != Verdict::unknown) {
      out.push_back({Action::Kind::ask_for_claim, name, one.after.address, {}});
      continue;
    }
    for (const Place* const place : {&one.before, &one.after})
      if (!place->has_answered) out.push_back({Action::Kind::ping, name, place->address, place->seq_no});
  }
  return out;
}

Instant Moves::deadline() const {
  Instant next = Instant::never();
  for (const auto& [name, one] : checks_) next = std::min(next, one.next_round);
  return next;
}

}  // namespace core::gossip
