#include "agent/cli/allocs/task_session.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <thread>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "agent/cli/allocs/terminal.hpp"
#include "core/base/base64.hpp"

namespace agent::cli {
namespace {

constexpr std::chrono::seconds heartbeat{10};  // keeps proxies from closing an idle connection

/// State shared by the input thread and the connection thread. The input thread can live longer, because it blocks on
/// stdin.
struct SharedInput {
  std::atomic<bool> left = false;  // the user typed the escape sequence
};

void send_input(const std::function<std::optional<std::string>()>& read, EscapeFilter escapes,
                const io_real::net::http::WebSocketCall::Send& send, const std::shared_ptr<SharedInput>& shared) {
  while (const auto bytes = read()) {
    const std::string wanted = escapes.take(*bytes);
    if (!wanted.empty())
      send(boost::json::serialize(
          boost::json::object{{"stdin", boost::json::object{{"data", core::base::to_base64(wanted)}}}}));
    if (escapes.ended()) {
      shared->left = true;
      return;
    }
  }
  send(R"({"stdin":{"close":true}})");
}

class ExecSession {
 public:
  ExecSession(Call& call, const TaskSessionFlags& flags) : call_(call), flags_(flags) {}

  int run(const std::string& path, Query query) {
    query["tty"] = flags_.tty ? "true" : "false";
    io_real::net::http::WebSocketCall talk = call_.api().websocket(path, query);
    talk.opened = [this](const auto& send) { begin(send); };
    talk.on_message = [this](std::string_view message) { take(message); };
    talk.at_intervals = [this] { return look_around(); };
    Terminal* const terminal = flags_.tty ? call_.io().terminal.get() : nullptr;
    if (terminal != nullptr) terminal->make_raw();
    const auto closed = call_.io().talk(std::move(talk));
    if (terminal != nullptr) terminal->restore();
    if (shared_->left) {
      call_.io().err("\nConnection closed\n");
      return 1;
    }
    if (exit_code_) return *exit_code_;
    const std::string why = !closed                   ? closed.error()
                            : !closed->reason.empty() ? closed->reason
                                                      : "websocket closed before receiving exit code";
    return call_.fail("failed to exec into task: " + why);
  }

 private:
  void begin(const io_real::net::http::WebSocketCall::Send& send) {
    send_ = send;
    last_sent_ = call_.io().now();
    tell_size();
    const char escape = flags_.tty && flags_.escape != "none" && !flags_.escape.empty() ? flags_.escape[0] : '\0';
    if (!flags_.input || !call_.io().read_some) return send(R"({"stdin":{"close":true}})");
    std::thread(send_input, call_.io().read_some, EscapeFilter(escape), send, shared_).detach();
  }
  void tell_size() {
    const Terminal* const terminal = flags_.tty ? call_.io().terminal.get() : nullptr;
    if (terminal == nullptr || terminal->size() == size_) return;
    size_ = terminal->size();
    send_(boost::json::serialize(
        boost::json::object{{"tty_size", boost::json::object{{"height", size_.rows}, {"width", size_.columns}}}}));
  }
  bool look_around() {
    tell_size();
    constexpr std::int64_t interval = std::chrono::nanoseconds(heartbeat).count();
    if (call_.io().now() - last_sent_ >= interval) {
      last_sent_ = call_.io().now();
      send_("{}");
    }
    return !shared_->left;
  }
  void take(std::string_view message) {
    const auto said = parse_json(message);
    if (!said) return;
    const auto bytes = [&](const char* which) {
      return core::base::from_base64(text(at(*said, {which, "data"}))).value_or("");
    };
    if (const std::string out = bytes("stdout"); !out.empty()) call_.io().out(out);
    if (const std::string err = bytes("stderr"); !err.empty()) call_.io().err(err);
    if (truth(*said, "exited")) exit_code_ = static_cast<int>(number(at(*said, {"result", "exit_code"})));
  }

  Call& call_;
  const TaskSessionFlags& flags_;
  io_real::net::http::WebSocketCall::Send send_;
  TerminalSize size_;
  std::int64_t last_sent_ = 0;
  std::optional<int> exit_code_;
  std::shared_ptr<SharedInput> shared_ = std::make_shared<SharedInput>();
};

}  // namespace

void TaskSessionFlags::add_to(Call& call) {
  tty = call.io().terminal != nullptr;
  call.flags.add("i", input, "Pass standard input to the command. Default true.");
  call.flags.add("t", tty, "Allocate a pseudo-terminal. Default true if standard input and output are terminals.");
  call.flags.add("e", escape,
                 "Escape character for -t. Type it at the start of a line, followed by a dot, to close the session. "
                 "Default \"~\"; \"none\" disables it.");
  call.flags.add("task", task, "The task to run the command in.");
  call.flags.add("group", group, "When a job is given, use an allocation of this group.");
}

std::string TaskSessionFlags::mistake() const {
  if (tty && !input) return "-i must be enabled if running with tty";
  return escape != "none" && escape.size() > 1 ? "-e requires 'none' or a single character" : "";
}

int talk_to_task(Call& call, const TaskSessionFlags& flags, const std::string& path, Query query) {
  return ExecSession(call, flags).run(path, std::move(query));
}

}  // namespace agent::cli
