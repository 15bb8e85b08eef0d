// The client side of one gRPC connection, without I/O. The caller passes in what it reads from the socket, writes
// `output()` to it, and then looks at `take_answers()` and `error()`.
//
// Each call ends with exactly one answer that has `done`, unless it is cancelled or the connection fails. A limit that
// one call exceeds ends only that call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/world/plugin.hpp"
#include "io-real/host/plugins/allowance.hpp"
#include "io-real/host/plugins/grpc_format.hpp"
#include "io-real/host/plugins/nghttp2.hpp"

namespace io_real::host {

class GrpcConnection {
 public:
  using CallId = core::world::PluginCallId;
  using Answer = core::world::PluginAnswered;

  static constexpr std::size_t max_calls = 32768;              // a running task needs two
  static constexpr std::size_t max_buffered_bytes = 32 << 20;  // incomplete responses of all calls
  static constexpr std::size_t max_unsent_bytes = 64 << 20;    // requests of all calls; one call may use half
  static constexpr std::size_t max_header_bytes = 64 << 10;    // one block of headers or trailers
  /// A response stream pays one token for each message, and one for each KiB.
  static constexpr std::int64_t message_burst = 10'000;
  static constexpr std::int64_t messages_per_second = 1000;
  static constexpr std::size_t max_unacknowledged = 8;

  enum class Kind {
    one_request,
    both_ways,  // it has the flow control of SendToPlugin instead of a rate limit
    discarded,  // one request, and no answers are reported
  };
  struct Request {
    std::string_view method;  // "/package.Service/Method"
    std::string_view message{};
    Kind kind = Kind::one_request;
    std::string_view timeout{};  // for the server, in gRPC's format: "500m"
  };

  static std::expected<std::unique_ptr<GrpcConnection>, std::string> open();
  explicit GrpcConnection(const Nghttp2& library) : http2_(library) {}
  ~GrpcConnection();
  GrpcConnection(const GrpcConnection&) = delete;
  GrpcConnection& operator=(const GrpcConnection&) = delete;

  /// An open call with the same ID is cancelled. The next four functions ignore calls that have ended.
  void call(CallId id, const Request& request);
  void send(CallId id, std::string_view message);
  void acknowledge(CallId id);
  void end_requests(CallId id);
  void cancel(CallId id);

  void receive(std::string_view bytes, core::Instant now);
  /// The next bytes to write. Report how many were written with `wrote`.
  std::string_view output();
  void wrote(std::size_t count) { output_.erase(0, count); }

  /// Their `plugin` is not set.
  std::vector<Answer> take_answers();
  /// Why the connection is unusable, or "".
  const std::string& error() const { return error_; }
  /// Whether that error is the server's orderly end of the connection.
  bool was_closed() const { return was_closed_; }

 private:
  struct Flow {
    std::deque<std::string> held;  // responses that wait for an acknowledgement
    std::size_t held_bytes = 0;
    std::size_t unacknowledged = 0;
    std::size_t withheld_window = 0;
    std::deque<std::uint64_t> request_ends;  // the value of Call::taken at which each request has been written
  };
  struct Call {
    CallId id;
    Kind kind = Kind::one_request;
    std::string requests{};
    std::size_t sent = 0;     // bytes of `requests`
    std::uint64_t taken = 0;  // bytes of all requests so far
    bool requests_ended = false;
    GrpcMessageReader reader{};
    Allowance allowance{message_burst, messages_per_second};
    std::unique_ptr<Flow> flow{};  // only for Kind::both_ways
  };
  using Calls = std::map<std::int32_t, Call>;  // by stream ID
  struct Callbacks;

  Calls::iterator find(CallId id);
  void queue(Calls::iterator call, std::string_view message);
  std::size_t take_requests(Call& call, char* to, std::size_t room);
  void on_data(Calls::iterator call, std::string_view bytes);
  void release_held(Calls::iterator call, std::size_t limit);
  void on_frame(const nghttp2_frame& frame);
  Answer& answer_to(CallId id);
  void report_end(CallId id, GrpcStatus status);
  void finish(Calls::iterator call, GrpcStatus status);
  void abort(Calls::iterator call, GrpcStatus status);
  void reset(std::int32_t stream);
  void forget(Calls::iterator call);
  void fail(std::string error);

  Nghttp2 http2_;
  nghttp2_session* session_ = nullptr;
  Calls calls_;
  std::map<CallId, std::int32_t> streams_;
  std::size_t buffered_ = 0;
  std::size_t unsent_ = 0;
  // Header blocks are never interleaved, so all calls share one reader.
  GrpcStatusReader headers_;
  std::size_t header_bytes_ = 0;
  core::Instant now_{};
  std::string output_;
  std::vector<Answer> answers_;
  std::string error_;
  bool was_closed_ = false;
};

}  // namespace io_real::host
