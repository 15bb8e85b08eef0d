#include "core/parts/calls.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "core/parts/parts.hpp"

namespace core::parts {
namespace {

struct Turn {
  world::Effects out;
  std::vector<std::string> heard;
};
using Table = Calls<Turn>;

Ticket ask(Table::Owner& owner, const std::string& name, Duration limit = 10s) {
  return owner.open<world::HttpAnswered>(Instant{}, {name, limit}, [name](Turn& turn, const world::HttpAnswered& got) {
    turn.heard.push_back(name + ": " + (got.code == world::ErrorCode::timed_out ? got.error : got.body));
  });
}

world::HttpAnswered answer_with(const std::string& body) { return {.body = body}; }

TEST(Calls, AnAnswerReachesItsOwnerOnce) {
  Table calls;
  Turn turn;
  Table::Owner one(calls);
  Table::Owner other(calls);
  ask(one, "one");
  const Ticket ticket = ask(other, "other");
  EXPECT_FALSE(calls.deliver(turn, ticket, world::ProgramRan{}));
  EXPECT_TRUE(calls.deliver(turn, ticket, answer_with("a part"), true));
  EXPECT_TRUE(calls.deliver(turn, ticket, answer_with("the rest")));
  EXPECT_FALSE(calls.deliver(turn, ticket, answer_with("again")));
  EXPECT_EQ(turn.heard, (std::vector<std::string>{"other: a part", "other: the rest"}));
  EXPECT_TRUE(one.has_open());
  EXPECT_FALSE(other.has_open());
}

TEST(Calls, SectionsShareTicketsAndKeepTheirCallsApart) {
  Table whole;
  const CallSection section = whole.new_section();
  Table share(section);
  Turn turn;
  Table::Owner agent(whole);
  Table::Owner client(share);
  const Ticket first = ask(agent, "agent", 20s);
  const Ticket second = ask(client, "client");
  EXPECT_NE(first, second);
  EXPECT_FALSE(section.has(first));
  EXPECT_TRUE(section.has(second));
  EXPECT_FALSE(whole.new_section().has(second));
  EXPECT_FALSE(whole.deliver(turn, second, answer_with("misrouted")));
  client.cancel(first);
  EXPECT_TRUE(whole.wake(turn, Instant{} + 10s).empty());
  EXPECT_EQ(whole.waits().size(), 2U);
  EXPECT_EQ(share.waits().size(), 1U);
  EXPECT_EQ(share.wake(turn, Instant{} + 20s).size(), 1U);
  EXPECT_FALSE(section.has(second));
  EXPECT_TRUE(agent.is_open(first));
}

TEST(Calls, AReservedTicketIsGivenToNoOtherCall) {
  Table calls;
  Turn turn;
  Table::Owner owner(calls);
  const Ticket reserved = owner.reserve();
  EXPECT_NE(ask(owner, "other"), reserved);
  owner.open<world::HttpAnswered>(Instant{}, {"Vault", 10s}, [](Turn&, world::HttpAnswered&) {}, reserved);
  EXPECT_TRUE(calls.deliver(turn, reserved, answer_with("secret")));
}

TEST(Calls, ALimitThatAnotherEnforcesIsOnlyShown) {
  Table calls;
  Turn turn;
  Table::Owner owner(calls);
  const Ticket ticket = owner.open<world::HttpAnswered>(Instant{}, Wait::limited_elsewhere("a peer", 10s),
                                                        [](Turn&, world::HttpAnswered&) {});
  EXPECT_EQ(calls.find(ticket)->deadline, Instant{} + 10s);
  EXPECT_TRUE(calls.wake(turn, Instant{} + 1h).empty());
  EXPECT_TRUE(owner.owns(ticket));
  owner.forget(ticket);
  calls.flush(turn);
  EXPECT_EQ(calls.find(ticket), nullptr);
  EXPECT_TRUE(turn.out.empty()) << "whoever forgets a call tells the outside itself";
}

TEST(Calls, ACallWhoseDeadlineIsLiftedDoesNotTimeOut) {
  Table calls;
  Turn turn;
  Table::Owner owner(calls);
  owner.lift_deadline(ask(owner, "a stream"));
  ask(owner, "an answer");
  const std::vector<Waiting> timed_out = calls.wake(turn, Instant{} + 1h);
  ASSERT_EQ(timed_out.size(), 1U);
  EXPECT_EQ(timed_out[0].what, "an answer");
  EXPECT_EQ(calls.waits().at(0).deadline, Instant::never());
}

TEST(Calls, ATimeoutSaysWhatWasWaitedForAndEndsTheWork) {
  Table calls;
  Turn turn;
  Table::Owner owner(calls);
  const Ticket ticket = ask(owner, "Vault", 3s);
  ask(owner, "Consul", 5s);
  EXPECT_EQ(calls.deadline(), Instant{} + 3s);
  calls.wake(turn, Instant{} + 3s);
  EXPECT_EQ(turn.heard, std::vector<std::string>{"Vault: timed out after 3s waiting for Vault"});
  ASSERT_EQ(turn.out.size(), 1U);
  EXPECT_EQ(core::base::get_if<world::EndWork>(turn.out.data())->token.value, ticket.value);
  EXPECT_FALSE(calls.deliver(turn, ticket, answer_with("late")));
  ASSERT_EQ(calls.waits().size(), 1U);
  EXPECT_EQ(calls.waits().front().what, "Consul");
}

TEST(Calls, CallsEndWithTheirOwner) {
  Table calls;
  Turn turn;
  std::optional<Table::Owner> owner(calls);
  const Ticket first = owner->open<world::HttpAnswered>(Instant{}, Wait::without_limit("the first"),
                                                        [&](Turn&, const world::HttpAnswered&) { owner.reset(); });
  const Ticket second = ask(*owner, "the second");
  EXPECT_TRUE(calls.deliver(turn, first, answer_with("")));
  EXPECT_FALSE(calls.deliver(turn, second, answer_with("")));
  EXPECT_EQ(calls.deadline(), Instant::never());
  calls.flush(turn);
  ASSERT_EQ(turn.out.size(), 1U);
  EXPECT_EQ(core::base::get_if<world::EndWork>(turn.out.data())->token.value, second.value);
}

struct Sleeper {
  explicit Sleeper(Turn& turn) { turn.heard.emplace_back("sleeper made"); }
  void wake(Turn& turn) {
    turn.heard.emplace_back("sleeper woken");
    at = Instant::never();
  }
  Instant deadline() const { return at; }
  Instant at = Instant{} + 1s;
};
struct Listener {
  explicit Listener(Turn& turn) { turn.heard.emplace_back("listener made"); }
  static void on(Turn& turn, const world::Signalled&) { turn.heard.emplace_back("listener told"); }
};

TEST(Parts, EachGetsWhatItHasAFunctionFor) {
  Turn turn;
  Parts<Sleeper, Listener> parts(turn);
  static_assert(!Parts<Sleeper, Listener>::takes<Turn, world::Woken>);
  EXPECT_EQ(parts.deadline(), Instant{} + 1s);
  parts.tell(turn, world::Signalled{});
  parts.wake(turn);
  EXPECT_EQ(parts.deadline(), Instant::never());
  EXPECT_EQ(turn.heard, (std::vector<std::string>{"sleeper made", "listener made", "listener told", "sleeper woken"}));
}

}  // namespace
}  // namespace core::parts
