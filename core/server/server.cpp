#include "core/server/server.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include <fmt/format.h>

#include "core/crypto/seal.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/server/impl.hpp"

namespace core::server {

Server::Server(Config config, Rng rng) : impl_(std::make_unique<Impl>(std::move(config), rng)) {}
Server::~Server() = default;
Server::Server(Server&&) noexcept = default;
void Server::handle(Now now, const Event& event, Effects& effects) { impl_->handle(now, event, effects); }
Instant Server::deadline() const { return impl_->deadline(); }

const EventLog& Server::event_log() const {
  static const EventLog empty;
  return impl_->consensus_ ? impl_->consensus_->event_log() : empty;
}

const state::State& Server::state() const {
  static const state::State empty;
  return impl_->consensus_ ? impl_->consensus_->state() : empty;
}
const raft::Raft* Server::raft() const { return impl_->consensus_ ? impl_->consensus_->raft() : nullptr; }
const Snapshotting::Stats& Server::snapshots() const {
  static const Snapshotting::Stats none;
  return impl_->consensus_ ? impl_->consensus_->snapshot_stats() : none;
}
const gossip::Gossip* Server::gossip() const { return impl_->membership_ ? &impl_->membership_->gossip() : nullptr; }
const std::string& Server::id() const { return impl_->id_; }
const SchedulerWorkers& Server::schedulers() const { return impl_->config().schedulers; }
model::RootKey Server::make_root_key(std::string key_id, WallTime now) const {
  return keyring::make_root_key(impl_->config().keyring.secret.data, std::move(key_id), now);
}
std::string Server::new_secret(std::string_view public_id) const {
  const std::string bytes = crypto::derive(impl_->config().keyring.secret.data, public_id, "ACL token", 16);
  std::array<std::uint64_t, 2> halves{};
  std::memcpy(halves.data(), bytes.data(), sizeof halves);
  return base::uuid_of(halves[0], halves[1]);
}
bool Server::is_leader() const { return impl_->consensus_ && impl_->consensus_->is_leader(); }
bool Server::is_established() const { return impl_->is_established(); }
bool Server::has_caught_up() const { return impl_->consensus_ && impl_->consensus_->has_caught_up(); }
bool Server::knows_deployments() const { return impl_->consensus_ && impl_->knows(level_of_deployments); }
bool Server::is_client_of(const model::Node& node, std::string_view shown, WallTime now) {
  return impl_->credentials_.refusal(state(), node, shown, now) == std::nullopt;
}
bool Server::holds_lease(Now now) const { return raft() != nullptr && raft()->lease_valid(now.instant); }
std::optional<Address> Server::leader_address() const { return impl_->leader_address(); }

Duration Server::last_contact(Now now) const {
  if (raft() == nullptr || is_leader()) return Duration{};
  const auto heard = raft()->last_contact(now.instant);
  return heard ? now.instant - *heard : Duration::max();
}

std::vector<std::string> Server::server_addresses() const { return impl_->server_addresses(); }
std::vector<std::string> Server::Impl::server_addresses() const {
  std::vector<std::string> out;
  if (!membership_) return out;
  for (const auto& [id, server] : membership_->region_servers())
    if (server.alive() && !is_stranger(server)) out.push_back(server.rpc.text());
  return out;
}

std::vector<base::Metric> Server::metrics(Now now) const {
  if (!impl_->consensus_) return {};
  std::vector<base::Metric> out = impl_->consensus_->metrics(now.instant);
  for (const auto& [name, count] : impl_->counted_) out.push_back(base::Metric::counter_of(name.c_str(), count));
  out.push_back(base::Metric::counter_of("nomad.raft.misdirected", impl_->misdirected_));
  out.push_back(base::Metric::counter_of("nomad.raft.other_cluster", impl_->turned_away_));
  out.push_back(base::Metric::counter_of("nomad.member.duplicate_id", impl_->membership_->duplicate_ids()));
  if (!impl_->leadership_) return out;
  impl_->leadership_->get<Scheduling>().add_metrics(out);
  const auto& nodes = impl_->leadership_->get<Nodes>();
  out.push_back(base::Metric::gauge_of("nomad.heartbeat.active", static_cast<double>(nodes.watched())));
  out.push_back(base::Metric::sample_of("nomad.heartbeat.invalidate", nodes.invalidations()));
  return out;
}

const Autopilot& Server::autopilot() const {
  static const Autopilot none;
  return impl_->leadership_ ? impl_->leadership_->get<PeerSet>().autopilot() : none;
}
model::AutopilotConfig Server::autopilot_config() const { return impl_->autopilot_config(); }

Server::Stats Server::stats() const {
  if (!impl_->leadership_) return {};
  const auto& scheduling = impl_->leadership_->get<Scheduling>();
  const EvalBroker::Stats broker = scheduling.broker();
  return {broker.ready,
          broker.waiting,
          broker.outstanding,
          scheduling.blocked(),
          scheduling.plans_waiting(),
          impl_->leadership_->get<Nodes>().watched()};
}

Server::Impl::Impl(Config config, Rng rng)
    : config_(std::move(config)), rng_(rng), chances_{rng_.fork(), rng_.fork(), Rng(0)} {
  // Of a copy: no other draw changes.
  const std::string secret = rng.uuid();
  if (config_.keyring.secret.data.empty()) config_.keyring.secret = {secret};
  chances_.identities = rng.fork();
}

std::optional<Address> Server::Impl::leader_address() const {
  if (!consensus_ || consensus_->raft() == nullptr) return std::nullopt;
  const auto& leader = consensus_->raft()->leader();
  if (!leader) return std::nullopt;
  if (*leader == id_) return config_.rpc_advertise;
  if (const auto* member = membership_->find(*leader)) return member->rpc;
  const raft::Server* peer = consensus_->raft()->configuration().find(*leader);
  return peer != nullptr ? Address::parse(peer->address) : std::nullopt;
}

void Server::Impl::handle(Now now, const Event& event, Effects& effects) {
  if (broken_) return;
  base::visit(
      [&]<class T>(const T& what) {
        constexpr bool of_the_start = std::same_as<T, world::Woken> || std::same_as<T, world::DirectoryRead> ||
                                      std::same_as<T, world::DiskBatchDone>;
        if (running_ || of_the_start)
          on(now, what, effects);
        else if (early_.size() < max_early_events)
          early_.push_back(what);
      },
      event);
}

void Server::Impl::on(Now now, const world::Woken&, Effects& effects) {
  running_ ? wake(now, effects) : start(effects);
}

void Server::Impl::on(Now, const world::DirectoryRead& read, Effects& effects) { directory_read(read, effects); }

void Server::Impl::on(Now now, const world::DiskBatchDone& done, Effects& effects) {
  if (Consensus::owns(done.token) && consensus_) {
    std::vector<Consensus::Output> outputs;
    consensus_->disk_done(now, done, outputs, effects.world);
    digest(now, std::move(outputs), effects);
  } else if (const auto write = gossip_writes_.find(done.token); write != gossip_writes_.end()) {
    const auto of = write->second;
    gossip_writes_.erase(write);
    gossip_file_written(now, of, done.error, effects);
  } else {
    start_written(now, done, effects);
  }
}

void Server::Impl::on(Now now, const world::DatagramReceived& received, Effects& effects) {
  gossip_event(now, gossip::DatagramReceived{received.from, received.bytes}, effects);
}

void Server::Impl::on(Now now, const world::StreamAccepted& accepted, Effects& effects) {
  gossip_event(now, gossip::StreamAccepted{{accepted.stream.value}, accepted.peer}, effects);
}

void Server::Impl::on(Now now, const world::StreamConnected& connected, Effects& effects) {
  gossip_event(now, gossip::StreamConnected{{connected.stream.value}}, effects);
}

void Server::Impl::on(Now now, const world::StreamReceived& received, Effects& effects) {
  gossip_event(now, gossip::StreamReceived{{received.stream.value}, received.bytes}, effects);
}

// A stream that never opened fails; one that did is closed. Gossip takes either for ones it knows.
void Server::Impl::on(Now now, const world::StreamClosed& closed, Effects& effects) {
  gossip_event(now, gossip::StreamFailed{{closed.stream.value}, closed.reason}, effects);
  gossip_event(now, gossip::StreamClosed{{closed.stream.value}}, effects);
}

void Server::Impl::on(Now now, const world::Computed& what, Effects& effects) {
  if (saving_ && saving_->token == what.token) return saved(now, effects);
  if (!Consensus::owns(what.token)) {
    // One of an earlier leadership is nobody's any more.
    if (leadership_)
      lead(now, effects, [&](Leadership& leadership) {
        if (!leadership.get<Restoring>().computed(now, what.token, effects) &&
            !leadership.get<Keyring>().computed(now, what.token, effects))
          leadership.get<Scheduling>().computed(now, what.token, effects);
      });
    return;
  }
  std::vector<Consensus::Output> outputs;
  consensus_->computed(now, what, outputs, effects.world);
  digest(now, std::move(outputs), effects);
}

void Server::Impl::on(Now now, const RaftReceived& received, Effects& effects) {
  const wire::rpc::RaftCarried& carried = received.carried;
  if (carried.to != id_) return misdirected(now, carried, effects);
  if (!is_of_own_cluster(carried)) return turn_away(now, carried, effects);
  std::vector<Consensus::Output> outputs;
  consensus_->peer_holds(carried.from, {{carried.committed_term}, {carried.committed_index}});
  consensus_->deliver(now, carried.from, carried.message, outputs, effects.world);
  digest(now, std::move(outputs), effects);
}

// Whoever sends it holds this address for another server's: one of before, or of another cluster.
void Server::Impl::misdirected(Now now, const wire::rpc::RaftCarried& carried, Effects& effects) {
  ++misdirected_;
  if (now.instant < tell_misdirected_) return;
  tell_misdirected_ = now.instant + misdirected_interval;
  log(effects, world::LogLevel::error, "nomad.raft",
      "ignoring a Raft message for another server: the sender has this address recorded under a different server ID",
      {{"from", carried.from}, {"to", carried.to}, {"self", id_}});
}

void Server::Impl::on(Now now, const Answered& answered, Effects& effects) {
  const auto found = calls_.find(answered.call);
  if (found == calls_.end()) return;
  const auto of = std::move(found->second);
  calls_.erase(found);
  if (const auto* forwarded = base::get_if<Forwarded>(&of))
    reply(forwarded->asked, answered.body, effects);
  else if (const auto* then = base::get_if<RegionAnswer>(&of))
    lead(now, effects, [&](Leadership&) { (*then)(now, answered.body, effects); });
  else
    peers_answered(now, base::get<AskedPeers>(of), answered.body, effects);
}

void Server::Impl::on(Now now, const PeerLost& lost, Effects& effects) {
  const ServerMember* member = membership_->find_by_rpc(lost.address);
  if (member == nullptr) return;
  std::vector<Consensus::Output> outputs;
  consensus_->peer_unreachable(now, member->id, outputs, effects.world);
  digest(now, std::move(outputs), effects);
}

void Server::Impl::on(Now, const AskerLost& lost, Effects&) {
  alloc_waits_.forget(lost.connection);
  std::erase_if(held_, [&](const Held& one) { return one.asked.connection == lost.connection; });
}

void Server::Impl::on(Now now, const WriteRequested& request, Effects& effects) {
  if (!is_established())
    return effects.outputs.push_back(
        Refused{request.tag, "No cluster leader", false, wire::rpc::FailureCode::no_leader});
  if (leadership_->get<Restoring>().closes())
    return effects.outputs.push_back(Refused{request.tag, "a snapshot is being restored"});
  std::vector<Consensus::Output> outputs;
  writes_.emplace(consensus_->propose(now, *request.command, outputs, effects.world), request.tag);
  digest(now, std::move(outputs), effects);
}

void Server::Impl::on(Now now, const RestoreRequested& request, Effects& effects) {
  if (!is_established())
    return effects.outputs.push_back(
        Refused{request.tag, "No cluster leader", false, wire::rpc::FailureCode::no_leader});
  leadership_->get<Restoring>().restore(now, request, effects);
}

void Server::Impl::on(Now now, const ReadRequested& request, Effects& effects) {
  std::vector<Consensus::Output> outputs;
  reads_.emplace(consensus_->read(now, outputs, effects.world), request.tag);
  digest(now, std::move(outputs), effects);
}

void Server::Impl::on(Now now, const JoinRequested& join, Effects& effects) {
  const gossip::RequestId request{++last_join_};
  joins_.emplace(request, join.tag);
  gossip_event(now, gossip::JoinRequested{request, join.addresses}, effects);
}

void Server::Impl::on(Now now, const LeaveRequested&, Effects& effects) { begin_leave(now, effects); }

void Server::Impl::on(Now now, const ForceLeaveRequested& leave, Effects& effects) {
  const bool full = membership_->gossip().members().contains(leave.name);
  gossip_event(now, gossip::ForceLeaveRequested{full ? leave.name : leave.name + "." + config_.region, leave.prune},
               effects);
}

void Server::Impl::on(Now now, const KeysRequested& keys, Effects& effects) {
  const gossip::RequestId request{++last_join_};
  key_requests_.emplace(request, keys.tag);
  gossip_event(now, gossip::KeysRequested{request, keys.operation, keys.key, keys.relay_factor}, effects);
}

// Nodes that could not reach it try ever more rarely, and what they sent meanwhile comes in now as if it were new.
void Server::Impl::on(Now now, const Stalled& stalled, Effects& effects) {
  std::vector<Consensus::Output> outputs;
  consensus_->stalled(now, outputs, effects.world);
  digest(now, std::move(outputs), effects);
  if (stalled.time <= config_.heartbeats.grace) return;
  nodes_have_until_ = now.instant + longest_client_retry;
  if (leadership_) leadership_->get<Nodes>().wait_until(nodes_have_until_);
}

void Server::Impl::on(Now now, const SettingsChanged& changed, Effects& effects) {
  if (changed.snapshot_threshold != 0) config_.snapshot_threshold = changed.snapshot_threshold;
  if (changed.snapshot_interval != Duration{}) config_.snapshot_interval = changed.snapshot_interval;
  if (changed.trailing_logs != 0) config_.trailing_logs = changed.trailing_logs;
  if (changed.schedulers) {
    config_.schedulers = *changed.schedulers;
    if (leadership_) leadership_->get<Scheduling>().schedule(now, effects);
    return;
  }
  std::vector<Consensus::Output> outputs;
  consensus_->reload(now, config_.snapshot_threshold, config_.snapshot_interval, config_.trailing_logs, outputs,
                     effects.world);
  digest(now, std::move(outputs), effects);
}

void Server::Impl::wake(Now now, Effects& effects) {
  std::vector<Consensus::Output> outputs;
  consensus_->wake(now, outputs, effects.world);
  digest(now, std::move(outputs), effects);
  if (membership_->deadline() <= now.instant) gossip_event(now, gossip::Woken{}, effects);
  if (ask_peers_again_ <= now.instant) {
    ask_peers_again_ = Instant::never();
    try_bootstrap(now, effects);
  }
  while (alloc_waits_.deadline() <= now.instant) answer_waiting(now, std::string(alloc_waits_.first_due()), effects);
  if (send_away_at_ <= now.instant) send_waiting_away(effects);
  leadership_lost_in_transfer(now, effects);
  release_held(now, effects);
  if (is_established()) lead(now, effects, [&](Leadership& leadership) { leadership.wake(now, effects); });
  continue_leave(now, effects);
}

Instant Server::Impl::deadline() const {
  if (broken_) return Instant::never();
  if (!running_) return !reading_.empty() || syncing_ ? Instant::never() : Instant{};
  Instant next = std::min({consensus_->deadline(), membership_->deadline(), ask_peers_again_});
  next = std::min(next, alloc_waits_.deadline());
  if (!held_.empty()) next = std::min(next, held_.front().until);
  if (!alloc_waits_.empty()) next = std::min(next, send_away_at_);
  if (leave_ != Leave::no && leave_ != Leave::done) next = std::min(next, leave_step_ends_);
  if (transfer_) next = std::min(next, transfer_->until);
  return is_established() ? std::min(next, leadership_->deadline()) : next;
}

void Server::Impl::propose(Now now, state::Command command, Proposal proposal, Effects& effects) {
  if (leadership_->get<Restoring>().closes() && !proposal.restores)
    return settle(now, proposal, {.error = "a snapshot is being restored"}, effects);
  std::vector<Consensus::Output> outputs;
  const raft::ProposalId id = consensus_->propose(now, std::move(command), outputs, effects.world,
                                                  proposal.restores ? Wish::of_a_user : Wish::of_a_server);
  leadership_->proposals.emplace(id, std::move(proposal));
  digest(now, std::move(outputs), effects);
}

void Server::Impl::ask_region(std::string region, wire::rpc::ApiForward request, RegionAnswer then, Effects& effects) {
  const wire::rpc::CallId call{++last_call_};
  calls_.emplace(call, std::move(then));
  effects.outputs.push_back(RegionCall{call, std::move(region), std::move(request)});
}

raft::ProposalId Server::Impl::change_peers(Now now, const raft::ConfigurationChange& change, Effects& effects) {
  std::vector<Consensus::Output> outputs;
  const raft::ProposalId id = consensus_->change(now, change, outputs, effects.world);
  digest(now, std::move(outputs), effects);
  return id;
}

const raft::Server* Server::Impl::find_peer(const std::string& id, const std::string& address) const {
  for (const raft::Server& peer : consensus_->raft()->configuration().servers)
    if (address.empty() ? peer.id == id : peer.address == address) return &peer;
  return nullptr;
}

namespace {

std::string not_a_peer(const std::string& id, const std::string& address) {
  const std::string what = address.empty() ? "id \"" + id : "address \"" + address;
  return what + "\" was not found in the Raft configuration";
}

}  // namespace

void Server::Impl::on(Now now, const RemovePeerRequested& request, Effects& effects) {
  const raft::Server* peer = find_peer(request.id, request.address);
  if (peer == nullptr) return effects.outputs.push_back(Refused{request.tag, not_a_peer(request.id, request.address)});
  if (leadership_) leadership_->get<PeerSet>().removed_by_hand(now, peer->id);
  std::vector<Consensus::Output> outputs;
  writes_.emplace(consensus_->change(now, raft::RemoveServer{peer->id}, outputs, effects.world), request.tag);
  digest(now, std::move(outputs), effects);
}

void Server::Impl::on(Now now, const TransferRequested& request, Effects& effects) {
  const auto refuse_it = [&](std::string why) { effects.outputs.push_back(Refused{request.tag, std::move(why)}); };
  if (!consensus_->is_leader()) return refuse_it("No cluster leader");
  if (transfer_ || leave_ != Leave::no) return refuse_it("leadership transfer in progress");
  std::optional<raft::ServerId> target;
  if (!request.id.empty() || !request.address.empty()) {
    const raft::Server* peer = find_peer(request.id, request.address);
    if (peer == nullptr) return refuse_it(not_a_peer(request.id, request.address));
    if (peer->suffrage != raft::Suffrage::voter)
      return refuse_it("server \"" + peer->id + "\" is not a voter and cannot become the leader");
    target = peer->id;
  }
  transfer_ = Transferring{request.tag, target.value_or("")};
  std::vector<Consensus::Output> outputs;
  consensus_->transfer(now, std::move(target), outputs, effects.world);
  digest(now, std::move(outputs), effects);
}

// Raft gave it up, or this server leads no more: which server leads next is not always known yet.
void Server::Impl::transfer_ended(Now now, const std::string& error, Effects& effects) {
  if (transfer_ && error.empty()) {
    transfer_->until = now.instant + hold_timeout;
    return leadership_lost_in_transfer(now, effects);
  }
  if (const auto transfer = std::exchange(transfer_, std::nullopt))
    effects.outputs.push_back(Refused{transfer->tag, error});
  // While leadership was being handed over nothing could be proposed.
  if (is_established()) leadership_->get<Restoring>().drop_parts(now, effects);
}

// It went well when the one that was meant is known to lead, and not before: an election may have come between.
void Server::Impl::leadership_lost_in_transfer(Now now, Effects& effects) {
  if (!transfer_ || transfer_->until == Instant::never()) return;
  const auto& leader = consensus_->raft()->leader();
  if (!leader && transfer_->until > now.instant) return;
  const Transferring done = *std::exchange(transfer_, std::nullopt);
  const bool went_well = leader && *leader != id_ && (done.target.empty() || *leader == done.target);
  if (went_well) return effects.outputs.push_back(Committed{done.tag, consensus_->state().index(), {}});
  effects.outputs.push_back(Refused{
      done.tag, !leader ? "this server lost its leadership, and the new leader is not known yet"
                        : fmt::format("this server lost its leadership, and server \"{}\" was elected", *leader)});
}

NOMAD_COMPILE_HERE(Config)

}  // namespace core::server
