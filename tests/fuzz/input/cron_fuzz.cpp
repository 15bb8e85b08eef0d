// Fuzzes cron specs. The input is a four-byte start time, one byte for the zone, and the spec. An invalid spec must be
// rejected with a message. Otherwise the next launch time must be after the start, and a later start before that launch
// must give the same result.
#include <array>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "core/cron/cron.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  // These zones cover daylight saving time in both hemispheres, a half-hour shift, and a change at midnight.
  constexpr std::array zones{"Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Santiago", "UTC"};
  constexpr std::int64_t year_2100 = 4'102'444'800;
  constexpr std::size_t head = 5;
  if (size < head) return 0;
  std::int64_t start = 0;
  for (std::size_t i = 0; i < 4; ++i) start = start << 8 | data[i];
  start %= year_2100;
  const auto zone = core::cron::Zone::find(zones[data[4] % zones.size()]);
  if (!zone) std::abort();
  const auto cron = core::cron::Cron::parse({reinterpret_cast<const char*>(data) + head, size - head});
  if (!cron && cron.error().empty()) std::abort();
  if (!cron) return 0;
  const auto next = cron->next(start, *zone);
  if (!next) return 0;
  if (*next <= start) std::abort();
  for (const std::int64_t between : {start + (*next - start) / 2, *next - 1})
    if (cron->next(between, *zone) != next) std::abort();
  return 0;
}
