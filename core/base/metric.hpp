// What an agent counts of its own doings, for operators to read.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.hpp"

namespace core::base {

/// How often something happened, and what it came to.
struct Tally {
  std::uint64_t count = 0;
  double sum = 0;
  double least = 0;
  double most = 0;
  double squares = 0;  // their sum

  void add(double value = 1) {
    least = count == 0 ? value : std::min(least, value);
    most = count == 0 ? value : std::max(most, value);
    sum += value;
    squares += value * value;
    ++count;
  }
  void add(Duration time) { add(std::chrono::duration<double, std::milli>(time).count()); }
};

/// A tally that also keeps its latest values, for quantiles and for collectors that want each value.
class Samples {
 public:
  static constexpr std::size_t kept = 128;

  void add(double value) {
    ring_[tally_.count % kept] = static_cast<float>(value);
    tally_.add(value);
  }
  void add(Duration time) { add(std::chrono::duration<double, std::milli>(time).count()); }

  const Tally& tally() const { return tally_; }
  /// The oldest first.
  std::vector<float> latest() const {
    std::vector<float> out;
    for (std::uint64_t i = tally_.count > kept ? tally_.count - kept : 0; i < tally_.count; ++i)
      out.push_back(ring_[i % kept]);
    return out;
  }

 private:
  Tally tally_;
  std::array<float, kept> ring_{};
};

struct Metric {
  using Labels = std::map<std::string, std::string>;

  enum class Kind { gauge, counter, sample } kind = Kind::gauge;
  std::string name;  // "memberlist.udp.sent"
  Labels labels;
  Tally value;                  // since the agent's start; a gauge's value is the sum
  std::vector<float> latest{};  // of a sample that keeps them

  static Metric gauge_of(std::string name, double value, Labels labels = {}) {
    Metric out{Kind::gauge, std::move(name), std::move(labels), {}};
    out.value.add(value);
    return out;
  }
  static Metric sample_of(std::string name, const Samples& samples, Labels labels = {}) {
    return {Kind::sample, std::move(name), std::move(labels), samples.tally(), samples.latest()};
  }
  /// Of something that happened `times`.
  static Metric counter_of(std::string name, std::uint64_t times, Labels labels = {}) {
    const double sum = static_cast<double>(times);
    const double each = times == 0 ? 0 : 1;
    return {Kind::counter, std::move(name), std::move(labels), {times, sum, each, each, sum}};
  }
};

}  // namespace core::base
