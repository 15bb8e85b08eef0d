// Tests parsing of a task's driver configuration.
#include <gtest/gtest.h>
#include <boost/describe/class.hpp>
#include <boost/json/parse.hpp>

#include "core/drivers/config.hpp"

namespace tests {

struct Mount {
  std::string source;
  bool readonly = false;
};
BOOST_DESCRIBE_STRUCT(Mount, (), (source, readonly))
struct DriverWords {
  std::string image;
  std::vector<std::string> args;
  std::map<std::string, std::string> labels;
  std::vector<Mount> mount;
  std::optional<Mount> logging;
  std::int32_t shm_size = 0;
  bool privileged = false;
  core::Duration image_pull_timeout{};
  bool register_ = false;
};
BOOST_DESCRIBE_STRUCT(DriverWords, (),
                      (image, args, labels, mount, logging, shm_size, privileged, image_pull_timeout, register_))

namespace {

using core::drivers::read_config;

DriverWords read(const char* text) {
  const auto words = read_config<DriverWords>(boost::json::parse(text));
  EXPECT_TRUE(words) << text << ": " << words.error();
  return words.value_or(DriverWords{});
}
std::string error_of(const char* text) {
  const auto words = read_config<DriverWords>(boost::json::parse(text));
  return words ? "accepted" : words.error();
}

TEST(DriverConfig, GlobsMatchWholeTexts) {
  for (const char* const pattern : {"AWS_KEY", "*", "AWS_*", "*_KEY", "A*_*Y", "**AWS_KEY*"})
    EXPECT_TRUE(core::drivers::matches_glob(pattern, "AWS_KEY")) << pattern;
  for (const char* const pattern : {"", "AWS", "*_", "KEY*", "AWS_K*KEY", "*KEY*AWS*"})
    EXPECT_FALSE(core::drivers::matches_glob(pattern, "AWS_KEY")) << pattern;
}

TEST(DriverConfig, TakesValuesThatFitInAnotherSpelling) {
  const DriverWords words = read(
      R"({"image": 7, "args": ["-n", 3, true], "shm_size": "64", "privileged": "true", "image_pull_timeout": "5m",
          "register": "1", "labels": null})");
  EXPECT_EQ(words.image, "7");
  EXPECT_EQ(words.args, (std::vector<std::string>{"-n", "3", "true"}));
  EXPECT_EQ(words.shm_size, 64);
  EXPECT_TRUE(words.privileged);
  EXPECT_EQ(words.image_pull_timeout, std::chrono::minutes(5));
}

TEST(DriverConfig, TakesBlocksAloneAndInLists) {
  for (const char* text :
       {R"({"mount": {"source": "a"}, "logging": {"source": "b"}, "labels": {"x": 1, "y": "2"}})",
        R"({"mount": [{"source": "a"}], "logging": [{"source": "b"}], "labels": [{"x": 1}, {"y": "2"}]})"}) {
    const DriverWords words = read(text);
    ASSERT_EQ(words.mount.size(), 1u);
    EXPECT_EQ(words.mount[0].source, "a");
    EXPECT_EQ(words.logging.value_or(Mount{}).source, "b");
    EXPECT_EQ(words.labels, (std::map<std::string, std::string>{{"x", "1"}, {"y", "2"}}));
  }
}

TEST(DriverConfig, NamesWhatItDoesNotKnow) {
  EXPECT_EQ(error_of(R"({"imgae": "x"})"),
            "failed to parse config: Invalid label: No argument or block type is named \"imgae\".");
  EXPECT_EQ(error_of(R"({"mount": [{"to": "x"}]})"),
            "failed to parse config: Invalid label: No argument or block type is named \"mount[0].to\".");
  EXPECT_EQ(error_of(R"({"args": "x"})"),
            "failed to parse config: Incorrect attribute value type: args: list of string required");
  EXPECT_EQ(error_of(R"({"privileged": "perhaps"})"),
            "failed to parse config: Incorrect attribute value type: privileged: a bool is required");
  EXPECT_EQ(error_of(R"({"shm_size": "64m"})"),
            "failed to parse config: Incorrect attribute value type: shm_size: a number is required");
  EXPECT_EQ(error_of("[]"), "failed to parse config: an object is required");
  EXPECT_EQ(error_of("null"), "accepted");
}

}  // namespace
}  // namespace tests
