#include "io-real/host/programs/programs.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <string>
#include <utility>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io-real/host/system/watched.hpp"

namespace io_real::host {

namespace asio = boost::asio;

// Captures a program's stdout or stderr, up to the limit.
struct Programs::Stream {
  asio::posix::stream_descriptor pipe;
  std::string bytes;
  std::uint64_t limit = 0;

  // Reads the available output, and returns false at EOF. The number of reads is enough to empty a full pipe, but is
  // limited so that a busy writer cannot block the event loop.
  bool drain() {
    constexpr int max_reads = 64;
    char buffer[16 * 1024];
    for (int reads = 0; reads < max_reads; ++reads) {
      const auto count = ::read(pipe.native_handle(), buffer, sizeof buffer);
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) return count < 0 && errno == EAGAIN;
      const auto room = limit - std::min<std::uint64_t>(limit, bytes.size());
      bytes.append(buffer, std::min<std::uint64_t>(room, static_cast<std::uint64_t>(count)));
    }
    return true;
  }
};

struct Programs::Running {
  Running(asio::io_context& loop, std::uint64_t number, core::world::WorkToken work, StartedProgram started,
          std::uint64_t limit, Done to)
      : id(number),
        token(work),
        pid(started.pid),
        process(loop, std::move(started.process)),
        output{asio::posix::stream_descriptor(loop, started.output.release()), "", limit},
        errors{asio::posix::stream_descriptor(loop, started.errors.release()), "", limit},
        failure{asio::posix::stream_descriptor(loop, started.failure.release()), "", 4096},
        timer(loop),
        done(std::move(to)) {}

  std::uint64_t id;
  core::world::WorkToken token;
  pid_t pid;
  Watched process;
  Stream output;
  Stream errors;
  Stream failure;
  asio::steady_timer timer;
  Done done;
  bool ends_at_limit = false;
};

Programs::~Programs() {
  while (!running_.empty()) end(running_.begin()->first);
}

std::uint64_t Programs::add(const core::world::RunProgram& what, StartedProgram started, Done done) {
  const auto id = ++last_;
  const auto program =
      std::make_shared<Running>(loop_, id, what.token, std::move(started), what.output_limit, std::move(done));
  program->ends_at_limit = what.ends_at_limit;
  running_.emplace(id, program);
  read_on(program, program->output);
  read_on(program, program->errors);
  wait_for_end(program, what.timeout);
  return id;
}

void Programs::read_on(const std::shared_ptr<Running>& program, Stream& stream) {
  stream.pipe.async_wait(asio::posix::descriptor_base::wait_read,
                         [weak = std::weak_ptr(program), &stream](const boost::system::error_code& error) {
                           const auto running = error ? nullptr : weak.lock();
                           if (!running) return;
                           const bool is_open = stream.drain();
                           if (running->ends_at_limit && stream.bytes.size() >= stream.limit)
                             kill_program(running->pid);
                           else if (is_open)
                             read_on(running, stream);
                         });
}

// `running_` owns the programs, so `this` is valid whenever the weak pointer can be locked.
void Programs::wait_for_end(const std::shared_ptr<Running>& program, core::Duration timeout) {
  program->process.when_readable([this, weak = std::weak_ptr(program)] {
    if (const auto ended = weak.lock()) finish(ended, {});
  });
  if (timeout <= core::Duration{}) return;
  program->timer.expires_after(timeout);
  program->timer.async_wait([this, weak = std::weak_ptr(program)](const boost::system::error_code& error) {
    const auto late = error ? nullptr : weak.lock();
    if (!late) return;
    kill_program(late->pid);
    finish(late, {"the command timed out", core::world::ErrorCode::timed_out});
  });
}

void Programs::finish(const std::shared_ptr<Running>& program, Failure failure) {
  core::world::ProgramRan ran{.token = program->token, .error = std::move(failure.text), .code = failure.code};
  ran.exit_code = wait_for_program(program->pid);
  program->output.drain();
  program->errors.drain();
  program->failure.drain();
  if (ran.error.empty() && !program->failure.bytes.empty()) {
    ran.error = std::move(program->failure.bytes);
    if (ran.exit_code == exit_not_found) ran.code = core::world::ErrorCode::not_found;
    if (ran.exit_code == exit_no_resources) ran.code = core::world::ErrorCode::no_resources;
  }
  ran.output = std::move(program->output.bytes);
  ran.errors = std::move(program->errors.bytes);
  const Done done = std::move(program->done);
  running_.erase(program->id);
  done(std::move(ran));
}

void Programs::end(std::uint64_t id) {
  const auto found = running_.find(id);
  if (found == running_.end()) return;
  kill_program(found->second->pid);
  wait_for_program(found->second->pid);
  running_.erase(found);
}

}  // namespace io_real::host
