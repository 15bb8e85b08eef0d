#include "io-real/volumes/grpc.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <array>
#include <cerrno>
#include <string_view>
#include <utility>
#include <vector>
#include "io-real/host/plugins/grpc_connection.hpp"
#include "io-real/host/plugins/plugin_socket.hpp"

namespace io_real::volumes {
namespace {

using host::GrpcStatus;

std::unexpected<std::string> rpc_error(std::size_t code, std::string_view description) {
  static constexpr std::array names{
      "OK",       "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
      "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
      "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
      "DataLoss", "Unauthenticated"};
  return std::unexpected(
      fmt::format("rpc error: code = {} desc = {}", code < names.size() ? names[code] : "Unknown", description));
}

// Waits for the socket, and then writes and reads once. Returns false at the end of the connection.
bool exchange(const host::Fd& socket, host::GrpcConnection& connection) {
  const std::string_view output = connection.output();
  if (!connection.error().empty()) return true;
  pollfd ready{socket.get(), static_cast<short>(output.empty() ? POLLIN : POLLIN | POLLOUT), 0};
  ::poll(&ready, 1, -1);
  const auto written = output.empty() ? 0 : ::send(socket.get(), output.data(), output.size(), MSG_NOSIGNAL);
  if (written > 0) connection.wrote(static_cast<std::size_t>(written));
  char bytes[64 * 1024];
  const auto count = ::recv(socket.get(), bytes, sizeof bytes, 0);
  if (count > 0) connection.receive({bytes, static_cast<std::size_t>(count)}, {});
  return count > 0 || (count < 0 && (errno == EAGAIN || errno == EINTR));
}

}  // namespace

std::expected<std::string, std::string> call_grpc(const std::string& socket, const std::string& method,
                                                  const std::string& request, const std::string& timeout) {
  const auto connected = host::connect_to_socket(socket);
  if (!connected) return rpc_error(GrpcStatus::unavailable, connected.error());
  const auto opened = host::GrpcConnection::open();
  if (!opened) return std::unexpected(opened.error());
  host::GrpcConnection& connection = **opened;
  connection.call({}, {.method = '/' + method, .message = request, .timeout = timeout});

  std::vector<std::string> messages;
  for (bool is_open = true; is_open && connection.error().empty();) {
    is_open = exchange(*connected, connection);
    for (auto& answer : connection.take_answers()) {
      for (std::string& message : answer.messages) messages.push_back(std::move(message));
      if (!answer.done) continue;
      if (answer.status != GrpcStatus::ok) return rpc_error(answer.status, answer.error);
      if (messages.size() != 1) return rpc_error(GrpcStatus::internal, "the response must contain exactly one message");
      return std::move(messages.front());
    }
  }
  return rpc_error(GrpcStatus::unavailable,
                   connection.error().empty() ? "the plugin closed its connection" : connection.error());
}

}  // namespace io_real::volumes
