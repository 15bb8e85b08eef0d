#include "agent/cli/allocs/log_reader.hpp"

#include <algorithm>

#include <boost/json/stream_parser.hpp>

#include "agent/cli/allocs/tail.hpp"
#include "core/base/base64.hpp"
#include "core/base/text.hpp"

namespace agent::cli {
namespace {

constexpr std::size_t max_log_line_bytes = std::size_t{1} << 20;  // a longer line is split
constexpr std::int64_t max_log_tail_bytes = std::int64_t{256} << 20;
constexpr std::int64_t log_overlap_bytes = std::int64_t{64} << 10;

/// Returns 3 for "alloc/logs/web.stdout.3".
std::int64_t log_file_number(std::string_view name) {
  return core::base::parse_number<std::int64_t>(name.substr(name.rfind('.') + 1)).value_or(0);
}

}  // namespace

std::expected<void, ApiError> read_log_frames(Api& api, const std::string& alloc_id, Query query,
                                              const std::function<bool(const LogFrame&)>& take) {
  query["until_end"] = "true";
  boost::json::stream_parser parser;
  boost::system::error_code error;
  auto result = api.stream("/v1/client/fs/logs/" + url_escaped(alloc_id), query, [&](std::string_view bytes) {
    while (!bytes.empty()) {
      bytes.remove_prefix(parser.write_some(bytes.data(), bytes.size(), error));
      if (error || !parser.done()) break;
      const Json frame = parser.release();
      parser.reset();
      std::string data = core::base::from_base64(text(frame, "Data")).value_or("");
      const LogFrame::Position end{log_file_number(text(frame, "File")),
                                   std::max(number(frame, "Offset"), std::ssize(data))};
      const LogFrame::Position start{end.first, end.second - std::ssize(data)};
      if (!take({start, end, std::move(data)})) return false;
    }
    return !error;
  });
  if (error) return std::unexpected(ApiError{200, "failed to decode the response: " + error.message()});
  return result;
}

LogReader::Result LogReader::read_frames(std::optional<std::int64_t> from_end, bool follow,
                                         const std::function<bool(const Frame&)>& take) {
  const Query query{{"task", source_.task},
                    {"type", source_.type},
                    {"follow", follow ? "true" : "false"},
                    {"origin", from_end ? "end" : "start"},
                    {"offset", std::to_string(from_end.value_or(0))}};
  return read_log_frames(api_, source_.alloc_id, query, take);
}

LogReader::Result LogReader::read_tail(std::int64_t lines) {
  for (std::int64_t size = (lines + 1) * bytes_a_line;; size = std::min(8 * size, max_log_tail_bytes)) {
    std::string bytes;
    auto result = read_frames(size, false, [&](const Frame& frame) {
      bytes += frame.data;
      if (!frame.data.empty()) position_ = frame.end;
      return true;
    });
    if (!result) return result;
    if (std::ssize(bytes) >= size && std::ranges::count(bytes, '\n') <= lines && size < max_log_tail_bytes) continue;
    if (lines > 0) print_lines(last_lines(bytes, lines));
    return {};
  }
}

// The API addresses a log by the distance from its start or end, and both move. So this starts near the end and skips
// what it has seen. If the log has grown too much for that, it skips from the start.
LogReader::Result LogReader::read_on(bool follow, const std::stop_token& stop) {
  const auto take = [&](const Frame& frame) {
    const Position seen = std::max(position_.value_or(frame.start), frame.start);
    if (seen < frame.end) {
      print_lines(std::string_view(frame.data).substr(static_cast<std::size_t>(seen.second - frame.start.second)));
      position_ = frame.end;
    }
    return !stop.stop_requested();
  };
  if (position_) {
    std::optional<bool> has_gap;
    auto result = read_frames(log_overlap_bytes, follow, [&](const Frame& frame) {
      if (!has_gap.has_value() && !frame.data.empty()) has_gap = frame.start > position_;
      return !has_gap.value_or(false) && take(frame);
    });
    if (!has_gap.value_or(false)) return result;
  }
  return read_frames(std::nullopt, follow, take);
}

void LogReader::print_lines(std::string_view bytes) {
  std::string lines;
  for (auto end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
    lines.append(source_.prefix).append(unfinished_).append(bytes.substr(0, end + 1));
    unfinished_.clear();
    bytes.remove_prefix(end + 1);
  }
  if (!lines.empty()) print_(lines);
  unfinished_ += bytes;
  if (unfinished_.size() >= max_log_line_bytes) flush();
}

void LogReader::flush() {
  if (!unfinished_.empty()) print_(source_.prefix + std::exchange(unfinished_, {}) + "\n");
}

}  // namespace agent::cli
