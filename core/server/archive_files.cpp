#include "core/server/archive_files.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <utility>

#include <openssl/evp.h>
#include <zlib.h>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/check.hpp"
#include "core/server/tar.hpp"

namespace core::server {
namespace {

namespace json = boost::json;

constexpr std::int64_t archive_version = 1;
constexpr std::string_view meta_name = "meta.json";
constexpr std::string_view state_name = "state.bin";
constexpr std::string_view sums_name = "SHA256SUMS";
constexpr std::string_view state_magic = "NOMADSNP";
constexpr std::string_view empty_msgpack_map = "\x80";
constexpr int gzip_window = 15 + 16;

std::string hex(std::string_view bytes) {
  std::string out;
  for (const char c : bytes) out += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return out;
}

/// The first bytes of something that is not what was wanted, for an error.
std::string beginning(std::string_view bytes) {
  const std::string_view first = bytes.substr(0, 8);
  const bool text = std::all_of(first.begin(), first.end(), [](char c) { return c >= ' ' && c < 0x7f; });
  return first.empty() ? "nothing" : text ? fmt::format("\"{}\"", first) : "the bytes " + hex(first);
}

std::optional<std::uint64_t> octal(std::string_view field) {
  while (field.starts_with(' ')) field.remove_prefix(1);
  while (!field.empty() && (field.back() == '\0' || field.back() == ' ')) field.remove_suffix(1);
  std::uint64_t out = 0;
  const auto [end, error] = std::from_chars(field.data(), field.data() + field.size(), out, 8);
  if (error != std::errc{} || end != field.data() + field.size()) return std::nullopt;
  return out;
}

/// Follows a tar while it is unpacked: where its next header is to come, by the sizes that those before it say.
class Headers {
 public:
  /// Whether more is still to come than an archive may hold: then nothing of it need be unpacked.
  bool promise_too_much(std::string_view tar) {
    while (next_ <= max_archive_bytes && next_ + tar_block <= tar.size()) {
      // A damaged header promises nothing. It is reported when all is unpacked.
      const std::string_view header = tar.substr(next_, tar_block);
      const bool is_whole = octal(header.substr(148, 8)) == tar_header_sum(header);
      const auto size = is_whole ? octal(header.substr(124, 12)) : std::nullopt;
      next_ += tar_block + std::min<std::uint64_t>(size.value_or(0), max_archive_bytes + 1);
      next_ = (next_ + tar_block - 1) / tar_block * tar_block;
    }
    return next_ > max_archive_bytes;
  }

 private:
  std::size_t next_ = 0;
};

std::expected<std::string, std::string> gunzipped(std::string_view packed) {
  if (packed.size() < 2 || packed[0] != '\x1f' || packed[1] != '\x8b')
    return std::unexpected(
        fmt::format("this is no snapshot archive: it begins with {}, wanted a gzip file (1f8b)", beginning(packed)));
  z_stream stream{};
  check(inflateInit2(&stream, gzip_window) == Z_OK, "zlib begins");
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  std::string out;
  std::string part(1 << 16, '\0');
  int result = Z_OK;
  Headers headers;
  bool too_large = false;
  while (result == Z_OK && !too_large) {
    stream.next_out = reinterpret_cast<Bytef*>(part.data());
    stream.avail_out = static_cast<uInt>(part.size());
    result = inflate(&stream, Z_NO_FLUSH);
    out.append(part, 0, part.size() - stream.avail_out);
    too_large = out.size() > max_archive_bytes || headers.promise_too_much(out);
  }
  const std::size_t read = stream.total_in;
  const std::string why = stream.msg != nullptr ? stream.msg : "it ends too early";
  inflateEnd(&stream);
  if (too_large) return std::unexpected(fmt::format("the archive holds more than {} bytes", max_archive_bytes));
  if (result != Z_STREAM_END) return std::unexpected(fmt::format("the archive is damaged at offset {}: {}", read, why));
  if (read != packed.size())
    return std::unexpected(
        fmt::format("the archive ends at offset {}, and {} bytes follow it", read, packed.size() - read));
  return out;
}

using Files = std::map<std::string, std::string_view, std::less<>>;

std::expected<Files, std::string> files_in(std::string_view tar) {
  Files out;
  for (std::size_t at = 0; at + tar_block <= tar.size();) {
    const std::string_view header = tar.substr(at, tar_block);
    if (header.find_first_not_of('\0') == std::string_view::npos) break;
    const auto sum = octal(header.substr(148, 8));
    const auto size = octal(header.substr(124, 12));
    if (!sum || *sum != tar_header_sum(header) || !size)
      return std::unexpected(fmt::format("the archive holds no tar header at offset {} (unpacked)", at));
    at += tar_block;
    if (*size > tar.size() - at)
      return std::unexpected(fmt::format("the archive ends within the file that begins at offset {} (unpacked)", at));
    const std::string name(header.substr(0, header.substr(0, 100).find('\0')));
    if (header[156] == '0' || header[156] == '\0') out.emplace(name, tar.substr(at, *size));
    at += (*size + tar_block - 1) / tar_block * tar_block;
  }
  return out;
}

std::string listed(const Files& files) {
  std::string out;
  for (const auto& [name, bytes] : files) out += (out.empty() ? "" : ", ") + name;
  return out.empty() ? "nothing" : out;
}

// "hash  name", a line each.
std::expected<void, std::string> check_sums(const Files& files) {
  std::string_view rest = files.find(sums_name)->second;
  std::map<std::string, std::string, std::less<>> sums;
  while (!rest.empty()) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    const auto blank = line.find(' ');
    const auto name = line.find_first_not_of(" *", blank);
    if (blank == std::string_view::npos || name == std::string_view::npos)
      return std::unexpected(fmt::format("SHA256SUMS: found {}, wanted lines of a hash and a name", beginning(line)));
    sums.emplace(line.substr(name), line.substr(0, blank));
  }
  for (const std::string_view name : {meta_name, state_name}) {
    const auto wanted = sums.find(name);
    if (wanted == sums.end()) return std::unexpected(fmt::format("SHA256SUMS has no line for {}", name));
    const std::string found = hex(sha256(files.find(name)->second));
    if (found != wanted->second)
      return std::unexpected(
          fmt::format("{} is damaged: its SHA-256 is {}, and SHA256SUMS wants {}", name, found, wanted->second));
  }
  return {};
}

std::expected<ArchiveMeta, std::string> read_meta(std::string_view text) {
  boost::system::error_code error;
  const json::value parsed = json::parse(text, error);
  if (error || !parsed.is_object())
    return std::unexpected(fmt::format("meta.json: found {}, wanted a JSON object", beginning(text)));
  const auto number = [&](const char* key) -> std::optional<std::uint64_t> {
    const json::value* value = parsed.get_object().if_contains(key);
    if (value == nullptr || !value->is_int64() || value->get_int64() < 0) return std::nullopt;
    return static_cast<std::uint64_t>(value->get_int64());
  };
  ArchiveMeta meta;
  const auto version = number("Version");
  if (!version || *version != archive_version)
    return std::unexpected(fmt::format("meta.json: found Version {}, wanted {}",
                                       version ? std::to_string(*version) : "absent", archive_version));
  for (const auto& [key, into] : {std::pair{"Index", &meta.index}, {"Term", &meta.term}, {"Size", &meta.size}}) {
    const auto value = number(key);
    if (!value) return std::unexpected(fmt::format("meta.json: {} is absent or no whole number", key));
    *into = *value;
  }
  if (const json::value* id = parsed.get_object().if_contains("ID"); id != nullptr && id->is_string())
    meta.id = id->get_string();
  return meta;
}

}  // namespace

std::string sha256(std::string_view bytes) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned int length = 0;
  check(EVP_Digest(bytes.data(), bytes.size(), digest.data(), &length, EVP_sha256(), nullptr) == 1, "SHA-256 is there");
  return {reinterpret_cast<const char*>(digest.data()), length};
}

std::expected<std::string, std::string> pack_files(std::uint64_t index, std::uint64_t term, std::string state,
                                                   const json::object& more, WallTime made, std::size_t most) {
  const std::int64_t milliseconds = made.is_set() ? made.unix_ns / 1'000'000 : 0;
  json::object meta{{"Version", archive_version},
                    {"ID", fmt::format("{}-{}-{}", term, index, milliseconds)},
                    {"Index", index},
                    {"Term", term},
                    {"Size", state.size()}};
  for (const auto& member : more) meta[member.key()] = member.value();
  const std::string meta_text = json::serialize(meta) + "\n";
  const std::string sums =
      fmt::format("{}  {}\n{}  {}\n", hex(sha256(meta_text)), meta_name, hex(sha256(state)), state_name);
  std::vector<TarFile> files;
  files.push_back({std::string(meta_name), meta_text});
  files.push_back({std::string(state_name), std::move(state)});
  files.push_back({std::string(sums_name), sums});
  const std::string tar = make_tar(files, made);
  // Of what nobody could restore, no archive is made.
  if (tar.size() > most) return std::unexpected(too_large_to_save(tar.size(), most));
  return gzipped(tar);
}

std::string too_large_to_save(std::uint64_t bytes, std::size_t most) {
  return fmt::format("the state takes {} bytes, and an archive holds {} at the most", bytes, most);
}

std::expected<ArchiveFiles, std::string> unpack_files(std::string_view bytes) {
  auto tar = gunzipped(bytes);
  if (!tar) return std::unexpected(tar.error());
  const auto files = files_in(*tar);
  if (!files) return std::unexpected(files.error());
  for (const std::string_view name : {meta_name, state_name, sums_name})
    if (!files->contains(name))
      return std::unexpected(
          fmt::format("the archive holds {}, wanted meta.json, state.bin and SHA256SUMS", listed(*files)));
  if (auto whole = check_sums(*files); !whole) return std::unexpected(whole.error());
  const std::string_view state = files->find(state_name)->second;
  const bool is_of_nomad = state.starts_with(empty_msgpack_map);
  if (!is_of_nomad && !state.starts_with(state_magic))
    return std::unexpected(fmt::format("state.bin begins with {}, wanted \"{}\": this is a snapshot of another program",
                                       beginning(state), state_magic));
  auto meta = read_meta(files->find(meta_name)->second);
  if (!meta) return std::unexpected(meta.error());
  // In place, for it may take a gigabyte.
  const auto begins = static_cast<std::size_t>(state.data() - tar->data());
  tar->resize(begins + state.size());
  tar->erase(0, begins);
  return ArchiveFiles{std::move(*meta), std::move(*tar), is_of_nomad};
}

}  // namespace core::server
