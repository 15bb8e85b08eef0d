// Tests for `nomad namespace`.
#include <cstdio>

#include <gtest/gtest.h>

#include "agent/cli/api.hpp"
#include "agent/cli/namespaces/namespace_file.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

constexpr const char* both = R"([{"Name": "prod", "Description": "", "Meta": {"owner": "sre"},
   "Capabilities": {"EnabledTaskDrivers": ["docker", "exec"], "DisabledNetworkModes": ["host"]},
   "NodePoolConfiguration": {"Default": "gpu", "Allowed": ["gpu", "big-*"]}},
  {"Name": "default", "Description": "Default shared namespace"}])";

TEST(Namespace, AreListedAndShown) {
  Fake fake;
  fake.answer("GET /v1/namespaces", both);
  EXPECT_EQ(fake.run({"namespace", "list"}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "Name     Description\n"
            "default  Default shared namespace\n"
            "prod     <none>\n");
  EXPECT_EQ(fake.run({"namespace", "status", "prod"}), 0) << fake.err;
  EXPECT_EQ(fake.out,
            "Name                   = prod\n"
            "Description            = <none>\n"
            "Quota                  = <none>\n"
            "Enabled Drivers        = docker,exec\n"
            "Disabled Drivers       = <none>\n"
            "Enabled Network Modes  = *\n"
            "Disabled Network Modes = host\n"
            "\n"
            "Metadata\n"
            "owner = sre\n"
            "\n"
            "Node Pool Configuration\n"
            "Default = gpu\n"
            "Allowed = gpu, big-*\n");
  EXPECT_EQ(fake.run({"namespace", "status", ""}), 1);
  EXPECT_TRUE(fake.err.starts_with("Prefix matched multiple namespaces\n\nName ")) << fake.err;
  fake.answer("GET /v1/namespaces", "[]");
  EXPECT_EQ(fake.run({"namespace", "inspect", "x"}), 1);
  EXPECT_EQ(fake.err, "Error retrieving namespaces: Namespace \"x\" matched no namespaces\n");
}

TEST(Namespace, AreMadeByNameOrFile) {
  Fake fake;
  fake.answer("PUT /v1/namespace", "");
  fake.answer("GET /v1/namespace/web", "namespace not found", 404);
  EXPECT_EQ(fake.run({"namespace", "apply", "-description", "For web", "web"}), 0) << fake.err;
  EXPECT_EQ(fake.bodies.back(), R"({"Name":"web","Description":"For web"})");
  EXPECT_EQ(fake.out, "Successfully applied namespace \"web\"!\n");
  fake.answer("GET /v1/namespace/web", R"({"Name": "web", "Meta": {"a": "b"}})");
  EXPECT_EQ(fake.run({"namespace", "apply", "-description", "", "web"}), 0) << fake.err;
  EXPECT_EQ(fake.bodies.back(), R"({"Name":"web","Meta":{"a":"b"},"Description":""})") << "the rest stays";

  fake.io.read_all = [] { return std::string("name = \"web\"\nmeta {\n  owner = \"sre\"\n}\n"); };
  EXPECT_EQ(fake.run({"namespace", "apply", "-quota", "q", "-"}), 0) << fake.err;
  EXPECT_EQ(fake.err, "Flags are ignored when a file is specified!\n");
  EXPECT_EQ(fake.bodies.back(), R"({"Name":"web","Meta":{"owner":"sre"}})");
}

TEST(Namespace, AFileSaysWhatItsJobsMayDo) {
  const auto read = agent::cli::read_namespace_file(R"(
    name        = "prod"
    description = "Production"
    capabilities {
      enabled_task_drivers   = ["docker"]
      disabled_network_modes = ["host"]
    }
    node_pool_config {
      default = "gpu"
      allowed = ["gpu"]
    }
    vault { default = "main" }
    meta { owner = "sre" })",
                                                    "prod.hcl");
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(*read, agent::cli::parse_json(R"({"Name": "prod", "Description": "Production",
    "Capabilities": {"EnabledTaskDrivers": ["docker"], "DisabledNetworkModes": ["host"]},
    "NodePoolConfiguration": {"Default": "gpu", "Allowed": ["gpu"]},
    "VaultConfiguration": {"Default": "main"}, "Meta": {"owner": "sre"}})")
                       .value())
      << agent::cli::pretty(*read);
  const auto wrong = agent::cli::read_namespace_file("name = \"a\"\ndescripton = \"b\"\n", "a.hcl");
  ASSERT_FALSE(wrong);
  EXPECT_TRUE(wrong.error().starts_with("a.hcl:2,1-11: Unsupported argument")) << wrong.error();
}

}  // namespace
}  // namespace tests::cli
