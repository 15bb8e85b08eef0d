#include "io-real/host/plugins/plugin_output.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include <fmt/format.h>

namespace io_real::host {
namespace {

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

// The start of the text as printable ASCII.
std::string excerpt(std::string_view text) {
  constexpr std::size_t max_bytes = 200;
  std::string out(text.substr(0, max_bytes));
  std::ranges::replace_if(out, [](char c) { return c < ' ' || c > '~'; }, '?');
  return '"' + out + (text.size() > max_bytes ? "...\"" : "\"");
}

std::expected<std::string, std::string> parse_handshake(std::string_view line) {
  const auto refuse = [line](std::string_view why) {
    return std::unexpected(fmt::format("invalid plugin handshake {}: {}", excerpt(line), why));
  };
  std::array<std::string_view, 6> fields;
  std::string_view rest = line;
  for (std::string_view& field : fields) {
    field = rest.substr(0, rest.find('|'));
    rest.remove_prefix(std::min(field.size() + 1, rest.size()));
  }
  const auto& [core_version, version, network, path, protocol, certificate] = fields;
  if (path.empty()) return refuse("the program is not a Nomad plugin, or it printed something else first");
  if (core_version != "1") return refuse("only go-plugin's protocol version 1 is supported");
  if (version != "2") return refuse("only Nomad's plugin protocol version 2 is supported");
  if (network != "unix" || path.contains('\0')) return refuse("the plugin must listen on a Unix socket");
  if (protocol != "grpc") return refuse("the plugin must use gRPC");
  if (!certificate.empty()) return refuse("TLS is not supported");
  return std::string(path);
}

}  // namespace

std::optional<std::expected<std::string, std::string>> HandshakeReader::read(std::string_view bytes) {
  const std::size_t end = bytes.find('\n');
  line_ += bytes.substr(0, std::min(end, max_line_bytes + 1 - line_.size()));
  if (line_.size() > max_line_bytes)
    return std::unexpected(
        fmt::format("invalid plugin handshake {}: the line is longer than {} bytes", excerpt(line_), max_line_bytes));
  if (end == std::string_view::npos) return std::nullopt;
  return parse_handshake(without_blanks(line_));
}

void PluginLogReader::read(std::string_view bytes, core::Instant now) {
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    if (!is_skipping_) line_ += bytes.substr(0, std::min(end, max_line_bytes - line_.size()));
    is_skipping_ = end == std::string_view::npos && (is_skipping_ || line_.size() == max_line_bytes);
    if (end != std::string_view::npos || is_skipping_) end_line(now);
    bytes.remove_prefix(end == std::string_view::npos ? bytes.size() : end + 1);
  }
}

void PluginLogReader::end_line(core::Instant now) {
  if (line_.empty()) return;
  if (allowance_.take(now, 1 + line_.size() / 512))
    lines_.push_back(line_);
  else
    ++dropped_;
  line_.clear();
}

void PluginLogReader::end(core::Instant now) {
  end_line(now);
  next_report_ = {};
}

std::optional<core::world::PluginLogged> PluginLogReader::take(core::Instant now) {
  const bool reports_drops = dropped_ > 0 && now >= next_report_;
  if (lines_.empty() && !reports_drops) return std::nullopt;
  if (reports_drops) next_report_ = now + std::chrono::seconds(1);
  return core::world::PluginLogged{{}, std::exchange(lines_, {}), reports_drops ? std::exchange(dropped_, 0) : 0};
}

}  // namespace io_real::host
