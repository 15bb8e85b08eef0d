#include "io-real/host/tasks/end_notice.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <string>

#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {

Fd make_end_notice() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) return {};
  const Fd read_end(ends[0]);
  ::dup3(read_end.get(), STDIN_FILENO, O_CLOEXEC);
  return Fd(ends[1]);
}

Fd open_end_notice(pid_t supervisor) {
  Fd notice(
      ::open(("/proc/" + std::to_string(supervisor) + "/fd/0").c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC));
  struct stat status{};
  if (!notice || ::fstat(notice.get(), &status) != 0 || !S_ISFIFO(status.st_mode)) return {};
  return notice;
}

std::optional<core::world::TaskExited> read_end_notice(int notice, const core::world::TaskKey& key) {
  constexpr std::size_t pipe_bytes = std::size_t{64} * 1024;
  std::string text(pipe_bytes, '\0');
  const auto count = ::read(notice, text.data(), text.size());
  text.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
  const auto record = parse_record(text);
  if (!record || !record->end) return std::nullopt;
  const TaskEnd& end = *record->end;
  return core::world::TaskExited{key, end.exit_code, end.signal, end.oom_killed, end.exit_code == TaskEnd::interrupted};
}

}  // namespace io_real::host
