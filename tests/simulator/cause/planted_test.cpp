// Failures whose cause is known, among harmless faults and steps: the proof names exactly the planted entries.
#include <ostream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/simulator/cause/check_proof.hpp"

namespace simulator::search {
namespace {

struct Planted {
  const char* name;
  const char* invariant;
  std::vector<std::string> guilty;  // entries of the timeline
  std::string rest;                 // of the scenario
};
void PrintTo(const Planted& planted, std::ostream* out) { *out << planted.name; }

// The guilty entries come first, so that their operations are 0.0, 1.0 and so on.
std::string scenario_text(const Planted& planted) {
  std::string out = "cluster: {servers: 3, clients: 3}\nuntil: 1m20s\ntimeline:\n";
  for (const std::string& entry : planted.guilty) out += fmt::format("  - {{{}}}\n", entry);
  return out + R"(  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 9s, run: jobs/fleet.nomad, id: other, count: 1}
  - {at: 12s, crash: server-3}
  - {at: 13s, start: server-3}
  - {at: 15s, pause: client-3, for: 200ms}
  - {at: 17s, slow: 1 random server, by: 2ms, for: 2s}
  - {at: 19s, loss: 1%, for: 1s}
  - {at: 26s, disk_slow: 1 random client, by: 5ms, for: 3s}
)" + planted.rest +
         "\n";
}

std::string expecting(const char* what) { return fmt::format("expect: [{{{}}}]", what); }

std::vector<Planted> planted_failures() {
  const std::string all_run = expecting("always: job fleet running >= 3, from: 20s");
  const std::string led = expecting("always: leaders >= 1, from: 22s");
  return {
      {"PowerLoss", "EXPECT", {"at: 30s, power_loss: clients, for: 40s"}, all_run},
      {"Reboot", "EXPECT", {"at: 30s, reboot: clients, for: 5s"}, all_run},
      {"EmptyDisks", "EXPECT", {"at: 30s, reformat: clients, for: 5s"}, all_run},
      {"StoppedJob", "EXPECT", {"at: 30s, stop: fleet"}, all_run},
      {"ScaledJob", "EXPECT", {"at: 30s, operator: job scale -detach fleet 1"}, all_run},
      {"Drain", "EXPECT", {"at: 30s, drain: clients, deadline: 1s, for: 20s"}, all_run},
      {"CrashedLeader", "EXPECT", {"at: 30s, crash: leader, for: 5s"}, led},
      {"PausedLeader", "EXPECT", {"at: 30s, pause: leader, for: 10s"}, expecting("never: leader elected, from: 22s")},
      {"SplitServers", "EXPECT", {"at: 30s, partition: 'server-1 | server-2 | server-3', for: 9s"}, led},
      {"CutOffClient", "EXPECT", {"at: 21s, partition: 'client-1 | rest', for: 58s"}, expecting("never: node down")},
      {"TwoServers",
       "EXPECT",
       {"at: 30s, crash: server-1, for: 20s", "at: 35s, power_loss: server-2, for: 20s"},
       expecting("always: servers up >= 2, from: 5s")},
      {"EachClient",
       "EXPECT",
       {"at: 21s, power_loss: client-1", "at: 22s, crash: client-2", "at: 23s, pause: client-3"},
       expecting("always: nodes down <= 2")},
      {"JobAndPowerLoss",
       "EXPECT",
       {"at: 10s, run: jobs/fleet.nomad, id: victim, count: 2", "at: 21s, power_loss: clients"},
       expecting("never: job victim lost >= 1")},
      {"JobTooLarge",
       "EXPECT",
       {"at: 30s, run: jobs/fleet.nomad, id: large, count: 1, memory_mb: 900000"},
       expecting("never: evaluations blocked >= 1")},
      {"ServerLeaves", "EXPECT", {"at: 40s, leave: server-2"}, expecting("always: voters >= 3, from: 35s")},
      {"FrozenDisks",
       "EXPECT",
       {"at: 28s, disk_hang: servers, for: 20s", "at: 30s, run: jobs/fleet.nomad, id: late, count: 1"},
       led},
      {"BrokenRelease",
       "COUNT",
       {"at: 50s, run: jobs/fleet.nomad, id: broken, count: 2"},
       "tasks: {broken: {runs: 1s, exit_code: 1}}\nsettle: 5s"},
      {"NoTimeToRecover", "HEAL", {"at: 79s, crash: servers"}, "settle: 500ms"},
      {"LostQuorum", "HEAL", {"at: 30s, leave: servers"}, "settle: 20s"},
      {"CommandForUnknownJob", "EXPECT", {"at: 30s, operator: job status absent, exit: 0"}, ""},
  };
}

class PlantedFailure : public testing::TestWithParam<Planted> {};

TEST_P(PlantedFailure, IsProvedToComeFromWhatWasPlanted) {
  const Planted& planted = GetParam();
  const auto scenario = read_scenario(scenario_path("planted"), scenario_text(planted));
  ASSERT_TRUE(scenario.has_value()) << scenario.error();
  const report::Proof proof = prove_cause(*scenario, {}, {});
  ASSERT_NO_FATAL_FAILURE(check_proof(*scenario, {}, proof));
  ASSERT_EQ(proof.causes.size(), 1U) << report::proof_text(proof);
  Operations guilty;
  for (std::uint32_t entry = 0; entry < planted.guilty.size(); ++entry) guilty.insert({entry, 0});
  EXPECT_EQ(operations_of(proof.causes[0].steps), guilty) << report::proof_text(proof);
  EXPECT_EQ(proof.causes[0].invariant, planted.invariant);
}

INSTANTIATE_TEST_SUITE_P(Cause, PlantedFailure, testing::ValuesIn(planted_failures()),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace simulator::search
