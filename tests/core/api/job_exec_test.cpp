// Tests what the job of a one-off command takes from its parent.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class JobExec : public Api {
 protected:
  void submit(const std::string& driver, const std::string& config, const std::string& more = "") {
    const Answer answer = write("PUT", "/v1/jobs",
                                R"({"Job": {"ID": "shop", )" + more + R"("TaskGroups": [
        {"Name": "web", "Count": 3, "Networks": [{"Mode": "bridge", "DynamicPorts": [{"Label": "http"}]}],
         "Services": [{"Name": "web", "Provider": "nomad", "PortLabel": "http"}],
         "Tasks": [{"Name": "proxy", "Driver": "exec", "Config": {"command": "proxy"},
                    "Lifecycle": {"Hook": "prestart", "Sidecar": true}},
                   {"Name": "server", "Driver": ")" +
                                    driver + R"(", "Config": )" + config + R"(,
                    "Templates": [{"EmbeddedTmpl": "x", "DestPath": "local/x"}]}]}]}})");
    ASSERT_EQ(answer.status, 200) << answer.body;
  }
  Answer exec(const std::string& job = "shop") { return write("PUT", "/v1/job/" + job + "/exec"); }
  static std::string id_in(const Answer& answer) {
    return std::string(boost::json::parse(answer.body).at("JobID").as_string());
  }
};

TEST_F(JobExec, CopiesOneTaskWithoutWhatOthersReachOrShare) {
  submit("docker", R"({"image": "shop", "command": "serve", "ports": ["http"], "network_aliases": ["web"],
      "volumes": ["local/x:/x", "/srv:/a", "/srv:/b:ro", "${DATA_DIR}:/c", "../../other:/d"],
      "mount": [{"type": "tmpfs", "target": "/e"}, {"source": "named", "target": "/f"}]})");
  const Answer answer = exec();
  ASSERT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(boost::json::parse(answer.body).at("OmittedVolumes"),
            boost::json::parse(R"(["/srv", "${DATA_DIR}", "../../other", "named"])"));
  const auto job = view.held.job("default", id_in(answer));
  EXPECT_EQ(job->parent_id, "shop");
  const model::TaskGroup& group = job->task_groups.at(0);
  EXPECT_EQ(group.count, 1);
  EXPECT_TRUE(group.services.empty());
  EXPECT_EQ(group.networks.at(0).mode, "bridge");
  EXPECT_TRUE(group.networks.at(0).dynamic_ports.empty());
  ASSERT_EQ(group.tasks.size(), 1U);
  EXPECT_EQ(group.tasks[0].templates.at(0).change_mode, "noop");
  EXPECT_EQ(group.tasks[0].config, boost::json::parse(R"({"image": "shop", "entrypoint": ["sleep"],
      "args": ["2147483647"], "volumes": ["local/x:/x", "/srv:/b:ro"], "mount": [{"type": "tmpfs", "target": "/e"}]})"));
}

TEST_F(JobExec, IsRefusedWithItsCause) {
  const auto expect_refusal = [&](const Answer& answer, std::string_view words) {
    EXPECT_EQ(answer.status, 400);
    EXPECT_TRUE(answer.body.contains(words)) << answer.body;
  };
  EXPECT_EQ(exec().status, 404);
  submit("java", R"({"class": "Shop"})");
  expect_refusal(exec(), "the driver \"java\" is not supported");
  submit("exec", R"({"command": "serve"})", R"("Stop": true, )");
  expect_refusal(exec(), "it is stopped");
  submit("exec", R"({"command": "serve"})");
  expect_refusal(exec(id_in(exec())), "it is a child job");
  for (int more = 0; more < 9; ++more) EXPECT_EQ(exec().status, 200);
  expect_refusal(exec(), "10 one-off commands");
}

}  // namespace
}  // namespace core::api::tests
