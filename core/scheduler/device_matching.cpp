#include "core/scheduler/device_matching.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

namespace core::scheduler {
namespace {

constexpr std::size_t no_demand = ~std::size_t{0};

// The candidates are sorted by weight, so the first ones are the best that the option can give.
double best_weight(const DeviceOption& option, std::uint64_t count) {
  std::int64_t sum = 0;
  for (std::size_t i = 0; i < count; ++i) sum += option.candidates[i].weight;
  return static_cast<double>(sum) / static_cast<double>(count);
}

void sort_by_preference(DeviceDemand& demand) {
  std::erase_if(demand.options, [&](const DeviceOption& option) { return option.candidates.size() < demand.count; });
  for (DeviceOption& option : demand.options)
    std::ranges::stable_sort(option.candidates, std::greater(), &DeviceCandidate::weight);
  std::ranges::stable_sort(demand.options, {}, [&](const DeviceOption& option) {
    return std::pair(-best_weight(option, demand.count), option.candidates.size());
  });
}

bool has_preferences(const DeviceDemand& demand) {
  return std::ranges::any_of(demand.options, [](const DeviceOption& option) {
    return option.candidates.front().weight != 0 || option.candidates.back().weight != 0;
  });
}

class DeviceSearch {
 public:
  DeviceSearch(const std::vector<DeviceDemand>& demands, std::size_t devices)
      : demands_(demands),
        order_(demands.size()),
        reachable_(demands.size() + 1),
        chosen_(demands.size()),
        visited_at_(demands.size()),
        owners_(devices, no_demand) {
    // Demands with preferences choose first. Large ones come before small ones, which fit in what is left.
    std::iota(order_.begin(), order_.end(), std::size_t{0});
    std::ranges::stable_sort(order_, std::greater(), [&](std::size_t demand) {
      return std::pair(has_preferences(demands[demand]), demands[demand].count);
    });
    for (std::size_t place = order_.size(); place-- > 0;) {
      const DeviceDemand& demand = demands[order_[place]];
      reachable_[place] = reachable_[place + 1] + best_weight(demand.options.front(), demand.count);
    }
  }

  std::optional<DeviceMatch> run() && {
    extend(0, 0);
    return std::move(best_);
  }

 private:
  /// Serves the demands from `place` on. `bound` is the most that the earlier ones can weigh in their groups.
  void extend(std::size_t place, double bound) {
    if (place == order_.size()) return keep_if_better();
    const std::size_t demand = order_[place];
    for (const DeviceOption& option : demands_[demand].options) {
      const double with_option = bound + best_weight(option, demands_[demand].count);
      if (++steps_ > max_device_matching_steps || (best_ && with_option + reachable_[place + 1] <= best_->weight))
        return;
      const std::size_t changes_before = changes_.size();
      chosen_[demand] = &option;
      if (serve(demand)) extend(place + 1, with_option);
      for (; changes_.size() > changes_before; changes_.pop_back())
        owners_[changes_.back().first] = changes_.back().second;
    }
  }

  bool serve(std::size_t demand) {
    for (std::uint64_t missing = take_unused(demand, demands_[demand].count); missing > 0; --missing) {
      ++round_;
      if (!take_from_another(demand)) return false;
    }
    return true;
  }

  /// Returns how many of `wanted` are still missing.
  std::uint64_t take_unused(std::size_t demand, std::uint64_t wanted) {
    for (const DeviceCandidate& candidate : chosen_[demand]->candidates) {
      if (wanted == 0) break;
      if (owners_[candidate.device] != no_demand) continue;
      give(candidate.device, demand);
      --wanted;
    }
    return wanted;
  }

  /// Takes one device from a demand that can get another in its place.
  bool take_from_another(std::size_t demand) {
    visited_at_[demand] = round_;
    for (const DeviceCandidate& candidate : chosen_[demand]->candidates) {
      const std::size_t owner = owners_[candidate.device];
      if (visited_at_[owner] == round_) continue;
      if (++steps_ > max_device_matching_steps) return false;
      if (take_unused(owner, 1) != 0 && !take_from_another(owner)) continue;
      give(candidate.device, demand);
      return true;
    }
    return false;
  }

  void give(std::uint32_t device, std::size_t demand) {
    changes_.emplace_back(device, std::exchange(owners_[device], demand));
  }

  void keep_if_better() {
    DeviceMatch match;
    for (std::size_t demand = 0; demand < demands_.size(); ++demand) {
      DeviceMatch::Share& share = match.shares.emplace_back(DeviceMatch::Share{chosen_[demand]->group, {}});
      std::int64_t sum = 0;
      for (const DeviceCandidate& candidate : chosen_[demand]->candidates) {
        if (owners_[candidate.device] != demand) continue;
        share.devices.push_back(candidate.device);
        sum += candidate.weight;
      }
      std::ranges::sort(share.devices);
      match.weight += static_cast<double>(sum) / static_cast<double>(demands_[demand].count);
    }
    if (!best_ || match.weight > best_->weight) best_ = std::move(match);
  }

  const std::vector<DeviceDemand>& demands_;
  std::vector<std::size_t> order_;
  std::vector<double> reachable_;            // by place in `order_`: the most that it and the later demands can weigh
  std::vector<const DeviceOption*> chosen_;  // by demand
  std::vector<std::size_t> visited_at_;      // by demand: the last round whose augmenting path reached it
  std::vector<std::size_t> owners_;          // by device
  std::vector<std::pair<std::uint32_t, std::size_t>> changes_;  // devices and their former owners, for backtracking
  std::size_t round_ = 0;
  std::size_t steps_ = 0;
  std::optional<DeviceMatch> best_;
};

}  // namespace

std::optional<DeviceMatch> match_devices(std::vector<DeviceDemand> demands, std::size_t devices) {
  std::vector<bool> is_usable(devices);
  std::uint64_t wanted = 0;
  for (DeviceDemand& demand : demands) {
    sort_by_preference(demand);
    if (demand.options.empty()) return std::nullopt;
    wanted += demand.count;
    for (const DeviceOption& option : demand.options)
      for (const DeviceCandidate& candidate : option.candidates) is_usable[candidate.device] = true;
  }
  if (std::cmp_greater(wanted, std::count(is_usable.begin(), is_usable.end(), true))) return std::nullopt;
  return DeviceSearch(demands, devices).run();
}

}  // namespace core::scheduler
