#include "core/cron/tzif.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/cron/zone.hpp"

namespace core::cron {
namespace {

constexpr std::int64_t year_seconds = 366 * 86'400;
constexpr std::int64_t max_offset = 26 * 3600;
constexpr std::int64_t end_of_2100 = 4'133'980'800;
constexpr std::size_t tzif_header_bytes = 44;
constexpr std::size_t time_type_bytes = 6;

std::uint64_t big_endian(std::string_view bytes) {
  std::uint64_t out = 0;
  for (const char byte : bytes) out = out << 8 | static_cast<unsigned char>(byte);
  return out;
}

struct TzifBlock {
  std::string_view times;
  std::string_view type_indexes;
  std::string_view types;
};

// Takes a header and its data from the front of `bytes` (RFC 8536 §3.1, §3.2).
std::optional<TzifBlock> take_block(std::string_view& bytes, std::uint64_t time_bytes) {
  if (bytes.size() < tzif_header_bytes || !bytes.starts_with("TZif") || bytes[4] < '2') return std::nullopt;
  const auto count = [&](std::size_t which) { return big_endian(bytes.substr(20 + 4 * which, 4)); };
  const std::uint64_t times = count(3);
  const std::uint64_t types = count(4);
  const std::uint64_t size =
      times * (time_bytes + 1) + types * time_type_bytes + count(5) + count(2) * (time_bytes + 4) + count(1) + count(0);
  if (types == 0 || bytes.size() - tzif_header_bytes < size) return std::nullopt;
  const std::string_view data = bytes.substr(tzif_header_bytes, size);
  bytes.remove_prefix(tzif_header_bytes + size);
  return TzifBlock{data.substr(0, times * time_bytes), data.substr(times * time_bytes, times),
                   data.substr(times * (time_bytes + 1), types * time_type_bytes)};
}

// Returns the block's UTC offset periods, or nullopt if the block is invalid. The last period has no end.
std::optional<std::vector<ZonePeriod>> periods_of(const TzifBlock& block) {
  std::vector<ZonePeriod> out;
  for (std::size_t i = 0; i <= block.type_indexes.size(); ++i) {
    const std::size_t type = i == 0 ? 0 : static_cast<unsigned char>(block.type_indexes[i - 1]);
    if (type * time_type_bytes >= block.types.size()) return std::nullopt;
    const std::int64_t offset = static_cast<std::int32_t>(big_endian(block.types.substr(type * time_type_bytes, 4)));
    const std::int64_t until = i < block.type_indexes.size()
                                   ? static_cast<std::int64_t>(big_endian(block.times.substr(i * 8, 8)))
                                   : std::numeric_limits<std::int64_t>::max();
    if (std::abs(offset) > max_offset || (!out.empty() && until <= out.back().until)) return std::nullopt;
    out.push_back({until, offset});
  }
  return out;
}

std::string fixed_rule(std::int64_t offset) {
  const std::int64_t seconds = std::abs(offset);
  return fmt::format("LMT{}{}:{}:{}", offset > 0 ? "-" : "", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

// Returns true if `rule` alone gives the period's offset from `from` to the period's end. That is the case if the rule
// has the same constant offset, or if the period is exactly one of the rule's daylight saving or standard time seasons.
bool follows_from(const Zone& rule, std::int64_t from, const ZonePeriod& period) {
  if (rule.offsets().size() == 1) return rule.offsets().front() == period.offset;
  if (from <= 0 || period.until > end_of_2100 || period.until - from >= year_seconds) return false;
  return rule.offset_at(from - 1) != period.offset && rule.offset_at(from) == period.offset &&
         rule.offset_at(period.until - 1) == period.offset;
}

}  // namespace

std::optional<ZoneData> parse_tzif(std::string_view bytes, std::int64_t now) {
  // Skip the first block, which has 32-bit times for older readers.
  const auto block = take_block(bytes, 4) ? take_block(bytes, 8) : std::nullopt;
  auto periods = block ? periods_of(*block) : std::nullopt;
  if (!periods || bytes.size() < 2 || !bytes.starts_with('\n') || !bytes.ends_with('\n')) return std::nullopt;
  ZoneData out{std::move(*periods), std::string(bytes.substr(1, bytes.size() - 2))};
  // If the rule is missing or in an unsupported form, the last offset applies all year.
  if (!Zone::parse(out.rule)) out.rule = fixed_rule(out.periods.back().offset);
  out.periods.pop_back();
  const Zone rule = *Zone::parse(out.rule);
  const auto is_past = [&](const ZonePeriod& period) { return period.until <= now - year_seconds; };
  while (!out.periods.empty() && !is_past(out.periods.back()) &&
         follows_from(rule, out.periods.size() > 1 ? out.periods[out.periods.size() - 2].until : 0, out.periods.back()))
    out.periods.pop_back();
  std::erase_if(out.periods, is_past);
  return out;
}

void add_zone(TimeZones& zones, std::string_view name, std::string_view tzif, std::int64_t now) {
  auto data = parse_tzif(tzif, now);
  if (data && (!data->periods.empty() || data->rule != rule_of(name))) zones.by_name.emplace(name, std::move(*data));
}

}  // namespace core::cron
