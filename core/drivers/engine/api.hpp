// Builds requests to the container engine and interprets its responses.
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

/// The context passed to every step: the current time, and the lists that collect effects and events.
struct Turn {
  Now now;
  Out& out;
};

using Answer = world::EngineAnswered;

/// In a call or program ID, this many low bits hold a sequence number. The high bits hold the engine's index.
inline constexpr int id_bits = 48;
constexpr std::uint64_t first_id(std::size_t engine) { return std::uint64_t{engine} << id_bits; }
constexpr std::size_t engine_of(std::uint64_t id) { return id >> id_bits; }

class Api {
 public:
  /// `number` distinguishes this engine's calls from those of the driver's other engines.
  Api(std::size_t number, Duration call_timeout) : last_call_{first_id(number)}, call_timeout_(call_timeout) {}

  void set_endpoint(std::string endpoint) { endpoint_ = std::move(endpoint); }
  void set_tls(std::optional<world::ClientTls> tls) { tls_ = std::move(tls); }
  /// Negotiates the API version. `engine` and `least` are the engine's newest and oldest versions, such as "1.41".
  void agree(std::string_view engine, std::string_view least);

  void set_podman(bool is_podman) { is_podman_ = is_podman; }
  bool is_podman() const { return is_podman_; }

  /// Builds a request without sending it. `target` is an API path that begins with '/'.
  world::CallEngine request(std::string method, std::string_view target) const;
  world::CallEngine request(std::string method, std::string_view target, const boost::json::value& body) const;
  /// Builds a request for Podman's libpod API. `target` is the path after "/libpod".
  world::CallEngine libpod_request(std::string method, std::string_view target) const;
  /// Builds a request that completes when the container exits. See exit_code_of.
  world::CallEngine wait_request(std::string_view container) const;
  /// Builds a request that force-removes a container and its anonymous volumes. Podman refuses while other containers
  /// share its namespaces; `with_dependents` removes those too.
  world::CallEngine remove_request(std::string_view container, bool with_dependents) const;
  world::EngineCallId send(world::CallEngine call, Turn& turn);
  /// Allocates a call ID for an effect that does not go through send(), such as log collection.
  world::EngineCallId next_call() { return ++last_call_; }
  /// Records that a response, or its first part, has arrived.
  void heard(const Answer& answer) { unanswered_.erase(answer.call); }
  /// Returns the send time of the oldest unanswered call that has a timeout, or never() if there is none.
  Instant waits_since() const { return unanswered_.empty() ? Instant::never() : unanswered_.begin()->second; }
  /// Excludes all earlier calls from waits_since(), because some of them may have been cancelled.
  void forget_waits() { unanswered_.clear(); }
  const std::string& endpoint() const { return endpoint_; }
  const std::optional<world::ClientTls>& tls() const { return tls_; }

 private:
  std::string endpoint_;
  std::optional<world::ClientTls> tls_;
  std::string version_;  // such as "/v1.41"; empty before negotiation
  world::EngineCallId last_call_;
  Duration call_timeout_;
  bool is_podman_ = false;
  std::map<world::EngineCallId, Instant> unanswered_;
};

/// True if the request succeeded.
bool succeeded(const Answer& answer);
/// True if the response is missing or incomplete, so the request's outcome is unknown.
bool broke(const Answer& answer);
/// Error causes that the HTTP status does not distinguish.
enum class Cause { other, transient, name_in_use, duplicate_mount, no_such_image, image_gone };
/// Classifies an error by its message, because the engine has no error codes. All such string matching is in this
/// function.
Cause cause_of(std::string_view message);
/// True if a retry may succeed, because the connection broke or the error is transient.
bool passes(const Answer& answer);
/// Returns the error message, formatted as by the Docker client.
std::string reason(const Answer& answer);
/// Parses the response body. Returns null if it is not JSON.
boost::json::value body_of(const Answer& answer);
/// Returns the exit code from the response to a wait_request.
std::int32_t exit_code_of(const Answer& answer);

/// These functions look up a JSON pointer such as "/State/Running". If the value is missing, they return null, false,
/// "" or 0.
const boost::json::value* value_at(const boost::json::value& value, std::string_view pointer);
bool flag_at(const boost::json::value& value, std::string_view pointer);
std::string text_at(const boost::json::value& value, std::string_view pointer);
std::int64_t number_at(const boost::json::value& value, std::string_view pointer);

/// Percent-encodes a query value, except for letters, digits and "-._~".
std::string escaped(std::string_view text);

/// Returns the retry delay, which starts at 100 ms and doubles up to one minute.
Duration backoff(unsigned attempts);

}  // namespace core::drivers::engine
