// The warnings of `job run` about storage, releases and open ports.
#include <gmock/gmock.h>

#include "core/model/private_services.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

using testing::HasSubstr;

class JobAdvice : public Api {
 protected:
  void add_node(const std::map<std::string, std::string>& attributes) {
    model::Node node;
    node.id = rng.uuid();
    node.name = node.id;
    node.node_pool = "default";
    node.status = model::NodeStatus::ready;
    node.host_volumes["data"].name = "data";
    for (const auto& [name, value] : attributes) node.attributes[name] = value;
    ASSERT_EQ(apply(state::RegisterNode{node, {}, now.wall}).error, "");
  }

  /// The arguments are members of the group, of its task's config and of its task, each with a comma.
  std::string warnings(const std::string& of_group, const std::string& of_config = "",
                       const std::string& of_task = "") {
    const Answer answer =
        write("PUT", "/v1/jobs",
              R"({"Job": {"ID": "app", "TaskGroups": [{)" + of_group + R"("Name": "g", "Tasks": [{)" + of_task +
                  R"("Name": "t", "Driver": "docker", "Config": {)" + of_config + R"("image": "x"}}]}]}})");
    EXPECT_EQ(answer.status, 200) << answer.body;
    return std::string(boost::json::parse(answer.body).at("Warnings").as_string());
  }
  std::string mounting(const std::string& line, const std::string& of_group = "", const std::string& of_task = "") {
    return warnings(of_group, R"("volumes": [")" + line + R"("],)", of_task);
  }
};

TEST_F(JobAdvice, NamesDataThatAnUpdateWouldLose) {
  for (const std::string source : {"pgdata", "./data", "locals"})
    EXPECT_THAT(mounting(source + ":/data"), HasSubstr('"' + source + "\", which is a directory of its allocation"));
  for (const char* const line : {"pgdata:/data:ro,z", "local/conf:/conf", "../alloc/data:/data", "${meta.dir}:/data"})
    EXPECT_EQ(mounting(line), "") << line;
  EXPECT_EQ(mounting("./conf:/conf", "", R"("Templates": [{"DestPath": "conf/a", "EmbeddedTmpl": "a"}],)"), "");
}

TEST_F(JobAdvice, NamesDataThatAMoveWouldLeaveBehind) {
  EXPECT_THAT(mounting("/srv/pg:/data"), HasSubstr("stays behind"));
  EXPECT_THAT(warnings("", R"("mount": [{"source": "pg", "target": "/data"}],)"), HasSubstr("stays behind"));
  EXPECT_THAT(warnings("", R"("volumes": ["pg:/data"], "volume_driver": "local",)"), HasSubstr("stays behind"));
  EXPECT_EQ(warnings("", R"("volumes": ["pg:/data"], "volume_driver": "nfs",)"), "");
  EXPECT_EQ(mounting("/var/run/docker.sock:/docker.sock"), "");
  EXPECT_EQ(mounting("/srv/pg:/data",
                     R"("Constraints": [{"LTarget": "${node.unique.name}", "Operand": "=", "RTarget": "a"}],)"),
            "");
  const std::string volume = R"("Volumes": {"v": {"Name": "v", "Type": "host", "Source": "data"}},)";
  add_node({});
  EXPECT_EQ(warnings(volume), "");
  add_node({});
  EXPECT_THAT(warnings(volume), HasSubstr(R"(Several nodes have a volume "data")"));
}

TEST_F(JobAdvice, NamesAMissingDelayWhereItWouldHelp) {
  const std::string service = R"("Services": [{"Name": "web", "Provider": "nomad"}],)";
  add_node({{model::private_services_attribute, "true"}});
  EXPECT_THAT(warnings(service + R"("Count": 2,)"), HasSubstr("a proxy with a template may lose requests"));
  EXPECT_EQ(warnings(service + R"("Count": 3,)"), "") << "short names need none, so it is said once";
  add_node({});
  EXPECT_THAT(warnings(service + R"("Count": 2,)"), HasSubstr("its callers may lose requests"));
  EXPECT_EQ(warnings(service + R"("Count": 2, "ShutdownDelay": 0,)"), "");
  EXPECT_EQ(warnings(service), "");
}

TEST_F(JobAdvice, NamesWhereAPortIsOpen) {
  const auto with_port = [&](const std::string& mode, const std::string& network = "") {
    return warnings(R"("Networks": [{"Mode": ")" + mode + R"(", "DynamicPorts": [{"Label": "db", "HostNetwork": ")" +
                    network + R"("}]}],)");
  };
  add_node({{"unique.network.ip-address", "203.0.113.5"}, {model::private_services_attribute, "true"}});
  add_node({{"unique.network.ip-address", "10.0.0.6"}, {model::open_bridge_attribute, "203.0.113.6"}});
  EXPECT_EQ(with_port("host"), "");
  EXPECT_THAT(warnings(R"("Networks": [{"ReservedPorts": [{"Label": "http", "Value": 80}]}],)"),
              HasSubstr("is private"));
  EXPECT_THAT(with_port("bridge"), HasSubstr(R"(opens "db" to the public network, as at 203.0.113.6)"));
  add_node({{"unique.network.ip-address", "203.0.113.7"}});
  EXPECT_THAT(with_port("host"), HasSubstr("203.0.113.7"));
  EXPECT_EQ(with_port("host", "public"), "");
}

}  // namespace
}  // namespace core::api::tests
