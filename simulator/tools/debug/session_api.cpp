// The part of a session that passes API requests to a served run.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/tools/debug/session.hpp"

namespace simulator::debug {

std::string Session::pass_until(core::Instant end) {
  std::string news;
  for (go_to_time(end.ns); at_.text != "here"; go_to_time(end.ns)) {
    // A failed rule stops the run twice, and the verdict repeats the first message.
    if (at_.over || !at_.fell) news += (news.empty() ? "" : "\n") + at_.text;
    if (is_lost()) break;
    if (at_.over) news += "\nThe cluster keeps running, but rules no longer judge it, and `save` ends at the failure.";
  }
  return news;
}

std::string Session::operator_token() { return ask(here_, "token").text; }

std::expected<std::string, std::string> Session::choose_agent(const std::string& name) {
  const std::string told = ask(here_, "choose\n" + name).text;
  if (told.starts_with("agent ")) return told.substr(6);
  return std::unexpected(told.starts_with("error ") ? told.substr(6) : told);
}

ApiResponse Session::read_api(UserRequest request, bool is_endless) {
  const auto agent = choose_agent(request.agent);
  if (!agent) return simulator_error(502, agent.error());
  request.agent = *agent;
  const std::string told = ask(wake(here_), fmt::format("read {:d}\n{}", is_endless, request_line(request))).text;
  std::string_view text = told;
  return take_response(text).value_or(simulator_error(502, "the copy of the run exited before the agent responded"));
}

void Session::set_requests(const std::vector<UserRequest>& requests) {
  set_requests_ = "set-requests\n" + request_lines(requests);
  ask(here_, *set_requests_);
}

std::expected<UserRequest, std::string> Session::write_api(UserRequest request, std::string& news) {
  const auto agent = choose_agent(request.agent);
  if (!agent) return std::unexpected(agent.error());
  request.agent = *agent;
  std::erase_if(moments_, [&](const Moment& one) { return one.time_ns > at_.time_ns; });
  std::vector<UserRequest> requests = parse_user_requests(ask(here_, "requests").text);
  if (std::erase_if(requests, [&](const UserRequest& one) { return one.at.ns > at_.time_ns; }) > 0)
    set_requests(requests);
  // The request needs a nanosecond at which nothing else is due (run/user.hpp).
  do {
    request.at = core::Instant{time_ns_ + 1};
    news += pass_until(request.at);
    if (is_lost()) return std::unexpected(at_.text);
  } while (at_.time_ns == request.at.ns);
  requests.push_back(request);
  set_requests(requests);
  news += pass_until(request.at);
  return request;
}

std::vector<ApiResponse> Session::take_write_responses() {
  const std::string told = ask(here_, "responses").text;
  std::vector<ApiResponse> out;
  for (std::string_view left = told; auto response = take_response(left);) out.push_back(std::move(*response));
  return out;
}

}  // namespace simulator::debug
