// Tests for parsing, displaying and rejecting ACL policies.
#include "core/acl/policy.hpp"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"

namespace {

using core::acl::parse;
using core::acl::Policy;

std::string refusal(std::string_view rules) {
  const auto policy = parse(rules);
  return policy ? "accepted" : policy.error();
}

std::string capabilities(std::string_view rules) {
  const auto policy = parse(rules);
  if (!policy) return policy.error();
  std::string all;
  for (const std::string& one : policy->namespaces.at(0).capabilities) all += one + " ";
  return all;
}

// The expected value is the output of Nomad 2.0 for the same policy.
TEST(AclPolicy, IsShownAsNomadShowsIt) {
  const std::string text = R"(namespace "default" {
  policy = "read"
  capabilities = ["submit-job", "host-volume-write"]
  variables {
    path "a/*" { capabilities = ["read"] }
    path "b" { capabilities = ["deny", "read"] }
  }
}
namespace "x*" {}
node_pool "p" { policy = "write" }
host_volume "h" { policy = "read" }
agent { policy = "read" }
operator { capabilities = ["snapshot-save"] }
quota { policy = "read" }
)";
  const auto policy = parse(text);
  ASSERT_TRUE(policy) << policy.error();
  auto expected = boost::json::parse(R"({
    "Namespaces": [
      {"Name": "default", "Policy": "read",
       "Capabilities": ["submit-job", "host-volume-write", "list-jobs", "parse-job", "read-job", "csi-list-volume",
         "csi-read-volume", "read-job-scaling", "list-scaling-policies", "read-scaling-policy", "host-volume-read",
         "host-volume-register", "host-volume-create", "host-volume-delete", "host-volume-read"],
       "Variables": {"Paths": [{"PathSpec": "a/*", "Capabilities": ["read", "list"]},
                               {"PathSpec": "b", "Capabilities": ["deny"]}]}},
      {"Name": "x*", "Policy": "", "Capabilities": null, "Variables": null}],
    "NodePools": [{"Name": "p", "Policy": "write", "Capabilities": ["delete", "read", "write"]}],
    "HostVolumes": [{"Name": "h", "Policy": "read", "Capabilities": ["mount-readonly"]}],
    "Agent": {"Policy": "read"}, "Node": null,
    "Operator": {"Policy": "", "Capabilities": ["snapshot-save"]},
    "Sentinel": null, "Quota": {"Policy": "read"}, "Plugin": null, "ExtraKeysHCL": null})");
  expected.as_object()["Raw"] = text;
  const auto shown = core::describe::to_json(*policy);
  EXPECT_EQ(shown, expected) << boost::json::serialize(shown);
}

TEST(AclPolicy, OfJsonIsTheSame) {
  const auto policy = parse(R"({"namespace": {"default": {"policy": "read"}, "dev-*": {"capabilities": ["alloc-exec"]}},
                                "agent": {"policy": "write"}})");
  ASSERT_TRUE(policy) << policy.error();
  ASSERT_EQ(policy->namespaces.size(), 2U);
  EXPECT_EQ(policy->namespaces[1].name, "dev-*");
  EXPECT_EQ(policy->namespaces[1].capabilities, std::vector<std::string>{"alloc-exec"});
  EXPECT_EQ(policy->agent->policy, "write");
  EXPECT_EQ(parse(R"({"namespace": [{"a": {"policy": "read"}}, {"b": {"policy": "write"}}]})")->namespaces.size(), 2U);
}

TEST(AclPolicy, ReadsWhatEditorsOfWindowsWrite) {
  EXPECT_EQ(capabilities("\xef\xbb\xbfnamespace \"default\" {\r\n  capabilities = [\r\n \"read-job\",\r\n ]\r\n}\r\n"),
            "read-job ");
}

TEST(AclPolicy, MayBeEmptyButNotWithoutRules) {
  EXPECT_TRUE(parse(""));
  EXPECT_EQ(refusal("# to be written\n"), "Invalid policy: it contains no rules");
}

TEST(AclPolicy, ShortWordsStandForCapabilities) {
  EXPECT_EQ(capabilities("namespace \"a\" { policy = \"scale\" }"),
            "list-scaling-policies read-scaling-policy read-job-scaling scale-job read-job submit-recommendation ");
  EXPECT_EQ(capabilities("namespace a { policy = \"deny\" }"), "deny ");
  EXPECT_EQ(parse("operator { policy = \"write\" }")->operator_->capabilities.size(), 5U);
  EXPECT_TRUE(parse("node_pool \"a\" { policy = \"scale\" }")->node_pools.at(0).capabilities.empty());
}

TEST(AclPolicy, RefusalsTellThePlaceAndTheCause) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"namespace \"default\" {\n  policy = \"reed\"\n}",
       "line 2, column 12: Invalid namespace policy \"reed\". Did you mean \"read\"?"},
      {"namespace \"default\" {\n  capabilities = [\"read-job\", \"submit-jobs\"]\n}",
       "line 2, column 31: Invalid namespace capability \"submit-jobs\" for \"default\". Did you mean \"submit-job\"?"},
      {"agent { policy = \"\" }",
       "line 1, column 18: Invalid agent policy \"\": must be one of deny, read, write, scale"},
      {"agent {}", "line 1, column 1: Invalid agent policy: policy = \"...\" is missing"},
      {"agent { policy = \"read\" }\nagent { policy = \"write\" }",
       "line 2, column 1: Invalid or duplicate policy keys: agent"},
      {"operator { capabilities = [\"read\"] }",
       "line 1, column 28: Invalid operator capability \"read\": must be one of deny, "
       "snapshot-save, license-read, keyring-rotate, keyring-read, keyring-delete"},
      {"namespace \"de fault\" { policy = \"read\" }",
       "line 1, column 11: Invalid namespace name \"de fault\": it must be 1 to 128 characters long and contain only "
       "letters, digits, - and *"},
      {"node_pool \"a b\" {}",
       "line 1, column 11: Invalid node pool name \"a b\": it must be 1 to 128 characters long and contain only "
       "letters, digits, _, - and *"},
      {"namespace \"a\" { variables {} }",
       "line 1, column 17: Invalid variable policy: no variable paths in namespace a"},
      {"namespace \"a\" { variables { path \"/x\" { capabilities = [\"read\"] } } }",
       "line 1, column 29: Invalid variable path \"/x\" in namespace a: cannot start with a leading '/'"},
      {"namespace \"a\" { capabilities = \"read-job\" }",
       "line 1, column 32: Invalid capabilities: expected a list, such as [\"read\"]"},
      {"namespce \"a\" { policy = \"read\" }",
       "line 1, column 1: Unsupported block type: Blocks of type \"namespce\" are not expected here. Did you mean "
       "\"namespace\"?"},
      // Nomad accepts this as a rule that allows nothing.
      {"namespace \"a\" { polcy = \"read\" }",
       "line 1, column 17: Unsupported argument: An argument named \"polcy\" is not expected here. Did you mean "
       "\"policy\"?"},
  };
  for (const auto& [rules, error] : cases) EXPECT_EQ(refusal(rules), error) << rules;
}

TEST(AclPolicy, CurlyQuotesAreNamed) {
  const std::string error = refusal("agent {\n  policy = \u201cread\u201d\n}");
  EXPECT_TRUE(error.starts_with("line 2, column 12: Invalid character: \"Curly quotes\" are not valid here.")) << error;
}

TEST(AclPolicy, HasABound) {
  EXPECT_EQ(refusal(std::string(core::acl::max_rules_bytes + 1, '\n')),
            "Policy rules are limited to 524288 bytes, got 524289");
}

}  // namespace
