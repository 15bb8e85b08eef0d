#include "io-sim/distribution.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/text.hpp"
#include "core/describe/text.hpp"
#include "io-sim/arithmetic.hpp"

namespace io_sim {
namespace {

core::Duration whole(double ns) {
  if (!(ns > 0)) return {};
  if (ns >= static_cast<double>(Distribution::longest.count())) return Distribution::longest;
  return core::Duration{static_cast<std::int64_t>(ns)};
}

// "3.5e-05s", as programs print their measurements.
std::optional<core::Duration> parse_with_exponent(std::string_view text) {
  const std::size_t unit_at = text.find_last_of("0123456789") + 1;
  const auto number = core::base::parse_number<double>(text.substr(0, unit_at));
  const auto unit = core::describe::parse_duration("1" + std::string(text.substr(unit_at)));
  if (!number || !unit) return std::nullopt;
  const double ns = *number * static_cast<double>(unit->count());
  if (!(std::fabs(ns) <= static_cast<double>(core::describe::longest_duration.count()))) return std::nullopt;
  return core::Duration{std::llround(ns)};
}

}  // namespace

Distribution Distribution::constant(core::Duration always) { return uniform(always, always); }
Distribution Distribution::uniform(core::Duration low, core::Duration high) { return Latency::uniform(low, high); }

Distribution Distribution::normal(core::Duration mean, core::Duration deviation, core::Duration least) {
  Distribution out;
  out.kind_ = Kind::normal;
  out.low_ = least;
  out.high_ = mean;
  out.shape_ = static_cast<double>(deviation.count());
  return out;
}

Distribution Distribution::log_normal(core::Duration median, double sigma) {
  Distribution out;
  out.kind_ = Kind::log_normal;
  out.low_ = median;
  out.shape_ = sigma;
  return out;
}

Distribution Distribution::pareto(core::Duration least, double alpha) {
  core::check(alpha > 0, "the exponent of a Pareto distribution is positive");
  Distribution out;
  out.kind_ = Kind::pareto;
  out.low_ = least;
  out.shape_ = alpha;
  return out;
}

Distribution Distribution::samples(std::vector<core::Duration> measured) {
  core::check(!measured.empty() && measured.size() <= most_samples, "the number of samples is between 1 and the limit");
  std::sort(measured.begin(), measured.end());
  Distribution out;
  out.kind_ = Kind::samples;
  out.samples_ = std::make_shared<const std::vector<core::Duration>>(std::move(measured));
  return out;
}

std::expected<Distribution, std::string> Distribution::parse_samples(std::string_view text) {
  std::vector<core::Duration> measured;
  for (std::size_t line = 1; !text.empty(); ++line) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view one = core::base::trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (one.empty() || one.front() == '#') continue;
    const auto duration = parse_duration(one);
    if (!duration) return std::unexpected("line " + std::to_string(line) + ": " + duration.error());
    if (measured.size() == most_samples)
      return std::unexpected("line " + std::to_string(line) + ": found more than " + std::to_string(most_samples) +
                             " durations, which is the limit");
    measured.push_back(std::min(*duration, longest));
  }
  if (measured.empty()) return std::unexpected("found no durations, expected one per line, such as 350us");
  return samples(std::move(measured));
}

Distribution Distribution::with_tail(double share, core::Duration high) const {
  Distribution out = *this;
  out.tail_ = share;
  out.tail_high_ = high;
  return out;
}

core::Duration Distribution::quantile(double p) const {
  switch (kind_) {
    case Kind::uniform:
      return low_ + whole(static_cast<double>((high_ - low_).count()) * p);
    case Kind::normal:
      return p <= 0 ? low_ : std::max(low_, whole(static_cast<double>(high_.count()) + shape_ * normal_quantile(p)));
    case Kind::log_normal:
      return p <= 0 ? core::Duration{}
                    : whole(static_cast<double>(low_.count()) * exponential(shape_ * normal_quantile(p)));
    case Kind::pareto:
      return whole(static_cast<double>(low_.count()) * exponential(-natural_log(1 - p) / shape_));
    case Kind::samples: {
      const double place = p * static_cast<double>(samples_->size() - 1);
      const auto below = static_cast<std::size_t>(place);
      const core::Duration from = (*samples_)[below];
      const core::Duration to = (*samples_)[std::min(below + 1, samples_->size() - 1)];
      return from + whole(static_cast<double>((to - from).count()) * (place - static_cast<double>(below)));
    }
  }
  return {};
}

core::Duration Distribution::draw(Stream& chance) const {
  const bool spread = kind_ != Kind::uniform || low_ < high_;
  core::Duration usual = low_;
  if (spread) {
    const std::uint64_t place = chance.quantile();
    double p = static_cast<double>(place) / Stream::steps;
    if (place + 1 == Stream::steps) p += static_cast<double>(chance.below(last_steps)) / last_steps / Stream::steps;
    usual = quantile(p);
  }
  return chance.chance(tail_) ? chance.between(usual, std::max(usual, tail_high_)) : usual;
}

std::expected<core::Duration, std::string> parse_duration(std::string_view text) {
  auto duration = core::describe::parse_duration(text);
  if (!duration) duration = parse_with_exponent(text);
  if (duration && *duration >= core::Duration{}) return *duration;
  return std::unexpected("found \"" + std::string(text.substr(0, 40)) +
                         "\", expected a duration such as 350us or 1.5ms");
}

}  // namespace io_sim
