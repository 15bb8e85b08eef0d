// Requests and replies of the simulated engine.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "core/world/engine.hpp"
#include "io-sim/clock.hpp"

namespace io_sim::engine {

struct Request {
  Request(const core::world::CallEngine& sent, TrueTime at);

  const core::world::CallEngine& call;
  TrueTime now;
  std::string path;  // without the API's version
  std::map<std::string, std::string> query;
};

struct Reply {
  static constexpr std::uint16_t later = 0;  // a pseudo-status that defers the response
  std::uint16_t status = 200;
  std::string body{};
  core::Duration after{};  // added to the usual latency
  bool more = false;
};

Reply refusal(std::uint16_t status, const std::string& message);

// These return an empty value if the key is missing or has another type.
std::string text_of(const boost::json::object& object, std::string_view key);
std::vector<std::string> texts_of(const boost::json::object& object, std::string_view key);

}  // namespace io_sim::engine
