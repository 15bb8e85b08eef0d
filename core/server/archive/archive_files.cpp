#include "core/server/archive/archive_files.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/base/check.hpp"
#include "core/base/text.hpp"
#include "core/crypto/seal.hpp"
#include "core/describe/loose_json.hpp"
#include "core/server/archive/archive_writer.hpp"
#include "core/server/archive/tar.hpp"
#include "core/storage/snapshots.hpp"

namespace core::server {
namespace {

namespace json = boost::json;

constexpr std::int64_t archive_version = 1;
constexpr std::string_view meta_name = "meta.json";
constexpr std::string_view state_name = "state.bin";
constexpr std::string_view sums_name = "SHA256SUMS";
constexpr std::string_view state_magic = "NOMADSNP";
constexpr std::string_view empty_msgpack_map = "\x80";
constexpr std::string_view gzip_magic = "\x1f\x8b";
constexpr std::size_t max_small_file_bytes = 1 << 20;  // size limit for meta.json and SHA256SUMS
constexpr std::size_t max_tar_entries = 100;

/// Formats the first bytes of unexpected input for an error message.
std::string beginning(std::string_view bytes) {
  const std::string_view first = bytes.substr(0, 8);
  const bool text = std::all_of(first.begin(), first.end(), [](char c) { return c >= ' ' && c < 0x7f; });
  return first.empty() ? "nothing" : text ? fmt::format("\"{}\"", first) : "the bytes " + base::hex_of_bytes(first);
}

std::optional<std::uint64_t> octal(std::string_view field) {
  while (field.starts_with(' ')) field.remove_prefix(1);
  while (!field.empty() && (field.back() == '\0' || field.back() == ' ')) field.remove_suffix(1);
  std::uint64_t out = 0;
  const auto [end, error] = std::from_chars(field.data(), field.data() + field.size(), out, 8);
  if (error != std::errc{} || end != field.data() + field.size()) return std::nullopt;
  return out;
}

/// The information that the first pass records about a file in the tar archive.
struct SeenFile {
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
  std::string sha256;  // in hex
  std::string bytes;   // all of meta.json and SHA256SUMS; the beginning of any other file
};
using Files = std::map<std::string, SeenFile, std::less<>>;

SeenFile scan_file(GzipReader& in, std::uint64_t size, std::size_t bytes_to_keep) {
  SeenFile out{.offset = in.offset(), .size = 0, .sha256 = {}, .bytes = {}};
  Sha256Stream hash;
  for (auto piece = in.read_some(size); !piece.empty(); piece = in.read_some(size - out.size)) {
    hash.add(piece);
    out.bytes += piece.substr(0, bytes_to_keep - out.bytes.size());
    out.size += piece.size();
  }
  out.sha256 = base::hex_of_bytes(hash.finish());
  return out;
}

// Checks the size in each header before unpacking the file.
std::expected<Files, std::string> scan_tar(GzipReader& in, std::uint64_t limit) {
  Files out;
  for (std::size_t entries = 0;; ++entries) {
    const std::uint64_t at = in.offset();
    std::string header;
    in.append_to(header, tar_block);
    if (header.size() < tar_block || header.find_first_not_of('\0') == std::string::npos) return out;
    const auto size = octal(header.substr(124, 12));
    if (!size || octal(header.substr(148, 8)) != tar_header_sum(header))
      return std::unexpected(fmt::format("invalid tar header at offset {} of the unpacked archive", at));
    if (in.offset() + *size > limit) return std::unexpected(archive_too_large(limit));
    if (entries == max_tar_entries)
      return std::unexpected(fmt::format("the archive contains more than {} files, expected three", max_tar_entries));
    const std::string name = header.substr(0, std::min<std::size_t>(header.find('\0'), 100));
    const bool is_small = name == meta_name || name == sums_name;
    if (is_small && *size > max_small_file_bytes)
      return std::unexpected(
          fmt::format("{} is {} bytes long, but the limit is {} bytes", name, *size, max_small_file_bytes));
    SeenFile file = scan_file(in, *size, is_small ? max_small_file_bytes : state_magic.size());
    if (file.size != *size)
      return std::unexpected(
          fmt::format("the archive is truncated in the file at uncompressed offset {}", file.offset));
    if (header[156] == '0' || header[156] == '\0') out.emplace(name, std::move(file));
    in.skip((tar_block - *size % tar_block) % tar_block);
  }
}

std::expected<Files, std::string> files_in(const PackedBytes& packed) {
  const auto first = packed.read(0, std::min<std::uint64_t>(packed.size, 8));
  if (!first) return std::unexpected("the archive cannot be read: " + first.error());
  if (!first->starts_with(gzip_magic))
    return std::unexpected(
        fmt::format("not a snapshot archive: it begins with {}, expected a gzip file (1f8b)", beginning(*first)));
  if (packed.size > max_archive_bytes) return std::unexpected(archive_too_large(max_archive_bytes));
  GzipReader in(packed, max_unpacked_bytes(packed.size));
  auto files = scan_tar(in, max_unpacked_bytes(packed.size));
  if (files) in.skip(max_archive_bytes + 1);  // read to the end to verify the gzip checksum
  if (!in.error().empty()) return std::unexpected(in.error());
  return files;
}

std::string error_of_second_pass(const GzipReader& in) {
  return in.error().empty() ? "the archive changed while it was being read" : in.error();
}

std::expected<Archive, std::string> archive_of_snapshot(const ArchiveMeta& meta,
                                                        std::expected<raft::Snapshot, std::string> snapshot) {
  if (!snapshot) return std::unexpected("state.bin: " + snapshot.error());
  if (snapshot->meta.index.value != meta.index || snapshot->meta.term.value != meta.term)
    return std::unexpected(fmt::format("state.bin has index {} and term {}, but meta.json has {} and {}",
                                       snapshot->meta.index.value, snapshot->meta.term.value, meta.index, meta.term));
  return Archive{meta, std::move(*snapshot)};
}

constexpr const char* needs_import =
    "this is a snapshot of HashiCorp's Nomad: import it with this program's \"operator snapshot restore\" command";

std::string listed(const Files& files) {
  std::string out;
  for (const auto& [name, file] : files) out += (out.empty() ? "" : ", ") + name;
  return out.empty() ? "nothing" : out;
}

// Each line has the form "hash  name".
std::expected<void, std::string> check_sums(const Files& files) {
  std::string_view rest = files.find(sums_name)->second.bytes;
  std::map<std::string, std::string, std::less<>> sums;
  while (!rest.empty()) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    const auto blank = line.find(' ');
    const auto name = line.find_first_not_of(" *", blank);
    if (blank == std::string_view::npos || name == std::string_view::npos)
      return std::unexpected(
          fmt::format("SHA256SUMS: found {}, expected a hash and a file name on each line", beginning(line)));
    sums.emplace(line.substr(name), line.substr(0, blank));
  }
  for (const std::string_view name : {meta_name, state_name}) {
    const auto wanted = sums.find(name);
    if (wanted == sums.end()) return std::unexpected(fmt::format("SHA256SUMS has no line for {}", name));
    const std::string& found = files.find(name)->second.sha256;
    if (found != wanted->second)
      return std::unexpected(
          fmt::format("{} is damaged: its SHA-256 is {}, but SHA256SUMS lists {}", name, found, wanted->second));
  }
  return {};
}

std::expected<ArchiveMeta, std::string> read_meta(std::string_view text) {
  const json::value parsed = describe::parse_or_null(text);
  if (!parsed.is_object())
    return std::unexpected(fmt::format("meta.json: found {}, expected a JSON object", beginning(text)));
  const auto number = [&](const char* key) -> std::optional<std::uint64_t> {
    const json::value* value = parsed.get_object().if_contains(key);
    if (value == nullptr || !value->is_int64() || value->get_int64() < 0) return std::nullopt;
    return static_cast<std::uint64_t>(value->get_int64());
  };
  ArchiveMeta meta;
  const auto version = number("Version");
  if (!version || *version != archive_version)
    return std::unexpected(fmt::format("meta.json: found Version {}, expected {}",
                                       version ? std::to_string(*version) : "absent", archive_version));
  for (const auto& [key, into] : {std::pair{"Index", &meta.index}, {"Term", &meta.term}, {"Size", &meta.size}}) {
    const auto value = number(key);
    if (!value) return std::unexpected(fmt::format("meta.json: {} is missing or not a whole number", key));
    *into = *value;
  }
  if (const json::value* id = parsed.get_object().if_contains("ID"); id != nullptr && id->is_string())
    meta.id = id->get_string();
  return meta;
}

}  // namespace

std::string sha256(std::string_view bytes) { return crypto::sha256(bytes); }

std::expected<std::string, std::string> pack_files(std::uint64_t index, std::uint64_t term, std::string state,
                                                   const json::object& more, WallTime made, std::size_t most) {
  return in_one_piece(
      write_archive({index, term, {std::make_shared<const std::string>(std::move(state))}, more}, made, most));
}

std::string too_large_to_save(std::uint64_t bytes, std::size_t most) {
  return fmt::format("the state is {} bytes, which exceeds the archive limit of {} bytes", bytes, most);
}

std::expected<VerifiedArchive, std::string> VerifiedArchive::verify(PackedBytes packed) {
  const auto files = files_in(packed);
  if (!files) return std::unexpected(files.error());
  for (const std::string_view name : {meta_name, state_name, sums_name})
    if (!files->contains(name))
      return std::unexpected(
          fmt::format("the archive contains {}, expected meta.json, state.bin and SHA256SUMS", listed(*files)));
  if (auto whole = check_sums(*files); !whole) return std::unexpected(whole.error());
  const SeenFile& state = files->find(state_name)->second;
  VerifiedArchive out(std::move(packed));
  out.is_of_nomad_ = state.bytes.starts_with(empty_msgpack_map);
  if (!out.is_of_nomad_ && !state.bytes.starts_with(state_magic))
    return std::unexpected(
        fmt::format("state.bin begins with {}, expected \"{}\": the snapshot was written by another program",
                    beginning(state.bytes), state_magic));
  auto meta = read_meta(files->find(meta_name)->second.bytes);
  if (!meta) return std::unexpected(meta.error());
  out.meta_ = std::move(*meta);
  out.state_offset_ = state.offset;
  out.state_size_ = state.size;
  return out;
}

std::expected<ArchiveFiles, std::string> VerifiedArchive::files() const {
  GzipReader in(packed_, max_archive_bytes);
  in.skip(state_offset_);
  ArchiveFiles out{meta_, {}, is_of_nomad_};
  out.state.reserve(state_size_);
  in.append_to(out.state, state_size_);
  if (out.state.size() != state_size_) return std::unexpected(error_of_second_pass(in));
  return out;
}

std::expected<Archive, std::string> VerifiedArchive::open() const {
  if (is_of_nomad_) return std::unexpected(needs_import);
  GzipReader in(packed_, max_archive_bytes);
  in.skip(state_offset_);
  bool is_cut_short = in.offset() != state_offset_;
  std::uint64_t last_offset = 0;
  std::string last_beginning;  // start of the last read, which the decoder may request again
  const auto read = [&](std::uint64_t offset, std::size_t length) {
    std::string out = offset == last_offset ? last_beginning.substr(0, length) : "";
    check(is_cut_short || state_offset_ + offset + out.size() == in.offset() || out.size() == length,
          "a snapshot is decoded sequentially");
    out.reserve(length);
    in.append_to(out, length - out.size());
    is_cut_short = is_cut_short || out.size() < length;
    out.resize(length);
    last_offset = offset;
    last_beginning = out.substr(0, storage::reread_bytes);
    return out;
  };
  auto snapshot = storage::decode_snapshot(state_size_, read);
  if (is_cut_short) return std::unexpected(error_of_second_pass(in));
  return archive_of_snapshot(meta_, std::move(snapshot));
}

std::expected<ArchiveFiles, std::string> unpack_files(const PackedBytes& packed) {
  const auto archive = VerifiedArchive::verify(packed);
  return archive ? archive->files() : std::unexpected(archive.error());
}

std::expected<Archive, std::string> open_archive(const ArchiveFiles& files) {
  if (files.is_of_nomad) return std::unexpected(needs_import);
  return archive_of_snapshot(files.meta, storage::decode_snapshot(files.state));
}

}  // namespace core::server
