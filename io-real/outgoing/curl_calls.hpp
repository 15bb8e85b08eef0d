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

  /// `proxy` is a URL, or empty for none.
  void begin(core::world::CallHttp call, std::string proxy);
  /// Cancels the call. An answer may already be in flight.
  void end(core::world::WorkToken token);

 private:
  class Worker;
  explicit CurlCalls(std::unique_ptr<Worker> worker);
  std::unique_ptr<Worker> worker_;
};

}  // namespace io_real::outgoing
