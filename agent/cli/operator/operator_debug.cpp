// `nomad operator debug` collects a debug bundle with the same layout as Nomad's.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <thread>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "agent/cli/operator/debug_bundle.hpp"
#include "agent/cli/operator/debug_services.hpp"
#include "agent/cli/output/times.hpp"

namespace agent::cli {
namespace {

using std::chrono::seconds;

// Extra time that a download may take beyond the duration of its profile or capture.
constexpr seconds debug_download_time{60};

struct DebugFlags {
  core::Duration duration = std::chrono::minutes(5), interval = seconds(30);
  core::Duration pprof_duration = seconds(1), pprof_interval = seconds(30), lookback{};
  std::string log_level = "TRACE", nodes = "all", servers = "all", topics = "none", node_class, output;
  std::int64_t max_nodes = 10, event_index = 0;
  bool stale = false, location = true, verbose = false, log_file = false;

  void add_to(config::Flags& flags) {
    flags.add("duration", duration, "How long to collect logs and metrics. Default 5m.")
        .add("interval", interval, "Interval between captures of cluster state and metrics. Default 30s.")
        .add("pprof-duration", pprof_duration, "The length of each CPU profile and trace. Default 1s.")
        .add("pprof-interval", pprof_interval, "How often to take profiles. Default 30s.")
        .add("event-topic", topics,
             "Event topics to collect: \"all\", or a comma-separated list of TOPIC[:KEY]. Default \"none\".", "topics")
        .add("event-index", event_index, "Collect events starting at this index.")
        .add("log-level", log_level, "Minimum log level to collect. Default TRACE.", "level")
        .add("log-include-location", location, "Has no effect.")
        .add("log-lookback", lookback,
             "Also collect the journal of each agent's \"nomad\" systemd unit for this period before now.")
        .add("log-file-export", log_file, "Also collect each agent's log_file.")
        .add("max-nodes", max_nodes, "Maximum number of clients to collect from, or 0 for no limit. Default 10.")
        .add("node-class", node_class, "Collect only from clients of this node class.", "class")
        .add("node-id", nodes, "Comma-separated node IDs or prefixes to collect from. Default \"all\".", "nodes")
        .add("server-id", servers, "Comma-separated server names or prefixes, or \"leader\". Default \"all\".",
             "servers")
        .add("stale", stale, "Allow stale responses from any server, even if there is no leader.")
        .add("output", output, "Write the files to a new subdirectory of this directory instead of an archive.", "dir")
        .add("verbose", verbose, "Print the name of each collected file.");
  }

  std::string problem() const {
    if (interval <= core::Duration{}) return "-interval must be greater than zero";
    if (interval > duration) return "-interval must not be longer than -duration";
    if (event_index < 0) return "-event-index must not be negative";
    if (log_file && lookback != core::Duration{}) return "-log-file-export and -log-lookback cannot be used together";
    return "";
  }

  // Returns the main capture settings for cli-flags.json. Addresses and tokens are never included.
  Json shown() const {
    return boost::json::object{{"duration", go_duration(duration.count())},
                               {"interval", go_duration(interval.count())},
                               {"pprof-duration", go_duration(pprof_duration.count())},
                               {"pprof-interval", go_duration(pprof_interval.count())},
                               {"log-level", log_level},
                               {"node-id", nodes},
                               {"server-id", servers},
                               {"node-class", node_class},
                               {"max-nodes", max_nodes},
                               {"event-topic", topics},
                               {"stale", stale}};
  }
};

std::vector<std::string> parts_of(std::string_view list) {
  std::vector<std::string> out;
  while (!list.empty()) {
    const std::string_view one = list.substr(0, list.find(','));
    if (!trimmed(one).empty()) out.push_back(trimmed(one));
    list.remove_prefix(std::min(one.size() + 1, list.size()));
  }
  return out;
}

std::vector<std::string> wanted_nodes(const Json& nodes, const DebugFlags& flags) {
  const std::vector<std::string> prefixes = parts_of(flags.nodes);
  std::vector<std::string> out;
  for (const Json& node : items(nodes)) {
    const std::string id = text(node, "ID");
    const bool is_named = flags.nodes == "all" ||
                          std::ranges::any_of(prefixes, [&](const auto& prefix) { return id.starts_with(prefix); });
    const bool is_room = flags.max_nodes <= 0 || out.size() < static_cast<std::size_t>(flags.max_nodes);
    if (is_named && is_room && (flags.node_class.empty() || text(node, "NodeClass") == flags.node_class))
      out.push_back(id);
  }
  return out;
}

/// Formats a time as "2026-12-24-150405Z".
std::string time_stamp(std::int64_t nanos) {
  const std::chrono::sys_seconds at{seconds{nanos / 1'000'000'000}};
  const auto day = std::chrono::floor<std::chrono::days>(at);
  const std::chrono::year_month_day date{day};
  const std::chrono::hh_mm_ss time{at - day};
  return fmt::format("{:04}-{:02}-{:02}-{:02}{:02}{:02}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), time.hours().count(),
                     time.minutes().count(), time.seconds().count());
}

std::vector<std::string> wanted_servers(const Json& members, const std::string& region, const DebugFlags& flags) {
  const std::vector<std::string> prefixes = parts_of(flags.servers);
  std::vector<std::string> out;
  if (std::ranges::count(prefixes, "leader") > 0) out.emplace_back("leader");
  for (const Json& member : items(members, "Members")) {
    const std::string name = text(member, "Name");
    if (text(member, "Status") != "alive" || text(at(member, "Tags"), "region") != region) continue;
    if (std::ranges::any_of(prefixes, [&](const auto& one) { return one == "all" || name.starts_with(one); }))
      out.push_back(name);
  }
  return out;
}

struct DebugTarget {
  std::string folder;  // directory in the bundle, such as "server/one.global/"
  Query query;         // parameters that select this agent

  Query with(Query more) const {
    more.insert(query.begin(), query.end());
    return more;
  }
};

std::atomic<bool> debug_interrupted = false;

// The state of one capture. The capture's threads share ownership of this object, because they are detached after an
// interrupt and may keep using it.
class DebugCapture {
 public:
  DebugCapture(Call& call, const DebugFlags& flags)
      : bundle(call.io(), call.api().options(), flags.stale, flags.verbose), flags_(flags) {}

  void follow_log(const DebugTarget& target) {
    follow(target.folder + "monitor.log", "/v1/agent/monitor",
           target.with({{"log_level", flags_.log_level},
                        {"log_include_location", flags_.location ? "true" : "false"},
                        {"plain", "true"}}));
  }

  void follow_events() {
    if (flags_.topics == "none") return;
    std::string path = fmt::format("/v1/event/stream?index={}", flags_.event_index);
    for (const std::string& topic : parts_of(flags_.topics))
      path += "&topic=" + url_escaped(topic == "all" ? "*" : topic);
    follow("cluster/eventstream.json", path, {});
  }

  void inspect(const DebugTarget& target) {
    bundle.collect(target.folder + "agent-host.json", "/v1/agent/host", target.query);
    if (flags_.log_file) export_log(target, {{"on_disk", "true"}});
    if (flags_.lookback != core::Duration{})
      export_log(target, {{"service_name", "nomad"}, {"logs_since", go_duration(flags_.lookback.count())}});
    repeat(std::max(flags_.pprof_interval, profile_length()), [&](int round) { return take_profiles(target, round); });
  }

  void watch_cluster() {
    repeat(flags_.interval, [&](int round) {
      bundle.io().out(fmt::format("    Capture interval {:04}\n", round));
      take_lists(fmt::format("interval/{:04}/", round));
      return true;
    });
  }

  DebugBundle bundle;

 private:
  core::Duration profile_length() const {
    return std::max<core::Duration>(seconds(1), std::min(flags_.pprof_duration, flags_.duration));
  }

  // Calls `round` once per `interval` until -duration has elapsed, `round` returns false, or the user interrupts the
  // capture.
  void repeat(core::Duration interval, const std::function<bool(int)>& round) {
    constexpr std::int64_t step = 100'000'000;  // nanoseconds between checks for an interrupt
    const Streams& io = bundle.io();
    const std::int64_t began = io.now(), end = began + flags_.duration.count();
    for (int number = 0; round(number); ++number) {
      const std::int64_t next = std::min(end, began + (number + 1) * interval.count());
      while (!debug_interrupted && io.now() < next) io.sleep(step);
      if (debug_interrupted || io.now() >= end) return;
    }
  }

  void follow(const std::string& file, const std::string& path, const Query& query) {
    bundle.append(file, "");
    const std::int64_t end = bundle.io().now() + flags_.duration.count();
    const auto done = bundle.download(file, path, query, flags_.duration);
    if (!done && bundle.io().now() < end) bundle.add_error(file, done.error().text);
  }

  void export_log(const DebugTarget& target, Query query) {
    query["plain"] = "true";
    const std::string file = target.folder + "monitor_export.log";
    const auto done = bundle.download(file, "/v1/agent/monitor/export", target.with(std::move(query)),
                                      flags_.duration + debug_download_time);
    if (!done) bundle.add_error(file, done.error().text);
  }

  // Returns false if the agent denies profiling.
  bool take_profiles(const DebugTarget& target, int round) {
    for (const auto& [name, debug] : {std::pair{"profile", 0},
                                      {"goroutine", 1},
                                      {"goroutine", 2},
                                      {"goroutine", 0},
                                      {"trace", 0},
                                      {"heap", 0},
                                      {"threadcreate", 0}}) {
      const std::string file = debug > 0 ? fmt::format("{}{}-debug{}_{:04}.txt", target.folder, name, debug, round)
                                         : fmt::format("{}{}_{:04}.prof", target.folder, name, round);
      const Query query =
          target.with({{"seconds", std::to_string(profile_length() / seconds(1))}, {"debug", std::to_string(debug)}});
      const auto take = [&, path = std::string("/v1/agent/pprof/") + name] {
        return bundle.download(file, path, query, profile_length() + debug_download_time);
      };
      auto done = take();
      // Retry if a profile is already running. An agent that is both server and client is profiled twice, but can
      // record only one profile at a time.
      for (int tries = 0; tries < 3 && !done && done.error().text.contains("already"); ++tries) {
        bundle.io().sleep((profile_length() / 2).count());
        done = take();
      }
      if (done) continue;
      const bool is_denied = done.error().status == 403;
      bundle.io().err(
          fmt::format("Failed to retrieve {}: {}{}\n", file, done.error().text,
                      is_denied ? ". Profiles require agent:write, or enable_debug if ACLs are disabled." : ""));
      return !is_denied;
    }
    return true;
  }

  void take_lists(const std::string& folder) {
    const Query everywhere{{"namespace", "*"}};
    for (const std::string list : {"jobs", "deployments", "evaluations", "allocations", "nodes", "metrics"})
      bundle.collect(folder + list + ".json", "/v1/" + list, everywhere);
    bundle.collect(folder + "operator-raft.json", "/v1/operator/raft/configuration");
    bundle.collect(folder + "operator-scheduler.json", "/v1/operator/scheduler/configuration");
    bundle.collect(folder + "operator-autopilot-health.json", "/v1/operator/autopilot/health");
    for (const std::string kind : {"plugin", "volume"}) {
      const auto list = bundle.ask(fmt::format("{}csi-{}s.json", folder, kind), "/v1/" + kind + "s", {{"type", "csi"}});
      if (!list) continue;
      for (const Json& one : items(*list))
        bundle.collect(fmt::format("{}csi-{}-id-{}.json", folder, kind, bundle_name(text(one, "ID"))),
                       fmt::format("/v1/{}/csi/{}", kind, url_escaped(text(one, "ID"))));
    }
  }

  DebugFlags flags_;
};

// The first interrupt stops the capture and keeps the collected data. A second interrupt exits the program.
void capture_cluster(const std::shared_ptr<DebugCapture>& capture, const std::vector<DebugTarget>& targets) {
  struct sigaction action{}, before{};
  action.sa_handler = [](int) { debug_interrupted = true; };
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  debug_interrupted = false;
  ::sigaction(SIGINT, &action, &before);
  std::vector<std::jthread> threads;
  threads.emplace_back([capture] { capture->follow_events(); });
  for (const DebugTarget& target : targets) {
    threads.emplace_back([capture, target] { capture->follow_log(target); });
    threads.emplace_back([capture, target] { capture->inspect(target); });
  }
  capture->watch_cluster();
  for (std::jthread& thread : threads) debug_interrupted ? thread.detach() : thread.join();
  ::sigaction(SIGINT, &before, nullptr);
}

// Finds and prints the agents to collect from. Servers can be found even if the cluster has no leader.
std::expected<std::vector<DebugTarget>, std::string> debug_targets(Call& call, const DebugFlags& flags,
                                                                   DebugBundle& bundle) {
  const auto members = bundle.ask("cluster/members.json", "/v1/agent/members");
  if (!members) return std::unexpected("Failed to retrieve server list: " + members.error().text);
  const auto listed = bundle.ask("cluster/nodes.json", "/v1/nodes");
  if (!listed) call.warn("Error querying node info: " + listed.error().text);
  const Json nodes = listed.value_or(Json());
  const std::string region =
      call.api().options().region.empty() ? text(*members, "ServerRegion") : call.api().options().region;
  const std::vector<std::string> servers = wanted_servers(*members, region, flags),
                                 clients = wanted_nodes(nodes, flags);
  if (clients.empty() && !flags.nodes.empty() && flags.nodes != "all")
    return std::unexpected("Failed to retrieve clients, 0 nodes found in list: " + flags.nodes);
  if (servers.empty() && !flags.servers.empty())
    return std::unexpected("Failed to retrieve servers, 0 members found in list: " + flags.servers);
  const auto row = [&](const char* name, const std::string& value) {
    call.output(fmt::format("{:>17}: {}", name, value));
  };
  call.output("Starting debugger...\n");
  row("Region", region);
  row("Servers", fmt::format("({}/{}) [{}]", servers.size(), items(*members, "Members").size(), join(servers, " ")));
  row("Clients", fmt::format("({}/{}) [{}]", clients.size(), items(nodes).size(), join(clients, " ")));
  row("Interval", go_duration(flags.interval.count()));
  row("Duration", go_duration(flags.duration.count()));
  row("pprof Interval", go_duration(flags.pprof_interval.count()));
  std::vector<DebugTarget> out;
  out.reserve(servers.size() + clients.size());
  for (const std::string& id : servers) out.push_back({"server/" + bundle_name(id) + "/", {{"server_id", id}}});
  for (const std::string& id : clients) out.push_back({"client/" + bundle_name(id) + "/", {{"node_id", id}}});
  return out;
}

}  // namespace

int operator_debug(Call& call) {
  DebugFlags flags;
  DebugServices services;
  flags.add_to(call.flags);
  services.add_flags(call);
  if (!call.parse_flags_only()) return call.exit();
  if (const std::string problem = flags.problem(); !problem.empty()) return call.usage(problem);
  const std::string name = "nomad-debug-" + time_stamp(call.io().now());
  const bool is_archive = flags.output.empty();
  const std::string path = is_archive ? name + ".tar.gz" : flags.output + "/" + name;
  const auto cannot_write = [&](const std::string& why) {
    call.error(fmt::format("Error writing {}: {}", cli::quoted(path), why));
    return 2;
  };
  if (file_exists(call.io(), path)) return cannot_write("it already exists");

  const auto capture = std::make_shared<DebugCapture>(call, flags);
  DebugBundle& bundle = capture->bundle;
  const auto targets = debug_targets(call, flags, bundle);
  if (!targets) return call.fail(targets.error());
  call.output("\nCapturing cluster data...");
  bundle.append("cluster/cli-flags.json", pretty(flags.shown()) + "\n");
  bundle.collect("cluster/agent-self.json", "/v1/agent/self");
  bundle.collect("cluster/leader.json", "/v1/status/leader");
  bundle.collect("cluster/regions.json", "/v1/regions");
  bundle.collect("cluster/namespaces.json", "/v1/namespaces");
  services.collect(call, bundle);
  capture_cluster(capture, *targets);
  const auto written = is_archive ? bundle.write_archive(path, name) : bundle.write_folder(path);
  if (!written) return cannot_write(written.error());
  call.output(fmt::format("Created debug {}: {}", is_archive ? "archive" : "directory", path));
  return 0;
}

}  // namespace agent::cli
