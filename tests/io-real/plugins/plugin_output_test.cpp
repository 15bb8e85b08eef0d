#include "io-real/host/plugins/plugin_output.hpp"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace io_real::host {
namespace {

TEST(HandshakeReader, ReadsThePathFromTheFirstLine) {
  HandshakeReader reader;
  EXPECT_FALSE(reader.read("1|2|unix|/tmp/a b"));
  EXPECT_EQ(reader.read("|grpc|\r\nmore").value(), "/tmp/a b");
  EXPECT_EQ(HandshakeReader().read("1|2|unix|/a|grpc\n").value(), "/a");
  EXPECT_EQ(HandshakeReader().read("1|2|unix|/a|grpc||true\n").value(), "/a");
}

TEST(HandshakeReader, SaysWhatIsWrong) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"\x1b[0mhello\n", "\"?[0mhello\": the program is not a Nomad plugin"},
      {"\n", "not a Nomad plugin"},
      {"2|2|unix|/a|grpc|\n", "go-plugin's protocol version 1"},
      {"1|1|unix|/a|grpc|\n", "plugin protocol version 2"},
      {"1|2|tcp|127.0.0.1:1|grpc|\n", "Unix socket"},
      {"1|2|unix|/a\n", "must use gRPC"},
      {"1|2|unix|/a|grpc|MIIB\n", "TLS"},
      {std::string(HandshakeReader::max_line_bytes + 1, 'x'), "longer than 4096 bytes"}};
  for (const auto& [line, words] : cases) {
    const auto result = HandshakeReader().read(line).value();
    ASSERT_FALSE(result) << line;
    EXPECT_TRUE(result.error().contains(words)) << result.error();
  }
}

TEST(PluginLogReader, TruncatesLongLinesAndKeepsTheLastOne) {
  const std::string longest(PluginLogReader::max_line_bytes, 'x');
  PluginLogReader reader;
  for (const std::string& bytes : {"one\n\n" + longest, longest, longest + "\ntwo\nth", std::string("ree")})
    reader.read(bytes, {});
  reader.end({});
  EXPECT_EQ(reader.take({}).value().lines, (std::vector<std::string>{"one", longest, "two", "three"}));
}

TEST(PluginLogReader, CountsTheLinesOfAFloodAndReportsThemOnceASecond) {
  PluginLogReader reader;
  const auto write = [&](int lines, core::Instant now) {
    while (lines-- > 0) reader.read("line\n", now);
    return reader.take(now);
  };
  const auto first = write(1500, {}).value();
  EXPECT_EQ(first.lines.size(), 1000U);
  EXPECT_EQ(first.dropped, 500U);
  EXPECT_FALSE(write(7, {}));
  const auto later = write(150, core::Instant{} + std::chrono::seconds(1)).value();
  EXPECT_EQ(later.lines.size(), 100U);
  EXPECT_EQ(later.dropped, 57U);
}

}  // namespace
}  // namespace io_real::host
