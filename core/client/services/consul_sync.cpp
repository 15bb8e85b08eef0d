#include "core/client/services/consul_sync.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/client/services/offers.hpp"
#include "core/client/task/interpolation.hpp"

namespace core::client {
namespace {

// After a restart of the agent, a driver can run no script in a task until it has found that task again.
bool is_being_recovered(const Task& task) { return task.runner().awaited() == TaskRunner::Awaited::recovery; }

}  // namespace

void ConsulSync::on(Turn& turn, const ConsulChecksRead&) {
  consul::Consul* const agent = link_.get();
  if (agent == nullptr) return;
  link_.request(turn, [&](world::Effects& effects) {
    scripts_.report_again(agent->registry().take_registered(), agent->connection(), effects);
  });
}

void ConsulSync::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  for (const std::string& id : std::exchange(changed_, {})) offer(turn, id);
  for (world::RunProgram& program : scripts_.take_due(turn.now)) run_script(turn, std::move(program));
}

std::span<const ConsulCheck> ConsulSync::checks_of(const std::string& alloc_id) const {
  const auto found = checks_.find(alloc_id);
  if (found == checks_.end()) return {};
  return found->second;
}

CheckStatus ConsulSync::status_of(const std::string& check_id) const {
  if (!has_consul()) return scripts_.status_of(check_id);
  if (!link_.get()->is_there()) return CheckStatus::unknown;
  const auto& results = link_.get()->registry().results();
  const auto found = results.find(check_id);
  if (found == results.end()) return CheckStatus::unknown;
  if (found->second.status == "passing") return CheckStatus::passing;
  return found->second.status == "warning" ? CheckStatus::warning : CheckStatus::critical;
}

// Each failure of a check that Consul runs has an output. A script may fail without one.
bool ConsulSync::has_initial_status(const std::string& check_id) const {
  return has_consul() && status_of(check_id) == CheckStatus::critical &&
         link_.get()->registry().results().at(check_id).output.empty() &&
         scripts_.status_of(check_id) != CheckStatus::critical;
}

bool ConsulSync::is_deregistering(const std::string& alloc_id) const {
  consul::Consul* const agent = link_.get();
  return agent != nullptr && agent->is_there() && agent->registry().is_deregistering(consul_service_prefix(alloc_id));
}

void ConsulSync::offer(Turn& turn, const std::string& alloc_id) {
  ConsulOffer offered;
  consul::Consul* const agent = link_.get();
  const std::string mark = agent == nullptr ? "" : agent->registry().mark();
  if (const AllocRunner* const runner = allocs_.find(alloc_id)) {
    for_each_offer(
        *runner, [&](const TaskPlace& place, const std::vector<model::Service>& services, const std::string& workload) {
          add_consul_services(place, services, workload, mark, offered);
        });
    // Skip script checks whose task is not running. A group service may be registered before that task has started.
    std::erase_if(offered.scripts, [&](const ScriptChecks::Script& script) {
      const auto task = runner->tasks().all().find(script.program.inside->task);
      return task != runner->tasks().all().end() && (!is_up(task->second) || is_being_recovered(task->second));
    });
  }
  add_tokens(offered);
  if (agent != nullptr) agent->want(turn.now, alloc_id, std::move(offered.services));
  scripts_.set(turn.now, alloc_id, std::move(offered.scripts));
  if (offered.checks.empty())
    checks_.erase(alloc_id);
  else
    checks_[alloc_id] = std::move(offered.checks);
  if (agent != nullptr) agent->watch_results(turn.now, !checks_.empty());
  const std::string why = fmt::format("{}", fmt::join(offered.errors, "; "));
  if (why.empty())
    errors_.erase(alloc_id);
  else if (std::exchange(errors_[alloc_id], why) != why)
    turn.log(world::LogLevel::error, "services cannot be registered with Consul",
             {{"alloc_id", alloc_id}, {"error", why}});
}

void ConsulSync::add_tokens(ConsulOffer& offered) const {
  const auto secret_of = [&](const std::string& id) {
    return offered.logins.contains(id) ? link_.tokens().get(offered.logins.at(id)).secret : "";
  };
  for (consul::Registration& service : offered.services) {
    service.secret = secret_of(service.id);
    service.waits_for_token = service.secret.empty() && offered.logins.contains(service.id);
  }
  for (ScriptChecks::Script& script : offered.scripts) script.secret = secret_of(script.service_id);
}

std::optional<parts::Ticket> ConsulSync::run_in_task(Turn& turn, Calls::Owner& owner, world::RunProgram program,
                                                     Checks::ScriptRan then) {
  const world::TaskKey key = *program.inside;
  const std::string driver = allocs_.driver_of(key);
  if (!drivers_.has(driver)) return std::nullopt;
  const Task& task = allocs_.find(key.alloc_id)->tasks().all().at(key.task);
  program = interpolated_script(TaskEnv(task.place()), std::move(program));
  auto ended = [this, key, is_early = is_being_recovered(task), then = std::move(then)](Turn& next,
                                                                                        world::ProgramRan ran) {
    // The task is not to blame, so the check keeps its status.
    if (is_early && !ran.error.empty()) ran.code = world::ErrorCode::no_resources;
    if (const AllocRunner* const runner = allocs_.find(key.alloc_id))
      for (std::string* const text : {&ran.output, &ran.errors, &ran.error})
        *text = runner->tasks().all().at(key.task).without_secrets(std::move(*text));
    then(next, ran);
  };
  const parts::Ticket ticket =
      open_call<world::ProgramRan>(turn, owner, program, "a script check in " + task_label(key), std::move(ended));
  drivers_.use(turn, driver,
               [&](drivers::Driver& one, drivers::Out& out) { one.run(turn.now, std::move(program), out); });
  return ticket;
}

void ConsulSync::run_script(Turn& turn, world::RunProgram program) {
  const std::string task = program.inside->task;
  const auto then = [this, run = program.token](Turn& next, world::ProgramRan ran) {
    ran.token = run;
    script_ran(next, ran);
  };
  if (!run_in_task(turn, calls_, std::move(program), then))
    then(turn, {.error = fmt::format("task \"{}\" not found", task)});
}

void ConsulSync::script_ran(Turn& turn, const world::ProgramRan& ran) {
  const auto check_id = scripts_.ran(turn.now, ran);
  if (!check_id) return;
  if (!has_consul()) return turn.tell(ConsulChecksRead{});
  if (scripts_.status_of(*check_id) == CheckStatus::unknown) return;
  link_.request(turn, [&](world::Effects& effects) { scripts_.report(*check_id, link_.get()->connection(), effects); });
}

}  // namespace core::client
