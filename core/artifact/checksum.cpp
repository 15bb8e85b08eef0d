#include "core/artifact/checksum.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <vector>

#include "core/artifact/url.hpp"

namespace core::artifact {
namespace {

struct Type {
  std::string_view name;
  std::size_t digits;
};
constexpr std::array types{Type{"md5", 32}, Type{"sha1", 40}, Type{"sha256", 64}, Type{"sha512", 128}};

bool is_hex(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); });
}

std::vector<std::string_view> words_of(std::string_view line) {
  constexpr std::string_view white = " \t\r\n\v\f";
  std::vector<std::string_view> words;
  while (true) {
    const auto start = line.find_first_not_of(white);
    if (start == std::string_view::npos) return words;
    line.remove_prefix(start);
    const auto end = std::min(line.find_first_of(white), line.size());
    words.push_back(line.substr(0, end));
    line.remove_prefix(end);
  }
}

struct Line {
  Checksum checksum;
  std::string_view file;  // empty if the line has no file name
};

std::expected<Line, std::string> read_line(std::string_view text) {
  const auto words = words_of(text);
  if (words.empty()) return std::unexpected("empty");
  Line line;
  std::string written(words[0]);
  if (words.size() == 4 && words[1].size() > 2 && words[1].front() == '(' && words[1].back() == ')') {
    line.file = words[1].substr(1, words[1].size() - 2);
    written = std::string(words[0]) + ':' + std::string(words[3]);
  } else if (words.size() == 2) {
    line.file = words[1];
  }
  auto checksum = parse_checksum(written);
  if (!checksum) return std::unexpected(checksum.error());
  line.checksum = *checksum;
  return line;
}

// In checksum files, a file name may have the prefix "*" (binary mode) or "?" (shasum's portable mode).
bool names(std::string_view written, std::string_view list_path, std::string_view path) {
  if (written == path) return true;
  if (written.starts_with('*') || written.starts_with('?')) written.remove_prefix(1);
  if (written == base_name(path)) return true;
  const auto folder = list_path.substr(0, list_path.rfind('/') + 1);
  if (!path.starts_with(folder)) return false;
  if (written.starts_with("./")) written.remove_prefix(2);
  return written == path.substr(folder.size());
}

}  // namespace

std::expected<Checksum, std::string> parse_checksum(std::string_view text) {
  const auto colon = text.find(':');
  std::string hex = lowered(colon == std::string_view::npos ? text : text.substr(colon + 1));
  const std::string name = colon == std::string_view::npos ? "" : lowered(text.substr(0, colon));
  const auto type = std::ranges::find_if(
      types, [&](const Type& one) { return name.empty() ? one.digits == hex.size() : one.name == name; });
  if (type == types.end())
    return std::unexpected(name.empty() ? "invalid checksum: unknown type for checksum " + hex
                                        : "invalid checksum: unsupported checksum type: " + name);
  if (!is_hex(hex)) return std::unexpected("invalid checksum: " + hex + " is not hexadecimal");
  if (hex.size() != type->digits)
    return std::unexpected("invalid checksum: " + std::string(type->name) + " requires " +
                           std::to_string(type->digits) + " hex digits, but got " + std::to_string(hex.size()));
  return Checksum{std::string(type->name), std::move(hex)};
}

std::expected<Checksum, std::string> find_checksum(std::string_view list, std::string_view list_path,
                                                   std::string_view path) {
  while (!list.empty()) {
    const auto text = list.substr(0, list.find('\n'));
    list.remove_prefix(std::min(list.size(), text.size() + 1));
    const auto line = read_line(text);
    if (line && (line->file.empty() || names(line->file, list_path, path))) return line->checksum;
  }
  return std::unexpected("no checksum found for " + std::string(base_name(path)));
}

}  // namespace core::artifact
