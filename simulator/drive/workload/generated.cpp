#include "simulator/drive/workload/generated.hpp"

#include <string>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/drive/workload/diagnosis_queries.hpp"
#include "simulator/drive/workload/readers.hpp"

namespace simulator {

GeneratedSteps::GeneratedSteps(Cluster& cluster, const Scenario& scenario, Operator& api, Story& story,
                               checkers::PromiseWatch& watch, FaultTimes& faults, io_sim::Choices& choices,
                               const Operations* only, std::size_t region)
    : cluster_(cluster),
      scenario_(scenario),
      api_(api),
      story_(story),
      watch_(watch),
      faults_(faults),
      choices_(choices),
      only_(only),
      region_(region),
      mix_{1, scenario.workload->types, scenario.workload->drivers, scenario.workload->without,
           scenario.workload->with} {
  mix_.name_space = scenario.workload->name_space;
  if (mix_.has("regions")) mix_.region = cluster.region_name(cluster.regions()[region]);
}

void GeneratedSteps::begin() {
  const WorkloadPlan& plan = *scenario_.workload;
  io_sim::Stream chance = region_ == 0 ? choices_.stream("workload") : choices_.stream("workload in", mix_.region);
  mix_.jobs = draw(chance, plan.jobs);
  const std::uint64_t steps = draw(chance, plan.steps);
  const auto entry = static_cast<std::uint32_t>(scenario_.timeline.size() + scenario_.nemeses.size());
  constexpr std::uint32_t numbers_per_region = 1'000'000;
  const auto first = static_cast<std::uint32_t>(region_) * numbers_per_region;
  TrueTime at = TrueTime{} + plan.from;
  if (mix_.has("health")) cluster_.world().at(at, [this] { look_up_services(0); });
  if (mix_.has("broken_jobs")) cluster_.world().at(at, [this] { keep_asking_for_diagnosis(cluster_, region_); });
  if (mix_.has("readers") && region_ == 0)
    follow_events(cluster_, at, TrueTime{} + scenario_.until, choices_.stream("readers"));
  for (std::uint32_t number = first; number < first + steps && at <= TrueTime{} + scenario_.until; ++number) {
    cluster_.world().at(at, [this, entry, number] { take_step({entry, number}); });
    // Some steps immediately follow the previous step, while the cluster is still handling it.
    constexpr double hurried = 0.2;
    const core::Duration pause = draw(chance, plan.pause);
    at = at + (chance.chance(hurried) ? pause / 100 : pause);
  }
}

void GeneratedSteps::end() {
  is_over_ = true;
  for (const std::string& name : desk_.away) bring_back(*cluster_.find(name));
}

void GeneratedSteps::take_step(Operation operation) {
  if (is_over_ || (only_ != nullptr && !only_->contains(operation)) || (keeps && !keeps(operation))) return;
  carried_out_.push_back(operation);
  for (std::uint64_t number = 0; number < scenario_.workload->filler; ++number)
    api_.request_once("PUT", "/v1/namespace/filler", R"({"Name":"filler"})", [](const auto&) {});
  io_sim::Stream chance = choices_.stream("workload", std::to_string(operation.occurrence));
  const auto below = [&](std::uint64_t bound) { return chance.below(bound); };
  generated::Dice dice(below);
  const generated::Step step = generated::draw_step(dice, mix_, watch_.promises().state(), desk_);
  if (!step.text.empty())
    story_.tell(cluster_.world().now(), (mix_.region.empty() ? "" : "in " + mix_.region + ": ") + step.text);
  core::base::visit([this](const auto& action) { carry_out(action); }, step.action);
}

// A job file names its region and its namespace itself.
std::string GeneratedSteps::target_of(const generated::Request& request) const {
  std::string target = request.target;
  if (target == "/v1/jobs") return target;
  if (region_ != 0) target += (target.contains('?') ? "&region=" : "?region=") + mix_.region;
  if (mix_.name_space != "default") target += (target.contains('?') ? "&namespace=" : "?namespace=") + mix_.name_space;
  return target;
}

// Sends each request only once, because a retried request could arrive after any later step.
void GeneratedSteps::carry_out(const generated::Requests& requests) {
  for (const generated::Request& request : requests)
    api_.request_once(request.method, target_of(request), request.body,
                      [this, target = request.target, sent = watch_.wall()](const Operator::Answer& answer) {
                        if (answer.status == 200) return watch_.promises().past().granted(sent, target);
                        const std::string why = answer.status == 0 ? "no answer" : answer.body;
                        story_.tell(cluster_.world().now(), "refused: " + why.substr(0, why.find('\n')));
                      });
}

void GeneratedSteps::carry_out(const generated::NodeEvent& event) {
  using Kind = generated::NodeEvent::Kind;
  io_sim::World& world = cluster_.world();
  const auto node = cluster_.find(event.name);
  if (!node) return;
  // A client beside a server takes that server with it, which is a fault. Its disk stays, because autopilot may have
  // left so few voters that the region needs it.
  if (cluster_.is_server(*node) && absent_servers_.insert(*node).second) faults_.begin();
  if (event.kind == Kind::replace && !cluster_.is_server(*node)) {
    cluster_.note_replaced(*node);
    world.reformat(*node);
  }
  if (event.kind == Kind::back || event.kind == Kind::replace) return bring_back(*node);
  if (!world.is_up(*node)) return;
  if (event.kind == Kind::power_loss) world.lose_power(*node);
  if (event.kind == Kind::shut_down) world.shut_down(*node);
  if (event.kind == Kind::leave) {
    cluster_.note_left(*node);
    world.signal(*node, core::world::Signal::interrupt);
  }
  if (event.kind != Kind::cut) return;
  std::vector<NodeId> others;
  for (NodeId other = 0; other < cluster_.size(); ++other)
    if (other != *node) others.push_back(other);
  cuts_[*node] = {world.network().cut_between({*node}, others), world.network().cut_between(others, {*node})};
}

// Reconnects the node and starts its agent if it is down. An agent that is still leaving is restarted after it exits.
void GeneratedSteps::bring_back(NodeId node) {
  constexpr core::Duration look_again{500'000'000};
  io_sim::World& world = cluster_.world();
  if ((!world.is_up(node) || !cluster_.has_left(node)) && absent_servers_.erase(node) > 0) faults_.end(world.now());
  if (const auto cuts = cuts_.extract(node))
    for (const auto cut : cuts.mapped()) world.network().heal(cut);
  if (world.is_up(node)) {
    if (cluster_.has_left(node)) world.at(world.now() + look_again, [this, node] { bring_back(node); });
    return;
  }
  cluster_.note_started(node);
  world.start(node);
}

void GeneratedSteps::carry_out(const generated::EndTask& end) {
  if (const auto node = cluster_.find(end.node_name))
    cluster_.world().host(*node).kill_for_memory({end.alloc_id, "main"});
}

void GeneratedSteps::carry_out(const generated::CheckOutage& outage) {
  const auto node = cluster_.find(outage.node_name);
  if (!node) return;
  io_sim::Host& host = cluster_.world().host(*node);
  host.fail_checks(outage.alloc_id, outage.flaps_every);
  cluster_.world().at(cluster_.world().now() + outage.lasts,
                      [&host, id = outage.alloc_id] { host.recover_checks(id); });
}

void GeneratedSteps::carry_out(const generated::DeviceOutage& outage) {
  using io_sim::plugins::DeviceTrouble;
  const auto node = cluster_.find(outage.node_name);
  const io_sim::plugins::PluginHost* const host = node ? cluster_.world().host(*node).plugins() : nullptr;
  io_sim::plugins::DevicePlugin* const devices = host == nullptr ? nullptr : host->devices_of(outage.vendor);
  if (devices == nullptr) return;
  devices->break_device(outage.id, outage.vanishes ? DeviceTrouble::vanished : DeviceTrouble::unhealthy);
  cluster_.world().at(cluster_.world().now() + outage.lasts, [devices, id = outage.id] { devices->mend_device(id); });
}

// This counts as a fault, because the plugin's tasks can neither start nor stop while it lasts.
void GeneratedSteps::carry_out(const generated::PluginOutage& outage) {
  const auto node = cluster_.find(outage.node_name);
  io_sim::plugins::PluginHost* const host = node ? cluster_.world().host(*node).plugins() : nullptr;
  if (host == nullptr || host->record(outage.fault.plugin) == nullptr) return;
  faults_.begin();
  cluster_.world().at(cluster_.world().now() + outage.lasts, [this, host, id = host->begin_fault(outage.fault)] {
    host->end_fault(id);
    if (!is_over_) faults_.end(cluster_.world().now());
  });
}

void GeneratedSteps::carry_out(const generated::RestartAgent& restart) {
  const auto node = cluster_.find(restart.node_name);
  if (!node || !cluster_.world().is_up(*node) || cluster_.has_left(*node)) return;
  cluster_.world().kill(*node);
  cluster_.world().start(*node);
}

// Asks the servers in turn for the service of each job.
void GeneratedSteps::look_up_services(std::size_t round) {
  constexpr core::Duration interval{2'000'000'000};
  const auto server = static_cast<NodeId>(round % cluster_.servers());
  for (std::size_t job = 1; job <= mix_.jobs && cluster_.region_of(server) == region_; ++job)
    look_up_service(cluster_, server, std::string(generated::job_prefix) + std::to_string(job), mix_.name_space);
  cluster_.world().at(cluster_.world().now() + interval, [this, round] { look_up_services(round + 1); });
}

void GeneratedSteps::carry_out(const generated::Relabel& relabel) {
  const std::string value = relabel.value ? '"' + *relabel.value + '"' : "null";
  carry_out(generated::Requests{{"POST", "/v1/client/metadata?node_id=" + relabel.node_id,
                                 R"({"Meta":{")" + relabel.key + "\":" + value + "}}"}});
}

void GeneratedSteps::carry_out(generated::NewLeader) {
  if (!mix_.has("readers")) return restart_leader();
  during_forwarded_write(cluster_, region_, [this] {
    if (!is_over_) restart_leader();
  });
}

void GeneratedSteps::restart_leader() {
  const auto leader = cluster_.leader(region_);
  if (!leader || cluster_.has_left(*leader)) return;
  faults_.begin();
  cluster_.world().kill(*leader);
  cluster_.world().start(*leader);
  faults_.end(cluster_.world().now());
}

}  // namespace simulator
