#include "io-real/host/plugins/grpc_format.hpp"

#include <algorithm>
#include <charconv>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "core/base/base64.hpp"

namespace io_real::host {
namespace {

void fill_up(std::string& buffer, std::size_t size, std::string_view& bytes) {
  const std::string_view part = bytes.substr(0, size - buffer.size());
  buffer += part;
  bytes.remove_prefix(part.size());
}

// Invalid escapes are left unchanged, as gRPC requires.
std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape =
        text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    out += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return out;
}

}  // namespace

std::string grpc_framed(std::string_view message) {
  std::string out(1, '\0');
  for (int shift = 24; shift >= 0; shift -= 8) out += static_cast<char>(message.size() >> shift);
  return out += message;
}

std::expected<void, GrpcStatus> GrpcMessageReader::read(std::string_view bytes, std::vector<std::string>& messages) {
  while (!bytes.empty()) {
    fill_up(prefix_, grpc_prefix_bytes, bytes);
    if (prefix_.size() < grpc_prefix_bytes) break;
    if (prefix_[0] != 0)
      return std::unexpected(GrpcStatus{GrpcStatus::internal, "the response is not an uncompressed gRPC message"});
    std::size_t size = 0;
    for (std::size_t i = 1; i < grpc_prefix_bytes; ++i) size = size << 8 | static_cast<unsigned char>(prefix_[i]);
    if (size > max_grpc_message_bytes)
      return std::unexpected(GrpcStatus{
          GrpcStatus::resource_exhausted,
          fmt::format("the plugin sent a message of {} bytes; the limit is {}", size, max_grpc_message_bytes)});
    fill_up(message_, size, bytes);
    if (message_.size() < size) break;
    messages.push_back(std::exchange(message_, {}));
    prefix_.clear();
  }
  return {};
}

void GrpcStatusReader::read(std::string_view name, std::string_view value) {
  if (name == "grpc-status") {
    std::uint32_t code = 0;
    const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), code);
    code_ = error == std::errc{} && end == value.data() + value.size() ? std::optional(code) : std::nullopt;
  } else if (name == "grpc-message") {
    error_ = percent_decoded(value);
    error_.resize(std::min(error_.size(), max_grpc_error_bytes));
  } else if (name == "grpc-status-details-bin") {
    std::string padded(value);  // senders may omit the padding
    padded.append((4 - padded.size() % 4) % 4, '=');
    details_ = core::base::from_base64(padded).value_or("");
  }
}

GrpcStatus GrpcStatusReader::status() const {
  if (!code_) return {GrpcStatus::unknown, "the response has no gRPC status"};
  return {*code_, error_, details_};
}

}  // namespace io_real::host
