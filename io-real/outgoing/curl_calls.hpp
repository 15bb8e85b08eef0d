// Runs HTTP calls with libcurl's multi interface on a dedicated thread. Redirects are not followed.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <string>

#include "core/world/calls.hpp"

namespace io_real::outgoing {

class CurlCalls {
 public:
  /// Called on the libcurl thread.
  using Deliver = std::function<void(core::world::HttpAnswered)>;

  /// Loads libcurl and starts the thread. Returns an error if libcurl cannot be loaded or initialized.
  static std::expected<std::unique_ptr<CurlCalls>, std::string> open(Deliver deliver);
  /// Cancels all calls. No answers are delivered afterwards.
  ~CurlCalls();

  /// Starts the call. `proxy` is the proxy's URL, or empty for a direct connection.
  void begin(core::world::CallHttp call, std::string proxy);
  /// Cancels the call. Its answer may still be delivered if the transfer finishes first.
  void end(core::world::WorkToken token);

 private:
  class Worker;
  explicit CurlCalls(std::unique_ptr<Worker> worker);
  std::unique_ptr<Worker> worker_;
};

}  // namespace io_real::outgoing
