// Parses DNS messages with ldns. No other code reads a message from the network beyond its fixed header.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace io_real::dns {

inline constexpr std::size_t header_bytes = 12;
inline constexpr std::size_t max_query_bytes = 4096;
inline constexpr std::size_t max_message_bytes = 65535;

enum class Rcode : std::uint16_t {
  no_error = 0,
  format_error = 1,
  server_failure = 2,
  no_such_name = 3,
  not_implemented = 4,
  refused = 5,
  bad_version = 16,
};

struct Message {
  std::uint16_t id = 0;
  std::uint16_t flags = 0;
  std::string name{};  // of the question, in wire format; empty unless the message is valid and has one question
  std::uint16_t type = 0;
  std::uint16_t class_ = 0;
  std::optional<std::uint16_t> edns_bytes{};  // the largest datagram that the sender accepts (RFC 6891)
  std::uint8_t edns_version = 0;
  bool dnssec_ok = false;

  bool is_response() const { return (flags & 0x8000U) != 0; }
  bool is_truncated() const { return (flags & 0x0200U) != 0; }
  Rcode rcode() const { return static_cast<Rcode>(flags & 0xfU); }
  std::vector<std::string> labels() const;
  /// Returns the error with which to reject this query, or no_error if core decides.
  Rcode rejection() const;
  /// Whether this is a response to `query` (RFC 5452 §9.1).
  bool responds_to(const Message& query) const;
};

class Parser {
 public:
  /// Loads ldns. The error names the package to install.
  static std::expected<Parser, std::string> load();
  /// Returns nullopt if `bytes` is shorter than a header.
  std::optional<Message> parse(std::string_view bytes) const;

 private:
  struct Ldns;
  explicit Parser(const Ldns& ldns) : ldns_(&ldns) {}
  const Ldns* ldns_;
};

/// Reads and appends 16-bit numbers in network byte order.
std::uint16_t number_at(std::string_view bytes, std::size_t offset);
void append_number(std::string& out, std::size_t number);

}  // namespace io_real::dns
