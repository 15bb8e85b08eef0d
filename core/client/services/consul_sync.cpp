// Consul: what allocations offer there, and what its answers mean to this node and its tasks.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/client/impl.hpp"
#include "core/client/node/node.hpp"
#include "core/client/services/consul_services.hpp"

namespace core::client {

void Client::Impl::begin_consul() {
  if (!config_.consul) return;
  consul_ = std::make_unique<ConsulSide>(
      ConsulSide{.consul = consul::Consul(*config_.consul, consul::Asker::client, rng_.fork())});
  consul_->consul.registry().set_mark(node_.id, config_.http_address);
}

void Client::Impl::on(Now now, const world::HttpAnswered& event, Effects& effects) {
  if (!consul_ || !consul_->consul.owns(event.token)) {
    if (!heard_of_vault(now, event, effects) && !check_answered(now, event, effects))
      work_done(now, event.token, event, effects);
    return;
  }
  const consul::Consul::News news = consul_->consul.handle(now, event, effects.world);
  if (news.attributes) {
    const model::Node before = node_;
    set_consul(node_, *news.attributes);
    tell_of_node(now, before);
  }
  for (const world::TaskKey& who : news.heard) {
    const auto found = allocs_.find(who.alloc_id);
    if (found == allocs_.end()) continue;
    Turn turn = this->turn(now, effects);
    found->second->work_done(turn, who.task, ServicesHeard{});
    report_later(now, who.alloc_id);
  }
  if (!news.results) return;
  consul_->scripts.report_again(consul_->consul.registry().take_registered(), consul_->consul.connection(),
                                effects.world);
  for (const Restarts::Wanted& wanted : consul_->restarts.look(now, consul_->consul.registry().results())) {
    const auto found = allocs_.find(wanted.alloc_id);
    if (found == allocs_.end()) continue;
    Turn turn = this->turn(now, effects);
    found->second->check_failed(turn, wanted.task, wanted.check_name);
    report_later(now, wanted.alloc_id);
  }
}

void Client::Impl::tell_consul(Now now, const std::string& alloc_id, Effects& effects) {
  ConsulOffer offer;
  const std::string mark = consul_->consul.registry().mark();
  if (const auto found = allocs_.find(alloc_id); found != allocs_.end())
    found->second->each_offer(
        node_, config_,
        [&](const TaskPlace& place, const std::vector<model::Service>& services, const std::string& workload) {
          add_consul_services(place, services, workload, mark, offer);
        });
  consul_->consul.want(now, alloc_id, std::move(offer.services));
  consul_->scripts.set(now, alloc_id, std::move(offer.scripts));
  consul_->restarts.set(now, alloc_id, std::move(offer.restarts));
  const std::string why = fmt::format("{}", fmt::join(offer.errors, "; "));
  if (why.empty()) {
    consul_->errors.erase(alloc_id);
  } else if (std::exchange(consul_->errors[alloc_id], why) != why) {
    log(effects, world::LogLevel::error, "services cannot be registered with Consul",
        {{"alloc_id", alloc_id}, {"error", why}});
  }
}

void Client::Impl::wake_consul(Now now, Effects& effects) {
  if (!consul_) return;
  for (const std::string& id : std::exchange(consul_->changed, {})) tell_consul(now, id, effects);
  consul_->consul.watch_results(!consul_->restarts.empty());
  if (consul_->consul.deadline() <= now.instant) consul_->consul.wake(now, effects.world);
  drivers::Out out = drivers_.out(effects.world);
  for (world::RunProgram& program : consul_->scripts.take_due(now, consul_->consul.connection())) {
    const auto found = allocs_.find(program.inside->alloc_id);
    const model::Task* const task = found == allocs_.end() ? nullptr : found->second->task(program.inside->task);
    if (drivers::Driver* const driver = task == nullptr ? nullptr : drivers_.find(task->driver))
      driver->run(now, std::move(program), out);
    else
      consul_->scripts.ran(now, {.token = program.token, .error = fmt::format("no task \"{}\"", program.inside->task)},
                           consul_->consul.connection(), effects.world);
  }
}

bool Client::Impl::ran_for_consul(Now now, const world::ProgramRan& answer, Effects& effects) {
  return consul_ && consul_->scripts.ran(now, answer, consul_->consul.connection(), effects.world);
}

Instant Client::Impl::consul_deadline() const {
  return consul_ ? std::min(consul_->consul.deadline(), consul_->scripts.deadline()) : Instant::never();
}

}  // namespace core::client
