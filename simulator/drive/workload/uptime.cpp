#include "simulator/drive/workload/uptime.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "core/describe/text.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/rules/sound.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration uptime_tick = 250ms;
constexpr std::uint64_t ticks_per_job = 48;
constexpr std::uint64_t ticks_per_download = 120;
constexpr core::Duration time_to_vote_again = 30s;
constexpr const char* dump_path = "main/local/dump";
constexpr std::size_t download_bytes = 1'000'000;

// Like a load balancer, the task starts only once it has read the service catalog.
std::string uptime_job(const std::string& id, std::uint64_t count) {
  using boost::json::array;
  using boost::json::object;
  const object upstreams{{"DestPath", "local/upstreams"}, {"EmbeddedTmpl", R"({{ nomadService "none" }})"}};
  const object task{{"Name", "main"},
                    {"Driver", "raw_exec"},
                    {"Config", object{{"command", "/bin/server"}}},
                    {"Resources", object{{"CPU", 10}, {"MemoryMB", 10}}},
                    {"Templates", array(1, upstreams)}};
  const object network{{"DynamicPorts", array(1, object{{"Label", "http"}})}};
  const object service{{"Name", id}, {"Provider", "nomad"}, {"PortLabel", "http"}};
  const object group{{"Name", "g"},
                     {"Count", count},
                     {"Networks", array(1, network)},
                     {"Services", array(1, service)},
                     {"Tasks", array(1, task)}};
  return boost::json::serialize(
      object{{"Job", object{{"ID", id}, {"Priority", 100}, {"TaskGroups", array(1, group)}}}});
}

}  // namespace

Uptime::Uptime(Cluster& cluster, const UptimePlan& plan, Operator& api, const FaultTimes& faults,
               io_sim::Choices& choices)
    : cluster_(cluster),
      world_(cluster.world()),
      plan_(plan),
      api_(api),
      faults_(faults),
      chance_(choices.stream("workload", "uptime")),
      pause_{500ms, chance_.chance(0.5) ? 4s : 40s},
      will_drain_(chance_.chance(0.5)) {
  for (NodeId node = 0; node < cluster.size(); ++node) {
    if (cluster.region_of(node) != 0 || cluster.plan(node).spare) continue;
    machines_.push_back(node);
    write_due_[node] = TrueTime{} + plan.from + draw(chance_, pause_);
  }
  world_.at(TrueTime{} + plan.from, [this] { tick(); });
}

void Uptime::tick() {
  if (is_over_) return;
  if (std::exchange(faults_seen_, faults_.begun()) != faults_.begun()) last_fault_ = world_.now();
  if (const auto leader = cluster_.established_leader();
      leader && cluster_.server(*leader)->state().index() > state_.index())
    state_ = cluster_.server(*leader)->state();
  for (const NodeId node : machines_)
    if (const Condition found = condition_of(node); found != Condition::sound)
      unsound_[node] = std::max(unsound_[node], found);
  if (is_promised()) {
    for (const auto& [node, due] : write_due_)
      if (due <= world_.now() && !unsound_.contains(node)) write(node);
    look_at_services();
    look_at_nodes();
    if (!unsound_.empty() && cluster_.is_server(unsound_.begin()->first)) look_at_server(unsound_.begin()->first);
  }
  // The tasks write their dumps a moment before a user asks for one.
  if (++ticks_ % ticks_per_download == ticks_per_job)
    for (const auto& alloc : instances_of(uptime_service))
      world_.host(*cluster_.find(alloc->node_name))
          .on(core::world::WriteTaskFile{
              .key = {alloc->id, "main"}, .path = dump_path, .bytes = std::string(download_bytes, 'x')});
  if (ticks_ % ticks_per_download == ticks_per_job + 1) download();
  world_.at(world_.now() + uptime_tick, [this] { tick(); });
}

// A bad link is the fault of the end that has a bad link to most others.
Uptime::Condition Uptime::condition_of(NodeId node) const {
  const io_sim::Network& network = world_.network();
  std::size_t cut = 0;
  std::size_t slow = 0;
  for (const NodeId other : machines_) {
    if (other == node) continue;
    io_sim::Link link = network.link(node, other);
    slow += std::exchange(link.bytes_per_second, 0) != 0 ? 1 : 0;
    cut += network.reaches(node, other) && network.reaches(other, node) && checkers::is_sound(link, 1s) ? 0 : 1;
  }
  if (!cluster_.counts(node) || world_.is_paused(node) || world_.runs_since(node) > TrueTime{} + plan_.from ||
      !checkers::is_sound(world_.disk(node).faults()) || 2 * cut >= machines_.size())
    return Condition::broken;
  return 2 * slow >= machines_.size() ? Condition::slow : Condition::sound;
}

bool Uptime::is_promised() const {
  const auto servers = std::ranges::count_if(machines_, [&](NodeId node) { return cluster_.is_server(node); });
  return unsound_.empty() || (unsound_.size() == 1 && (servers >= 3 || !cluster_.is_server(unsound_.begin()->first)));
}

bool Uptime::is_late(TrueTime since, core::Duration limit) const {
  return world_.now() > std::max(since, last_fault_) + limit;
}

core::world::ApiRequested Uptime::request(std::string method, std::string target, std::string body) const {
  return {{}, std::move(method), std::move(target), {{"x-nomad-token", cluster_.operator_token()}}, std::move(body)};
}

void Uptime::fail(std::string what) {
  if (!unsound_.empty()) what += fmt::format(", although only {} is unsound", cluster_.name(unsound_.begin()->first));
  if (!failure_) failure_ = std::move(what);
}

void Uptime::write(NodeId agent) {
  const TrueTime due = write_due_.at(agent);
  if (judged(is_late(due, plan_.writes), "UPTIME"))
    return fail(fmt::format("no write through {} has succeeded for {}", cluster_.name(agent),
                            core::describe::duration_text(plan_.writes)));
  world_.ask(agent, request("PUT", "/v1/var/uptime", fmt::format(R"({{"Items":{{"tick":"{}"}}}})", ticks_)),
             [this, agent, due](const std::optional<core::world::ApiAnswered>& answer) {
               if (answer && answer->status == 200 && write_due_.at(agent) == due)
                 write_due_[agent] = world_.now() + draw(chance_, pause_);
             });
}

void Uptime::submit(const std::string& id, std::uint64_t count) {
  services_[id] = {count, world_.now()};
  api_.request("PUT", "/v1/jobs", uptime_job(id, count), [this, id, count](const Operator::Answer& answer) {
    if (answer.status == 200)
      services_[id] = {count, world_.now(), true};
    else if (is_promised())
      fail(fmt::format("the job {} was refused: {}", id, answer.body));
  });
}

std::vector<core::state::Ref<core::model::Allocation>> Uptime::instances_of(const std::string& id) const {
  std::vector<core::state::Ref<core::model::Allocation>> out;
  state_.allocs_of_job("default", id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
    const ServingTruth truth = alloc->server_terminal() ? ServingTruth{} : serving_truth(cluster_, *alloc);
    if (truth.serves() && alloc->allocated_resources.shared.ports.front().host_ip == cluster_.plan(*truth.host).ip)
      out.push_back(alloc);
    return true;
  });
  return out;
}

void Uptime::look_at_services() {
  const auto is_usable = [&](NodeId node) { return cluster_.region_of(node) == 0 && !unsound_.contains(node); };
  if (std::ranges::none_of(cluster_.client_nodes(), is_usable)) return;
  if (ticks_ == 0) submit(uptime_service, 3);
  if (ticks_ % ticks_per_job == 1) submit(fmt::format("uptime-{}", ticks_ / ticks_per_job + 1), 2);
  for (auto next = services_.begin(); next != services_.end();) {
    const auto one = next++;
    auto& [id, service] = *one;
    if (!service.is_registered) continue;
    const std::size_t serving = instances_of(id).size();
    if (serving < service.count) {
      if (is_late(service.complete_at, plan_.services))
        fail(fmt::format("the job {} has only {} of {} instances after {}", id, serving, service.count,
                         core::describe::duration_text(plan_.services)));
    } else if (id == uptime_service) {
      service.complete_at = world_.now();
    } else {
      api_.request("DELETE", "/v1/job/" + id, "", [](const Operator::Answer&) {});
      services_.erase(one);
    }
  }
}

void Uptime::look_at_nodes() {
  state_.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    const auto machine = cluster_.find(node->name);
    const bool is_broken = !machine || (unsound_.contains(*machine) && unsound_.at(*machine) == Condition::broken);
    if (!is_broken &&
        (node->status == core::model::NodeStatus::down || node->status == core::model::NodeStatus::disconnected))
      fail(node->name + " has missed a heartbeat");
    if (is_broken && cluster_.clients() > 1 && is_late({}, 3s) && std::exchange(will_drain_, false))
      api_.request("PUT", "/v1/node/" + node->id + "/drain", R"({"DrainSpec":{"Deadline":5000000000}})",
                   [](const Operator::Answer&) {});
    return true;
  });
}

void Uptime::look_at_server(NodeId server) {
  const auto leader = cluster_.established_leader();
  if (!leader || faults_.begun() != 1 || ticks_ % 8 != 0) return;
  const std::string& ip = cluster_.plan(server).ip;
  if (cluster_.server(server) != nullptr && cluster_.server(server)->raft() != nullptr) {
    const core::raft::Server* const peer =
        cluster_.server(*leader)->raft()->configuration().find(cluster_.server(server)->id());
    if (peer != nullptr && !peer->address.starts_with(ip + ":") &&
        is_late(world_.runs_since(server), time_to_vote_again))
      fail(fmt::format("Raft still has the old address of {}", cluster_.name(server)));
  }
}

void Uptime::download() {
  const auto instances = instances_of(uptime_service);
  const NodeId agent = machines_[chance_.below(machines_.size())];
  if (instances.empty() || unsound_.contains(agent)) return;
  const auto& alloc = instances[chance_.below(instances.size())];
  const auto still_serves = [this, alloc] { return serving_truth(cluster_, *alloc).serves(); };
  const std::string file = alloc->id + "?path=" + dump_path;
  if (!world_.host(*cluster_.find(alloc->node_name)).files().contains({alloc->id, dump_path})) return;
  if (followed_.insert(alloc->id).second)
    world_.ask(agent, request("GET", "/v1/client/fs/stream/" + file + "&origin=end&offset=1"),
               [this, alloc](const std::optional<core::world::ApiAnswered>& answer) {
                 followed_.erase(alloc->id);
                 const auto stored = state_.alloc(alloc->id);
                 if (answer && answer->status == 200 && stored != nullptr && !stored->terminal())
                   fail(fmt::format("the stream of a file on {} was cut, but looks complete", alloc->node_name));
               });
  if (std::exchange(is_downloading_, true)) return;
  world_.ask(agent, request("GET", "/v1/client/fs/cat/" + file),
             [=, this](const std::optional<core::world::ApiAnswered>& answer) {
               is_downloading_ = false;
               const bool has_arrived = answer && answer->status == 200;
               const bool is_only_slow =
                   faults_.begun() == 1 && unsound_.size() == 1 && unsound_.begin()->second == Condition::slow;
               if (has_arrived && answer->body.size() != download_bytes)
                 fail(fmt::format("a download from {} has only {} bytes, but looks complete", alloc->node_name,
                                  answer->body.size()));
               if (!has_arrived && (is_only_slow || faults_.begun() == 0) && still_serves())
                 fail(fmt::format("a download from {} has failed: {}", alloc->node_name,
                                  answer ? answer->body : "it was cut"));
             });
}

}  // namespace simulator
