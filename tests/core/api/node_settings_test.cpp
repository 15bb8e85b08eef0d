// Tests evaluation deletion, dynamic node metadata and job actions.
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;
using NodeSettings = Api;

TEST_F(NodeSettings, EvaluationsAreDeletedWhileTheBrokerIsPausedAndNothingRestsOnThem) {
  fill();
  const std::string all = R"({"Filter":"Status == \"complete\" or Status == \"blocked\""})";
  EXPECT_EQ(write("DELETE", "/v1/evaluations", all).body,
            "eval broker is enabled; eval broker must be paused to delete evals");
  model::SchedulerConfig config;
  config.pause_eval_broker = true;
  apply(state::SetSchedulerConfig{config, {}, now.wall});
  std::size_t before = 0, running = 0;
  view.held.evals("", [&](const auto& eval) {
    ++before;
    bool runs = false;
    view.held.allocs_of_eval(eval->id, [&](const auto& alloc) {
      runs = runs || alloc->client_status == model::ClientStatus::running;
      return true;
    });
    running += runs ? 1 : 0;
    return true;
  });
  ASSERT_GT(running, 0U);
  const Answer done = write("DELETE", "/v1/evaluations", all);
  EXPECT_EQ(done.status, 200) << done.body;
  const auto count = json::parse(done.body).at("Count").to_number<std::size_t>();
  EXPECT_GT(count, 0U);
  std::size_t after = 0;
  std::string of_running;
  view.held.evals("", [&](const auto& eval) {
    ++after;
    view.held.allocs_of_eval(eval->id, [&](const auto& alloc) {
      if (alloc->client_status == model::ClientStatus::running) of_running = eval->id;
      return true;
    });
    return true;
  });
  EXPECT_EQ(after, before - count);
  ASSERT_FALSE(of_running.empty());
  EXPECT_EQ(write("DELETE", "/v1/evaluations", R"({"EvalIDs":[")" + of_running + "\"]}").body,
            "eval " + of_running + " is not safe to delete");
  EXPECT_EQ(write("DELETE", "/v1/evaluations", "{}").status, 400);
  EXPECT_EQ(write("DELETE", "/v1/evaluations", R"({"Filter":"x ="})").status, 400);
}

TEST_F(NodeSettings, MetadataChangesOnTheNodeThatIsMeant) {
  fill();
  const std::string own = view.own_node->id;
  const auto outcome = ask("PUT", "/v1/client/metadata", R"({"Meta":{"rack":"r2","old":null}})");
  const auto* change = core::base::get_if<ChangeMetadata>(&outcome);
  ASSERT_NE(change, nullptr);
  EXPECT_EQ(change->values.at("rack"), "r2");
  EXPECT_EQ(change->values.at("old"), std::nullopt);
  EXPECT_EQ(change->answer(json::object{{"Meta", nullptr}}).body, R"({"Meta":null})");
  EXPECT_EQ(answer_of(ask("PUT", "/v1/client/metadata", R"({"Meta":{}})"), "nothing").status, 400);
  EXPECT_EQ(answer_of(ask("PUT", "/v1/client/metadata", R"({"Meta":{"a":1}})"), "a number").status, 400);
  EXPECT_EQ(answer_of(ask("PUT", "/v1/client/metadata", R"({"Meta":{"":"a"}})"), "no key").status, 400);
  view.own_node->id = "4d5caf4b-0000-0000-0000-000000000000";  // a different node handles the request
  EXPECT_TRUE(core::base::holds_alternative<ToNode>(ask("GET", "/v1/client/metadata?node_id=" + own)));
  EXPECT_TRUE(
      core::base::holds_alternative<ToNode>(ask("PUT", "/v1/client/metadata?node_id=" + own, R"({"Meta":{"a":"b"}})")));
  EXPECT_EQ(get("/v1/client/metadata?node_id=00000000-0000-0000-0000-000000000000").status, 404);
}

TEST_F(NodeSettings, AClientIsToldOfOtherServers) {
  fill();
  const auto outcome = ask("PUT", "/v1/agent/servers?address=a:1&address=b");
  const auto* servers = core::base::get_if<UseServers>(&outcome);
  ASSERT_NE(servers, nullptr);
  EXPECT_EQ(servers->addresses, (std::vector<std::string>{"a:1", "b"}));
  EXPECT_EQ(servers->answer(0, "no such host").status, 500);
  EXPECT_EQ(answer_of(ask("PUT", "/v1/agent/servers"), "none").status, 400);
}

TEST_F(NodeSettings, ActionsAreListedAndRunByName) {
  fill();
  model::Job job = *view.held.job("default", "web");
  model::Task& task = job.task_groups.at(0).tasks.at(0);
  task.actions.push_back({"clear", "/bin/rm", {"-rf", "cache"}});
  apply(state::RegisterJob{job, {}, {}, now.wall});
  EXPECT_EQ(json::parse(get("/v1/job/web/actions").body),
            (json::array{json::object{{"Name", "clear"},
                                      {"Command", "/bin/rm"},
                                      {"Args", json::array{"-rf", "cache"}},
                                      {"TaskName", task.name},
                                      {"TaskGroupName", job.task_groups.at(0).name}}}));
  EXPECT_EQ(get("/v1/job/none/actions").status, 404);
  EXPECT_EQ(get("/v1/job/web/action?allocID=00000000-0000-0000-0000-000000000000&task=x&action=clear").status, 404);
}

}  // namespace
}  // namespace core::api::tests
