// Tests the requests that the rebalance routes refuse. The scenario `rebalance` covers the others.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

TEST_F(Api, RefusesARebalanceThatIsNotWhatWasMeant) {
  fill();
  const auto status_of = [&](const std::string& body, const std::string& query = "") {
    return base::get<Answer>(ask("PUT", "/v1/operator/rebalance" + query, body)).status;
  };
  EXPECT_EQ(status_of(R"({"Jobs": ["web"]})"), 200);
  EXPECT_EQ(status_of(R"({"Job": ["web"]})"), 400);
  EXPECT_EQ(status_of(R"({"Jobs": "web"})"), 400);
  EXPECT_EQ(status_of(R"({"Jobs": [1]})"), 400);
  EXPECT_EQ(status_of(R"({"Jobs": ["web"]})", "?namespace=*"), 400);
  EXPECT_EQ(status_of(R"({"Jobs": ["we"]})"), 404);
  EXPECT_EQ(status_of(R"({"PlanID": "other"})"), 409);
  apply(state::StartRebalance{{.id = "running"}, now.wall});
  EXPECT_EQ(status_of(""), 409);
}

}  // namespace
}  // namespace core::api::tests
