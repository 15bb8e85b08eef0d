// What clients tell the leader.
#include "core/server/leader/nodes.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "core/base/log_lines.hpp"
#include "core/describe/hash.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/node_identities.hpp"
#include "core/model/node_pool.hpp"
#include "core/model/unresponsive.hpp"
#include "core/scheduler/disconnect.hpp"
#include "core/server/leader/impaired_nodes.hpp"
#include "core/server/leader/node_leave.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/arrivals.hpp"
#include "core/trust/authority.hpp"
#include "core/wire/rpc/refusals.hpp"

namespace core::server {
namespace {

constexpr Duration time_to_find_leader = 25s;  // for a client that has backed off during an outage
constexpr std::ptrdiff_t max_unheard_listed = 100;
using wire::rpc::FailureCode;

constexpr Duration update_batch_window = 50ms;  // clients' reports are gathered that long into one entry
constexpr std::size_t max_events_a_registration = 4;
constexpr std::size_t max_allocs_a_report = 4096;
constexpr std::size_t max_updates_an_entry = 1024;  // then one is written at once; with a report's more it fits the log
constexpr Duration heartbeat_when_in_doubt = 2s;    // whether there are two of a node
constexpr Duration longest_registration_retry = 25s;
constexpr double least_signatures_a_second = 100;
constexpr std::int64_t signatures_at_once = 128;
constexpr Duration longest_leave = 24h * 365 * 100;  // so that its end is a valid time
constexpr std::uint32_t level_of_health_reports = 4;
constexpr std::uint32_t level_of_devices = 4;
constexpr std::uint32_t level_of_impairments = 5;
constexpr std::uint32_t level_of_quick_heartbeats = 6;
constexpr Duration longest_quick_election = 5s;

std::optional<std::string> why_invalid(const std::shared_ptr<const model::Node>& registered) {
  if (registered == nullptr) return "missing node for client registration";
  const model::Node& node = *registered;
  if (node.id.empty()) return "missing node ID for client registration";
  if (node.datacenter.empty()) return "missing datacenter for client registration";
  if (node.name.empty()) return "missing node name for client registration";
  if (node.attributes.empty()) return "missing attributes for client registration";
  if (node.secret_id.empty()) return "missing node secret ID for client registration";
  constexpr std::int64_t most = std::int64_t{1} << 40;  // of MHz and of MiB
  const auto& has = node.node_resources;
  const auto& keeps = node.reserved_resources;
  for (const std::int64_t amount :
       {std::int64_t{has.cpu.cpu_shares}, std::int64_t{has.memory.memory_mb}, std::int64_t{has.disk.disk_mb},
        std::int64_t{keeps.cpu.cpu_shares}, std::int64_t{keeps.memory.memory_mb}, std::int64_t{keeps.disk.disk_mb}})
    if (amount < 0 || amount > most)
      return fmt::format("invalid resources for client registration: found {}, expected 0 to {}", amount, most);
  if (node.node_pool == "all") return "node is not allowed to register in node pool \"all\"";
  if (std::string why = refusal_of_row(node); !why.empty()) return why;
  return std::nullopt;
}

model::NodeEvent node_event(std::string message, std::string subsystem, Now now) {
  return {std::move(message), std::move(subsystem), {}, now.wall, 0};
}

// The log needs only the allocation's ID to find the others.
model::Allocation without_known_ids(model::Allocation report) {
  for (std::string* id : {&report.namespace_, &report.job_id, &report.task_group, &report.eval_id, &report.node_id})
    id->clear();
  return report;
}

// A client repeats its health verdict in every report, and the verdict does not name its deployment. So it must not
// reach the log after an update in place has asked for a new one, which may be proposed already.
bool has_new_verdict(const model::Allocation& report, const model::Allocation& stored) {
  const bool is_of_earlier_update = !report.eval_id.empty() && report.eval_id != stored.eval_id;
  return !is_of_earlier_update && report.health() != stored.health();
}

// Returns the events in a registration that the node does not have yet. A client sends them again if it got no answer.
std::vector<model::NodeEvent> new_events_of(const model::Node& registered, const model::Node* known) {
  std::vector<model::NodeEvent> out;
  for (const model::NodeEvent& event : registered.events) {
    const auto is_same = [&](const model::NodeEvent& one) {
      return one.timestamp == event.timestamp && one.message == event.message;
    };
    if (known != nullptr && std::ranges::any_of(known->events, is_same)) continue;
    if (out.size() < max_events_a_registration) out.push_back(event);
  }
  return out;
}

// Covers the fields that the node's client decides. A restore can bring back earlier values of them.
std::uint64_t registration_hash(const model::Node& node) {
  describe::Hasher hasher;
  const auto add = [&](const auto&... fields) { (hasher.add(describe::hash_of(fields)), ...); };
  add(node.datacenter, node.name, node.http_addr, node.tls_enabled, node.attributes, node.node_resources,
      node.reserved_resources, node.links, node.meta, node.node_class, node.node_pool, node.drivers, node.host_volumes,
      node.csi_controller_plugins, node.csi_node_plugins, node.gc_volumes_on_node_gc, node.node_max_allocs,
      node.impairment);
  return hasher.value();
}

}  // namespace

Nodes::Nodes(Leader& leader)
    : leader_(leader),
      heartbeats_(leader.config().heartbeats, leader.chances().heartbeats),
      presence_(leader),
      twins_(leader.chances().twins) {}

void Nodes::begin(Now now, Effects&) {
  const std::optional<Duration> time_without_leader = leader_.time_without_leader();
  heartbeats_.plan_failover(leader_.state().node_count(), time_without_leader);
  // A leader of an earlier release has asked for no quick heartbeats. A server that stays off after a power cut cannot
  // tell its release, and its own node is the one that must be unlisted.
  const bool were_quick = leader_.probably_knows(level_of_quick_heartbeats);
  const bool follows_restart = leader_.follows_restart();
  all_due_at_ = now.instant + heartbeats_.longest_ttl(leader_.state().node_count()) + time_to_find_leader;
  leader_.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->status == model::NodeStatus::down || state::is_awaited(*node)) return true;
    if (node->status == model::NodeStatus::ready) unheard_.insert(node->id);
    if (were_quick && node->status == model::NodeStatus::ready && presence_.is_quick(*node)) {
      heartbeats_.inherit_quick(now, node->id, follows_restart);
      presence_.expect(now, *node, !time_without_leader || *time_without_leader > longest_quick_election);
    } else {
      heartbeats_.inherit(now, node->id);
    }
    if (const auto end = NodePresence::grace_end(now, *node)) heartbeats_.extend(node->id, *end);
    return true;
  });
}

void Nodes::applied(Now, const state::Command& command, const state::Applied&, Effects&) {
  const auto forget = [&](const std::vector<std::string>& ids) {
    for (const std::string& id : ids) {
      if (leader_.state().node(id) != nullptr) continue;
      heartbeats_.forget(id);
      presence_.forget(id);
      twins_.forget(id);
      hashes_.erase(id);
      unheard_.erase(id);
    }
  };
  if (const auto* gone = base::get_if<state::DeregisterNodes>(&command)) forget(gone->node_ids);
  if (const auto* collected = base::get_if<state::DeleteEvals>(&command)) forget(collected->node_ids);
}

void Nodes::wake(Now now, Effects& effects) {
  for (const std::string& node_id : heartbeats_.expired(now)) expired(now, node_id, effects);
  presence_.wake(now, expiring_, effects);
  if (flush_updates_at_ <= now.instant) flush_updates(now, effects);
}

Instant Nodes::deadline() const { return std::min({heartbeats_.deadline(), presence_.deadline(), flush_updates_at_}); }

void Nodes::end(const wire::rpc::Failure& why, Effects& effects) {
  for (const Caller& caller : update_calls_) reply(caller, why, effects);
}

void Nodes::serve(Now now, const Caller& caller, const wire::rpc::NodeRegister& body, Effects& effects) {
  if (const auto why = why_invalid(body.node)) return refuse(caller, FailureCode::refused, *why, effects);
  const model::Node& node = *body.node;
  const auto known = leader_.state().node(node.id);
  if (known && known->secret_id != node.secret_id)
    return refuse(caller, FailureCode::wrong_secret, wire::rpc::other_secret_text, effects);
  const bool is_in_its_pool = known && model::pool_named(known->node_pool) == model::pool_named(node.node_pool);
  if (!is_in_its_pool && !is_introduced(now, caller, body, effects)) return;
  if (known && is_contested(now, caller, *known, body, effects)) return;
  if (is_second_agent(caller, node.id, twins_.registers(now.instant, node.id, body.life), effects)) return;
  // After a cut, the kernel still delivers what was sent on a connection that the client has closed.
  if (twins_.is_superseded(node.id, node.report_number))
    return refuse(caller, FailureCode::unavailable, "superseded by a newer registration", effects);
  if (known) undo_leave(now, *known, {body.life, node.status == model::NodeStatus::initializing}, effects);
  if (known && known->impairment != node.impairment && !node.impairment.empty())
    log(effects, world::LogLevel::warn, "nomad.client", "node is impaired, and takes no new work",
        {{"node_id", node.id}, {"node_name", node.name}, {"reason", node.impairment}});
  state::RegisterNode command{node, {}, now.wall, new_events_of(node, known.get())};
  command.node.events.clear();
  command.node.report_number = 0;
  command.node.status = known ? known->status : model::NodeStatus::initializing;
  if (!known) command.node.events = {node_event("Node registered", "Cluster", now)};
  // An awaited node is ready at once, like a restarted one, so that the jobs that have waited for it can use it.
  const bool arrives = known && state::is_awaited(*known);
  if (arrives) command.node.status = model::NodeStatus::ready;
  if (arrives || (known && needs_evaluation(*known, node)))
    command.evals = evaluations_of_node(leader_.state(), *known, model::EvalTrigger::node_update, now, leader_.rng());
  const Asking asking{is_identity_due(now, node, body.identity, body.wants_identity), presence_.is_quick(node)};
  leader_.propose(now, std::move(command), then_heard(caller, node.id, asking), effects);
}

bool Nodes::is_client_of(Now now, const Caller& caller, const model::Node& node, std::string_view shown,
                         Effects& effects) {
  auto refusal = leader_.credentials().refusal(leader_.state(), node, shown, now.wall);
  if (!refusal) return true;
  reply(caller, std::move(*refusal), effects);
  return false;
}

// Clients of older releases neither ask for one nor show one.
bool Nodes::is_identity_due(Now now, const model::Node& node, std::string_view shown, bool is_wanted) {
  if (is_wanted) return true;
  if (shown.find('.') == std::string_view::npos) return false;
  const keyring::NodeIdentity* const identity = leader_.credentials().identity(leader_.state(), node, shown, now.wall);
  return identity == nullptr || keyring::is_renewal_due(leader_.state(), *identity, node, now.wall);
}

std::string Nodes::sign_identity(Now now, const model::Node& node) {
  const keyring::Issuer issuer{leader_.config().region, leader_.config().keyring.issuer};
  return leader_.credentials().signer().sign(
      leader_.state(), keyring::node_claims(node, keyring::node_identity_ttl(leader_.state(), node.node_pool), issuer,
                                            leader_.chances().identities.uuid(), now.wall));
}

// A signature costs more than all the rest of a registration. If thousands of nodes got one at once, the answers would
// come after the clients' timeouts, and the clients would register again and again. A node without an identity shows
// its secret, and asks again with each heartbeat: so the rate is twice that of heartbeats.
bool Nodes::may_sign(Instant now) {
  const double rate = std::max(least_signatures_a_second, 2 * leader_.config().heartbeats.max_per_second);
  const Duration each{static_cast<std::int64_t>(1e9 / rate)};
  const Instant done = std::max(signed_until_, now) + each;
  if (done > now + signatures_at_once * each) return false;
  signed_until_ = done;
  return true;
}

bool Nodes::is_introduced(Now now, const Caller& caller, const wire::rpc::NodeRegister& body, Effects& effects) {
  const std::string& enforcement = leader_.config().introduction.enforcement;
  if (enforcement != "warn" && enforcement != "strict") return true;
  const model::Node& node = *body.node;
  // It was in this pool before, and was forgotten meanwhile.
  const auto known = leader_.state().node(node.id);
  const auto* const identity = leader_.credentials().identity(leader_.state(), node, body.identity, now.wall);
  if (!known && identity != nullptr && identity->node_pool == model::pool_named(node.node_pool)) return true;
  const bool shows_one = !body.introduction.empty();
  if (shows_one && keyring::introduces(leader_.state(), body.introduction, node, now.wall)) return true;
  std::string why =
      shows_one ? "the introduction token is not valid for this node" : "the node has no introduction token";
  if (known || identity != nullptr)
    why += fmt::format(". The node needs a new introduction token to move from the pool \"{}\" to \"{}\"",
                       model::pool_named(known ? known->node_pool : identity->node_pool),
                       model::pool_named(node.node_pool));
  // Nomad's line, level and keys: alerts look for them before an operator moves from `warn` to `strict`.
  log(effects, enforcement == "warn" ? world::LogLevel::warn : world::LogLevel::error, "nomad.client",
      shows_one ? "node registration introduction claims mismatch" : "node registration without introduction token",
      {{"enforcement_level", enforcement},
       {"node_id", node.id},
       {"node_pool", node.node_pool},
       {"node_name", node.name},
       {"reason", why}});
  if (enforcement == "warn") return true;
  refuse(caller, FailureCode::refused, wire::rpc::refusal::not_introduced.with(why), effects);
  return false;
}

void Nodes::serve(Now now, const Caller& caller, const wire::rpc::NodeHeartbeat& body, Effects& effects) {
  const auto node = leader_.state().node(body.node_id);
  // An awaited node arrives only by registering, which its client does after this answer.
  if (!node || state::is_awaited(*node)) return refuse(caller, FailureCode::node_not_found, "node not found", effects);
  if (!is_client_of(now, caller, *node, body.secret_id, effects)) return;
  if (is_second_agent(caller, body.node_id, twins_.beats(now.instant, body.node_id, body.life, body.stamp), effects))
    return;
  if (body.status != model::NodeStatus::ready && body.status != model::NodeStatus::down &&
      body.status != model::NodeStatus::initializing)
    return refuse(caller, FailureCode::refused, "invalid status for node", effects);
  if (body.status == model::NodeStatus::ready) undo_leave(now, *node, {body.life, false}, effects);
  const bool is_stopping = body.stop != wire::rpc::Stop::none;
  if (is_stopping) twins_.stops(body.node_id);
  const Asking asking{is_identity_due(now, *node, body.secret_id, body.wants_identity), body.is_quick || is_stopping};
  // An agent that stops does not bring its node back.
  if (node->status == body.status || is_stopping) {
    const bool may_mark = node->status == model::NodeStatus::ready && !expiring_.contains(node->id);
    if (!may_mark || !presence_.heard(now, *node, body, then_heard(caller, body.node_id, asking), effects))
      reply_heard(now, caller, body.node_id, asking, effects);
    return;
  }
  presence_.forget(body.node_id);
  state::UpdateNodeStatus command{body.node_id, body.status, std::nullopt, {}, now.wall};
  if (node->status == model::NodeStatus::down && body.status == model::NodeStatus::ready)
    command.event = node_event("Node reregistered by heartbeat", "Cluster", now);
  command.evals = evaluations_of_node(leader_.state(), *node, model::EvalTrigger::node_update, now, leader_.rng());
  leader_.propose(now, std::move(command), then_heard(caller, body.node_id, asking), effects);
}

// The registration of a copy would give the node another address, and so replace the original's allocations.
bool Nodes::is_contested(Now now, const Caller& caller, const model::Node& known, const wire::rpc::NodeRegister& body,
                         Effects& effects) {
  if (known.http_addr == body.node->http_addr || trust::trust_of(leader_.state()) == nullptr) return false;
  const auto until = twins_.contest(now.instant, known.id, body.life);
  if (!until) return false;
  if (known.status == model::NodeStatus::ready) heartbeats_.extend(known.id, *until + longest_registration_retry);
  refuse(caller, FailureCode::unavailable, "waiting to see whether this node still runs at " + known.http_addr,
         effects);
  return true;
}

bool Nodes::is_second_agent(const Caller& caller, const std::string& node_id, Twins::Verdict verdict,
                            Effects& effects) {
  if (verdict == Twins::Verdict::found)
    log(effects, world::LogLevel::error, "nomad", log_line::twin_agents, {{"node_id", node_id}});
  if (verdict == Twins::Verdict::fine) return false;
  // The other has registered in its place: it registers again, as one that nobody knows.
  if (verdict == Twins::Verdict::found)
    refuse(caller, FailureCode::node_not_found, "node not found", effects);
  else
    refuse(caller, FailureCode::second_agent, wire::rpc::second_agent_text, effects);
  return true;
}

Proposal Nodes::then_heard(const Caller& caller, const std::string& node_id, Asking asking) {
  const auto then = [this, caller, node_id, asking](Now now, const Outcome& outcome, Effects& effects) {
    if (outcome.is_applied()) reply_heard(now, caller, node_id, asking, effects);
  };
  return {.then = then, .owed = {caller}};
}

Duration Nodes::renew(Now now, const model::Node& node, bool is_quick) {
  presence_.forget(node.id);
  unheard_.erase(node.id);
  // A node that is down has no time to run out.
  if (node.status == model::NodeStatus::down) {
    heartbeats_.forget(node.id);
    return {};
  }
  if (is_quick) presence_.expect(now, node);
  const Duration ttl = is_quick ? heartbeats_.heard_quickly(now, node.id) : heartbeats_.heard(now, node.id);
  if (const auto end = NodePresence::grace_end(now, node)) heartbeats_.extend(node.id, *end);
  return ttl;
}

void Nodes::reply_heard(Now now, const Caller& caller, const std::string& node_id, Asking asking, Effects& effects) {
  const auto node = leader_.state().node(node_id);
  wire::rpc::NodeHeard heard;
  heard.quick_interval = presence_.quick_interval();
  if (node) heard.heartbeat_ttl = renew(now, *node, asking.is_quick && heard.quick_interval > Duration{});
  const Twins::Asks asks = twins_.asks(now.instant, node_id);
  heard.stamp = asks.stamp;
  if (asks.soon) heard.heartbeat_ttl = std::min(heard.heartbeat_ttl, heartbeat_when_in_doubt);
  twins_.expect(node_id, now.instant + heard.heartbeat_ttl);
  heard.servers = leader_.server_addresses();
  heard.index = leader_.state().index();
  heard.ineligible = node && node->scheduling_eligibility == model::Eligibility::ineligible;
  heard.stores_health = leader_.knows(level_of_health_reports);
  heard.wants_devices = node && node->node_resources.devices.empty() && leader_.knows(level_of_devices);
  if (node) heard.node_hash = hash_of(*node);
  if (node && asking.with_identity && may_sign(now.instant)) heard.identity = sign_identity(now, *node);
  reply(caller, std::move(heard), effects);
}

std::uint64_t Nodes::hash_of(const model::Node& node) {
  NodeHash& known = hashes_[node.id];
  if (known.modify_index != node.modify_index) known = {node.modify_index, registration_hash(node)};
  return known.hash;
}

// How long the node is to be waited for: as long as the most patient of the groups that run there. Nothing: it is down.
std::optional<Duration> Nodes::patience_with(Now now, const model::Node& node) const {
  std::optional<Duration> most;
  if (node.status != model::NodeStatus::ready && node.status != model::NodeStatus::disconnected) return most;
  leader_.state().live_allocs_of_node(node.id, [&](const state::Ref<model::Allocation>& alloc) {
    const model::TaskGroup* const group = alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
    const bool runs =
        alloc->client_status == model::ClientStatus::running || alloc->client_status == model::ClientStatus::unknown;
    const auto patience = group != nullptr ? scheduler::lost_after(*group) : std::nullopt;
    if (alloc->server_terminal() || !runs || !patience) return true;
    // Nothing marks an allocation as unknown while its job is held or the broker is paused.
    auto since = alloc->client_status == model::ClientStatus::unknown ? scheduler::away_since(*alloc) : std::nullopt;
    if (!since && node.status == model::NodeStatus::disconnected) since = scheduler::silent_since(node);
    const Duration left = since ? *since + *patience - now.wall : *patience;
    if (left > Duration{} && (!most || left > *most)) most = left;
    return true;
  });
  return most;
}

std::vector<std::string> Nodes::unheard(Now now) const {
  if (now.instant < all_due_at_) return {};
  return {unheard_.begin(), std::next(unheard_.begin(), std::min(std::ssize(unheard_), max_unheard_listed))};
}

void Nodes::expired(Now now, const std::string& node_id, Effects& effects) {
  unheard_.erase(node_id);
  const auto node = leader_.state().node(node_id);
  if (!node || node->status == model::NodeStatus::down) return;
  const auto patience = patience_with(now, *node);
  if (patience) heartbeats_.away_until(node_id, now.instant + *patience + 1s);
  if (patience && node->status == model::NodeStatus::disconnected) return;
  log(effects, world::LogLevel::warn, "nomad.heartbeat", "node TTL expired",
      {{"node_id", node_id}, {"node_name", node->name}});
  state::UpdateNodeStatus command{node_id,
                                  patience ? model::NodeStatus::disconnected : model::NodeStatus::down,
                                  model::missed_heartbeat_event(*node, now.wall),
                                  {},
                                  now.wall};
  command.evals = evaluations_of_node(leader_.state(), *node, model::EvalTrigger::node_update, now, leader_.rng());
  const auto then = [this, node_id, now](Now at, const Outcome& outcome, Effects&) {
    expiring_.erase(node_id);
    invalidations_.add(at.instant - now.instant);
    if (!outcome.is_applied()) heartbeats_.look_again(at, node_id);
  };
  // No report of the node may follow this entry in the log. The plans for its allocations would miss that report, and
  // overwrite it.
  if (update_stamps_.contains(node_id)) flush_updates(now, effects);
  expiring_.insert(node_id);
  leader_.propose(now, std::move(command), {.then = then}, effects);
}

void Nodes::serve(Now now, const Caller& caller, const wire::rpc::NodeLeave& body, Effects& effects) {
  const auto node = leader_.state().node(body.node_id);
  if (!node || state::is_awaited(*node)) return refuse(caller, FailureCode::node_not_found, "node not found", effects);
  if (!is_client_of(now, caller, *node, body.secret_id, effects)) return;
  if (body.deadline > longest_leave) return refuse(caller, FailureCode::refused, "drain deadline is too long", effects);
  std::vector<state::Command> commands =
      commands_to_leave(leader_.state(), *node, body, leader_.knows(level_of_deployments), now, leader_.rng());
  if (commands.empty()) return reply(caller, wire::rpc::Done{leader_.state().index()}, effects);
  log(effects, world::LogLevel::info, "nomad", "node is leaving: migrating its allocations",
      {{"node_id", body.node_id}});
  for (state::Command& command : commands) {
    const bool is_last = &command == &commands.back();
    leader_.propose(now, std::move(command), is_last ? Proposal{.owed = {caller}} : Proposal{}, effects);
  }
}

// If the proposal is lost, so is the registration behind it; and each heartbeat tries again.
void Nodes::undo_leave(Now now, const model::Node& node, AgentLife life, Effects& effects) {
  if (auto command = command_to_return(leader_.state(), node, life, now, leader_.rng()))
    leader_.propose(now, std::move(*command), {}, effects);
}

void Nodes::serve(Now now, const Caller& caller, const wire::rpc::AllocsUpdate& body, Effects& effects) {
  const auto node = leader_.state().node(body.node_id);
  if (!node) return refuse(caller, FailureCode::node_not_found, "node not found", effects);
  if (!is_client_of(now, caller, *node, body.secret_id, effects)) return;
  if (node->status == model::NodeStatus::down || node->status == model::NodeStatus::disconnected)
    return refuse(caller, FailureCode::refused,
                  fmt::format("node {} is not allowed to update allocs while in status {}", body.node_id,
                              node->status == model::NodeStatus::down ? "down" : "disconnected"),
                  effects);
  if (expiring_.contains(body.node_id))
    return refuse(caller, FailureCode::refused, "the node has missed its heartbeat", effects);
  // Its registration must find the allocations that jobs wait for, in order to evaluate those jobs.
  if (state::is_awaited(*node))
    return refuse(caller, FailureCode::refused, "the node must register before it updates allocations", effects);
  // Replacements of stranded allocations would be placed on the same node, if the state does not show its trouble.
  if (body.node_hash != 0 && body.node_hash != hash_of(*node))
    return refuse(caller, FailureCode::node_not_found, "the node's registration is outdated", effects);
  if (body.allocs.size() > max_allocs_a_report)
    return refuse(caller, FailureCode::refused, "too many allocations in one update", effects);
  // Reports of many nodes share an entry, so one that cannot be stored must not get into it.
  for (const model::Allocation& alloc : body.allocs)
    if (const std::string why = refusal_of_row(alloc); !why.empty())
      return refuse(caller, FailureCode::refused, why, effects);
  const std::pair stamp{body.life, body.number};
  std::pair newest{node->report_life, node->report_number};
  if (const auto gathered = update_stamps_.find(body.node_id); gathered != update_stamps_.end())
    newest = std::max(newest, gathered->second);
  // The client has given this call up long ago, and said more since.
  if (stamp <= newest)
    return refuse(caller, FailureCode::unavailable, "superseded by a newer allocation update", effects);
  update_stamps_[body.node_id] = stamp;
  for (const model::Allocation& alloc : body.allocs) {
    // A client speaks for its own allocations only.
    const auto known = leader_.state().alloc(alloc.id);
    if (known && known->node_id == body.node_id && !undoes_end(*known, alloc))
      updates_.insert_or_assign(alloc.id, alloc);
  }
  // This precedes the report in the log, so the report's answer vouches for it. Older servers do not store that the
  // node is impaired, and would place the replacements on it again.
  if (!body.stranded.empty() && leader_.knows(level_of_impairments))
    if (auto command = command_to_move_stranded(leader_.state(), body, now, leader_.rng()))
      leader_.propose(now, std::move(*command), {}, effects);
  update_calls_.push_back(caller);
  if (updates_.size() >= max_updates_an_entry) return flush_updates(now, effects);
  if (flush_updates_at_ == Instant::never()) flush_updates_at_ = now.instant + update_batch_window;
}

void Nodes::flush_updates(Now now, Effects& effects) {
  flush_updates_at_ = Instant::never();
  state::UpdateAllocsFromClient command;
  command.time = now.wall;
  command.allocs.reserve(updates_.size());
  for (auto& [id, report] : updates_) {
    if (report.deployment_status)
      if (const auto stored = leader_.state().alloc(id); stored != nullptr && !has_new_verdict(report, *stored))
        report.deployment_status.reset();
    command.allocs.push_back(without_known_ids(std::move(report)));
  }
  updates_.clear();
  for (const auto& [node_id, stamp] : std::exchange(update_stamps_, {}))
    command.reports.push_back({node_id, stamp.first, stamp.second});
  command.evals = evaluations_of_updates(leader_.state(), command.allocs, now, leader_.rng());
  const auto then = [callers = update_calls_, stores_health = leader_.knows(level_of_health_reports)](
                        Now, const Outcome& outcome, Effects& out) {
    if (!outcome.is_applied()) return;
    for (const Caller& caller : callers) reply(caller, wire::rpc::Done{outcome.index, stores_health}, out);
  };
  leader_.propose(now, std::move(command), {.then = then, .owed = std::exchange(update_calls_, {})}, effects);
}

}  // namespace core::server
