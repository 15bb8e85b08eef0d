// How the driver words requests to the engine, and what its answers mean.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "core/drivers/driver.hpp"

namespace core::drivers::engine {

/// What every step is given: when, and where its effects and news go.
struct Turn {
  Now now;
  Out& out;
};

using Answer = world::EngineAnswered;

/// The number of an engine is in the highest bits of the IDs of its calls and programs.
inline constexpr int id_bits = 48;
constexpr std::uint64_t first_id(std::size_t engine) { return std::uint64_t{engine} << id_bits; }
constexpr std::size_t engine_of(std::uint64_t id) { return id >> id_bits; }

class Api {
 public:
  /// `number` tells the calls to this engine from those to the other engines of one driver.
  Api(std::size_t number, Duration call_timeout) : last_call_{first_id(number)}, call_timeout_(call_timeout) {}

  void set_endpoint(std::string endpoint) { endpoint_ = std::move(endpoint); }
  /// The newest level of the API that both sides know; `engine` and `least` are "1.41" as the engine says.
  void agree(std::string_view engine, std::string_view least);

  void set_podman(bool is_podman) { is_podman_ = is_podman; }
  bool is_podman() const { return is_podman_; }

  /// A request that may be changed before it is sent. `target` begins with '/'.
  world::CallEngine request(std::string method, std::string_view target) const;
  world::CallEngine request(std::string method, std::string_view target, const boost::json::value& body) const;
  /// A request of Podman's own API. `target` is what follows "/libpod".
  world::CallEngine libpod_request(std::string method, std::string_view target) const;
  /// Answered when the container has ended: see exit_code_of.
  world::CallEngine wait_request(std::string_view container) const;
  /// Ends the container first, and removes the volumes that were made for it alone. Podman keeps a container while
  /// others share its namespaces: `with_dependents` removes those, too.
  world::CallEngine remove_request(std::string_view container, bool with_dependents) const;
  world::EngineCallId send(world::CallEngine call, Turn& turn);
  /// A number for another effect that the engine's side answers.
  world::EngineCallId next_call() { return ++last_call_; }
  /// The engine has answered, or has begun to.
  void heard(const Answer& answer) { unanswered_.erase(answer.call); }
  /// When the oldest call was sent that has a time limit and no answer yet. Never: there is none.
  Instant waits_since() const { return unanswered_.empty() ? Instant::never() : unanswered_.begin()->second; }
  /// The calls so far count for waits_since() no more. Some of them may have been given up.
  void forget_waits() { unanswered_.clear(); }
  const std::string& endpoint() const { return endpoint_; }

 private:
  std::string endpoint_;
  std::string version_;  // "/v1.41", or nothing before it is known
  world::EngineCallId last_call_;
  Duration call_timeout_;
  bool is_podman_ = false;
  std::map<world::EngineCallId, Instant> unanswered_;
};

/// The engine did what it was asked to.
bool succeeded(const Answer& answer);
/// It said nothing, or not all: nobody knows whether it did.
bool broke(const Answer& answer);
/// Why the engine has refused, where its status does not tell.
enum class Cause { other, transient, name_in_use, duplicate_mount, no_such_image, image_gone };
/// The engine says these in words alone. This is the only function that reads them.
Cause cause_of(std::string_view message);
/// Another try may go well: the connection broke, or what the engine ran into passes.
bool passes(const Answer& answer);
/// What went wrong, in the words of Docker's own client.
std::string reason(const Answer& answer);
/// The answer's JSON; null when it is none.
boost::json::value body_of(const Answer& answer);
/// Of the answer to a wait_request.
std::int32_t exit_code_of(const Answer& answer);

/// What is at "/State/Running" of `value`; null, or as good as nothing, when there is none.
const boost::json::value* value_at(const boost::json::value& value, std::string_view pointer);
bool flag_at(const boost::json::value& value, std::string_view pointer);
std::string text_at(const boost::json::value& value, std::string_view pointer);
std::int64_t number_at(const boost::json::value& value, std::string_view pointer);

/// For a query's value: everything but letters, digits and "-._~" is escaped.
std::string escaped(std::string_view text);

/// Waits 100 ms before the second try, then twice as long each time, a minute at the most.
Duration backoff(unsigned attempts);

}  // namespace core::drivers::engine
