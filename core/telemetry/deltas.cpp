#include "core/telemetry/deltas.hpp"

#include <algorithm>

namespace core::telemetry {
namespace {

base::Metric added_since(const base::Tally& before, base::Metric metric) {
  base::Tally& value = metric.value;
  value.count = std::max<std::uint64_t>(1, value.count - before.count);
  value.sum -= before.sum;
  value.squares -= before.squares;
  value.least = value.most = value.sum / static_cast<double>(value.count);
  if (metric.latest.size() > value.count)
    metric.latest.erase(metric.latest.begin(), metric.latest.end() - static_cast<std::ptrdiff_t>(value.count));
  for (const double one : metric.latest) {
    value.least = std::min(value.least, one);
    value.most = std::max(value.most, one);
  }
  return metric;
}

}  // namespace

std::vector<base::Metric> Deltas::since_last(const std::vector<base::Metric>& metrics) {
  const auto last = std::exchange(last_, {});
  std::vector<base::Metric> out;
  for (const base::Metric& metric : metrics) {
    if (metric.kind == base::Metric::Kind::gauge) {
      out.push_back(metric);
      continue;
    }
    const base::Tally& now = metric.value;
    const auto found = last.find(last_.emplace(std::pair{metric.name, metric.labels}, now).first->first);
    if (found == last.end() || now.count < found->second.count || now.sum < found->second.sum) {
      if (now.count > 0) out.push_back(metric);
    } else if (now.count > found->second.count || now.sum > found->second.sum) {
      out.push_back(added_since(found->second, metric));
    }
  }
  return out;
}

}  // namespace core::telemetry
