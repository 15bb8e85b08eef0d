// Nomad's executor is the parent of a task, so only it learns the exit code. It tells it by gRPC.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/adoption/machine.hpp"

namespace core::adoption {

/// The request is empty. The call returns once the task has exited.
inline constexpr const char* executor_wait_method = "hashicorp.nomad.plugins.executor.proto.Executor/Wait";

std::expected<Exit, std::string> read_executor_reply(std::string_view message);

}  // namespace core::adoption
