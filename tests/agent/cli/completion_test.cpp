// Tests for shell completion.
#include <gtest/gtest.h>
#include <algorithm>
#include <filesystem>
#include <fstream>

#include "agent/cli/commands.hpp"
#include "agent/cli/setup/completion.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

Words offered(const std::string& line, Fake& fake) { return agent::cli::completions(line, fake.io); }
Words offered(const std::string& line) {
  Fake fake;
  return offered(line, fake);
}

TEST(Completion, OffersCommandsAndTheirSubcommands) {
  EXPECT_EQ(offered("nomad a"), (Words{"acl", "agent", "agent-info", "alloc"}));
  EXPECT_EQ(offered("nomad job s"), (Words{"scale", "scaling-events", "start", "status", "stop"}));
  EXPECT_EQ(offered("nomad operator raft l"), (Words{"list-peers", "logs"}));
  EXPECT_EQ(offered("nomad operator r"), (Words{"raft", "rebalance", "rehearse", "root"}));
  EXPECT_EQ(offered("nomad nosuch "), Words{});
  EXPECT_EQ(offered("nomad"), Words{});
}

TEST(Completion, OffersTheFlagsOfTheCommand) {
  EXPECT_EQ(offered("nomad job run -preserve-"), (Words{"-preserve-counts", "-preserve-resources"}));
  EXPECT_EQ(offered("nomad job run -verbose -de"), Words{"-detach"});
  EXPECT_EQ(offered("nomad agent -data"), Words{"-data-dir"});
  EXPECT_EQ(offered("nomad node status -addr"), Words{"-address"});
}

TEST(Completion, OffersNothingForAFlagsValueOrAFile) {
  Fake fake;
  EXPECT_EQ(offered("nomad job status -address ", fake), Words{});
  EXPECT_EQ(offered("nomad job run ", fake), Words{});
  EXPECT_EQ(offered("nomad agent -config ", fake), Words{});
  EXPECT_TRUE(fake.asked.empty());
}

TEST(Completion, OffersWhatTheAgentKnows) {
  Fake fake;
  fake.answer("PUT /v1/search", R"({"Matches": {"jobs": ["hello", "help"]}})");
  EXPECT_EQ(offered("nomad job status he", fake), (Words{"hello", "help"}));
  EXPECT_EQ(offered("nomad job stop -purge hello he", fake), (Words{"hello", "help"}));
  EXPECT_EQ(fake.bodies.back(), R"({"Prefix":"he","Context":"jobs"})");
  EXPECT_EQ(offered("nomad job status hello he", fake), Words{});
}

TEST(Completion, OffersNothingWhereNoAgentAnswers) { EXPECT_EQ(offered("nomad alloc logs 4"), Words{}); }

TEST(Completion, EveryCommandDeclaresItsFlagsWithoutRunning) {
  for (const auto& command : agent::cli::commands()) {
    if (!command.run) continue;
    Fake fake;
    const Words words = offered("nomad " + std::string(command.name) + " -h", fake);
    EXPECT_TRUE(std::ranges::find(words, "-help") != words.end()) << command.name;
    EXPECT_TRUE(fake.both.empty()) << command.name << ": " << fake.both;
    EXPECT_TRUE(fake.asked.empty()) << command.name;
  }
}

TEST(Completion, AnswersTheShellUpToTheCursor) {
  Fake fake;
  fake.io.environment["COMP_LINE"] = "nomad job st -verbose";
  fake.io.environment["COMP_POINT"] = "12";
  EXPECT_EQ(fake.run({"nomad", "st", "job"}), 0);
  EXPECT_EQ(fake.out, "start\nstatus\nstop\n");
}

TEST(Completion, IsInstalledInTheShellsThatThereAreAndTakenAwayAgain) {
  const fs::path home = fs::temp_directory_path() / ("completion" + std::to_string(getpid()));
  fs::create_directories(home / ".config/fish");
  const auto read = [](const fs::path& path) {
    std::ifstream file(path);
    return std::string(std::istreambuf_iterator<char>(file), {});
  };
  Fake fake;
  fake.io.environment["HOME"] = home.string();
  std::ofstream(home / ".bashrc") << "alias n=nomad";  // no trailing newline
  EXPECT_EQ(fake.run({"-autocomplete-install"}), 0) << fake.err;
  EXPECT_EQ(fake.run({"-autocomplete-install"}), 0) << "once is enough";
  const std::string bash = read(home / ".bashrc");
  EXPECT_TRUE(bash.starts_with("alias n=nomad\ncomplete -C /")) << bash;
  EXPECT_EQ(std::ranges::count(bash, '\n'), 2);
  EXPECT_FALSE(fs::exists(home / ".zshrc"));
  EXPECT_FALSE(fs::is_empty(home / ".config/fish/completions"));
  EXPECT_EQ(fake.run({"-autocomplete-uninstall"}), 0) << fake.err;
  EXPECT_EQ(read(home / ".bashrc"), "alias n=nomad\n");
  EXPECT_TRUE(fs::is_empty(home / ".config/fish/completions"));
  fs::remove_all(home);
  EXPECT_EQ(fake.run({"-autocomplete-install"}), 1) << "there is no shell";
}

}  // namespace
}  // namespace tests::cli
