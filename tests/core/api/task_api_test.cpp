// Tests the Task API socket, and the routes that read and renew a node's identity.
#include "core/keyring/node_identities.hpp"
#include "core/keyring/root_keys.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class TaskApi : public Api {
 protected:
  void SetUp() override {
    fill();
    view.wall = now.wall;
    EXPECT_EQ(
        apply(state::PutRows{{keyring::row_of(keyring::make_root_key("secret", "k1", now.wall))}, now.wall}).error, "");
  }
  Outcome by_task(const std::string& secret, const std::string& target = "/v1/jobs") {
    Request request{.method = "GET", .target = target};
    if (!secret.empty()) request.headers["authorization"] = "Bearer " + secret;
    request.by_task = true;
    return route(view, request, now, now.instant, false, rng);
  }
  std::uint16_t status(const std::string& secret, const std::string& target = "/v1/jobs") {
    return answer_of(by_task(secret, target), target).status;
  }
  std::string identity_of_task() {
    std::string out;
    view.held.allocs("", [&](const auto& alloc) {
      if (!alloc->client_terminal())
        out = keyring::sign_claims(
            view.held, keyring::claims_of(*alloc, *alloc->job, "server", {}, {"global", ""}, "id", now.wall));
      return out.empty();
    });
    return out;
  }
};

TEST_F(TaskApi, AsksForATokenAlsoWithoutAcls) {
  EXPECT_EQ(status(""), 401);
  EXPECT_EQ(status("", "/v1/agent/health"), 401) << "which needs none elsewhere";
  EXPECT_EQ(status("6d2a90dd-0000-0000-0000-000000000000"), 403);
  EXPECT_EQ(status("a.b.c"), 403);
  EXPECT_EQ(status(identity_of_task()), 200);
  model::AclToken token;
  token.accessor_id = "accessor";
  token.secret_id = "8d7a6b90-52a3-4c0f-8a0e-7d1f9d3b6c15";
  EXPECT_EQ(
      apply(state::PutRows{{{state::AclTokenRecord{std::make_shared<const model::AclToken>(token)}}}, now.wall}).error,
      "");
  EXPECT_EQ(status(token.secret_id), 200);
}

TEST_F(TaskApi, TokensWithoutAnEndComeAgainAsTheyWere) {
  const auto alloc = [&] {
    state::Ref<model::Allocation> out;
    view.held.allocs("", [&](const auto& one) {
      if (one->node_id == view.node()->id && one->job != nullptr) out = one;
      return out == nullptr;
    });
    return out;
  }();
  ASSERT_NE(alloc, nullptr);
  model::Job job = *alloc->job;
  model::Task& task = job.task_groups.at(0).tasks.at(0);
  task.identities = {{.name = "lasting"}, {.name = "short", .ttl = 1h}};
  EXPECT_EQ(apply(state::RegisterJob{job, {}, {}, now.wall}).error, "");
  model::Allocation placed = *alloc;
  placed.id = "aaaaaaaa-0000-0000-0000-000000000000";
  placed.job = nullptr;
  state::ApplyPlanResult plan;
  plan.job = view.held.job(job.namespace_, job.id);
  plan.placements = {placed};
  plan.time = now.wall;
  EXPECT_EQ(apply(plan).error, "");
  const auto tokens = [&] {
    Request request{.method = "PUT", .target = "/v1/allocation/" + placed.id + "/identities"};
    request.headers = {{"x-nomad-node-secret", view.node()->secret_id}, {"x-nomad-task", task.name}};
    const Answer answer = answer_of(route(view, request, now, now.instant, false, rng), "identities");
    EXPECT_EQ(answer.status, 200) << answer.body;
    return boost::json::parse(answer.body).at("Tokens");
  };
  const auto first = tokens();
  now.wall = now.wall + 30min;
  const auto second = tokens();
  EXPECT_EQ(first.at("default"), second.at("default"));
  EXPECT_EQ(first.at("lasting"), second.at("lasting"));
  EXPECT_NE(first.at("short"), second.at("short"));
}

TEST_F(TaskApi, OfAClientHasAServerAskedWhoItIs) {
  view.server = false;
  EXPECT_TRUE(core::base::holds_alternative<AskIdentity>(by_task("something")));
}

TEST_F(TaskApi, NodesAreKnownByTheirIdentity) {
  const keyring::Issuer issuer{"global", ""};
  view.identity_token =
      keyring::sign_claims(view.held, keyring::node_claims(*view.node(), 24h, issuer, "id", now.wall));
  const auto claims = boost::json::parse(get("/v1/client/identity").body).at("Claims");
  EXPECT_EQ(claims.at("nomad_node_id"), boost::json::value(view.node()->id));
  EXPECT_TRUE(core::base::holds_alternative<RenewNodeIdentity>(ask("PUT", "/v1/client/identity/renew")));
  view.settings.enabled = true;
  EXPECT_EQ(get("/v1/jobs").status, 403);
  token = view.identity_token;
  EXPECT_EQ(get("/v1/nodes").status, 200);
  EXPECT_EQ(answer_of(ask("PUT", "/v1/client/identity/renew"), "").status, 403);
}

}  // namespace
}  // namespace core::api::tests
