// Runs a process-based driver on a fake host, to test its fingerprint and start requests.
#pragma once

#include <string>
#include <variant>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "core/drivers/driver.hpp"

namespace core::drivers {

class ProcessRig {
 public:
  explicit ProcessRig(const std::string& driver, const std::string& plugin = "null") {
    setup.plugin = boost::json::parse(plugin);
    setup.alloc_dir = "/srv/allocs";
    driver_ = find_row(driver)->make(setup);
    host.is_root = true;
    host.attributes["unique.cgroup.mountpoint"] = "/sys/fs/cgroup";
    task.name = "web";
    task.driver = driver;
    limits = {.cpu_mhz = 500, .memory_mb = 256};
  }

  Found find() {
    world::Effects effects;
    std::vector<News> news;
    Out out{effects, news};
    driver_->begin({}, host, out);
    EXPECT_EQ(news.size(), 1u);
    return core::base::get<Found>(news.at(0));
  }

  /// Returns the driver's start request, or its error.
  std::variant<world::StartTask, Refused> start(const std::string& config) {
    world::Effects effects;
    std::vector<News> news;
    Out out{effects, news};
    const model::TaskGroup group;
    driver_->start({},
                   {.key = {"alloc-1", "web"},
                    .alloc = alloc,
                    .group = group,
                    .task = task,
                    .config = boost::json::parse(config),
                    .env = {},
                    .alloc_dir = "/srv/allocs/alloc-1",
                    .mounts = {},
                    .limits = limits,
                    .logs = {},
                    .dns = dns},
                   out);
    if (!news.empty()) return core::base::get<NotStarted>(news.front()).why;
    return core::base::get<world::StartTask>(effects.at(0));
  }
  world::StartTask started(const std::string& config) {
    auto result = start(config);
    if (const auto* refused = core::base::get_if<Refused>(&result)) {
      ADD_FAILURE() << refused->error;
      return {};
    }
    return core::base::get<world::StartTask>(std::move(result));
  }
  std::string refusal(const std::string& config) {
    const auto result = start(config);
    const auto* refused = core::base::get_if<Refused>(&result);
    return refused == nullptr ? "(it started)" : refused->error;
  }
  world::Effects signal(const std::string& name) {
    world::Effects effects;
    std::vector<News> news;
    Out out{effects, news};
    driver_->signal({}, {"alloc-1", "web"}, name, out);
    return effects;
  }

  Setup setup;
  world::HostFingerprinted host;
  model::Allocation alloc;
  model::Task task;
  world::TaskLimits limits;
  model::DnsConfig dns;

 private:
  std::unique_ptr<Driver> driver_;
};

}  // namespace core::drivers
