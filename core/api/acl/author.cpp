#include "core/api/acl/author.hpp"

namespace core::api {
namespace {

model::Author author_of(const Identity& caller) {
  if (caller.workload) return {.name = "job " + caller.workload->namespace_ + "/" + caller.workload->job_id};
  if (!caller.node_id.empty()) return {.name = "node " + caller.node_id};
  if (caller.token != nullptr) return {caller.token->accessor_id, caller.token->name};
  return {.name = "anonymous"};
}

}  // namespace

void set_author(const Call& call, Outcome& outcome) {
  auto* const write = base::get_if<Write>(&outcome);
  if (write == nullptr || call.view.state() == nullptr || !call.state().keeps_history()) return;
  base::visit(
      [&](auto& command) {
        if constexpr (requires { command.author; })
          command.author = std::make_shared<const model::Author>(author_of(call.identity));
      },
      write->command);
}

}  // namespace core::api
