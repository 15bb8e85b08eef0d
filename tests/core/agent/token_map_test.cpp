// Tests TokenMap, which lets components number their requests independently while they share the agent's ticket table.
#include "simulator/package/released/token_map.hpp"

#include <gtest/gtest.h>

namespace core::agent {
namespace {

class TokenMaps : public testing::Test, Dispatcher {
 protected:
  /// Returns the effect that the shell receives when a component emits this effect.
  template <class Effect>
  Effect send(TokenMap& map, Effect effect) {
    out.clear();
    out.emplace_back(std::move(effect));
    map.map(turn, 0);
    return core::base::get<Effect>(out.at(0));
  }
  template <class Answer>
  bool answer(const Answer& event) {
    return calls.deliver(turn, {event.token.value}, event);
  }

  Calls calls;
  world::Effects out;
  Turn turn{{}, out, *this};
  std::vector<world::Event> heard_by_one, heard_by_other;
  TokenMap one{calls, [this](Turn&, world::Event& event) { heard_by_one.push_back(event); }};
  TokenMap other{calls, [this](Turn&, world::Event& event) { heard_by_other.push_back(event); }};

 private:
  void notify(Turn&, const Notice&) override {}
  void route(Turn&, ApiRequest, bool) override {}
  void carry_out(Turn&, ApiRequest&, api::Outcome) override {}
  std::unique_ptr<api::View> view(Turn&) override { return nullptr; }
  std::vector<base::Metric> metrics(Now) override { return {}; }
};

TEST_F(TokenMaps, TheSameTokenOfTwoComponentsComesBackToEach) {
  const world::DiskToken first = send(one, world::DiskBatch{{7}, {}}).token;
  const world::DiskToken second = send(other, world::DiskBatch{{7}, {}}).token;
  ASSERT_NE(first, second);
  EXPECT_EQ(calls.deadline(), Instant::never()) << "time decides nothing about a write";
  EXPECT_TRUE(answer(world::DiskBatchDone{second, "disk full"}));
  EXPECT_FALSE(answer(world::DiskBatchDone{second, ""}));
  EXPECT_TRUE(heard_by_one.empty());
  ASSERT_EQ(heard_by_other.size(), 1U);
  EXPECT_EQ(core::base::get<world::DiskBatchDone>(heard_by_other[0]).token, world::DiskToken{7});
  EXPECT_EQ(core::base::get<world::DiskBatchDone>(heard_by_other[0]).error, "disk full");
}

TEST_F(TokenMaps, EndWorkNamesTheTicketOnceAndTheAnswerIsDropped) {
  const world::WorkToken ticket = send(one, world::CallHttp{.token = {9}}).token;
  EXPECT_EQ(send(one, world::EndWork{{9}}).token, ticket);
  calls.flush(turn);
  EXPECT_EQ(out.size(), 1U);
  EXPECT_FALSE(answer(world::HttpAnswered{.token = ticket}));
}

TEST_F(TokenMaps, EndWorkAfterTheAnswerEndsNobodyElsesWork) {
  const world::WorkToken others = send(other, world::CallHttp{.token = {5}}).token;
  ASSERT_TRUE(answer(world::HttpAnswered{.token = send(one, world::CallHttp{.token = others}).token}));
  out = {world::EndWork{others}, world::Logged{}};
  one.map(turn, 0);
  ASSERT_EQ(out.size(), 1U);
  EXPECT_TRUE(core::base::holds_alternative<world::Logged>(out[0]));
}

TEST_F(TokenMaps, AStagedArtifactKeepsItsTicketAfterTheAnswer) {
  const auto fetch = [&](std::uint64_t token, std::uint64_t resumes) {
    const world::FetchArtifact sent = send(one, world::FetchArtifact{.token = {token}, .resumes = {resumes}});
    EXPECT_TRUE(answer(world::ArtifactFetched{.token = sent.token}));
    return sent;
  };
  const world::FetchArtifact first = fetch(100, 0);
  EXPECT_EQ(first.resumes, world::WorkToken{});
  const world::FetchArtifact second = fetch(101, 100);
  EXPECT_EQ(second.resumes, first.token);
  EXPECT_EQ(send(one, world::InstallArtifact{.token = {102}, .staged = {101}}).staged, second.token);
  const world::FetchArtifact discarded = fetch(103, 0);
  EXPECT_EQ(send(one, world::EndWork{{103}}).token, discarded.token);
}

TEST_F(TokenMaps, AWaitShowsNoSecretOfAUrl) {
  send(one, world::CallHttp{.token = {1}, .url = "https://user:secret@vault.test:8200/v1/secret?token=secret"});
  EXPECT_EQ(calls.waits().at(0).what, "an HTTP response from vault.test:8200");
}

}  // namespace
}  // namespace core::agent
