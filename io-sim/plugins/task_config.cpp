#include "io-sim/plugins/task_config.hpp"

#include <cstdint>
#include <initializer_list>
#include <string>

#include "core/base/check.hpp"

namespace io_sim::plugins {
namespace {

// Reads the maps, arrays, strings and nils of MessagePack.
class PackedConfig {
 public:
  explicit PackedConfig(std::string_view bytes) : rest_(bytes) {}

  std::size_t map_size() { return size_of(0x80, 16, {0, 0xde, 0xdf}); }
  std::size_t array_size() { return size_of(0x90, 16, {0, 0xdc, 0xdd}); }
  std::string text() { return std::string(take(size_of(0xa0, 32, {0xd9, 0xda, 0xdb}))); }

 private:
  static constexpr const char* rule = "an agent sends a task's configuration in the form of the driver's schema";
  static constexpr std::uint8_t nil = 0xc0;

  std::string_view take(std::size_t count) {
    core::check(count <= rest_.size(), rule);
    const std::string_view out = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return out;
  }

  // `wide` has the markers for a size of 1, 2 and 4 bytes.
  std::size_t size_of(std::size_t short_marker, std::size_t short_sizes, std::initializer_list<std::uint8_t> wide) {
    const auto marker = static_cast<std::uint8_t>(take(1).front());
    if (marker == nil) return 0;
    if (marker >= short_marker && marker < short_marker + short_sizes) return marker - short_marker;
    std::size_t width = 1;
    for (const auto* one = wide.begin(); one != wide.end() && *one != marker; ++one) width *= 2;
    core::check(marker != 0 && width <= 4, rule);
    std::size_t size = 0;
    for (const char byte : take(width)) size = size << 8U | static_cast<std::uint8_t>(byte);
    return size;
  }

  std::string_view rest_;
};

}  // namespace

Message task_config_schema() {
  Message attributes;
  const auto add = [&](const char* name, const char* type) {
    attributes.entry(1, name, Message().part(3, Message().text(1, name).text(2, type)).bytes());
  };
  add("args", "list(string)");
  add("command", "string");
  return Message().part(1, attributes);
}

void read_task_config(std::string_view msgpack, Launch& launch) {
  PackedConfig config(msgpack);
  for (std::size_t keys = config.map_size(); keys > 0; --keys) {
    if (config.text() == "command")
      launch.command = config.text();
    else
      for (std::size_t args = config.array_size(); args > 0; --args) launch.args.push_back(config.text());
  }
}

}  // namespace io_sim::plugins
