// Tests /v1/jobs/statuses, dispatch with a raw payload, and the check for Vault identities.
#include "core/base/snappy.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class JobStatuses : public Api {
 protected:
  void SetUp() override { fill(); }

  /// Registers a copy of the job web.
  void add(const std::string& id, const std::function<void(model::Job&)>& change) {
    model::Job job = *view.held.job("default", "web");
    job.id = job.name = id;
    change(job);
    ASSERT_EQ(apply(state::RegisterJob{job, {}, {}, now.wall}).error, "");
  }
  static std::string ids(const Answer& answer) {
    std::string out;
    const auto list = boost::json::parse(answer.body);
    for (const auto& job : list.as_array()) out += std::string(job.at("ID").as_string()) + " ";
    return out;
  }
};

TEST_F(JobStatuses, ComeNewestFirstAndInPages) {
  for (const char* id : {"b", "a", "c"}) add(id, [](model::Job& job) { job.priority = 7; });
  const std::string target = "/v1/jobs/statuses?filter=Priority+==+7";
  EXPECT_EQ(ids(get(target + "&reverse=true")), "b a c ");
  const Answer first = get(target + "&per_page=2");
  EXPECT_EQ(ids(first), "c a ");
  EXPECT_EQ(ids(get(target + "&next_token=" + first.headers.at("X-Nomad-NextToken"))), "b ");
  EXPECT_EQ(ids(get(target + "&next_token=" + std::to_string(index - 1))), "a b ");
  EXPECT_TRUE(core::base::holds_alternative<Wait>(ask("GET", target + "&index=" + std::to_string(index))));
}

TEST_F(JobStatuses, ShowAJobDispatchedWithARawPayloadUnderItsParent) {
  add("carry", [](model::Job& job) { job.parameterized_job.emplace(); });
  const Answer made = write("PUT", "/v1/job/carry/dispatch/payload", "no JSON");
  ASSERT_EQ(made.status, 200) << made.body;
  const std::string child(boost::json::parse(made.body).at("DispatchedJobID").as_string());
  EXPECT_EQ(view.held.job("default", child)->payload.data, base::snappy_block("no JSON"));

  EXPECT_FALSE(ids(get("/v1/jobs/statuses")).contains(child));
  EXPECT_TRUE(ids(get("/v1/jobs/statuses?include_children=true")).contains(child));
  const Answer parent = write("POST", "/v1/jobs/statuses", R"({"Jobs":[{"ID":"carry"}]})");
  EXPECT_EQ(ids(parent), "carry ");
  EXPECT_TRUE(parent.body.contains(R"("ChildStatuses":["pending"])")) << parent.body;
  EXPECT_EQ(write("POST", "/v1/jobs/statuses", R"({"Jobs":[1]})").status, 400);
}

TEST_F(JobStatuses, ADispatchedJobIsReadWithItsPlainPayload) {
  add("carry", [](model::Job& job) { job.parameterized_job.emplace(); });
  const Answer made = write("PUT", "/v1/job/carry/dispatch/payload", "abc");
  const std::string child(boost::json::parse(made.body).at("DispatchedJobID").as_string());
  EXPECT_EQ(boost::json::parse(get("/v1/job/" + child).body).at("Payload"), "YWJj");

  model::Allocation alloc;
  alloc.id = rng.uuid();
  alloc.namespace_ = "default";
  alloc.node_id = rng.uuid();
  alloc.job_id = child;
  alloc.task_group = view.held.job("default", child)->task_groups.at(0).name;
  alloc.eval_id = boost::json::parse(made.body).at("EvalID").as_string();
  ASSERT_EQ(
      apply(state::ApplyPlanResult{alloc.eval_id, view.held.job("default", child), {}, {alloc}, {}, now.wall}).error,
      "");
  EXPECT_EQ(boost::json::parse(get("/v1/allocation/" + alloc.id).body).at("Job").at("Payload"), "YWJj");
}

TEST_F(JobStatuses, UpgradeCheckFindsJobsWithoutAVaultIdentity) {
  add("old", [](model::Job& job) { job.task_groups.at(0).tasks.at(0).vault.emplace(); });
  add("new", [](model::Job& job) {
    job.task_groups.at(0).tasks.at(0).vault.emplace();
    job.task_groups.at(0).tasks.at(0).identities.emplace_back().name = "vault_default";
  });
  const auto found = boost::json::parse(get("/v1/operator/upgrade-check/vault-workload-identity").body);
  ASSERT_EQ(found.at("JobsWithoutVaultIdentity").as_array().size(), 1U);
  EXPECT_EQ(found.at("JobsWithoutVaultIdentity").at(0).at("ID"), "old");
}

}  // namespace
}  // namespace core::api::tests
