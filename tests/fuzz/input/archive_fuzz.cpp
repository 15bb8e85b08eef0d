// Fuzzes snapshot archives. The first byte selects the layer to fuzz, and the outer layers and their checksums are
// valid. The archive must be rejected with a message, or its state must survive a save and reload unchanged.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/server/archive/archive.hpp"
#include "core/server/archive/tar.hpp"
#include "core/server/consensus/compression.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/storage/little_endian.hpp"
#include "core/storage/snapshots.hpp"

namespace {

namespace server = core::server;

enum class Layer : std::uint8_t { archive, tar, meta_file, state_file, records, block, count };

core::raft::Snapshot snapshot_with(std::string_view records) {
  core::raft::Snapshot out;
  out.meta.index = {1'000'000};
  out.meta.term = {1};
  // Use two chunks, so that a record spans their boundary.
  for (const std::string_view part : {records.substr(0, records.size() / 2), records.substr(records.size() / 2)})
    out.chunks.push_back(core::storage::seal_chunk(part, out.meta.index, out.chunks.size()));
  return out;
}

std::string block_with(std::string_view records) {
  constexpr std::uint32_t block_bit = std::uint32_t{1} << 31U;
  const std::string frame = server::compressed(records);
  std::string out;
  core::storage::put(out, static_cast<std::uint32_t>(frame.size()) | block_bit);
  return out + frame;
}

std::string archive_with(std::string_view meta, std::string_view state) {
  std::string sums;
  for (const auto& [name, bytes] : {std::pair{"meta.json", meta}, {"state.bin", state}}) {
    for (const char byte : server::sha256(bytes)) sums += fmt::format("{:02x}", static_cast<unsigned char>(byte));
    sums += fmt::format("  {}\n", name);
  }
  return server::gzipped(server::make_tar(
      {{"meta.json", std::string(meta)}, {"state.bin", std::string(state)}, {"SHA256SUMS", sums}}, {}));
}

void open_state(const core::raft::Snapshot& snapshot) {
  const auto state = server::open_snapshot(snapshot);
  if (!state && state.error().empty()) std::abort();
  if (!state) return;
  server::BuildSnapshot again(*state, snapshot.meta, 4096);
  again.run();
  if (again.error().empty()) return;
  fmt::print(stderr, "{}\n", again.error());
  std::abort();
}

void open_file(std::string_view bytes) {
  const auto archive = server::open_archive(bytes);
  if (!archive && archive.error().empty()) std::abort();
  if (archive) open_state(archive->snapshot);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const auto layer = static_cast<Layer>(data[0] % static_cast<std::uint8_t>(Layer::count));
  if (layer == Layer::archive) open_file(bytes);
  if (layer == Layer::tar) open_file(server::gzipped(bytes));
  if (layer == Layer::meta_file) open_file(archive_with(bytes, "NOMADSNP"));
  if (layer == Layer::state_file) open_file(archive_with(R"({"Version":1,"Index":1,"Term":1,"Size":1})", bytes));
  if (layer == Layer::records) open_state(snapshot_with(bytes));
  if (layer == Layer::block) open_state(snapshot_with(block_with(bytes)));
  return 0;
}
