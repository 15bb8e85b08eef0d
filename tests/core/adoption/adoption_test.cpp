// Tests the readers and plans with files that HashiCorp's Nomad 2.0.5 wrote (tests/interop/save_client.py).
#include <zlib.h>

#include <algorithm>

#include <gtest/gtest.h>

#include "core/adoption/bolt.hpp"
#include "core/adoption/executor_reply.hpp"
#include "core/adoption/findings.hpp"
#include "core/adoption/nomad_log.hpp"
#include "core/adoption/plan.hpp"
#include "core/adoption/records.hpp"
#include "core/adoption/undo.hpp"
#include "core/client/network/cni.hpp"
#include "tests/support/paths.hpp"

namespace core::adoption {
namespace {

std::string data_file(const std::string& name) {
  gzFile file = gzopen((tests::source_dir() + "/tests/core/adoption/data/" + name).c_str(), "rb");
  std::string bytes(std::size_t{4} << 20, '\0');
  bytes.resize(static_cast<std::size_t>(std::max(gzread(file, bytes.data(), static_cast<unsigned>(bytes.size())), 0)));
  gzclose(file);
  return bytes;
}

bool any_has(const std::vector<std::string>& lines, std::string_view text) {
  return std::ranges::any_of(lines, [&](const std::string& line) { return line.contains(text); });
}

template <class T>
std::vector<T> steps_of_kind(const std::vector<Step>& steps) {
  std::vector<T> out;
  for (const Step& step : steps)
    if (const T* const one = std::get_if<T>(&step)) out.push_back(*one);
  return out;
}

class Adopting : public testing::Test {
 protected:
  Adopting() {
    machine.folders = {"/data", "/data/client", "/data/alloc"};
    machine.client.emplace().volumes.host_volumes_dir = "/data/host_volumes";
    machine.contents = {std::nullopt, 7, true, true};
    machine.is_server = machine.has_server_folder = true;
    machine.node_id = data_file("client-id");
    machine.secret_id = data_file("secret-id");
    machine.nomad = read_nomad_client(data_file("state.db.gz")).value();
    machine.free_bytes = 1 << 30;
    machine.boot_id = "boot";
    machine.now = {1'800'000'000'000'000'000};
    machine.present.insert("/data/host_volumes/" + machine.nomad.host_volumes.at(0).id);
    cluster = {true, machine.secret_id, "2.0.5", {}};
    for (const auto& [id, alloc] : machine.nomad.allocs) {
      machine.present.insert("/data/alloc/" + id);
      for (const auto& [name, task] : alloc.tasks)
        if (!task.network_namespace.empty()) machine.present.insert(task.network_namespace);
      cluster.allocs[id] = {alloc.alloc.name, alloc.alloc.job->version, true, true, {}};
    }
    machine.cni_cache[id_of("web")] = data_file("cni-cache.json");
  }

  NomadAlloc& alloc_of(const std::string& task) {
    return std::ranges::find_if(machine.nomad.allocs, [&](const auto& one) { return one.second.tasks.contains(task); })
        ->second;
  }
  std::string id_of(const std::string& task) { return alloc_of(task).alloc.id; }
  NomadTask& task_of(const std::string& task) { return alloc_of(task).tasks.at(task); }
  client::StoredTask stored(const std::string& task) { return stored_tasks_of(machine, alloc_of(task)).tasks.at(task); }

  Process executor_of(const std::string& task, std::int64_t pid) {
    return {
        {pid, 1}, 1, {"nomad", "executor", "{}"}, "", {"/data/alloc/" + id_of(task) + '/' + task + "/executor.out"}};
  }

  Findings findings() const {
    Findings out;
    check_folders(machine, out);
    check_client(machine, out);
    check_cluster(machine, cluster, out);
    return out;
  }

  client::StoredState records() const {
    world::DirectoryRead read;
    for (const WriteFile& file : record_files(machine, cluster))
      read.files.push_back({file.path.substr(file.path.rfind('/') + 1), file.bytes});
    return client::load_state(read);
  }

  Machine machine;
  ClusterView cluster;
};

TEST(StateDb, DamageIsReportedOrHarmless) {
  const std::string whole = data_file("state.db.gz");
  EXPECT_EQ(read_nomad_client("a Bolt database").error(),
            "not a bbolt database, or both of its meta pages are damaged");
  EXPECT_TRUE(read_nomad_client(whole.substr(0, 3 * 4096)).error().contains("beyond the end of the file"));
  std::size_t refused = 0;
  for (std::size_t page = 2; page < whole.size() / 4096; ++page)
    for (const std::size_t at : {0, 8, 11, 15, 23, 27, 31}) {
      std::string damaged = whole;
      damaged[page * 4096 + at] ^= 0x55;
      if (!read_bolt(damaged)) ++refused;
    }
  EXPECT_GT(refused, 20U);
}

TEST(StateDb, ATornMetaPageGivesThePreviousTransaction) {
  for (const std::size_t page : {0, 1}) {
    std::string torn = data_file("state.db.gz");
    torn[page * 4096 + 40] ^= 1;
    EXPECT_EQ(read_nomad_client(torn).value().allocs.size(), 5U);
  }
}

TEST(ExecutorReply, HasTheExitCodeAndSignal) {
  const Exit exit =
      read_executor_reply(std::string("\x0a\x0b\x10\x89\x01\x18\x09\x22\x02\x08\x01\x28\x01", 13)).value();
  EXPECT_EQ(std::tuple(exit.code, exit.signal, exit.oom_killed), std::tuple(137, 9, true));
  EXPECT_EQ(read_executor_reply(std::string("\x0a\x00", 2)).value().code, 0);
  EXPECT_FALSE(read_executor_reply(""));
  EXPECT_FALSE(read_executor_reply("\x0a\x05\x10"));
}

TEST_F(Adopting, NomadsMachinePassesTheChecks) {
  const Findings found = findings();
  EXPECT_EQ(found.blockers, std::vector<std::string>{});
  EXPECT_EQ(found.changes, std::vector<std::string>{});
  EXPECT_EQ(found.warnings, std::vector<std::string>{});
}

TEST_F(Adopting, TheClientReadsTheRecords) {
  const client::StoredState state = records();
  EXPECT_EQ(state.refused, std::vector<std::string>{});
  EXPECT_EQ(state.tasks.size(), 5U);
  EXPECT_EQ(state.metadata.values.at("owner"), "shop");
  EXPECT_EQ(state.metadata.removed, std::vector<std::string>{"rack"});
  EXPECT_EQ(state.volumes.host_volumes.at(0).name, "books");
  EXPECT_EQ(state.allocs.at(id_of("web")).alloc.deployment_status->healthy, true);
}

TEST_F(Adopting, ContainersKeepRunningProcessesRestartAndFinishedTasksStayDead) {
  EXPECT_EQ(stored("web").run, client::StoredRun::running);
  EXPECT_EQ(stored("web").handle.container.size(), 64U);
  EXPECT_TRUE(any_has(stored("web").steps, "identities:NOMAD_TOKEN=ey"));
  EXPECT_EQ(stored("cache").run, client::StoredRun::none);
  EXPECT_EQ(stored("cache").state.state, model::TaskRunState::pending);
  EXPECT_EQ(stored("cache").state.restarts, 1U);
  for (const char* const task : {"setup", "fill", "mail"})
    EXPECT_EQ(stored(task).state.state, model::TaskRunState::dead);
}

TEST_F(Adopting, ANetworkKeepsItsAddressWithOrWithoutTheCache) {
  for (const char* const task : {"web", "cache"}) {
    const client::StoredNetwork network = network_of(machine, alloc_of(task)).value();
    EXPECT_TRUE(network.is_up);
    EXPECT_EQ(network.path, task_of(task).network_namespace);
    EXPECT_EQ(client::cni_status(network.result)->address, alloc_of(task).alloc.network_status->address);
    EXPECT_EQ(client::parse_cni_network(network.config)->can_check, task == std::string("web"));
  }
  const auto owned = steps_of_kind<OwnNamespace>(plan_adoption(machine, cluster, false));
  ASSERT_EQ(owned.size(), 1U);  // Docker owns the other
  EXPECT_EQ(owned[0].alloc_id, id_of("cache"));
  machine.has_rebooted = true;
  EXPECT_FALSE(network_of(machine, alloc_of("web"))->is_up);
  EXPECT_TRUE(client::is_of_earlier_boot(stored_tasks_of(machine, alloc_of("web")), machine.boot_id));
}

TEST_F(Adopting, AnAllocationThatNomadHasRemovedDoesNotRunAgain) {
  cluster.allocs["gone"] = {"mail.main[0]", 0, true, true, {"mail"}};
  cluster.allocs["new"] = {"mail.main[1]", 0, true, false, {}};
  const client::StoredState state = records();
  EXPECT_TRUE(state.allocs.at("gone").alloc.client_terminal());
  EXPECT_FALSE(state.allocs.contains("new"));
  EXPECT_EQ(findings().warnings.size(), 2U);
}

TEST_F(Adopting, ChangesSinceTheSnapshotAreFound) {
  cluster.allocs.erase(id_of("db"));
  cluster.allocs.at(id_of("web")).job_version = 4;
  alloc_of("clock").alloc.desired_status = model::DesiredStatus::stop;
  const Findings found = findings();
  EXPECT_EQ(found.changes.size(), 3U);
  for (const char* const text : {"will stop it", "gets version 4", "stopped after the snapshot"})
    EXPECT_TRUE(any_has(found.changes, text)) << text;
}

TEST_F(Adopting, LeasesOfEarlyReleasesMoveToOurFolder) {
  machine.old_leases = {{"172.26.64.2", id_of("web") + "\r\neth0"}, {"172.26.64.9", "another\r\neth0"}};
  std::vector<std::string> leases;
  for (const WriteFile& file : steps_of_kind<WriteFile>(plan_adoption(machine, cluster, true)))
    if (file.bytes.ends_with("\r\neth0")) leases.push_back(file.path);
  EXPECT_EQ(leases, std::vector<std::string>{"/var/run/cni/nomad/172.26.64.2"});
}

TEST(NomadLog, ShowsAResumptionAndSurvivesATornEnd) {
  const auto entry = [](char index, char command) {
    return std::string{1, 0, 0, 0, 5, 0, 0, 0, index, 1, 0, 1, command, 0, 0, 0};
  };
  const std::string commit{3, 0, 0, 0, 9, 9, 9, 9};
  const std::string file = std::string(32, 'h') + entry(5, 30) + commit + entry(6, 2) + entry(7, 30);
  for (std::size_t size = 0; size <= file.size(); ++size) {
    NomadLog log;
    log.add_segment(std::string_view(file).substr(0, size));
    EXPECT_EQ(log.was_resumed_after(5), size >= file.size() - 3) << size;
    EXPECT_FALSE(log.was_resumed_after(7));
  }
}

TEST_F(Adopting, ObstaclesBlockIt) {
  cluster.secret_id = "other";
  cluster.nomad_version = "1.8.4";
  machine.free_bytes = 1000;
  machine.has_nomad_server_aside = true;
  machine.client->volumes.host_volumes_dir = "/elsewhere";
  machine.present.erase("/data/alloc/" + id_of("db"));
  task_of("mail").state.state = model::TaskRunState::running;
  machine.exits.emplace(world::TaskKey{id_of("mail"), "mail"}, std::unexpected("no answer"));
  const Findings found = findings();
  for (const char* const text : {"another secret", "Nomad 1.8.4", "MiB free", "server.hashicorp already exists",
                                 "host_volumes_dir", "alloc_dir", "did not tell how: no answer"})
    EXPECT_TRUE(any_has(found.blockers, text)) << text;
}

TEST_F(Adopting, ATaskOfAnExternalDriverRestartsIfItsProcessesAreFound) {
  model::Job job = *alloc_of("clock").alloc.job;
  for (model::TaskGroup& group : job.task_groups)
    for (model::Task& task : group.tasks)
      if (task.name == "clock") task.driver = "exec2";
  alloc_of("clock").alloc.job = std::make_shared<const model::Job>(std::move(job));
  EXPECT_TRUE(any_has(findings().blockers, "the configuration has no plugin block for it"));
  machine.client->external.programs = {{"nomad-driver-exec2", "/data/plugins/nomad-driver-exec2"}};
  EXPECT_TRUE(any_has(findings().blockers, "only the driver exec2 can stop it"));
  machine.processes = {{{900'002, 1}, 1, {}, "0::/nomad.slice/share.slice/" + id_of("clock") + ".clock.scope\n"}};
  EXPECT_EQ(findings().blockers, std::vector<std::string>{});
  EXPECT_EQ(steps_of_kind<StopTasks>(plan_adoption(machine, cluster, false)).at(0).tasks.size(), 1U);
  EXPECT_EQ(stored("clock").state.restarts, 1U);
}

TEST_F(Adopting, AStoredPidThatAnotherProcessHasNowIsLeftAlone) {
  const NomadTask& clock = task_of("clock");
  machine.processes = {{{clock.handle.pid, 1}, 1, {"postgres"}},
                       {{clock.logmon_pid, 1}, 1, {"sshd", "-D"}},
                       {{clock.helper_pid, 1}, 1, {"nomad", "executor", "{}"}, "", {"/other/a/t/executor.out"}}};
  const std::vector<Step> steps = plan_adoption(machine, cluster, false);
  EXPECT_TRUE(steps_of_kind<StopTasks>(steps).empty());
  EXPECT_TRUE(steps_of_kind<EndHelpers>(steps).empty());
}

TEST_F(Adopting, ATaskIsFoundByItsExecutorOrItsCgroup) {
  const std::int64_t main = task_of("clock").handle.pid;
  machine.processes = {executor_of("clock", 900'000),
                       {{main, 1}, 900'000},
                       {{900'001, 1}, main},
                       {{900'002, 1}, 1, {}, "0::/nomad.slice/share.slice/" + id_of("clock") + ".clock.scope\n"},
                       {{900'003, 1}, 1, {}, "0::/nomad.slice/share.slice/" + id_of("clock") + ".clock2.scope\n"}};
  const Selection selection =
      steps_of_kind<StopTasks>(plan_adoption(machine, cluster, false)).at(0).tasks.at(0).processes;
  EXPECT_EQ(selected(machine.processes, selection), (std::vector<ProcessId>{{main, 1}, {900'001, 1}, {900'002, 1}}));
  EXPECT_EQ(main_processes(machine.processes, selection), (std::vector<ProcessId>{{main, 1}}));
}

TEST_F(Adopting, AnExitCountsOnlyBeforeAnyTaskWasSignalled) {
  machine.processes = {executor_of("clock", 900'000)};
  EXPECT_TRUE(has_exited_under_executor(machine.processes, "/data/alloc", {id_of("clock"), "clock"}, task_of("clock")));
  machine.exits.emplace(world::TaskKey{id_of("clock"), "clock"}, Exit{130, 2});
  EXPECT_EQ(steps_of_kind<RecordExit>(plan_adoption(machine, cluster, false)).size(), 1U);
  machine.contents.marker = {Stage::stopping, 7};
  const std::vector<Step> rest = plan_adoption(machine, {}, false);
  EXPECT_TRUE(steps_of_kind<RecordExit>(rest).empty());
  ASSERT_EQ(steps_of_kind<WriteFile>(rest).size(), 1U);
  EXPECT_EQ(std::get<WriteFile>(rest.back()).bytes, "done 7\n");
}

TEST_F(Adopting, TheWayBackStopsOnlyWhatNomadDoesNotKnow) {
  OwnState own{records(), {}, {}, {}};
  machine.contents = {Marker{Stage::done, 7}, 7, false, false};
  machine.has_nomad_server_aside = true;
  own.stored.tasks.at(id_of("db")).tasks.at("db").handle.container = "ours";
  own.stored.tasks.at(id_of("cache")).network->result = "{}";
  machine.processes = {{{10, 1}, 1, {}, "0::/system.slice/docker-ours.scope\n"},
                       {{11, 1}, 1, {}, "0::/system.slice/docker-" + task_of("web").handle.container + ".scope\n"}};
  const Undoing undoing = plan_undo(machine, own);
  const auto stops = steps_of_kind<StopTasks>(undoing.steps).at(0).tasks;
  ASSERT_EQ(stops.size(), 1U);
  EXPECT_EQ(stops[0].key.task, "db");
  const auto removed = steps_of_kind<RemoveNetwork>(undoing.steps);
  ASSERT_EQ(removed.size(), 1U);
  EXPECT_EQ(removed[0].alloc_id, id_of("cache"));
  EXPECT_EQ(steps_of_kind<MoveFolder>(undoing.steps).back().to, "/data/server");
}

TEST(Marker, AnAgentStartsOnlyOnAFinishedAdoptionOfAnUnchangedState) {
  const auto refusal = [](const Contents& contents) { return refusal_to_start(contents, "/data", "/data/client"); };
  EXPECT_EQ(refusal({}), "");
  EXPECT_EQ(refusal({Marker{Stage::done, 7}, 7}), "");
  EXPECT_EQ(refusal({Marker{Stage::done, 7}, std::nullopt}), "");
  EXPECT_TRUE(refusal({Marker{Stage::done, 7}, 8}).contains("has run on /data since"));
  for (const Stage stage : {Stage::recording, Stage::stopping, Stage::undoing}) {
    const std::optional<Marker> marker = parse_marker(format_marker({stage, 7}));
    ASSERT_TRUE(marker);
    EXPECT_NE(refusal({marker, 7}), "");
  }
  EXPECT_FALSE(parse_marker("done 7"));
}

}  // namespace
}  // namespace core::adoption
