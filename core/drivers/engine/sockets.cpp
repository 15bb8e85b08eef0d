#include "core/drivers/engine/sockets.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>

#include "core/base/text.hpp"

namespace core::drivers::engine {
namespace {

std::string_view take_until(std::string_view& text, char separator) {
  text.remove_prefix(std::min(text.find_first_not_of(separator), text.size()));
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

// "0100007F:1F40" is 127.0.0.1:8000. The kernel prints each four bytes of the address as a number of this machine.
std::optional<Address> address_of(std::string_view text) {
  constexpr std::size_t word_digits = 8;
  std::string_view words = take_until(text, ':');
  const auto port = base::parse_number<std::uint16_t>(text, 16);
  if (!port || words.size() % word_digits != 0) return std::nullopt;
  std::string ip;
  for (; !words.empty(); words.remove_prefix(word_digits)) {
    const auto word = base::parse_number<std::uint32_t>(words.substr(0, word_digits), 16);
    if (!word) return std::nullopt;
    const auto bytes = std::bit_cast<std::array<char, sizeof *word>>(*word);
    ip.append(bytes.data(), bytes.size());
  }
  return Address::from_bytes(ip, *port);
}

}  // namespace

std::set<Address> listening_addresses(std::string_view tables) {
  constexpr std::string_view listening_state = "0A";
  std::set<Address> out;
  while (!tables.empty()) {
    std::string_view line = take_until(tables, '\n');
    std::array<std::string_view, 4> fields;  // row number, local address, remote address, state
    for (std::string_view& field : fields) field = take_until(line, ' ');
    if (fields[3] != listening_state) continue;
    if (const auto address = address_of(fields[1])) out.insert(*address);
  }
  return out;
}

}  // namespace core::drivers::engine
