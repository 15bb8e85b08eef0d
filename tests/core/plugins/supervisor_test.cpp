#include "core/plugins/supervisor.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "core/plugins/log_line.hpp"

namespace core::plugins {
namespace {

template <class Effect>
std::vector<Effect> all_of(const world::Effects& effects) {
  std::vector<Effect> out;
  for (const world::Effect& effect : effects)
    if (const auto* const one = base::get_if<Effect>(&effect)) out.push_back(*one);
  return out;
}

class Supervising : public testing::Test {
 protected:
  void wake() {
    step.now = std::max(step.now, supervisor.deadline());
    supervisor.wake(step);
  }
  world::CallPlugin last_call() const { return all_of<world::CallPlugin>(out).back(); }
  void answer(std::string message) {
    supervisor.handle(step, world::PluginAnswered{last_id, last_call().call, {std::move(message)}, true});
  }
  void introduce() {
    wake();
    supervisor.handle(step, world::PluginStarted{last_id, 7});
    answer(wire::protobuf::encode(info));
  }
  void make_ready() {
    introduce();
    answer("");
    answer("");
    ASSERT_TRUE(supervisor.plugin());
  }
  /// Returns the error that the supervisor reports, if any.
  std::string end(std::string error = "signal: killed") {
    step.news.clear();
    supervisor.handle(step, world::PluginEnded{last_id, std::move(error)});
    return step.news.empty() ? "" : std::get<Supervisor::Failed>(step.news.at(0)).error;
  }
  Duration delay() const { return supervisor.deadline() - step.now; }

  wire::plugin::PluginInfoResponse info{wire::plugin::driver_type, {"v9.0.0", "0.1.0"}, "v1.2.3", "box"};
  Rng rng{1};
  world::Effects out;
  world::PluginId last_id;
  Supervisor::Step step{Instant{1}, rng, out, last_id};
  Supervisor supervisor{{"nomad-driver-box", "/plugins/nomad-driver-box"}, {}};
};

TEST_F(Supervising, ThePluginGetsTheApiVersionInItsOwnSpelling) {
  make_ready();
  EXPECT_EQ(wire::plugin::read<wire::plugin::SetConfigRequest>(last_call().message)->plugin_api_version, "0.1.0");
  EXPECT_EQ(supervisor.plugin()->name, "box");
}

TEST_F(Supervising, AHangAtAnyStageEndsInAKillAndARestart) {
  wake();
  wake();
  EXPECT_TRUE(all_of<world::StopPlugin>(out).at(0).kill);
  EXPECT_EQ(supervisor.deadline(), Instant::never());
  EXPECT_EQ(end(), "no handshake received within 1m0s");

  introduce();
  wake();
  EXPECT_EQ(end(), "the plugin did not respond to ConfigSchema within 30s");

  make_ready();
  wake();
  answer("");
  wake();
  EXPECT_TRUE(supervisor.plugin());
  wake();
  EXPECT_EQ(all_of<world::StopPlugin>(out).size(), 3U);
  EXPECT_EQ(end(), "the plugin did not respond to PluginInfo within 30s");
  make_ready();
  EXPECT_EQ(supervisor.plugin()->id, world::PluginId{4});
}

TEST_F(Supervising, TheDelayGrowsUntilThePluginHasRunForAWhile) {
  for (int crash = 0; crash < 10; ++crash) {
    make_ready();
    end();
  }
  EXPECT_GE(delay(), 30s);
  EXPECT_LE(delay(), 1min);
  make_ready();
  step.now += Supervisor::stable_after;
  end();
  EXPECT_LE(delay(), 500ms);
}

TEST_F(Supervising, TheSameFailureIsReportedOnceWithWhatThePluginPrinted) {
  for (const char* const reported : {"exit status 127: libnvidia-ml.so.1: not found", ""}) {
    wake();
    supervisor.handle(step, world::PluginLogged{last_id, {"libnvidia-ml.so.1: not found"}});
    EXPECT_EQ(end("exit status 127"), reported);
  }
  make_ready();
  supervisor.handle(step, world::PluginLogged{last_id, {"panic: nil map", "", "goroutine 1 [running]:"}});
  EXPECT_EQ(end("exit status 2"), "exit status 2: panic: nil map");
}

TEST_F(Supervising, APluginMayNotChangeItsName) {
  make_ready();
  end();
  info.name = "docker";
  introduce();
  EXPECT_TRUE(end().contains(R"(from "box" to "docker")"));
}

TEST_F(Supervising, ADriverThatIgnoresShutdownIsStoppedAnyway) {
  make_ready();
  supervisor.stop(step);
  EXPECT_TRUE(last_call().method.ends_with("Driver/Shutdown"));
  EXPECT_TRUE(all_of<world::StopPlugin>(out).empty());
  wake();
  EXPECT_FALSE(all_of<world::StopPlugin>(out).at(0).kill);
  EXPECT_EQ(end(), "");
  EXPECT_TRUE(supervisor.is_stopped());
  EXPECT_EQ(supervisor.deadline(), Instant::never());
}

TEST(PluginIdentity, WhatCannotBeUsedIsRefused) {
  EXPECT_TRUE(identity_of({1, {"v0.1.0"}, "1", "a"}).error().contains("neither a task driver nor a device plugin"));
  EXPECT_TRUE(identity_of({2, {"v0.1.0"}, "1", "a\nb"}).error().contains("printable"));
  EXPECT_TRUE(identity_of({2, {"v0.1.0"}, "new", "a"}).error().contains("not a version number"));
  EXPECT_TRUE(identity_of({3, {"v0.2.0"}, "1", "a"}).error().contains("API versions [v0.2.0]"));
  EXPECT_TRUE(is_older("v0.9.0", "0.10.0"));
}

TEST(PluginLog, APluginCannotForgeLinesOrFields) {
  const LogLine line = read_log_line("box", R"({"@level":"warn","@message":"a\n[ERROR] b","plugin":"x","k\n":[1]})");
  EXPECT_EQ(line.logged.level, world::LogLevel::warn);
  EXPECT_EQ(line.logged.message, "a [ERROR] b");
  std::string fields;
  for (const world::LogField& field : line.logged.fields) fields += field.key + '=' + field.value + ';';
  EXPECT_EQ(fields, "plugin=box;@plugin=x;k =[1];");
  EXPECT_EQ(read_log_line("box", "[INFO]  up").logged.message, "up");
  EXPECT_FALSE(read_log_line("box", "{broken").has_level);
}

TEST(PluginChannel, EachCallEndsOnceWhateverThePluginSends) {
  using Seen = std::vector<std::string>;
  Seen seen;
  world::Effects out;
  Channel<Seen> channel;
  const auto note = [](Seen& into, const Answer& answer) { into.push_back(answer.message + answer.error); };
  const world::PluginId id{5};
  channel.call({}, out, "/S/Early", "", 1s, note);
  channel.wake(seen, {}, out);
  channel.open(id);
  const auto twice = channel.call({}, out, "/S/Twice", "", 1s, note);
  const auto empty = channel.call({}, out, "/S/Empty", "", 1s, note);
  const auto stream = channel.stream(out, "/S/Stream", "", note);
  channel.cancel(out, channel.call({}, out, "/S/Cancelled", "", 1s, note));
  channel.handle(seen, world::PluginAnswered{world::PluginId{6}, twice, {"another plugin's"}, true});
  for (int time = 0; time < 2; ++time) channel.handle(seen, world::PluginAnswered{id, twice, {"a", "b"}, true});
  channel.handle(seen, world::PluginAnswered{id, empty, {}, true});
  channel.handle(seen, world::PluginAnswered{id, stream, {"c", "d"}});
  EXPECT_TRUE(channel.handle(seen, world::PluginEnded{id, "gone"}));
  EXPECT_EQ(seen, (Seen{"the plugin is not running", "a", "the plugin ended Empty without a response", "c", "d",
                        "the plugin exited: gone"}));
  EXPECT_EQ(channel.deadline(), Instant::never());
}

}  // namespace
}  // namespace core::plugins
