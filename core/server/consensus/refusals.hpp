// What a caller is told when Raft refuses a proposal or a read.
#pragma once

#include <string>

#include "core/raft/event.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::server {

std::string words_for(raft::Refusal why);
wire::rpc::FailureCode code_for(raft::Refusal why);

}  // namespace core::server
