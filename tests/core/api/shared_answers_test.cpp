// Tests that a response is computed once for several blocking queries, and is shared only if it is correct for each of
// them.
#include <stdexcept>

#include "core/api/admission.hpp"
#include "core/api/limits.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class SharedAnswers : public Api {
 protected:
  static Request request_for(const std::string& target) { return {"GET", target, {}, ""}; }
  Admitted admitted(const std::string& target) {
    auto admission = admit(view, request_for(target), now, now.instant);
    if (!admission) throw std::runtime_error(target + " was refused");
    return std::move(*admission);
  }
  std::string key_of(const std::string& target) { return answer_key(request_for(target), admitted(target)); }
};

TEST_F(SharedAnswers, TheKeyIgnoresOnlyIndexAndWait) {
  EXPECT_EQ(key_of("/v1/jobs"), "");
  EXPECT_EQ(key_of("/v1/jobs?index=1&prefix=a"), key_of("/v1/jobs?wait=1s&prefix=a&index=2"));
  for (const char* other :
       {"/v1/jobs?index=1&prefix=b", "/v1/jobs?index=1&prefix=a&pretty", "/v1/nodes?index=1&prefix=a"})
    EXPECT_NE(key_of("/v1/jobs?index=1&prefix=a"), key_of(other)) << other;
}

TEST_F(SharedAnswers, AreMadeOnce) {
  fill();
  const std::string behind = "/v1/allocations?index=1";
  const std::string ahead = "/v1/allocations?index=1000";
  const Occasion occasion{now, now.instant};
  Computation work(view, request_for(ahead), admitted(ahead), occasion, rng, small_budget);
  for (int i = 0; i < 2; ++i) work.add(request_for(behind), admitted(behind), occasion);
  Admitted without_rights = admitted(behind);
  without_rights.identity.rights = std::make_shared<const acl::Rights>(acl::Rights::of({}));
  work.add(request_for(behind), std::move(without_rights), occasion);
  work.run();

  EXPECT_TRUE(core::base::holds_alternative<Wait>(work.take_outcome(0).value()));
  const Answer alone = get(behind);
  for (const std::size_t which : {1U, 2U}) {
    const Answer answer = answer_of(work.take_outcome(which).value(), behind);
    EXPECT_EQ(answer.body, alone.body);
    EXPECT_EQ(answer.headers, alone.headers);
  }
  EXPECT_LT(2 * work.budget(2).spent().steps, work.budget(1).spent().steps);
  EXPECT_EQ(answer_of(work.take_outcome(3).value(), behind).body, "[]");
}

}  // namespace
}  // namespace core::api::tests
