#include "io-real/engine/collector.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io-real/engine/collect.hpp"
#include "io-real/engine/journal.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/system/watched.hpp"

namespace io_real::engine {
namespace {

namespace asio = boost::asio;
namespace fs = std::filesystem;

// The maximum number of times to start a collector that keeps getting killed.
constexpr int max_starts = 5;
// A stopping collector is killed after it has written nothing for this long.
constexpr std::chrono::seconds idle_timeout{3};

CollectSpec spec_of(const CollectorPlace& place, const core::world::CollectContainerLogs& what) {
  const core::world::ClientTls tls = what.tls.value_or(core::world::ClientTls{});
  const char* const secure = tls.skip_verify ? "tls-unverified" : "tls";
  return {.alloc_id = what.key.alloc_id,
          .task = what.key.task,
          .endpoint = what.endpoint,
          .container = what.container,
          .tty = what.tty,
          .log_folder = (place.alloc_dir / what.key.alloc_id / "alloc" / "logs").string(),
          .max_files = what.log_max_files,
          .max_file_bytes = what.log_max_file_bytes,
          .journal = journal_path(place.state_dir, what.key).string(),
          .transport = what.tls ? secure : "plain",
          .ca_file = tls.ca_file,
          .cert_file = tls.cert_file,
          .key_file = tls.key_file};
}

// Starts the collector with all signals blocked, so that stopping the agent's service does not terminate it.
int spawn(const CollectSpec& spec, pid_t& pid) {
  std::vector<std::string> words{collect_argument};
  for (auto& word : to_arguments(spec)) words.push_back(std::move(word));
  return host::spawn_helper(std::move(words), {-1, -1, -1}, pid);
}

}  // namespace

class Collector::Impl : public std::enable_shared_from_this<Collector::Impl> {
 public:
  Impl(asio::io_context& loop, CollectSpec spec, Done done)
      : loop_(loop), spec_(std::move(spec)), done_(std::move(done)), silence_(loop) {}

  void begin() {
    asio::post(loop_, [self = shared_from_this()] { self->look(); });
  }
  // Only disables the callback. The process is still watched, because it may be our child and must be reaped.
  void end() { ended_ = true; }
  void stop() {
    if (!process_) return;
    silence_.expires_after(idle_timeout);
    silence_.async_wait([self = shared_from_this(), before = written_at()](const boost::system::error_code& error) {
      if (error || !self->process_) return;
      if (self->written_at() != before) return self->stop();
      ::syscall(SYS_pidfd_send_signal, self->process_->get(), SIGKILL, nullptr, 0);
    });
  }

 private:
  // Returns the time of the collector's last output, which is when the journal was last written.
  fs::file_time_type written_at() const {
    std::error_code ignored;
    return fs::last_write_time(spec_.journal, ignored);
  }

  // Checks the journal to see whether collection is finished, in progress or needs a new process.
  void look() {
    if (ended_) return;
    const auto journal = read_journal(spec_.journal);
    const bool ours = journal && journal->container == spec_.container;
    if (ours && journal->done) return finish(journal->error);
    host::Fd process;
    if (ours) process = host::open_process(static_cast<pid_t>(journal->pid), journal->start_ticks);
    if (!process && starts_++ == max_starts) return finish("the log collector was killed");
    if (!process) process = start();
    if (process) watch(std::move(process));
  }

  host::Fd start() {
    std::error_code failed;
    fs::create_directories(fs::path(spec_.journal).parent_path(), failed);
    if (failed) return finish("mkdir: " + failed.message()), host::Fd{};
    pid_t pid = 0;
    if (const int error = spawn(spec_, pid); error != 0)
      return finish(host::errno_text("start the log collector", error)), host::Fd{};
    host::Fd process = host::open_child(pid);
    if (!process) finish(host::errno_text("pidfd_open", errno));
    return process;
  }

  void watch(host::Fd process) {
    process_.emplace(loop_, std::move(process));
    process_->when_readable([self = shared_from_this()] {
      host::reap(self->process_->release());
      self->process_.reset();
      self->silence_.cancel();
      self->look();
    });
  }

  void finish(std::string error) {
    ended_ = true;
    done_(std::move(error));
  }

  asio::io_context& loop_;
  CollectSpec spec_;
  Done done_;
  asio::steady_timer silence_;
  std::optional<host::Watched> process_;
  int starts_ = 0;
  bool ended_ = false;
};

Collector::Collector(asio::io_context& loop, const CollectorPlace& place, const core::world::CollectContainerLogs& what,
                     Done done)
    : impl_(std::make_shared<Impl>(loop, spec_of(place, what), std::move(done))) {
  impl_->begin();
}
Collector::~Collector() { impl_->end(); }

void Collector::stop() { impl_->stop(); }

}  // namespace io_real::engine
