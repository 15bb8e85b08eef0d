#include "core/server/leader/leader_role.hpp"

#include <utility>

namespace core::server {
namespace {

constexpr Duration longest_client_retry = 60s;  // between two heartbeats, including a failed attempt

}  // namespace

LeaderRole::LeaderRole(Config& config, Rng& rng, Calls& calls, NodeCredentials& credentials, Replica& replica,
                       GossipPool& pool, const ClusterIdentity& cluster)
    : config_(config),
      rng_(rng),
      calls_(calls),
      credentials_(credentials),
      replica_(replica),
      pool_(pool),
      cluster_(cluster),
      chances_{rng, rng, rng} {
  // The secret and the identities draw from a copy, so that they change no other draw.
  Rng copy = rng;
  const std::string secret = copy.uuid();
  if (config_.keyring.secret.data.empty()) config_.keyring.secret = {secret};
  chances_ = {rng.fork(), rng.fork(), copy.fork()};
}

Leadership& LeaderRole::lead(Turn& turn) {
  check(leadership_.has_value(), "duties run only on the leader");
  turn.needs_scheduling = true;
  return *leadership_;
}

void LeaderRole::schedule(Turn& turn) {
  if (is_established()) leadership_->get<Scheduling>().schedule(turn.now, turn.effects);
}

model::AutopilotConfig LeaderRole::autopilot_config() const {
  const auto stored = replica_.is_open() ? state().autopilot() : nullptr;
  return stored != nullptr ? *stored : config_.autopilot;
}

void LeaderRole::add_metrics(std::vector<base::Metric>& out) const {
  for (const auto& [name, total] : counted_) out.push_back(base::Metric::counter_of(name.c_str(), total));
  if (!leadership_) return;
  leadership_->get<Gates>().add_metrics(out);
  leadership_->get<Scheduling>().add_metrics(out);
  const auto& nodes = leadership_->get<Nodes>();
  out.push_back(base::Metric::gauge_of("nomad.heartbeat.active", static_cast<double>(nodes.watched())));
  out.push_back(base::Metric::sample_of("nomad.heartbeat.invalidate", nodes.invalidations()));
}

void LeaderRole::on(Turn& turn, const Consensus::LeadershipChanged&) {
  if (std::exchange(knows_leader_, replica_.raft().leader().has_value())) leader_lost_at_ = turn.now.instant;
  if (leadership_ && !replica_->is_leader()) {
    turn.log(world::LogLevel::info, "nomad", "cluster leadership lost");
    end_leadership(turn, no_leader());
  } else if (!leadership_ && replica_->is_leader()) {
    turn.log(world::LogLevel::info, "nomad", "cluster leadership acquired");
    if (leader_lost_at_) time_without_leader_ = turn.now.instant - *leader_lost_at_;
    follows_restart_ = !leader_lost_at_;
    begin_leadership();
  }
}

void LeaderRole::begin_leadership() {
  leadership_.emplace(*this);
  leadership_->get<Nodes>().wait_until(nodes_have_until_);
}

void LeaderRole::establish(Turn& turn) {
  if (!leadership_ || is_established() || !replica_->is_leader()) return;
  // A new cluster has no release to go back to, so it keeps a history from the start.
  if (state().cluster_id().empty())
    propose(turn.now,
            state::SetClusterMetadata{rng_.uuid(), turn.now.wall, knows(state::level_of_history),
                                      knows(state::level_of_full_history)},
            {}, turn.effects);
  leadership_->begin(turn.now, turn.effects);
  time_without_leader_.reset();  // a restore begins again, with the nodes of another time
  follows_restart_ = false;
}

bool LeaderRole::probably_knows(std::uint32_t level) const {
  if (knows(level)) return true;
  for (const auto& [id, server] : pool_->region_servers())
    if (server.level < level && (server.alive() || replica_.peers().contains(id))) return false;
  return known_level(config_.level) >= level;
}

bool LeaderRole::share_heartbeat_settings() const {
  std::set<std::string_view> settings;
  for (const auto& [id, server] : pool_->region_servers()) settings.insert(server.heartbeats);
  return settings.size() == 1;
}

std::optional<Duration> LeaderRole::time_without_leader() const {
  return share_heartbeat_settings() ? time_without_leader_ : std::nullopt;
}

void LeaderRole::end_leadership(Turn& turn, const wire::rpc::Failure& why) {
  leadership_->end(why, turn.effects);
  calls_.cancel_all();
  leadership_.reset();
}

// Everything that the duties derived from the old state is discarded and rebuilt.
void LeaderRole::on(Turn& turn, const Consensus::StateReplaced&) {
  if (!is_established()) return;
  end_leadership(turn, {"interrupted by a snapshot restore", wire::rpc::FailureCode::unavailable});
  begin_leadership();
  establish(turn);
}

void LeaderRole::on(Turn& turn, const Consensus::Applied& applied) {
  if (is_established()) leadership_->applied(turn.now, *applied.command, applied.result, turn.effects);
  // Only whoever proposed a command hears of its error: a user in the response, and a duty here.
  if (!applied.proposal || !leadership_ || !leadership_->proposals.contains(*applied.proposal)) return;
  if (!applied.result.error.empty()) {
    std::vector<world::LogField> fields{{"error", applied.result.error}};
    if (const auto* const change = base::get_if<state::ChangeVariable>(applied.command.get()))
      fields.push_back({"variable", change->variable.namespace_ + "/" + change->variable.path});
    turn.log(world::LogLevel::warn, "nomad.fsm", "a command was refused", std::move(fields));
  }
  settled(turn, *applied.proposal, outcome_of(applied.index, applied.result));
}

void LeaderRole::on(Turn& turn, const Consensus::ProposalFailed& failed) {
  settled(turn, failed.proposal, {.error = failed.error, .code = failed.code});
}

void LeaderRole::on(Turn& turn, const Consensus::ConfigurationCommitted& committed) {
  if (committed.proposal) settled(turn, *committed.proposal, {.index = state().index()});
  reconcile_peers(turn);
}

void LeaderRole::settled(Turn& turn, raft::ProposalId id, const Outcome& outcome) {
  if (!leadership_) return;
  leadership_->get<PeerSet>().settled(id, outcome.error, turn.effects);
  if (const auto proposal = leadership_->proposals.extract(id))
    settle(turn.now, proposal.mapped(), outcome, turn.effects);
}

void LeaderRole::reconcile_peers(Turn& turn) {
  if (!is_established()) return;
  lead(turn).get<PeerSet>().reconcile(turn.now, turn.effects);
  lead(turn).get<ServerAddresses>().reconcile(turn.now, turn.effects);
}

// Clients that could not reach this server have backed off, and what they sent meanwhile arrives as if it were new.
void LeaderRole::on(Turn& turn, const Stalled& stalled) {
  if (stalled.time <= config_.heartbeats.grace) return;
  nodes_have_until_ = turn.now.instant + longest_client_retry;
  if (leadership_) leadership_->get<Nodes>().wait_until(nodes_have_until_);
}

void LeaderRole::on(Turn& turn, const SettingsChanged& changed) {
  if (changed.schedulers) config_.schedulers = *changed.schedulers;
  turn.needs_scheduling = true;
}

void LeaderRole::wake(Turn& turn) {
  if (is_established()) lead(turn).wake(turn.now, turn.effects);
}

void LeaderRole::propose(Now now, state::Command command, Proposal proposal, Effects& effects) {
  if (leadership_->get<Restoring>().closes() && !proposal.restores)
    return settle(now, proposal, {.error = "a snapshot is being restored"}, effects);
  const Wish wish = proposal.restores ? Wish::of_a_user : Wish::of_a_server;
  leadership_->proposals.emplace(replica_.propose(now, std::move(command), wish, effects), std::move(proposal));
}

bool LeaderRole::is_taking_instances() const {
  return std::ranges::any_of(leadership_->proposals, [](const auto& open) { return open.second.takes_instances; });
}

void LeaderRole::ask_region(std::string region, wire::rpc::ApiForward request, RegionAnswer then, Effects& effects) {
  const auto call = open_call<Answered>(calls_, [then = std::move(then)](Turn& turn, const Answered& answer) {
    turn.needs_scheduling = true;
    then(turn.now, answer.body, turn.effects);
  });
  effects.outputs.emplace_back(RegionCall{{call}, std::move(region), std::move(request)});
}

void LeaderRole::call_http(const world::CallHttp& call, const HttpAnswer& then, Effects& effects) {
  world::CallHttp sent = call;
  sent.token = {open_call<world::HttpAnswered>(calls_, [then](Turn& turn, const world::HttpAnswered& answer) {
    turn.needs_scheduling = true;
    then(turn.now, answer, turn.effects);
  })};
  effects.world.emplace_back(std::move(sent));
}

world::ComputeToken LeaderRole::next_computation() {
  return {open_call<world::Computed>(calls_, [this](Turn& turn, const world::Computed& done) {
    lead(turn).computed(turn.now, done.token, turn.effects);
  })};
}

}  // namespace core::server
