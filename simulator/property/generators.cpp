#include "simulator/property/generators.hpp"

#include <algorithm>
#include <ostream>

#include "simulator/property/raft_mix.hpp"

namespace simulator::property {

using namespace core::raft;

namespace {

constexpr std::size_t most_named = 1024;

rc::Gen<std::size_t> below(std::size_t bound) { return rc::gen::inRange<std::size_t>(0, bound); }

// From the whole range at once: in runs whose every pause is short, nothing happens.
rc::Gen<core::Duration> time(int most_ms) {
  return rc::gen::map(rc::gen::resize(rc::kNominalSize, rc::gen::inRange(1, most_ms)),
                      [](int ms) { return core::Duration(std::chrono::milliseconds(ms)); });
}

template <class Operation>
rc::Gen<RaftOperation> of_server(std::size_t servers) {
  return rc::gen::map(below(servers), [](std::size_t server) -> RaftOperation { return Operation{server}; });
}

template <class Operation>
rc::Gen<GossipOperation> of_member(std::size_t members) {
  return rc::gen::map(below(members), [](std::size_t member) -> GossipOperation { return Operation{member}; });
}

// Each list with one pause of half its length.
template <class Pause, class Operations>
rc::Seq<Operations> shorten_pauses(const Operations& operations) {
  return rc::seq::mapMaybe(rc::seq::range<std::size_t>(0, operations.size()),
                           [=](std::size_t at) -> rc::Maybe<Operations> {
                             const auto* const pause = std::get_if<Pause>(&operations[at]);
                             if (pause == nullptr || pause->time < std::chrono::milliseconds(2)) return rc::Nothing;
                             Operations shorter = operations;
                             shorter[at] = Pause{std::chrono::floor<std::chrono::milliseconds>(pause->time / 2)};
                             return shorter;
                           });
}

// `draw` makes a list of so many steps. Even RapidCheck's first tests get several, because one fault shows little.
template <class Pause, class Operations, class Draw>
rc::Gen<Operations> history(Draw draw) {
  return [draw](const rc::Random& random, int size) {
    core::Rng rng(rc::Random(random).next());
    return rc::shrinkable::shrinkRecur(draw(rng, 4 + static_cast<std::size_t>(size) / 4), [](const Operations& list) {
      return rc::seq::concat(rc::shrink::removeChunks(list), shorten_pauses<Pause>(list));
    });
  };
}

rc::Gen<RaftOperations> raft_history(std::size_t servers, RaftFeatures features) {
  return history<Pass, RaftOperations>(
      [=](core::Rng& rng, std::size_t steps) { return draw_raft_operations(rng, servers, steps, features); });
}

// Small numbers: that they meet what is there is more telling than that they are large.
Term term() { return Term{*rc::gen::inRange<std::uint64_t>(0, 6)}; }
Index index() { return Index{*rc::gen::inRange<std::uint64_t>(0, 8)}; }
std::uint64_t stamp() { return *rc::gen::inRange<std::uint64_t>(0, 4'000'000'000); }

std::vector<Entry> entries() {
  std::vector<Entry> out(*below(4));
  for (Entry& entry : out) {
    entry.term = term();
    entry.index = index();
    entry.kind = *rc::gen::element(EntryKind::noop, EntryKind::command);
    if (entry.kind == EntryKind::command) entry.payload = std::make_shared<const std::string>("v");
  }
  return out;
}

AppendEntries append_entries() {
  AppendEntries out;
  out.term = term();
  out.previous_index = index();
  out.previous_term = term();
  out.commit = index();
  out.sent_ns = stamp();
  std::vector<Entry> carried = entries();
  // Most of them as a leader would number them.
  if (*below(4) != 0)
    for (std::size_t i = 0; i < carried.size(); ++i) carried[i].index = {out.previous_index.value + i + 1};
  out.entries = std::move(carried);
  return out;
}

AppendEntriesReply append_entries_reply() {
  AppendEntriesReply out;
  out.term = term();
  out.success = *rc::gen::arbitrary<bool>();
  out.match = index();
  out.previous_index = index();
  out.conflict_index = index();
  out.conflict_term = term();
  out.sent_ns = stamp();
  return out;
}

Message vote_message(std::size_t kind) {
  const Term first = term();
  const Term second = term();
  const Index last = index();
  const bool yes = *rc::gen::arbitrary<bool>();
  switch (kind) {
    case 0:
      return RequestPreVote{first, first.next(), last, second};
    case 1:
      return RequestPreVoteReply{first, second, yes};
    case 2:
      return RequestVote{first, last, second, yes};
    default:
      return RequestVoteReply{first, yes};
  }
}

Message leader_message(std::size_t kind) {
  if (kind == 0) return append_entries();
  if (kind == 1) return append_entries_reply();
  const Term now = term();
  const Index first = index();
  const Index second = index();
  const Index third = index();
  if (kind == 2) return Heartbeat{now, first, second, stamp()};
  if (kind == 3) return HeartbeatReply{now, first, second, third, stamp()};
  return TimeoutNow{now};
}

}  // namespace

rc::Gen<RaftOperation> raft_operation(std::size_t servers) {
  return rc::gen::weightedOneOf<RaftOperation>({
      {6, rc::gen::map(time(3000), [](core::Duration time) { return RaftOperation(Pass{time}); })},
      {4, rc::gen::map(rc::gen::pair(rc::gen::inRange<std::size_t>(1, 5), rc::gen::arbitrary<bool>()),
                       [](const std::pair<std::size_t, bool>& drawn) {
                         return RaftOperation(Propose{drawn.first, drawn.second});
                       })},
      {3, of_server<LosePower>(servers)},
      {3, of_server<Restart>(servers)},
      {2, of_server<Isolate>(servers)},
      {1, rc::gen::map(rc::gen::pair(below(servers), below(servers)),
                       [](const std::pair<std::size_t, std::size_t>& ends) {
                         return RaftOperation(Cut{ends.first, ends.second});
                       })},
      {2, rc::gen::just(RaftOperation(HealNetwork{}))},
      {1, of_server<Transfer>(servers)},
  });
}

rc::Gen<RaftOptions> raft_options(std::size_t servers) {
  return [servers](const rc::Random& random, int /*size*/) {
    core::Rng rng(rc::Random(random).next());
    RaftOptions drawn = draw_raft_options(rng, servers);
    RaftOptions quiet = RaftOptions::quiet(servers);
    quiet.seed = drawn.seed = rng.next();
    quiet.checks_steps = drawn.checks_steps = true;
    RaftOptions limited = drawn;
    std::string ignored;
    limited.limits = draw_raft_limits(rng, ignored);
    return rc::shrinkable::just(limited, rc::seq::just(rc::shrinkable::just(quiet), rc::shrinkable::just(drawn)));
  };
}

rc::Gen<RaftOperations> raft_operations(std::size_t servers) { return raft_history(servers, RaftFeatures::faults); }

rc::Gen<RaftOperations> raft_operations_with_members(std::size_t servers) {
  return raft_history(servers, RaftFeatures::members);
}

rc::Gen<RaftOperations> raft_operations_with_snapshots(std::size_t servers) {
  return raft_history(servers, RaftFeatures::snapshots);
}

rc::Gen<Message> raft_message() {
  return rc::gen::exec([] {
    const std::size_t kind = *below(9);
    return kind < 4 ? vote_message(kind) : leader_message(kind - 4);
  });
}

rc::Gen<GossipOperation> gossip_operation(std::size_t members) {
  const std::size_t with_bit = std::min<std::size_t>(members, 63);
  return rc::gen::weightedOneOf<GossipOperation>({
      {6, rc::gen::map(time(20'000), [](core::Duration time) { return GossipOperation(PassTime{time}); })},
      {2, of_member<StartMember>(members)},
      {1, rc::gen::map(rc::gen::pair(below(members), below(3)),
                       [](const std::pair<std::size_t, std::size_t>& drawn) {
                         return GossipOperation(StartMember{drawn.first, static_cast<StartMember::How>(drawn.second)});
                       })},
      {1, rc::gen::map(rc::gen::pair(below(with_bit), below(with_bit)),
                       [](const std::pair<std::size_t, std::size_t>& ends) {
                         return GossipOperation(SplitPool{1UL << ends.first | 1UL << ends.second, true});
                       })},
      {2, of_member<KillMember>(members)},
      {1, of_member<LeaveMember>(members)},
      {1, rc::gen::map(rc::gen::pair(below(members), below(members)),
                       [](const std::pair<std::size_t, std::size_t>& who) {
                         return GossipOperation(ForceLeaveMember{who.first, who.second});
                       })},
      {1, rc::gen::map(rc::gen::inRange<std::uint64_t>(0, std::uint64_t{1} << with_bit),
                       [](std::uint64_t side) { return GossipOperation(SplitPool{side}); })},
      {1, rc::gen::just(GossipOperation(HealPool{}))},
      {1, rc::gen::map(rc::gen::inRange<std::uint64_t>(0, 40),
                       [](std::uint64_t percent) { return GossipOperation(LoseDatagrams{percent}); })},
      {1, rc::gen::map(rc::gen::pair(below(members), time(10'000)),
                       [](const std::pair<std::size_t, core::Duration>& drawn) {
                         return GossipOperation(StallMember{drawn.first, drawn.second});
                       })},
  });
}

rc::Gen<GossipOperations> gossip_operations(std::size_t members) {
  return history<PassTime, GossipOperations>(
      [=](core::Rng& rng, std::size_t steps) { return draw_gossip_operations(rng, members, steps); });
}

rc::Gen<std::vector<std::uint64_t>> numbers() {
  return [](const rc::Random& random, int /*size*/) {
    using Numbers = std::vector<std::uint64_t>;
    return rc::shrinkable::just(Numbers{Draws::seed_follows, rc::Random(random).next()},
                                rc::seq::just(rc::shrinkable::just(Numbers{})));
  };
}

void showValue(const RaftOptions& options, std::ostream& out) {
  out << "servers=" << options.servers << " voters=" << options.voters << " seed=" << options.seed
      << " loss=" << options.loss << " duplicates=" << options.duplicates << " in_order=" << options.in_order
      << " snapshot_every=" << options.snapshot_every << " max_append_entries=" << options.max_append_entries;
}
void showValue(const RaftOperation& operation, std::ostream& out) { out << text(operation, most_named); }
void showValue(const GossipOperation& operation, std::ostream& out) { out << text(operation, most_named); }

}  // namespace simulator::property
