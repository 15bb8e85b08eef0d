// Fuzzes a plugin's handshake and log. The results must not depend on how the bytes are split into reads, whose size
// the first byte sets.
#include <cstdint>
#include <cstdlib>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "io-real/host/plugins/plugin_output.hpp"

namespace {

using io_real::host::PluginLogReader;

std::optional<std::expected<std::string, std::string>> handshake_of(std::string_view bytes, std::size_t step) {
  io_real::host::HandshakeReader reader;
  for (std::size_t at = 0; at < bytes.size(); at += step)
    if (auto result = reader.read(bytes.substr(at, step))) return result;
  return std::nullopt;
}

core::world::PluginLogged log_of(std::string_view bytes, std::size_t step) {
  PluginLogReader reader;
  for (std::size_t at = 0; at < bytes.size(); at += step) reader.read(bytes.substr(at, step), {});
  reader.end({});
  return reader.take({}).value_or(core::world::PluginLogged{});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::size_t step = data[0] + std::size_t{1};
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);

  const auto handshake = handshake_of(bytes, size);
  if (handshake != handshake_of(bytes, step)) std::abort();
  if (handshake && *handshake && ((*handshake)->empty() || (*handshake)->contains('\0'))) std::abort();

  const auto whole = log_of(bytes, size);
  const auto split = log_of(bytes, step);
  if (whole.lines != split.lines || whole.dropped != split.dropped) std::abort();
  if (whole.lines.size() > std::size_t{PluginLogReader::line_burst}) std::abort();
  for (const std::string& line : whole.lines)
    if (line.empty() || line.size() > PluginLogReader::max_line_bytes || line.contains('\n')) std::abort();
  return 0;
}
