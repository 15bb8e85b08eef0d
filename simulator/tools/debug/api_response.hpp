// The response of a simulated agent, on its way from the run's process to the debugger's.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace simulator::debug {

struct ApiResponse {
  std::uint32_t status = 0;
  std::map<std::string, std::string> headers{};
  std::string body{};
  bool is_open = false;      // a stream that has not ended
  std::int64_t sent_ns = 0;  // when the request was sent
  std::int64_t took_ns = 0;
  std::uint64_t index = 0;  // the Raft index that the agent's region had applied when the request was sent
};

/// An error of the simulator, as opposed to one of an agent.
ApiResponse simulator_error(std::uint32_t status, std::string_view text);

std::string encode(const ApiResponse& response);
/// Takes the first response from the text.
std::optional<ApiResponse> take_response(std::string_view& text);

}  // namespace simulator::debug
