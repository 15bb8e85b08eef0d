#include "simulator/search/shards/messages.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "simulator/search/codec.hpp"
#include "simulator/search/packing.hpp"

namespace simulator::shards {
namespace {

constexpr std::size_t max_message_bytes = std::size_t{64} << 20;
constexpr std::size_t max_build_length = 64;
constexpr std::string_view build_word = "build ";
constexpr std::string_view runs_word = "runs ";
constexpr std::string_view result_word = "result ";

template <class T>
std::string packed(T value) {
  return search::pack(search::encoded(std::move(value)));
}

template <class T>
std::optional<T> unpacked(std::string_view text) {
  const auto bytes = search::unpack(text, max_message_bytes);
  return bytes ? search::decoded<T>(*bytes) : std::nullopt;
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
