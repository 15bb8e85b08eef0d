// This file is compiled like an external project, without NOMAD_OWN_BUILD. It checks that in such a build jobs are
// aggregates, commands work with the std::variant functions, and both can be passed to the libraries.
#include <type_traits>
#include <variant>

#include "core/state/state.hpp"

static_assert(std::is_aggregate_v<core::model::Job> && std::is_aggregate_v<core::model::Allocation>);

int main() {
  using namespace core;
  const model::Job job{.namespace_ = "default", .id = "web", .task_groups = {{.name = "g", .tasks = {{.name = "t"}}}}};
  const state::Command command = state::RegisterJob{.job = job};
  const state::Command in_place(std::in_place_type<state::RegisterJob>, std::get<state::RegisterJob>(command));
  if (!std::holds_alternative<state::RegisterJob>(in_place)) return 1;
  if (std::visit([](const auto& held) { return sizeof held; }, in_place) != sizeof(state::RegisterJob)) return 1;
  if (!std::holds_alternative<std::variant_alternative_t<1, state::Command>>(state::Command(std::in_place_index<1>)))
    return 1;
  state::State state;
  if (std::get_if<state::RegisterJob>(&command) == nullptr || !state.apply(1, command).error.empty()) return 1;
  const model::Job stored = *state.job("default", "web");
  return stored.task_groups.at(0).tasks.at(0).name == "t" ? 0 : 1;
}
