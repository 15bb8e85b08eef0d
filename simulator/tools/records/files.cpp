#include "simulator/tools/records/files.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>

namespace simulator::records {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t max_header_bytes = 16 << 20;

// Appends from `in` until `bytes` has `size` bytes or the file ends.
void read_up_to(std::istream& in, std::string& bytes, std::size_t size) {
  const std::size_t before = bytes.size();
  bytes.resize(size);
  in.read(bytes.data() + before, static_cast<std::streamsize>(size - before));
  bytes.resize(before + static_cast<std::size_t>(in.gcount()));
}

// The numbers of the segments beside the file, oldest first.
std::vector<std::uint32_t> older_segments(const fs::path& path) {
  std::vector<std::uint32_t> out;
  std::error_code error;
  const std::string start = path.filename().string() + ".";
  const fs::path folder = path.has_parent_path() ? path.parent_path() : fs::path(".");
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(start)) continue;
    std::uint32_t number = 0;
    const char* const end = name.data() + name.size();
    const auto [stopped, wrong] = std::from_chars(name.data() + start.size(), end, number);
    if (wrong == std::errc{} && stopped == end && number > 0) out.push_back(number);
  }
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace

std::expected<Life, std::string> read_life(const std::string& path) {
  Life out;
  out.path = path;
  std::vector<std::string> files;
  for (const std::uint32_t number : older_segments(path)) files.push_back(fmt::format("{}.{}", path, number));
  files.push_back(path);
  std::uint64_t bytes = 0;
  for (const std::string& file : files) {
    std::error_code error;
    const bool is_file = fs::is_regular_file(file, error);
    std::ifstream in;
    if (is_file) in.open(file, std::ios::binary);
    if (!is_file || !in)
      return std::unexpected(
          fmt::format("{}: cannot read the file; expected a recording from nomad agent -record", file));
    const std::uint64_t size = fs::file_size(file, error);
    bytes += size;
    if (size > most_bytes || bytes > most_bytes)
      return std::unexpected(fmt::format("{}: the recording exceeds the limit of {} bytes", path, most_bytes));
    // Check the header before reading the rest, because a wrong file may be large.
    std::string& segment = out.segments.emplace_back();
    read_up_to(in, segment, std::min(size, max_header_bytes));
    if (out.segments.size() == 1) {
      const auto first = core::agent::SegmentReader::open(segment);
      if (!first) return std::unexpected(fmt::format("{}: {}", file, first.error()));
      out.header = first->header();
      out.agent = first->config().node_name;
    }
    read_up_to(in, segment, size);
  }
  return out;
}

}  // namespace simulator::records
