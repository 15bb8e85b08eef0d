// Tests the fingerprint and start requests of raw_exec.
#include <gtest/gtest.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/drivers/driver.hpp"

namespace tests {
namespace {

using namespace core;
namespace json = boost::json;

struct Order {
  model::Allocation alloc;
  model::TaskGroup group;
  model::Task task;

  Order() {
    task.driver = "raw_exec";
    task.user = "nobody";
  }
  // Starts a task with this `config` and returns the effects and driver events.
  std::pair<world::Effects, std::vector<drivers::News>> start(json::value config) {
    const auto driver = drivers::find_row("raw_exec")->make({});
    std::pair<world::Effects, std::vector<drivers::News>> said;
    drivers::Out out{said.first, said.second};
    driver->start({},
                  {.key = {"a1", "t"},
                   .alloc = alloc,
                   .group = group,
                   .task = task,
                   .config = std::move(config),
                   .env = {{"COLOR", "blue"}},
                   .alloc_dir = "/var/allocs/a1",
                   .mounts = {},
                   .limits = {.cpu_mhz = 100},
                   .logs = {.max_files = 3, .max_file_bytes = 1024}},
                  out);
    return said;
  }
  std::string error(json::value config) {
    const auto said = start(std::move(config));
    const auto* refused = said.second.empty() ? nullptr : core::base::get_if<drivers::NotStarted>(&said.second[0]);
    if (refused == nullptr) return "accepted";
    EXPECT_TRUE(refused->why.invalid);
    return refused->why.error;
  }
};

TEST(RawExec, AsksTheHostForTheTask) {
  const auto [effects, news] = Order{}.start(json::object{{"command", "/bin/run"}, {"args", json::array{"-p", 7}}});
  ASSERT_EQ(effects.size(), 1u);
  const auto& start = core::base::get<world::StartTask>(effects[0]);
  EXPECT_EQ(start.key, (world::TaskKey{"a1", "t"}));
  EXPECT_EQ(start.command, "/bin/run");
  EXPECT_EQ(start.args, (std::vector<std::string>{"-p", "7"}));
  EXPECT_EQ(start.env, (std::map<std::string, std::string>{{"COLOR", "blue"}}));
  EXPECT_EQ(start.user, "nobody");
  EXPECT_EQ(start.log_max_files, 3u);
  EXPECT_EQ(start.log_max_file_bytes, 1024u);
  EXPECT_FALSE(start.isolation);
  EXPECT_TRUE(news.empty());
}

TEST(RawExec, RefusesWhatItDoesNotKnow) {
  Order order;
  EXPECT_NE(order.error(nullptr).find("Missing required argument"), std::string::npos);
  EXPECT_NE(order.error(json::array{}).find("an object is required"), std::string::npos);
  EXPECT_NE(order.error(json::object{{"command", "x"}, {"image", "y"}}).find("named \"image\""), std::string::npos);
  EXPECT_NE(order.error(json::object{{"command", json::array{}}}).find("a string is required"), std::string::npos);
  EXPECT_NE(order.error(json::object{{"command", "x"}, {"args", "y"}}).find("list of string required"),
            std::string::npos);
  EXPECT_EQ(order.error(json::object{{"command", ""}}), "command is a required parameter");
  const auto relative = order.start(json::object{{"command", "x"}, {"work_dir", "local"}}).second;
  EXPECT_TRUE(
      core::base::get<drivers::NotStarted>(relative.at(0)).why.error.ends_with("work_dir must be an absolute path"));
  EXPECT_EQ(order.error(json::object{{"command", "x"}, {"args", nullptr}}), "accepted");
}

TEST(RawExec, IsThereWhenItIsSwitchedOn) {
  const auto detected = [](const drivers::Setup& setup) {
    world::Effects effects;
    std::vector<drivers::News> news;
    drivers::Out out{effects, news};
    drivers::find_row("raw_exec")->make(setup)->begin({}, {}, out);
    return core::base::get<drivers::Found>(news.at(0)).detected;
  };
  EXPECT_FALSE(detected({}));
  EXPECT_TRUE(detected({.plugin = json::object{{"enabled", true}}}));
  EXPECT_TRUE(detected({.options = {{"driver.raw_exec.enable", "1"}}}));
  EXPECT_FALSE(detected({.plugin = json::object{{"enabled", false}}, .options = {{"driver.raw_exec.enable", "1"}}}));
}

}  // namespace
}  // namespace tests
