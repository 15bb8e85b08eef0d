#include "core/client/services/consul_sync.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/client/services/consul_services.hpp"
#include "core/client/services/offers.hpp"

namespace core::client {

void ConsulSync::note(const std::string& alloc_id) {
  if (link_.get() != nullptr) changed_.insert(alloc_id);
}

void ConsulSync::on(Turn& turn, const ConsulChecksRead&) {
  consul::Consul& agent = *link_.get();
  link_.request(turn, [&](world::Effects& effects) {
    scripts_.report_again(agent.registry().take_registered(), agent.connection(), effects);
  });
  for (const Restarts::Wanted& wanted : restarts_.look(turn.now, agent.registry().results()))
    if (AllocRunner* const runner = allocs_.find(wanted.alloc_id))
      runner->check_failed(turn, wanted.task, wanted.check_name);
}

void ConsulSync::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  for (const std::string& id : std::exchange(changed_, {})) offer(turn, id);
  link_.get()->watch_results(!restarts_.empty());
  for (world::RunProgram& program : scripts_.take_due(turn.now)) run_script(turn, std::move(program));
}

void ConsulSync::offer(Turn& turn, const std::string& alloc_id) {
  ConsulOffer offered;
  const std::string mark = link_.get()->registry().mark();
  if (const AllocRunner* const runner = allocs_.find(alloc_id))
    for_each_offer(
        *runner, [&](const TaskPlace& place, const std::vector<model::Service>& services, const std::string& workload) {
          add_consul_services(place, services, workload, mark, offered);
        });
  link_.get()->want(turn.now, alloc_id, std::move(offered.services));
  scripts_.set(turn.now, alloc_id, std::move(offered.scripts));
  restarts_.set(turn.now, alloc_id, std::move(offered.restarts));
  const std::string why = fmt::format("{}", fmt::join(offered.errors, "; "));
  if (why.empty())
    errors_.erase(alloc_id);
  else if (std::exchange(errors_[alloc_id], why) != why)
    turn.log(world::LogLevel::error, "services cannot be registered with Consul",
             {{"alloc_id", alloc_id}, {"error", why}});
}

void ConsulSync::run_script(Turn& turn, world::RunProgram program) {
  const world::TaskKey key = *program.inside;
  const world::WorkToken run = program.token;
  const std::string driver = allocs_.driver_of(key);
  if (!drivers_.has(driver)) return script_ran(turn, {.token = run, .error = fmt::format("no task \"{}\"", key.task)});
  open_call<world::ProgramRan>(turn, calls_, program, "a script check in " + task_label(key),
                               [this, run](Turn& next, world::ProgramRan ran) {
                                 ran.token = run;
                                 script_ran(next, ran);
                               });
  drivers_.use(turn, driver,
               [&](drivers::Driver& one, drivers::Out& out) { one.run(turn.now, std::move(program), out); });
}

void ConsulSync::script_ran(Turn& turn, const world::ProgramRan& ran) {
  link_.request(turn,
                [&](world::Effects& effects) { scripts_.ran(turn.now, ran, link_.get()->connection(), effects); });
}

}  // namespace core::client
