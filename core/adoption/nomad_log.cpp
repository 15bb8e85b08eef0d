#include "core/adoption/nomad_log.hpp"

#include <algorithm>
#include <array>

#include "core/adoption/bolt.hpp"
#include "core/describe/loose_json.hpp"
#include "core/migration/msgpack_tree.hpp"
#include "core/wire/protobuf/varint.hpp"

namespace core::adoption {

// A command's first byte is its type. Pausing and resuming both set the scheduler's configuration.
void NomadLog::add_entry(std::uint64_t index, std::uint64_t type, std::string_view data) {
  constexpr std::uint64_t command = 0;
  constexpr char sets_scheduler_config = 30;
  constexpr std::array<char, 7> edits{4, 5, 19, 20, 21, 22, 50};
  first_ = std::min(first_, index);
  if (type == command && !data.empty() && std::ranges::count(edits, data.front()) > 0 && !data.contains("/periodic-"))
    last_edit_ = std::max(last_edit_, index);
  if (type == command && data.starts_with(sets_scheduler_config))
    last_scheduler_change_ = std::max(last_scheduler_change_, index);
}

std::expected<void, std::string> NomadLog::add_database(std::string_view file) {
  const auto root = read_bolt(file);
  if (!root) return std::unexpected(root.error());
  for (const auto& [key, bytes] : root->bucket("logs").values) {
    wire::serf::Reader in(bytes);
    const boost::json::value tree = migration::read_tree(in);
    if (!in.ok()) return std::unexpected("a log entry is damaged");
    const describe::LooseJson entry(tree);
    add_entry(entry["Index"].number(), entry["Type"].number(), migration::string_of(tree, "Data"));
  }
  return {};
}

// After the file's header come frames, each padded to 8 bytes: a type, 3 unused bytes, a length, and the payload. A
// commit has a checksum in place of its length. An entry begins with its index, term, type and length as varints.
void NomadLog::add_segment(std::string_view file) {
  constexpr std::size_t file_header = 32;
  constexpr std::size_t frame_header = 8;
  constexpr char entry_frame = 1;
  constexpr char commit_frame = 3;
  for (std::size_t at = file_header; at + frame_header <= file.size() && file[at] != 0;) {
    std::size_t length = 0;
    for (std::size_t byte = frame_header; file[at] != commit_frame && byte-- > 4;)
      length = length << 8U | static_cast<unsigned char>(file[at + byte]);
    const std::string_view payload = file.substr(at + frame_header, length);
    const char* next = payload.begin();
    std::array<std::uint64_t, 4> head{};
    const auto read = [&](std::uint64_t& value) { return wire::protobuf::read_varint(next, payload.end(), value); };
    if (file[at] == entry_frame && std::ranges::all_of(head, read))
      add_entry(head[0], head[2], std::string_view(next, payload.end()).substr(0, head[3]));
    at += frame_header + (length + frame_header - 1) / frame_header * frame_header;
  }
}

bool NomadLog::was_resumed_after(std::uint64_t index) const {
  return last_scheduler_change_ > index || (first_ != none && first_ > index + 1);
}

}  // namespace core::adoption
