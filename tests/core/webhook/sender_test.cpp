#include "core/webhook/sender.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

namespace core::webhook {
namespace {

/// Plays the leader around a Sender: it asks after each search for problems, and at the deadline.
class WebhookSender : public testing::Test {
 protected:
  static constexpr Duration interval = 15s;

  WebhookSender() { sender.use({"https://chat.test/"}); }

  void open(const std::string& job, const std::string& cause = "It fails.") {
    rows.push_back(std::make_shared<const model::AnnouncedProblem>(model::AnnouncedProblem{.id = job,
                                                                                           .cause_id = job,
                                                                                           .title = "Crash loop",
                                                                                           .cause = cause,
                                                                                           .job_id = job,
                                                                                           .opened_at = now.wall,
                                                                                           .modify_index = ++index}));
  }
  void open_many(int count) {
    for (int number = 0; number < count; ++number) open("job-" + std::to_string(number));
  }
  void resolve_first() {
    model::AnnouncedProblem row = *rows.front();
    row.resolved_at = now.wall;
    row.modify_index = ++index;
    rows.front() = std::make_shared<const model::AnnouncedProblem>(row);
  }

  void run(Duration length) {
    for (const Instant end = now.instant + length; now.instant < end; now = {now.instant + 1s, now.wall + 1s}) {
      if (now.instant.ns % interval.count() != 0 && sender.deadline() > now.instant) continue;
      const auto call = sender.take_due(now, rows);
      if (!call) continue;
      const world::HttpAnswered answer = receive(call->body);
      times.push_back(now.instant - Instant{});
      if (answer.status == 200) accepted.push_back(call->body);
      sender.answered(now, answer);
    }
  }

  void refuse_if(const std::function<bool(const std::string&)>& is_wrong, std::uint16_t status = 400) {
    receive = [=](const std::string& body) {
      return world::HttpAnswered{.status = is_wrong(body) ? status : std::uint16_t{200}, .body = "reason"};
    };
  }
  void answer_all(std::uint16_t status) {
    refuse_if([](const std::string&) { return true; }, status);
  }
  std::ptrdiff_t undelivered() const {
    return std::ranges::count_if(rows, [&](const auto& row) { return !sender.is_delivered(*row); });
  }
  std::ptrdiff_t accepted_with(std::string_view text) const {
    return std::ranges::count_if(accepted, [&](const std::string& body) { return body.contains(text); });
  }

  Sender sender{"global", interval};
  Now now{{}, {0}};
  Rows rows;
  std::uint64_t index = 0;
  std::function<world::HttpAnswered(const std::string&)> receive = [](const std::string&) {
    return world::HttpAnswered{.status = 200};
  };
  std::vector<Duration> times;  // of all requests
  std::vector<std::string> accepted;
};

TEST_F(WebhookSender, SendsTheRestInFurtherRequestsAndEachProblemOnce) {
  sender.use({"https://chat.test/", "", "text"});
  open_many(200);
  run(5min);
  for (const std::string& body : accepted) EXPECT_LE(body.size(), max_text_bytes);
  for (const auto& row : rows) EXPECT_EQ(accepted_with("(" + row->job_id + "@"), 1) << row->job_id;
}

TEST_F(WebhookSender, CollectsProblemsForAMinuteAfterAMessage) {
  open("first");
  run(1s);
  open_many(3);
  run(5min);
  EXPECT_EQ(times, (std::vector<Duration>{0s, 60s}));
}

TEST_F(WebhookSender, FindsTheSizeThatAReceiverTakesWithoutAWarning) {
  refuse_if([&](const std::string& body) {
    EXPECT_EQ(sender.warning(), "");
    return body.size() > 4096;
  });
  open_many(40);
  run(3min);
  EXPECT_EQ(undelivered(), 0);
  EXPECT_LE(times.size() - accepted.size(), 4U);
}

TEST_F(WebhookSender, LeavesOutACauseThatIsRefused) {
  refuse_if([](const std::string& body) { return body.contains("DROP TABLE"); }, 403);
  open("a", "DROP TABLE");
  open_many(20);
  run(2min);
  EXPECT_EQ(undelivered(), 0);
  EXPECT_EQ(accepted_with("(a@)\\n"), 1);
  EXPECT_EQ(sender.warning(), "");
}

TEST_F(WebhookSender, AProblemThatIsAlwaysRefusedIsAWarningAndHoldsUpNoOther) {
  refuse_if([](const std::string& body) { return body.contains("forbidden"); });
  open("forbidden");
  open_many(20);
  run(1h);
  EXPECT_EQ(undelivered(), 1);
  EXPECT_EQ(sender.warning(), "status 400: reason");
  EXPECT_LT(times.size(), 40U);
  open("later");
  run(30s);
  EXPECT_EQ(accepted_with("later"), 1);
  resolve_first();
  run(23h);
  EXPECT_EQ(undelivered(), 1);
  run(2h);
  EXPECT_EQ(undelivered(), 0);
  EXPECT_EQ(sender.warning(), "");
}

TEST_F(WebhookSender, NothingIsLostWhileEverythingFails) {
  for (const std::uint16_t status : {301, 302, 400, 401, 403, 404, 429, 500, 503, 0}) {
    rows.clear();
    open_many(12);
    answer_all(status);
    run(2min);
    EXPECT_NE(sender.warning(), "") << status;
    run(3h);
    EXPECT_EQ(undelivered(), 12) << status;
    answer_all(200);
    run(9min);
    EXPECT_EQ(undelivered(), 0) << status;
    EXPECT_EQ(sender.warning(), "") << status;
    EXPECT_EQ(sender.failures_in_a_row(), 0) << status;
  }
}

TEST_F(WebhookSender, DoublesItsDelayAndWarnsAtTheSecondFailure) {
  answer_all(503);
  open("a");
  run(1s);
  EXPECT_EQ(sender.warning(), "");
  run(24min);
  EXPECT_EQ(times, (std::vector<Duration>{0s, 15s, 45s, 105s, 225s, 465s, 945s, 1425s}));
  EXPECT_EQ(sender.warning(), "status 503: reason");
}

TEST_F(WebhookSender, WaitsAsLongAsItIsAskedToAndSaysSo) {
  receive = [](const std::string&) { return world::HttpAnswered{.status = 429, .headers = {{"retry-after", "600"}}}; };
  open("a");
  run(1s);
  EXPECT_EQ(sender.warning(), "status 429");
  run(10min);
  EXPECT_EQ(times, (std::vector<Duration>{0s, 600s}));
}

TEST_F(WebhookSender, ANewReceiverGetsWhatIsUndeliveredAtOnce) {
  open("old");
  run(2min);
  answer_all(404);
  open("new");
  run(20min);
  answer_all(200);
  EXPECT_FALSE(sender.use({"https://chat.test/"}));
  EXPECT_TRUE(sender.use({"https://chat.test/right"}));
  EXPECT_EQ(sender.warning(), "");
  run(interval);
  EXPECT_EQ(accepted_with("(new@"), 1);
  EXPECT_EQ(accepted_with("(old@"), 1);
}

TEST_F(WebhookSender, RepeatsOpenAlertsEveryMinuteAndNoResolvedOne) {
  sender.use({"https://alerts.test/", "", "alertmanager"});
  open("ends");
  open_many(999);
  run(10min);
  for (const char* const job : {"\"ends\"", "\"job-0\"", "\"job-998\""}) EXPECT_EQ(accepted_with(job), 10) << job;
  resolve_first();
  run(10min);
  EXPECT_EQ(accepted_with("\"ends\""), 11);
}

}  // namespace
}  // namespace core::webhook
