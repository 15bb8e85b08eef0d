#include "io-real/host/programs/sessions.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>

#include "io-real/host/programs/program.hpp"
#include "io-real/host/system/watched.hpp"

namespace io_real::host {

namespace asio = boost::asio;
namespace world = core::world;

namespace {

constexpr int outputs_ahead = 8;
constexpr std::size_t output_bytes = 16 * 1024;
constexpr char end_of_input = 4;  // a terminal's EOF character (^D)

using Descriptor = std::optional<asio::posix::stream_descriptor>;

// The connection may still be under way. If it fails, so does the first read or write.
std::expected<StartedSession, std::string> start_connection(const world::OpenSession& session) {
  boost::system::error_code error;
  const asio::ip::tcp::endpoint to(asio::ip::make_address(session.address, error), session.port);
  if (error) return std::unexpected("invalid address " + session.address);
  StartedSession out{.input = Fd(::socket(to.protocol().family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0))};
  if (out.input) out.output = Fd(::fcntl(out.input.get(), F_DUPFD_CLOEXEC, 0));
  const int on = 1;
  if (!out.output || ::setsockopt(out.input.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) != 0 ||
      (::connect(out.input.get(), to.data(), static_cast<socklen_t>(to.size())) != 0 && errno != EINPROGRESS))
    return std::unexpected(errno_text("connect", errno));
  return out;
}

}  // namespace

class Sessions::Running : public std::enable_shared_from_this<Running> {
  // Wraps a completion handler so that it does nothing after an error or once the session is destroyed.
  template <class Do>
  auto when_alive(Do what) {
    return [weak = weak_from_this(), what = std::move(what)](const boost::system::error_code& error) {
      const auto self = error ? nullptr : weak.lock();
      if (self) what(*self);
    };
  }

 public:
  Running(asio::io_context& loop, world::SessionId id, bool tty, StartedSession started, Deliver deliver,
          std::function<void()> over)
      : id_(id),
        tty_(tty),
        pid_(started.pid),
        deliver_(std::move(deliver)),
        over_(std::move(over)),
        failure_(std::move(started.failure)),
        input_(asio::posix::stream_descriptor(loop, started.input.release())),
        output_{asio::posix::stream_descriptor(loop, started.output.release()), false} {
    if (started.process) process_.emplace(loop, std::move(started.process));
    if (started.errors) errors_ = {asio::posix::stream_descriptor(loop, started.errors.release()), true};
  }
  ~Running() {
    // A reset tells the peer that what it has received may be incomplete.
    const linger reset{.l_onoff = 1, .l_linger = 0};
    if (is_connection() && input_) ::setsockopt(input_->native_handle(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    if (exit_code_ || is_connection()) return;
    kill_program(pid_);
    wait_for_program(pid_);
  }

  void begin() {
    pump(output_);
    pump(errors_);
    if (is_connection()) return finish_if_done();
    process_->when_readable([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->exit_code_ = wait_for_program(self->pid_);
      self->pump(self->output_);
      self->pump(self->errors_);
      self->finish_if_done();
    });
  }
  void output_taken() {
    ++ahead_;
    pump(output_);
    pump(errors_);
    finish_if_done();
  }
  void take(const world::SendToSession& what) {
    if (!what.bytes.empty()) waiting_.push_back(what.bytes);
    if (what.ends && tty_) waiting_.emplace_back(1, end_of_input);
    input_ends_ = input_ends_ || (what.ends && !tty_);
    write();
    finish_if_done();
  }
  void resize(const world::ResizeSession& what) {
    const winsize size{.ws_row = what.rows, .ws_col = what.columns, .ws_xpixel = 0, .ws_ypixel = 0};
    if (tty_ && input_) ::ioctl(input_->native_handle(), TIOCSWINSZ, &size);
  }

 private:
  struct Output {
    Descriptor pipe{};  // empty after EOF
    bool is_error = false;
    bool waits = false;  // waiting for the pipe to become readable
  };

  bool is_connection() const { return !process_; }
  void pump(Output& output);
  void write();
  void finish_if_done();

  world::SessionId id_;
  bool tty_;
  pid_t pid_;
  Deliver deliver_;
  std::function<void()> over_;
  Fd failure_;
  std::optional<Watched> process_;
  Descriptor input_;  // empty once it is closed
  Output output_;
  Output errors_;
  int ahead_ = outputs_ahead;  // chunks that may still be sent without an acknowledgement
  std::deque<std::string> waiting_;
  std::size_t written_ = 0;  // how many bytes of the first chunk in `waiting_` have been written
  bool writing_ = false;
  bool input_ends_ = false;
  std::optional<int> exit_code_;
  int broken_ = 0;  // the errno of a connection's first failed read or write
};

// Background processes may keep the pipe open, so after the command exits, read only the available output.
void Sessions::Running::pump(Output& output) {
  std::array<char, output_bytes> buffer;
  while (output.pipe && ahead_ > 0) {
    const auto count = ::read(output.pipe->native_handle(), buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count > 0) {
      --ahead_;
      deliver_(world::SessionOutput{id_, {buffer.data(), static_cast<std::size_t>(count)}, output.is_error});
      continue;
    }
    if (is_connection() && count < 0 && errno != EAGAIN && broken_ == 0) broken_ = errno;
    if (is_connection() && count == 0 && broken_ == 0) deliver_(world::SessionOutput{.session = id_, .ends = true});
    if (count == 0 || errno != EAGAIN || exit_code_) return output.pipe.reset();
    if (std::exchange(output.waits, true)) return;
    output.pipe->async_wait(asio::posix::descriptor_base::wait_read, when_alive([&output](Running& self) {
                              output.waits = false;
                              self.pump(output);
                              self.finish_if_done();
                            }));
    return;
  }
}

void Sessions::Running::write() {
  while (!waiting_.empty() && !writing_) {
    const std::string& first = waiting_.front();
    // Discard input once the command has closed its stdin or exited.
    const auto count = input_ ? ::write(input_->native_handle(), first.data() + written_, first.size() - written_)
                              : static_cast<ssize_t>(first.size() - written_);
    if (count < 0 && errno == EINTR) continue;
    if (count < 0 && errno == EAGAIN) {
      writing_ = true;
      input_->async_wait(asio::posix::descriptor_base::wait_write, when_alive([](Running& self) {
                           self.writing_ = false;
                           self.write();
                           self.finish_if_done();
                         }));
      return;
    }
    if (count < 0) {
      if (is_connection() && broken_ == 0) broken_ = errno;
      if (!tty_) input_.reset();
      written_ = first.size();
    } else {
      written_ += static_cast<std::size_t>(count);
    }
    if (written_ < first.size()) continue;
    waiting_.pop_front();
    written_ = 0;
    deliver_(world::SessionOutput{.session = id_});
  }
  if (!waiting_.empty() || !input_ends_ || !input_ || writing_) return;
  // A shutdown would abort a connection that is still under way, so wait until it is writable.
  if (!is_connection()) return input_.reset();
  writing_ = true;
  input_->async_wait(asio::posix::descriptor_base::wait_write, when_alive([](Running& self) {
                       ::shutdown(self.input_->native_handle(), SHUT_WR);
                       self.input_.reset();
                       self.finish_if_done();
                     }));
}

void Sessions::Running::finish_if_done() {
  const bool has_ended = is_connection() ? !input_ || broken_ != 0 : exit_code_.has_value();
  if (!has_ended || output_.pipe || errors_.pipe || !over_) return;
  std::string why(4096, '\0');
  const auto count = failure_ ? ::read(failure_.get(), why.data(), why.size()) : 0;
  why.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
  if (broken_ != 0) why = errno_text("the connection to the port failed", broken_);
  deliver_(world::SessionEnded{id_, exit_code_.value_or(0), std::move(why)});
  std::exchange(over_, nullptr)();
}

Sessions::Sessions(asio::io_context& loop, std::filesystem::path state_dir, Deliver deliver)
    : loop_(loop), state_dir_(std::move(state_dir)), deliver_(std::move(deliver)) {}
Sessions::~Sessions() = default;

void Sessions::carry_out(const world::OpenSession& effect) {
  auto started = effect.address.empty() ? start_session(state_dir_, effect) : start_connection(effect);
  if (!started) {
    asio::post(loop_, [this, id = effect.session, why = std::move(started.error())]() mutable {
      deliver_(world::SessionEnded{id, 0, std::move(why)});
    });
    return;
  }
  const auto running = std::make_shared<Running>(loop_, effect.session, effect.tty, std::move(*started), deliver_,
                                                 [this, id = effect.session] {
                                                   // Defer destruction, because the session is still on the call stack.
                                                   const auto ended = running_.extract(id);
                                                   if (!ended.empty()) asio::post(loop_, [kept = ended.mapped()] {});
                                                 });
  running_.emplace(effect.session, running);
  asio::post(loop_, [weak = std::weak_ptr(running)] {
    if (const auto begun = weak.lock()) begun->begin();
  });
}

void Sessions::carry_out(const world::SendToSession& effect) {
  const auto found = running_.find(effect.session);
  if (found == running_.end()) return;
  // Post the work to avoid calling back into the caller of carry_out.
  asio::post(loop_, [weak = std::weak_ptr(found->second), effect] {
    const auto running = weak.lock();
    if (!running) return;
    if (effect.bytes.empty() && !effect.ends)
      running->output_taken();
    else
      running->take(effect);
  });
}

void Sessions::carry_out(const world::ResizeSession& effect) {
  const auto found = running_.find(effect.session);
  if (found != running_.end()) found->second->resize(effect);
}

void Sessions::carry_out(const world::CloseSession& effect) { running_.erase(effect.session); }

}  // namespace io_real::host
