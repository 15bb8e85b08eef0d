#include "io-real/engine/collect.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <ctime>
#include <optional>
#include <thread>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "io-real/engine/endpoint.hpp"
#include "io-real/engine/handover.hpp"
#include "io-real/engine/journal.hpp"
#include "io-real/engine/output.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/net/http/http_client.hpp"

namespace io_real::engine {
namespace {

namespace http = net::http;
using namespace std::chrono_literals;

constexpr std::size_t argument_count = 9;
constexpr std::size_t tls_argument_count = 4;  // these follow, unless the transport is plain
constexpr auto first_pause = 200ms;
constexpr auto longest_pause = 10s;
// How long to wait for an unreachable engine. If the engine returns later, the agent starts a new collector.
constexpr auto max_outage = 10min;
constexpr auto answer_timeout = 60s;
constexpr auto look_timeout = 2s;  // short, because no output is written meanwhile and an idle collector may be killed

template <class Number>
bool read_number(const std::string& text, Number& number) {
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc{} && read.ptr == text.data() + text.size();
}

// Converts "2024-05-01T10:00:00.5Z" to Unix seconds, and "" to 0.
std::int64_t unix_seconds(const std::string& at) {
  tm when{};
  const char* rest = ::strptime(at.c_str(), "%Y-%m-%dT%H:%M:%S", &when);
  if (rest == nullptr) return 0;
  // Podman reports local time ("...+02:00"), so subtract the largest possible UTC offset. A time that is too early is
  // harmless: some output is just requested twice.
  constexpr std::int64_t longest_offset = 14 * 3600;
  return ::timegm(&when) - (at.ends_with('Z') ? 0 : longest_offset);
}

std::string message_of(const http::HttpAnswer& answer) {
  boost::system::error_code error;
  const auto body = boost::json::parse(answer.body, error);
  const auto* object = error ? nullptr : body.if_object();
  const auto* message = object == nullptr ? nullptr : object->if_contains("message");
  if (message == nullptr || !message->is_string())
    return "the container engine returned HTTP status " + std::to_string(answer.status);
  return std::string(message->as_string());
}

std::optional<bool> is_running(const std::expected<http::HttpAnswer, std::string>& inspected) {
  if (!inspected) return std::nullopt;
  boost::system::error_code error;
  const auto body = boost::json::parse(inspected->body, error);
  if (error) return std::nullopt;
  // Podman sets `Running` to false in these states, although the container has not exited.
  const boost::json::value* const status = body.find_pointer("/State/Status", error);
  if (status != nullptr && (*status == "stopping" || *status == "paused")) return true;
  const boost::json::value* const running = body.find_pointer("/State/Running", error);
  return running != nullptr && running->is_bool() ? std::optional(running->get_bool()) : std::nullopt;
}

// Returns whether SIGTERM is pending or arrives within `timeout`. At a shutdown the engine stops first. systemd then
// sends SIGTERM to the remaining processes, and waits up to 90 seconds for them.
bool wait_for_sigterm(std::chrono::milliseconds timeout) {
  sigset_t sigterm;
  ::sigemptyset(&sigterm);
  ::sigaddset(&sigterm, SIGTERM);
  const timespec time{.tv_sec = timeout / 1s, .tv_nsec = timeout % 1s / 1ns};
  return ::sigtimedwait(&sigterm, nullptr, &time) == SIGTERM;
}

/// While a client follows a log, Podman drops the lines that are still unsent 250 ms after the container exits. This
/// class decides when to check for an exit: before the first output and during heavy output. After an exit, the
/// collector reads the remaining lines with `follow=0`.
class Backlog {
 public:
  bool is_time_to_look(std::size_t received) {
    const auto now = std::chrono::steady_clock::now();
    bytes_ += received;
    if (looked_ && (bytes_ < much_output || now - *looked_ < look_interval)) return false;
    bytes_ = 0;
    looked_ = now;
    return true;
  }

 private:
  static constexpr std::size_t much_output = std::size_t{16} << 10;
  static constexpr auto look_interval = 150ms;

  std::size_t bytes_ = 0;
  std::optional<std::chrono::steady_clock::time_point> looked_;
};

class Collecting {
 public:
  Collecting(CollectSpec spec, host::Fd journal, Journal known)
      : spec_(std::move(spec)),
        endpoint_(parse_endpoint(spec_.endpoint).value_or(Endpoint{})),
        file_(std::move(journal)),
        journal_(std::move(known)),
        outputs_{Output(spec_.log_folder, spec_.task + ".stdout", {spec_.max_files, spec_.max_file_bytes}),
                 Output(spec_.log_folder, spec_.task + ".stderr", {spec_.max_files, spec_.max_file_bytes})} {}

  void run() {
    begin();
    if (handover_ && handover_->has_pipe) {
      finish(copy_pipe(spec_, *handover_, [this] { write_journal(file_, journal_); }));
      return;
    }
    auto pause = std::chrono::duration_cast<std::chrono::milliseconds>(first_pause);
    auto last_heard = std::chrono::steady_clock::now();
    while (!journal_.done) {
      const bool heard = follow(true);
      if (journal_.done) return;
      if (heard) last_heard = std::chrono::steady_clock::now();
      if (std::chrono::steady_clock::now() - last_heard > max_outage) return;
      pause = heard ? std::chrono::duration_cast<std::chrono::milliseconds>(first_pause)
                    : std::min<std::chrono::milliseconds>(pause * 2, longest_pause);
      if (heard)
        std::this_thread::sleep_for(pause);
      else if (wait_for_sigterm(pause))
        return;
    }
  }

 private:
  void begin() {
    const bool known = journal_.container == spec_.container;
    for (std::size_t i = 0; i < outputs_.size(); ++i)
      known ? outputs_[i].go_on(journal_.outputs[i]) : outputs_[i].begin_new();
    journal_.container = spec_.container;
    journal_.pid = ::getpid();
    journal_.start_ticks = host::start_ticks(::getpid()).value_or(0);
    journal_.done = false;
    journal_.error.clear();
    note_progress();
  }
  void note_progress() {
    for (std::size_t i = 0; i < outputs_.size(); ++i)
      if (!outputs_[i].catches_up()) journal_.outputs[i] = outputs_[i].progress();
    write_journal(file_, journal_);
  }

  std::expected<http::HttpAnswer, std::string> ask(const std::string& target, core::Duration timeout,
                                                   std::function<bool(std::string_view)> on_chunk) const {
    http::HttpCall call;
    const std::string host = endpoint_.path.empty() ? endpoint_.text().substr(4) : "docker";
    const bool is_tls = spec_.transport != "plain" && endpoint_.path.empty();
    call.tls = {.ca_file = spec_.ca_file,
                .cert_file = spec_.cert_file,
                .key_file = spec_.key_file,
                .skip_verify = spec_.transport == "tls-unverified"};
    call.url = (is_tls ? "https://" : "http://") + host + "/containers/" + spec_.container + target;
    call.unix_socket = endpoint_.path;
    call.timeout = timeout;
    call.on_chunk = std::move(on_chunk);
    return http::request(call);
  }

  std::expected<http::HttpAnswer, std::string> inspect(core::Duration timeout) const {
    return ask("/json", timeout, {});
  }

  // Skips the output that Nomad has already written. Returns whether the engine responded.
  bool skip_nomads_output() {
    Overlap overlap(spec_);
    Splitter splitter(spec_.tty, [&](std::size_t stream, std::string_view message) { overlap.take(stream, message); });
    const auto answer = ask("/logs?stdout=1&stderr=1&timestamps=1&follow=0&since=" + std::to_string(handover_->since),
                            answer_timeout, [&](std::string_view bytes) { return splitter.take(bytes), true; });
    if (!answer || answer->status / 100 == 5) return answer && refused(*answer) && journal_.done;
    splitter.end();
    journal_.outputs = overlap.progress();
    for (std::size_t i = 0; i < outputs_.size(); ++i) outputs_[i].go_on(journal_.outputs[i]);
    write_journal(file_, journal_);
    return true;
  }

  // Returns the Unix time from which the engine must send its output.
  std::int64_t resume_time() const {
    const auto& [out, err] = journal_.outputs;
    if (handover_ && (out.at.empty() || err.at.empty())) return handover_->since;
    const std::int64_t oldest = std::min(out.at.empty() ? unix_seconds(err.at) : unix_seconds(out.at),
                                         err.at.empty() ? unix_seconds(out.at) : unix_seconds(err.at));
    return handover_ ? std::max(oldest, handover_->since) : oldest;
  }

  // Returns whether the engine responded. Sets `journal_.done` when the output is complete.
  bool follow(bool wait) {
    const bool has_position = !journal_.outputs[0].at.empty() || !journal_.outputs[1].at.empty();
    if (handover_ && !has_position && !skip_nomads_output()) return false;
    if (journal_.done) return true;
    const std::string since = std::to_string(resume_time());
    Splitter splitter(spec_.tty, outputs_);
    Backlog backlog;
    const auto answer =
        ask(std::string("/logs?stdout=1&stderr=1&timestamps=1&follow=") + (wait ? "1" : "0") + "&since=" + since,
            wait ? core::Duration{} : answer_timeout, [&](std::string_view bytes) {
              if (wait && backlog.is_time_to_look(bytes.size()) && is_running(inspect(look_timeout)) == false)
                return false;
              splitter.take(bytes);
              note_progress();
              return true;
            });
    splitter.end();
    note_progress();
    for (std::size_t i = 0; i < outputs_.size(); ++i) outputs_[i].go_on(journal_.outputs[i]);
    if (!answer) return false;
    if (answer->status == 404) return finish("");
    if (answer->status / 100 != 2) return refused(*answer);
    return wait ? look() : finish("");
  }

  // Checks whether the response ended because the container exited or because the engine stopped.
  bool look() {
    const auto answer = inspect(answer_timeout);
    if (answer && answer->status == 404) return finish("");
    const std::optional<bool> running = is_running(answer);
    // If the container has exited, read once more with `follow=0`, because the engine may have ended the response
    // before the last lines.
    return running && (*running || follow(false));
  }

  bool refused(const http::HttpAnswer& answer) {
    const std::string message = message_of(answer);
    for (const std::string_view final : {"does not support reading", "not implemented"})
      if (message.find(final) != std::string::npos) return finish(message);
    return true;
  }

  bool finish(std::string error) {
    journal_.done = true;
    journal_.error = std::move(error);
    write_journal(file_, journal_);
    return true;
  }

  CollectSpec spec_;
  std::optional<Handover> handover_ = read_handover(spec_);
  Endpoint endpoint_;
  host::Fd file_;
  Journal journal_;
  std::array<Output, 2> outputs_;
};

// Opens and locks the journal. Returns an empty Fd if another collector holds it for the same container. Waits if the
// holder is still finishing the task's previous container.
host::Fd lock_journal(const CollectSpec& spec) {
  constexpr auto poll_interval = 50ms;
  host::Fd file(::open(spec.journal.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  while (file && ::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    if (const auto other = read_journal(spec.journal); other && other->container == spec.container) return {};
    std::this_thread::sleep_for(poll_interval);
  }
  return file;
}

}  // namespace

std::vector<std::string> to_arguments(const CollectSpec& spec) {
  std::vector<std::string> out{spec.alloc_id,
                               spec.task,
                               spec.endpoint,
                               spec.container,
                               spec.tty ? "tty" : "frames",
                               spec.log_folder,
                               std::to_string(spec.max_files),
                               std::to_string(spec.max_file_bytes),
                               spec.journal};
  if (spec.transport != "plain") out.insert(out.end(), {spec.transport, spec.ca_file, spec.cert_file, spec.key_file});
  return out;
}

std::expected<CollectSpec, std::string> from_arguments(const std::vector<std::string>& arguments) {
  const bool has_tls = arguments.size() == argument_count + tls_argument_count;
  if (arguments.size() != argument_count && !has_tls) return std::unexpected("wrong number of arguments");
  CollectSpec spec{.alloc_id = arguments[0],
                   .task = arguments[1],
                   .endpoint = arguments[2],
                   .container = arguments[3],
                   .tty = arguments[4] == "tty",
                   .log_folder = arguments[5],
                   .journal = arguments[8]};
  if (has_tls) {
    spec.transport = arguments[argument_count];
    spec.ca_file = arguments[argument_count + 1];
    spec.cert_file = arguments[argument_count + 2];
    spec.key_file = arguments[argument_count + 3];
  }
  if (!read_number(arguments[6], spec.max_files) || !read_number(arguments[7], spec.max_file_bytes))
    return std::unexpected("the log limits must be numbers");
  if (const auto endpoint = parse_endpoint(spec.endpoint); !endpoint) return std::unexpected(endpoint.error());
  return spec;
}

int collect_main(int argc, char** argv) {
  ::prctl(PR_SET_NAME, "nomad-collect");
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  auto spec = from_arguments({argv + std::min(argc, 2), argv + argc});
  if (!spec) return 2;
  host::Fd file = lock_journal(*spec);
  if (!file) return 0;
  auto known = read_journal(spec->journal).value_or(Journal{});
  if (known.container == spec->container && known.done) return 0;
  Collecting(std::move(*spec), std::move(file), std::move(known)).run();
  // Skip exit handlers, because the agent's state was never initialized in this process.
  ::_exit(0);
}

}  // namespace io_real::engine
