// The only file that knows spdlog. Lines go through a queue to a thread, because a terminal or a pipe that takes
// nothing must not hold the agent up.
#include "io-real/loop/log_sink.hpp"

#include <poll.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <deque>
#include <future>
#include <mutex>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <spdlog/logger.h>
#include <spdlog/sinks/base_sink.h>

#include "io-real/clock/clock.hpp"
#include "io-real/loop/log_line.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::loop {
namespace world = core::world;

namespace {

// Lines that wait for a slow reader; past it the oldest are dropped.
constexpr std::size_t queued_lines = 8192;
// How long they may take to get out at the end.
constexpr std::chrono::seconds last_lines_time{2};
// Marks a line that is not the log's, but goes out between its lines.
constexpr auto raw = spdlog::level::critical;
// How `nomad agent` indents its log under its banner; JSON lines are not.
constexpr std::string_view indent = "    ";

// Past stdio, which would try to get rid of what it holds once more when the process ends, for as long as it takes.
void write_out(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto count = ::write(STDOUT_FILENO, bytes.data(), bytes.size());
    if (count < 0 && errno == EAGAIN) {
      pollfd room{.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
      ::poll(&room, 1, -1);
    } else if (count < 0 && errno != EINTR) {
      return;  // nobody will ever read it
    } else if (count > 0) {
      bytes.remove_prefix(static_cast<std::size_t>(count));
    }
  }
}

class StdoutSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  explicit StdoutSink(std::string_view prefix) : prefix_(prefix) {}

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    std::string line(message.level == raw ? std::string_view{} : prefix_);
    if (to_journal_ && message.level != raw) line = journal_priority(static_cast<world::LogLevel>(message.level));
    line.append(message.payload.data(), message.payload.size()).push_back('\n');
    write_out(line);
  }
  void flush_() override {}

  std::string_view prefix_;
  bool to_journal_ = is_journal(STDOUT_FILENO);
};

class FileSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  explicit FileSink(std::unique_ptr<LogFile> file) : file_(std::move(file)) {}

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    if (message.level == raw) return;
    const auto since = std::chrono::duration_cast<std::chrono::nanoseconds>(message.time.time_since_epoch());
    file_->write({since.count()}, {message.payload.data(), message.payload.size()});
    file_->flush();
  }
  void flush_() override { file_->flush(); }

  std::unique_ptr<LogFile> file_;
};

class SyslogSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  SyslogSink(int facility, bool json) : json_(json) { ::openlog("nomad", LOG_PID, facility); }

 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    if (message.level == raw) return;
    std::string_view line(message.payload.data(), message.payload.size());
    // Syslog has a time and a level of its own.
    if (!json_) line.remove_prefix(std::min(line.find_first_not_of(' ', line.find(']') + 1), line.size()));
    constexpr int priorities[] = {LOG_DEBUG, LOG_INFO, LOG_NOTICE, LOG_WARNING,
                                  LOG_ERR};  // of TRACE to ERROR, as Nomad
    ::syslog(priorities[message.level], "%.*s", static_cast<int>(line.size()), line.data());
  }
  void flush_() override {}

  bool json_;
};

static_assert(static_cast<int>(world::LogLevel::error) == spdlog::level::err,
              "LogLevel must have the same numeric values as spdlog's levels");

}  // namespace

bool is_journal(int descriptor) {
  const char* const stream = std::getenv("JOURNAL_STREAM");
  struct stat status{};
  return stream != nullptr && ::fstat(descriptor, &status) == 0 &&
         stream == std::to_string(status.st_dev) + ':' + std::to_string(status.st_ino);
}

std::string_view journal_priority(world::LogLevel level) {
  using enum world::LogLevel;
  return level == error ? "<3>" : level == warn ? "<4>" : level == info ? "<6>" : "<7>";
}

// spdlog's own queue constructs all its entries in advance, which takes 3 MiB.
class LineQueue {
 public:
  struct Line {
    spdlog::log_clock::time_point time;
    spdlog::level::level_enum level = raw;
    std::string text;
  };

  void push(Line line) {
    std::unique_lock lock(mutex_);
    if (lines_.size() == queued_lines) lines_.pop_front();
    lines_.push_back(std::move(line));
    lock.unlock();
    changed_.notify_one();
  }

  void close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    changed_.notify_one();
  }

  /// Waits for a line. Returns nullopt once the queue is closed and empty.
  std::optional<Line> pop() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_closed_ || !lines_.empty(); });
    if (lines_.empty()) return std::nullopt;
    Line line = std::move(lines_.front());
    lines_.pop_front();
    return line;
  }

  /// Returns once the queue is closed and empty.
  void write_to(std::vector<spdlog::sink_ptr> sinks) {
    spdlog::logger logger("nomad", sinks.begin(), sinks.end());
    logger.set_level(spdlog::level::trace);
    while (const auto line = pop()) logger.log(line->time, spdlog::source_loc{}, line->level, line->text);
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Line> lines_;
  bool is_closed_ = false;
};

struct LogSink::Impl {
  explicit Impl(std::vector<spdlog::sink_ptr> sinks) {
    std::promise<void> promise;
    written = promise.get_future();
    const thread::SignalsBlocked blocked;
    writer = std::thread([lines = queue, own = std::move(sinks), done = std::move(promise)]() mutable {
      lines->write_to(std::move(own));
      done.set_value();
    });
  }
  // The thread writes out what is queued. If nobody takes the lines, it is left behind with its sinks.
  ~Impl() {
    queue->close();
    if (written.wait_for(last_lines_time) == std::future_status::ready)
      writer.join();
    else
      writer.detach();
  }

  std::shared_ptr<LineQueue> queue = std::make_shared<LineQueue>();
  std::future<void> written;
  std::thread writer;
  std::atomic<world::LogLevel> level{world::LogLevel::info};
  bool json = false;
};

LogSink::LogSink(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

LogSink::~LogSink() = default;

std::expected<std::unique_ptr<LogSink>, std::string> LogSink::open(LogConfig config) {
  std::vector<spdlog::sink_ptr> sinks;
  if (config.to_stdout) sinks.push_back(std::make_shared<StdoutSink>(config.json ? std::string_view{} : indent));
  if (config.file) {
    auto file = LogFile::open(std::move(*config.file));
    if (!file) return std::unexpected(file.error());
    sinks.push_back(std::make_shared<FileSink>(std::move(*file)));
  }
  if (config.syslog_facility) sinks.push_back(std::make_shared<SyslogSink>(*config.syslog_facility, config.json));
  auto impl = std::make_unique<Impl>(std::move(sinks));
  impl->level = config.level;
  impl->json = config.json;
  return std::unique_ptr<LogSink>(new LogSink(std::move(impl)));
}

void LogSink::write(core::WallTime at, const world::Logged& logged) {
  const auto level = impl_->level.load(std::memory_order_relaxed);
  if (level == world::LogLevel::off || logged.level < level || logged.level == world::LogLevel::off) return;
  std::string line = impl_->json ? json_line(at, logged) : text_line(at, logged);
  const spdlog::log_clock::time_point when{
      std::chrono::duration_cast<spdlog::log_clock::duration>(std::chrono::nanoseconds(at.unix_ns))};
  impl_->queue->push({when, static_cast<spdlog::level::level_enum>(logged.level), std::move(line)});
}

void LogSink::say(std::string_view line) {
  std::string text =
      impl_->json ? json_line(clock::wall_now(), {world::LogLevel::info, "agent", std::string(without_arrow(line)), {}})
                  : std::string(line);
  impl_->queue->push({{}, raw, std::move(text)});
}

void LogSink::set_level(world::LogLevel level) { impl_->level = level; }

}  // namespace io_real::loop
