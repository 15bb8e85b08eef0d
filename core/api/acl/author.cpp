#include "core/api/acl/author.hpp"

#include <concepts>

namespace core::api {
namespace {

model::Author author_of(const Call& call) {
  const Identity& caller = call.identity;
  if (caller.workload) return {.name = "job " + caller.workload->namespace_ + "/" + caller.workload->job_id};
  if (!caller.node_id.empty()) return {.name = "node " + caller.node_id};
  if (caller.token == nullptr) return {.name = "anonymous"};
  return {caller.token->accessor_id, caller.token->name, call.state().login_subject(caller.token->accessor_id)};
}

// An author raises the level of its entry. So it is given only if the log has that level already.
template <class Command>
bool is_recorded(const state::State& state) {
  constexpr bool needs_full_history =
      std::same_as<Command, state::PutRows> || std::same_as<Command, state::DeleteRows> ||
      std::same_as<Command, state::BootstrapAcl> || std::same_as<Command, state::ChangeVariable>;
  return needs_full_history ? state.keeps_full_history() : state.keeps_history();
}

}  // namespace

void set_author(const Call& call, Outcome& outcome) {
  auto* const write = base::get_if<Write>(&outcome);
  if (write == nullptr || call.view.state() == nullptr) return;
  base::visit(
      [&]<class Command>(Command& command) {
        if constexpr (requires { command.author; }) {
          if (!is_recorded<Command>(call.state()))
            command.author = nullptr;
          else if (command.author == nullptr)
            command.author = std::make_shared<const model::Author>(author_of(call));
        }
      },
      write->command);
}

}  // namespace core::api
