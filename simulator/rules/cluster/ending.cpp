#include "simulator/rules/cluster/ending.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/model/running.hpp"
#include "simulator/rules/cluster/room.hpp"
#include "simulator/rules/cluster/task_causes.hpp"
#include "simulator/rules/jobs/arrivals.hpp"
#include "simulator/rules/jobs/past.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/jobs/volumes.hpp"
#include "simulator/rules/tasks/leftovers.hpp"
#include "simulator/rules/tasks/service_facts.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator::checkers {
namespace {

namespace state = core::state;
namespace model = core::model;
using Alloc = state::Ref<model::Allocation>;

constexpr std::string_view consul_prefix = "_nomad-task-";
constexpr std::size_t alloc_id_length = 36;

using Offered = std::multiset<std::pair<std::string, std::string>>;  // allocation ID and service name

// Takes a listed service out of those that are offered. A name with "${...}" stands for any that begins as it does.
bool take_offer(Offered& offered, const std::string& alloc_id, const std::string& name) {
  if (offered.extract({alloc_id, name})) return true;
  for (auto each = offered.lower_bound({alloc_id, ""}); each != offered.end() && each->first == alloc_id; ++each) {
    const std::size_t variable = each->second.find("${");
    if (variable == std::string::npos || !name.starts_with(each->second.substr(0, variable))) continue;
    offered.erase(each);
    return true;
  }
  return false;
}

struct Offers {
  Offered must;
  Offered may;

  bool take(const std::string& alloc_id, const std::string& name) {
    return take_offer(must, alloc_id, name) || take_offer(may, alloc_id, name);
  }
};

// The Nomad provider does not list a service at an address of the wrong family.
bool lacks_address(const model::Allocation& alloc, const model::Service& service) {
  return service.provider == "nomad" && service.address_mode == "alloc_ipv6" &&
         (!alloc.network_status || alloc.network_status->address_ipv6.empty());
}

// Returns how many canaries of the group wait for an operator to promote them.
std::size_t waiting_canaries(const state::State& now, const model::Job& job, const std::string& group) {
  const auto deployment = now.latest_deployment(job.namespace_, job.id);
  if (job.stop || !deployment || !deployment->active() || deployment->promotes_itself()) return 0;
  const auto found = deployment->task_groups.find(group);
  if (found == deployment->task_groups.end() || found->second.promoted) return 0;
  return static_cast<std::size_t>(found->second.desired_canaries);
}

// Whether the job's version has canaries for the group that were not promoted. They may have failed.
bool is_unpromoted(const state::State& now, const model::Job& job, const std::string& group) {
  const auto deployment = now.latest_deployment(job.namespace_, job.id);
  return !job.stop && deployment && promises::has_version(*deployment, job) &&
         promises::awaits_promotion(*deployment, group);
}

class Ending {
 public:
  Ending(const Cluster& cluster, const Scenario& scenario) : cluster_(cluster), scenario_(scenario) {}

  std::vector<Violation> look(const std::vector<bool>& written) {
    const bool alone = cluster_.regions().size() == 1;
    std::vector<NodeId> leaders;
    for (std::size_t region = 0; region < cluster_.regions().size(); ++region) {
      if (const auto leader = cluster_.established_leader(region))
        leaders.push_back(*leader);
      else
        say("HEAL", fmt::format("there is no leader{}", alone ? "" : " in " + cluster_.regions()[region]));
    }
    if (!unwell_.empty() || !scenario_.converges) return std::move(unwell_);
    for (const NodeId leader : leaders) {
      region_ = cluster_.region_of(leader);
      if (judged(!written[region_], "HEAL"))
        say("HEAL", fmt::format("no write has succeeded{} since the faults ended",
                                alone ? "" : " in " + cluster_.regions()[region_]));
      heal(leader, *cluster_.server(leader));
    }
    view();
    for (const NodeId leader : leaders) {
      region_ = cluster_.region_of(leader);
      count(cluster_.server(leader)->state());
      tasks(cluster_.server(leader)->state());
      catalogue(cluster_.server(leader)->state());
      networks(cluster_.server(leader)->state());
      consul(cluster_.server(leader)->state());
      vault(cluster_.server(leader)->state());
    }
    return std::move(unwell_);
  }

 private:
  void say(std::string invariant, std::string what) {
    unwell_.push_back({std::move(invariant), cluster_.world().now(), std::move(what)});
  }

  core::WallTime wall() const { return {io_sim::world_began_unix_ns + cluster_.world().now().ns}; }
  bool counts(NodeId node) const { return cluster_.counts(node); }
  bool counts_here(NodeId node) const { return cluster_.region_of(node) == region_ && counts(node); }

  void heal(NodeId leader, const core::server::Server& leading) {
    const core::raft::Raft& raft = *leading.raft();
    for (NodeId node = 0; node < cluster_.servers(); ++node) {
      if (!counts_here(node)) continue;
      const core::server::Server* const server = cluster_.server(node);
      if (server == nullptr) {
        say("HEAL", fmt::format("{} runs no server of this cluster", cluster_.name(node)));
      } else if (server->raft() == nullptr) {
        say("HEAL", fmt::format("{} has not read its disk yet", cluster_.name(node)));
      } else if (!raft.configuration().is_voter(server->id())) {
        say("HEAL",
            fmt::format("{} is not among the voters of its leader {}", cluster_.name(node), cluster_.name(leader)));
      } else if (server->raft()->leader() != leading.id()) {
        say("HEAL", fmt::format("{} does not follow {}", cluster_.name(node), cluster_.name(leader)));
      } else if (server->state().index() != leading.state().index()) {
        say("HEAL", fmt::format("{} has applied index {}, but its leader {} has applied index {}", cluster_.name(node),
                                server->state().index(), cluster_.name(leader), leading.state().index()));
      }
    }
  }

  void view() {
    for (NodeId node = 0; node < cluster_.servers(); ++node) {
      if (!counts(node)) continue;
      const core::server::Server* const server = cluster_.server(node);
      if (judged(server == nullptr || server->gossip() == nullptr, "VIEW"))
        return say("VIEW", fmt::format("{} is not in the gossip pool", cluster_.name(node)));
      std::map<std::string, std::string> mine;
      for (const core::gossip::Member& member : server->gossip()->members())
        mine.emplace(member.name(), core::gossip::to_string(member.status));
      for (NodeId other = 0; other < cluster_.servers(); ++other) {
        const auto found = mine.find(cluster_.name(other) + "." + cluster_.region_name(cluster_.plan(other).region));
        const bool alive = found != mine.end() && found->second == "alive";
        if (!cluster_.in_core(other) || counts(other) == alive) continue;
        say("VIEW", fmt::format("{} sees {} as {}", cluster_.name(node), cluster_.name(other),
                                found == mine.end() ? "unknown" : found->second));
      }
    }
  }

  // Names are each there once; as many run as are wanted, unless an evaluation waits for room.
  void count(const state::State& now) {
    now.jobs("*", "", [&](const state::Ref<model::Job>& job) {
      if ((job->type != "service" && job->type != "batch") || job->is_periodic() || job->is_parameterized())
        return true;
      if (is_generated(scenario_, job->id)) return true;
      bool blocked = false;
      now.evals_of_job(job->namespace_, job->id, [&](const state::Ref<model::Evaluation>& eval) {
        if (eval->status == model::EvalStatus::blocked) {
          blocked = true;
          if (judged(would_be_placed(now, *eval, wall()), "EVALEND"))
            say("EVALEND", fmt::format("evaluation {} of job {} is blocked although there is capacity",
                                       eval->id.substr(0, 8), job->id));
        }
        // One that waits for its time has not been forgotten yet.
        if (eval->status == model::EvalStatus::pending && eval->wait_until <= wall() &&
            !promises::waits_at_gate(now, *eval))
          say("EVALEND", fmt::format("evaluation {} of job {} is pending ({})", eval->id.substr(0, 8), job->id,
                                     core::describe::text_of(eval->triggered_by)));
        return true;
      });
      for (const model::TaskGroup& group : job->task_groups) count_group(now, *job, group, blocked);
      return true;
    });
  }

  void count_group(const state::State& now, const model::Job& job, const model::TaskGroup& group, bool blocked) {
    std::size_t running = 0;
    std::set<std::string>
        ended_well;  // by name: what was given up with its node, and had ended well there, is done too
    std::set<std::string> names;
    const std::size_t canaries = waiting_canaries(now, job, group.name);
    std::int32_t old_count = 0;
    now.allocs_of_job(job.namespace_, job.id, [&](const Alloc& alloc) {
      if (alloc->task_group != group.name) return true;
      // A killed allocation is `complete` too. Its work is not done if it was evicted or replaced.
      const bool gave_way = alloc->desired_status == model::DesiredStatus::evict || !alloc->next_allocation.empty();
      const bool complete = job.type == "batch" && alloc->client_status == model::ClientStatus::complete &&
                            !(gave_way && promises::was_cut_short(*alloc));
      if (complete && (!alloc->server_terminal() || (!job.stop && alloc->job && alloc->job->version == job.version)))
        ended_well.insert(alloc->name);
      if (alloc->server_terminal() || alloc->client_terminal()) return true;
      // A canary has the name of the allocation that it will replace.
      const bool is_canary = canaries > 0 && alloc->deployment_status && alloc->deployment_status->canary;
      if (const auto* const old = alloc->job && !is_canary ? alloc->job->find_group(group.name) : nullptr)
        old_count = std::max(old_count, old->count.value_or(1));
      if (judged(!names.insert(alloc->name + (is_canary ? " canary" : "")).second, "COUNT"))
        say("COUNT", fmt::format("allocation name {} is used twice", alloc->name));
      if (alloc->client_status == model::ClientStatus::running) ++running;
      return true;
    });
    const auto gate = promises::gate_in(now, job);
    const std::size_t done = gate != nullptr && gate->blocks() ? 0 : ended_well.size();
    std::int32_t regular = job.stop || (gate != nullptr && gate->blocks()) ? 0 : group.count.value_or(1);
    if (canaries > 0 && old_count > 0) regular = std::min(regular, old_count);  // a higher count awaits the promotion
    if (is_unpromoted(now, job, group.name)) regular = std::max(regular, old_count);  // and so does a lower one
    const std::size_t wanted = static_cast<std::size_t>(regular) + canaries;
    const bool enough = blocked ? running + done <= wanted : running + done == wanted;
    const bool more = !job.stop && names.size() + done > wanted;
    if (enough && !more && !(job.stop && !names.empty())) return;
    const std::string cause = running + done < wanted ? group_trouble(now, job, group.name) : "";
    say("COUNT", fmt::format("job {} needs {} allocations of group {}, but {} are live, of which {} are running{}{}{}",
                             job.id, wanted, group.name, names.size(), running,
                             done > 0 ? fmt::format(", {} complete", done) : "", cause.empty() ? "" : "; ", cause));
    unwell_.back().job = job.id;
  }

  // What runs on the hosts against what the servers believe.
  void tasks(const state::State& now) {
    for (const NodeId node : cluster_.client_nodes()) {
      if (!counts_here(node)) continue;
      const core::client::Client* const client = cluster_.agent(node)->client();
      if (now.alloc_count() > 0) judged(true, "LEFTOVER");
      for (std::string& left : leftovers(cluster_, node, now)) say("LEFTOVER", std::move(left));
      const auto& tasks = cluster_.world().host(node).tasks();
      for (const auto& [key, task] : tasks) {
        if (task.ended) continue;
        const auto alloc = now.alloc(key.alloc_id);
        if (alloc && alloc->server_terminal() && promises::is_plugin_held_by_poststop(now, *alloc)) continue;
        if (judged(!alloc || alloc->terminal() || alloc->node_id != client->node().id, "ORPHAN"))
          say("ORPHAN", fmt::format("{} is running on {}, but its allocation {}", key.task, cluster_.name(node),
                                    alloc ? fmt::format("has ended: {} ({})", alloc->name, alloc->id.substr(0, 8))
                                          : "does not exist"));
      }
      now.allocs_of_node(client->node().id, [&](const Alloc& alloc) {
        if (alloc->terminal() || alloc->client_status != model::ClientStatus::running) return true;
        const model::TaskGroup* const group = alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
        if (group == nullptr) return true;
        const bool runs = std::any_of(group->tasks.begin(), group->tasks.end(), [&](const model::Task& task) {
          const auto found = tasks.find({alloc->id, task.name});
          return found != tasks.end() && !found->second.ended;
        });
        if (!runs)
          say("COUNT",
              fmt::format("{} is reported as running on {} but is not running", alloc->name, cluster_.name(node)));
        return true;
      });
    }
  }

  // The services of one provider that the allocations of a node have to list, and those that they may.
  void add_offers(const state::State& now, NodeId node, bool of_nomad, Offers& offers) const {
    const auto& processes = cluster_.world().host(node).tasks();
    now.allocs_of_node(cluster_.agent(node)->client()->node().id, [&](const Alloc& alloc) {
      const model::TaskGroup* const group = alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
      if (group == nullptr || alloc->terminal()) return true;
      const auto add = [&](const std::vector<model::Service>& services, bool must) {
        std::set<std::pair<std::string, std::string>> seen;  // blocks with one name and port share a registration
        for (const model::Service& service : services) {
          if ((service.provider == "nomad") != of_nomad || lacks_address(*alloc, service) ||
              !seen.emplace(service.name, service.port_label).second)
            continue;
          // SERVING and LISTED check that such a service is withheld in time.
          const bool may_be_withheld = service.only_serving && (!serving_truth(cluster_, node, *alloc).serves() ||
                                                                !promises::serves_as_a_whole(*alloc, service.name));
          Offered& offered = must && !may_be_withheld ? offers.must : offers.may;
          offered.emplace(alloc->id, service.name);
          if (!of_nomad && sidecar_port(*group, service)) offered.emplace(alloc->id, service.name + "-sidecar-proxy");
        }
      };
      for (const model::Task& task : group->tasks)
        if (const auto found = processes.find({alloc->id, task.name}); found != processes.end() && !found->second.ended)
          add(task.services, model::is_running(*alloc));
      // Whatever its tasks wait for. Older servers list nothing of an allocation that is pending.
      const bool has_begun = std::ranges::any_of(alloc->task_states, [](const auto& task) {
        return task.second.started_at.is_set() || task.second.restarts > 0;
      });
      const bool is_pending = alloc->client_status == model::ClientStatus::pending;
      add(group->services,
          model::is_running(*alloc) || (is_pending && has_begun && (!of_nomad || !has_older_servers())));
      return true;
    });
  }

  bool has_older_servers() const {
    for (NodeId node = 0; node < cluster_.servers(); ++node)
      if (cluster_.level(node) != 0) return true;
    return false;
  }

  // Who is listed under a service's name against who offers it.
  void catalogue(const state::State& now) {
    Offers offers;
    for (const NodeId node : cluster_.client_nodes())
      if (counts_here(node)) add_offers(now, node, true, offers);
    std::set<std::tuple<std::string, std::string, std::string>> listed;
    now.allocs_with_services("*", [&](const Alloc& alloc) {
      for (const model::ServiceInstance& instance : alloc->services)
        listed.emplace(instance.name, alloc->id, instance.id);
      return true;
    });
    for (const auto& [name, alloc, id] : listed)
      if (!offers.take(alloc, name) && !promises::has_not_moved(now.node(now.alloc(alloc)->node_id).get()))
        say("CATALOG", fmt::format("{} is registered for service {} but is not running", now.alloc(alloc)->name, name));
    for (const auto& [id, name] : offers.must)
      say("CATALOG", fmt::format("{} is running, but its service {} is not registered", now.alloc(id)->name, name));
  }

  // What is made for an allocation's network is there as long as that runs, and no longer.
  void networks(const state::State& now) {
    for (const NodeId node : cluster_.client_nodes()) {
      if (!counts_here(node)) continue;
      const io_sim::Host& host = cluster_.world().host(node);
      for (const auto& [id, network] : host.networks())
        if (const auto alloc = now.alloc(id); !alloc || alloc->client_terminal())
          say("NETWORK",
              fmt::format("{} still has {} of the network of allocation {}, which has ended", cluster_.name(node),
                          network.has_namespace ? "the namespace" : "parts", id.substr(0, 8)));
      for (const auto& [key, task] : host.tasks()) {
        const auto alloc = task.ended ? nullptr : now.alloc(key.alloc_id);
        const model::TaskGroup* const group = alloc && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
        if (group == nullptr || group->networks.empty() || group->networks.front().mode != "bridge") continue;
        const auto found = host.networks().find(key.alloc_id);
        constexpr std::size_t plugins_of_bridge = 4;
        if (judged(found == host.networks().end() || !found->second.has_namespace ||
                       found->second.made.size() < plugins_of_bridge,
                   "NETWORK"))
          say("NETWORK",
              fmt::format("{} is running on {} with an incomplete network", alloc->name, cluster_.name(node)));
      }
    }
  }

  // What the Consul of each client lists against what runs on it.
  void consul(const state::State& now) {
    for (const NodeId node : cluster_.client_nodes()) {
      const io_sim::Consul* const there = cluster_.world().consul(node);
      if (there == nullptr || !there->is_up() || !counts_here(node)) continue;
      Offers offers;
      add_offers(now, node, false, offers);
      for (const auto& [id, entry] : there->services()) {
        const std::string alloc_id(std::string_view(id).substr(consul_prefix.size(), alloc_id_length));
        const std::string name(entry.as_object().at("Service").as_string());
        if (judged(!offers.take(alloc_id, name), "CATALOG"))
          say("CATALOG",
              fmt::format("Consul on {} lists service {} of allocation {}, which is not running on that node",
                          cluster_.name(node), name, alloc_id));
      }
      for (const auto& [alloc_id, name] : offers.must)
        say("CATALOG",
            fmt::format("Consul on {} does not list service {} of allocation {}, which is running on that node",
                        cluster_.name(node), name, alloc_id));
    }
  }

  // The tokens of running tasks.
  void vault(const state::State& now) {
    const io_sim::Vault* const there = cluster_.world().vault();
    if (there == nullptr) return;
    for (const NodeId node : cluster_.client_nodes()) {
      if (!counts_here(node)) continue;
      const io_sim::Host& host = cluster_.world().host(node);
      for (const auto& [key, run] : host.tasks()) {
        const auto alloc = run.ended ? nullptr : now.alloc(key.alloc_id);
        const model::TaskGroup* const group = alloc && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
        const model::Task* const task = group == nullptr ? nullptr : group->find_task(key.task);
        if (task == nullptr || !task->vault || alloc->desired_status != model::DesiredStatus::run) continue;
        const auto token = host.files().find({key.alloc_id, key.task + "/secrets/vault_token"});
        if (judged(token == host.files().end() || !there->is_valid(token->second, cluster_.world().now()), "TOKEN"))
          say("TOKEN", fmt::format("{} of {} is running on {} with a Vault token that is no longer valid", key.task,
                                   alloc->name, cluster_.name(node)));
      }
    }
  }

  const Cluster& cluster_;
  const Scenario& scenario_;
  std::size_t region_ = 0;  // that is looked at
  std::vector<Violation> unwell_;
};

}  // namespace

std::vector<Unwell> not_yet_well(const Cluster& cluster, const Scenario& scenario, const std::vector<bool>& written) {
  const std::vector<Violation> found = Ending(cluster, scenario).look(written);
  return {found.begin(), found.end()};
}

void Recovered::at_end(const RunEnd& end, std::vector<Violation>& pending) {
  for (Violation& one : Ending(end.cluster, scenario_).look(end.written)) pending.push_back(std::move(one));
}

}  // namespace simulator::checkers
