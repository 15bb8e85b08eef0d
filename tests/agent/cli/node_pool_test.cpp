// Tests for `nomad node pool`.
#include <cstdio>

#include <gtest/gtest.h>

#include "agent/cli/api.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* pools = R"([{"Name": "default", "Description": "Default node pool."},
                                  {"Name": "gpu", "Description": "", "NodeIdentityTTL": 86400000000000,
                                   "Meta": {"owner": "sre"},
                                   "SchedulerConfiguration": {"SchedulerAlgorithm": "spread",
                                                              "MemoryOversubscriptionEnabled": null}}])";
constexpr const char* gpu = R"([{"Name": "gpu", "Description": "", "NodeIdentityTTL": 86400000000000,
                                 "Meta": {"owner": "sre"}, "SchedulerConfiguration": {"SchedulerAlgorithm": "spread"}}])";

TEST(NodePool, AreListedAndShown) {
  Fake fake;
  fake.answers("GET /v1/node/pools", {pools, gpu});
  EXPECT_EQ(fake.run({"node", "pool", "list"}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "Name     Description\n"
            "default  Default node pool.\n"
            "gpu      <none>\n");
  EXPECT_EQ(fake.run({"node", "pool", "info", "g"}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "Name              = gpu\n"
            "Description       = <none>\n"
            "Node Identity TTL = 24h0m0s\n"
            "\n"
            "Metadata\n"
            "owner = sre\n"
            "\n"
            "Scheduler Configuration\n"
            "Scheduler Algorithm = spread\n");
}

TEST(NodePool, WhatIsWrittenAsAnExampleCanBeApplied) {
  for (const std::string form : {"hcl", "json"}) {
    Fake fake;
    const std::string path = testing::TempDir() + "/example-pool." + form;
    std::remove(path.c_str());
    EXPECT_EQ(fake.run({"node", "pool", "init", "-out=" + form, path}), 0) << fake.err;
    EXPECT_EQ(fake.run({"node", "pool", "init", path}), 1) << "it is not overwritten";
    fake.answer("PUT /v1/node/pools", "null");
    const int exit =
        form == "json" ? fake.run({"node", "pool", "apply", "-json", path}) : fake.run({"node", "pool", "apply", path});
    EXPECT_EQ(exit, 0) << fake.err;
    EXPECT_EQ(fake.out, "Successfully applied node pool \"example\"!\n");
    const auto sent = agent::cli::parse_json(fake.bodies.back());
    ASSERT_TRUE(sent);
    EXPECT_EQ(agent::cli::text(*sent, "Description"), "Example node pool");
    EXPECT_EQ(agent::cli::text(agent::cli::at(*sent, {"Meta", "owner"})), "sre");
    EXPECT_TRUE(agent::cli::truth(agent::cli::at(*sent, {"SchedulerConfiguration", "MemoryOversubscriptionEnabled"})));
  }
}

TEST(NodePool, AWrongFileIsRefusedWithItsPlace) {
  Fake fake;
  const std::string path = testing::TempDir() + "/wrong-pool.hcl";
  const auto said = [&](const std::string& text) {
    std::FILE* const out = fopen(path.c_str(), "w");
    fputs(text.c_str(), out);
    fclose(out);
    EXPECT_EQ(fake.run({"node", "pool", "apply", path}), 1);
    return fake.err;
  };
  EXPECT_NE(said("node_pool \"x\" {\n  descripton = \"y\"\n}\n").find(":2,3-13: Unsupported argument"),
            std::string::npos)
      << fake.err;
  EXPECT_NE(said("pool \"x\" {}\n").find("Unsupported block type"), std::string::npos) << fake.err;
  EXPECT_NE(said("").find("Missing node_pool block"), std::string::npos) << fake.err;
}

}  // namespace
}  // namespace tests::cli
