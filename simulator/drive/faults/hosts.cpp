// Injects faults into hosts and their dependencies: reboots, container engine failures, out-of-memory kills and
// failures of external services.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "io-sim/plugins/plugin_host.hpp"
#include "simulator/drive/faults/director.hpp"

namespace simulator {
namespace {

io_sim::Trouble trouble_of(io_sim::Service service, const CallPlan& plan, io_sim::Stream& chance) {
  io_sim::Trouble out{.service = service, .least_delay = plan.takes.low, .most_delay = plan.takes.high};
  out.fails = draw(chance, plan.fails);
  out.loses_answer = draw(chance, plan.loses_answer);
  out.hangs = draw(chance, plan.hangs);
  return out;
}

std::string symptoms_of(const io_sim::Trouble& trouble) {
  std::vector<std::string> out;
  const auto add = [&](double share, const char* what) {
    if (share > 0) out.push_back(fmt::format("{:.0f}% {}", share * 100, what));
  };
  add(trouble.fails, "fail");
  add(trouble.loses_answer, "lose their response");
  add(trouble.hangs, "hang");
  if (trouble.most_delay > core::Duration{})
    out.push_back(fmt::format("calls take up to {} ms longer", trouble.most_delay.count() / 1'000'000));
  return fmt::format("{}", fmt::join(out, ", "));
}

}  // namespace

void Director::begin_troubles() {
  for (std::size_t place = 0; place < io_sim::services.size(); ++place) {
    const CallPlan& plan = scenario_.outside.calls[place];
    if (!plan.is_trouble()) continue;
    io_sim::Stream chance = choices_.stream("world", io_sim::services[place].name);
    cluster_.world().troubles().begin(trouble_of(io_sim::Service::at(place), plan, chance));
  }
}

void Director::heal_host(NodeId node) {
  io_sim::World& world = cluster_.world();
  world.host(node).engine().thaw();
  world.host(node).recover_checks();
  if (io_sim::plugins::PluginHost* const plugins = world.host(node).plugins()) plugins->heal();
  if (engines_down_.erase(node) > 0) world.start_engine(node);
  if (io_sim::Consul* const consul = world.consul(node)) consul->start(false);
}

void Director::act(const Doing& doing, const Reboot& reboot) {
  const std::vector<NodeId> who = those_up(reboot.who);
  if (who.empty()) return;
  tell(fmt::format("{} {} down for a reboot", names(who), who.size() == 1 ? "shuts" : "shut"));
  stop_and_start(doing, who, true);
}

std::vector<NodeId> Director::those_with_engines(const Selectors& selectors) {
  std::vector<NodeId> who = choose(selectors, {}, true);
  std::erase_if(who, [&](NodeId node) {
    const io_sim::Engine* const engine = cluster_.world().engine(node);
    return engine == nullptr || !engine->is_up();
  });
  return who;
}

void Director::act(const Doing& doing, const EngineRestart& restart) {
  using Ending = io_sim::Engine::Ending;
  io_sim::World& world = cluster_.world();
  const std::vector<NodeId> who = those_with_engines(restart.who);
  if (who.empty()) return;
  for (const NodeId node : who) {
    const bool live = restart.live_restore.value_or(world.engine(node)->traits().live_restore);
    tell(fmt::format("the container engine of {} stops{}", cluster_.name(node),
                     live ? "; its containers keep running" : ", and its containers stop too"));
    world.host(node).engine().stop(live ? Ending::live_restore : Ending::shut_down);
    engines_down_.insert(node);
  }
  const auto start_engines = [this, who] {
    tell(fmt::format("the container engine of {} starts again", names(who)));
    for (const NodeId node : who)
      if (engines_down_.erase(node) > 0) cluster_.world().start_engine(node);
  };
  if (!doing.lasts) return start_engines();
  undo(doing, start_engines);
}

void Director::act(const Doing& doing, const EngineHang& hang) {
  const std::vector<NodeId> who = those_with_engines(hang.who);
  if (who.empty()) return;
  tell(fmt::format("the container engine of {} hangs", names(who)));
  for (const NodeId node : who) cluster_.world().host(node).engine().freeze();
  undo(doing, [this, who] {
    tell(fmt::format("the container engine of {} answers again", names(who)));
    for (const NodeId node : who) cluster_.world().host(node).engine().thaw();
  });
}

void Director::act(const Doing& /*doing*/, const OutOfMemory& shortage) {
  for (const NodeId node : choose(shortage.who, {}, true)) {
    io_sim::Host& host = cluster_.world().host(node);
    std::vector<core::world::TaskKey> running;
    for (const auto& [key, task] : host.tasks())
      if (!task.ended) running.push_back(key);
    if (running.empty()) continue;
    const core::world::TaskKey& victim = running[rng_.below(running.size())];
    tell(fmt::format("{} runs out of memory and kills task {} of allocation {}", cluster_.name(node), victim.task,
                     victim.alloc_id.substr(0, 8)));
    host.kill_for_memory(victim);
  }
}

void Director::act(const Doing& doing, const ServiceTrouble& wanted) {
  const std::optional<io_sim::Service> service = io_sim::Service::find(wanted.service);
  if (!service) return;  // cannot happen: the scenario loader rejects unknown services
  io_sim::Trouble trouble = trouble_of(*service, wanted, rng_);
  trouble.callers = choose(wanted.on, {}, true);
  if (trouble.callers.empty() && !wanted.on.empty()) return;
  const std::string calls =
      fmt::format("calls{} to {}", wanted.on.empty() ? "" : " from " + names(trouble.callers), service->row().title);
  tell(fmt::format("{} are disrupted: {}", calls, symptoms_of(trouble)));
  const io_sim::TroubleId id = cluster_.world().troubles().begin(std::move(trouble));
  undo(doing, [this, id, calls] {
    tell(calls + " are back to normal");
    cluster_.world().troubles().end(id);
  });
}

}  // namespace simulator
