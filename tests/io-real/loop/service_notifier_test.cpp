// Tests the agent's systemd notifications, using a private socket.
#include "io-real/loop/service_notifier.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "io-real/clock/clock.hpp"
#include "tests/io-real/scratch_folder.hpp"

namespace io_real::loop {
namespace {

using core::world::Phase;
using Notices = std::vector<std::string>;

class NotifySocket {
 public:
  explicit NotifySocket(const std::string& name) : socket_(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = ""};
    const std::size_t length = name.copy(address.sun_path, sizeof address.sun_path);
    if (name.starts_with('@')) address.sun_path[0] = '\0';
    EXPECT_EQ(::bind(socket_, reinterpret_cast<const sockaddr*>(&address),
                     static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length)),
              0);
  }
  ~NotifySocket() { ::close(socket_); }
  NotifySocket(const NotifySocket&) = delete;
  NotifySocket& operator=(const NotifySocket&) = delete;

  /// Returns the notifications received since the last call.
  Notices take() const {
    Notices notices;
    char bytes[4096];
    for (ssize_t count = 0; (count = ::recv(socket_, bytes, sizeof bytes, MSG_DONTWAIT)) > 0;)
      notices.emplace_back(bytes, static_cast<std::size_t>(count));
    return notices;
  }

 private:
  int socket_;
};

class ServiceNotifierTest : public testing::Test {
 protected:
  tests::ScratchFolder folder;
  const std::string path = folder.path() / "notify";
  NotifySocket systemd{path};
  ServiceNotifier notifier{{.notify_socket = path}};
};

TEST_F(ServiceNotifierTest, ReportsEachPhaseOnce) {
  for (const Phase phase : {Phase::starting, Phase::running, Phase::running, Phase::stopping, Phase::stopping})
    notifier.follow(phase);
  EXPECT_EQ(systemd.take(), (Notices{"READY=1", "STOPPING=1"}));
}

TEST_F(ServiceNotifierTest, SaysNothingOfAStartThatFails) {
  notifier.reloading();
  notifier.reloaded("");
  notifier.follow(Phase::stopping);
  notifier.beat();
  EXPECT_EQ(systemd.take(), Notices{});
}

TEST_F(ServiceNotifierTest, DatesAReloadByTheMonotonicClock) {
  notifier.follow(Phase::running);
  systemd.take();
  const auto before = clock::monotonic_now().ns / 1000;
  notifier.reloading();
  const auto after = clock::monotonic_now().ns / 1000;
  const Notices notices = systemd.take();
  const std::string start = "RELOADING=1\nMONOTONIC_USEC=";
  ASSERT_EQ(notices.size(), 1u);
  ASSERT_TRUE(notices[0].starts_with(start)) << notices[0];
  EXPECT_GE(std::stoll(notices[0].substr(start.size())), before);
  EXPECT_LE(std::stoll(notices[0].substr(start.size())), after);
}

TEST_F(ServiceNotifierTest, ShowsTheErrorOfAReloadAsOneShortLine) {
  notifier.follow(Phase::running);
  notifier.reloaded("bad file\nSTOPPING=1");
  notifier.reloaded(std::string(3000, 'x'));
  notifier.reloaded("");
  EXPECT_EQ(systemd.take(), (Notices{"READY=1", "READY=1\nSTATUS=bad file STOPPING=1",
                                     "READY=1\nSTATUS=" + std::string(1024, 'x'), "READY=1\nSTATUS="}));
}

TEST_F(ServiceNotifierTest, FeedsTheWatchdogAndAsksForTimeOnlyWhileItStops) {
  ServiceNotifier watched({.notify_socket = path, .watchdog = std::chrono::seconds(8)});
  EXPECT_EQ(watched.beat_interval(), std::chrono::seconds(2));
  EXPECT_EQ(notifier.beat_interval(), std::chrono::seconds(10));
  for (const Phase phase : {Phase::running, Phase::stopping}) {
    watched.follow(phase);
    watched.beat();
  }
  EXPECT_EQ(systemd.take(),
            (Notices{"READY=1", "WATCHDOG=1", "STOPPING=1", "WATCHDOG=1", "EXTEND_TIMEOUT_USEC=40000000"}));
}

TEST_F(ServiceNotifierTest, FindsTheSocketThatReplacedTheFirst) {
  notifier.follow(Phase::running);
  ASSERT_EQ(::unlink(path.c_str()), 0);
  const NotifySocket second(path);
  notifier.follow(Phase::stopping);
  EXPECT_EQ(second.take(), Notices{"STOPPING=1"});
}

TEST_F(ServiceNotifierTest, SpeaksToAnAbstractSocketAndToNoOtherKind) {
  const NotifySocket abstract('@' + path);
  ServiceNotifier({.notify_socket = '@' + path}).follow(Phase::running);
  EXPECT_EQ(abstract.take(), Notices{"READY=1"});
  EXPECT_TRUE(notifier.is_heard());
  for (const std::string& name : Notices{"", "relative", path + std::string(200, 'x')})
    EXPECT_FALSE(ServiceNotifier({.notify_socket = name}).is_heard()) << name;
}

TEST_F(ServiceNotifierTest, TakesItsVariablesOutOfTheEnvironment) {
  const auto take = [&](const char* microseconds, const std::string& pid) {
    ::setenv("NOTIFY_SOCKET", path.c_str(), 1);
    ::setenv("WATCHDOG_USEC", microseconds, 1);
    ::setenv("WATCHDOG_PID", pid.c_str(), 1);
    return take_service_config();
  };
  EXPECT_EQ(take("5000000", "").notify_socket, path);
  for (const char* const name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"})
    EXPECT_EQ(std::getenv(name), nullptr) << name;
  EXPECT_EQ(take("5000000", "").watchdog, std::chrono::seconds(5));
  EXPECT_EQ(take("5000000", std::to_string(::getpid())).watchdog, std::chrono::seconds(5));
  EXPECT_EQ(take("5000000", std::to_string(::getpid() + 1)).watchdog.count(), 0) << "it is another process's";
  EXPECT_EQ(take("soon", "").watchdog.count(), 0);
}

}  // namespace
}  // namespace io_real::loop
