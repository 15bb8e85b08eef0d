// Tests node pools: built-in, created by node registration, and created by operators.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class NodePools : public Api {
 protected:
  void add_node(const std::string& id, const std::string& pool) {
    model::Node node;
    node.id = id;
    node.datacenter = "dc1";
    node.node_pool = pool;
    EXPECT_EQ(apply(state::RegisterNode{node, {}, now.wall}).error, "");
  }
  json::value read(const std::string& path) {
    const Answer answer = core::base::get<Answer>(ask("GET", path));
    EXPECT_EQ(answer.status, 200) << path << ": " << answer.body;
    return json::parse(answer.body);
  }
  std::vector<std::string> names(const std::string& path, const char* key) {
    std::vector<std::string> out;
    const json::value list = read(path);
    for (const json::value& one : list.as_array()) out.emplace_back(one.at(key).as_string());
    return out;
  }
  Answer register_job(const std::string& pool) {
    const json::object task{{"Name", "t"}, {"Driver", "raw_exec"}, {"Config", {{"command", "/bin/true"}}}};
    const json::object group{{"Name", "g"}, {"Tasks", json::array{task}}};
    const json::object job{
        {"ID", "train"}, {"NodePool", pool}, {"Datacenters", json::array{"*"}}, {"TaskGroups", json::array{group}}};
    return write("POST", "/v1/jobs", json::serialize(json::object{{"Job", job}}));
  }
};

using Names = std::vector<std::string>;

TEST_F(NodePools, BeginWithTheFirstNodeThatNamesThem) {
  EXPECT_EQ(names("/v1/node/pools", "Name"), (Names{"all", "default"}));
  EXPECT_EQ(register_job("gpu").status, 500);
  EXPECT_EQ(register_job("gpu").body, "job \"train\" is in nonexistent node pool \"gpu\"");
  add_node("n1", "gpu");
  add_node("n2", "");
  EXPECT_EQ(names("/v1/node/pools", "Name"), (Names{"all", "default", "gpu"}));
  EXPECT_EQ(names("/v1/node/pools?prefix=g", "Name"), (Names{"gpu"}));
  EXPECT_EQ(read("/v1/node/pool/gpu").at("NodeIdentityTTL"), 86'400'000'000'000);
  EXPECT_EQ(names("/v1/node/pool/gpu/nodes", "ID"), (Names{"n1"}));
  EXPECT_EQ(names("/v1/node/pool/default/nodes", "ID"), (Names{"n2"}));
  EXPECT_EQ(names("/v1/node/pool/all/nodes", "ID"), (Names{"n1", "n2"}));
  EXPECT_EQ(register_job("gpu").status, 200);
  EXPECT_EQ(names("/v1/node/pool/gpu/jobs", "ID"), (Names{"train"}));
  EXPECT_EQ(names("/v1/node/pool/default/jobs", "ID"), Names{});
  apply(state::DeregisterNodes{{"n1"}, {}, now.wall});
  EXPECT_EQ(register_job("gpu").status, 200) << "its last node is gone, and the job is there already";
}

TEST_F(NodePools, AreDescribedAndDeletedByOperators) {
  const Answer made = write("POST", "/v1/node/pools", R"({"Name": "gpu", "Description": "cards", "NodeIdentityTTL": "",
                                                         "SchedulerConfiguration": {"SchedulerAlgorithm": "spread"}})");
  EXPECT_EQ(made.status, 200) << made.body;
  EXPECT_EQ(read("/v1/node/pool/gpu").at("Description"), "cards");
  EXPECT_EQ(read("/v1/node/pool/gpu").at("SchedulerConfiguration").at("SchedulerAlgorithm"), "spread");
  EXPECT_EQ(write("PUT", "/v1/node/pool/gpu", R"({"Name": "gpu", "Description": "old cards"})").status, 200);
  EXPECT_EQ(read("/v1/node/pool/gpu").at("CreateIndex"), 1);
  EXPECT_EQ(read("/v1/node/pool/gpu").at("ModifyIndex"), 2);
  add_node("n1", "gpu");
  EXPECT_EQ(register_job("gpu").status, 200);
  EXPECT_EQ(
      write("DELETE", "/v1/node/pool/gpu", "").body,
      "node pool \"gpu\" has non-terminal jobs in regions: [global]\nnode pool \"gpu\" has nodes in regions: [global]");
  EXPECT_EQ(write("DELETE", "/v1/job/train?purge=true", "").status, 200);
  apply(state::DeregisterNodes{{"n1"}, {}, now.wall});
  EXPECT_EQ(write("DELETE", "/v1/node/pool/gpu", "").status, 200);
  EXPECT_EQ(core::base::get<Answer>(ask("GET", "/v1/node/pool/gpu")).status, 404);
  EXPECT_EQ(write("DELETE", "/v1/node/pool/gpu", "").body, "node pool gpu not found");
}

TEST_F(NodePools, AreRefusedWithTheCause) {
  const auto refusal = [this](const std::string& body) { return write("POST", "/v1/node/pools", body).body; };
  EXPECT_EQ(refusal(R"({"Name": "a b"})"),
            "invalid node pool \"a b\": invalid name \"a b\", must match regex ^[a-zA-Z0-9-_]{1,128}$");
  EXPECT_EQ(refusal(R"({"Name": "default"})"), "modifying node pool \"default\" is not allowed");
  EXPECT_EQ(refusal(R"({"Name": "x", "SchedulerConfiguration": {"SchedulerAlgorithm": "best"}})"),
            "invalid node pool \"x\": invalid scheduler algorithm: best");
  EXPECT_EQ(write("POST", "/v1/node/pool/y", R"({"Name": "x"})").body, "Node pool name does not match request path");
  EXPECT_EQ(write("DELETE", "/v1/node/pool/all", "").body, "deleting node pool \"all\" is not allowed");
}

}  // namespace
}  // namespace core::api::tests
