// Serializes Boost.Describe structs. The reader always comes from the same build as the writer, so the format has no
// version. Numbers are in native byte order, and strings and lists are length-prefixed.
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>

namespace io_real::host {

class PackedWriter {
 public:
  void item(const std::string& text) {
    number(text.size());
    bytes_ += text;
  }
  template <class T>
  void item(const std::vector<T>& list) {
    number(list.size());
    for (const auto& each : list) item(each);
  }
  template <class T>
  void item(const std::optional<T>& value) {
    number(value ? 1 : 0);
    if (value) item(*value);
  }
  template <class T>
  void item(const T& value) {
    if constexpr (std::is_integral_v<T>)
      number(static_cast<std::uint64_t>(value));
    else
      boost::mp11::mp_for_each<boost::describe::describe_members<T, boost::describe::mod_public>>(
          [&](auto member) { item(value.*member.pointer); });
  }
  std::string take() { return std::move(bytes_); }

 private:
  void number(std::uint64_t value) { bytes_.append(reinterpret_cast<const char*>(&value), sizeof value); }
  std::string bytes_;
};

class PackedReader {
 public:
  explicit PackedReader(std::string_view bytes) : rest_(bytes) {}
  void item(std::string& text) {
    const auto length = number();
    if (length > rest_.size()) return fail();
    text = rest_.substr(0, length);
    rest_.remove_prefix(length);
  }
  template <class T>
  void item(std::vector<T>& list) {
    const auto count = number();
    if (count > rest_.size() / sizeof(std::uint64_t)) return fail();  // each element takes at least 8 bytes
    list.resize(count);
    for (auto& each : list) item(each);
  }
  template <class T>
  void item(std::optional<T>& value) {
    if (number() != 0) item(value.emplace());
  }
  template <class T>
  void item(T& value) {
    if constexpr (std::is_integral_v<T>)
      value = static_cast<T>(number());
    else
      boost::mp11::mp_for_each<boost::describe::describe_members<T, boost::describe::mod_public>>(
          [&](auto member) { item(value.*member.pointer); });
  }
  bool done() const { return good_ && rest_.empty(); }

 private:
  std::uint64_t number() {
    std::uint64_t value = 0;
    if (rest_.size() < sizeof value) return fail(), 0;
    std::memcpy(&value, rest_.data(), sizeof value);
    rest_.remove_prefix(sizeof value);
    return value;
  }
  void fail() {
    good_ = false;
    rest_ = {};
  }
  std::string_view rest_;
  bool good_ = true;
};

template <class T>
std::string pack(const T& value) {
  PackedWriter writer;
  writer.item(value);
  return writer.take();
}

/// Returns nullopt unless the bytes contain exactly one T.
template <class T>
std::optional<T> unpack(std::string_view bytes) {
  PackedReader reader(bytes);
  T value;
  reader.item(value);
  if (!reader.done()) return std::nullopt;
  return value;
}

}  // namespace io_real::host
