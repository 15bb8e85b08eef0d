#include "core/adoption/executor_reply.hpp"

#include <cstdint>
#include <map>
#include <optional>

namespace core::adoption {
namespace {

struct ProtobufField {
  std::uint64_t number = 0;
  std::string_view bytes;
};

std::optional<std::uint64_t> take_varint(std::string_view& rest) {
  std::uint64_t out = 0;
  for (int shift = 0; shift < 64 && !rest.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(rest.front());
    rest.remove_prefix(1);
    out |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return out;
  }
  return std::nullopt;
}

// The reply has only integers (wire type 0) and messages (wire type 2).
std::optional<std::map<std::uint64_t, ProtobufField>> fields_of(std::string_view rest) {
  std::map<std::uint64_t, ProtobufField> out;
  while (!rest.empty()) {
    const auto tag = take_varint(rest);
    const auto number = tag ? take_varint(rest) : std::nullopt;
    if (!number) return std::nullopt;
    const bool is_message = (*tag & 7) == 2;
    if (is_message ? *number > rest.size() : (*tag & 7) != 0) return std::nullopt;
    const std::size_t length = is_message ? *number : 0;
    out[*tag >> 3] = {*number, rest.substr(0, length)};
    rest.remove_prefix(length);
  }
  return out;
}

}  // namespace

std::expected<Exit, std::string> read_executor_reply(std::string_view message) {
  constexpr std::uint64_t process_field = 1;
  constexpr std::uint64_t exit_code_field = 2;
  constexpr std::uint64_t signal_field = 3;
  constexpr std::uint64_t oom_field = 5;
  const auto reply = fields_of(message);
  auto process = reply && reply->contains(process_field) ? fields_of(reply->at(process_field).bytes) : std::nullopt;
  if (!process) return std::unexpected("its reply has no process state");
  return Exit{static_cast<std::int32_t>((*process)[exit_code_field].number),
              static_cast<std::int32_t>((*process)[signal_field].number), (*process)[oom_field].number != 0};
}

}  // namespace core::adoption
