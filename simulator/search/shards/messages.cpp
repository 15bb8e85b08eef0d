#include "simulator/search/shards/messages.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <type_traits>

#include <fmt/format.h>

#include "simulator/search/packing.hpp"

namespace simulator::shards {
namespace {

constexpr std::size_t max_message_bytes = std::size_t{64} << 20;
constexpr std::size_t max_build_length = 64;
constexpr std::string_view build_word = "build ";
constexpr std::string_view runs_word = "runs ";
constexpr std::string_view result_word = "result ";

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
  void field(ShardRequest& v) {
    (*this)(v.scenario, v.files, v.first_seed, v.seeds, v.threads, v.guided, v.check_determinism, v.keep_going,
            v.mutant);
  }
  void field(search::Hunted& v) { (*this)(v.tallies, v.groups, v.error); }
  void field(search::Tally& v) {
    (*this)(v.scenario, v.held, v.unproven, v.fell, v.not_deterministic, v.run_seconds, v.virtual_seconds,
            v.node_seconds, v.events, v.reached, v.totals, v.totals_until, v.placements.placed, v.placements.missing);
  }
  void field(search::Group& v) { (*this)(v.count, v.first.round, v.first.difference, v.first.result); }
  void field(RunResult& v) {
    (*this)(v.verdict, v.violations, v.seed, v.lineage, v.trace_hash, v.events, v.servers, v.clients, v.virtual_time,
            v.wall_seconds, v.placements.unplaced);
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
  void field(core::Duration& v) {
    auto count = v.count();
    field(count);
    v = core::Duration{count};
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
std::string packed(T value) {
  Codec writer;
  writer(value);
  return search::pack(writer.written());
}

template <class T>
std::optional<T> unpacked(std::string_view text) {
  const auto bytes = search::unpack(text, max_message_bytes);
  if (!bytes) return std::nullopt;
  T value;
  Codec reader(*bytes);
  reader(value);
  if (!reader.has_read_all()) return std::nullopt;
  return value;
}

// Returns nullopt if no complete line is left.
std::optional<std::string_view> take_line(std::string_view& text) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view line = text.substr(0, end);
  text.remove_prefix(end + 1);
  return line;
}

bool can_be_reported(const search::Group& group) {
  const search::Failure& failure = group.first;
  return !failure.result.lineage.empty() && (!failure.difference.empty() || !failure.result.violations.empty());
}

}  // namespace

std::string build_line(std::string_view build) { return fmt::format("{}{}\n", build_word, build); }

std::string build_of(std::string_view text) {
  const auto line = take_line(text);
  if (!line || !line->starts_with(build_word)) return "";
  return std::string(line->substr(build_word.size(), max_build_length));
}

std::string request_text(const ShardRequest& request, std::string_view build) {
  return build_line(build) + packed(request) + "\n";
}

std::optional<ShardRequest> parse_request(std::string_view text) {
  take_line(text);
  return unpacked<ShardRequest>(take_line(text).value_or(""));
}

std::string progress_line(std::uint64_t runs) { return fmt::format("{}{}\n", runs_word, runs); }

std::string result_line(search::Hunted result) { return fmt::format("{}{}\n", result_word, packed(std::move(result))); }

WorkerOutput parse_output(std::string_view text) {
  WorkerOutput out{.build = build_of(text)};
  while (const auto line = take_line(text)) {
    if (line->starts_with(runs_word))
      std::from_chars(line->data() + runs_word.size(), line->data() + line->size(), out.runs);
    if (line->starts_with(result_word)) out.result = unpacked<search::Hunted>(line->substr(result_word.size()));
  }
  if (out.result && !std::ranges::all_of(out.result->groups, can_be_reported)) out.result.reset();
  return out;
}

}  // namespace simulator::shards
