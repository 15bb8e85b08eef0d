// Tests interactive exec sessions: input, output, terminals and flow control.
#include <sys/types.h>
#include <sys/wait.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "io-real/host/programs/sessions.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

namespace world = core::world;

class SessionsTest : public testing::Test {
 protected:
  void SetUp() override {
    agent_.carry_out(world::MakeAllocDir{"alloc-1", {"web"}, ""});
    agent_.wait_for<world::AllocDirMade>();
    world::StartTask start{.key = key_, .driver = "raw_exec", .command = "/bin/sleep", .args = {"1000"}};
    start.env = {{"PATH", "/usr/bin:/bin"}, {"SHOP", "open"}};
    agent_.carry_out(start);
    agent_.wait_for<world::TaskStarted>();
  }

  /// Runs the event loop until `done` returns true or a timeout expires.
  void run_until(const std::function<bool()>& done) {
    const auto end = std::chrono::steady_clock::now() + patience;
    while (!done() && std::chrono::steady_clock::now() < end) {
      loop_.restart();
      loop_.run_for(std::chrono::milliseconds(20));
    }
    EXPECT_TRUE(done());
  }
  void open(const std::string& script, bool tty = false) {
    sessions_.carry_out(world::OpenSession{{1}, key_, {"sh", "-c", script}, {}, "", tty});
  }
  void send(std::string bytes, bool ends = false) {
    sessions_.carry_out(world::SendToSession{{1}, std::move(bytes), ends});
  }
  void take(const world::Event& event) {
    if (const auto* output = core::base::get_if<world::SessionOutput>(&event)) {
      (output->is_error ? errors_ : output_) += output->bytes;
      ++(output->bytes.empty() ? inputs_taken_ : outputs_);
      if (takes_outputs_ && !output->bytes.empty()) send("");
    }
    if (const auto* ended = core::base::get_if<world::SessionEnded>(&event)) ended_ = *ended;
  }

  Sandbox sandbox_;
  Agent agent_{sandbox_.config()};
  const world::TaskKey key_{"alloc-1", "web"};
  boost::asio::io_context loop_;
  Sessions sessions_{loop_, sandbox_.config().state_dir, [this](const world::Event& event) { take(event); }};
  bool takes_outputs_ = true;
  std::string output_;
  std::string errors_;
  int outputs_ = 0;
  int inputs_taken_ = 0;
  std::optional<world::SessionEnded> ended_;
};

TEST_F(SessionsTest, HaveTheTasksEnvironmentAndBothOutputs) {
  open("echo $SHOP; echo no >&2; cat; exit 7");
  send("hello\n");
  send("", true);
  run_until([&] { return ended_.has_value(); });
  EXPECT_EQ(ended_->exit_code, 7);
  EXPECT_EQ(ended_->error, "");
  EXPECT_EQ(output_, "open\nhello\n");
  EXPECT_EQ(errors_, "no\n");
  EXPECT_EQ(inputs_taken_, 1);
}

TEST_F(SessionsTest, WaitForWhoeverTakesTheirOutput) {
  takes_outputs_ = false;
  open("head -c 1000000 /dev/zero");
  run_until([&] { return outputs_ == 8; });
  loop_.restart();
  loop_.run_for(std::chrono::milliseconds(100));
  EXPECT_EQ(outputs_, 8);
  EXPECT_FALSE(ended_);
  takes_outputs_ = true;
  for (int taken = 0; taken < 8; ++taken) send("");
  run_until([&] { return ended_.has_value(); });
  EXPECT_EQ(output_.size(), 1'000'000U);
}

TEST_F(SessionsTest, TellWhenTheirInputIsTaken) {
  open("sleep 0.2; wc -c");
  send(std::string(1'000'000, 'x'));
  loop_.run_for(std::chrono::milliseconds(50));
  EXPECT_EQ(inputs_taken_, 0);
  send("", true);
  run_until([&] { return ended_.has_value(); });
  EXPECT_EQ(inputs_taken_, 1);
  EXPECT_EQ(output_, "1000000\n");
}

TEST_F(SessionsTest, HaveATerminalWithANameInATasksOwnRoot) {
  if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
  const world::StartTask start = isolated_task("exec sleep 1000");
  agent_.carry_out(world::MakeAllocDir{start.key.alloc_id, {"web"}, ""});
  agent_.carry_out(start);
  agent_.wait_for<world::TaskStarted>();
  sessions_.carry_out(world::OpenSession{{1}, start.key, {"/bin/sh", "-c", "tty >$(tty)"}, {}, "", true});
  run_until([&] { return ended_.has_value(); });
  EXPECT_EQ(output_, "/dev/pts/0\r\n");
}

TEST_F(SessionsTest, CanHaveATerminalOfAnySize) {
  open("test -t 0 && stty size", true);
  sessions_.carry_out(world::ResizeSession{{1}, 40, 120});
  run_until([&] { return ended_.has_value(); });
  // The command may read the size before it is set.
  EXPECT_TRUE(output_ == "40 120\r\n" || output_ == "0 0\r\n") << output_;
  EXPECT_EQ(ended_->exit_code, 0);
}

TEST_F(SessionsTest, EndWithoutAWordWhenTheyAreClosed) {
  open("echo $$; sleep 1000");
  run_until([&] { return output_.ends_with("\n"); });
  const auto pid = static_cast<pid_t>(std::stol(output_));
  sessions_.carry_out(world::CloseSession{{1}});
  run_until([&] {
    ::waitpid(pid, nullptr, WNOHANG);  // the test program adopts orphans (main.cpp)
    return ::kill(pid, 0) != 0;
  });
  EXPECT_FALSE(ended_);
}

TEST_F(SessionsTest, SayWhyACommandCannotRun) {
  sessions_.carry_out(world::OpenSession{.session = {1}, .inside = key_, .argv = {"nosuch"}});
  run_until([&] { return ended_.has_value(); });
  EXPECT_EQ(ended_->error, "exec: \"nosuch\": executable file not found in $PATH");
  ended_.reset();
  sessions_.carry_out(world::OpenSession{.session = {1}, .inside = {"alloc-1", "other"}, .argv = {"true"}});
  run_until([&] { return ended_.has_value(); });
  EXPECT_EQ(ended_->error, "the task is not running");
}

}  // namespace
}  // namespace io_real::host
