#include "io-real/fetch/fetch.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "io-real/fetch/order.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/system/watched.hpp"

namespace io_real::fetch {
namespace {

namespace asio = boost::asio;
namespace world = core::world;
using host::errno_text;
using host::Fd;

// Returns the agent's environment variables that are listed in `names`. As in Nomad, names are separated by commas,
// whitespace or both.
std::map<std::string, std::string> chosen_env(const std::string& names) {
  constexpr std::string_view between = ", \t\r\n";
  std::map<std::string, std::string> env;
  for (std::size_t start = 0; (start = names.find_first_not_of(between, start)) != std::string::npos;) {
    const auto end = std::min(names.find_first_of(between, start), names.size());
    const std::string name = names.substr(start, end - start);
    if (const char* const value = std::getenv(name.c_str())) env.emplace(name, value);
    start = end;
  }
  return env;
}

std::string home_folder() {
  if (const char* const home = std::getenv("HOME"); home != nullptr && *home == '/') return home;
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> buffer(16 * 1024);
  ::getpwuid_r(::geteuid(), &entry, buffer.data(), buffer.size(), &found);
  return found != nullptr ? found->pw_dir : "";
}

}  // namespace

class Fetcher::Impl : public std::enable_shared_from_this<Fetcher::Impl> {
 public:
  Impl(asio::io_context& loop, Config config, Deliver deliver)
      : loop_(loop), config_(std::move(config)), deliver_(std::move(deliver)) {}

  void fetch(const world::FetchArtifact& artifact);
  void install(const world::InstallArtifact& wanted);
  void end(world::WorkToken token);
  void end_all_of(const std::string& alloc_id);

 private:
  enum class Stage {
    fetching,    // ArtifactFetched is pending
    resumable,   // the attempt failed; the keeper process (keeper.cpp) waits for a command
    staged,      // the attempt succeeded, and the keeper waits for a command
    installing,  // TaskFileWritten is pending
    over,        // waiting for the keeper to exit
  };
  struct Fetch {
    world::WorkToken token;  // token of the most recent effect
    std::string alloc_id;
    Stage stage = Stage::fetching;
    std::optional<host::Watched> socket;  // closing it makes the keeper remove the staging area and exit
    std::optional<host::Watched> process;

    void close() {
      stage = Stage::over;
      socket.reset();
    }
  };

  void start_next();
  std::string start(const world::FetchArtifact& artifact);
  bool take_over(world::WorkToken earlier, Stage expected, world::WorkToken token, const Command& command);
  void watch_report(std::uint64_t life);
  void watch_process(std::uint64_t life);
  void on_report(Fetch& fetch);
  void on_process_ended(std::uint64_t life, Fetch& fetch);
  void tell(world::Event event);

  asio::io_context& loop_;
  Config config_;
  Deliver deliver_;
  std::deque<world::FetchArtifact> waiting_;
  // Keyed by an internal ID, so that a reused token does not collide with a fetch that is still shutting down.
  std::map<std::uint64_t, Fetch> running_;
  std::uint64_t lives_ = 0;
};

void Fetcher::Impl::fetch(const world::FetchArtifact& artifact) {
  if (artifact.resumes != world::WorkToken{}) {
    if (take_over(artifact.resumes, Stage::resumable, artifact.token, {Command::Kind::attempt, artifact.limits.time}))
      return;
    end(artifact.resumes);
  }
  waiting_.push_back(artifact);
  start_next();
}

void Fetcher::Impl::install(const world::InstallArtifact& wanted) {
  if (take_over(wanted.staged, Stage::staged, wanted.token, {Command::Kind::install})) return;
  end(wanted.staged);
  tell(world::TaskFileWritten{wanted.token, "the downloaded files no longer exist"});
}

// Sends `command` to the keeper process of the fetch with the token `earlier`, and gives that fetch the new `token`.
// Returns false if there is no such fetch in the `expected` stage.
bool Fetcher::Impl::take_over(world::WorkToken earlier, Stage expected, world::WorkToken token,
                              const Command& command) {
  for (auto& [life, fetch] : running_) {
    if (fetch.token != earlier || fetch.stage != expected || !send_command(fetch.socket->get(), command)) continue;
    fetch.token = token;
    fetch.stage = command.kind == Command::Kind::install ? Stage::installing : Stage::fetching;
    watch_report(life);
    return true;
  }
  return false;
}

void Fetcher::Impl::tell(world::Event event) {
  asio::post(loop_, [weak = weak_from_this(), event = std::move(event)]() mutable {
    if (const auto self = weak.lock()) self->deliver_(std::move(event));
  });
}

void Fetcher::Impl::start_next() {
  // A staged artifact takes no turn, because its allocation may wait for the downloads that are queued behind it.
  const auto is_busy = [](const auto& entry) { return entry.second.stage != Stage::staged; };
  while (!waiting_.empty() && std::cmp_less(std::ranges::count_if(running_, is_busy), max_fetches)) {
    const world::FetchArtifact artifact = std::move(waiting_.front());
    waiting_.pop_front();
    if (auto error = start(artifact); !error.empty())
      tell(world::ArtifactFetched{artifact.token, std::move(error), true});
  }
}

std::string Fetcher::Impl::start(const world::FetchArtifact& artifact) {
  const std::string bytes =
      encode_order({.alloc_dir = config_.alloc_dir.string(),
                    .home = home_folder(),
                    .env = chosen_env(config_.set_environment_variables),
                    .isolate = !config_.disable_filesystem_isolation,
                    .extra_paths = config_.filesystem_isolation_extra_paths,
                    .artifact = artifact,
                    .unpacked_bytes = config_.decompression_size_limit.value_or(artifact.limits.bytes)});
  if (bytes.size() > max_order_bytes) return "the artifact's options and headers are too long";
  // Pass the request in a memfd, because it contains headers and keys, and command lines are world-readable.
  const Fd memory = host::memory_file(bytes);
  int ends[2];
  if (!memory || ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return errno_text("start", errno);
  Fd report(ends[0]);
  const Fd report_end = host::lifted(Fd(ends[1]));
  pid_t pid = 0;
  if (!report_end) return errno_text("start", errno);
  if (const int error =
          host::spawn_helper({fetch_argument}, {memory.get(), report_end.get(), -1}, pid, host::HelperSignals::taken);
      error != 0)
    return errno_text("start", error);
  Fd process = host::open_child(pid);
  if (!process) {
    const int error = errno;
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    return errno_text("start", error);
  }
  const auto life = ++lives_;
  Fetch& fetch = running_[life];
  fetch.token = artifact.token;
  fetch.alloc_id = artifact.key.alloc_id;
  fetch.socket.emplace(loop_, std::move(report));
  fetch.process.emplace(loop_, std::move(process));
  watch_report(life);
  watch_process(life);
  return "";
}

void Fetcher::Impl::watch_report(std::uint64_t life) {
  running_.at(life).socket->when_readable([weak = weak_from_this(), life] {
    const auto self = weak.lock();
    if (!self) return;
    if (const auto found = self->running_.find(life); found != self->running_.end()) self->on_report(found->second);
    self->start_next();
  });
}

void Fetcher::Impl::watch_process(std::uint64_t life) {
  running_.at(life).process->when_readable([weak = weak_from_this(), life] {
    const auto self = weak.lock();
    if (!self) return;
    if (const auto found = self->running_.find(life); found != self->running_.end())
      self->on_process_ended(life, found->second);
  });
}

void Fetcher::Impl::on_report(Fetch& fetch) {
  if (fetch.stage != Stage::fetching && fetch.stage != Stage::installing) return;
  char bytes[max_report_bytes];
  const auto count = ::recv(fetch.socket->get(), bytes, sizeof bytes, MSG_DONTWAIT);
  const Report report = decode_report({bytes, count > 0 ? static_cast<std::size_t>(count) : 0})
                            .value_or(Report{"the artifact download process was killed"});
  const bool failed = !report.error.empty();
  if (fetch.stage == Stage::installing) {
    fetch.close();
    return tell(world::TaskFileWritten{fetch.token, report.error});
  }
  fetch.stage = failed ? Stage::resumable : Stage::staged;
  if (failed && !report.can_resume()) fetch.close();
  tell(world::ArtifactFetched{fetch.token, report.error, failed, report.status, report.interrupted,
                              report.requests_done});
}

void Fetcher::Impl::on_process_ended(std::uint64_t life, Fetch& fetch) {
  on_report(fetch);  // the socket's handler may not have run yet
  const Fd process = fetch.process->release();
  host::reap(process);
  running_.erase(life);
  start_next();
}

void Fetcher::Impl::end(world::WorkToken token) {
  std::erase_if(waiting_, [&](const world::FetchArtifact& artifact) { return artifact.token == token; });
  for (auto& [life, fetch] : running_)
    if (fetch.token == token) fetch.close();
}

void Fetcher::Impl::end_all_of(const std::string& alloc_id) {
  for (auto& [life, fetch] : running_)
    if (fetch.alloc_id == alloc_id && (fetch.stage == Stage::staged || fetch.stage == Stage::resumable)) fetch.close();
}

Fetcher::Fetcher(asio::io_context& loop, Config config, Deliver deliver)
    : impl_(std::make_shared<Impl>(loop, std::move(config), std::move(deliver))) {}
Fetcher::~Fetcher() = default;

void Fetcher::carry_out(const world::FetchArtifact& effect) { impl_->fetch(effect); }
void Fetcher::carry_out(const world::InstallArtifact& effect) { impl_->install(effect); }
void Fetcher::carry_out(const world::RemoveAllocDir& effect) { impl_->end_all_of(effect.alloc_id); }
void Fetcher::carry_out(const world::EndWork& effect) { impl_->end(effect.token); }

}  // namespace io_real::fetch
