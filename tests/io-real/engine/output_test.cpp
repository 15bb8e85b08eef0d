// Tests log frames, terminal lines and resuming interrupted output, without an engine.
#include "io-real/engine/output.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>
#include <boost/asio/io_context.hpp>

#include "io-real/engine/collect.hpp"
#include "io-real/engine/collector.hpp"
#include "io-real/engine/endpoint.hpp"
#include "io-real/engine/handover.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::engine {
namespace {

std::string frame(char stream, const std::string& text) {
  std::string head(8, '\0');
  head[0] = stream;
  head[6] = static_cast<char>(text.size() >> 8);
  head[7] = static_cast<char>(text.size() & 0xff);
  return head + text;
}

class Outputs : public testing::Test {
 protected:
  Outputs() {
    std::string name = "/tmp/nomad-output-XXXXXX";
    EXPECT_NE(::mkdtemp(name.data()), nullptr);
    folder = name;
  }
  ~Outputs() override { std::filesystem::remove_all(folder); }
  std::array<Output, 2> open() const { return {Output(folder, "web.stdout", {}), Output(folder, "web.stderr", {})}; }
  std::string file(const std::string& name) const {
    std::ifstream in(folder + '/' + name);
    std::stringstream text;
    text << in.rdbuf();
    return text.str();
  }
  std::string folder;
};

TEST_F(Outputs, TheFilesOfAnAdoptedContainerGoOnWithoutAGapOrARepeat) {
  std::ofstream(folder + "/web.stdout.0") << "earlier run\none\ntick\n";
  const timespec written[] = {{1'800'000'002, 0}, {1'800'000'002, 0}};  // 2027-01-15T08:00:02Z
  ASSERT_EQ(::utimensat(AT_FDCWD, (folder + "/web.stdout.0").c_str(), written, 0), 0);
  // "two" is older than the file but did not reach it. The second "tick" ends like the file but is newer.
  const std::string stream =
      frame(1, "2027-01-15T08:00:01.000000000Z tick\n") + frame(2, "2027-01-15T08:00:01.500000000Z oops\n") +
      frame(1, "2027-01-15T08:00:01.900000000Z two\n") + frame(1, "2027-01-15T08:00:03.000000000Z tick\n");
  Overlap overlap({.task = "web", .log_folder = folder});
  Splitter(false, [&](std::size_t index, std::string_view message) { overlap.take(index, message); }).take(stream);
  auto outputs = open();
  for (const std::size_t index : {0, 1}) outputs[index].go_on(overlap.progress()[index]);
  Splitter(false, outputs).take(stream);
  EXPECT_EQ(file("web.stdout.0"), "earlier run\none\ntick\ntwo\ntick\n");
  EXPECT_EQ(file("web.stderr.0"), "oops\n");
}

TEST_F(Outputs, GoOnAfterAnErrorOfTheEngine) {
  auto outputs = open();
  Splitter splitter(false, outputs);
  splitter.take(frame(1, "2026-01-01T00:00:00.1Z one\n") + frame(3, "Error grabbing logs: unexpected EOF\n"));
  EXPECT_EQ(outputs[0].progress().at, "2026-01-01T00:00:00.1Z");
  splitter.take(frame(1, "2026-01-01T00:00:00.3Z two\n"));
  EXPECT_EQ(file("web.stdout.0"), "one\ntwo\n");
}

TEST_F(Outputs, AreTakenApartHoweverTheyCome) {
  const std::string bytes = frame(1, "2026-01-01T00:00:00.1Z one\n") + frame(2, "2026-01-01T00:00:00.2Z oops\n") +
                            frame(1, "2026-01-01T00:00:00.3Z two\n");
  auto outputs = open();
  Splitter splitter(false, outputs);
  for (const char byte : bytes) splitter.take({&byte, 1});
  EXPECT_EQ(file("web.stdout.0"), "one\ntwo\n");
  EXPECT_EQ(file("web.stderr.0"), "oops\n");
}

TEST_F(Outputs, OfATerminalComeInLines) {
  auto outputs = open();
  Splitter splitter(true, outputs);
  const std::string longer(16 * 1024, 'x');
  splitter.take("2026-01-01T00:00:00.1Z one\r\n2026-01-01T00:00:00.2Z " + longer);
  splitter.take("2026-01-01T00:00:00.3Z rest\r\n2026-01-01T00:00:00.4Z last");
  splitter.end();
  EXPECT_EQ(file("web.stdout.0"), "one\r\n" + longer + "rest\r\nlast");
}

// The log collector may be killed after any message, and its journal may be out of date. On resuming, it skips exactly
// the bytes that are already in the log files.
TEST_F(Outputs, GoOnWhereTheFilesEnd) {
  const std::vector<std::string> messages{"2026-01-01T00:00:01Z a\n", "2026-01-01T00:00:01Z bb\n",
                                          "2026-01-01T00:00:02Z ccc\n", "2026-01-01T00:00:03Z dddd\n"};
  for (std::size_t noted = 0; noted <= messages.size(); ++noted)
    for (std::size_t written = noted; written <= messages.size(); ++written) {
      std::filesystem::remove(folder + "/web.stdout.0");
      Progress progress;
      {
        Output output(folder, "web.stdout", {});
        output.begin_new();
        progress = output.progress();
        for (std::size_t i = 0; i < written; ++i) {
          output.take(messages[i]);
          output.flush();
          if (i + 1 == noted) progress = output.progress();
        }
      }
      Output output(folder, "web.stdout", {});
      output.go_on(progress);
      for (const std::string& message : messages) output.take(message);
      output.flush();
      EXPECT_EQ(file("web.stdout.0"), "a\nbb\nccc\ndddd\n") << "noted " << noted << ", written " << written;
      EXPECT_FALSE(output.catches_up());
    }
}

// The test acts as the engine and never finishes its response.
TEST_F(Outputs, AreCollectedAfterAStopUntilTheEngineIsSilent) {
  const std::string path = folder + "/socket";
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  host::Fd listener(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  ASSERT_EQ(::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(::listen(listener.get(), 1), 0);
  std::filesystem::create_directories(folder + "/a/alloc/logs");
  boost::asio::io_context loop;
  host::Fd connection;
  {
    Collector collector(loop, {folder, folder + "/state"},
                        {.call = {1}, .key = {"a", "web"}, .endpoint = "unix://" + path, .container = "c"},
                        [](const std::string&) {});
    loop.poll();
    connection.reset(::accept(listener.get(), nullptr, nullptr));
    listener.reset();  // the engine accepts no more connections
    collector.stop();
  }
  EXPECT_TRUE(host::write_all(connection.get(), "HTTP/1.1 200 OK\r\n\r\n"));
  for (const std::string digit : {"1", "2", "3"}) {
    loop.run_for(std::chrono::milliseconds(100));
    EXPECT_TRUE(host::write_all(connection.get(), frame(1, "2026-01-01T00:00:0" + digit + "Z " + digit + '\n')));
  }
  loop.run();  // returns when the collector process exits
  EXPECT_EQ(file("a/alloc/logs/web.stdout.0"), "1\n2\n3\n");
}

TEST(Journals, AreReadAsTheyWereWritten) {
  Journal journal{
      .container = "abc", .pid = 7, .start_ticks = 99, .done = true, .error = "it went\naway", .outputs = {}};
  journal.outputs[1] = {.at = "2026-01-01T00:00:01Z", .bytes_at = 5, .file = 2, .file_bytes = 700};
  const auto read = parse_journal(format_journal(journal));
  journal.error = "it went away";
  ASSERT_TRUE(read);
  EXPECT_EQ(*read, journal);
  EXPECT_FALSE(parse_journal("").has_value());
  EXPECT_FALSE(parse_journal(format_journal(journal).substr(1)).has_value());
}

TEST(CollectSpecs, AreReadAsTheyWereWritten) {
  const CollectSpec spec{.alloc_id = "a",
                         .task = "web",
                         .endpoint = "unix:///run/docker.sock",
                         .container = "c",
                         .tty = true,
                         .log_folder = "/logs",
                         .max_files = 3,
                         .max_file_bytes = 1000,
                         .journal = "/state/output"};
  EXPECT_EQ(from_arguments(to_arguments(spec)), spec);
  EXPECT_FALSE(from_arguments({"a"}).has_value());
}

TEST(Endpoints, AsOperatorsWriteThem) {
  EXPECT_EQ(parse_endpoint("unix:///var/run/docker.sock")->text(), "unix /var/run/docker.sock");
  EXPECT_EQ(parse_endpoint("/run/podman.sock")->text(), "unix /run/podman.sock");
  EXPECT_EQ(parse_endpoint("tcp://127.0.0.1")->text(), "tcp 127.0.0.1:2375");
  EXPECT_EQ(parse_endpoint("tcp://[::1]:99/")->text(), "tcp [::1]:99");
  for (const char* const wrong : {"", "docker", "npipe:////./pipe/docker", "tcp://host:port", "tcp://:1", "unix://"})
    EXPECT_FALSE(parse_endpoint(wrong).has_value()) << wrong;
}

}  // namespace
}  // namespace io_real::engine
