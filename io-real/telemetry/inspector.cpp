#include "io-real/telemetry/inspector.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <system_error>
#include <thread>
#include <utility>

#include "io-real/telemetry/cpu_profile.hpp"
#include "io-real/telemetry/host_report.hpp"
#include "io-real/telemetry/log_reader.hpp"
#include "io-real/telemetry/own_process.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::telemetry {
namespace world = core::world;

class Inspector::Job {
 public:
  Job(Inspector& owner, world::InspectProcess what)
      : owner_(owner), what_(std::move(what)), thread_([this](const std::stop_token& stop) { run(stop); }) {}

  bool is_done() const { return done_; }
  void end() { thread_.request_stop(); }
  void go_on() {
    const std::scoped_lock lock(mutex_);
    may_continue_ = true;
    changed_.notify_one();
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Result = std::expected<std::string, std::string>;

  void run(const std::stop_token& stop) {
    const Result result = produce(stop);
    world::ProcessInspected answer{what_.token, result.value_or(""), false, result ? "" : result.error()};
    if (what_.what == world::Inspection::usage) answer.figures = process_figures();
    if (!stop.stop_requested()) owner_.report_(std::move(answer));
    done_ = true;
  }

  Result produce(const std::stop_token& stop) {
    switch (what_.what) {
      case world::Inspection::command_line:
        return command_line();
      case world::Inspection::host:
        return host_report();
      case world::Inspection::memory:
        return formatted(memory_profile());
      case world::Inspection::threads:
        return formatted(thread_profile());
      case world::Inspection::cpu:
        return sample_cpu(stop);
      case world::Inspection::trace:
        if (!owner_.trace_.start()) return std::unexpected("tracing is already enabled");
        sleep_until(Clock::now() + what_.duration, stop);
        return owner_.trace_.finish();
      case world::Inspection::log_file:
      case world::Inspection::journal:
        return export_log(stop);
      case world::Inspection::usage:
        break;
    }
    return "";
  }

  std::string formatted(const Profile& profile) const { return what_.as_text ? as_text(profile) : encode(profile); }

  void sleep_until(Clock::time_point time, const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, stop, time, [] { return false; });
  }

  Result sample_cpu(const std::stop_token& stop) {
    const auto until = Clock::now() + what_.duration;
    const auto profile = cpu_profile([&] {
      sleep_until(std::min(until, Clock::now() + std::chrono::milliseconds(100)), stop);
      return !stop.stop_requested() && Clock::now() < until;
    });
    if (!profile) return std::unexpected(profile.error());
    return encode(*profile);
  }

  Result export_log(const std::stop_token& stop) {
    LogReader reader;
    const auto opened =
        what_.what == world::Inspection::journal ? reader.open_journal(what_) : reader.open_file(owner_.log_file_);
    if (!opened) return std::unexpected(opened.error());
    // Send an empty first part to confirm that the log is open, because `journalctl --follow` may print nothing for a
    // long time.
    Result part = "";
    while (hand_over(*part, stop)) {
      part = reader.read(stop);
      if (!part || part->empty()) break;
    }
    return part;
  }

  // Sends one part to core and waits for ContinueInspection. Returns false if the inspection was cancelled.
  bool hand_over(const std::string& part, const std::stop_token& stop) {
    owner_.report_(world::ProcessInspected{what_.token, part, true});
    std::unique_lock lock(mutex_);
    return changed_.wait(lock, stop, [this] { return std::exchange(may_continue_, false); });
  }

  Inspector& owner_;
  world::InspectProcess what_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  bool may_continue_ = false;  // guarded by mutex_
  std::atomic<bool> done_ = false;
  std::jthread thread_;  // declared last because it uses the other members
};

Inspector::Inspector(std::string log_file, Report report)
    : log_file_(std::move(log_file)), report_(std::move(report)) {}
Inspector::~Inspector() = default;

void Inspector::carry_out(const world::InspectProcess& effect) {
  std::erase_if(jobs_, [](const auto& job) { return job.second->is_done(); });
  const thread::SignalsBlocked blocked;
  try {
    jobs_.emplace(effect.token, std::make_unique<Job>(*this, effect));
  } catch (const std::system_error& error) {
    report_(world::ProcessInspected{effect.token, "", false, std::string("failed to start a thread: ") + error.what()});
  }
}

void Inspector::carry_out(const world::ContinueInspection& effect) {
  if (const auto job = jobs_.find(effect.token); job != jobs_.end()) job->second->go_on();
}

void Inspector::carry_out(const world::EndInspection& effect) {
  if (const auto job = jobs_.find(effect.token); job != jobs_.end()) job->second->end();
}

}  // namespace io_real::telemetry
