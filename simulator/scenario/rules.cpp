#include "simulator/scenario/rules.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/jobspec/jobspec.hpp"
#include "simulator/drive/api/features.hpp"
#include "simulator/drive/generated/mix.hpp"
#include "simulator/scenario/cli_words.hpp"
#include "simulator/scenario/job_files.hpp"
#include "simulator/scenario/language.hpp"
#include "simulator/scenario/node_names.hpp"
#include "simulator/scenario/own_jobs.hpp"
#include "simulator/scenario/swarm.hpp"

namespace simulator {
namespace {

constexpr std::array<std::string_view, std::variant_size_v<Action>> action_words{"run",
                                                                                 "stop",
                                                                                 "operator",
                                                                                 "crash",
                                                                                 "power_loss",
                                                                                 "start",
                                                                                 "restart",
                                                                                 "reformat",
                                                                                 "replace",
                                                                                 "pause",
                                                                                 "resume",
                                                                                 "slow",
                                                                                 "upgrade",
                                                                                 "leave",
                                                                                 "force_leave",
                                                                                 "join",
                                                                                 "partition",
                                                                                 "heal",
                                                                                 "loss",
                                                                                 "flaky",
                                                                                 "clock",
                                                                                 "disk_full",
                                                                                 "disk_slow",
                                                                                 "disk_corrupt",
                                                                                 "disk_torn",
                                                                                 "sync_error",
                                                                                 "read_error",
                                                                                 "clone",
                                                                                 "remove_data",
                                                                                 "consul_away",
                                                                                 "drain",
                                                                                 "intrude",
                                                                                 "vault",
                                                                                 "expensive",
                                                                                 "reboot",
                                                                                 "engine_restart",
                                                                                 "engine_hang",
                                                                                 "out_of_memory",
                                                                                 "backup",
                                                                                 "trouble",
                                                                                 "consul_key",
                                                                                 "fail_checks",
                                                                                 "look_up",
                                                                                 "rebalance",
                                                                                 "plugin_fault",
                                                                                 "device_fault",
                                                                                 "disk_read_only",
                                                                                 "disk_hang",
                                                                                 "no_descriptors",
                                                                                 "forget_connections",
                                                                                 "new_address",
                                                                                 "stop_agent",
                                                                                 "cluster_leave",
                                                                                 "cluster_recover",
                                                                                 "cluster_restore",
                                                                                 "reload"};
static_assert(!action_words.back().empty());

constexpr Duration least_interval{1'000'000};  // of "every": a run of what comes more often has no end

std::uint64_t most(const std::vector<NodeGroup>& groups) {
  std::uint64_t out = 0;
  for (const NodeGroup& group : groups) out += group.count.high;
  return out;
}
std::uint64_t least(const std::vector<NodeGroup>& groups) {
  std::uint64_t out = 0;
  for (const NodeGroup& group : groups) out += group.count.low;
  return out;
}

// What "for" can undo.
template <class T>
constexpr bool lasts =
    std::same_as<T, Crash> || std::same_as<T, PowerLoss> || std::same_as<T, Restart> || std::same_as<T, Reformat> ||
    std::same_as<T, RemoveData> || std::same_as<T, Backup> || std::same_as<T, Drain> ||
    std::same_as<T, RebalanceJobs> || std::same_as<T, Pause> || std::same_as<T, Slow> || std::same_as<T, Leave> ||
    std::same_as<T, Partition> || std::same_as<T, Loss> || std::same_as<T, Flaky> || std::same_as<T, ClockChange> ||
    std::same_as<T, DiskFull> || std::same_as<T, DiskSlow> || std::same_as<T, DiskTorn> || std::same_as<T, SyncError> ||
    std::same_as<T, ReadError> || std::same_as<T, ConsulAway> || std::same_as<T, VaultTrouble> ||
    std::same_as<T, Reboot> || std::same_as<T, EngineRestart> || std::same_as<T, EngineHang> ||
    std::same_as<T, FailChecks> || std::same_as<T, ServiceTrouble> || std::same_as<T, PluginFault> ||
    std::same_as<T, DeviceFault> || std::same_as<T, DiskReadOnly> || std::same_as<T, DiskHang> ||
    std::same_as<T, NoDescriptors> || std::same_as<T, StopAgent> || std::same_as<T, ClusterLeave> ||
    std::same_as<T, ClusterRestore> || std::same_as<T, OperatorCommand>;

void check_for(const Action& action, const std::optional<Span>& span, const yaml::Value& value, Reading& reading) {
  const bool fits = core::base::visit([]<class T>(const T&) { return lasts<T>; }, action);
  if (span && !fits)
    reading.fail(place_of(value, "for"), fmt::format("\"for\" with \"{}\"", action_word(action)),
                 "\"for\" only with an action that can be undone");
}

void check_it(const Action& action, bool there_is_one, Reading& reading) {
  each_selector(action, [&](const Selector& selector) {
    if (selector.kind == Selector::Kind::it && !there_is_one)
      reading.fail(selector.place, "\"it\" without an event to refer to", "\"it\" only with \"after\" or \"when\"");
  });
}

void check_mtu(const std::optional<std::uint32_t>& mtu, const yaml::Value& value, Reading& reading) {
  constexpr std::uint32_t least_mtu = 68;  // what each link carries of an IPv4 packet (RFC 791)
  if (mtu && *mtu < least_mtu)
    reading.fail(place_of(value, "mtu"), fmt::format("packets of {} bytes", *mtu),
                 fmt::format("at least {} bytes", least_mtu));
}

void read_job_of(RunJob& run, Reading& reading) {
  const std::string text = reading.texts->read(run.file).value_or("");
  if (auto plain =
          has_job_options(run) ? std::unexpected(core::hcl::Diagnostics{}) : core::jobspec::parse_job(text, run.file)) {
    run.job = std::make_shared<const core::model::Job>(std::move(*plain));
    return;
  }
  run.is_self_contained = false;
  auto job = read_job(run, *reading.texts, 0);
  if (job) {
    run.job = std::make_shared<const core::model::Job>(std::move(*job));
    return;
  }
  std::string wanted = "a valid job specification";
  if (job.error().contains("-var-file")) wanted += "; set its variables with \"vars:\" or \"var_files:\" in this entry";
  if (!run.json && text.contains("\"TaskGroups\"")) wanted += "; the JSON of the HTTP API needs \"json: true\"";
  reading.fail(run.place, fmt::format("an invalid job file ({})", job.error()), wanted);
}

void check_ends(const Scenario& scenario, const yaml::Value& root, Reading& reading) {
  if (value_of(root, "cluster") == nullptr)
    return reading.fail(root.place, "no cluster", "\"cluster:\" with servers and clients");
  if (value_of(root, "until") == nullptr)
    return reading.fail(root.place, "no end time", "\"until:\" with a duration, such as 6m");
  check_until(scenario, root, reading);
  for (const Entry& entry : scenario.timeline) {
    const Duration begins = entry.at ? entry.at->low : entry.from.low;
    if (begins > scenario.until) reading.fail(entry.place, "a time after the end (\"until\")", "an earlier time");
  }
  for (const Nemesis& nemesis : scenario.nemeses)
    if (nemesis.from.low > scenario.until)
      reading.fail(nemesis.place, "a time after the end (\"until\")", "an earlier time");
}

}  // namespace

std::string_view action_word(const Action& action) { return action_words[action.index()]; }

bool draws_cluster(const Scenario& scenario) {
  const auto of_cluster = [](const Dial& dial) { return dial.path.starts_with("cluster"); };
  return scenario.swarm && std::ranges::any_of(scenario.swarm->draw, of_cluster);
}

std::uint64_t ClusterPlan::most_servers() const { return most(servers) + spares.high; }
std::uint64_t ClusterPlan::most_clients() const { return most(clients); }

const std::string& ClusterPlan::region_of(const NodeGroup* group) const {
  return group == nullptr || group->region.empty() ? region : group->region;
}

const std::string& ClusterPlan::name_of(const std::string& region) const {
  for (const auto* groups : {&servers, &clients})
    for (const NodeGroup& group : *groups)
      if (region_of(&group) == region && !group.region_name.empty()) return group.region_name;
  return region;
}

void check_cluster(ClusterPlan& cluster, const yaml::Value& value, Reading& reading) {
  if (least(cluster.servers) < 1 || cluster.most_servers() > max_servers)
    reading.fail(place_of(value, "servers"), "an invalid number of servers",
                 fmt::format("1 to {} servers, spares included", max_servers));
  if (cluster.most_clients() > max_clients)
    reading.fail(place_of(value, "clients"), "too many clients", fmt::format("at most {} clients", max_clients));
  if (cluster.shape != "separate" && cluster.shape != "combined" && cluster.shape != "single")
    reading.fail(place_of(value, "shape"), "\"" + cluster.shape + "\"", "separate, combined or single");
  // A region without servers is none.
  std::map<std::string, std::uint64_t> servers;  // at least, by region
  for (const NodeGroup& group : cluster.servers) servers[cluster.region_of(&group)] += group.count.low;
  for (const NodeGroup& group : cluster.clients)
    if (servers[cluster.region_of(&group)] == 0)
      reading.fail(group.place,
                   fmt::format("clients of the region \"{}\", which has no servers", cluster.region_of(&group)),
                   "a region that has servers");
  if (cluster.spares.high > 0 && servers[cluster.region] == 0)
    reading.fail(place_of(value, "spares"),
                 fmt::format("spares of the region \"{}\", which has no servers", cluster.region),
                 "the cluster's \"region:\" to be a region that has servers");
  if (cluster.vault_token_ttl < std::chrono::minutes(1))
    reading.fail(place_of(value, "vault_token_ttl"), "a token lifetime below one lease", "1m or more");
  if (cluster.racks.low < 1) reading.fail(place_of(value, "racks"), "0 racks", "1 or more");
  constexpr std::uint64_t least_segment = 4096;
  constexpr std::uint64_t most_segment = 64 << 20;
  if (cluster.log_segment.bytes < least_segment || cluster.log_segment.bytes > most_segment)
    reading.fail(place_of(value, "log_segment"), "a segment size that is out of range", "4KiB to 64MiB");
  if (cluster.append_entries.low < 1) reading.fail(place_of(value, "append_entries"), "0 entries", "1 or more");
  for (const NodeGroup& group : cluster.servers)
    if (!group.node_class.empty() || !group.pool.empty() || !group.meta.empty())
      reading.fail(group.place, "class, pool or meta in a server group", "these keys only in client groups");
  if (!reading.failed()) check_node_identities(cluster, reading);
}

void check_clocks(ClockPlan& clocks, const yaml::Value& value, Reading& reading) {
  constexpr double most_drift = 0.5;
  if (clocks.drift.high > most_drift) reading.fail(place_of(value, "drift"), "a clock drift above 50%", "at most 50%");
}

void check_link(LinkPlan& link, const yaml::Value& value, Reading& reading) { check_mtu(link.mtu, value, reading); }
void check_links_between(GroupLinkPlan& links, const yaml::Value& value, Reading& reading) {
  check_mtu(links.link.mtu, value, reading);
}
void check_network(NetworkPlan& network, const yaml::Value& value, Reading& reading) {
  check_mtu(network.everywhere.mtu, value, reading);
}

void check_disks(DiskPlan& disks, const yaml::Value& value, Reading& reading) {
  if (disks.capacity && disks.capacity->bytes == 0)
    reading.fail(place_of(value, "capacity"), "a disk capacity of 0", "at least 1 byte");
}

void check_workload(WorkloadPlan& workload, const yaml::Value& value, Reading& reading) {
  if (workload.filler > 1000) reading.fail(place_of(value, "filler"), "too many writes", "at most 1000");
  if (workload.jobs.low < 1) reading.fail(place_of(value, "jobs"), "0 jobs", "1 or more");
  const auto check_names = [&](std::string_view key, const std::vector<std::string>& names,
                               std::span<const std::string_view> known) {
    for (const std::string& name : names)
      if (std::ranges::find(known, name) == known.end())
        reading.fail(place_of(value, key), fmt::format("\"{}\"", name), one_of({known.begin(), known.end()}));
  };
  check_names("types", workload.types, generated::job_types);
  check_names("with", workload.with, generated::features);
  // Without changes there would be no job.
  check_names("without", workload.without, std::span(generated::step_kinds).subspan(1));
}

void check_api_users(ApiPlan& plan, const yaml::Value& value, Reading& reading) {
  if (plan.users.low < 1) reading.fail(place_of(value, "users"), "0 users", "1 or more");
  if (plan.features.size() > 1 && std::ranges::count(plan.features, std::string("operations")) > 0)
    reading.fail(place_of(value, "features"), "\"operations\" with other features", "\"operations\" alone");
  const std::span known(api_users::cluster_features);
  for (const std::string& name : plan.features)
    if (std::ranges::count(known, name) == 0)
      reading.fail(place_of(value, "features"), fmt::format("\"{}\"", name), one_of({known.begin(), known.end()}));
}

void check_registers(RegisterPlan& registers, const yaml::Value& value, Reading& reading) {
  if (registers.registers.low < 1) reading.fail(place_of(value, "registers"), "0 registers", "1 or more");
  if (registers.clients.low < 1) reading.fail(place_of(value, "clients"), "0 register clients", "1 or more");
}

void check_run(RunJob& run, const yaml::Value& value, Reading& reading) {
  const Place place = place_of(value, "run");
  const std::filesystem::path path = reading.folder(place) / run.file;
  if (!reading.texts->read(path.string()))
    reading.fail(place,
                 fmt::format("\"{}\", which is {}", run.file,
                             reading.texts->why_not(path.string(), "not a readable file relative to the scenario")),
                 "the path of a job file");
  run.written = std::exchange(run.file, path.string());
  run.folder = reading.folder(place).string();
  run.place = place;
  for (const std::string& name : run.var_files.all)
    if (const std::string file = (reading.folder(place) / name).string(); !reading.texts->read(file))
      reading.fail(place_of(value, "var_files"),
                   fmt::format("\"{}\", which is {}", name,
                               reading.texts->why_not(file, "not a readable file relative to the scenario")),
                   "the path of a variable file");
  if (run.json && (!run.vars.empty() || !run.var_files.all.empty()))
    reading.fail(place_of(value, "json"), "variables for a job in the API's JSON", "variables only for HCL job files");
  if (!reading.failed()) read_job_of(run, reading);
}

void check_upgrade(Upgrade& upgrade, const yaml::Value& value, Reading& reading) {
  if (upgrade.config.said.empty() && !upgrade.level)
    reading.fail(place_of(value, "upgrade"), "an upgrade that changes nothing", "\"config\", \"level\" or both");
}

void check_operator(OperatorCommand& command, const yaml::Value& value, Reading& reading) {
  const Place place = place_of(value, "operator");
  command.folder = reading.folder(place).string();
  command.place = place;
  if (std::vector<std::string>& texts = command.also_says.all; !texts.empty()) {
    command.says = texts.front();
    texts.erase(texts.begin());
  }
  if (command.exit && command.may_fail)
    reading.fail(place_of(value, "may_fail"), "both may_fail and exit", "only one of them");
  for (const std::string& pattern : command.matches.all)
    if (const re2::RE2 compiled(pattern, re2::RE2::Quiet); !compiled.ok() && !pattern.contains("${"))
      return reading.fail(place_of(value, "matches"), compiled.error(), "a regular expression");
  // The CLI cannot check a command before its input and the kept values are known.
  if (!command.input.empty() || command.words.contains("${")) return;
  std::string registration;
  const auto wrong = wrong_words(command.words, command.folder, *reading.texts, registration);
  if (wrong) return reading.fail(place, wrong->found, wrong->wanted, wrong->hint);
  if (registration.empty()) return;
  if (auto job = core::jobspec::parse_api_json(registration))
    command.job = std::make_shared<const core::model::Job>(std::move(*job));
}

void check_vault(VaultTrouble& trouble, const yaml::Value& value, Reading& reading) {
  for (const char* const known : {"away", "sealed", "slow"})
    if (trouble.what == known) return;
  reading.fail(place_of(value, "vault"), "\"" + trouble.what + "\"", "away, sealed or slow", "away");
}

void check_heal(Heal& heal, const yaml::Value& value, Reading& reading) {
  if (heal.what != "network") reading.fail(place_of(value, "heal"), "\"" + heal.what + "\"", "network", "network");
}

void check_flaky(Flaky& flaky, const yaml::Value& value, Reading& reading) {
  if (!flaky.loss && !flaky.duplication && !flaky.reordering && !flaky.latency && !flaky.bandwidth && !flaky.mtu &&
      !flaky.largest_packet)
    reading.fail(value.place, "a \"flaky\" action with no effect",
                 "at least one of drop, latency, duplication, reordering, bandwidth, mtu or largest_packet");
  check_mtu(flaky.mtu, value, reading);
}

void check_clock(ClockChange& clock, const yaml::Value& value, Reading& reading) {
  if (!clock.step && !clock.offset && !clock.drift)
    reading.fail(value.place, "a \"clock\" action with no effect", "step, offset or drift");
}

void check_entry(Entry& entry, const yaml::Value& value, Reading& reading) {
  const int whens = (entry.at ? 1 : 0) + (entry.every ? 1 : 0) + (entry.after ? 1 : 0);
  if (whens == 0)
    reading.fail(entry.place, "a timeline entry without a time",
                 "\"at: 30s\", \"at: 10s..60s\" (random), \"every: 5s\" or \"after: leader elected\"");
  if (whens > 1 || (entry.at && (entry.to || value_of(value, "from") != nullptr)))
    reading.fail(value_of(value, "at") != nullptr ? place_of(value, "at") : entry.place,
                 "both \"at\" and \"every\", \"after\", \"from\" or \"to\"",
                 "\"at\" alone, or \"every\" or \"after\" with \"from\" and \"to\"");
  if (entry.every && entry.every->low < least_interval)
    reading.fail(place_of(value, "every"), fmt::format("an interval of {} ns", entry.every->low.count()),
                 "1ms or more");
  if (!entry.after && value_of(value, "delay") != nullptr)
    reading.fail(place_of(value, "delay"), "\"delay\" without \"after\"", "both keys");
  if (!entry.after && value_of(value, "skip") != nullptr)
    reading.fail(place_of(value, "skip"), "\"skip\" without \"after\"", "both keys");
  if (entry.to && *entry.to < entry.from.low)
    reading.fail(place_of(value, "to"), "\"to\" before \"from\"", "a later time");
  check_for(entry.action, entry.lasts, value, reading);
  check_it(entry.action, entry.after.has_value(), reading);
}

void check_nemesis(Nemesis& nemesis, const yaml::Value& value, Reading& reading) {
  const bool rate = value_of(value, "rate") != nullptr;
  if (rate == nemesis.after.has_value())
    reading.fail(nemesis.place, rate ? "both \"rate\" and \"when\"" : "no \"rate\"",
                 "either \"rate: 6/m\" or \"when: vote durable\"");
  if (rate && (value_of(value, "odds") != nullptr || value_of(value, "delay") != nullptr))
    reading.fail(nemesis.place, "\"odds\" or \"delay\" with \"rate\"", "these keys only with \"when\"");
  if (nemesis.at_once == 0) reading.fail(place_of(value, "at_once"), "\"at_once: 0\"", "1 or more");
  if (nemesis.to && *nemesis.to < nemesis.from.low)
    reading.fail(place_of(value, "to"), "\"to\" before \"from\"", "a later time");
  check_for(nemesis.action, nemesis.lasts, value, reading);
  check_it(nemesis.action, nemesis.after.has_value(), reading);
}

void check_job_at_the_end(JobAtTheEnd& job, const yaml::Value& value, Reading& reading) {
  if (!job.running && !job.serving && !job.complete && !job.unplaced)
    reading.fail(value.place, "a job expectation without a condition",
                 "\"running:\", \"serving:\" or \"complete:\" with a number, or \"unplaced: true\"");
}

void check_until(const Scenario& scenario, const yaml::Value& value, Reading& reading) {
  if (scenario.until <= Duration{})
    reading.fail(place_of(value, "until"), "an end time of 0s", "a duration longer than 0s");
}

// The model of the API users must know every write.
static void check_api_is_alone(const Scenario& scenario, const yaml::Value& value, Reading& reading) {
  const auto runs_job = [](const Entry& entry) { return core::base::holds_alternative<RunJob>(entry.action); };
  const bool operates = std::ranges::count(scenario.api->features, std::string("operations")) > 0;
  const Place place = place_of(value, "api");
  if (scenario.api->from >= scenario.until)
    reading.fail(place, "API users that start at or after \"until\"", "an earlier \"from\"");
  else if (scenario.workload && scenario.workload->steps.high > 0)
    reading.fail(place, "\"api\" together with \"workload\", whose writes the API model cannot follow",
                 "only one of them");
  else if (operates && std::ranges::any_of(scenario.timeline, runs_job))
    reading.fail(place, "the feature \"operations\" together with \"run\" in the timeline", "only one of them");
}

void check_scenario(Scenario& scenario, const yaml::Value& value, Reading& reading) {
  if (scenario.uptime)
    scenario.visitors.try_emplace(
        uptime_service, VisitorPlan{.service = uptime_service, .via = "api", .every = std::chrono::seconds(2)});
  check_ends(scenario, value, reading);
  if (!reading.failed() && scenario.api) check_api_is_alone(scenario, value, reading);
  if (!reading.failed()) resolve_member_names(scenario);
  if (!reading.failed()) check_contents(scenario, value, reading);
  if (!reading.failed()) check_names(scenario, reading);
  if (!reading.failed()) check_matches(scenario, value, reading);
  if (!reading.failed()) check_contradictions(scenario, reading);
  if (!reading.failed() && scenario.swarm) check_dials(scenario, reading);
}

}  // namespace simulator
