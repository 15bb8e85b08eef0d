#include "core/agent/streams/log_follows.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/agent/world_calls.hpp"
#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"

namespace core::agent {
namespace {

constexpr Duration log_poll_interval = 1s;
constexpr Duration heartbeat_frame_interval = 10s;
constexpr std::uint64_t log_chunk_bytes = 64 * 1024;
constexpr const char* logs_folder = "alloc/logs";

std::string file_name(const api::FollowLog& what, std::uint32_t number) {
  if (!what.path.empty()) return what.path;
  return fmt::format("{}/{}.{}.{}", logs_folder, what.task, what.type, number);
}

std::string frame(const std::string& file, std::uint64_t offset, const std::string& bytes) {
  return base::valid_utf8(boost::json::serialize(
      boost::json::object{{"Offset", offset}, {"Data", describe::to_base64(bytes)}, {"File", file}}));
}

struct LogFile {
  std::uint32_t number = 0;
  std::uint64_t size = 0;
};

// Returns the task's log files from the directory listing, oldest first.
std::vector<LogFile> log_files(const api::FollowLog& what, const world::AllocDirListed& listed) {
  const std::string prefix = fmt::format("{}.{}.", what.task, what.type);
  std::vector<LogFile> out;
  for (const world::AllocFile& file : listed.files) {
    if (!file.name.starts_with(prefix)) continue;
    LogFile log{0, file.size};
    const char* const end = file.name.data() + file.name.size();
    const auto [stopped, error] = std::from_chars(file.name.data() + prefix.size(), end, log.number);
    if (error == std::errc{} && stopped == end) out.push_back(log);
  }
  std::sort(out.begin(), out.end(), [](const LogFile& a, const LogFile& b) { return a.number < b.number; });
  return out;
}

// Returns the log file number and the offset in that file at which the stream starts.
std::pair<std::uint32_t, std::uint64_t> start_in(const std::vector<LogFile>& files, const api::FollowLog& what) {
  std::int64_t skip = what.offset;
  if (what.from_end) {
    std::int64_t total = 0;
    for (const LogFile& file : files) total += static_cast<std::int64_t>(file.size);
    skip = std::max<std::int64_t>(0, total - skip);
  }
  std::uint32_t number = 0;
  for (const LogFile& file : files) {
    number = file.number;
    if (skip < static_cast<std::int64_t>(file.size)) break;
    if (&file != &files.back()) skip -= static_cast<std::int64_t>(file.size);
  }
  return {number, static_cast<std::uint64_t>(std::max<std::int64_t>(0, skip))};
}

bool has_run_and_ended(const model::Allocation* alloc) {
  return alloc != nullptr && alloc->client_terminal() &&
         std::ranges::any_of(alloc->task_states, [](const auto& task) { return task.second.started_at.is_set(); });
}

}  // namespace

void LogFollows::on(Turn& turn, const Routed<api::FollowLog>& routed) {
  const std::uint64_t id = ++last_id_;
  Follow follow{id,
                Calls::Owner(table_),
                routed.request.caller,
                std::move(routed.what),
                routed.request.is_paced(),
                turn.now.instant};
  look(turn, follows_.emplace(id, std::move(follow)).first->second);
}

// The continuations may reference `follow`, because destroying it cancels its calls.
void LogFollows::look(Turn& turn, Follow& follow) {
  check(!follow.calls.has_open(), "a log stream has at most one pending host call");
  if (!follow.what.path.empty()) return read_next(turn, follow);
  follow.state = AtHost{};
  ask(turn, follow.calls, world::ListAllocDir{{}, follow.what.alloc_id, logs_folder}, host_timeout,
      [this, &follow](Turn& later, const world::AllocDirListed& listing) { listed(later, follow, listing); });
}

void LogFollows::listed(Turn& turn, Follow& follow, const world::AllocDirListed& listing) {
  const auto files = log_files(follow.what, listing);
  if (!follow.has_begun && listing.code == world::ErrorCode::not_found &&
      has_run_and_ended(client_.alloc(follow.what.alloc_id)))
    return fail(turn, follow, listing.code,
                "the client has garbage collected this allocation's logs: " + listing.error);
  if (!listing.error.empty() && (!follow.has_begun || !follow.what.follow))
    return fail(turn, follow, listing.code, listing.error);
  if (!follow.has_begun) {
    if (files.empty() && !follow.what.follow)
      return fail(
          turn, follow, world::ErrorCode::not_found,
          fmt::format("log entry for task \"{}\" and log type \"{}\" not found", follow.what.task, follow.what.type));
    begin(turn, follow);
    std::tie(follow.file, follow.offset) = start_in(files, follow.what);
  }
  follow.newest = files.empty() ? follow.file : files.back().number;
  if (files.empty()) return wait_for_more(turn, follow);
  // Rotation may have removed the file that was being read.
  if (files.front().number > follow.file) {
    follow.file = files.front().number;
    follow.offset = 0;
  }
  read_next(turn, follow);
}

void LogFollows::read_next(Turn& turn, Follow& follow) {
  check(!follow.calls.has_open(), "a log stream has at most one pending host call");
  if (follow.is_paced && follow.credit == 0) {
    follow.state = AtReader{};
    return;
  }
  follow.state = AtHost{};
  ask(turn, follow.calls,
      world::ReadAllocFile{
          {}, follow.what.alloc_id, file_name(follow.what, follow.file), follow.offset, log_chunk_bytes},
      host_timeout, [this, &follow](Turn& later, const world::AllocFileRead& read) {
        if (follow.has_begun) return chunk_read(later, follow, read);
        first_read(later, follow, read);
      });
}

// For files other than logs, the first read checks that the file exists and gets its size.
void LogFollows::first_read(Turn& turn, Follow& follow, const world::AllocFileRead& read) {
  if (!read.error.empty()) return fail(turn, follow, read.code, read.error);
  const auto offset = static_cast<std::uint64_t>(follow.what.offset);
  follow.offset = follow.what.from_end ? read.file_size - std::min(offset, read.file_size) : offset;
  begin(turn, follow);
  read_next(turn, follow);
}

void LogFollows::chunk_read(Turn& turn, Follow& follow, const world::AllocFileRead& read) {
  // Retry later, because a timed-out read does not mean that the file was truncated or has ended.
  if (read.code == world::ErrorCode::timed_out) {
    follow.state = Paused{turn.now.instant + log_poll_interval};
    return;
  }
  // A file that is gone was rotated. After any other error, the rest of the file would be missing.
  if (!read.error.empty() && read.code != world::ErrorCode::not_found) return fail(turn, follow, read.code, read.error);
  if (read.file_size < follow.offset) follow.offset = 0;  // the file was truncated
  if (read.bytes.empty()) return at_end_of_file(turn, follow);
  follow.offset += read.bytes.size();
  follow.last_sent = turn.now.instant;
  if (follow.is_paced) --follow.credit;
  replies_.stream(
      turn, follow.caller,
      follow.what.plain ? read.bytes : frame(file_name(follow.what, follow.file), follow.offset, read.bytes), true);
  read_next(turn, follow);
}

void LogFollows::at_end_of_file(Turn& turn, Follow& follow) {
  if (follow.file < follow.newest) {
    ++follow.file;
    follow.offset = 0;
    return read_next(turn, follow);
  }
  if (!follow.what.follow) return end(turn, follow);
  wait_for_more(turn, follow);
}

void LogFollows::wait_for_more(Turn& turn, Follow& follow) {
  const model::Allocation* const alloc = client_.alloc(follow.what.alloc_id);
  const bool has_ended = alloc != nullptr && alloc->client_terminal();
  // Poll once more after the tasks have exited, to pick up their last output.
  if (has_ended && !std::exchange(follow.is_last_look, true)) return look(turn, follow);
  if (follow.is_last_look && (alloc == nullptr || follow.what.until_task_ends)) return end(turn, follow);
  // Send a heartbeat. If it cannot be sent, the caller has disconnected.
  if (!follow.what.plain && turn.now.instant - follow.last_sent >= heartbeat_frame_interval) {
    follow.last_sent = turn.now.instant;
    replies_.stream(turn, follow.caller, "{}", true);
  }
  follow.state = Paused{turn.now.instant + (has_ended ? heartbeat_frame_interval : log_poll_interval)};
}

void LogFollows::begin(Turn& turn, Follow& follow) {
  check(!std::exchange(follow.has_begun, true), "response headers are sent once");
  api::Answer head{200, {{"Content-Type", follow.what.plain ? "text/plain" : "application/json"}}, ""};
  if (follow.is_paced && follow.caller.is_another_agent()) head.headers[paced_header] = "true";
  replies_.answer(turn, follow.caller, std::move(head), true);
}

void LogFollows::fail(Turn& turn, const Follow& follow, world::ErrorCode code, std::string error) {
  const auto ended = follows_.extract(follow.id);
  if (ended.mapped().has_begun) return replies_.cut(turn, ended.mapped().caller, error);
  replies_.fail(turn, ended.mapped().caller, code == world::ErrorCode::timed_out ? 500 : 404, std::move(error));
}

void LogFollows::end(Turn& turn, const Follow& follow) {
  const auto ended = follows_.extract(follow.id);
  replies_.stream(turn, ended.mapped().caller, "", false);
}

void LogFollows::on(Turn& turn, const CallerSent& sent) {
  if (!sent.message.empty()) return;
  const auto found = std::ranges::find(follows_, sent.caller, [](const auto& entry) { return entry.second.caller; });
  if (found == follows_.end()) return;
  Follow& follow = found->second;
  ++follow.credit;
  if (base::holds_alternative<AtReader>(follow.state)) read_next(turn, follow);
}

void LogFollows::on(Turn&, const CallersLeft& left) {
  std::erase_if(follows_, [&](const auto& entry) { return left.includes(entry.second.caller); });
}

// look() only starts a call, so no stream is removed during the loop.
void LogFollows::wake(Turn& turn) {
  for (auto& [id, follow] : follows_)
    if (const auto* paused = base::get_if<Paused>(&follow.state);
        paused != nullptr && paused->until <= turn.now.instant)
      look(turn, follow);
}

Instant LogFollows::deadline() const {
  Instant next = Instant::never();
  for (const auto& [id, follow] : follows_)
    if (const auto* paused = base::get_if<Paused>(&follow.state)) next = std::min(next, paused->until);
  return next;
}

}  // namespace core::agent
