#include "io-sim/plugins/message.hpp"

#include <array>
#include <bit>
#include <chrono>

#include "core/base/check.hpp"
#include "core/wire/protobuf/varint.hpp"

namespace io_sim::plugins {

namespace protobuf = core::wire::protobuf;
using protobuf::WireType;

void Message::append_varint(std::uint64_t value) {
  std::array<char, protobuf::max_varint_length> room{};
  bytes_.append(room.data(), protobuf::write_varint(room.data(), value));
}

Message& Message::number(std::uint32_t field, std::int64_t value) {
  append_varint(protobuf::make_tag(field, WireType::varint));
  append_varint(static_cast<std::uint64_t>(value));
  return *this;
}

Message& Message::real(std::uint32_t field, double value) {
  append_varint(protobuf::make_tag(field, WireType::fixed64));
  const auto bits = std::bit_cast<std::array<char, 8>>(protobuf::little_endian(std::bit_cast<std::uint64_t>(value)));
  bytes_.append(bits.data(), bits.size());
  return *this;
}

Message& Message::text(std::uint32_t field, std::string_view value) {
  append_varint(protobuf::make_tag(field, WireType::length));
  append_varint(value.size());
  bytes_ += value;
  return *this;
}

Message& Message::entry(std::uint32_t field, std::string_view key, std::string_view value) {
  return part(field, Message().text(1, key).text(2, value));
}

Fields::Fields(std::string_view bytes) {
  constexpr const char* rule = "an agent sends valid protobuf to its plugins";
  const char* const end = bytes.data() + bytes.size();
  for (const char* at = bytes.data(); at != end;) {
    std::uint64_t tag = 0;
    core::check(protobuf::read_varint(at, end, tag), rule);
    const auto field = static_cast<std::uint32_t>(tag >> protobuf::tag_bits);
    const auto type = static_cast<WireType>(tag % (1U << protobuf::tag_bits));
    std::uint64_t value = sizeof(double);
    core::check(type == WireType::fixed64 || protobuf::read_varint(at, end, value), rule);
    if (type == WireType::varint) {
      numbers_[field] = value;
      continue;
    }
    core::check(type == WireType::length || type == WireType::fixed64, rule);
    core::check(value <= static_cast<std::uint64_t>(end - at), rule);
    texts_[field].emplace_back(at, value);
    at += value;
  }
}

std::int64_t Fields::number(std::uint32_t field) const {
  const auto found = numbers_.find(field);
  return found == numbers_.end() ? 0 : static_cast<std::int64_t>(found->second);
}

std::string Fields::text(std::uint32_t field) const {
  const auto found = texts_.find(field);
  return found == texts_.end() ? "" : found->second.back();
}

std::vector<std::string> Fields::texts(std::uint32_t field) const {
  const auto found = texts_.find(field);
  return found == texts_.end() ? std::vector<std::string>() : found->second;
}

std::map<std::string, std::string> Fields::text_map(std::uint32_t field) const {
  std::map<std::string, std::string> out;
  for (const std::string& bytes : texts(field)) {
    const Fields entry(bytes);
    out[entry.text(1)] = entry.text(2);
  }
  return out;
}

core::Duration Fields::duration(std::uint32_t field) const {
  const Fields value = part(field);
  return std::chrono::seconds(value.number(1)) + core::Duration{value.number(2)};
}

}  // namespace io_sim::plugins
