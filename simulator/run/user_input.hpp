// What the user of `nomad-sim serve` has added to a run. Like the run's choices, it is saved in a replay file.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace simulator {

/// A request to the HTTP API of an agent.
struct UserRequest {
  core::Instant at;
  std::string agent;
  std::string method;
  std::string target;
  std::map<std::string, std::string> headers;
  std::string body;
  friend bool operator==(const UserRequest&, const UserRequest&) = default;
};

struct UserInput {
  std::vector<UserRequest> requests;  // each is later than the one before
  core::Instant until{};              // a run that has held goes on until then
  friend bool operator==(const UserInput&, const UserInput&) = default;
};

/// One line of printable ASCII, without its end: "45000000001 server-1 PUT /v1/jobs accept:*/* =BODY". Spaces and
/// other bytes within the words are written as %XX.
std::string request_line(const UserRequest& request);
std::optional<UserRequest> parse_user_request(std::string_view line);

/// The same for a list, with a line end after each request. Parsing stops at an invalid line.
std::string request_lines(const std::vector<UserRequest>& requests);
std::vector<UserRequest> parse_user_requests(std::string_view lines);

}  // namespace simulator
