// What gRPC adds to HTTP/2: a length before each message, and a status in the trailers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace io_real::host {

inline constexpr std::size_t grpc_prefix_bytes = 5;             // compression flag and length
inline constexpr std::size_t max_grpc_message_bytes = 4 << 20;  // gRPC's default
inline constexpr std::size_t max_grpc_error_bytes = 16 << 10;

struct GrpcStatus {
  static constexpr std::uint32_t ok = 0;
  static constexpr std::uint32_t unknown = 2;
  static constexpr std::uint32_t resource_exhausted = 8;
  static constexpr std::uint32_t internal = 13;
  static constexpr std::uint32_t unavailable = 14;

  std::uint32_t code = ok;
  std::string error{};
  std::string details{};
};

/// Returns the message with its prefix.
std::string grpc_framed(std::string_view message);

/// Splits the body of one response into messages.
class GrpcMessageReader {
 public:
  /// Appends the messages that `bytes` complete. Do not call it again after an error.
  std::expected<void, GrpcStatus> read(std::string_view bytes, std::vector<std::string>& messages);
  /// The size of the incomplete message. Memory is allocated as the bytes arrive, not when the length is read.
  std::size_t buffered() const { return prefix_.size() + message_.size(); }

 private:
  std::string prefix_;
  std::string message_;
};

/// Reads the status from one block of headers or trailers.
class GrpcStatusReader {
 public:
  void read(std::string_view name, std::string_view value);
  /// An error if the block has no valid status.
  GrpcStatus status() const;

 private:
  std::optional<std::uint32_t> code_;
  std::string error_;
  std::string details_;
};

}  // namespace io_real::host
