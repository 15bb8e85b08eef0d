// A verdict is about the user's cluster: neither an assumption nor a limit of the simulator decides it.
#include <boost/algorithm/string/replace.hpp>

#include "simulator/tools/rehearse/task_times.hpp"
#include "tests/simulator/rehearse/rehearsed.hpp"
#include "tests/simulator/rehearse/written_trial.hpp"

namespace tests::rehearse {
namespace {

class UsersVerdict : public WrittenTrial {
 protected:
  void expect(const std::string& expectation, const std::string& verdict, const std::string& words) {
    trial_.expectations = {expectation};
    const auto outcome = rehearsed(trial_, captured());
    EXPECT_EQ(verdict_of(outcome, expectation), verdict) << printed(outcome);
    EXPECT_TRUE(printed(outcome).contains(words)) << printed(outcome);
  }
};

TEST_F(UsersVerdict, ARenamedGroupMustKeepTheJobsInstances) {
  run({});
  update({});
  boost::replace_first(trial_.update, "group \"g\"", "group \"new\"");
  expect("counts", "FAILED", "web.new");
}

TEST_F(UsersVerdict, AnUpdateWithoutChecksMayStopAllThatAnswer) {
  const std::string group = "count = 2\nnetwork {\nport \"http\" {}\n}";
  run({.group = group});
  update({.group = group, .task = new_version});
  expect("web >= 1", "UNPROVEN", "No check tells");
}

TEST_F(UsersVerdict, NodesMustAllowWhatTheNewVersionNeeds) {
  run({});
  update({});
  boost::replace_first(trial_.update, "\"raw_exec\"\nconfig {",
                       "\"docker\"\nconfig {\nimage = \"a\"\nprivileged = true");
  expect("deployed", "UNPROVEN", "driver.docker.privileged.enabled");
}

TEST_F(UsersVerdict, APoststopTaskThatHasNeverRunMayTakeLong) {
  const std::string group =
      "task \"backup\" {\ndriver = \"raw_exec\"\nconfig { command = \"/bin/true\" }\nlifecycle { hook = \"poststop\" "
      "}\n}";
  run({.group = group});
  update({.group = group, .task = new_version});
  expect("recovered within 1m", "UNPROVEN", "poststop");
}

TEST_F(UsersVerdict, ANewTagMayRestartTheReadersOfAService) {
  run({.group = checked_service});
  run({.id = "proxy",
       .task =
           "template {\ndata = \"{{ range nomadService `web` }}{{ .Tags }}{{ end }}\"\ndestination = \"local/a\"\n}"});
  update({.group = checked_service});
  boost::replace_first(trial_.update, "provider", "tags = [\"v2\"]\nprovider");
  expect("proxy >= 1", "UNPROVEN", "may restart proxy.g");
}

TEST_F(UsersVerdict, ANewCheckRestartMayKillASlowStart) {
  run({.group = checked_service});
  update({.group = checked_service, .task = new_version});
  boost::replace_first(trial_.update, "provider", "check_restart { limit = 2 }\nprovider");
  expect("deployed", "UNPROVEN", "check_restart");
}

TEST_F(UsersVerdict, ANewKeyMayBeMissing) {
  run({});
  update({.task = "template {\ndata = \"{{ key \\\"a/b\\\" }}\"\ndestination = \"local/a\"\n}"});
  expect("deployed", "UNPROVEN", "key \"a/b\"");
}

TEST_F(UsersVerdict, AStaticPortIsInUseAtTheRealMachinesAddress) {
  const std::string port = "\nnetwork {\nport \"http\" {\nstatic = 8080\n}\n}";
  run({.group = "count = 2" + port});
  update({.group = "count = 3" + port});
  trial_.expectations = {"room"};
  auto capture = captured();
  // The copy's machines have the addresses that these had in the simulator, which real ones do not.
  const auto move = [](std::string& address) { boost::replace_first(address, "10.1.0.", "192.0.2."); };
  for (auto& node : capture.nodes) {
    for (auto& network : node.node_resources.networks) move(network.ip);
    for (auto& network : node.node_resources.node_networks)
      for (auto& address : network.addresses) move(address.address);
  }
  for (auto& alloc : capture.allocs) {
    for (auto& network : alloc.allocated_resources.shared.networks) move(network.ip);
    for (auto& held : alloc.allocated_resources.shared.ports) move(held.host_ip);
    ASSERT_TRUE(alloc.allocated_resources.shared.ports.at(0).host_ip.starts_with("192.0.2."));
  }
  const auto outcome = rehearsed(trial_, capture);
  EXPECT_EQ(verdict_of(outcome, "room"), "FAILED") << printed(outcome);
}

TEST_F(UsersVerdict, ATasksStartDoesNotIncludeItsPrestartTask) {
  trial_.tasks = {"web/init: {runs: 20s}"};
  run({.group = "task \"init\" {\ndriver = \"raw_exec\"\nconfig { command = \"/bin/true\" }\n"
                "lifecycle { hook = \"prestart\" }\n}"},
      10);
  const auto capture = captured();
  const simulator::rehearse::TaskTimes times(capture.allocs);
  ASSERT_GT(times.find(capture.allocs.at(0), "init")->runs.at(0), std::chrono::seconds(19));
  EXPECT_LT(times.find(capture.allocs.at(0), "main")->starts.at(0), std::chrono::seconds(5));
}

TEST_F(UsersVerdict, WhatIsUnderWayAtTheEndHasNotFailed) {
  run({});
  update({.task = new_version});
  trial_.killed = first_client_;
  trial_.length = std::chrono::seconds(5);
  expect("deployed", "UNPROVEN", "longer -for");
  expect("recovered", "UNPROVEN", "longer -for");
}

}  // namespace
}  // namespace tests::rehearse
