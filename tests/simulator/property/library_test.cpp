// The generators, the report of a campaign and the published histories do what the manual says.
#include <algorithm>
#include <chrono>

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "simulator/property/generators.hpp"
#include "simulator/property/gossip_pool.hpp"
#include "simulator/property/published.hpp"

#ifdef NOMAD_MUTANTS
#include "simulator/mutants/known_bugs.hpp"
#endif

namespace simulator::property {
namespace {

using namespace std::chrono_literals;

// The value of RapidCheck's test number `test` of 100.
template <class T>
T value_of(const rc::Gen<T>& generator, int test, std::uint64_t stream) {
  return generator(rc::Random(stream * 1000 + static_cast<std::uint64_t>(test)), test).value();
}

// The manual's two tests, with fixed seeds and without shrinking. They return the first failure.
std::string run_raft_example(Campaign& campaign) {
  for (int test = 0; test < 100; ++test) {
    const auto servers = value_of(rc::gen::element<std::size_t>(3, 5, 4, 2, 1), test, 1);
    RaftCluster cluster(value_of(raft_options(servers), test, 2));
    cluster.apply(value_of(raft_operations_with_snapshots(servers), test, 3));
    if (std::string failure = cluster.heal_and_settle(); !failure.empty()) return failure;
    campaign.add(cluster);
  }
  return "";
}

std::string run_gossip_example(Campaign& campaign) {
  for (int test = 0; test < 100; ++test) {
    const auto members = value_of(rc::gen::element<std::size_t>(3, 4, 5, 6, 8), test, 1);
    GossipPool pool = GossipPool::of(members, Draws(value_of(numbers(), test, 2)));
    pool.apply(value_of(gossip_operations(members), test, 3));
    if (std::string failure = pool.settle(); !failure.empty()) return failure;
    campaign.add(pool);
  }
  return "";
}

TEST(PropertyLibrary, TheManualsTestsReachEverySituation) {
  Campaign campaign;
  EXPECT_EQ(run_raft_example(campaign), "");
  EXPECT_EQ(run_gossip_example(campaign), "");
  EXPECT_TRUE(campaign.never().empty()) << campaign.report();
}

TEST(PropertyLibrary, GeneratedNumbersLoseDatagramsAtEverySize) {
  for (int test = 0; test < 100; test += 9) {
    GossipPool pool = GossipPool::of(4, Draws(value_of(numbers(), test, 1)));
    pool.apply({LoseDatagrams{39}, PassTime{20s}});
    EXPECT_GT(pool.situations().count(GossipSituation::datagram_lost), 20U) << test;
  }
}

TEST(PropertyLibrary, ReportsAnOperationThatHadNoEffect) {
  Campaign campaign;
  EXPECT_FALSE(campaign.never().empty());
  GossipPool pool = GossipPool::of(4, Draws(std::vector<std::uint64_t>{}));
  pool.apply({LoseDatagrams{39}, KillMember{1}, PassTime{1min}});
  campaign.add(pool);
  EXPECT_EQ(std::ranges::count(campaign.never(), "a datagram was lost"), 1);
  EXPECT_TRUE(campaign.report().contains("  never  a datagram was lost\n")) << campaign.report();
  EXPECT_TRUE(campaign.report().contains("      1  a member was marked as failed\n")) << campaign.report();
  EXPECT_FALSE(campaign.report().contains("leader"));
}

TEST(PropertyLibrary, APoolOf160MembersHolds) {
  GossipPool pool = GossipPool::of(160, Draws(1));
  pool.apply({PassTime{30s}, KillMember{159}, LeaveMember{70}, PassTime{10s}});
  EXPECT_EQ(pool.settle(), "");
  EXPECT_TRUE(pool.view(0).contains("d6=failed"));
}

TEST(PropertyLibrary, ThePublishedHistoriesHold) {
  for (const auto& bug : published_raft_bugs()) EXPECT_EQ(run(bug.history), "") << bug.name;
  for (const auto& bug : published_gossip_bugs()) EXPECT_EQ(run(bug.history), "") << bug.name;
}

#ifdef NOMAD_MUTANTS
// Returns what `test` returns while the known bug is switched on.
template <class Test>
std::string with_bug(const std::string& id, const Test& test) {
  EXPECT_TRUE(mutants::switch_on(id)) << id;
  std::string failure;
  try {
    failure = test();
  } catch (const core::base::CheckFailed& failed) {
    failure = failed.what();
  }
  mutants::switch_off();
  return failure;
}

TEST(PropertyBench, EachPublishedHistoryFindsItsBug) {
  const std::map<std::string_view, std::string> ids{{"old_term_entry_commits", "K14"},
                                                    {"change_before_first_commit", "K34"},
                                                    {"read_before_first_commit", "K23"},
                                                    {"read_without_quorum", "K24"},
                                                    {"single_server_commits_before_sync", "K21"},
                                                    {"isolated_leader_stays", "K12"},
                                                    {"rejoining_server_deposes_leader", "K09"},
                                                    {"nonvoter_campaigns", "K13"},
                                                    {"transfer_to_nonvoter", "K36"},
                                                    {"two_leave_intents_echo", "K41"},
                                                    {"leave_intent_too_old", "K42"},
                                                    {"restart_with_low_incarnation", "K38"},
                                                    {"slow_member_accuses_others", "K40"}};
  const auto expect_found = [&](const auto& bug) {
    EXPECT_NE(with_bug(ids.at(bug.name), [&] { return run(bug.history); }), "") << bug.name;
  };
  std::ranges::for_each(published_raft_bugs(), expect_found);
  std::ranges::for_each(published_gossip_bugs(), expect_found);
}

// K01 to K36 are bugs of Raft, apart from those of its storage, and K37 to K42 are bugs of gossip.
TEST(PropertyBench, TheManualsTestsFindNineOfTenKnownBugs) {
  std::size_t tried = 0;
  std::string missed;
  for (const mutants::KnownBug& bug : mutants::known_bugs()) {
    const std::string id(bug.id);
    if (id < "K01" || id > "K42" || id == "K02" || id == "K27" || id == "K28" || id == "K32") continue;
    Campaign campaign;
    const auto example = id < "K37" ? run_raft_example : run_gossip_example;
    if (with_bug(id, [&] { return example(campaign); }).empty()) missed += " " + id;
    ++tried;
  }
  std::cout << tried << " tried, missed:" << missed << "\n";
  EXPECT_GE(tried, 37U);
  EXPECT_LE(10 * static_cast<std::size_t>(std::ranges::count(missed, ' ')), tried);
}
#endif

}  // namespace
}  // namespace simulator::property
