#include "io-real/fetch/order.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <sstream>

#include "core/describe/json.hpp"

namespace io_real::fetch {
namespace {

// Returns the length of the UTF-8 character at the start of `text`, or 0 if it is invalid or a control character.
std::size_t character_size(std::string_view text) {
  const auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
  const unsigned first = byte(0);
  if (first < 0x80) return first >= 0x20 && first != 0x7F ? 1 : 0;
  const std::size_t size = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4) return 0;
  for (std::size_t i = 1; i < size; ++i)
    if ((byte(i) & 0xC0) != 0x80) return 0;
  const bool overlong = (first == 0xE0 && byte(1) < 0xA0) || (first == 0xF0 && byte(1) < 0x90);
  const bool no_character = (first == 0xED && byte(1) > 0x9F) || (first == 0xF4 && byte(1) > 0x8F);
  return overlong || no_character ? 0 : size;
}

// Sanitizes error text for JSON, because archive entry names and server responses may contain arbitrary bytes.
std::string readable(std::string_view text, std::size_t limit) {
  std::string out;
  while (!text.empty()) {
    const std::size_t size = character_size(text);
    if (out.size() + std::max<std::size_t>(size, 1) > limit) break;
    if (size == 0)
      out += '?';
    else
      out += text.substr(0, size);
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return out;
}

}  // namespace

std::string encode_order(const Order& order) { return boost::json::serialize(core::describe::to_json(order)); }

std::optional<Order> decode_order(std::string_view bytes) {
  boost::system::error_code error;
  const auto value = boost::json::parse(bytes, error);
  if (error) return std::nullopt;
  auto order = core::describe::from_json<Order>(value);
  if (!order) return std::nullopt;
  return std::move(*order);
}

// The first line holds the status, `interrupted` and `requests_done`, and the error follows: "503 0 7\nbad response
// code: 503".
std::string encode_report(const Report& report) {
  const std::string head = std::to_string(report.status) + (report.interrupted ? " 1 " : " 0 ") +
                           std::to_string(report.requests_done) + '\n';
  return head + readable(report.error, max_report_bytes - head.size());
}

std::optional<Report> decode_report(std::string_view bytes) {
  Report report;
  const std::size_t end = bytes.find('\n');
  std::istringstream head{std::string(bytes.substr(0, end))};
  if (end == std::string_view::npos || !(head >> report.status >> report.interrupted >> report.requests_done))
    return std::nullopt;
  report.error = bytes.substr(end + 1);
  return report;
}

bool send_command(int socket, const Command& command) {
  return ::send(socket, &command, sizeof command, MSG_NOSIGNAL) == sizeof command;
}

std::optional<Command> receive_command(int socket) {
  Command command;
  ssize_t count = 0;
  do count = ::read(socket, &command, sizeof command);
  while (count < 0 && errno == EINTR);
  return count == sizeof command ? std::optional(command) : std::nullopt;
}

}  // namespace io_real::fetch
