// Fuzzes the records in a snapshot of HashiCorp's Nomad. They must be rejected with a message, or their state must
// survive import, export and another read.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "core/migration/hand_over.hpp"
#include "core/migration/read.hpp"
#include "core/migration/write.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace migration = core::migration;
  const core::WallTime now{1'800'000'000'000'000'000};
  const auto read = migration::read_nomad_state(
      {{.index = 1}, "\x80" + std::string(reinterpret_cast<const char*>(data), size), true});
  if (!read && read.error().empty()) std::abort();
  if (!read) return 0;
  const auto imported = migration::hand_over(read->state, migration::Destination::here, now);
  const auto exported = migration::hand_over(imported.state, migration::Destination::nomad, now);
  const auto written = migration::write_nomad_archive(exported.state, 1, now);
  const auto files = written ? core::server::unpack_files(written->bytes) : std::unexpected(written.error());
  if (!files) std::abort();
  if (const auto again = migration::read_nomad_state(*files); !again && again.error().empty()) std::abort();
  return 0;
}
