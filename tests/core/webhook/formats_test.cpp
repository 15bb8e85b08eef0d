#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "core/base/utf8.hpp"
#include "core/webhook/exchange.hpp"
#include "core/webhook/summary.hpp"

namespace core::webhook {
namespace {

using model::AnnouncedProblem;

AnnouncedProblem crash_loop(std::string job, std::string cause) {
  return {.id = "id-" + job,
          .cause_id = "cause",
          .kind = "crash-loop",
          .title = "Crash loop",
          .critical = true,
          .cause = std::move(cause),
          .namespace_ = "shop",
          .job_id = std::move(job),
          .opened_at = WallTime{0} + 1h};
}

Rendered rendered_as(std::string_view format, const std::vector<AnnouncedProblem>& problems) {
  return find_format(format)->render({"global", problems, WallTime{0} + 3h});
}

boost::json::value json_as(std::string_view format, const AnnouncedProblem& problem) {
  return boost::json::parse(rendered_as(format, {problem}).body);
}

std::string repeated(std::string_view text, int times) {
  std::string out;
  while (times-- > 0) out += text;
  return out;
}

TEST(WebhookFormats, TheDefaultHasTheMembersOfEarlierReleases) {
  EXPECT_EQ(json_as("", crash_loop("web", "It <fails>.")), boost::json::parse(R"({
    "text": "[critical] Crash loop (web@shop): It \u2039fails>.\n", "Region": "global",
    "Problems": [{"ID": "id-web", "Status": "open", "CauseID": "cause", "Kind": "crash-loop", "Title": "Crash loop",
                  "Severity": "critical", "Cause": "It <fails>.", "Advice": "", "Namespace": "shop", "JobID": "web",
                  "Machine": "", "OpenTime": 3600000000000, "ResolveTime": null}]})"));
}

TEST(WebhookFormats, EachChatGetsOnlyTheMembersThatItKnows) {
  const AnnouncedProblem problem = crash_loop("web", "a_b > c & d");
  EXPECT_EQ(json_as("slack", problem), boost::json::parse(R"({
    "text": "[critical] Crash loop (web@shop): a_b &gt; c &amp; d\n", "mrkdwn": false})"));
  EXPECT_EQ(json_as("google-chat", problem),
            boost::json::parse(R"({"text": "[critical] Crash loop (web@shop): a_b > c & d\n"})"));
  EXPECT_EQ(json_as("discord", problem), boost::json::parse(R"({
    "content": "[critical] Crash loop (web@shop): a\\_b > c & d\n", "allowed_mentions": {"parse": []}, "flags": 4})"));
  EXPECT_EQ(json_as("teams", problem), boost::json::parse(R"({"type": "message", "attachments": [{
    "contentType": "application/vnd.microsoft.card.adaptive",
    "content": {"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard",
                "version": "1.2", "body": [{"type": "RichTextBlock", "inlines": [
                  {"type": "TextRun", "text": "[critical] Crash loop (web@shop): a_b > c & d"}]}]}}]})"));
  EXPECT_EQ(rendered_as("text", {problem}).body, "[critical] Crash loop (web@shop): a_b > c & d\n");
  EXPECT_EQ(find_format("Slack"), nullptr);
}

TEST(WebhookFormats, AnAlertKeepsItsLabelsAndNeverEndsBeforeItsStart) {
  AnnouncedProblem problem = crash_loop("web", "It fails.");
  const boost::json::value open = json_as("alertmanager", problem).at(0);
  EXPECT_EQ(open.at("endsAt"), "1970-01-01T03:00:00Z");
  problem.resolved_at = WallTime{0} + 30min;  // by a leader whose clock is behind
  const boost::json::value ended = json_as("alertmanager", problem).at(0);
  EXPECT_EQ(ended.at("labels"), open.at("labels"));
  EXPECT_EQ(ended.at("startsAt"), "1970-01-01T00:30:00Z");
  EXPECT_EQ(ended.at("endsAt"), "1970-01-01T00:30:00Z");
}

TEST(WebhookFormats, AnySingleProblemFits) {
  for (const Format& format : formats())
    for (const std::string_view unit : {"\x01", "<", "_", "&", "@", "\xff", "\u00e4", "\""}) {
      const Rendered one = rendered_as(format.name, {crash_loop(repeated(unit, 128), repeated(unit, 1000))});
      EXPECT_LE(one.text_bytes, max_text_bytes) << format.name;
      EXPECT_LE(one.body.size(), format.max_body_bytes) << format.name;
      // The JSON format passes a problem's fields on as they are, and a stored one is valid.
      EXPECT_TRUE(base::is_utf8(one.body) || (format.name == "json" && unit == "\xff")) << format.name;
    }
}

TEST(WebhookSummary, AUsersTextStaysText) {
  EXPECT_EQ(disarmed("<!channel> <http://a.test|wiki>"), "\u2039!channel> \u2039http://a.test|wiki>");
  EXPECT_EQ(disarmed("@all x@everyone (@ada)"), "@\u200ball x@\u200beveryone (@\u200bada)");
  EXPECT_EQ(disarmed("[wiki](http://a.test)"), "[wiki]\u200b(http://a.test)");
  EXPECT_EQ(disarmed("&#64;all &commat;all"), "&\u200b#64;all &\u200bcommat;all");
  EXPECT_EQ(disarmed("a\n[resolved]\rb\xe2\x80\xa8|\xc2\x85|\xe2\x80\xae|\x1b"), "a [resolved] b | | | ");
  EXPECT_EQ(disarmed("web@shop: http://a.test/?a=1&b=2 [x] \u00e4"), "web@shop: http://a.test/?a=1&b=2 [x] \u00e4");
  EXPECT_EQ(subject_of({.namespace_ = "here", .job_id = "web"}, "global"), "web@\u200bhere");
}

TEST(WebhookSummary, ProblemsWithOneRootCauseShareALine) {
  std::vector<AnnouncedProblem> problems;
  for (const char name : std::string("abcdefghijk")) problems.push_back(crash_loop({name}, "Why."));
  problems.back().resolved_at = WallTime{0};
  EXPECT_EQ(summary_lines(problems, "global"),
            (std::vector<std::string>{"[critical] Crash loop (a@shop, b@shop, c@shop, d@shop, e@shop, f@shop, g@shop, "
                                      "h@shop and 2 more): Why.",
                                      "[resolved] Crash loop (k@shop): Why."}));
}

TEST(WebhookExchange, AFailureShowsNoSecret) {
  const Receiver receiver{"https://ada:password@chat.test/hooks/s3cr3t-path?key=s3cr3t-key", "s3cr3t-token"};
  const auto text = [&](const world::HttpAnswered& answer) { return failure_text(answer, receiver); };
  EXPECT_EQ(text({.error = "parse \"" + receiver.url + "\": invalid"}), "parse \"<redacted>\": invalid");
  EXPECT_EQ(text({.status = 404, .body = "Cannot POST /hooks/s3cr3t-path\n"}),
            "status 404: Cannot POST /hooks/<redacted>");
  EXPECT_EQ(text({.status = 401, .body = "s3cr3t-token\ns3cr3t-key password"}),
            "status 401: <redacted> <redacted> <redacted>");
  EXPECT_EQ(text({.status = 401, .body = "Basic YWRhOnBhc3N3b3Jk"}), "status 401: Basic <redacted>");
  EXPECT_EQ(text({.status = 301, .headers = {{"location", "https://ada:new@new.test/other-secret"}}}),
            "status 301, a redirect to https://new.test");
  EXPECT_EQ(text({.status = 302, .headers = {{"location", "/login"}}}), "status 302, a redirect to another path");
  EXPECT_EQ(text({.status = 500, .body = repeated("\u00e4", 500)}), "status 500: " + repeated("\u00e4", 92) + "...");
}

TEST(WebhookExchange, RetryAfterIsSecondsOrADateAndAtMostAnHour) {
  const auto delay = [](const char* header) {
    return retry_after({.status = 429, .headers = {{"retry-after", header}}}, WallTime{0} + 24h);
  };
  EXPECT_EQ(delay("120"), 2min);
  EXPECT_EQ(delay("1.5"), 1500ms);
  EXPECT_EQ(delay("86400"), 1h);
  EXPECT_EQ(delay("Fri, 02 Jan 1970 00:05:00 GMT"), 5min);
  EXPECT_EQ(delay("Fri, 01 Jan 2100 00:00:00 GMT"), 1h);
  for (const char* const none : {"Thu, 01 Jan 1970 00:05:00 GMT", "-5", "soon", "", "Fri, 02 Foo 1970 00:05:00 GMT"})
    EXPECT_EQ(delay(none), Duration{}) << none;
}

}  // namespace
}  // namespace core::webhook
