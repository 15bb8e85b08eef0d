#include "simulator/rules/tasks/dns_answers.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/describe/text.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/model/stop_reason.hpp"
#include "core/model/unresponsive.hpp"
#include "core/world/dns_relay.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/worlds/cluster/dns_route.hpp"

namespace simulator::checkers {
namespace {

constexpr core::Duration dns_lag = std::chrono::seconds(2);  // behind the committed state
constexpr core::Duration dns_answer_time = std::chrono::seconds(15);
constexpr core::Duration dns_lost_read_time = std::chrono::seconds(35);  // beyond the 40 s of KnownServing
constexpr core::Duration dns_copy_time = std::chrono::seconds(10);
constexpr core::Duration dns_copy_time_per_name = std::chrono::milliseconds(1200);

std::string dns_folded(std::string text) {
  for (char& c : text)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return text;
}

bool dns_record_names(const core::world::DnsRecord& record, const core::Address& address) {
  return record.address.ip == address.ip &&
         (record.type != core::world::dns_type::srv || record.address.port == address.port);
}

}  // namespace

DnsAnswers::DnsAnswers(const Cluster& cluster, std::size_t region, const KnownServing& known,
                       const core::state::State& committed, coverage::Coverage& coverage)
    : cluster_(cluster), known_(known), committed_(committed), coverage_(coverage) {
  for (const NodeId node : cluster.client_nodes())
    if (cluster.region_of(node) == region && cluster.plan(node).config->client.dns.enabled) clients_.try_emplace(node);
}

std::optional<Violation> DnsAnswers::server_handled(const Handled& /*step*/) {
  read_state();
  return std::nullopt;
}

// Returns the flags of an instance that an answer may name, or nullopt for any other.
std::optional<DnsAnswers::Period> DnsAnswers::standing_of(const core::model::Allocation& alloc,
                                                          const core::model::ServiceInstance& instance) const {
  using core::model::ClientStatus;
  const auto node = committed_.node(alloc.node_id);
  if (instance.deleted || node == nullptr || core::model::presence_of(*node) == core::model::Presence::shut_down)
    return std::nullopt;
  const auto is_listed = promises::is_reported_listed(committed_, alloc, instance.name);
  if (is_listed != false) return Period{.from = {}, .is_avoided = !is_listed || core::model::is_unresponsive(*node)};
  const bool is_away =
      node->status == core::model::NodeStatus::down || node->status == core::model::NodeStatus::disconnected;
  const bool is_silent = is_away || core::model::presence_of(*node) != core::model::Presence::present;
  const bool may_run =
      (alloc.client_status == ClientStatus::lost && is_away) ||
      (alloc.client_status == ClientStatus::running && (alloc.server_terminal() ? is_silent : is_away)) ||
      (alloc.client_status == ClientStatus::unknown && (is_silent || !alloc.server_terminal()));
  const auto job = committed_.job(alloc.namespace_, alloc.job_id);
  if (!may_run || job == nullptr || job->stop) return std::nullopt;
  Period out{.from = {}, .is_avoided = true, .is_last_known = true};
  const auto is_running = [](const auto& task) { return task.second.state == core::model::TaskRunState::running; };
  out.is_optional =
      alloc.tasks_stopping || !alloc.unhealthy_checks.empty() || !std::ranges::all_of(alloc.task_states, is_running);
  for (const core::model::Allocation* last = &alloc; true;) {
    if (last->next_allocation.empty()) {
      if (last->server_terminal() &&
          (core::model::stop_reason(*last) != core::model::StopReason::node_lost || last->job->version != job->version))
        out.is_optional = true;
      return out;
    }
    const auto next = committed_.alloc(last->next_allocation);
    const bool may_have_reconnected = !last->terminal() && (next == nullptr || next->server_terminal());
    if (next == nullptr && !may_have_reconnected) return std::nullopt;
    if (have_served_.contains({last->next_allocation, instance.name}) && !may_have_reconnected) return std::nullopt;
    const auto has_started = [](const auto& task) { return task.second.started_at != core::WallTime{}; };
    if (may_have_reconnected || std::ranges::any_of(next->task_states, has_started)) out.is_optional = true;
    if (may_have_reconnected) return out;
    last = next.get();
  }
}

void DnsAnswers::read_state() {
  using core::state::Table;
  const std::uint64_t index = committed_.table_index(Table::allocs) + committed_.table_index(Table::nodes) +
                              committed_.table_index(Table::jobs);
  if (std::exchange(read_index_, index) == index) return;
  const TrueTime now = cluster_.world().now();
  for (auto& [name, instances] : services_)
    for (auto& [instance, period] : instances) period.to = std::min(period.to, now);
  committed_.allocs("", [&](const promises::Alloc& alloc) {
    for (const core::model::ServiceInstance& instance : alloc->services) {
      const std::optional<Period> standing = standing_of(*alloc, instance);
      if (!standing) continue;
      if (!standing->is_avoided) have_served_.emplace(alloc->id, instance.name);
      const std::string host = instance.address.contains(':') ? '[' + instance.address + ']' : instance.address;
      const core::Address address{core::Address::parse(host + ":1").value_or(core::Address{}).ip,
                                  static_cast<std::uint16_t>(instance.port)};
      std::vector<std::string> tags = instance.tags;
      tags.emplace_back();
      for (const std::string& tag : tags) {
        Instances& known = services_[{dns_folded(alloc->namespace_), dns_folded(instance.name), dns_folded(tag)}];
        const auto entry = known.try_emplace({address, alloc->id}, Period{now}).first;
        const Period before = std::exchange(entry->second, *standing);
        const bool begins = before.to < now || (before.is_avoided && !standing->is_avoided) ||
                            (before.is_optional && !standing->is_optional);
        entry->second.from = begins ? now : before.from;
        entry->second.is_first = before.is_first && !begins;
      }
    }
    return true;
  });
}

DnsAnswers::Client& DnsAnswers::client_of(NodeId node) {
  Client& client = clients_.at(node);
  const std::uint64_t life = cluster_.world().life(node);
  if (std::exchange(client.life, life) != life) {
    client.open.clear();
    client.host_listen = {};
    client.has_listened = false;
  }
  return client;
}

// A client reports that its DNS server is down exactly while its last attempt to listen has failed.
Rule::Wrong DnsAnswers::judge_listening(const Handled& step) {
  Client& client = client_of(step.node);
  const auto* const result = core::base::get_if<core::world::DnsListening>(&step.event);
  const bool is_of_host = result != nullptr && result->token == client.host_listen;
  if (result != nullptr && !std::exchange(client.has_listened, true)) {
    client.served.clear();
    if (result->services.empty()) client.named.clear();
  }
  for (const core::world::Effect& effect : step.effects)
    if (const auto* const listen = core::base::get_if<core::world::ListenDns>(&effect);
        listen && listen->alloc_id.empty())
      client.host_listen = listen->token;
  if (!is_of_host) return std::nullopt;
  namespace warning = core::model::machine_warning;
  const bool is_reported = cluster_.agent(step.node)->client()->node().attributes.contains(
      std::string(warning::attribute_prefix) + warning::dns_down);
  if (is_reported) coverage_.reached("a client reported that its DNS port is taken");
  if (is_reported != result->error.empty()) return std::nullopt;
  return is_reported ? "listens, but reports that its DNS server is down" : "cannot listen, and does not report it";
}

DnsAnswers::Query DnsAnswers::understand(NodeId node, const core::world::DnsQueried& event) const {
  const io_sim::World& world = cluster_.world();
  Query out{event, world.now(), event.is_local ? event.cgroup == login_cgroup : world.node_at(event.from).has_value()};
  for (const auto& [key, task] : world.host(node).tasks())
    if (const auto route = dns_route(world, node, key); route && route->query.alloc_id == event.alloc_id &&
                                                        route->query.from == event.from &&
                                                        route->query.cgroup == event.cgroup)
      out.task = key;
  if (event.labels.size() == 2 || event.labels[1] == "virtual") return out;  // VISITOR judges short names
  const std::string& domain = cluster_.plan(node).config->client.dns.domain;
  auto end = event.labels.end() - 1 - std::count(domain.begin(), domain.end() - 1, '.');
  const auto asker = out.task ? committed_.alloc(out.task->alloc_id) : nullptr;
  std::string namespace_ = out.is_stranger ? "default" : asker != nullptr ? asker->namespace_ : "";
  if (dns_folded(end[-1]) != "service") namespace_ = *--end;
  const bool has_tag = end - event.labels.begin() > 2;
  out.name = {dns_folded(namespace_), dns_folded(end[-2]), has_tag ? dns_folded(event.labels.front()) : ""};
  return out;
}

std::optional<Violation> DnsAnswers::client_handled(const Handled& step) {
  if (!clients_.contains(step.node)) return std::nullopt;
  if (const Wrong wrong = judge_listening(step))
    return Violation{"DNS", step.at, fmt::format("{} {}", cluster_.name(step.node), *wrong), step.node};
  auto& open = client_of(step.node).open;
  if (const auto* const event = core::base::get_if<core::world::DnsQueried>(&step.event))
    open.emplace(event->query, understand(step.node, *event));
  if (const auto* const done = core::base::get_if<core::world::DnsForwarded>(&step.event); done && done->error.empty())
    coverage_.reached("a DNS query was forwarded",
                      std::erase_if(open, [&](const auto& one) { return one.second.forward == done->token; }));
  for (const core::world::Effect& effect : step.effects) {
    const auto* const answer = core::base::get_if<core::world::AnswerDns>(&effect);
    const auto* const forward = core::base::get_if<core::world::ForwardDns>(&effect);
    if (answer == nullptr && forward == nullptr) continue;
    const auto found = open.find(answer != nullptr ? answer->query : forward->query);
    if (found == open.end()) return Violation{"DNS", step.at, "a query is answered twice", step.node};
    Query& query = found->second;
    const bool is_refused = answer != nullptr && answer->code == core::world::DnsCode::refused;
    if (is_refused) coverage_.reached("a DNS query was refused");
    Wrong wrong = judge_rights(step.node, query, is_refused);
    if (!wrong && query.name && !is_refused)
      wrong = answer != nullptr ? judge_records(step.node, query, *answer) : "forwards it";
    if (wrong)
      return Violation{"DNS", step.at,
                       fmt::format("{} is asked for {} and {}", cluster_.name(step.node),
                                   fmt::join(query.event.labels, "."), *wrong),
                       step.node};
    if (const auto& tasks = cluster_.world().host(step.node).tasks();
        !is_refused && query.task && tasks.contains(*query.task) && tasks.at(*query.task).runs_since <= query.at)
      clients_.at(step.node).served[*query.task] = tasks.at(*query.task).runs_since;
    if (answer != nullptr)
      open.erase(found);
    else
      query.forward = forward->token;
  }
  return std::nullopt;
}

Rule::Wrong DnsAnswers::judge_rights(NodeId node, const Query& query, bool is_refused) const {
  const agent::config::AgentConfig& config = *cluster_.plan(node).config;
  if (query.is_stranger) {
    const bool may_ask = query.name && query.event.is_local && !config.acl.enabled;
    if (!query.name && !query.event.is_local && !is_refused) return "forwards it for another machine";
    if (!config.client.dns.allow_from.empty() || may_ask != is_refused) return std::nullopt;
    return is_refused ? "refuses a local process, although ACLs are off" : "serves a sender that is not its task";
  }
  const auto asker = query.task ? committed_.alloc(query.task->alloc_id) : nullptr;
  if (asker == nullptr) return std::nullopt;
  const auto& networks = promises::spec_of(*asker).networks;
  if (!query.name && !query.event.alloc_id.empty() && networks.front().mode == "none")
    return is_refused ? Wrong{} : "forwards it for a group without a network";
  const auto& tasks = cluster_.world().host(node).tasks();
  const auto task = tasks.find(*query.task);
  if (is_refused && !cluster_.world().is_up(node))
    return fmt::format("refuses task {} of {}, which the agent has served", query.task->task, asker->name);
  if (is_refused && task != tasks.end() && !task->second.ended && known_.is_undisturbed(node, {}) &&
      task->second.runs_since + task->second.life.starts_in <= query.at)
    return fmt::format("refuses task {} of {}", query.task->task, asker->name);
  const auto& fallback = cluster_.world().host(node).dns().fallback();
  if (!is_refused && !query.name && (!query.event.is_local || !query.event.cgroup.empty()) &&
      !fallback.upstreams.empty() && task != tasks.end() && !task->second.ended &&
      task->second.runs_since + task->second.life.starts_in + dns_lag <= query.at &&
      known_.is_undisturbed(node, dns_lag) && core::world::find_dns_sender(fallback.senders, query.event) == nullptr)
    return fmt::format("would refuse task {} of {} once the agent has stopped", query.task->task, asker->name);
  return std::nullopt;
}

// With ACLs, a client can read services only while it has a task with a valid identity.
bool DnsAnswers::is_connected(NodeId node, core::Duration span) const {
  if (!known_.is_undisturbed(node, std::max(span, dns_lost_read_time))) return false;
  return !cluster_.plan(node).config->acl.enabled ||
         std::ranges::any_of(cluster_.world().host(node).tasks(), [&](const auto& task) {
           const auto alloc = committed_.alloc(task.first.alloc_id);
           return alloc != nullptr && !alloc->terminal() && !task.second.ended &&
                  task.second.runs_since + span <= cluster_.world().now();
         });
}

std::optional<bool> DnsAnswers::serves(const std::string& alloc_id, const std::string& service) const {
  const auto alloc = committed_.alloc(alloc_id);
  return alloc != nullptr ? known_.serves(*alloc, service, dns_lag) : std::nullopt;
}

Rule::Wrong DnsAnswers::judge_named(NodeId node, const Query& query, const core::world::AnswerDns& answer,
                                    const Instances& instances, bool is_current) {
  const TrueTime recently = cluster_.world().now() - dns_lag;
  const bool has_better = std::ranges::any_of(instances, [&](const auto& one) {
    return one.second.to == TrueTime::never() && !one.second.is_avoided && one.second.from < recently;
  });
  for (const core::world::DnsRecord& record : answer.answers) {
    const auto is_named = [&](const auto& one) { return dns_record_names(record, one.first.first); };
    const auto is_fresh = [&](const auto& one) {
      if (!is_named(one) || one.second.to < recently) return false;
      return one.second.is_last_known ? !has_better : serves(one.first.second, std::get<1>(*query.name)).value_or(true);
    };
    const auto named = std::ranges::find_if(instances, is_named);
    if (judged(named == instances.end()))
      return fmt::format("names {}, which never served under that name", record.address.text());
    if (is_current && std::ranges::none_of(instances, is_fresh))
      return fmt::format("names {}, which stopped serving too long ago", record.address.text());
    if (is_current) coverage_.reached("a DNS answer named an instance");
    if (!cluster_.world().is_up(node)) coverage_.reached("a DNS standby named an instance");
    if (std::ranges::count_if(instances, is_named) > 1 || named->second.to != TrueTime::never()) continue;
    if (named->second.is_last_known) coverage_.reached("a DNS answer named a last known instance");
    if (cluster_.world().is_up(node)) clients_.at(node).named[*query.name] = named->first;
  }
  return std::nullopt;
}

// Asks as the tasks that the agent has served, and as another process on the host.
Rule::Wrong DnsAnswers::judge_standby(NodeId node) {
  const io_sim::World& world = cluster_.world();
  const io_sim::Host& host = world.host(node);
  const Client& client = clients_.at(node);
  std::vector<DnsRoute> routes;
  for (const auto& [key, started_at] : client.served)
    if (host.tasks().contains(key) && host.tasks().at(key).runs_since == started_at)
      if (auto route = dns_route(world, node, key)) routes.push_back(std::move(*route));
  DnsRoute of_login{world.address(node, 53), {}};
  of_login.query.from = world.address(node, 0);
  of_login.query.is_local = true;
  of_login.query.cgroup = login_cgroup;
  routes.push_back(std::move(of_login));
  for (const DnsRoute& route : routes) {
    if (!host.dns().has_standby(route.to, route.query.alloc_id)) continue;
    if (const Wrong wrong = judge_standby_answer(node, route.query, std::nullopt)) return wrong;
    for (const auto& [name, instance] : client.named)
      if (const Wrong wrong = judge_standby_answer(node, route.query, name)) return wrong;
  }
  return std::nullopt;
}

Rule::Wrong DnsAnswers::judge_standby_answer(NodeId node, core::world::DnsQueried event,
                                             const std::optional<Name>& name) {
  event.query = core::world::DnsQueryId{++standby_queries_};
  event.type = core::world::dns_type::srv;
  event.labels = {"example", "test"};
  if (name) {
    const auto task = understand(node, event).task;
    const auto asker = task ? committed_.alloc(task->alloc_id) : nullptr;
    const auto& [namespace_, service, tag] = *name;
    event.labels = {service, "service"};
    if (!tag.empty()) event.labels.insert(event.labels.begin(), tag);
    if (asker == nullptr || dns_folded(asker->namespace_) != namespace_) event.labels.push_back(namespace_);
    for (const auto label : cluster_.plan(node).config->client.dns.domain | std::views::split('.'))
      if (!label.empty()) event.labels.emplace_back(label.begin(), label.end());
  }
  const Query query = understand(node, event);
  const auto answer = cluster_.world().host(node).dns().standby_answer(event);
  const bool is_refused = answer && answer->code == core::world::DnsCode::refused;
  Wrong wrong = judge_rights(node, query, is_refused);
  if (!wrong && name && !is_refused) wrong = answer ? judge_records(node, query, *answer) : "forwards it";
  if (!wrong) return std::nullopt;
  return fmt::format("the standby of {} is asked for {} and {}", cluster_.name(node), fmt::join(event.labels, "."),
                     *wrong);
}

Rule::Wrong DnsAnswers::judge_records(NodeId node, const Query& query, const core::world::AnswerDns& answer) {
  const std::string& namespace_ = std::get<0>(*query.name);
  if (namespace_.empty()) return std::nullopt;
  read_state();
  const Instances none;
  const Instances& instances = services_.contains(*query.name) ? services_.at(*query.name) : none;
  const TrueTime recently = cluster_.world().now() - dns_lag;
  const bool is_current = is_connected(node, dns_lag);
  if (is_current && answer.code == core::world::DnsCode::server_failure) return "fails, although the servers respond";
  Client& client = clients_.at(node);
  const bool is_up = cluster_.world().is_up(node);
  // What a client has named once stays in its copy, even if it was never written to the disk.
  if (const auto named = client.named.find(*query.name); named != client.named.end()) {
    const Period& period = instances.at(named->second);
    if (period.to == TrueTime::never() && period.is_first && !period.is_optional &&
        judged(answer.code != core::world::DnsCode::no_error))
      return fmt::format("answers {}, although it has named {}, which is still listed",
                         core::describe::text_of(answer.code), named->second.first.text());
  }
  if (const Wrong wrong = judge_named(node, query, answer, instances, is_current)) return wrong;
  const core::client::Client* const running = is_up ? cluster_.agent(node)->client() : nullptr;
  const bool has_copy = running != nullptr && running->has_started() && running->node().id == client.node_id &&
                        (!cluster_.plan(node).config->acl.enabled || namespace_ == "default");
  if (!is_current && !has_copy) return std::nullopt;
  for (const auto& [instance, period] : instances) {
    if (period.to != TrueTime::never() || period.is_optional ||
        period.from >= (is_current ? recently : client.has_copy_of))
      continue;
    const core::Address& address = instance.first;
    const bool has_record = query.event.type == core::world::dns_type::srv ||
                            address.ip.size() == (query.event.type == core::world::dns_type::a ? 4U : 16U);
    const auto names_it = [&](const auto& record) { return dns_record_names(record, address); };
    if (answer.code != core::world::DnsCode::no_error ||
        (has_record && !period.is_avoided && std::ranges::none_of(answer.answers, names_it)))
      return fmt::format("answers {} without {}, which has served for {}", core::describe::text_of(answer.code),
                         address.text(), core::describe::duration_text(cluster_.world().now() - period.from));
    if (!cluster_.leader(cluster_.region_of(node)))
      coverage_.reached("a DNS query was answered while the servers were away");
  }
  return std::nullopt;
}

Rule::Wrong DnsAnswers::at_intervals(const Round& round) {
  const io_sim::World& world = cluster_.world();
  const core::Duration copy_time = dns_copy_time + dns_copy_time_per_name * std::ssize(services_);
  for (const auto& entry : clients_) {
    const NodeId node = entry.first;
    Client& client = client_of(node);
    if (!world.is_up(node))
      if (const Wrong wrong = judge_standby(node)) return wrong;
    if (!known_.is_undisturbed(node, {})) continue;
    if (is_connected(node, copy_time)) {
      client.node_id = cluster_.agent(node)->client()->node().id;
      client.has_copy_of = round.at - copy_time;
    }
    if (!client.open.empty() && client.open.begin()->second.at + dns_answer_time < round.at)
      return fmt::format("{} does not answer a query for {}", cluster_.name(node),
                         fmt::join(client.open.begin()->second.event.labels, "."));
    const io_sim::Host& host = world.host(node);
    if (!host.dns().listeners().contains("")) return fmt::format("{} does not listen on the host", cluster_.name(node));
    for (const auto& [key, task] : host.tasks())
      if (const auto route = dns_route(world, node, key);
          route && route->to.ip_text() == "127.0.0.153" && !host.dns().listeners().contains(key.alloc_id))
        return fmt::format("{} does not listen in the network of allocation {}", cluster_.name(node), key.alloc_id);
    for (const auto& [alloc_id, address] : host.dns().listeners())
      if (!alloc_id.empty() && !host.networks().contains(alloc_id))
        return fmt::format("{} keeps a socket in the removed network of allocation {}", cluster_.name(node), alloc_id);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
