// Implements the `nomad node drain` and `nomad node eligibility` commands.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/confirm.hpp"
#include "agent/cli/lookup.hpp"
#include "core/describe/text.hpp"

namespace agent::cli {
namespace {

constexpr std::int64_t one_second = 1'000'000'000;
constexpr std::int64_t usual_deadline = 3600 * one_second;

struct DrainFlags {
  bool enable = false, disable = false, detach = false, force = false, no_deadline = false, ignore_system = false,
       keep_ineligible = false, self = false, yes = false, monitor = false, dry_run = false;
  std::optional<core::Duration> deadline;
  std::string message;
  std::vector<std::string> meta;
};

/// Returns an error message if the flags conflict, or "".
std::string_view conflict(const DrainFlags& flags) {
  if (flags.dry_run && (flags.disable || flags.monitor)) return "-dry-run can't be combined with -disable or -monitor";
  if (flags.monitor && (flags.enable || flags.disable))
    return "The -monitor flag cannot be used with the '-enable' or '-disable' flags";
  if (flags.enable == flags.disable && !flags.monitor && !flags.dry_run)
    return "Either the '-enable' or '-disable' flag must be set, unless using '-monitor'";
  if (flags.disable && (flags.deadline || flags.force || flags.no_deadline || flags.ignore_system))
    return "-disable can't be combined with flags configuring drain strategy";
  if (flags.deadline && (flags.force || flags.no_deadline))
    return "-deadline can't be combined with -force or -no-deadline";
  if (flags.force && flags.no_deadline) return "-force and -no-deadline are mutually exclusive";
  if (flags.deadline && *flags.deadline <= core::Duration{}) return "A positive drain duration must be given";
  return {};
}

std::expected<std::string, int> wanted_node(Call& call, bool self) {
  if (self ? !call.args.empty() : call.args.size() != 1)
    return std::unexpected(call.usage("Node ID must be specified if -self isn't being used"));
  if (!self) return find_node(call, call.args[0]);
  auto answer = call.api().get("/v1/agent/self");
  if (!answer) return std::unexpected(call.fail("Error querying agent info: " + answer.error().text));
  auto id = text(at(*answer, {"stats", "client", "node_id"}));
  if (!id.empty()) return id;
  return std::unexpected(call.fail("Agent is not running as a client: cannot use -self"));
}

/// Prints a line for each drain event until the drain completes.
class DrainMonitor {
 public:
  DrainMonitor(Call& call, std::string id, bool ignore_system)
      : call_(call), id_(std::move(id)), ignore_system_(ignore_system) {}

  int run() {
    while (true) {
      // The node is read first, so that the last list of allocations is not older than the end of the drain.
      auto node = call_.api().get("/v1/node/" + url_escaped(id_));
      if (!node) return call_.fail(line("Error monitoring node: " + node.error().text));
      auto allocs = call_.api().get("/v1/node/" + url_escaped(id_) + "/allocations");
      if (!allocs) return call_.fail(line("Error monitoring allocations: " + allocs.error().text));
      const std::size_t unconfirmed = tell(*allocs, text(*node, "Status") == "ready");
      if (!at(*node, "DrainStrategy").is_object()) {
        call_.output(line("Drain complete for node " + id_));
        if (unconfirmed > 0)
          call_.warn(
              line(fmt::format("Node {} has not confirmed the end of {} of its allocations. Their tasks may still "
                               "be running",
                               quoted(id_), unconfirmed)));
        return 0;
      }
      if (text(*node, "Status") == "down" && !std::exchange(told_down_, true))
        call_.output(line(fmt::format("Node {} down", quoted(id_))));
      call_.io().sleep(one_second);
    }
  }

 private:
  struct Seen {
    std::string client, desired;
    bool migrates = false;
  };

  std::string line(const std::string& words) const { return format_time(call_.io().now()) + ": " + words; }

  /// Returns the number of allocations whose client has not reported an end. A client that is back stops lost ones.
  std::size_t tell(const Json& allocs, bool is_node_ready) {
    std::size_t unconfirmed = 0;
    for (const auto& alloc : items(allocs)) {
      const auto id = text(alloc, "ID");
      const Seen now{text(alloc, "ClientStatus"), text(alloc, "DesiredStatus"),
                     truth(at(alloc, {"DesiredTransition", "Migrate"}))};
      const auto before = seen_.find(id);
      std::string words;
      if (before != seen_.end()) {
        if (before->second.client != now.client)
          words = fmt::format("status {} -> {}", before->second.client, now.client);
        else if (now.migrates && !before->second.migrates)
          words = "marked for migration";
        else if (now.migrates && before->second.desired != now.desired && now.desired == "stop")
          words = "draining";
      }
      if (!words.empty()) call_.output(line(fmt::format("Alloc {} {}", quoted(id), words)));
      seen_[id] = now;
      const bool counts = !ignore_system_ || text(at(alloc, {"Job", "Type"})) != "system";
      const bool has_ended =
          now.client == "complete" || now.client == "failed" || (now.client == "lost" && is_node_ready);
      if (counts && !has_ended) ++unconfirmed;
    }
    if (unconfirmed == 0 && !std::exchange(told_empty_, true))
      call_.output(line(fmt::format("All allocations on node {} have stopped", quoted(id_))));
    return unconfirmed;
  }

  Call& call_;
  std::string id_;
  bool ignore_system_;
  std::map<std::string, Seen> seen_;
  bool told_empty_ = false, told_down_ = false;
};

boost::json::object meta_of(const DrainFlags& flags, const Json& node) {
  boost::json::object out;
  if (flags.disable)
    for (const auto& [key, value] : members(at(node, {"LastDrain", "Meta"}))) out[key] = *value;
  if (!flags.message.empty()) out[flags.enable ? "message" : "cancel_message"] = flags.message;
  for (const auto& one : flags.meta) {
    const auto equals = one.find('=');
    if (!one.empty()) out[one.substr(0, equals)] = equals == std::string::npos ? "" : one.substr(equals + 1);
  }
  return out;
}

boost::json::object drain_spec_of(const DrainFlags& flags) {
  const std::int64_t deadline = flags.force         ? -one_second
                                : flags.no_deadline ? 0
                                : flags.deadline    ? flags.deadline->count()
                                                    : usual_deadline;
  return {{"Deadline", deadline}, {"IgnoreSystemJobs", flags.ignore_system}};
}

/// Prints what the drain would do. Returns 2 if an allocation cannot move.
int show_drain_plan(Call& call, const std::string& id, const DrainFlags& flags) {
  const Json body = boost::json::object{{"NodeIDs", boost::json::array(1, boost::json::value(id))},
                                        {"DrainSpec", drain_spec_of(flags)}};
  const auto plan = call.api().put("/v1/nodes/drain/plan", {}, &body);
  if (!plan) return call.fail("Error planning the drain: " + plan.error().text);
  bool all_move = number(*plan, "HiddenUnplacedCount") == 0;
  for (const Json& effect : items(*plan, "Effects")) {
    all_move = all_move && text(effect, "Action") != "unplaced";
    call.output(fmt::format("Job {} in namespace {} {}", quoted(text(effect, "JobID")),
                            quoted(text(effect, "Namespace")), text(effect, "Text")));
    for (const Json& note : items(effect, "Notes")) call.output("  " + text(note));
    const auto allocs = items(effect, "Allocations");
    for (const Json& alloc : allocs) {
      const std::string to = text(alloc, "ToNodeName");
      call.output(
          fmt::format("  * {} ({:.8}){}", text(alloc, "Name"), text(alloc, "ID"), to.empty() ? "" : " to " + to));
    }
    if (const auto more = number(effect, "Count") - std::ssize(allocs); more > 0)
      call.output(fmt::format("  * and {} more", more));
  }
  if (const auto evicted = number(*plan, "PreemptedCount"); evicted > 0)
    call.output(fmt::format("Allocations evicted from other nodes to make room: {}", evicted));
  for (const Json& alloc : items(*plan, "PreemptedAllocs"))
    call.output(fmt::format("  * {} ({:.8})", text(alloc, "Name"), text(alloc, "ID")));
  if (const auto hidden = number(*plan, "HiddenCount"); hidden > 0)
    call.output(fmt::format("Allocations of jobs that this token may not read: {}, of which {} cannot move", hidden,
                            number(*plan, "HiddenUnplacedCount")));
  else if (items(*plan, "Effects").empty())
    call.output("No allocations are running on the node");
  return all_move ? 0 : 2;
}

}  // namespace

int node_drain(Call& call) {
  DrainFlags flags;
  call.flags.add("enable", flags.enable, "Start draining the node.");
  call.flags.add("disable", flags.disable, "Stop draining the node.");
  call.flags.add("deadline", "duration", "Time after which the remaining allocations are stopped. Default 1h.",
                 [&](std::string_view value) -> std::expected<void, std::string> {
                   const auto parsed = core::describe::parse_duration(value);
                   if (!parsed) return std::unexpected("parse error");
                   flags.deadline = *parsed;
                   return {};
                 });
  call.flags.add("detach", flags.detach, "Return immediately instead of monitoring the drain.");
  call.flags.add("dry-run", flags.dry_run,
                 "Show what the drain would do, and change nothing. Exits with 2 if an allocation cannot move.");
  call.flags.add("force", flags.force, "Stop all allocations immediately.");
  call.flags.add("no-deadline", flags.no_deadline, "Drain without a deadline.");
  call.flags.add("ignore-system", flags.ignore_system, "Leave system jobs running.");
  call.flags.add("keep-ineligible", flags.keep_ineligible, "With -disable, keep the node ineligible for scheduling.");
  call.flags.add("m", flags.message, "Message to record with the drain.", "message");
  call.flags.add("meta", flags.meta, "Metadata to record with the drain, as KEY=VALUE. Can be repeated.");
  call.flags.add("monitor", flags.monitor, "Monitor a drain in progress.");
  call.flags.add("self", flags.self, "Use the agent's own node.");
  call.flags.add("yes", flags.yes, "Skip the confirmation prompt.");
  if (!call.parse()) return call.exit();
  if (const auto why = conflict(flags); !why.empty()) return call.usage(why);
  const auto id = wanted_node(call, flags.self);
  if (!id) return id.error();
  if (flags.dry_run) return show_drain_plan(call, *id, flags);
  auto node = call.api().get("/v1/node/" + url_escaped(*id));
  if (!node) return call.fail("Error toggling drain mode: " + node.error().text);
  const auto time = [&] { return format_time(call.io().now()); };
  if (flags.monitor) {
    if (!at(*node, "DrainStrategy").is_object()) {
      call.output("No drain strategy set");
      return 0;
    }
    call.output(fmt::format("{}: Monitoring node {}: Ctrl-C to detach monitoring", time(), quoted(*id)));
    return DrainMonitor(call, *id, flags.ignore_system).run();
  }
  if (!flags.self && call.args[0] != *id && !flags.yes) {
    const auto question = fmt::format("Are you sure you want to {} drain mode for node {}? [y/N]",
                                      flags.enable ? "enable" : "disable", quoted(*id));
    if (const auto code = refused(call, question, "Canceling drain toggle")) return *code;
  }
  boost::json::object body{{"NodeID", *id}, {"MarkEligible", !flags.keep_ineligible}, {"Meta", meta_of(flags, *node)}};
  if (flags.enable) body["DrainSpec"] = drain_spec_of(flags);
  const Json sent = std::move(body);
  auto answer = call.api().put("/v1/node/" + url_escaped(*id) + "/drain", {}, &sent);
  if (!answer) return call.fail("Error updating drain specification: " + answer.error().text);
  if (!flags.enable || flags.detach) {
    call.output(fmt::format("Node {} drain strategy {}", quoted(*id), flags.enable ? "set" : "unset"));
    return 0;
  }
  call.output(fmt::format("{}: Ctrl-C to stop monitoring: will not cancel the node drain", time()));
  call.output(fmt::format("{}: Node {} drain strategy set", time(), quoted(*id)));
  return DrainMonitor(call, *id, flags.ignore_system).run();
}

int node_eligibility(Call& call) {
  bool enable = false, disable = false, self = false;
  call.flags.add("enable", enable, "Mark the node eligible for new allocations.");
  call.flags.add("disable", disable, "Mark the node ineligible for new allocations.");
  call.flags.add("self", self, "Use the agent's own node.");
  if (!call.parse()) return call.exit();
  if (enable == disable) return call.usage("Either the '-enable' or '-disable' flag must be set");
  const auto id = wanted_node(call, self);
  if (!id) return id.error();
  const char* const eligibility = enable ? "eligible" : "ineligible";
  const Json body = boost::json::object{{"NodeID", *id}, {"Eligibility", eligibility}};
  auto answer = call.api().put("/v1/node/" + url_escaped(*id) + "/eligibility", {}, &body);
  if (!answer) return call.fail("Error updating scheduling eligibility: " + answer.error().text);
  call.output(fmt::format("Node {} scheduling eligibility set: {} for scheduling", quoted(*id), eligibility));
  return 0;
}

}  // namespace agent::cli
