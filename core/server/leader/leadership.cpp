#include "core/server/leader/leadership.hpp"

namespace core::server {

Outcome outcome_of(std::uint64_t index, const state::Applied& result) {
  using Code = wire::rpc::FailureCode;
  const Code code = result.code == state::ErrorCode::node_not_found ? Code::node_not_found : Code::unavailable;
  return {index, result.error, code};
}

void settle(Now now, const Proposal& proposal, const Outcome& outcome, Effects& effects) {
  for (const Caller& caller : proposal.owed) {
    if (!outcome.is_applied())
      refuse(caller, outcome.code, outcome.error, effects);
    else if (!proposal.then)
      reply(caller, wire::rpc::Done{outcome.index}, effects);
  }
  if (proposal.then) proposal.then(now, outcome, effects);
}

}  // namespace core::server
