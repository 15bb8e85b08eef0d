// Tests a task's Vault token over several hours while Vault is down, sealed, slow or rejecting renewals, the machine is
// suspended, and the wall clock jumps.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "core/vault/session.hpp"

namespace tests {
namespace {

using namespace core;
using namespace std::chrono_literals;

constexpr Duration usual_latency = 20ms;
constexpr Duration settled = 65s;       // recovery time: the longest retry delay plus one response
constexpr Duration end_of_lease = 10s;  // a token must not expire if no fault occurs in the last 10 s of its lease

struct Trouble {
  enum class Kind { away, silent, sealed, slow, no_renewals, asleep, clock_jumps };
  Kind kind = Kind::away;
  Instant begins;
  Duration lasts{};
  friend std::ostream& operator<<(std::ostream& out, const Trouble& one) {
    return out << fmt::format("{} at {} s for {} s", static_cast<int>(one.kind), one.begins.ns / 1'000'000'000,
                              one.lasts / 1s);
  }
};

struct Story {
  Duration lease{};
  Duration longest_life{};
  std::vector<Trouble> troubles;
  std::uint64_t seed = 0;
};

/// Runs Vault and a task's session on one clock. `waits_as_nomad` enables a known Nomad bug: a retry delay that ignores
/// the token's expiration.
class Play {
 public:
  Play(Story story, bool waits_as_nomad) : story_(std::move(story)), bug_(waits_as_nomad), rng_(story_.seed) {
    session_.set_identity("jwt");
    session_.need(now());
  }

  /// Returns the violation, or an empty string if the property always held.
  std::string run(Duration length) {
    while (time_.ns < length.count()) {
      step();
      if (std::string wrong = broken_law(); !wrong.empty()) return wrong;
    }
    return "";
  }

 private:
  struct Token {
    Instant born, ends;
  };
  struct Pending {
    world::HttpAnswered answer;
    Instant at;
  };

  bool troubled(Trouble::Kind kind) const {
    return std::ranges::any_of(story_.troubles, [&](const Trouble& one) {
      return one.kind == kind && one.begins <= time_ && time_ < one.begins + one.lasts;
    });
  }
  bool was_trouble(Instant from, Instant to) const {
    return std::ranges::any_of(story_.troubles, [&](const Trouble& one) {
      // A request sent during the fault may hang for another 30 seconds.
      return one.kind != Trouble::Kind::clock_jumps && one.begins <= to && one.begins + one.lasts + 30s >= from;
    });
  }

  // The monotonic clock stops while the machine is suspended, and the wall clock may be wrong.
  Now now() const {
    Duration slept{};
    Duration wrong{};
    for (const Trouble& one : story_.troubles) {
      if (one.kind == Trouble::Kind::asleep) slept += std::clamp(time_ - one.begins, Duration{}, one.lasts);
      if (one.kind == Trouble::Kind::clock_jumps && one.begins <= time_)
        wrong += one.lasts * (one.begins.ns % 2 == 0 ? 1 : -1);
    }
    return {time_ - slept, WallTime{1'700'000'000'000'000'000} + (time_ - Instant{}) + wrong};
  }

  void step() {
    Instant next = time_ + 10min;
    for (const Trouble& one : story_.troubles)
      for (const Instant at : {one.begins, one.begins + one.lasts})
        if (at > time_) next = std::min(next, at);
    if (const auto found = tokens_.find(session_.token()); found != tokens_.end() && found->second.ends > time_)
      next = std::min(next, found->second.ends + 1ms);
    const bool sleeps = troubled(Trouble::Kind::asleep);
    const Instant due = std::max(session_.deadline(), not_before_);
    if (!sleeps && due != Instant::never()) next = std::min(next, time_ + std::max(Duration{}, due - now().instant));
    if (pending_ && !sleeps) next = std::min(next, std::max(time_, pending_->at));
    time_ = next;
    if (troubled(Trouble::Kind::asleep)) return;
    if (pending_ && pending_->at <= time_) {
      const auto answer = std::exchange(pending_, std::nullopt)->answer;
      const vault::Session::News news = session_.answered(now(), answer, rng_);
      const bool failed = news.failure && !news.failure->is_refusal;
      failures_ = failed ? failures_ + 1 : 0;
      if (bug_ && failed) not_before_ = now().instant + std::min<Duration>(180s, 5s * (1 << std::min(failures_, 6)));
      if (news.is_hopeless) session_.need(now());
    }
    if (now().instant >= not_before_)
      if (auto call = session_.take_due(now(), {})) ask(*call);
  }

  void ask(const world::CallHttp& call) {
    if (troubled(Trouble::Kind::away)) return answer({.error = "connection refused"}, usual_latency);
    if (troubled(Trouble::Kind::silent)) return answer({.error = "context deadline exceeded"}, call.timeout);
    if (troubled(Trouble::Kind::sealed))
      return answer({.status = 503, .body = R"({"errors":["Vault is sealed"]})"}, usual_latency);
    const Duration latency = troubled(Trouble::Kind::slow) ? rng_.between(1s, 25s) : usual_latency;
    const bool renews = call.url.ends_with("renew-self");
    std::string token = renews ? call.headers.at("X-Vault-Token").front() : fmt::format("t{}", tokens_.size());
    if (renews && (troubled(Trouble::Kind::no_renewals) || tokens_.at(token).ends <= time_))
      return answer({.status = 403, .body = R"({"errors":["permission denied"]})"}, latency);
    Token& given = tokens_[token];
    if (!renews) given.born = time_;
    given.ends = std::min(time_ + story_.lease, given.born + story_.longest_life);
    answer({.status = 200,
            .body = fmt::format(R"({{"auth":{{"client_token":"{}","renewable":true,"lease_duration":{}}}}})", token,
                                (given.ends - time_) / 1s)},
           latency);
  }
  void answer(world::HttpAnswered what, Duration latency) { pending_ = {std::move(what), time_ + latency}; }

  std::string broken_law() const {
    const auto found = tokens_.find(session_.token());
    const Instant ends = found == tokens_.end() ? Instant{} : found->second.ends;
    if (ends > time_ || time_.ns < Duration(settled).count()) return "";
    const bool ended_in_trouble = was_trouble(ends - end_of_lease, ends);
    const bool is_settled = !was_trouble(time_ - settled, time_);
    if (ended_in_trouble && !is_settled) return "";
    return fmt::format("at {} s the task has a token that ended at {} s, though Vault answers",
                       static_cast<double>(time_.ns) / 1e9, static_cast<double>(ends.ns) / 1e9);
  }

  Story story_;
  bool bug_;
  Rng rng_;
  Instant time_;
  vault::Session session_{{.role = "", .name_space = "", .may_expire = false}};
  std::map<std::string, Token> tokens_;
  std::optional<Pending> pending_;
  Instant not_before_;
  int failures_ = 0;
};

constexpr Duration length = 6h;

Story any_story() {
  Story out;
  out.lease = std::chrono::seconds(*rc::gen::inRange(40, 7200));
  out.longest_life = out.lease * *rc::gen::inRange(1, 20);
  out.seed = *rc::gen::arbitrary<std::uint64_t>();
  const int count = *rc::gen::inRange(0, 12);
  for (int i = 0; i < count; ++i) {
    Trouble one;
    one.kind = static_cast<Trouble::Kind>(*rc::gen::inRange(0, 7));
    // Suspensions must not overlap.
    const bool has_slept = std::ranges::find(out.troubles, Trouble::Kind::asleep, &Trouble::kind) != out.troubles.end();
    if (has_slept && one.kind == Trouble::Kind::asleep) one.kind = Trouble::Kind::away;
    one.begins = Instant{} + std::chrono::milliseconds(*rc::gen::inRange(0, static_cast<int>(length / 1ms)));
    one.lasts = std::chrono::seconds(*rc::gen::inRange(1, 1800));
    out.troubles.push_back(one);
  }
  return out;
}

RC_GTEST_PROP(VaultSession, KeepsAValidTokenWhileVaultAnswers, ()) {
  const Story story = any_story();
  for (const Trouble& one : story.troubles) RC_LOG() << one << "\n";
  RC_LOG() << "lease " << story.lease / 1s << " s, life " << story.longest_life / 1s << " s\n";
  const std::string wrong = Play(story, false).run(length);
  RC_LOG() << wrong << "\n";
  RC_ASSERT(wrong.empty());
}

// Vault rejects a path with an empty segment.
TEST(VaultSession, LogsInAtAMountThatIsWrittenWithSlashesAroundIt) {
  vault::Session session{{.role = "", .name_space = "", .may_expire = false}};
  const Now now{{1'000'000'000}, {1'700'000'000'000'000'000}};
  session.set_identity("jwt");
  session.need(now);
  vault::Config config;
  config.url = "http://vault";
  config.auth_path = "/teams/jwt/";
  EXPECT_EQ(session.take_due(now, config).value().url, "http://vault/v1/auth/teams/jwt/login");
}

TEST(VaultSession, LeavesARestoredTokenThatMayExpireAloneUntilTheTaskStartsAgain) {
  vault::Session session{{.role = "", .name_space = "", .may_expire = true}};
  const Now now{{1'000'000'000}, {1'700'000'000'000'000'000}};
  session.set_identity("jwt");
  session.take_up("expired");
  EXPECT_FALSE(session.take_due(now, {}).has_value());
  session.need(now);
  EXPECT_TRUE(session.take_due(now, {}).value().url.ends_with("lookup-self"));
}

// Vault reports whole seconds, so a lease of less than a second appears as 0. The session must not mistake this for a
// token that never expires, which also has a lease of 0.
TEST(VaultSession, LogsInAnewWhenARenewalGivesLessThanASecond) {
  vault::Session session{{.role = "", .name_space = "", .may_expire = false}};
  Rng rng{1};
  Now now{{1'000'000'000}, {1'700'000'000'000'000'000}};
  session.set_identity("jwt");
  session.need(now);
  const auto answer = [&](int lease) {
    return session.answered(
        now,
        {.status = 200,
         .body = fmt::format(R"({{"auth":{{"client_token":"t","renewable":true,"lease_duration":{}}}}})", lease)},
        rng);
  };
  ASSERT_TRUE(session.take_due(now, {}).has_value());
  answer(60);
  now = {session.deadline(), now.wall + (session.deadline() - now.instant)};
  ASSERT_TRUE(session.take_due(now, {})->url.ends_with("renew-self"));
  answer(0);
  EXPECT_LE(session.deadline(), now.instant);
  EXPECT_TRUE(session.take_due(now, {})->url.ends_with("login"));
}

// Nomad waits up to three minutes between renewal attempts, even if the token expires sooner.
TEST(VaultSession, TheLawCatchesWaitsThatDoNotKnowTheEndOfTheToken) {
  const Story story{.lease = 5min,
                    .longest_life = 24h,
                    .troubles = {{Trouble::Kind::away, Instant{} + 20min, 4min - 20s}},
                    .seed = 1};
  EXPECT_EQ(Play(story, false).run(1h), "");
  int caught = 0;
  for (int minutes = 10; minutes < 40; ++minutes) {
    Story moved = story;
    moved.troubles.front().begins = Instant{} + std::chrono::minutes(minutes);
    caught += Play(moved, true).run(1h).empty() ? 0 : 1;
    EXPECT_EQ(Play(moved, false).run(1h), "");
  }
  EXPECT_GT(caught, 0);
}

}  // namespace
}  // namespace tests
