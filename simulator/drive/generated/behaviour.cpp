#include "simulator/drive/generated/behaviour.hpp"

#include <charconv>

namespace simulator::generated {

Behaviour behaviour_of(const std::map<std::string, std::string>& env) {
  const auto number = [&](const char* name) -> std::optional<int> {
    const auto found = env.find(name);
    if (found == env.end()) return std::nullopt;
    int value = 0;
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), value);
    return value;
  };
  Behaviour out;
  if (const auto seconds = number(ends_after_name)) out.ends_after = std::chrono::seconds(*seconds);
  out.exit_code = number(exit_code_name).value_or(0);
  out.stops_in = std::chrono::seconds(number(stops_in_name).value_or(0));
  out.healthy_after = std::chrono::seconds(number(healthy_after_name).value_or(0));
  if (const auto fault = env.find(fault_name); fault != env.end()) {
    out.fails_to_start = fault->second == fails_to_start_value;
    out.never_healthy = fault->second == never_healthy_value;
  }
  return out;
}

}  // namespace simulator::generated
