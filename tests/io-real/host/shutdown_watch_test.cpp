// Tests which signals a supervisor treats as a shutdown, and which signal its task then receives.
#include "io-real/host/supervisor/shutdown_watch.hpp"

#include <gtest/gtest.h>

namespace io_real::host {
namespace {

constexpr StopSpec interrupt_then_kill{.signal = SIGINT, .timeout_ms = 5000};
constexpr std::uint32_t systemd_pid = 1;

signalfd_siginfo signal_from(std::uint32_t sender, int signal) {
  signalfd_siginfo info{};
  info.ssi_signo = static_cast<std::uint32_t>(signal);
  info.ssi_pid = sender;
  return info;
}

TEST(ShutdownWatch, ListensForTheSignalsOfBothKindsOfShutdown) {
  sigset_t set;
  ::sigemptyset(&set);
  ShutdownWatch::add_signals(set);
  EXPECT_EQ(::sigismember(&set, SIGCONT), 1);
  EXPECT_EQ(::sigismember(&set, SIGTERM), 1);
}

TEST(ShutdownWatch, SignalsTheTaskOnceAndKillsItOnceAfterItsTimeout) {
  ShutdownWatch watch(interrupt_then_kill, true);
  EXPECT_FALSE(watch.is_stopping());
  EXPECT_EQ(watch.hear(signal_from(systemd_pid, SIGCONT), 1000), SIGINT);
  EXPECT_TRUE(watch.is_stopping());
  EXPECT_EQ(watch.hear(signal_from(systemd_pid, SIGCONT), 2000), std::nullopt) << "systemd sends it twice";
  EXPECT_FALSE(watch.take_kill(5999));
  EXPECT_TRUE(watch.take_kill(6000));
  EXPECT_FALSE(watch.take_kill(6001));
  EXPECT_TRUE(watch.is_stopping());
}

TEST(ShutdownWatch, SleepsNoLongerThanUntilTheKill) {
  ShutdownWatch watch(interrupt_then_kill, true);
  EXPECT_EQ(watch.sleep_ms(0, 3000), 3000);
  watch.hear(signal_from(systemd_pid, SIGCONT), 0);
  EXPECT_EQ(watch.sleep_ms(0, 3000), 3000);
  EXPECT_EQ(watch.sleep_ms(4000, 3000), 1000);
  EXPECT_EQ(watch.sleep_ms(9000, 3000), 0) << "a negative timeout would make poll wait for ever";
  ASSERT_TRUE(watch.take_kill(9000));
  EXPECT_EQ(watch.sleep_ms(9000, 3000), 3000);
}

TEST(ShutdownWatch, InTheScopeIgnoresAllButSigcontFromSystemd) {
  ShutdownWatch watch(interrupt_then_kill, true);
  for (const auto& signal : {signal_from(77, SIGCONT), signal_from(systemd_pid, SIGTERM), signal_from(77, SIGCHLD)})
    EXPECT_EQ(watch.hear(signal, 0), std::nullopt);
  EXPECT_FALSE(watch.is_stopping());
  EXPECT_FALSE(watch.had_sigterm(0));
  EXPECT_FALSE(watch.take_kill(1'000'000));
}

TEST(ShutdownWatch, OutsideTheScopeOnlyRemembersARecentSigterm) {
  ShutdownWatch watch(interrupt_then_kill, false);
  EXPECT_EQ(watch.hear(signal_from(systemd_pid, SIGCONT), 0), std::nullopt);
  EXPECT_FALSE(watch.had_sigterm(0));
  EXPECT_EQ(watch.hear(signal_from(77, SIGTERM), 1000), std::nullopt);
  EXPECT_TRUE(watch.had_sigterm(91'000)) << "systemd kills 90 s after its SIGTERM";
  EXPECT_FALSE(watch.had_sigterm(200'000));
  watch.hear(signal_from(systemd_pid, SIGTERM), 200'000);
  EXPECT_TRUE(watch.had_sigterm(200'000));
  EXPECT_FALSE(watch.is_stopping());
  EXPECT_FALSE(watch.take_kill(1'000'000));
}

}  // namespace
}  // namespace io_real::host
