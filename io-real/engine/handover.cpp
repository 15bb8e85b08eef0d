#include "io-real/engine/handover.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <sstream>
#include <thread>

#include "io-real/host/supervisor/rotated_log.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"

namespace io_real::engine {
namespace {

constexpr std::size_t compared_tail_bytes = 512;
constexpr std::int64_t nanoseconds_per_second = 1'000'000'000;
constexpr std::int64_t file_clock_lag_ns = 20'000'000;  // file times come from a coarse clock

// Reads "2024-05-01T10:00:00.5Z" or "2024-05-01T12:00:00+02:00". Returns 0 for anything else.
std::int64_t unix_nanoseconds(const std::string& at) {
  tm when{};
  const char* rest = ::strptime(at.c_str(), "%Y-%m-%dT%H:%M:%S", &when);
  constexpr int last_year = 300;  // since 1900; nanoseconds overflow in 2262
  if (rest == nullptr || when.tm_year < 0 || when.tm_year > last_year) return 0;
  std::int64_t out = ::timegm(&when) * nanoseconds_per_second;
  if (*rest == '.') ++rest;
  for (std::int64_t unit = nanoseconds_per_second / 10; *rest >= '0' && *rest <= '9'; unit /= 10)
    out += (*rest++ - '0') * unit;
  tm zone{};
  return ::strptime(rest, "%z", &zone) == nullptr ? out : out - zone.tm_gmtoff * nanoseconds_per_second;
}

// The task controls the log directory, so a symlink there is not followed.
host::Fd open_in_logs(const CollectSpec& spec, const std::string& name, struct stat& status) {
  const host::Fd folder(::open(spec.log_folder.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  host::Fd file(::openat(folder.get(), name.c_str(), O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC));
  if (!file || ::fstat(file.get(), &status) != 0) status = {};
  return file;
}

// logmon writes its buffer every 100 ms, so it has the least to lose just after a write, or if it is idle.
void end_logmon(const Handover& handover, const host::RotatedLog& log) {
  const host::Fd process = host::open_process(static_cast<pid_t>(handover.logmon_pid), handover.logmon_start_ticks);
  if (!process) return;
  constexpr int max_waits = 250;
  const std::uint64_t before = log.end().bytes;
  for (int waits = 0; waits < max_waits && log.end().bytes == before; ++waits)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  ::syscall(SYS_pidfd_send_signal, process.get(), SIGKILL, nullptr, 0);
  host::wait_for_end(process, 10'000);
}

}  // namespace

std::filesystem::path handover_path(const std::filesystem::path& journal) { return journal.parent_path() / "handover"; }

std::string format_handover(const Handover& handover) {
  std::ostringstream out;
  out << handover.container << ' ' << handover.since << ' ' << handover.has_pipe << ' ' << handover.logmon_pid << ' '
      << handover.logmon_start_ticks << '\n';
  return out.str();
}

std::optional<Handover> read_handover(const CollectSpec& spec) {
  std::istringstream in(host::read_small_file(handover_path(spec.journal)).value_or(""));
  Handover out;
  in >> out.container >> out.since >> out.has_pipe >> out.logmon_pid >> out.logmon_start_ticks;
  return in && out.container == spec.container ? std::optional(out) : std::nullopt;
}

Overlap::Overlap(const CollectSpec& spec) {
  for (std::size_t i = 0; i < streams_.size(); ++i) {
    const std::string name = spec.task + (i == 0 ? ".stdout" : ".stderr");
    const auto end = host::RotatedLog(spec.log_folder, name, {spec.max_files, spec.max_file_bytes}).end();
    Stream& stream = streams_[i];
    stream.found = stream.seen = {"", 0, end.file, end.bytes};
    struct stat status{};
    const host::Fd file = open_in_logs(spec, name + '.' + std::to_string(end.file), status);
    stream.file_tail.resize(std::min<std::uint64_t>(end.bytes, compared_tail_bytes));
    const auto count = ::pread(file.get(), stream.file_tail.data(), stream.file_tail.size(),
                               static_cast<off_t>(end.bytes - stream.file_tail.size()));
    // An empty first file has no output, however new it is.
    if (count == std::ssize(stream.file_tail) && (end.file > 0 || end.bytes > 0))
      stream.written_ns = status.st_mtim.tv_sec * nanoseconds_per_second + status.st_mtim.tv_nsec + file_clock_lag_ns;
  }
}

void Overlap::take(std::size_t stream, std::string_view message) {
  Stream& own = streams_.at(stream);
  const auto space = message.find(' ');
  if (space == std::string_view::npos) return;
  const std::string at(message.substr(0, space));
  if (unix_nanoseconds(at) > own.written_ns) return;
  const std::string_view text = message.substr(space + 1);
  own.seen.bytes_at = (at == own.seen.at ? own.seen.bytes_at : 0) + text.size();
  own.seen.at = at;
  own.output_tail += text;
  own.output_tail.erase(0, own.output_tail.size() - std::min(own.output_tail.size(), compared_tail_bytes));
  if (own.file_tail.ends_with(own.output_tail) || own.output_tail.ends_with(own.file_tail)) own.found = own.seen;
}

std::string copy_pipe(const CollectSpec& spec, const Handover& handover, const std::function<void()>& on_output) {
  struct stat status{};
  const host::Fd pipe = open_in_logs(spec, '.' + spec.task + ".stdout.fifo", status);
  if (!S_ISFIFO(status.st_mode)) return "the pipe to which the adopted container writes is gone";
  const auto open_log = [&] {
    return host::RotatedLog(spec.log_folder, spec.task + ".stdout", {spec.max_files, spec.max_file_bytes});
  };
  end_logmon(handover, open_log());
  host::RotatedLog log = open_log();
  std::string buffer(std::size_t{64} << 10, '\0');
  for (;;) {
    const auto count = ::read(pipe.get(), buffer.data(), buffer.size());
    if (count == 0) return "";
    if (count < 0 && errno != EAGAIN && errno != EINTR) return host::errno_text("read the container's output", errno);
    if (count > 0) {
      log.write(std::string_view(buffer).substr(0, static_cast<std::size_t>(count)));
      on_output();
    }
    pollfd readable{pipe.get(), POLLIN, 0};
    ::poll(&readable, 1, -1);
  }
}

}  // namespace io_real::engine
