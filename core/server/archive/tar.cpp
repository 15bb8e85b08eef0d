#include "core/server/archive/tar.hpp"

#include <fmt/format.h>

#include "core/base/check.hpp"

namespace core::server {
namespace {

constexpr std::size_t name_bytes = 100;

void put_octal(std::string& header, std::size_t at, std::size_t length, std::uint64_t value) {
  const std::string digits = fmt::format("{:0{}o}", value, length - 1);
  header.replace(at, digits.size(), digits);
}

// A long name is split at a slash, and the directory goes in the prefix field.
void put_name(std::string& header, std::string_view name) {
  constexpr std::size_t folder_at = 345;
  if (name.size() > name_bytes) {
    const auto slash = name.find('/', name.size() - name_bytes - 1);
    check(slash != std::string_view::npos, "a file's name fits into tar's header");
    header.replace(folder_at, slash, name.substr(0, slash));
    name.remove_prefix(slash + 1);
  }
  header.replace(0, name.size(), name);
}

}  // namespace

std::uint64_t tar_header_sum(std::string_view header) {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < tar_block; ++i)
    sum += i >= 148 && i < 156 ? static_cast<unsigned char>(' ') : static_cast<unsigned char>(header[i]);
  return sum;
}

std::string tar_header(std::string_view name, std::uint64_t size, WallTime made) {
  std::string header(tar_block, '\0');
  put_name(header, name);
  put_octal(header, 100, 8, 0600);
  put_octal(header, 108, 8, 0);
  put_octal(header, 116, 8, 0);
  put_octal(header, 124, 12, size);
  put_octal(header, 136, 12, made.is_set() ? static_cast<std::uint64_t>(made.unix_ns / 1'000'000'000) : 0);
  header[156] = '0';
  header.replace(257, 8, std::string_view("ustar\00000", 8));
  put_octal(header, 148, 7, tar_header_sum(header));
  header[155] = ' ';
  return header;
}

std::string tar_padding(std::uint64_t size) {
  std::string out((tar_block - size % tar_block) % tar_block, '\0');
  return out;
}

std::string make_tar(const std::vector<TarFile>& files, WallTime made) {
  std::string out;
  for (const TarFile& file : files)
    out.append(tar_header(file.name, file.bytes.size(), made))
        .append(file.bytes)
        .append(tar_padding(file.bytes.size()));
  out.append(2 * tar_block, '\0');
  return out;
}

}  // namespace core::server
