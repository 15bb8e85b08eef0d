// Tests import and export with a snapshot archive saved by HashiCorp's Nomad 2.0.5 (tests/interop/save_archives.py).
#include <fstream>
#include <functional>
#include <sstream>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>

#include "core/describe/compare.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/connect.hpp"
#include "core/jobspec/jobspec.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/jobspec/vault.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/items.hpp"
#include "core/migration/go_struct.hpp"
#include "core/migration/hand_over.hpp"
#include "core/migration/losses.hpp"
#include "core/migration/msgpack_tree.hpp"
#include "core/migration/read.hpp"
#include "core/migration/write.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/scheduler.hpp"
#include "core/server/leader/garbage.hpp"
#include "core/state/arrivals.hpp"
#include "core/state/holds.hpp"
#include "core/state/spec.hpp"
#include "tests/support/paths.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;

std::string data_file(const std::string& name) {
  std::ostringstream out;
  out << std::ifstream(tests::source_dir() + "/tests/core/migration/data/" + name, std::ios::binary).rdbuf();
  return out.str();
}

server::ArchiveFiles shop_files() { return server::unpack_files(data_file("shop.snap")).value(); }
state::State shop() { return read_nomad_state(shop_files()).value().state; }
WallTime saved_at() { return WallTime{shop().job("default", "catalog")->submit_time} + 10s; }
state::State imported_shop() { return hand_over(shop(), Destination::here, saved_at()).state; }
std::string token_of(const char* whose) { return std::string(string_of(json::parse(data_file("tokens.json")), whose)); }

constexpr std::uint64_t any_type = 255;

/// Returns the archive with every record of one type changed and `more` appended.
server::ArchiveFiles shop_with(std::uint64_t changed, const std::function<void(json::object&)>& change,
                               std::string_view more = "") {
  server::ArchiveFiles files = shop_files();
  wire::serf::Reader in(files.state);
  wire::serf::Writer out;
  write_tree(out, read_tree(in));
  while (!in.rest().empty()) {
    const std::uint64_t type = in.read_uint();
    json::value tree = read_tree(in);
    if (type == changed || (changed == any_type && tree.is_object())) change(tree.as_object());
    out.uint(type);
    write_tree(out, tree);
  }
  out.raw(more);
  files.state = out.take();
  return files;
}

keyring::Items items_of(const state::State& state, const char* in, const char* path) {
  return keyring::open_items(state, *state.row<state::Variables>(state::pair_key(in, path))).value();
}

std::string applied(state::State& state, const state::Command& command) {
  return state.apply(state.log_index() + 1, command).error;
}

void expect_the_shop(const state::State& state) {
  EXPECT_EQ(items_of(state, "default", "nomad/jobs/web"), (keyring::Items{{"greeting", "Welcome"}}));
  EXPECT_EQ(items_of(state, "billing", "bank").at("note"), "größer\nals 1");
  EXPECT_TRUE(state.token_by_secret(token_of("Management"))->is_management());
  const auto reader = state.token_by_secret(token_of("Reader"));
  EXPECT_EQ(state.row<state::AclRoles>(reader->roles.at(0))->policies, std::vector<std::string>{"read"});
  EXPECT_NE(state.table_index(state::Table::acl_bootstrap), 0U);
  EXPECT_EQ(state.row<state::AuthMethods>("staff")->config.jwks_url, "https://example.com/keys");
  EXPECT_EQ(state.find_namespace("billing")->meta.at("owner"), "finance");
  EXPECT_EQ(state.node_pool("edge")->description, "Near the customers");
  EXPECT_EQ(state.scheduler_config().scheduler_algorithm, "spread");
  EXPECT_EQ(state.job_version("default", "catalog", 1)->task_groups[0].count, 4);
  EXPECT_EQ(state.scaling_events("default", "catalog")->events.at(0).task_group, "api");
  EXPECT_EQ(state.job("default", "collector")->version_tag->name, "first");
  EXPECT_EQ(state.row<state::JobSources>(state::version_key(state::job_key("default", "web"), 0))->source,
            data_file("jobs/web.nomad.hcl"));
  EXPECT_EQ(keyring::public_keys(state).size(), 2U);
  EXPECT_EQ(keyring::workload_of(state, token_of("Workload"), saved_at()).value().job_id, "web");
}

TEST(NomadArchive, IsReadWhole) {
  const NomadState read = read_nomad_state(shop_files()).value();
  EXPECT_EQ(read.left_behind, std::vector<std::string>{});
  EXPECT_EQ(read.state.node_count(), 2U);
  expect_the_shop(read.state);
}

TEST(NomadArchive, SurvivesAnExportAndASecondImport) {
  const state::State first = imported_shop();
  const NomadArchive written =
      write_nomad_archive(hand_over(first, Destination::nomad, saved_at()).state, 2, saved_at()).value();
  EXPECT_EQ(written.left_behind, std::vector<std::string>{});
  const NomadState read = read_nomad_state(server::unpack_files(written.bytes).value()).value();
  EXPECT_EQ(read.left_behind, std::vector<std::string>{});
  EXPECT_FALSE(read.state.job("default", "report")->periodic->enabled);
  EXPECT_TRUE(read.state.job("default", "backfill")->stop);
  const state::State second = hand_over(read.state, Destination::here, saved_at()).state;
  expect_the_shop(second);
  first.jobs("*", "", [&](const state::Ref<model::Job>& job) {
    model::Job again = *second.job(job->namespace_, job->id);
    // The export ends all allocations, and stops the jobs that must not run twice, which changes their submit time.
    const bool is_unsafe = job->id == "backfill" || job->id == "ledger";
    if (is_unsafe) again.submit_time = job->submit_time;
    again.status = job->status;
    EXPECT_EQ(describe::to_json(again), describe::to_json(*job));
    EXPECT_EQ(state::is_held(second, *job), is_unsafe || state::is_held(first, *job)) << job->id;
    return true;
  });
}

TEST(NomadArchive, NamesTheJobsThatUseOurOwnKeys) {
  state::State state = imported_shop();
  std::vector<std::string> expected = write_nomad_archive(state, 2, saved_at()).value().left_behind;
  model::Job job = *state.job("default", "web");
  model::TaskGroup& group = job.task_groups.at(0);
  group.migrate.emplace().start_before_stop = true;
  ASSERT_EQ(applied(state, state::RegisterJob{.job = job, .time = saved_at()}), "");
  expected.push_back("Job default/web: Nomad does not support migrate.start_before_stop (group \"" + group.name +
                     "\")");
  EXPECT_TRUE(std::ranges::is_permutation(write_nomad_archive(state, 2, saved_at()).value().left_behind, expected));
}

TEST(NomadArchive, IsWrittenWithTheEmptyMetaListsOfTheJobFile) {
  const auto with_empty_list = [](json::object& source) {
    if (source["JobID"] == "convert")
      source["Source"] = "job \"convert\" {\n  parameterized {\n    meta_optional = []\n  }\n}\n";
  };
  const state::State state = read_nomad_state(shop_with(29, with_empty_list)).value().state;
  const server::ArchiveFiles files =
      server::unpack_files(write_nomad_archive(state, 2, saved_at()).value().bytes).value();
  wire::serf::Reader in(files.state);
  read_tree(in);
  json::value block;
  while (in.ok() && !in.rest().empty()) {
    const std::uint64_t type = in.read_uint();
    const json::value tree = read_tree(in);
    if (type == 1 && string_of(tree, "ID") == "convert") block = tree.at("ParameterizedJob");
  }
  EXPECT_TRUE(block.at("MetaOptional").is_array());
  EXPECT_TRUE(block.at("MetaRequired").is_null());
}

TEST(NomadArchive, HasTheJobsThatTheirFilesGiveHere) {
  const state::State state = shop();
  const jobspec::VaultClusters vaults{
      {"default", {.default_identity = model::WorkloadIdentity{.audience = {"vault.io"}, .ttl = 1h}}}};
  for (const std::string name :
       {"backfill", "catalog", "collector", "convert", "ledger", "mesh", "report", "setup", "sweep", "web"}) {
    SCOPED_TRACE(name);
    model::Job job = jobspec::parse_job(data_file("jobs/" + name + ".nomad.hcl"), name).value();
    jobspec::canonicalize(job);
    jobspec::add_proxies(job);
    jobspec::add_implied_constraints(job);
    jobspec::add_vault_identities(job, vaults);
    const auto stored = state.job(job.namespace_, job.id);
    job.nomad_token_id = stored->nomad_token_id;
    for (const model::TaskGroup& group : job.task_groups)
      EXPECT_FALSE(scheduler::needs_replacement(*stored, job, group.name));
    EXPECT_FALSE(state::spec_changed(*stored, jobspec::in_own_form(job)));
    EXPECT_TRUE(describe::equal(jobspec::in_own_form(*stored), *stored));
  }
}

TEST(NomadForm, IsWhatNomadHasStored) {
  std::map<std::string, json::value> stored;
  shop_with(1, [&](json::object& job) { stored[std::string(job["ID"].as_string())] = job["TaskGroups"]; });
  const state::State state = shop();
  for (const char* const id : {"catalog", "collector", "mesh", "web"}) {
    std::vector<model::TaskGroup> wanted;
    GoReading reading{1 << 20};
    ASSERT_TRUE(read_go(describe::type_of<decltype(wanted)>(), stored[id], &wanted, reading));
    model::Job job = jobspec::in_nomad_form(*state.job("default", id));
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      job.task_groups[i].scaling = wanted[i].scaling;  // the policy ID is random
      if (id == std::string_view("mesh")) job.task_groups[i].services[0].connect = wanted[i].services[0].connect;
      EXPECT_EQ(describe::to_json(job.task_groups[i]), describe::to_json(wanted[i])) << id;
    }
  }
}

TEST(NomadArchive, HasConnectInTheFormOfJobFiles) {
  const model::Job job = jobspec::parse_job(data_file("jobs/mesh.nomad.hcl"), "mesh").value();
  EXPECT_EQ(shop().job("default", "mesh")->task_groups[0].services[0].connect, job.task_groups[0].services[0].connect);
}

TEST(NomadArchive, OfVersion19HasOtherRecordsAndFields) {
  // Append two record types of Nomad 1.9: a time table and a Vault token accessor.
  const std::string_view more =
      "\x05\x91\x81\xa5Index\x01\x08\x81\xa8"
      "Accessor\xa1x";
  const auto as_in_19 = [](json::object& job) {
    job["VaultToken"] = "secret";
    for (json::value& task : job["TaskGroups"].at(0).at("Tasks").as_array()) task.as_object().erase("Secrets");
  };
  const NomadState read = read_nomad_state(shop_with(1, as_in_19, more)).value();
  EXPECT_EQ(read.left_behind,
            std::vector<std::string>{
                "VaultAccessor (1): Vault tokens that Nomad's servers derived will not be revoked after the import"});
  EXPECT_TRUE(describe::equal(*read.state.job("default", "web"), *shop().job("default", "web")));
}

TEST(NomadArchive, ListsKeysOfAKmsAndTheirVariables) {
  const auto by_kms = [](json::object& key) {
    if (key["State"] == "inactive") key["WrappedKeys"].at(0).at("Provider") = "awskms";
  };
  const NomadState read = read_nomad_state(shop_with(30, by_kms)).value();
  ASSERT_EQ(read.left_behind.size(), 2U);
  EXPECT_TRUE(read.left_behind[0].ends_with("only its keyring provider \"awskms\" can unwrap it"));
  EXPECT_TRUE(read.left_behind[1].starts_with("Variables default/nomad/jobs/web: its root key"));
  EXPECT_EQ(items_of(read.state, "billing", "bank").size(), 2U);
}

TEST(NomadArchive, ListsUnknownFieldsAndEnterpriseRecords) {
  const auto with_assertion = [](json::object& method) {
    method["Config"].at("OIDCClientAssertion") =
        json::object{{"KeySource", "nomad"}, {"ClientSecret", "s"}, {"Later", 1}};
  };
  EXPECT_EQ(read_nomad_state(shop_with(26, with_assertion, "\x42\x80")).value().left_behind,
            (std::vector<std::string>{"ACLAuthMethod staff: its field ClientAssertion.Later does not exist here",
                                      "Enterprise type 66 (1): only Nomad Enterprise has such records"}));
}

TEST(NomadArchive, NamesAnUnknownFieldOfAllocationsOnce) {
  const auto of_later_release = [](json::object& alloc) { alloc["Queue"].emplace_object()["Fifo"].emplace_object(); };
  const NomadState read = read_nomad_state(shop_with(4, of_later_release)).value();
  ASSERT_EQ(read.losses.size(), 1U);
  EXPECT_EQ(read.losses[0].kind, "fields");
  EXPECT_TRUE(read.losses[0].text.contains("Allocation.Queue"));
}

TEST(NomadArchive, IsRefusedWithThePlaceOfItsDamage) {
  const auto error_of = [](const server::ArchiveFiles& files) {
    const auto read = read_nomad_state(files);
    return read ? "" : read.error();
  };
  const auto same = [](json::object&) {};
  EXPECT_TRUE(error_of(shop_with(1, [](json::object& job) {
                job["TaskGroups"].at(0).at("Count") = "3";
              })).ends_with("TaskGroups.Count: the value has the wrong type or is out of range"));
  EXPECT_TRUE(error_of(shop_with(0, same, "\x28\x80")).ends_with("does not know records of type 40"));
  EXPECT_TRUE(error_of(shop_with(0, same, "\x01\x81")).contains("truncated"));
  EXPECT_TRUE(error_of(shop_with(0, same, "\x01" + std::string(100, '\x91'))).contains("nested too deep"));
  const std::string keys_in_keys = std::string(20, '\x81') + "\xa1k" + std::string(20, '\xc0');
  EXPECT_FALSE(read_nomad_state(shop_with(0, same, "\x42" + keys_in_keys)).has_value());
  const auto bomb = [](json::object& job) {
    job["TaskGroups"].at(0).at("Tasks") = json::array(20'000, json::object());
  };
  EXPECT_TRUE(error_of(shop_with(1, bomb)).contains("exceeds the memory limit"));
}

state::State shop_after_failed_update(bool with_canaries) {
  const auto fail = [&](json::object& deployment) {
    if (deployment["Status"] == "successful") return;
    deployment["Status"] = "failed";
    for (auto& group : deployment["TaskGroups"].as_object())
      group.value().as_object()["DesiredCanaries"] = with_canaries ? 1 : 0;
  };
  return read_nomad_state(shop_with(10, fail)).value().state;
}

TEST(HandOver, ListsAJobWhoseFailedVersionWouldBePlacedAlone) {
  for (const bool with_canaries : {false, true}) {
    const state::State state = shop_after_failed_update(with_canaries);
    EXPECT_TRUE(hand_over(state, Destination::nomad, saved_at())
                    .left_behind.at(0)
                    .starts_with("Older versions of default/catalog"));
    EXPECT_EQ(hand_over(state, Destination::here, saved_at()).left_behind.size(), 1U);
  }
}

TEST(HandOver, KeepsNomadFromOpeningADeploymentThatWouldFail) {
  const state::State exported = hand_over(imported_shop(), Destination::nomad, saved_at()).state;
  const auto deployment = exported.latest_deployment("default", "web");
  EXPECT_EQ(deployment->status, model::DeploymentStatus::cancelled);
  EXPECT_EQ(deployment->job_version, exported.job("default", "web")->version);
  EXPECT_FALSE(deployment->task_groups.begin()->second.is_done());
}

TEST(HandOver, KeepsNomadFromCollectingAStoppedJobAtOnce) {
  const WallTime now = saved_at() + 48h;
  const state::State imported = imported_shop();
  const state::State exported = hand_over(imported, Destination::nomad, now).state;
  EXPECT_TRUE(exported.job("billing", "ledger")->stop);
  EXPECT_EQ(exported.job("billing", "ledger")->submit_time, now.unix_ns);
  EXPECT_EQ(exported.job("default", "web")->submit_time, imported.job("default", "web")->submit_time);
}

TEST(HandOver, LeavesOutAnUnfinishedRestore) {
  state::State state = imported_shop();
  model::Job other = *state.job("default", "web");
  other.id = "other";
  state::RestoreSnapshot part{.restore_id = "unfinished", .time = saved_at()};
  part.entries.push_back({state::JobRecord{std::make_shared<const model::Job>(std::move(other))}});
  ASSERT_EQ(applied(state, part), "");
  const state::State exported = hand_over(state, Destination::nomad, saved_at()).state;
  EXPECT_FALSE(exported.restoring());
  const NomadArchive written = write_nomad_archive(exported, 2, saved_at()).value();
  const NomadState read = read_nomad_state(server::unpack_files(written.bytes).value()).value();
  EXPECT_TRUE(read.state.job("default", "other") == nullptr);
}

TEST(HandOver, KeepsAllocationsOnAwaitedNodes) {
  const HandedOver moved = hand_over(shop(), Destination::here, saved_at());
  ASSERT_EQ(moved.waiting.size(), 1U);
  EXPECT_EQ(moved.waiting[0].id, "report");
  ASSERT_EQ(moved.left_behind.size(), 1U);
  EXPECT_EQ(kind_of_loss(moved.left_behind[0]), "locks");
  EXPECT_EQ(moved.state.deployment(moved.paused_deployments.at(0).id)->status, model::DeploymentStatus::paused);

  shop().allocs("", [&](const state::Ref<model::Allocation>& saved) {
    const auto alloc = moved.state.alloc(saved->id);
    EXPECT_EQ(alloc->client_status, saved->client_status);
    EXPECT_EQ(alloc->services.size(), alloc->job_id == "web" ? 1U : 0U);
    EXPECT_TRUE(state::is_on_awaited_node(moved.state, *alloc));
    return true;
  });
  std::set<std::string> evaluated;
  moved.state.evals("", [&](const auto& eval) { return eval->terminal() || evaluated.insert(eval->job_id).second; });
  EXPECT_EQ(evaluated, std::set<std::string>{"catalog"});
  int claims = 0;
  moved.state.rows<state::HostVolumeClaims>("", [&](const auto& claim) { return claims += claim->job_id == "ledger"; });
  EXPECT_EQ(claims, 1);
}

TEST(HandOver, HoldsUnplacedWorkWithDataUnlessTheOldClusterIsPaused) {
  state::State old = shop();
  model::Job job = *old.job("default", "web");
  job.id = "db";
  job.task_groups[0].tasks[0].config = json::object{{"volumes", json::array{"/mnt/share:/data"}}};
  ASSERT_EQ(applied(old, state::RegisterJob{.job = job, .time = saved_at()}), "");
  EXPECT_TRUE(state::is_held(hand_over(old, Destination::here, saved_at()).state, job));
  ASSERT_EQ(
      applied(old, state::SetSchedulerConfig{{.preemption_config = {}, .pause_eval_broker = true}, {}, saved_at()}),
      "");
  EXPECT_TRUE(hand_over(old, Destination::here, saved_at()).waiting.empty());
}

TEST(HandOver, ClaimsTheCsiVolumesOfRunningAllocations) {
  const auto with_csi = [](json::object& row) {
    if (row.contains("CSINodePlugins"))
      row["CSINodePlugins"] = json::parse(R"({"disks": {"PluginID": "disks", "NodeInfo": {"ID": "i-1"}}})");
    if (row.contains("TaskStates") && row["JobID"] == "ledger")
      row["Job"].at("TaskGroups").at(0).at("Volumes").at("data").at("Type") = "csi";
  };
  wire::serf::Writer volume;
  volume.uint(18);
  write_tree(volume, json::parse(R"({"ID": "ledger", "Namespace": "billing", "PluginID": "disks"})"));
  const state::State old = read_nomad_state(shop_with(any_type, with_csi, volume.take())).value().state;
  const state::State state = hand_over(old, Destination::here, saved_at()).state;
  const auto& claims = state.row<state::CsiVolumes>(state::pair_key("billing", "ledger"))->claims;
  ASSERT_EQ(claims.size(), 1U);
  EXPECT_EQ(state.alloc(claims.begin()->first)->job_id, "ledger");
  EXPECT_EQ(claims.begin()->second.external_node_id, "i-1");
}

TEST(Losses, AreSortedByTheirRecordsAndReasons) {
  EXPECT_EQ(kind_of_loss("Job default/Lock: its field Job.X does not exist here"), "fields");
  EXPECT_EQ(kind_of_loss("Job default/its field x does not exist here: it is too large"), "records");
  EXPECT_EQ(kind_of_loss("Variables default/a: its root key or the active root key cannot be imported"), "keys");
  EXPECT_EQ(kind_of_loss("Variables default/a: the encrypted data is corrupt"), "records");
}

void bring_nodes_over(state::State& state) {
  shop().nodes("", [&](const state::Ref<model::Node>& node) {
    EXPECT_EQ(applied(state, state::RegisterNode{*node, {}, saved_at()}), "");
    return true;
  });
}

TEST(HandOver, KeepsIdentitiesValid) {
  state::State state = imported_shop();
  EXPECT_EQ(applied(state, server::garbage_of(state, saved_at() + 100h, {})), "");
  EXPECT_EQ(state.node_count(), 2U);
  EXPECT_TRUE(keyring::workload_of(state, token_of("Workload"), saved_at()));
  bring_nodes_over(state);
  EXPECT_TRUE(keyring::workload_of(state, token_of("Workload"), saved_at()));
}

TEST(HeldJob, IsNeitherPlacedNorCollectedUntilItIsReleased) {
  state::State state =
      hand_over(hand_over(shop(), Destination::nomad, saved_at()).state, Destination::here, saved_at()).state;
  bring_nodes_over(state);
  model::Evaluation eval{};
  eval.id = "e";
  eval.namespace_ = "default";
  eval.job_id = "backfill";
  eval.type = "batch";
  const auto plan = [&] { return scheduler::plan(state, eval, Rng(1), saved_at(), {}); };
  EXPECT_TRUE(plan().plan.placements.empty());
  EXPECT_EQ(applied(state, state::UpdateEvals{{plan().eval}, saved_at()}), "");
  EXPECT_EQ(applied(state, server::garbage_of(state, saved_at() + 1h, server::at_once)), "");
  ASSERT_EQ(state.job("default", "backfill")->status, model::JobStatus::pending);

  state::HoldJob hold{.namespace_ = "default", .job_id = "backfill", .eval = eval, .time = saved_at()};
  EXPECT_EQ(applied(state, hold), "");
  const model::Plan placed = plan().plan;
  EXPECT_EQ(placed.placements.size(), 1U);
  // The job is put on hold again before the plan is applied.
  hold.held = true;
  EXPECT_EQ(applied(state, hold), "");
  EXPECT_EQ(applied(state, state::ApplyPlanResult{"e", placed.job, {}, placed.placements, {}, saved_at()}),
            "job \"backfill\" is held");
}

TEST(HeldJob, IsRefusedForOneThatRuns) {
  state::State state = shop();
  EXPECT_EQ(applied(state, state::HoldJob{.namespace_ = "default", .job_id = "web", .held = true, .time = saved_at()}),
            "job \"web\" has running allocations");
}

}  // namespace
}  // namespace core::migration
