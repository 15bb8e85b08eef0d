#include "core/server/consensus/refusals.hpp"

#include <fmt/format.h>

#include "core/server/server.hpp"
#include "core/state/limits.hpp"

namespace core::server {

std::string words_for(raft::Refusal why) {
  switch (why) {
    case raft::Refusal::not_leader:
      return "No cluster leader";
    case raft::Refusal::transferring:
      return std::string(transferring_text);
    case raft::Refusal::overloaded:
      return "timed out enqueuing operation";
    case raft::Refusal::too_large:
      return fmt::format("command is too large for one log entry: the limit is {} bytes", state::max_entry_bytes);
    case raft::Refusal::not_ready:
      return "Not ready to serve consistent reads";
    case raft::Refusal::quorum_at_risk:
      return "too few other voters are reachable: the cluster would lose quorum without this server";
    case raft::Refusal::change_pending:
      return "another change of the Raft configuration is not committed yet";
    case raft::Refusal::no_change:
      return "the Raft configuration already has this change";
    case raft::Refusal::no_voter_left:
      return "the change would leave no voters";
    case raft::Refusal::bad_server:
      return "the server is not in the Raft configuration, its address is already in use, or there are too many "
             "servers";
  }
  return "";
}

wire::rpc::FailureCode code_for(raft::Refusal why) {
  using Code = wire::rpc::FailureCode;
  if (why == raft::Refusal::not_leader) return Code::no_leader;
  return why == raft::Refusal::transferring ? Code::leadership_transfer : Code::unavailable;
}

}  // namespace core::server
