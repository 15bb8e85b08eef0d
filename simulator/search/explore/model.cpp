#include "simulator/search/explore/model.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/text.hpp"

namespace simulator::explore {

using namespace core::raft;
using property::RaftInvariants;

namespace {

// Stamps are for leases, which no safety rests on; as bytes they would make every message another.
void forget_the_time(Message& message) {
  core::base::visit(
      [](auto& what) {
        if constexpr (requires { what.sent_ns; }) what.sent_ns = 0;
      },
      message);
}

std::vector<ServerId> ids(std::size_t servers) {
  std::vector<ServerId> out;
  for (std::size_t i = 0; i < servers; ++i) out.push_back(Model::name(i));
  return out;
}

}  // namespace

Model::Model(const ModelOptions& options) : options_(options) {
  core::check(options.servers >= 1 && options.servers <= max_servers, "the number of servers must be from 1 to 5");
}

std::string Model::name(std::size_t server) { return fmt::format("n{}", server + 1); }
std::size_t Model::number(const ServerId& id) const { return static_cast<std::size_t>(id[1] - '1'); }

State Model::initial() {
  State state;
  state.left = options_.budget;
  state.invariants = std::make_shared<RaftInvariants>(ids(options_.servers));
  Configuration configuration;
  for (std::size_t i = 0; i < options_.servers; ++i)
    configuration.servers.push_back({name(i), name(i) + ":4647", Suffrage::voter});
  for (std::size_t i = 0; i < options_.servers; ++i) state.servers[i] = std::make_shared<Server>();
  for (std::size_t i = 0; i < options_.servers; ++i) {
    start(state, i);
    handle(state, i, Bootstrap{configuration});
  }
  while (const auto next = usual(state)) carry_out(state, *next);
  if (options_.history != 0) wander(state);
  return state;
}

// It may end with messages in flight and servers down.
void Model::wander(State& state) {
  core::Rng rng(options_.history);
  // Commands and reads are numbered by what is left, so these numbers are above any budget of the search.
  state.left = {2, 2, 250, 6, 2, 6, 3, 4, 3, 250};
  std::uint64_t commuting = 0;
  for (auto left = 5 + rng.below(40); left > 0 && !state.invariants->broken();) {
    const auto next = usual(state);
    std::vector<Choice> choices;
    if (!next || rng.chance(0.08)) alternatives(state, next, choices, commuting);
    if (!next && choices.empty()) break;
    left -= choices.empty() ? 0 : 1;
    carry_out(state, choices.empty() ? *next : choices[rng.below(choices.size())]);
  }
  state.left = options_.budget;
}

std::optional<std::size_t> Model::newest_leader(const State& state) const {
  std::optional<std::size_t> out;
  for (std::size_t i = 0; i < options_.servers; ++i)
    if (const auto& raft = state.servers[i]->raft;
        raft && raft->is_leader() && (!out || raft->term() > state.servers[*out]->raft->term()))
      out = i;
  return out;
}

std::optional<Choice> Model::usual(const State& state) const {
  for (std::size_t i = 0; i < options_.servers; ++i) {
    const Server& server = *state.servers[i];
    if (server.raft && !server.slow_disk && !server.writes.empty())
      return Choice{ChoiceKind::disk_done, static_cast<std::uint8_t>(i)};
  }
  if (!state.under_way.empty()) return Choice{ChoiceKind::arrive, state.under_way.front().to};
  return std::nullopt;
}

bool Model::may_fire(const State& state, std::size_t server) const {
  return alive(state, server) && state.servers[server]->raft->deadline() != core::Instant::never();
}

void Model::alternatives(const State& state, const std::optional<Choice>& usual, std::vector<Choice>& out,
                         std::uint64_t& commuting) const {
  const auto add = [&](ChoiceKind kind, std::size_t which) { out.push_back({kind, static_cast<std::uint8_t>(which)}); };
  const auto add_crashes = [&](std::size_t server) {
    if (!alive(state, server)) return;
    if (state.left.kills > 0) add(ChoiceKind::kill, server);
    if (state.left.power_losses > 0) add(ChoiceKind::lose_power, server);
  };
  if (!usual) {
    for (std::size_t i = 0; i < options_.servers; ++i) {
      if (may_fire(state, i)) add(ChoiceKind::timer, i);
      if (!alive(state, i)) add(ChoiceKind::start, i);
      if (alive(state, i) && state.servers[i]->raft->is_leader() && state.left.proposals > 0)
        add(ChoiceKind::propose, i);
      if (state.servers[i]->slow_disk && !state.servers[i]->writes.empty()) add(ChoiceKind::disk_catches_up, i);
      add_crashes(i);
      if (state.left.changes > 0 && newest_leader(state)) add(ChoiceKind::change, i);
      const auto& raft = state.servers[i]->raft;
      if (raft && state.left.snapshots > 0 && raft->commit_index() > state.servers[i]->disk.snapshot_index())
        add(ChoiceKind::snapshot, i);
      if (raft && raft->is_leader() && state.left.transfers > 0) add(ChoiceKind::transfer, i);
      if (raft && raft->is_leader() && state.left.reads > 0) add(ChoiceKind::read, i);
    }
    for (std::size_t i = 0; i < state.late.size(); ++i)
      if (i == 0 || state.late[i].hash != state.late[i - 1].hash) add(ChoiceKind::arrive_late, i);
    return;
  }
  const std::size_t at = usual->which;
  add_crashes(at);
  if (state.left.delays > 0 && may_fire(state, at)) add(ChoiceKind::timer, at);
  std::size_t sender = at;
  if (usual->kind == ChoiceKind::disk_done) {
    if (state.left.delays > 0) add(ChoiceKind::slow_disk, at);
  } else {
    const Parcel& first = state.under_way.front();
    const bool message = core::base::holds_alternative<MessageReceived>(*first.event);
    sender = first.from;
    if (state.left.losses > 0 && message) add(ChoiceKind::lose, at);
    if (state.left.duplicates > 0 && message) add(ChoiceKind::duplicate, at);
    if (state.left.delays > 0) add(ChoiceKind::delay, at);
    // The others' crashes commute with this arrival; but its sender's power takes the message with it.
    if (state.left.power_losses > 0 && alive(state, sender)) add(ChoiceKind::lose_power, sender);
  }
  for (std::size_t i = 0; i < options_.servers; ++i) {
    if (i == at || !alive(state, i)) continue;
    if (state.left.kills > 0) ++commuting;
    if (state.left.power_losses > 0 && i != sender) ++commuting;
    if (state.left.delays > 0) commuting += may_fire(state, i) ? 1 : 0;
  }
}

void Model::carry_out(State& state, Choice choice) {
  const std::size_t at = choice.which;
  switch (choice.kind) {
    case ChoiceKind::disk_done: {
      Server& server = state.own(at);
      const Persist write = std::move(server.writes.front());
      server.writes.erase(server.writes.begin());
      server.disk.write(write);
      return handle(state, at, Persisted{write.sequence});
    }
    case ChoiceKind::arrive:
    case ChoiceKind::duplicate: {
      const Parcel first = state.under_way.front();
      state.under_way.erase(state.under_way.begin());
      if (choice.kind == ChoiceKind::duplicate) {
        --state.left.duplicates;
        state.under_way.push_back(first);
      }
      return handle(state, first.to, *first.event);
    }
    case ChoiceKind::lose:
      --state.left.losses;
      state.under_way.erase(state.under_way.begin());
      return;
    case ChoiceKind::delay: {
      --state.left.delays;
      const Parcel first = state.under_way.front();
      state.under_way.erase(state.under_way.begin());
      state.late.insert(std::upper_bound(state.late.begin(), state.late.end(), first,
                                         [](const Parcel& a, const Parcel& b) { return a.hash < b.hash; }),
                        first);
      return;
    }
    case ChoiceKind::arrive_late: {
      const Parcel late = state.late[at];
      state.late.erase(state.late.begin() + static_cast<std::ptrdiff_t>(at));
      return handle(state, late.to, *late.event);
    }
    case ChoiceKind::timer: {
      if (usual(state)) --state.left.delays;
      Server& server = state.own(at);
      server.clock = std::max(server.clock, server.raft->deadline());
      return handle(state, at, Woken{});
    }
    case ChoiceKind::propose: {
      const std::string payload = fmt::format("v{}", options_.budget.proposals - state.left.proposals + 1);
      --state.left.proposals;
      return handle(state, at, Proposed{ProposalId{1}, std::make_shared<const std::string>(payload)});
    }
    case ChoiceKind::change: {
      --state.left.changes;
      const std::size_t leader = newest_leader(state).value();
      ConfigurationChange change = AddVoter{name(at), name(at) + ":4647"};
      if (state.servers[leader]->raft->configuration().contains(name(at))) change = RemoveServer{name(at)};
      return handle(state, leader, ConfigurationProposed{ProposalId{1}, change});
    }
    case ChoiceKind::snapshot: {
      --state.left.snapshots;
      const SnapshotMeta meta = state.servers[at]->raft->snapshot_meta();
      state.own_invariants().check_snapshot(at, meta);
      state.own(at).disk.write(meta);
      return handle(state, at, SnapshotTaken{meta});
    }
    case ChoiceKind::transfer:
      --state.left.transfers;
      return handle(state, at, TransferRequested{});
    case ChoiceKind::read: {
      const ReadId id{state.left.reads--};
      state.own_invariants().read_asked(id);
      return handle(state, at, ReadRequested{id});
    }
    case ChoiceKind::kill:
      --state.left.kills;
      return end(state, at, false);
    case ChoiceKind::lose_power:
      --state.left.power_losses;
      return end(state, at, true);
    case ChoiceKind::start:
      return start(state, at);
    case ChoiceKind::slow_disk:
    case ChoiceKind::disk_catches_up: {
      const bool slow = choice.kind == ChoiceKind::slow_disk;
      if (slow) --state.left.delays;
      Server& server = state.own(at);
      server.slow_disk = slow;
      return rehash(server);
    }
  }
}

void Model::handle(State& state, std::size_t at, const Event& event) {
  Server& server = state.own(at);
  if (!server.raft) return;
  effects_.clear();
  try {
    server.raft->handle(server.clock, event, effects_);
  } catch (const core::base::CheckFailed& broken) {
    return state.own_invariants().fell("CHECK", name(at) + ": " + broken.what());
  }
  std::array<const property::RaftDisk*, max_servers> disks{};
  for (std::size_t i = 0; i < options_.servers; ++i) disks[i] = &state.servers[i]->disk;
  RaftInvariants& invariants = state.own_invariants();
  if (invariants.observe(at, *server.raft, effects_, {disks.data(), options_.servers}) ||
      core::base::holds_alternative<ReadRequested>(event)) {
    bytes_.clear();
    invariants.append_memory(bytes_);
    core::describe::Hasher hasher;
    hasher.add(std::string_view(bytes_));
    state.memory_hash = hasher.value();
  }
  carry_out_effects(state, at);
  rehash(server);
}

void Model::carry_out_effects(State& state, std::size_t at) {
  for (Effect& effect : effects_) {
    if (auto* send = core::base::get_if<Send>(&effect)) {
      const std::size_t to = number(send->to);
      if (!alive(state, to)) continue;  // refused
      forget_the_time(send->message);
      state.under_way.push_back(parcel(at, to, MessageReceived{name(at), std::move(send->message)}));
    } else if (auto* persist = core::base::get_if<Persist>(&effect)) {
      state.servers[at]->writes.push_back(std::move(*persist));
    } else if (core::base::holds_alternative<SnapshotWanted>(effect)) {
      auto snapshot = std::make_shared<Snapshot>();
      snapshot->meta = state.servers[at]->raft->snapshot_meta();
      snapshot->chunks = {std::make_shared<const std::string>(RaftInvariants::chunk_text(snapshot->meta.index, 0, 1))};
      state.under_way.push_back(parcel(at, at, SnapshotBuilt{std::move(snapshot)}));
    } else if (const auto* whole = core::base::get_if<SnapshotReceived>(&effect)) {
      state.servers[at]->disk.write(whole->snapshot->meta);
      state.under_way.push_back(parcel(at, at, SnapshotStored{whole->snapshot->meta, ""}));
    }
  }
}

void Model::start(State& state, std::size_t at) {
  Server& server = state.own(at);
  Raft::Config config;
  config.self = name(at);
  config.address = config.self + ":4647";
  config.max_append_entries = options_.max_append_entries;
  config.trailing_logs = 0;
  server.raft.emplace(config, server.disk.restored(), core::Rng(at), server.clock);
  server.slow_disk = false;
  state.own_invariants().restarted(at, server.disk);
  handle(state, at, Started{});
}

void Model::end(State& state, std::size_t at, bool power) {
  Server& server = state.own(at);
  server.raft.reset();
  server.writes.clear();
  server.slow_disk = false;
  rehash(server);
  const auto is_gone = [&](const Parcel& parcel) { return parcel.to == at || (power && parcel.from == at); };
  std::erase_if(state.under_way, is_gone);
  std::erase_if(state.late, is_gone);
  if (power) return;
  for (std::size_t i = 0; i < options_.servers; ++i)
    if (i != at && alive(state, i)) state.under_way.push_back(parcel(at, i, PeerUnreachable{name(at)}));
}

void Model::rehash(Server& server) {
  bytes_.clear();
  core::describe::Hasher hasher;
  bytes_.push_back(server.raft ? 1 : 0);
  bytes_.push_back(server.slow_disk ? 1 : 0);
  if (server.raft) server.raft->append_fingerprint(server.clock, bytes_);
  bytes_.push_back(static_cast<char>(server.writes.size()));
  for (const Persist& write : server.writes) append_fingerprint(write, bytes_);
  append_fingerprint(Persist{{}, server.disk.state, {}, {}, server.disk.log}, bytes_);
  hasher.add(std::string_view(bytes_));
  hasher.add(server.disk.snapshot_index().value << 32 | server.disk.base.index.value);
  server.hash = hasher.value();
}

Parcel Model::parcel(std::size_t from, std::size_t to, Event event) {
  bytes_.clear();
  if (const auto* message = core::base::get_if<MessageReceived>(&event)) append_fingerprint(message->message, bytes_);
  core::describe::Hasher hasher;
  hasher.add(std::uint64_t{event.index() << 16 | from << 8 | to});
  if (const auto* built = core::base::get_if<SnapshotBuilt>(&event)) hasher.add(built->snapshot->meta.index.value);
  hasher.add(std::string_view(bytes_));
  return {static_cast<std::uint8_t>(from), static_cast<std::uint8_t>(to),
          std::make_shared<const Event>(std::move(event)), hasher.value()};
}

std::string Model::text(const State& state, Choice choice) const {
  const auto of = [](const Parcel& parcel) {
    const auto* message = core::base::get_if<MessageReceived>(parcel.event.get());
    return message != nullptr ? core::describe::text_of(message->message)
                              : std::string(parcel.from == parcel.to ? "a snapshot is ready" : "the connection closed");
  };
  const std::string at = name(choice.which);
  switch (choice.kind) {
    case ChoiceKind::disk_done:
      return at + "'s disk completes a write";
    case ChoiceKind::arrive:
      return fmt::format("{} receives from {}: {}", at, name(state.under_way.front().from),
                         of(state.under_way.front()));
    case ChoiceKind::timer:
      return at + "'s timer fires";
    case ChoiceKind::propose:
      return at + " receives a command to propose";
    case ChoiceKind::change:
      return "the leader is asked to add or remove " + at;
    case ChoiceKind::snapshot:
      return at + " takes a snapshot";
    case ChoiceKind::transfer:
      return at + " is asked to transfer its leadership";
    case ChoiceKind::read:
      return at + " is asked for a read";
    case ChoiceKind::kill:
      return at + " is killed";
    case ChoiceKind::lose_power:
      return at + " loses power";
    case ChoiceKind::start:
      return at + " starts";
    case ChoiceKind::lose:
      return fmt::format("a message from {} to {} is lost: {}", name(state.under_way.front().from), at,
                         of(state.under_way.front()));
    case ChoiceKind::duplicate:
      return fmt::format("{} receives a message from {} that will be delivered again: {}", at,
                         name(state.under_way.front().from), of(state.under_way.front()));
    case ChoiceKind::delay:
      return fmt::format("a message from {} to {} is delayed: {}", name(state.under_way.front().from), at,
                         of(state.under_way.front()));
    case ChoiceKind::arrive_late: {
      const Parcel& late = state.late[choice.which];
      return fmt::format("{} receives a delayed message from {}: {}", name(late.to), name(late.from), of(late));
    }
    case ChoiceKind::slow_disk:
      return at + "'s disk becomes slow";
    case ChoiceKind::disk_catches_up:
      return at + "'s disk catches up";
  }
  return "";
}

std::string Model::text(const State& state, std::size_t at) const {
  const Server& server = *state.servers[at];
  std::string log;
  const auto add = [&](const Entry& entry) { log += fmt::format(" {}@{}", entry.index.value, entry.term.value); };
  if (!server.raft) {
    for (const Entry& entry : server.disk.log) add(entry);
    return fmt::format("{}: down, disk has term {}, log{}", name(at), server.disk.state.term.value, log);
  }
  const Raft& raft = *server.raft;
  for (const Entry& entry : raft.log().slice(raft.log().first_index(), raft.last_index())) add(entry);
  return fmt::format("{}: {} of term {}{}, log{}, durable {}, commit {}", name(at), core::raft::name(raft.role()),
                     raft.term().value, raft.vote() ? ", voted for " + *raft.vote() : "", log,
                     raft.durable_index().value, raft.commit_index().value);
}

}  // namespace simulator::explore
