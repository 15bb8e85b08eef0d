// A registration that the state refuses must leave the job's scheduling alone.
#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

using RefusedRegistration = Servers;

TEST_F(RefusedRegistration, KeepsTheBlockedEvaluation) {
  start(1);
  const std::string request = R"({"EnforceIndex":true,"Job":{"ID":"web","Type":"batch","TaskGroups":[{"Name":"g",)"
                              R"("Tasks":[{"Name":"t","Driver":"raw_exec","Config":{"command":"/bin/true"}}]}]}})";
  for (const int status : {200, 500}) {
    ASSERT_EQ(answer(0, "PUT", "/v1/jobs", request).status, status);
    run(1s);
    EXPECT_TRUE(answer(0, "GET", "/v1/job/web/evaluations").body.contains(R"("Status":"blocked")"));
  }
}

}  // namespace
}  // namespace core::agent
