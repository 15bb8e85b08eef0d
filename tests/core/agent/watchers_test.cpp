// Identical blocking queries share one computation, and each still gets the correct response.
#include "core/agent/requests/watchers.hpp"

#include <set>
#include <vector>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

ApiRequest watcher_number(std::uint64_t number) {
  ApiRequest out;
  out.caller.http = {number};
  return out;
}

TEST(Watchers, ThoseWhoComeDuringAComputationAndItsRestGoTogether) {
  Watchers watchers;
  const Instant now{1'000'000'000};
  watchers.add("jobs", watcher_number(1));
  ASSERT_TRUE(watchers.take_ready());
  EXPECT_EQ(watchers.take_members("jobs").size(), 1);
  watchers.add("jobs", watcher_number(2));
  EXPECT_FALSE(watchers.take_ready());

  watchers.done("jobs", now, 1'000'000);
  watchers.add("jobs", watcher_number(3));
  EXPECT_FALSE(watchers.take_ready());
  ASSERT_EQ(watchers.deadline(), now + 30ms);
  watchers.wake(now + 30ms);
  ASSERT_TRUE(watchers.take_ready());
  EXPECT_EQ(watchers.take_members("jobs").size(), 2);

  watchers.done("jobs", now + 40ms, 100);
  EXPECT_FALSE(watchers.take_ready());
  EXPECT_EQ(watchers.deadline(), Instant::never());
}

TEST(Watchers, AGroupGoesOnWithoutThoseWhoLeft) {
  Watchers watchers;
  for (const std::uint64_t number : {1U, 2U}) watchers.add("jobs", watcher_number(number));
  ASSERT_TRUE(watchers.take_ready());
  watchers.cancel({.one = watcher_number(1).caller});
  const std::vector<ApiRequest> members = watchers.take_members("jobs");
  ASSERT_EQ(members.size(), 1);
  EXPECT_EQ(members[0].caller.http.value, 2);
  EXPECT_EQ(watchers.size(), 0);
}

class Watched : public Servers {
 protected:
  using Replies = std::vector<std::shared_ptr<Reply>>;

  std::string index_of(const std::string& target) { return answer(0, "GET", target).headers.at("X-Nomad-Index"); }
  bool all_answered(const Replies& replies, Duration timeout) {
    return wait_for([&] { return std::ranges::all_of(replies, [](const auto& one) { return one->over; }); }, timeout);
  }
  std::string made_token(const std::string& policy, const std::string& rules) {
    const std::string body = boost::json::serialize(boost::json::object{{"Name", policy}, {"Rules", rules}});
    EXPECT_EQ(answer(0, "PUT", "/v1/acl/policy/" + policy, body).status, 200);
    const Reply made = answer(0, "PUT", "/v1/acl/token", R"({"Type":"client","Policies":[")" + policy + "\"]}");
    return std::string(boost::json::parse(made.body).at("SecretID").as_string());
  }
};

TEST_F(Watched, MoreThanFitIntoOneComputationAreAllAnswered) {
  start(1);
  register_job("first", 1);
  run(1s);
  const std::string index = index_of("/v1/jobs");
  Replies replies;
  for (std::size_t i = 0; i < 2 * Watchers::max_together + 1; ++i)
    replies.push_back(ask(0, "GET", "/v1/jobs?index=" + index));
  const auto of_the_future = ask(0, "GET", "/v1/jobs?wait=5s&index=1000000");
  const auto of_a_prefix = ask(0, "GET", "/v1/jobs?prefix=f&index=" + index);
  run(1s);
  EXPECT_FALSE(replies.front()->over);
  register_job("second", 1);
  ASSERT_TRUE(all_answered(replies, 1s));
  for (const auto& reply : replies) ASSERT_EQ(boost::json::parse(reply->body).as_array().size(), 2);
  ASSERT_TRUE(all_answered({of_a_prefix}, 1s));
  EXPECT_EQ(boost::json::parse(of_a_prefix->body).as_array().size(), 1);
  EXPECT_FALSE(of_the_future->over);
  EXPECT_TRUE(all_answered({of_the_future}, 5s));
}

TEST_F(Watched, AnAnswerIsSharedOnlyAmongThoseWhoMaySeeIt) {
  start(0);
  start_server(1, "", [](Config& config) { config.acl.enabled = true; });
  ASSERT_TRUE(wait_for([&] { return leader().has_value(); }));
  const std::string manager(boost::json::parse(answer(0, "PUT", "/v1/acl/bootstrap").body).at("SecretID").as_string());
  token = manager;
  ASSERT_EQ(answer(0, "PUT", "/v1/namespace", R"({"Name":"other"})").status, 200);
  const std::string may_read = R"(namespace "default" { policy = "read" })";
  const std::vector<std::string> tokens{made_token("here", may_read), made_token("here", may_read),
                                        made_token("there", R"(namespace "other" { policy = "read" })"), manager};
  register_job("first", 1);
  Replies lists;
  Replies selves;
  for (const std::string& secret : tokens) {
    token = secret;
    lists.push_back(ask(0, "GET", "/v1/jobs?namespace=*&index=1000000&wait=1ns"));
    selves.push_back(ask(0, "GET", "/v1/acl/token/self?index=1000000&wait=1ns"));
  }
  ASSERT_TRUE(all_answered(lists, 1s) && all_answered(selves, 1s));
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    EXPECT_EQ(boost::json::parse(lists[i]->body).as_array().size(), i == 2 ? 0 : 1) << i;
    EXPECT_EQ(boost::json::parse(selves[i]->body).at("SecretID").as_string(), tokens[i]) << i;
  }
}

}  // namespace
}  // namespace core::agent
