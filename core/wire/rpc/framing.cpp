#include "core/wire/rpc/framing.hpp"

#include <fmt/format.h>

#include "core/wire/protobuf/protobuf.hpp"

namespace core::wire::rpc {
namespace {

constexpr std::size_t length_bytes = 4;
constexpr std::uint32_t http_length = 0x48545450;  // "HTTP", with which such a server's answer begins

std::uint32_t read_length(std::string_view bytes) {
  std::uint32_t length = 0;
  for (std::size_t i = 0; i < length_bytes; ++i) length = length << 8 | static_cast<unsigned char>(bytes[i]);
  return length;
}

// Roughly, of what is often large; zero: it will not be.
std::size_t expected_bytes(const Envelope& envelope) {
  const auto* carried = base::get_if<RaftCarried>(&envelope.body);
  const auto* append = carried == nullptr ? nullptr : base::get_if<raft::AppendEntries>(&carried->message);
  std::size_t out = 0;
  if (append != nullptr)
    for (const raft::Entry& entry : append->entries) out += entry.weight();
  return out;
}

}  // namespace

std::string encode_frame(const Envelope& envelope) {
  std::string out(length_bytes, '\0');
  protobuf::append(out, envelope, expected_bytes(envelope));
  const auto length = static_cast<std::uint32_t>(out.size() - length_bytes);
  for (std::size_t i = 0; i < length_bytes; ++i) out[i] = static_cast<char>(length >> (24 - 8 * i));
  return out;
}

std::expected<void, std::string> FrameReader::read(std::string_view bytes, std::vector<Envelope>& out) {
  if (expect_protocol_byte_ && !bytes.empty()) {
    if (bytes.front() == tls_byte)
      return std::unexpected("TLS connection attempted, but TLS is not enabled on this agent (tls.rpc)");
    if (bytes.front() != protocol_byte)
      return std::unexpected(fmt::format("unrecognized RPC byte: found {:#04x}, expected {:#04x}",
                                         static_cast<unsigned char>(bytes.front()),
                                         static_cast<unsigned char>(protocol_byte)));
    bytes.remove_prefix(1);
    expect_protocol_byte_ = false;
  }
  // Most reads hold whole frames: those are decoded where they lie, without a copy.
  std::string joined;
  if (!buffer_.empty()) {
    joined = std::move(buffer_);
    joined += bytes;
    bytes = joined;
    buffer_.clear();
  }
  while (bytes.size() >= length_bytes) {
    const std::uint32_t length = read_length(bytes);
    if (length > max_bytes_)
      return std::unexpected(length == http_length
                                 ? "the peer is an HTTP server: use the server's RPC port (4647 by default)"
                                 : fmt::format("frame of {} bytes exceeds the limit of {} bytes. Check that the "
                                               "address uses the RPC port (4647 by default)",
                                               length, max_bytes_));
    if (bytes.size() - length_bytes < length) break;
    const auto decoded = protobuf::codec_of<Envelope>().decode(bytes.substr(length_bytes, length), &out.emplace_back());
    if (!decoded) {
      out.pop_back();
      return std::unexpected("malformed frame: " + decoded.error().text());
    }
    max_bytes_ = max_frame_bytes;
    bytes.remove_prefix(length_bytes + length);
  }
  // A large frame arrives in many reads, and must not be copied for each.
  if (!bytes.empty()) buffer_ = bytes.size() == joined.size() ? std::move(joined) : std::string(bytes);
  return {};
}

}  // namespace core::wire::rpc
