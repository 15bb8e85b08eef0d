#include "agent/config/text_files.hpp"

#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include <fmt/format.h>

#include "core/hcl/limits.hpp"
#include "core/hcl/utf8.hpp"
#include "core/template/unicode.hpp"

namespace agent::config {

// Uses system calls, because iostreams do not report disk errors.
std::expected<std::string, std::string> read_small_file(const std::string& path) {
  const auto failed = [&](int error) { return fmt::format("{}: {}", path, std::generic_category().message(error)); };
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return std::unexpected(failed(errno));
  std::string text;
  ssize_t count = 0;
  int error = 0;
  do {
    char buffer[64 * 1024];
    count = ::read(file, buffer, sizeof buffer);
    if (count < 0) error = errno;
    if (count > 0) text.append(buffer, static_cast<std::size_t>(count));
  } while ((count > 0 && text.size() <= core::hcl::max_source_bytes) || (count < 0 && error == EINTR));
  ::close(file);
  if (count < 0) return std::unexpected(failed(error));
  if (text.size() > core::hcl::max_source_bytes)
    return std::unexpected(fmt::format("{}: file is larger than {} bytes", path, core::hcl::max_source_bytes));
  return text;
}

std::expected<std::string, std::string> read_token_file(const std::string& path) {
  auto bytes = read_small_file(path);
  if (!bytes) return bytes;
  const auto text = core::hcl::decode_file(std::move(*bytes));
  if (!text) return std::unexpected(fmt::format("{}: {}", path, text.error().text()));
  return std::string(core::templates::trim_space(*text));
}

}  // namespace agent::config
