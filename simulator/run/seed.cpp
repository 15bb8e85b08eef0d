#include "simulator/run/seed.hpp"

#include <charconv>

#include <fmt/format.h>

namespace simulator {

std::optional<Seed> Seed::parse(std::string_view text) {
  // Consumes the prefix and the number after it, if both are there.
  const auto take = [&text](std::string_view prefix, auto& number) {
    if (!text.starts_with(prefix)) return false;
    const auto [end, error] = std::from_chars(text.data() + prefix.size(), text.data() + text.size(), number);
    if (error == std::errc{}) text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return error == std::errc{};
  };
  Seed seed;
  for (std::uint64_t number = 0; take(seed.lineage.empty() ? "" : "+", number);) seed.lineage.push_back(number);
  if (Future future; take("@", future.event)) {
    if (!take(".", future.number)) return std::nullopt;
    if (std::uint32_t until = 0; text.ends_with('s') && take("-", until)) {
      future.until = std::chrono::seconds(until);
      text.remove_suffix(1);
    }
    seed.future = future;
  }
  if (seed.lineage.empty() || !text.empty()) return std::nullopt;
  return seed;
}

std::string Seed::text() const {
  std::string out = text_of(lineage);
  if (future) out += fmt::format("@{}.{}", future->event, future->number);
  if (future && future->until) out += fmt::format("-{}s", future->until->count());
  return out;
}

RunOptions Seed::applied_to(RunOptions options) const {
  options.seed = lineage.at(0);
  options.descent.assign(lineage.begin() + 1, lineage.end());
  if (future)
    options.branch = [own = *future](const io_sim::World& world, const coverage::Coverage&) {
      return world.events() >= own.event ? std::optional(own) : std::nullopt;
    };
  return options;
}

}  // namespace simulator
