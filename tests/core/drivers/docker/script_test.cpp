// Script tests of the driver's engine requests and of the events it reports to the client.
#include <algorithm>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "tests/core/drivers/docker/rig.hpp"
#include "tests/support/script.hpp"

namespace tests {
namespace {

class Player {
 public:
  std::string answer(const Command& command) {
    const std::string task = command.args.empty() ? "" : command.args.front();
    const core::world::TaskKey key = DockerJob(task, nullptr).key;
    const auto call = [&](auto what) {
      rig_.with_driver(
          [&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) { what(driver, now, out); });
    };
    if (command.verb == "start")
      rig_.start(DockerJob(task, boost::json::parse(command.get("config", R"({"image":"redis:7"})"))));
    else if (command.verb == "signal")
      call([&](auto& driver, auto now, auto& out) { driver.signal(now, key, command.get("name"), out); });
    else if (command.verb == "kill")
      call([&](auto& driver, auto now, auto& out) { driver.kill(now, key, out); });
    else if (command.verb == "forget")
      call([&](auto& driver, auto now, auto& out) { driver.forget(now, key, out); });
    else if (command.verb == "recover")
      call([&](auto& driver, auto now, auto& out) {
        core::world::TaskHandle handle;
        handle.container = command.get("container");
        driver.recover(now, key, handle, {}, out);
      });
    else
      set(command, task);
    rig_.pass(command.duration("for"));
    return told();
  }

 private:
  void set(const Command& command, const std::string& task) {
    if (command.verb == "life") {
      io_sim::TaskLife& life = rig_.lives[task];
      life.survives = 0;
      if (command.values.contains("runs")) life.runs = command.duration("runs");
      life.exit_code = static_cast<std::int32_t>(command.number("code"));
      life.oom_killed = command.values.contains("oom");
      life.fails_to_start = command.values.contains("fails");
    } else if (command.verb == "agent-restarts") {
      rig_.restart_agent();
    } else if (command.verb == "engine-stops") {
      rig_.engine.stop(rig_.now().instant);
    } else if (command.verb == "engine-starts") {
      rig_.engine.start(rig_.now().instant);
    } else if (command.verb == "registry") {
      rig_.engine.traits().registry_is_up = task == "up";
    } else if (command.verb != "wait") {
      ADD_FAILURE() << "no such command: " << command.verb;
    }
  }
  std::string told() {
    std::string out;
    for (const std::string& request : std::exchange(rig_.asked, {})) out += request + '\n';
    for (const auto& news : std::exchange(rig_.news, {})) out += "  " + text_of(news) + '\n';
    return out;
  }

  DockerRig rig_;
};

class DockerScript : public testing::TestWithParam<Section> {};

TEST_P(DockerScript, DoesWhatTheScriptSays) {
  Player player;
  run_section(GetParam(), [&](const Command& command) { return player.answer(command); });
}

INSTANTIATE_TEST_SUITE_P(Docker, DockerScript, testing::ValuesIn(sections_in("tests/core/drivers/docker")),
                         [](const auto& each) { return each.param.name(); });

}  // namespace
}  // namespace tests
