// Protobuf messages by field number. The simulated plugins use these instead of the agent's message types, so that a
// wrong number in those types fails in the simulator as it would with a real plugin.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace io_sim::plugins {

/// Writes each field as it is added, also if its value is zero.
class Message {
 public:
  Message& number(std::uint32_t field, std::int64_t value);
  Message& real(std::uint32_t field, double value);
  Message& text(std::uint32_t field, std::string_view value);
  Message& part(std::uint32_t field, const Message& value) { return text(field, value.bytes_); }
  /// Adds one entry of a map with string keys. `value` is a string or an encoded message.
  Message& entry(std::uint32_t field, std::string_view key, std::string_view value);

  const std::string& bytes() const { return bytes_; }

 private:
  void append_varint(std::uint64_t value);

  std::string bytes_;
};

/// A message that the agent sent. An absent field reads as zero. Invalid bytes fail a check.
class Fields {
 public:
  explicit Fields(std::string_view bytes);

  bool has(std::uint32_t field) const { return numbers_.contains(field) || texts_.contains(field); }
  std::int64_t number(std::uint32_t field) const;
  std::string text(std::uint32_t field) const;
  std::vector<std::string> texts(std::uint32_t field) const;
  Fields part(std::uint32_t field) const { return Fields(text(field)); }
  std::map<std::string, std::string> text_map(std::uint32_t field) const;
  /// Reads a google.protobuf.Duration.
  core::Duration duration(std::uint32_t field) const;

 private:
  std::map<std::uint32_t, std::uint64_t> numbers_;
  std::map<std::uint32_t, std::vector<std::string>> texts_;
};

}  // namespace io_sim::plugins
