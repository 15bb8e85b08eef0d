// What a scenario names must exist: nodes, sets, groups, jobs, coverage points.
#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "core/scheduler/constraint.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/scenario/cli_words.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/lacks.hpp"
#include "simulator/scenario/node_names.hpp"
#include "simulator/scenario/rules.hpp"
#include "simulator/scenario/settings.hpp"

namespace simulator {
namespace {

std::set<std::string, std::less<>> regions_of(const ClusterPlan& cluster) {
  std::set<std::string, std::less<>> out;
  for (const NodeGroup& group : cluster.servers) out.insert(cluster.region_of(&group));
  return out;
}

// Regions, datacenters, racks, classes and pools.
std::set<std::string, std::less<>> groups_of(const ClusterPlan& cluster) {
  std::set<std::string, std::less<>> out = regions_of(cluster);
  out.insert(cluster.datacenter);
  for (std::uint64_t i = 1; i <= cluster.racks.high; ++i) out.insert(fmt::format("rack-{}", i));
  for (const auto* groups : {&cluster.servers, &cluster.clients})
    for (const NodeGroup& group : *groups)
      for (const std::string* name : {&group.datacenter, &group.rack, &group.node_class, &group.pool})
        if (!name->empty()) out.insert(*name);
  return out;
}

struct SnapshotFile {
  std::string name;
  bool saved = false;  // or read
};

/// The file that "operator snapshot save|restore|inspect|state FILE" names.
std::optional<SnapshotFile> snapshot_file(std::string_view command) {
  auto words = split_words(command);
  if (!words) return std::nullopt;
  if (!words->empty() && words->front() == "nomad") words->erase(words->begin());
  std::erase_if(*words, [](const std::string& word) { return word.starts_with('-'); });
  if (words->size() != 4 || (*words)[0] != "operator" || (*words)[1] != "snapshot") return std::nullopt;
  return SnapshotFile{(*words)[3], (*words)[2] == "save"};
}

class Names {
 public:
  Names(const Scenario& scenario, Reading& reading)
      : scenario_(scenario), reading_(reading), nodes_(scenario.cluster), jobs_(scenario) {
    groups_ = groups_of(scenario.cluster);
    regions_ = regions_of(scenario.cluster);
    each_action(scenario, [&](Place, const Action& action) { note_snapshot(action); });
  }

  void check() {
    for (const auto& [name, override] : scenario_.cluster.nodes)
      if (!nodes_.contains(name)) unknown_node(override.place, name);
    check_server_machines();
    for (const auto& [name, selectors] : scenario_.sets) check_set(name, selectors);
    for (const Entry& entry : scenario_.timeline) check_action(entry.place, entry.action, entry.after);
    for (const Nemesis& nemesis : scenario_.nemeses) check_action(nemesis.place, nemesis.action, nemesis.after);
    for (const GroupLinkPlan& link : scenario_.network.between)
      for (const Selectors* side : {&link.from, &link.to})
        for (const Selector& selector : *side) check_fixed(selector);
    for (const auto& [name, visitor] : scenario_.visitors) check_visitor_names(visitor);
    for (const Expectation& expectation : scenario_.expect) check_expectation(expectation);
    for (const Requirement& requirement : scenario_.require) check_point(requirement);
    check_bootstrap();
  }

 private:
  void note_snapshot(const Action& action) {
    if (const auto* command = core::base::get_if<OperatorCommand>(&action))
      if (const auto file = snapshot_file(command->words); file && file->saved) saved_.insert(file->name);
  }

  void unknown_node(Place place, const std::string& name) {
    std::vector<std::string_view> known = nodes_.all();
    for (const auto& [set, selectors] : scenario_.sets) known.push_back(set);
    known.insert(known.end(), {"leader", "servers", "clients", "followers", "spares", "down", "rest", "it"});
    reading_.fail(place, fmt::format("\"{}\"", name),
                  fmt::format("a node of the cluster ({}) or one of its sets", nodes_.summary()), nearest(name, known));
  }

  // A set that is called as something else would never be meant.
  void check_set(const std::string& name, const Selectors& selectors) {
    if (is_word_of_selectors(name) || nodes_.contains(name))
      return reading_.fail(selectors.front().place, fmt::format("a set called \"{}\"", name),
                           "a name that is not a node name or a selector keyword");
    for (const Selector& selector : selectors) check_selector(selector, name);
  }

  // Servers are not fingerprinted.
  void check_server_machines() {
    const auto check = [&](Place place, const std::optional<MachinePlan>& machine) {
      if (machine && !machine->attributes.empty() && reading_.must_match(place))
        reading_.fail(place, "attributes for a server", "attributes only for clients");
    };
    for (const NodeGroup& group : scenario_.cluster.servers) check(group.place, group.machine);
    for (const auto& [name, node] : scenario_.cluster.nodes)
      if (nodes_.is_server(name)) check(node.place, node.machine);
  }

  // With more expected than there are, nobody would be elected, for good.
  void check_bootstrap() {
    if (draws_cluster(scenario_)) return;
    const ClusterPlan& cluster = scenario_.cluster;
    std::map<std::string, std::uint64_t> servers;  // at most, by region, without the spares
    for (const NodeGroup& group : cluster.servers) servers[cluster.region_of(&group)] += group.count.high;
    std::uint64_t most = 0;
    for (const auto& [region, count] : servers) most = std::max(most, count);
    const auto check = [&](const Place& place, const std::vector<const Settings*>& settings, std::uint64_t there) {
      const std::int32_t expected = effective_config(true, settings).server.bootstrap_expect;
      if (expected > 0 && static_cast<std::uint64_t>(expected) > there)
        reading_.fail(place, fmt::format("bootstrap_expect {} with {} servers in its region", expected, there),
                      "at most the number of servers, which is also the default");
    };
    for (const NodeGroup& group : cluster.servers)
      check(group.place, {&cluster.config, &group.config}, servers.at(cluster.region_of(&group)));
    for (const auto& [name, override] : cluster.nodes)
      if (nodes_.is_server(name)) check(override.place, {&cluster.config, &override.config}, most);
  }

  // How many there are at the most; nothing: a swarm draws it.
  std::optional<std::uint64_t> most_of(Selector::Kind kind) const {
    if (draws_cluster(scenario_)) return std::nullopt;
    if (kind == Selector::Kind::random_clients) return scenario_.cluster.most_clients();
    if (kind == Selector::Kind::random_servers) return scenario_.cluster.most_servers();
    if (kind == Selector::Kind::random_followers) return scenario_.cluster.most_servers() - 1;
    return std::nullopt;
  }

  void check_selector(const Selector& selector, std::string_view of_set = {}) {
    if (const auto most = most_of(selector.kind); most && selector.count.low > *most)
      return reading_.fail(moved(selector.place, selector.offset),
                           fmt::format("a selection of {} nodes out of {}", selector.count.low, *most),
                           "at most the number of available nodes");
    if (selector.kind == Selector::Kind::named && !nodes_.contains(selector.name)) {
      const bool set = scenario_.sets.contains(selector.name);
      if (!set) return unknown_node(moved(selector.place, selector.offset), selector.name);
      if (!of_set.empty())
        return reading_.fail(moved(selector.place, selector.offset), "a set within a set", "node names or selectors");
    }
    const bool clients = selector.kind == Selector::Kind::clients || selector.kind == Selector::Kind::random_clients;
    if (clients && most_of(Selector::Kind::random_clients) == std::uint64_t{0})
      return reading_.fail(moved(selector.place, selector.offset), "a client selector in a cluster without clients",
                           "\"clients:\" in the cluster");
    if (selector.kind == Selector::Kind::spares && scenario_.cluster.spares.high == 0)
      return reading_.fail(selector.place, "\"spares\" in a cluster without spares", "\"spares:\" in the cluster");
    if (!selector.in.empty() && !groups_.contains(selector.in)) {
      const std::vector<std::string_view> known(groups_.begin(), groups_.end());
      reading_.fail(moved(selector.place, selector.in_offset), fmt::format("\"{}\"", selector.in),
                    "a region, datacenter, rack, class or pool of the cluster: " + one_of(known),
                    nearest(selector.in, known));
    }
  }

  // Where the links are laid there is no leader yet, and nobody is down.
  void check_fixed(const Selector& selector) {
    using Kind = Selector::Kind;
    check_selector(selector);
    if (selector.kind != Kind::named && selector.kind != Kind::servers && selector.kind != Kind::clients &&
        selector.kind != Kind::rest)
      reading_.fail(moved(selector.place, selector.offset), "a selector whose nodes change during the run",
                    "node names, servers, clients or rest, optionally with \"in NAME\"");
  }

  void check_action(Place entry, const Action& action, const std::optional<Happening>& after) {
    if (const auto* run = core::base::get_if<RunJob>(&action)) check_run(entry, *run);
    if (const auto* stop = core::base::get_if<StopJob>(&action)) check_region(entry, stop->region);
    if (const auto* command = core::base::get_if<OperatorCommand>(&action)) check_snapshot(entry, *command);
    each_selector(action, [&](const Selector& selector) { check_selector(selector); });
    if (after) check_happening(*after);
    if (const auto* stop = core::base::get_if<StopJob>(&action)) check_job(stop->place, stop->id);
    if (const auto* failure = core::base::get_if<FailChecks>(&action)) check_job(failure->place, failure->job);
    if (core::base::holds_alternative<Replace>(action) && scenario_.cluster.spares.high == 0) {
      Place place;
      each_selector(action, [&](const Selector& selector) { place = selector.place; });
      reading_.fail(place, "\"replace\" in a cluster without spares", "\"spares:\" in the cluster");
    }
  }

  // Where there are clients at all, some are where the job may run: else nothing would come of it, in silence.
  void check_datacenters(const RunJob& run, const core::model::Job& job) {
    std::set<std::string_view> known;
    for (const NodeGroup& group : scenario_.cluster.clients)
      if (group.count.high > 0)
        known.insert(group.datacenter.empty() ? scenario_.cluster.datacenter : group.datacenter);
    const auto fits = [&](std::string_view name) {
      return std::ranges::any_of(job.datacenters,
                                 [&](const std::string& one) { return core::scheduler::matches_glob(one, name); });
    };
    if (draws_cluster(scenario_) || known.empty() || job.datacenters.empty() || std::ranges::any_of(known, fits))
      return;
    reading_.fail(run.place, fmt::format("\"{}\", a job for {}", run.file, fmt::join(job.datacenters, ", ")),
                  "a datacenter that has clients: " + one_of({known.begin(), known.end()}) + advice(scenario_, job));
  }

  // The job's region must be there unless the scenario names another.
  void check_run(Place entry, const RunJob& run) {
    check_region(entry, run.region);
    const auto& job = run.job;
    if (run.region.empty() && !job->region.empty() && !regions_.contains(job->region))
      reading_.fail(run.place, fmt::format("\"{}\", a job for region \"{}\"", run.file, job->region),
                    "a region that has servers: " + one_of({regions_.begin(), regions_.end()}) +
                        ", set in the job file or with \"region:\"" + advice(scenario_, *job));
    check_datacenters(run, *job);
  }

  void check_region(Place place, const std::string& name) {
    if (name.empty() || regions_.contains(name)) return;
    const std::vector<std::string_view> known(regions_.begin(), regions_.end());
    reading_.fail(place, fmt::format("the region \"{}\"", name), "a region that has servers: " + one_of(known),
                  nearest(name, known));
  }

  // What is restored or looked at was saved by another command, or lies there.
  void check_snapshot(Place place, const OperatorCommand& command) {
    const auto file = snapshot_file(command.words);
    if (!file || file->saved || saved_.contains(file->name)) return;
    if (reading_.texts->read((std::filesystem::path(command.folder) / file->name).string())) return;
    const std::vector<std::string_view> known(saved_.begin(), saved_.end());
    reading_.fail(place, fmt::format("\"{}\", which no command saves", file->name),
                  saved_.empty() ? "a file that \"operator snapshot save\" writes" : "a saved file: " + one_of(known),
                  nearest(file->name, known));
  }

  void check_job(Place place, const std::string& id) { jobs_.check_id(place, id, reading_); }

  void check_point(const Requirement& requirement) {
    if (coverage::find_point(requirement.point)) return;
    const std::vector<std::string_view> known(std::begin(coverage::points), std::end(coverage::points));
    reading_.fail(requirement.place, fmt::format("\"{}\"", requirement.point),
                  "a coverage point (nomad-sim schema lists them)", nearest(requirement.point, known));
  }

  void check_happening(const Happening& happening) {
    using Kind = Happening::Kind;
    if (happening.name.empty()) return;
    const bool of_job = happening.kind == Kind::job_registered || happening.kind == Kind::job_running ||
                        happening.kind == Kind::job_complete;
    if (of_job)
      check_job(happening.place, happening.name);
    else if (!nodes_.contains(happening.name))
      unknown_node(happening.place, happening.name);
  }

  void check_condition(const Condition& condition) {
    for (const Comparison& comparison : condition.all) {
      check_job(condition.place, comparison.quantity.job);
      check_region(condition.place, comparison.quantity.region);
      if (comparison.quantity.kind == Quantity::Kind::count_of) {
        Happening of = comparison.quantity.of;
        of.place = condition.place;
        check_happening(of);
      }
    }
  }

  void check_visitor_names(const VisitorPlan& visitor) {
    if (visitor.job.ends_with('*'))
      jobs_.check_pattern(visitor.place, visitor.job, reading_);
    else
      check_job(visitor.place, visitor.job);
    for (const std::string& name : visitor.on.all)
      if (!nodes_.contains(name)) unknown_node(visitor.place, name);
  }

  void check_visitor_exists(Place place, const std::string& name) {
    if (scenario_.visitors.contains(name)) return;
    std::vector<std::string_view> known;
    for (const auto& visitor : scenario_.visitors) known.push_back(visitor.first);
    reading_.fail(place, fmt::format("\"{}\"", name), "a name in \"visitors:\"", nearest(name, known));
  }

  void check_expectation(const Expectation& expectation) {
    core::base::visit(
        [&]<class T>(const T& one) {
          if constexpr (requires { one.condition; }) check_condition(one.condition);
          if constexpr (requires { one.happening; }) check_happening(one.happening);
          if constexpr (std::same_as<T, JobAtTheEnd>) {
            if (one.unplaced && one.job.ends_with('*'))
              jobs_.check_pattern(expectation.place, one.job, reading_);
            else
              check_job(expectation.place, one.job);
            check_region(expectation.place, one.region);
          }
          if constexpr (std::same_as<T, VisitorExpected>) check_visitor_exists(expectation.place, one.visitor);
          if constexpr (std::same_as<T, Eventually>)
            if (one.after) check_happening(*one.after);
        },
        expectation.what);
  }

  const Scenario& scenario_;
  Reading& reading_;
  NodeNames nodes_;
  KnownJobs jobs_;
  std::set<std::string, std::less<>> groups_;
  std::set<std::string, std::less<>> regions_;
  std::set<std::string, std::less<>> saved_;  // by "operator snapshot save"
};

}  // namespace

void check_names(const Scenario& scenario, Reading& reading) { Names(scenario, reading).check(); }

}  // namespace simulator
