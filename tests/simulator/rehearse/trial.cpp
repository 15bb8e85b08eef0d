#include "tests/simulator/rehearse/trial.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "io-sim/choices.hpp"
#include "simulator/drive/generated/dice.hpp"

namespace tests::rehearse {
namespace {

using simulator::generated::Dice;

constexpr int node_memory_mb = 2000;

struct DrawnAgent {
  std::string name;
  std::string datacenter;
  std::string rack;  // empty for a server
};

struct DrawnJob {
  std::string id;
  std::string type;
  int count = 1;
  int memory_mb = 0;
  int priority = 50;
  int version = 0;       // when the story begins
  std::string provider;  // of its service; empty if it has none
  bool has_check = false;
  bool in_docker = false;
  std::string group;  // further blocks of the group
  std::string task;   // further blocks of the main task
};

std::string file_of(const DrawnJob& job, int revision) {
  const std::string driver = job.in_docker ? fmt::format("driver = \"docker\"\nconfig {{\nimage = \"{}:1\"\n}}", job.id)
                                           : "driver = \"raw_exec\"\nconfig {\ncommand = \"/bin/app\"\n}";
  return fmt::format(
      "job \"{}\" {{\ntype = \"{}\"\npriority = {}\ngroup \"g\" {{\ncount = {}\n{}task \"main\" {{\n{}\n"
      "env {{\nREVISION = \"{}\"\n}}\nresources {{\ncpu = 50\nmemory = {}\n}}\n{}}}\n}}\n}}\n",
      job.id, job.type, job.priority, job.count, job.group, driver, revision, job.memory_mb, job.task);
}

class TrialDrawer {
 public:
  explicit TrialDrawer(Dice& dice) : dice_(dice) {}

  Trial draw() && {
    draw_cluster();
    const int jobs = between(2, 6);
    // The services ask for this share of the memory, so some clusters have no room to spare.
    const int share_mb = clients() * node_memory_mb * dice_.one_of({15, 25, 35, 50, 65, 80}) / 100 / jobs;
    for (int number = 1; number <= jobs; ++number) add(draw_service(number, share_mb));
    if (dice_.chance(45)) add(draw_system_job());
    if (dice_.chance(30)) add(draw_batch_job());
    draw_story();
    list_expectations();
    return std::move(out_);
  }

 private:
  int between(int low, int high) { return low + static_cast<int>(dice_.below(high - low + 1)); }
  int clients() const { return static_cast<int>(clients_.size()); }

  // A time that varies by a fifth from one start to the next.
  static std::string span_from(int least) { return fmt::format("{}ms..{}ms", least, least * 6 / 5); }
  std::string about(std::initializer_list<int> milliseconds) { return span_from(dice_.one_of(milliseconds)); }

  void draw_cluster() {
    const int datacenters = dice_.one_of({1, 1, 2, 3});
    const int racks = between(2, 3);
    const int servers = dice_.one_of({1, 3, 3, 5});
    has_consul_ = dice_.chance(50);
    out_.cluster = fmt::format("cluster:\n  consul: {}\n  servers:\n", has_consul_);
    for (int i = 0; i < servers; ++i) {
      servers_.push_back({fmt::format("server-{}", i + 1), fmt::format("dc{}", i % datacenters + 1), ""});
      out_.cluster += fmt::format("    - {{count: 1, datacenter: {}}}\n", servers_.back().datacenter);
    }
    out_.cluster += "  clients:\n";
    for (int i = 0, count = between(3, 8); i < count; ++i) {
      const int rack = i < racks ? i + 1 : between(1, racks);
      clients_.push_back(
          {fmt::format("client-{}", i + 1), fmt::format("dc{}", i % datacenters + 1), fmt::format("r{}", rack)});
      const int memory_mb = dice_.one_of({node_memory_mb, node_memory_mb, node_memory_mb / 2, node_memory_mb * 3 / 2});
      const bool has_volume = i == 0 || dice_.chance(30);
      out_.cluster += fmt::format(
          "    - {{count: 1, datacenter: {}, meta: {{rack: {}}}, machine: {{cpu_mhz: 8000, memory_mb: {}}}{}}}\n",
          clients_.back().datacenter, clients_.back().rack, memory_mb,
          has_volume ? ", config: {client: {host_volume: {data: {path: /srv/data}}}}" : "");
    }
    const bool preempts = dice_.chance(40);
    const bool spreads = dice_.chance(30);
    out_.cluster += fmt::format(
        "  config:\n    default_scheduler_config: {{scheduler_algorithm: {}, preemption_config: "
        "{{system_scheduler_enabled: true, service_scheduler_enabled: {}}}}}\n",
        spreads ? "spread" : "binpack", preempts);
    out_.cluster += fmt::format("images:\n  \"*\": {{pulls_in: {}}}\n", about({500, 2000, 9000}));
  }

  void draw_network(DrawnJob& job) {
    const bool is_static = dice_.chance(15);
    job.group += fmt::format("network {{\nport \"http\" {{\n{}}}\n}}\n",
                             is_static ? fmt::format("static = {}\n", between(8080, 8081)) : "");
    if (!dice_.chance(75)) return;
    job.provider = has_consul_ && dice_.chance(70) ? "consul" : "nomad";
    job.has_check = dice_.chance(65);
    const int interval = dice_.one_of({2, 5, 10});
    job.group += fmt::format(
        "service {{\nname = \"{}\"\nprovider = \"{}\"\nport = \"http\"\n{}}}\n", job.id, job.provider,
        job.has_check ? fmt::format("check {{\ntype = \"tcp\"\ninterval = \"{}s\"\ntimeout = \"1s\"\n}}\n", interval)
                      : "");
  }

  void draw_template(DrawnJob& job) {
    std::vector<const DrawnJob*> offered;
    for (const DrawnJob& other : jobs_)
      if (!other.provider.empty()) offered.push_back(&other);
    if (offered.empty() || !dice_.chance(50)) return;
    const DrawnJob& needed = *dice_.pick(offered);
    const char* const mode =
        dice_.one_of({"", "", "change_mode = \"restart\"\nsplay = \"20s\"\n", "change_mode = \"noop\"\n",
                      "change_mode = \"signal\"\nchange_signal = \"SIGHUP\"\n",
                      "change_mode = \"signal\"\nchange_signal = \"SIGTERM\"\n",
                      "change_mode = \"script\"\nchange_script {\ncommand = \"true\"\n}\n"});
    job.task += fmt::format(
        "template {{\ndata = <<EOT\n{{{{ range {} \"{}\" }}}}{{{{ .Address }}}}:{{{{ .Port }}}} {{{{ end }}}}\nEOT\n"
        "destination = \"local/peers\"\n{}}}\n",
        needed.provider == "nomad" ? "nomadService" : "service", needed.id, mode);
  }

  void draw_policies(DrawnJob& job) {
    const int parallel = dice_.one_of({1, 1, 2});
    const int healthy = dice_.one_of({2, 10});
    const bool reverts = dice_.chance(50);
    const bool has_canary = dice_.chance(20);
    job.group += fmt::format(
        "update {{\nmax_parallel = {0}\nmin_healthy_time = \"{1}s\"\nhealthy_deadline = \"1m\"\n"
        "progress_deadline = \"2m\"\nauto_revert = {2}\n{3}}}\nmigrate {{\nmax_parallel = {0}\n"
        "min_healthy_time = \"{1}s\"\n}}\n",
        parallel, healthy, reverts, has_canary ? "canary = 1\nauto_promote = true\n" : "");
    job.group += dice_.one_of({"", "", "", "", "", "constraint {\ndistinct_hosts = true\n}\n",
                               "spread {\nattribute = \"${meta.rack}\"\n}\n",
                               "constraint {\nattribute = \"${meta.rack}\"\noperator = \"!=\"\nvalue = \"r1\"\n}\n"});
    job.group += dice_.one_of({"", "", "", "", "", "", "", "", "ephemeral_disk {\nsticky = true\n}\n",
                               "volume \"data\" {\ntype = \"host\"\nsource = \"data\"\n}\n"});
    if (dice_.chance(10)) job.group += "disconnect {\nlost_after = \"2m\"\n}\n";
    if (dice_.chance(20)) job.task += "shutdown_delay = \"4s\"\n";
  }

  DrawnJob draw_service(int number, int share_mb) {
    DrawnJob job{.id = fmt::format("app{}", number), .type = "service"};
    job.count = between(1, std::min(4, clients() - 1));
    job.memory_mb = std::clamp(share_mb / job.count * between(70, 130) / 100, 20, node_memory_mb * 3 / 4);
    job.priority = dice_.one_of({50, 50, 20, 80});
    job.in_docker = dice_.chance(30);
    draw_network(job);
    draw_template(job);
    draw_policies(job);
    if (dice_.chance(20)) {
      job.group +=
          "task \"init\" {\ndriver = \"raw_exec\"\nconfig {\ncommand = \"/bin/init\"\n}\n"
          "lifecycle {\nhook = \"prestart\"\n}\nresources {\ncpu = 20\nmemory = 10\n}\n}\n";
      out_.tasks.push_back(fmt::format("{}/init: {{runs: {}}}", job.id, about({500, 4000, 12'000})));
    }
    return job;
  }

  DrawnJob draw_system_job() {
    DrawnJob job{.id = "agent", .type = "system", .memory_mb = dice_.one_of({50, 300}), .priority = 70};
    if (dice_.chance(30)) job.group += "constraint {\nattribute = \"${meta.rack}\"\nvalue = \"r1\"\n}\n";
    draw_template(job);
    return job;
  }

  DrawnJob draw_batch_job() {
    DrawnJob job{.id = "report", .type = "batch", .count = between(1, 3), .priority = 30};
    job.memory_mb = dice_.one_of({100, 500});
    return job;
  }

  std::string draw_behaviour(const DrawnJob& job) {
    const int start = dice_.one_of({0, 300, 3000});
    if (!job.has_check && job.type != "batch")
      out_.stated_starts[job.id] = std::chrono::milliseconds(std::max(start * 6 / 5, 1));
    std::string out = "starts_in: " + span_from(start);
    out += ", stops_in: " + about({50, 2000});
    if (job.type == "batch") out += ", runs: " + about({20'000, 150'000, 3'000'000});
    if (job.has_check)
      out += dice_.chance(4) ? ", never_healthy: true" : ", healthy_after: " + about({0, 3000, 20'000});
    return out;
  }

  // Most jobs have settled when the story begins. Some are still starting, were changed in place, or fail a check.
  void add(DrawnJob job) {
    out_.jobs[job.id] = file_of(job, 0);
    out_.tasks.push_back(fmt::format("{}: {{{}}}", job.id, draw_behaviour(job)));
    const bool is_late = dice_.chance(4);
    out_.setup.push_back(fmt::format("{{at: {}s, run: {}.nomad}}", is_late ? 106 : 40 + jobs_.size(), job.id));
    if (!is_late && job.type == "service" && dice_.chance(12)) {
      out_.setup.push_back(fmt::format("{{at: 80s, run: {}.nomad, count: {}}}", job.id, ++job.count));
      ++job.version;
    }
    if (job.has_check && dice_.chance(15)) out_.setup.push_back(fmt::format("{{at: 90s, fail_checks: {}}}", job.id));
    jobs_.push_back(std::move(job));
  }

  Agents agents_with(std::string DrawnAgent::* field, const std::string& value, std::string in_flags) const {
    std::vector<std::string> names;
    for (const auto* const agents : {&servers_, &clients_})
      for (const DrawnAgent& agent : *agents)
        if (agent.*field == value) names.push_back(agent.name);
    return {fmt::to_string(fmt::join(names, " + ")), std::move(in_flags)};
  }

  Agents draw_client() {
    const std::string& name = dice_.pick(clients_).name;
    return {name, name};
  }

  Agents draw_place() {
    const DrawnAgent& one = dice_.pick(clients_);
    if (clients_[0].datacenter != clients_[1].datacenter && dice_.chance(50))
      return agents_with(&DrawnAgent::datacenter, one.datacenter, one.datacenter);
    return agents_with(&DrawnAgent::rack, one.rack, "meta.rack=" + one.rack);
  }

  void draw_update(bool fails) {
    DrawnJob job = dice_.pick(jobs_);
    if (job.type == "batch") job = jobs_.front();
    job.memory_mb += dice_.one_of({0, 0, 300});
    if (job.type == "service") job.count = std::max(1, job.count + dice_.one_of({0, 0, 0, 1, -1}));
    out_.updated = job.id;
    out_.update = file_of(job, 1);
    out_.update_fails = fails;
    if (fails) out_.tasks.push_back(fmt::format("{}@{}/main: {{runs: 1ms, exit_code: 1}}", job.id, job.version + 1));
  }

  void draw_story() {
    const int kind = between(0, 11);
    if (kind <= 2 || kind == 11) out_.killed = draw_client();
    if (kind == 2) out_.killed = {"leader + " + out_.killed.in_scenario, "leader," + out_.killed.in_flags};
    if (kind == 3 || kind == 4) out_.killed = draw_place();
    if (kind == 5 || kind == 6) out_.drained = draw_client();
    if (kind == 5) out_.drain_deadline = std::chrono::seconds(dice_.one_of({15, 90}));
    if (kind == 7) out_.cut_off = dice_.chance(50) ? draw_client() : draw_place();
    if (kind >= 8) draw_update(kind == 10);
    // A new leader waits five minutes before it marks a node down.
    if ((out_.killed.in_scenario + out_.cut_off.in_scenario).contains("server") || kind == 2)
      out_.length = std::chrono::seconds(400);
  }

  void list_expectations() {
    out_.expectations = {"leader", "room", "counts", "recovered"};
    for (const int seconds : {5, 10, 15, 20, 25, 30, 40, 60, 90, 180})
      out_.expectations.push_back(fmt::format("recovered within {}s", seconds));
    if (!out_.updated.empty()) out_.expectations.emplace_back("deployed");
    for (const DrawnJob& job : jobs_)
      for (int least = 1; least <= (job.type == "system" ? clients() : job.count); ++least)
        out_.expectations.push_back(fmt::format("{} >= {}", job.id, least));
  }

  Dice& dice_;
  Trial out_;
  bool has_consul_ = false;
  std::vector<DrawnAgent> servers_;
  std::vector<DrawnAgent> clients_;
  std::vector<DrawnJob> jobs_;
};

}  // namespace

Trial draw_trial(std::uint64_t seed) {
  io_sim::Choices choices(io_sim::Lineage{seed});
  io_sim::Stream stream = choices.stream("trial");
  const auto below = [&](std::uint64_t bound) { return stream.below(bound); };
  Dice dice(below);
  Trial out = TrialDrawer(dice).draw();
  out.seed = seed;
  return out;
}

std::string scenario_text(const Trial& trial) {
  std::string out = trial.cluster;
  if (!trial.tasks.empty()) out += fmt::format("tasks:\n  {}\n", fmt::join(trial.tasks, "\n  "));
  out += fmt::format("timeline:\n  - {}\n", fmt::join(trial.setup, "\n  - "));
  const auto add = [&](const std::string& action) {
    out += fmt::format("  - {{at: {}s, {}}}\n", story_begins.count(), action);
  };
  if (!trial.cut_off.in_scenario.empty()) add(fmt::format("partition: {} | rest", trial.cut_off.in_scenario));
  if (!trial.drained.in_scenario.empty())
    add(fmt::format("drain: {}, deadline: {}s", trial.drained.in_scenario, trial.drain_deadline.count()));
  if (!trial.killed.in_scenario.empty()) add("power_loss: " + trial.killed.in_scenario);
  if (!trial.updated.empty()) add("run: update.nomad");
  return out + "until: 1h\n";
}

}  // namespace tests::rehearse
