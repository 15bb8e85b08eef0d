// Turns the agent's answers into the bytes of one HTTP connection. It chooses their framing and compression.
//
// Call expect() for each request, then begin(). A long body follows through next_slice(), and a streamed one through
// part(). Call finish() after the last of them.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/world/world.hpp"
#include "io-real/net/http/gzip.hpp"
#include "io-real/net/http/request_reader.hpp"

namespace io_real::net::http {

/// Longer bodies move in slices of this size, because compressing or encrypting them at once would block the loop.
inline constexpr std::size_t slice_bytes = std::size_t{256} << 10;

class ResponseWriter {
 public:
  struct Options {
    const std::map<std::string, std::string>& default_headers;
    std::size_t gzip_from_bytes;
    bool keep_alive;
  };

  /// Notes which forms of response the request allows.
  void expect(const HttpRequest& request);
  /// For a request whose body has not been read yet. Its refusal has a body, which is not compressed.
  void expect_refusal() { head_only_ = accepts_gzip_ = false; }

  /// Returns the head, and the body unless has_slices() is true afterwards.
  std::string begin(core::world::ApiAnswered answer, const Options& options);
  bool has_slices() const { return sliced_.has_value(); }
  std::string next_slice();
  /// Returns the bytes for one more part of a streamed body.
  std::string part(std::string bytes, bool is_last) const;
  void finish() { chunked_ = false; }

  /// Whether the streamed body has an end marker. Otherwise it ends with the connection.
  bool is_chunked() const { return chunked_; }
  /// Whether the last response was streamed. This stays true after finish(), while its bytes may still be queued.
  bool is_streamed() const { return is_streamed_; }

 private:
  struct Sliced {
    std::string body;
    std::size_t at = 0;
    std::unique_ptr<GzipStream> gzip;
  };

  bool head_only_ = false;
  bool accepts_gzip_ = false;
  bool chunks_understood_ = true;
  bool is_streamed_ = false;
  bool chunked_ = false;
  std::optional<Sliced> sliced_;
};

}  // namespace io_real::net::http
