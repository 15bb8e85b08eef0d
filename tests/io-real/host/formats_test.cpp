// What is written for another process, or a later one, to read.
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/world/signals.hpp"
#include "io-real/host/supervisor/rotated_log.hpp"
#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/launch.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/host/host_fixture.hpp"

namespace io_real::host {
namespace {

TaskRecord some_record() {
  return {.boot_id = "3b7f",
          .supervisor = {101, 5000},
          .task = {102, 5001},
          .cgroup = "/sys/fs/cgroup/nomad.slice/a.my task.scope",
          .limit_groups = {"/sys/fs/cgroup/memory/nomad/a.my task.scope", "/sys/fs/cgroup/cpu/nomad/a.my task.scope"},
          .directory = "/srv/a b",
          .user = TaskUser{.uid = 65534, .gid = 65534, .groups = {65534, 100}},
          .capabilities = std::vector<std::uint64_t>{},
          .end = TaskEnd{.exit_code = 137, .signal = 9, .oom_killed = true, .unix_ns = 1'700'000'000'000'000'000}};
}

TEST(TaskRecord, ReadsWhatItWrote) {
  auto record = some_record();
  EXPECT_EQ(parse_record(format_record(record)), record);
  record.end.reset();
  record.cgroup.clear();
  record.limit_groups.clear();
  record.user.reset();
  record.capabilities.reset();
  EXPECT_EQ(parse_record(format_record(record)), record);
}

TEST(TaskRecord, ReadsThoseOfEarlierReleases) {
  const auto record = parse_record("nomad task 1\nboot 3b7f\nsupervisor 101 5000\ntask 102 5001\ncgroup /a\nwhole\n");
  ASSERT_TRUE(record.has_value());
  EXPECT_EQ(record->groups(), std::vector<std::string>{"/a"});
}

RC_GTEST_PROP(TaskRecordProperty, TextAddsNoLines, (const std::string& before, const std::string& after)) {
  auto record = some_record();
  record.directory = before + "\ncgroup /\ntask 1 1\n" + after;
  record.cgroup = after + "\nwhole\n" + before;
  RC_ASSERT(parse_record(format_record(record)) == record);
}

TEST(TaskRecord, LinesOfAnUnescapedDirectoryStayText) {
  const auto record = parse_record(
      "nomad task 1\nboot 3b7f\nsupervisor 101 5000\ntask 102 5001\ncgroup /a\ndirectory /x\ntask 1 1\nwhole\n");
  ASSERT_TRUE(record.has_value());
  EXPECT_EQ(record->task, some_record().task);
  EXPECT_EQ(record->directory, "/x\ntask 1 1");
}

TEST(TaskRecord, RefusesWhatWasCutShort) {
  const auto text = format_record(some_record());
  for (std::size_t length = 0; length < text.size(); ++length)
    EXPECT_FALSE(parse_record(text.substr(0, length)).has_value()) << length;
}

RC_GTEST_PROP(TaskRecordProperty, RefusesNoise, (const std::string& noise)) { RC_ASSERT(!parse_record(noise)); }

RC_GTEST_PROP(SupervisorSpecProperty, ReadsWhatItWroteAndNothingShorter,
              (const std::string& command, const std::vector<std::string>& args, const std::vector<std::string>& env,
               std::vector<std::uint64_t> groups, std::uint64_t uid, bool isolated)) {
  SupervisorSpec spec;
  spec.command = command;
  spec.args = args;
  spec.env = env;
  spec.user = TaskUser{uid, uid / 2, std::move(groups)};
  spec.limits = {{.folder = command, .settings = {{"memory.max", "1", "limit"}}, .shared = isolated}};
  spec.oom_score_adj = -7;
  if (isolated) spec.isolation = IsolationSpec{.task_dir = command, .host_paths = {{"/a", "/b"}}, .host_ipc = true};
  const auto bytes = encode_spec(spec);
  const auto decoded = decode_spec(bytes);
  RC_ASSERT(decoded.has_value());
  RC_ASSERT(encode_spec(*decoded) == bytes);
  RC_ASSERT(decoded->args == args);
  RC_ASSERT(decoded->user == spec.user);
  RC_ASSERT(decoded->oom_score_adj == -7);
  RC_ASSERT(decoded->isolation.has_value() == isolated);
  const auto cut = *rc::gen::inRange<std::size_t>(0, bytes.size());
  RC_ASSERT(!decode_spec(std::string_view(bytes).substr(0, cut)));
}

RC_GTEST_PROP(RotatedLogProperty, KeepsTheNewestInFilesThatAreNeverTooLarge, ()) {
  const auto max_files = *rc::gen::inRange<std::uint32_t>(1, 5);
  const auto max_bytes = *rc::gen::inRange<std::uint64_t>(1, 20);
  const auto writes = *rc::gen::container<std::vector<std::string>>(
      rc::gen::container<std::string>(rc::gen::element('a', 'b', 'c', '\n')));
  const Sandbox sandbox;
  std::string written;
  {
    RotatedLog log(sandbox.root.string(), "web.stdout", {max_files, max_bytes});
    for (const auto& bytes : writes) {
      log.write(bytes);
      written += bytes;
      if (*rc::gen::inRange(0, 4) == 0) log = RotatedLog(sandbox.root.string(), "web.stdout", {max_files, max_bytes});
    }
  }
  std::map<int, std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(sandbox.root))
    files[std::stoi(entry.path().extension().string().substr(1))] = read_small_file(entry.path().string()).value();
  RC_ASSERT(files.size() <= max_files);
  std::string kept;
  int next = files.begin()->first;
  for (const auto& [index, bytes] : files) {
    RC_ASSERT(index == next++);
    RC_ASSERT(bytes.size() <= max_bytes);
    kept += bytes;
  }
  RC_ASSERT(written.ends_with(kept));
  const bool nothing_removed = files.begin()->first == 0;
  RC_ASSERT(!nothing_removed || kept == written);
}

TEST(RotatedLog, CutsNoLineThatFitsAFile) {
  const Sandbox sandbox;
  RotatedLog log(sandbox.root.string(), "web.stdout", {.max_files = 10, .max_file_bytes = 8});
  log.write("12345\n");
  log.write("abcde\n");           // by itself it fits, beside the first it does not
  log.write("0123456789\nxy\n");  // larger than any file
  const auto file = [&](int index) { return read_line(sandbox.root / ("web.stdout." + std::to_string(index))); };
  EXPECT_EQ(file(0), "12345");
  EXPECT_EQ(file(1), "abcde");
  EXPECT_EQ(file(2), "01234567");
  EXPECT_EQ(file(3), "89\nxy");
}

TEST(RotatedLog, CutsNoLineOfAProgramThatWritesInBlocks) {
  std::string text;
  for (int line = 0; line < 20'000; ++line) text += "this is line " + std::to_string(line) + '\n';
  for (const std::size_t block : {std::size_t{1}, std::size_t{1000}, std::size_t{4096}}) {
    const Sandbox sandbox;
    RotatedLog log(sandbox.root.string(), "out", {.max_files = 100, .max_file_bytes = std::uint64_t{64} * 1024});
    for (std::size_t at = 0; at < text.size(); at += block) log.write(std::string_view(text).substr(at, block));
    std::string kept;
    for (std::uint64_t index = 0; index <= log.end().file; ++index) {
      kept += read_small_file((sandbox.root / ("out." + std::to_string(index))).string()).value();
      EXPECT_TRUE(kept.ends_with('\n')) << "file " << index << ", blocks of " << block;
    }
    EXPECT_TRUE(kept == text);
  }
}

TEST(RotatedLog, DoesNotFollowALinkThatTheTaskPutThere) {
  const Sandbox sandbox;
  const auto victim = sandbox.root / "victim";
  std::ofstream(victim) << "untouched";
  std::filesystem::create_directory(sandbox.root / "logs");
  std::filesystem::create_symlink(victim, sandbox.root / "logs" / "web.stdout.0");
  std::filesystem::create_hard_link(victim, sandbox.root / "logs" / "web.stdout.1");
  RotatedLog log((sandbox.root / "logs").string(), "web.stdout", {});
  log.write("evil");
  EXPECT_EQ(read_small_file(victim.string()), "untouched");
  EXPECT_EQ(read_line(sandbox.root / "logs" / "web.stdout.2"), "evil") << "and nothing is lost";
}

TEST(RotatedLog, StaysInItsFolderWhenTheTaskPutsALinkInItsPlace) {
  const Sandbox sandbox;
  const auto logs = sandbox.root / "logs";
  const auto elsewhere = sandbox.root / "elsewhere";
  std::filesystem::create_directory(logs);
  std::filesystem::create_directory(elsewhere);
  RotatedLog log(logs.string(), "web.stdout", {.max_files = 10, .max_file_bytes = 2});
  std::filesystem::rename(logs, sandbox.root / "moved");
  std::filesystem::create_directory_symlink(elsewhere, logs);
  log.write("a\nb\nc\n");
  RotatedLog(logs.string(), "web.stdout", {}).write("later");
  EXPECT_TRUE(std::filesystem::is_empty(elsewhere));
  EXPECT_EQ(read_line(sandbox.root / "moved" / "web.stdout.2"), "c");
}

TEST(Environment, LeavesOutWhatIsPrivateToTheAgent) {
  std::vector<std::string> texts{"PATH=/bin", "VAULT_TOKEN=secret", "NOTHING", "=odd", "EMPTY="};
  for (const std::string name :
       {"NOMAD_TOKEN", "CONSUL_HTTP_TOKEN_FILE", "GOOGLE_OAUTH_ACCESS_TOKEN", "VAULT_LICENSE_PATH"})
    texts.push_back(name + "=secret");
  std::vector<char*> env;
  for (auto& text : texts) env.push_back(text.data());
  env.push_back(nullptr);
  EXPECT_EQ(shareable_env(env.data(), Host::Config{}.env_denylist),
            (std::map<std::string, std::string>{{"EMPTY", ""}, {"PATH", "/bin"}}));
}

TEST(Signals, HaveTheNamesOfJobFiles) {
  EXPECT_EQ(core::world::signal_number("SIGTERM"), 15);
  EXPECT_EQ(core::world::signal_number("TERM"), std::nullopt);
  EXPECT_TRUE(core::world::signal_names().starts_with("SIGABRT,SIGALRM,"));
}

TEST(Prepare, NamesTheFolderThatCannotBeMade) {
  const Sandbox sandbox;
  std::ofstream(sandbox.root / "file") << "in the way";
  Host::Config config;
  config.state_dir = sandbox.root / "file" / "state";
  config.alloc_dir = sandbox.root / "allocs";
  EXPECT_NE(Host::prepare(config).find("file/state"), std::string::npos);
}

}  // namespace
}  // namespace io_real::host
