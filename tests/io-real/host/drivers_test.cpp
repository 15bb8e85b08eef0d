// Tests the drivers on a real host with their real programs.
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <optional>
#include <thread>

#include <boost/json/parse.hpp>

#include "core/drivers/driver.hpp"
#include "io-real/host/system/files.hpp"
#include "tests/io-real/host/host_fixture.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

using namespace core::world;
using namespace std::chrono_literals;

class DriversTest : public HostTest {
 protected:
  void SetUp() override {
    if (!tests::can_mount_in_namespaces()) GTEST_SKIP() << "needs mounts and namespaces";
    agent.emplace(sandbox.config());
    make_alloc_dir(*agent);
  }
  // scripts/setup installs the drivers' programs, so an unhealthy driver fails the test.
  void use(const std::string& name) {
    driver_name = name;
    driver = core::drivers::find_row(name)->make({.alloc_dir = sandbox.config().alloc_dir});
    agent->carry_out(FingerprintHost{HostToken{1}, driver->probes()});
    Effects effects;
    std::vector<core::drivers::News> news;
    core::drivers::Out out{effects, news};
    driver->begin({}, agent->wait_for<HostFingerprinted>(), out);
    const auto& found = core::base::get<core::drivers::Found>(news.at(0));
    ASSERT_TRUE(found.healthy) << "driver " << name << ": " << found.health_description;
    attributes = found.attributes;
  }
  void start(const std::string& config, std::int64_t memory_mb = 256) {
    core::model::Allocation alloc;
    core::model::TaskGroup group;
    core::model::Task task;
    task.name = "web";
    task.driver = driver_name;
    Effects effects;
    std::vector<core::drivers::News> news;
    core::drivers::Out out{effects, news};
    driver->start({},
                  {.key = key,
                   .alloc = alloc,
                   .group = group,
                   .task = task,
                   .config = boost::json::parse(config),
                   .env = {},
                   .alloc_dir = alloc_root(),
                   .mounts = {},
                   .limits = {.cpu_mhz = 500, .memory_mb = memory_mb},
                   .logs = {}},
                  out);
    ASSERT_TRUE(news.empty()) << core::base::get<core::drivers::NotStarted>(news[0]).why.error;
    agent->carry_out(core::base::get<StartTask>(effects.at(0)));
    agent->wait_for<TaskStarted>();
  }

  TaskKey key{alloc_id, "web"};
  std::optional<Agent> agent;
  std::string driver_name;
  std::unique_ptr<core::drivers::Driver> driver;
  std::map<std::string, std::string> attributes;
};

TEST_F(DriversTest, ExecRunsAProgramOfTheHosts) {
  ASSERT_NO_FATAL_FAILURE(use("exec"));
  start(R"({"command": "sh", "args": ["-c", "id -un; pwd"]})");
  EXPECT_EQ(agent->wait_for<TaskExited>().exit_code, 0);
  EXPECT_EQ(log("web.stdout.0"), "nobody\n/\n");
}

TEST_F(DriversTest, JavaRunsAClass) {
  ASSERT_NO_FATAL_FAILURE(use("java"));
  EXPECT_FALSE(attributes.at("driver.java.version").empty());
  // Use a built-in Java class that has a main method.
  start(R"({"class": "sun.security.tools.keytool.Main", "args": ["-help"], "jvm_options": ["-Xmx64m"]})");
  EXPECT_EQ(agent->wait_for<TaskExited>().exit_code, 0) << log("web.stderr.0");
  EXPECT_NE((log("web.stdout.0") + log("web.stderr.0")).find("keytool"), std::string::npos);
}

TEST_F(DriversTest, QemuStartsAMachineThatListensToItsMonitor) {
  ASSERT_NO_FATAL_FAILURE(use("qemu"));
  EXPECT_FALSE(attributes.at("driver.qemu.version").empty());
  std::ofstream(alloc_root() / "web/local/disk.img") << std::string(1024 * 1024, '\0');
  start(R"({"image_path": "local/disk.img", "graceful_shutdown": true,
            "args": ["-net", "none"]})",
        128);
  const auto monitor = alloc_root() / "web/qm.sock";
  for (int tries = 0; tries < 3000 && !std::filesystem::exists(monitor); ++tries) std::this_thread::sleep_for(10ms);
  ASSERT_TRUE(std::filesystem::exists(monitor)) << log("web.stderr.0");
  // An empty disk has no operating system to handle the power button, so send "quit" instead.
  agent->carry_out(SignalTask{key, "SIGINT", "qm.sock", "quit\n"});
  const auto exited = agent->wait_for<TaskExited>();
  EXPECT_EQ(exited.exit_code, 0) << log("web.stderr.0");
  EXPECT_EQ(exited.signal, 0);
  EXPECT_EQ(log("web.stderr.0").find("terminating on signal"), std::string::npos);
}

}  // namespace
}  // namespace io_real::host
