#include "simulator/run/user.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator {

User::User(Cluster& cluster, Story& story, const UserInput* input) : cluster_(cluster), story_(story) {
  if (input == nullptr) return;
  input_.until = input->until;
  set_requests(input->requests);
}

void User::set_requests(std::vector<UserRequest> requests) {
  io_sim::World& world = cluster_.world();
  input_.requests = std::move(requests);
  for (const UserRequest& request : input_.requests)
    if (request.at > world.now() && scheduled_.insert(request.at).second)
      world.at(request.at, [this] { send_due_request(); });
}

void User::send_due_request() {
  const TrueTime now = cluster_.world().now();
  const auto request = std::ranges::find(input_.requests, now, &UserRequest::at);
  if (request == input_.requests.end()) return;  // it was replaced
  const auto node = cluster_.find(request->agent);
  if (!node) return;  // shrinking has removed the node
  story_.tell(now, fmt::format("the user asks {}: {} {}", request->agent, request->method, request->target));
  cluster_.world().ask(*node, {{}, request->method, request->target, request->headers, request->body},
                       [this, now](std::optional<core::world::ApiAnswered> response) {
                         if (on_response) on_response(now, std::move(response));
                       });
}

void User::detach() {
  if (!std::exchange(is_attached_, false)) return;
  input_.until = std::max(input_.until, cluster_.world().now());
  if (!input_.requests.empty()) input_.until = std::max(input_.until, input_.requests.back().at);
}

bool User::extends_run() {
  const bool extends = is_attached_ || cluster_.world().now() <= input_.until;
  has_extended_run_ |= extends;
  return extends;
}

UserInput User::recorded() const {
  const TrueTime now = cluster_.world().now();
  UserInput out{input_.requests, {}};
  std::erase_if(out.requests, [&](const UserRequest& request) { return request.at > now; });
  if (has_extended_run_) out.until = is_attached_ ? now : input_.until;
  return out;
}

}  // namespace simulator
