// One server, its events and its effects, as scripts; and the rules of Raft, each a test named for its sentence.
#include <gtest/gtest.h>

#include "core/base/check.hpp"
#include "simulator/mutants/hunts.hpp"
#include "simulator/mutants/known_bugs.hpp"
#include "tests/core/raft/one_server.hpp"

namespace {

class RaftScript : public testing::TestWithParam<std::string> {};

TEST_P(RaftScript, DoesWhatTheScriptSays) {
  tests::OneServer server;
  tests::run_script(GetParam(), [&](const tests::Command& command) { return server.answer(command); });
}

INSTANTIATE_TEST_SUITE_P(Raft, RaftScript, testing::ValuesIn(tests::scripts_in("tests/core/raft")),
                         [](const auto& param) {
                           std::string stem = param.param.substr(param.param.rfind('/') + 1);
                           stem = stem.substr(0, stem.find('.'));
                           for (char& c : stem)
                             if (c == '-') c = '_';
                           return stem;
                         });

std::vector<tests::Section> rules() { return tests::sections_in("tests/core/raft/rules"); }

class Rule : public testing::TestWithParam<tests::Section> {};

TEST_P(Rule, Holds) {
  tests::OneServer server;
  tests::run_section(GetParam(), [&](const tests::Command& command) { return server.answer(command); });
}

INSTANTIATE_TEST_SUITE_P(Raft, Rule, testing::ValuesIn(rules()), [](const auto& param) { return param.param.name(); });

#ifdef NOMAD_MUTANTS
// A rule that no bug breaks is no test: each known bug of the core makes at least one fall.
class RuleBench : public testing::TestWithParam<std::string> {};

bool falls(const tests::Section& rule) {
  tests::OneServer server;
  try {
    return rule.text != tests::play(rule, [&](const tests::Command& command) { return server.answer(command); });
  } catch (const core::base::CheckFailed&) {
    return true;
  }
}

TEST_P(RuleBench, IsForbiddenByARule) {
  ASSERT_TRUE(simulator::mutants::switch_on(GetParam()));
  std::vector<std::string> fallen;
  for (const tests::Section& rule : rules())
    if (falls(rule)) fallen.push_back(rule.sentence);
  simulator::mutants::switch_off();
  std::cout << GetParam() << ", " << simulator::mutants::find_known_bug(GetParam())->breaks << ":\n";
  for (const std::string& rule : fallen) std::cout << "  " << rule << "\n";
  EXPECT_FALSE(fallen.empty());
}

INSTANTIATE_TEST_SUITE_P(Raft, RuleBench,
                         testing::ValuesIn(simulator::mutants::bugs_hunted_in(simulator::mutants::Suite::rule_bench)),
                         [](const auto& param) { return param.param; });
#endif

}  // namespace
