#include <string_view>
#include <utility>

#include "core/wire/rpc/messages.hpp"

namespace core::wire::rpc {

FailureCode code_of(const Failure& failure) {
  if (failure.code != FailureCode::unspecified) return failure.code;
  // Releases 0.1 and 0.2 send only the message, without a code. These strings must not change.
  static constexpr std::pair<std::string_view, FailureCode> released[] = {
      {"No cluster leader", FailureCode::no_leader},  {"node not found", FailureCode::node_not_found},
      {other_secret_text, FailureCode::wrong_secret}, {invalid_identity_text, FailureCode::invalid_identity},
      {second_agent_text, FailureCode::second_agent}, {"too large for one frame", FailureCode::too_large},
      {"is not allowed to", FailureCode::refused},    {"Permission denied", FailureCode::refused},
      {"too many allocations", FailureCode::refused}};
  for (const auto& [text, code] : released)
    if (failure.message.contains(text)) return code;
  return failure.message.starts_with("rpc error: ") ? FailureCode::unavailable : FailureCode::unspecified;
}

FailureCode code_of(const ApiReply& reply) {
  if (reply.code != FailureCode::unspecified) return reply.code;
  // Releases 0.1 and 0.2 send no code.
  const bool no_path = reply.status == 500 && reply.body.data == no_path_to_node_text;
  return no_path ? FailureCode::no_path_to_node : FailureCode::unspecified;
}

}  // namespace core::wire::rpc
