// One request to the webhook or to the heartbeat's URL, and the meaning of its response.
#pragma once

#include <string>
#include <string_view>

#include "core/base/time.hpp"
#include "core/webhook/formats.hpp"
#include "core/world/calls.hpp"

namespace core::webhook {

inline constexpr Duration request_timeout = 10s;

struct Receiver {
  std::string url;
  std::string token{};
  std::string format{};

  friend bool operator==(const Receiver&, const Receiver&) = default;
};

/// The receiver's format, whose name the configuration has validated.
const Format& format_of(const Receiver& receiver);

world::CallHttp post_request(const Receiver& receiver, Rendered rendered);
/// A message that says that `server` was asked for a test.
world::CallHttp test_request(const Receiver& receiver, std::string_view region, const std::string& server,
                             WallTime now);
world::CallHttp heartbeat_request(const std::string& url);

enum class Verdict {
  accepted,
  refused,      // the body may be the reason, so another one may be accepted
  unavailable,  // no body would have been accepted
};
Verdict verdict_of(const world::HttpAnswered& answer);

/// The delay that the response asks for in `Retry-After`, between zero and an hour.
Duration retry_after(const world::HttpAnswered& answer, WallTime now);

/// One short line with the error, or with the status and the start of the response. The path of a webhook's URL is
/// often its secret, and error pages quote it, so the receiver's secrets are removed.
std::string failure_text(const world::HttpAnswered& answer, const Receiver& receiver);

}  // namespace core::webhook
