#include "tests/io-real/fetch/fetch_fixture.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iterator>

#include "tests/support/paths.hpp"

#include "tests/io-real/fetch/closed_folder.hpp"

namespace io_real::fetch {

namespace fs = std::filesystem;
namespace world = core::world;

constexpr std::chrono::seconds patience{120};

Server::Server(const fs::path& folder) {
  int to[2];
  int from[2];
  EXPECT_EQ(::pipe2(to, O_CLOEXEC) + ::pipe2(from, O_CLOEXEC), 0);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, to[0], 0);
  ::posix_spawn_file_actions_adddup2(&files, from[1], 1);
  std::string program = "python3";
  std::string script = tests::source_dir() + "/tests/io-real/fetch/server.py";
  std::string argument = folder.string();
  char* args[] = {program.data(), script.data(), argument.data(), nullptr};
  EXPECT_EQ(::posix_spawnp(&pid_, program.c_str(), &files, nullptr, args, environ), 0);
  ::posix_spawn_file_actions_destroy(&files);
  ::close(to[0]);
  ::close(from[1]);
  input_ = to[1];
  output_ = ::fdopen(from[0], "r");
  port_ = line();
}

Server::~Server() {
  ::close(input_);
  std::fclose(output_);
  ::waitpid(pid_, nullptr, 0);
}

std::string Server::line() const {
  char text[256] = "";
  if (std::fgets(text, sizeof text, output_) == nullptr) return "";
  const std::string line = text;
  return line.substr(0, line.find('\n'));
}

FetchTest::FetchTest() {
  std::string name = "/tmp/nomad-fetch-XXXXXX";
  EXPECT_NE(::mkdtemp(name.data()), nullptr);  // mode 0700, which a data directory may also have
  root = name;
  open_if_root_cannot_mount(root);
  config.alloc_dir = root / "allocs";
  fs::create_directories(task() / "local");
  fs::create_directories(task() / "secrets");
  ::setenv("HOME", (root / "home").c_str(), 1);
  fs::create_directories(root / "home");
  server.emplace(root);
  fetcher = std::make_unique<Fetcher>(loop, config, [this](world::Event event) { events.push_back(std::move(event)); });
}

FetchTest::~FetchTest() {
  fetcher.reset();
  server.reset();
  while (::waitpid(-1, nullptr, 0) > 0) continue;
  std::error_code ignored;
  fs::remove_all(root, ignored);
}

world::FetchArtifact FetchTest::order(const std::string& path) const {
  static std::uint64_t tokens = 0;
  world::FetchArtifact artifact;
  artifact.token.value = ++tokens;
  artifact.key = {alloc_id, "web"};
  artifact.source = path.starts_with('/') ? server->url(path) : path;
  artifact.mode = "any";
  artifact.destination = "web/local/";
  artifact.limits = {.time = std::chrono::minutes(5), .bytes = 4 * 1024 * 1024, .files = 100};
  return artifact;
}

world::Event FetchTest::next_event() {
  const auto give_up = std::chrono::steady_clock::now() + patience;
  while (events.empty())
    if (loop.run_one_until(give_up) == 0) {
      ADD_FAILURE() << "no answer came";
      return {};
    }
  world::Event event = std::move(events.front());
  events.erase(events.begin());
  return event;
}

world::ArtifactFetched FetchTest::attempt(const world::FetchArtifact& artifact) {
  fetcher->carry_out(artifact);
  auto answer = next_answer();
  EXPECT_EQ(answer.token, artifact.token);
  return answer;
}

std::string FetchTest::install(world::WorkToken staged) {
  const world::WorkToken token = order("").token;
  fetcher->carry_out(world::InstallArtifact{token, {alloc_id, "web"}, staged});
  const auto written = core::base::get<world::TaskFileWritten>(next_event());
  EXPECT_EQ(written.token, token);
  return written.error;
}

void FetchTest::expect_no_leftovers() {
  const auto give_up = std::chrono::steady_clock::now() + patience;
  while (leftovers() > 0 && std::chrono::steady_clock::now() < give_up) loop.run_one_for(std::chrono::milliseconds(10));
  EXPECT_EQ(leftovers(), 0U);
}

world::ArtifactFetched FetchTest::fetch(const world::FetchArtifact& artifact) {
  auto answer = attempt(artifact);
  if (answer.error.empty()) answer.error = install(artifact.token);
  if (answer.status != 0 || answer.interrupted) {
    fetcher->carry_out(world::EndWork{artifact.token});
    expect_no_leftovers();
  }
  EXPECT_EQ(leftovers(), 0U) << artifact.source;
  return answer;
}

std::string FetchTest::text(const std::string& path) const {
  std::ifstream file(task() / path, std::ios::binary);
  if (!file) return "(no such file)";
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string FetchTest::files() const {
  std::vector<std::string> found;
  const fs::path local = task() / "local";
  for (const auto& entry : fs::recursive_directory_iterator(local))
    found.push_back(entry.path().lexically_relative(local).string());
  std::ranges::sort(found);
  std::string all;
  for (const auto& one : found) all += (all.empty() ? "" : " ") + one;
  return all;
}

std::size_t FetchTest::leftovers() const {
  std::error_code none;
  return static_cast<std::size_t>(std::distance(fs::directory_iterator(config.alloc_dir / ".fetch", none), {}));
}

int agent_main(char** argv) {
  boost::asio::io_context loop;
  Fetcher::Config config;
  config.alloc_dir = argv[2];
  Fetcher fetcher(loop, config, [](const world::Event&) {});
  world::FetchArtifact artifact;
  artifact.key = {alloc_id, "web"};
  artifact.source = argv[3];
  artifact.mode = "any";
  artifact.destination = "web/local";
  fetcher.carry_out(artifact);
  loop.run();
  return 0;
}

}  // namespace io_real::fetch
