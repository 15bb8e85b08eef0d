// Encodes the results of runs and campaigns for another process of the same build. The format may change freely.
#pragma once

#include <bit>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "simulator/search/hunt.hpp"

namespace simulator::search {

// Either encodes or decodes values, so each type needs only one list of its fields for both operations.
class Codec {
 public:
  Codec() = default;
  explicit Codec(std::string_view input) : reads_(true), left_(input) {}

  template <class... Fields>
  void operator()(Fields&... fields) {
    (field(fields), ...);
  }
  const std::string& written() const { return written_; }
  bool has_read_all() const { return !damaged_ && left_.empty(); }

 private:
  template <class T>
    requires requires(T v, Codec& codec) { v.fields(codec); }
  void field(T& v) {
    v.fields(*this);
  }
  void field(Hunted& v) { (*this)(v.tallies, v.groups, v.error); }
  void field(Tally& v) {
    (*this)(v.scenario, v.held, v.unproven, v.fell, v.not_deterministic, v.run_seconds, v.virtual_seconds,
            v.node_seconds, v.events, v.reached, v.totals, v.totals_until, v.placements.placed, v.placements.missing,
            v.judgements, v.features, v.visits);
  }
  void field(Group& v) { (*this)(v.count, v.first.round, v.first.difference, v.first.result); }
  void field(RunResult& v) {
    (*this)(v.verdict, v.violations, v.seed, v.lineage, v.trace_hash, v.events, v.servers, v.clients, v.virtual_time,
            v.wall_seconds, v.placements.unplaced, v.placements.placed, v.error, v.coverage, v.coverage_until, v.future,
            v.visits);
  }
  void field(Visits& v) { (*this)(v.visited, v.failed, v.first_failure, v.last_failure, v.excuses); }
  void field(Future& v) { (*this)(v.event, v.number, v.until); }
  void field(coverage::Coverage& v) {
    for (std::size_t place = 0; place < coverage::point_count; ++place) v.set_count_at(place, word(v.count_at(place)));
  }
  void field(checkers::Violation& v) { (*this)(v.invariant, v.at.ns, v.what); }
  void field(checkers::Unplaced& v) { (*this)(v.key, v.text, v.excuse); }
  void field(checkers::PlacementTally::Missing& v) { (*this)(v.text, v.round, v.seed); }

  template <class T>
    requires std::is_integral_v<T> || std::is_enum_v<T>
  void field(T& v) {
    v = static_cast<T>(word(static_cast<std::uint64_t>(v)));
  }
  void field(double& v) { v = std::bit_cast<double>(word(std::bit_cast<std::uint64_t>(v))); }
  template <class Rep, class Period>
  void field(std::chrono::duration<Rep, Period>& v) {
    auto count = v.count();
    field(count);
    v = std::chrono::duration<Rep, Period>{count};
  }
  template <class T>
  void field(std::optional<T>& v) {
    if (word(v ? 1 : 0) != 0) field(v ? *v : v.emplace());
  }
  void field(std::string& v) {
    const std::size_t size = length(v.size());
    if (!reads_) {
      written_ += v;
      return;
    }
    v = left_.substr(0, size);
    left_.remove_prefix(size);
  }
  template <class T>
  void field(std::vector<T>& v) {
    const std::size_t size = length(v.size());
    for (std::size_t i = 0; i < size && !damaged_; ++i) field(reads_ ? v.emplace_back() : v[i]);
  }
  void field(std::set<std::string>& v) {
    std::vector<std::string> list(v.begin(), v.end());
    field(list);
    v.insert(list.begin(), list.end());
  }
  template <class T>
  void field(std::map<std::string, T>& v) {
    std::vector<std::string> keys;
    for (const auto& entry : v) keys.push_back(entry.first);
    field(keys);
    for (const std::string& key : keys) field(v[key]);
  }

  // Encodes or decodes a container's length. A decoded length above the number of remaining bytes means that the input
  // is corrupt.
  std::size_t length(std::size_t size) {
    size = word(size);
    if (!reads_ || size <= left_.size()) return size;
    damaged_ = true;
    return 0;
  }

  std::uint64_t word(std::uint64_t value) {
    constexpr std::size_t width = 8;
    if (!reads_) {
      for (std::size_t i = 0; i < width; ++i) written_ += static_cast<char>(value >> (8 * i));
      return value;
    }
    damaged_ = damaged_ || left_.size() < width;
    if (damaged_) return 0;
    value = 0;
    for (std::size_t i = 0; i < width; ++i) value |= std::uint64_t{static_cast<unsigned char>(left_[i])} << (8 * i);
    left_.remove_prefix(width);
    return value;
  }

  bool reads_ = false;
  bool damaged_ = false;
  std::string_view left_;
  std::string written_;
};

template <class T>
std::string encoded(T value) {
  Codec writer;
  writer(value);
  return writer.written();
}

/// Returns nullopt if the bytes are truncated or corrupt.
template <class T>
std::optional<T> decoded(std::string_view bytes) {
  T value;
  Codec reader(bytes);
  reader(value);
  if (!reader.has_read_all()) return std::nullopt;
  return value;
}

}  // namespace simulator::search
