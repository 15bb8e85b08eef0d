// Decides what a served run does with an HTTP request: which agent gets it, and whether it changes the run.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "simulator/run/user_input.hpp"

namespace simulator::serve {

/// "/client-3/v1/jobs" asks client-3 for "/v1/jobs". Without such a prefix, `agent` is empty. Before "/v1/" and "/ui/",
/// any word counts as the name of an agent, so that a misspelt name is reported as such.
struct Addressed {
  std::string agent;
  std::string target;
};
Addressed split_agent(std::string_view target, const std::vector<std::string>& agents);

enum class RequestKind {
  read,
  blocking_query,
  event_stream,
  endless_stream,  // of logs or of a file
  write,
  enters_task,
};
RequestKind kind_of(const UserRequest& request);

/// What a blocking query waits for. `index` is 0 if it does not wait, or if the agent will refuse its parameters.
struct Blocking {
  std::uint64_t index = 0;
  core::Duration wait{};
};
Blocking blocking_of(std::string_view target);

/// The target with this value as its only `index` parameter.
std::string with_index(std::string_view target, std::uint64_t index);

/// Whether a Host header names this machine. A web page can point any other name at the loopback address.
bool is_loopback_host(std::string_view host);

}  // namespace simulator::serve
