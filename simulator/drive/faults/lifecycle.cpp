// Processes and machines: crash, power loss, restart, another disk, another machine, pause, slowness, other settings.
#include <algorithm>

#include <fmt/format.h>

#include "agent/config/core_config.hpp"
#include "simulator/drive/faults/director.hpp"
#include "simulator/worlds/cluster/managed_machines.hpp"

namespace simulator {
namespace {

constexpr double every_other = 0.5;

// By way of a copy, so that whoever follows the log on this disk hears that it is gone.
void remove_server_folder(io_sim::World& world, NodeId node) {
  world.kill(node);
  io_sim::Disk rest;
  rest.copy(world.disk(node));
  rest.carry_out({core::world::Remove{"server"}});
  world.disk(node).copy(rest);
  world.damage().damaged(node);
}

}  // namespace

void Director::start(const std::vector<NodeId>& nodes, const char* how) {
  std::vector<NodeId> down = nodes;
  std::erase_if(down, [&](NodeId node) { return cluster_.world().is_up(node); });
  if (down.empty()) return;
  tell(fmt::format("{} {} {}", names(down), down.size() == 1 ? "starts" : "start", how));
  for (const NodeId node : down) {
    cluster_.note_started(node);
    cluster_.world().start(node);
  }
}

void Director::act(const Doing& doing, const Crash& crash) {
  const std::vector<NodeId> who = those_up(crash.who);
  if (who.empty()) return;
  tell(fmt::format("{} {}", names(who), who.size() == 1 ? "crashes" : "crash"));
  for (const NodeId node : who) cluster_.world().kill(node);
  undo(doing, [this, who] { start(who, "again"); });
}

void Director::act(const Doing& doing, const PowerLoss& loss) {
  const std::vector<NodeId> who = those_up(loss.who);
  if (who.empty()) return;
  tell(fmt::format("{} {} power", names(who), who.size() == 1 ? "loses" : "lose"));
  for (const NodeId node : who) cluster_.world().lose_power(node);
  undo(doing, [this, who] { start(who, "again"); });
}

void Director::act(const Doing&, const Start& action) { start(choose(action.who, {}, false), "again"); }

void Director::act(const Doing& doing, const Restart& restart) {
  const std::vector<NodeId> who = those_up(restart.who);
  if (who.empty()) return;
  tell(fmt::format("{} {} killed for a restart", names(who), who.size() == 1 ? "is" : "are"));
  for (const NodeId node : who) cluster_.world().kill(node);
  if (!doing.lasts) return start(who, "again");
  undo(doing, [this, who] { start(who, "again"); });
}

void Director::act(const Doing& doing, const StopAgent& stop) {
  const std::vector<NodeId> who = those_up(stop.who);
  if (who.empty()) return;
  tell(fmt::format("the {} of {} {} stopped", who.size() == 1 ? "agent" : "agents", names(who),
                   who.size() == 1 ? "is" : "are"));
  stop_and_start(doing, who, false);
}

struct Director::Stopping {
  NodeId node;
  std::uint64_t life;
  TrueTime kill_at;
  bool machine_stops;
  bool is_over;  // the fault
  bool has_ended = false;
};

void Director::stop_and_start(const Doing& doing, const std::vector<NodeId>& who, bool machines_stop) {
  constexpr core::Duration stop_timeout = std::chrono::seconds(90);  // systemd's default
  io_sim::World& world = cluster_.world();
  std::vector<std::shared_ptr<Stopping>> all;
  for (const NodeId node : who) {
    all.push_back(std::make_shared<Stopping>(
        Stopping{node, world.life(node), world.now() + stop_timeout, machines_stop, !doing.lasts}));
    // systemd sends SIGCONT too.
    world.resume(node);
    if (machines_stop)
      world.announce_shutdown(node);
    else
      world.signal(node, core::world::Signal::terminate);
    await_stop(all.back());
  }
  undo(doing, [this, all] {
    std::vector<NodeId> ended;
    for (const auto& one : all) {
      one->is_over = true;
      if (one->has_ended) ended.push_back(one->node);
    }
    start(ended, "again");
  });
}

void Director::await_stop(const std::shared_ptr<Stopping>& stopping) {
  constexpr core::Duration look = std::chrono::milliseconds(20);
  io_sim::World& world = cluster_.world();
  const NodeId node = stopping->node;
  const bool still_runs = world.life(node) == stopping->life;
  if (still_runs && world.now() < stopping->kill_at && !over_)
    return world.at(world.now() + look, [this, stopping] { await_stop(stopping); });
  stopping->has_ended = true;
  if (!still_runs && world.is_up(node)) return;  // another action has started it
  if (stopping->machine_stops)
    world.shut_down(node);
  else
    world.kill(node);
  if (stopping->is_over || (over_ && !scenario_.liveness)) start({node}, "again");
}

// What the others must be able to make good stays within what they can.
std::vector<NodeId> Director::those_that_may_forget(const Selectors& selectors) {
  io_sim::DamageBudget budget = cluster_.world().damage();  // a copy: the world records the actual damage
  std::vector<NodeId> who;
  for (const NodeId node : choose(selectors, {}, true)) {
    if (!budget.may_damage(node)) continue;
    budget.damaged(node);
    who.push_back(node);
  }
  return who;
}

void Director::act(const Doing& doing, const Reformat& reformat) {
  const std::vector<NodeId> who = those_that_may_forget(reformat.who);
  if (who.empty()) return;
  tell(fmt::format("{} {} back with an empty disk", names(who), who.size() == 1 ? "comes" : "come"));
  for (const NodeId node : who) cluster_.world().reformat(node);
  if (!doing.lasts) return start(who, "on an empty disk");
  undo(doing, [this, who] { start(who, "on an empty disk"); });
}

void Director::act(const Doing& doing, const RemoveData& removal) {
  const std::vector<NodeId> who = those_that_may_forget(removal.who);
  if (who.empty()) return;
  const char* const what = removal.server_only ? "server's folder" : "data directory";
  tell(fmt::format("{} {} killed, and the {} is deleted", names(who), who.size() == 1 ? "is" : "are", what));
  for (const NodeId node : who)
    removal.server_only ? remove_server_folder(cluster_.world(), node) : cluster_.world().remove_data(node);
  const auto restart = [this, who, how = fmt::format("with no {}", what)] { start(who, how.c_str()); };
  doing.lasts ? undo(doing, restart) : restart();
}

void Director::act(const Doing& doing, const Backup& backup) {
  for (const NodeId node : choose(backup.who, {}, true)) {
    if (!cluster_.world().damage().may_damage(node)) continue;
    tell(fmt::format("the disk of {} is copied", cluster_.name(node)));
    const auto copy = std::make_shared<io_sim::Disk>();
    copy->copy(cluster_.world().disk(node));
    copy->labels[put_back_label] = "";
    undo(doing, [this, node, copy, moves = backup.moves] {
      if (!cluster_.world().damage().may_damage(node)) return;
      tell(fmt::format("{} is powered off, and its disk is restored from the older copy", cluster_.name(node)));
      cluster_.world().reformat(node);
      cluster_.world().disk(node).copy(*copy);
      if (!moves) return;
      cluster_.give_new_address(node);
      start({node}, ("at the new address " + cluster_.plan(node).ip).c_str());
    });
  }
}

void Director::act(const Doing& doing, const ConsulAway& away) {
  std::vector<NodeId> who = choose(away.who, {}, true);
  std::erase_if(who, [&](NodeId node) {
    const io_sim::Consul* const consul = cluster_.world().consul(node);
    return consul == nullptr || !consul->is_up();
  });
  if (who.empty()) return;
  tell(fmt::format("Consul on {} stops", names(who)));
  for (const NodeId node : who) cluster_.world().consul(node)->stop();
  const bool forgets = rng_.chance(every_other);
  undo(doing, [this, who, forgets] {
    tell(fmt::format("Consul on {} is back{}", names(who), forgets ? " and has lost its state" : ""));
    for (const NodeId node : who) cluster_.world().consul(node)->start(forgets);
  });
}

void Director::act(const Doing&, const ConsulKey& change) {
  io_sim::World& world = cluster_.world();
  const std::uint64_t number = ++world.consul_key_changes;
  if (change.deleted) {
    world.consul_keys.erase(change.key);
    return tell(fmt::format("Consul key {} is deleted", change.key));
  }
  const std::string value = change.value.empty() ? fmt::format("v{}", number) : change.value;
  world.consul_keys[change.key] = value;
  tell(fmt::format("Consul key {} is set to {}", change.key, value));
}

void Director::act(const Doing& doing, const VaultTrouble& trouble) {
  using Trouble = io_sim::Vault::Trouble;
  io_sim::Vault* const vault = cluster_.world().vault();
  if (vault == nullptr || vault->trouble() != Trouble::none) return;
  vault->set(trouble.what == "away" ? Trouble::away : trouble.what == "sealed" ? Trouble::sealed : Trouble::slow);
  tell(fmt::format("Vault is {}", trouble.what));
  undo(doing, [this, vault] {
    vault->set(Trouble::none);
    tell("Vault answers again");
  });
}

void Director::act(const Doing&, const Clone& clone) {
  if (managed_ != nullptr) return clone_member(clone);
  std::vector<NodeId> from = choose(clone.who, {}, false);
  const std::vector<NodeId> onto = choose(clone.onto, {}, true);
  if (from.empty() && !onto.empty()) from = choose(clone.who, {onto.front()}, true);
  if (from.empty() || onto.empty() || from.front() == onto.front()) return;
  tell(fmt::format("{} starts again with a copy of the disk of {}", cluster_.name(onto.front()),
                   cluster_.name(from.front())));
  cluster_.world().clone(from.front(), onto.front());
  start({onto.front()}, "with a copied disk");
}

void Director::act(const Doing&, const Replace& replace) {
  const std::vector<NodeId> who = those_up(replace.who);
  std::vector<NodeId> spares;
  for (NodeId node = 0; node < cluster_.servers(); ++node)
    if (cluster_.plan(node).spare && cluster_.has_left(node) && !cluster_.world().is_up(node)) spares.push_back(node);
  for (const NodeId node : who) {
    if (!cluster_.is_server(node) || spares.empty()) continue;
    const NodeId spare = spares.front();
    spares.erase(spares.begin());
    tell(fmt::format("{} fails permanently and will be replaced by {}", cluster_.name(node), cluster_.name(spare)));
    cluster_.note_left(node);
    cluster_.world().lose_power(node);
    start({spare}, "for the first time");
  }
}

void Director::act(const Doing& doing, const Pause& pause) {
  const std::vector<NodeId> who = those_up(pause.who);
  if (who.empty()) return;
  tell(fmt::format("{} {} paused", names(who), who.size() == 1 ? "is" : "are"));
  for (const NodeId node : who) cluster_.world().pause(node);
  undo(doing, [this, who] {
    tell(fmt::format("{} {}", names(who), who.size() == 1 ? "resumes" : "resume"));
    for (const NodeId node : who) cluster_.world().resume(node);
  });
}

void Director::act(const Doing&, const Resume& resume) {
  for (const NodeId node : choose(resume.who, {}, true)) {
    if (!cluster_.world().is_paused(node)) continue;
    tell(fmt::format("{} resumes", cluster_.name(node)));
    cluster_.world().resume(node);
  }
}

void Director::act(const Doing& doing, const Slow& slow) {
  const std::vector<NodeId> who = those_up(slow.who);
  if (who.empty()) return;
  const core::Duration by = draw(rng_, slow.by);
  tell(fmt::format("{} {} slow: everything takes {} ms longer", names(who), who.size() == 1 ? "is" : "are",
                   by.count() / 1'000'000));
  for (const NodeId node : who) cluster_.world().set_lag(node, by);
  undo(doing, [this, who] {
    for (const NodeId node : who) cluster_.world().set_lag(node, usual_[node].lag);
    tell(fmt::format("{} {} fast again", names(who), who.size() == 1 ? "is" : "are"));
  });
}

// One after the other, as an operator would: the process stops, and starts with other settings.
void Director::act(const Doing&, const Upgrade& upgrade) {
  core::Duration after{};
  for (const NodeId node : those_up(upgrade.who)) {
    cluster_.world().at(cluster_.world().now() + after, [this, node, &upgrade] {
      if (over_) return;
      cluster_.set_settings(node, upgrade.config);
      if (upgrade.level) cluster_.set_level(node, static_cast<std::uint32_t>(*upgrade.level));
      if (!cluster_.world().is_up(node)) return;
      const std::string release = !upgrade.level        ? "new settings"
                                  : *upgrade.level == 0 ? "the current release"
                                                        : fmt::format("release level {}", *upgrade.level);
      tell(fmt::format("{} is restarted with {}", cluster_.name(node), release));
      cluster_.world().kill(node);
      cluster_.world().start(node);
    });
    after += draw(rng_, upgrade.each);
  }
}

void Director::act(const Doing&, const Reload& reload) {
  for (const NodeId node : those_up(reload.who)) {
    tell(fmt::format("{} gets SIGHUP", cluster_.name(node)));
    cluster_.set_settings(node, reload.config);
    const agent::config::AgentConfig& config = *cluster_.plan(node).config;
    const auto level = agent::config::log_level(config.log_level).value_or(core::world::LogLevel::info);
    cluster_.world().reload(node, agent::config::reloaded(config, level));
  }
}

}  // namespace simulator
