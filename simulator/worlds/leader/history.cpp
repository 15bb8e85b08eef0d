#include "simulator/worlds/leader/history.hpp"

#include <algorithm>

#include "core/base/rng.hpp"
#include "simulator/search/ddmin.hpp"

namespace simulator::quick {
namespace {

constexpr std::size_t numbers_per_step = 240;  // enough for a job with two groups and every block

Numbers draw_numbers(core::Rng& rng, std::size_t count) {
  Numbers out(count);
  for (std::uint32_t& number : out) number = static_cast<std::uint32_t>(rng.next());
  return out;
}

// Sets as many numbers to 0 as possible while the history still fails.
template <class Fails>
void simplify(Numbers& numbers, const Fails& fails) {
  const Numbers before = numbers;
  const auto keep_only = [&](const std::vector<std::size_t>& kept) {
    numbers.assign(kept.empty() ? 0 : kept.back() + 1, 0);
    for (const std::size_t i : kept) numbers[i] = before[i];
  };
  std::vector<std::size_t> used;
  for (std::size_t i = 0; i < before.size(); ++i)
    if (before[i] != 0) used.push_back(i);
  keep_only(search::ddmin(used, [&](const std::vector<std::size_t>& kept) {
    keep_only(kept);
    return fails();
  }));
}

}  // namespace

History draw_history(std::uint64_t seed, std::size_t most_steps) {
  constexpr std::size_t numbers_of_cluster = 8;
  core::Rng rng(seed);
  History out{draw_numbers(rng, numbers_of_cluster), {}};
  out.steps.resize(1 + rng.below(most_steps));
  for (Numbers& step : out.steps) step = draw_numbers(rng, numbers_per_step);
  return out;
}

History cut_down(History history, const generated::Mix& mix) {
  const std::string invariant = play(history, mix).broken->invariant;
  const auto fails = [&](const History& candidate) {
    const Played played = play(candidate, mix);
    return played.broken && played.broken->invariant == invariant;
  };
  constexpr int max_rounds = 3;
  for (int round = 0; round < max_rounds; ++round) {
    const History before = history;
    history.steps =
        search::ddmin(history.steps, [&](const std::vector<Numbers>& kept) { return fails({history.cluster, kept}); });
    simplify(history.cluster, [&] { return fails(history); });
    for (Numbers& step : history.steps) simplify(step, [&] { return fails(history); });
    if (history == before) break;
  }
  return history;
}

}  // namespace simulator::quick
