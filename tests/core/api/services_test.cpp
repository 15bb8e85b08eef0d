// Tests the services API, which derives registrations from running allocations.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class Services : public Api {
 protected:
  void SetUp() override {
    fill();
    view.held.allocs("", [&](const auto& alloc) {
      if (!alloc->terminal()) live.push_back(alloc->id);
      return true;
    });
    ASSERT_FALSE(live.empty());
  }
  void offer(const std::string& id, const std::vector<model::ServiceInstance>& services) {
    model::Allocation report;
    report.id = id;
    report.client_status = model::ClientStatus::running;
    report.services = services;
    ASSERT_EQ(apply(state::UpdateAllocsFromClient{{report}, {}, now.wall}).error, "");
  }
  std::vector<std::string> live;
};

TEST_F(Services, AreListedByNameWithAllTheirTags) {
  EXPECT_EQ(get("/v1/services").body, "[]");
  offer(live[0], {{"1", "api", {"a"}, "10.0.0.1", 80}, {"2", "api", {"b"}, "10.0.0.1", 81}, {"3", "db", {}, "", 0}});
  EXPECT_EQ(json::parse(get("/v1/services").body),
            json::parse(R"([{"Namespace": "default", "Services": [{"ServiceName": "api", "Tags": ["a", "b"]},
                                                                 {"ServiceName": "db", "Tags": []}]}])"));
  EXPECT_EQ(json::parse(get("/v1/services?prefix=d").body).at(0).at("Services").as_array().size(), 1U);
  EXPECT_EQ(get("/v1/services?namespace=other").body, "[]");
}

TEST_F(Services, TellWhereTheirInstancesAre) {
  offer(live[0], {{"1", "api", {"a"}, "10.0.0.1", 80}, {"3", "db", {}, "10.0.0.1", 5432}});
  const json::value found = json::parse(get("/v1/service/api").body);
  ASSERT_EQ(found.as_array().size(), 1U);
  EXPECT_EQ(found.at(0).at("Address").as_string(), "10.0.0.1");
  EXPECT_EQ(found.at(0).at("Port").as_int64(), 80);
  EXPECT_EQ(found.at(0).at("AllocID").as_string(), live[0]);
  EXPECT_EQ(json::parse(get("/v1/allocation/" + live[0] + "/services").body).as_array().size(), 2U);
  EXPECT_EQ(json::parse(get("/v1/job/web/services").body).as_array().size(), 2U);
  EXPECT_EQ(get("/v1/service/none").body, "[]");
  EXPECT_FALSE(json::parse(get("/v1/allocation/" + live[0]).body).as_object().contains("Services"));
}

TEST_F(Services, ChooseTheSameForOneKeyWhateverElseComes) {
  std::vector<model::ServiceInstance> instances;
  for (int i = 0; i < 9; ++i) instances.push_back({std::to_string(i), "api", {}, "10.0.0.1", 80 + i});
  offer(live[0], instances);
  const json::value chosen = json::parse(get("/v1/service/api?choose=2%7Cme").body);
  ASSERT_EQ(chosen.as_array().size(), 2U);
  const json::value kept = chosen.at(0).at("ID");
  std::erase_if(instances, [&](const auto& one) {
    return one.id != std::string(kept.as_string()) && one.id != std::string(chosen.at(1).at("ID").as_string());
  });
  offer(live[0], instances);
  EXPECT_EQ(json::parse(get("/v1/service/api?choose=1%7Cme").body).at(0).at("ID"), kept);
  for (const char* bad : {"2", "x%7Cme", "2%7C"})
    EXPECT_EQ(get(std::string("/v1/service/api?choose=") + bad).status, 400);
}

TEST_F(Services, StayDeletedUntilTheyAreRegisteredAnew) {
  const std::vector<model::ServiceInstance> both{{"1", "api", {}, "10.0.0.1", 80}, {"2", "api", {}, "10.0.0.1", 81}};
  const auto listed = [&] { return json::parse(get("/v1/service/api").body).as_array().size(); };
  const auto remove = [&] { return apply(base::get<Write>(ask("DELETE", "/v1/service/api/1")).command).error; };
  offer(live[0], both);
  EXPECT_EQ(answer_of(ask("DELETE", "/v1/service/api/3"), "delete").status, 404);
  EXPECT_EQ(answer_of(ask("DELETE", "/v1/service/api/1?namespace=*"), "delete").status, 404);
  ASSERT_EQ(remove(), "");
  EXPECT_EQ(listed(), 1U);
  EXPECT_EQ(answer_of(ask("DELETE", "/v1/service/api/1"), "delete").status, 404);
  offer(live[0], both);
  EXPECT_EQ(listed(), 1U) << "a report repeats the services";

  offer(live[0], {both[1]});
  offer(live[0], both);
  EXPECT_EQ(listed(), 2U);

  ASSERT_EQ(remove(), "");
  model::Allocation report;
  report.id = live[0];
  report.client_status = model::ClientStatus::running;
  report.services = both;
  report.task_states["main"].restarts = 1;
  ASSERT_EQ(apply(state::UpdateAllocsFromClient{{report}, {}, now.wall}).error, "");
  EXPECT_EQ(listed(), 2U) << "a restart registers them, even if no report has shown them gone";
}

}  // namespace
}  // namespace core::api::tests
