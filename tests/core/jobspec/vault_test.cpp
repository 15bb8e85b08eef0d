// Tests jobs with `vault` blocks: the implicit identity, the implicit constraint and validation.
#include <gtest/gtest.h>

#include "core/jobspec/jobspec.hpp"
#include "core/jobspec/vault.hpp"
#include "tests/core/jobspec/support.hpp"

namespace tests {
namespace {

using namespace core;

jobspec::VaultClusters clusters() {
  jobspec::VaultClusters out;
  out["default"].default_identity = model::WorkloadIdentity{.audience = {"vault.io"}, .ttl = 1h};
  out["infra"] = {};
  return out;
}

struct Judged {
  model::Job job;
  std::string refusal;
  std::vector<std::string> warnings;
};

Judged judged(const std::string& task) {
  Judged out{parse_good(small_job("", "", task)), "", {}};
  jobspec::canonicalize(out.job);
  jobspec::add_implied_constraints(out.job);
  jobspec::add_vault_identities(out.job, clusters());
  jobspec::add_vault_identities(out.job, clusters());
  out.refusal = jobspec::refusal_by_vault(out.job, clusters(), out.warnings);
  return out;
}

TEST(VaultOfJobs, GivesTasksAnIdentity) {
  const Judged plain = judged("vault {}");
  EXPECT_EQ(plain.refusal, "");
  EXPECT_TRUE(plain.warnings.empty());
  const model::TaskGroup& group = plain.job.task_groups.at(0);
  ASSERT_EQ(group.tasks.at(0).identities.size(), 1U);
  EXPECT_EQ(group.tasks.at(0).identities[0].name, "vault_default");
  EXPECT_EQ(group.tasks.at(0).identities[0].audience, std::vector<std::string>{"vault.io"});
  ASSERT_EQ(group.constraints.size(), 1U);
  EXPECT_EQ(group.constraints[0].l_target, "${attr.vault.version}");
  EXPECT_EQ(group.constraints[0].r_target, ">= 0.6.1");

  const Judged own = judged("vault {}\nidentity { name = \"vault_default\" aud = [\"mine\"] }");
  EXPECT_EQ(own.job.task_groups[0].tasks[0].identities.at(0).audience, std::vector<std::string>{"mine"});
  EXPECT_EQ(own.job.task_groups[0].tasks[0].identities.size(), 1U);
}

TEST(VaultOfJobs, KnowsClustersByName) {
  EXPECT_EQ(judged("vault { cluster = \"none\" }").refusal, "Vault \"none\" not enabled but used in the job");
  EXPECT_TRUE(judged("vault { cluster = \"infra\" }").refusal.contains("does not have an identity named vault_infra"));
  const Judged own = judged("vault { cluster = \"infra\" }\nidentity { name = \"vault_infra\" aud = [\"x\"] }");
  EXPECT_EQ(own.refusal, "");
  EXPECT_EQ(own.job.task_groups[0].constraints.at(0).l_target, "${attr.vault.infra.version}");
  EXPECT_EQ(judged("identity { name = \"vault_default\" aud = [\"x\"] }").warnings.size(), 1U);
}

}  // namespace
}  // namespace tests
