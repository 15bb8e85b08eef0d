// Routes for job actions.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

const model::Action* find_action(const model::Allocation& alloc, std::string_view task, std::string_view name) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  const model::Task* const holder = group != nullptr ? group->find_task(task) : nullptr;
  if (holder == nullptr) return nullptr;
  const auto found = std::ranges::find(holder->actions, name, &model::Action::name);
  return found == holder->actions.end() ? nullptr : &*found;
}

}  // namespace

Outcome job_actions(Call& call) {
  const auto job = call.state().job(call.namespace_(), call.id);
  const std::uint64_t index = job != nullptr ? job->modify_index : call.state().table_index(state::Table::jobs);
  return read(call, index, {state::watch::job(call.namespace_(), call.id)}, [&] {
    if (job == nullptr) return failure(404, "job not found");
    boost::json::array out;
    for (const model::TaskGroup& group : job->task_groups)
      for (const model::Task& task : group.tasks)
        for (const model::Action& action : task.actions) {
          boost::json::object& shown = out.emplace_back(describe::to_json(action)).get_object();
          shown["TaskName"] = task.name;
          shown["TaskGroupName"] = group.name;
        }
    return json_answer(call, out);
  });
}

Outcome job_run_action(Call& call) {
  call.id = stored_id(call.query.get("allocID"));
  const std::string task = call.query.get("task");
  const std::string name = call.query.get("action");
  const auto stored = call.view.state() != nullptr ? call.state().alloc(call.id) : nullptr;
  const model::Allocation* const alloc = stored != nullptr ? stored.get() : call.view.alloc(call.id);
  // Forward the request if this agent does not know the allocation.
  if (alloc == nullptr) {
    if (auto there = other_client(call)) return std::move(*there);
    return failure(404, fmt::format("Unknown allocation \"{}\"", call.id));
  }
  if (!call.may("alloc-exec", alloc->namespace_)) return denied_without("alloc-exec");
  const model::Action* const action = find_action(*alloc, task, name);
  if (action == nullptr) return failure(404, fmt::format("action {} not found in task {}", name, task));
  TalkToTask what{.alloc_id = call.id, .task = task, .command = {action->command}};
  what.command.insert(what.command.end(), action->args.begin(), action->args.end());
  return talk_to(call, std::move(what));
}

}  // namespace core::api
