#include "core/api/agent/inspection.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/json/parse.hpp>

#include "core/base/utf8.hpp"
#include "core/describe/text.hpp"

namespace core::api {
namespace {

using world::Inspection;

struct ProfileRow {
  std::string_view name;
  Inspection what;
};
// Maps each Go pprof profile name to the closest profile that this agent can produce.
constexpr auto profile_rows = std::to_array<ProfileRow>({{"profile", Inspection::cpu},
                                                         {"trace", Inspection::trace},
                                                         {"cmdline", Inspection::command_line},
                                                         {"heap", Inspection::memory},
                                                         {"allocs", Inspection::memory},
                                                         {"goroutine", Inspection::threads},
                                                         {"threadcreate", Inspection::threads},
                                                         {"block", Inspection::threads},
                                                         {"mutex", Inspection::threads}});

// With ACLs enabled, the router has already checked the token.
bool may_debug(const Call& call) { return call.view.acl().enabled || call.view.debug_enabled(); }

std::optional<Outcome> other_server(const Call& call, const std::string& wanted) {
  if (!call.view.is_server()) return ToLeader{};
  if (wanted == "leader") return call.view.is_raft_leader() ? std::nullopt : std::optional<Outcome>(ToLeader{});
  const std::string suffix = "." + call.view.region();
  const std::string own = call.view.node_name() + suffix;
  if (wanted == own || wanted + suffix == own) return std::nullopt;
  for (const Member& member : call.view.members()) {
    const auto id = member.tags.find("id");
    const bool is_meant =
        member.name == wanted || member.name == wanted + suffix || (id != member.tags.end() && id->second == wanted);
    if (!is_meant || !member.name.ends_with(suffix)) continue;
    return member.name == own ? std::nullopt : std::optional<Outcome>(ToServer{member.name});
  }
  return failure(500, "unknown Nomad server " + wanted);
}

// Validates a systemd unit name, and returns an error or an empty string. The agent may run as root, so patterns and
// other services' units are rejected.
std::string problem_with_unit(const std::string& name) {
  constexpr std::size_t longest = 255;
  static const RE2 suffix(R"([^.]*|.*\.(service|socket|device|mount|automount|swap|target|path|timer|slice|scope))");
  static const RE2 unit(R"([\w\\.-]*(@[\w\\.-]+)?)");
  if (name.size() > longest) return "service name too long";
  if (!name.contains("nomad")) return "service name must include 'nomad'";
  if (!RE2::FullMatch(name, suffix)) return "invalid suffix";
  return RE2::FullMatch(name, unit) ? "" : name + " does not meet systemd conventions";
}

}  // namespace

std::optional<Outcome> other_agent(const Call& call) {
  const std::string node_id = call.query.get("node_id");
  const std::string server_id = call.query.get("server_id");
  if (!node_id.empty() && !server_id.empty()) return failure(400, "Cannot target node and server simultaneously");
  if (!node_id.empty()) return other_node(call, node_id);
  if (!server_id.empty()) return other_server(call, server_id);
  return std::nullopt;
}

Outcome agent_profile(Call& call) {
  if (auto there = other_agent(call)) return std::move(*there);
  if (!may_debug(call)) return permission_denied();
  const auto* const row = std::ranges::find(profile_rows, call.id, &ProfileRow::name);
  if (row == profile_rows.end()) return failure(404, "Pprof profile not found profile: " + call.id);
  constexpr auto maximum = static_cast<std::uint64_t>(longest_profile / 1s);
  const auto seconds = call.query.number("seconds", 1);
  if (!seconds || *seconds > maximum)
    return failure(
        400, fmt::format("seconds must be a whole number up to {}, not \"{}\"", maximum, call.query.get("seconds")));
  const bool has_text_form = row->what == Inspection::memory || row->what == Inspection::threads;
  const bool as_text =
      row->what == Inspection::command_line || (has_text_form && call.query.number("debug", 0).value_or(0) > 0);
  std::map<std::string, std::string> headers{
      {"Content-Type", as_text ? "text/plain; charset=utf-8" : "application/octet-stream"},
      {"X-Content-Type-Options", "nosniff"}};
  if (!as_text) headers["Content-Disposition"] = fmt::format("attachment; filename=\"{}\"", row->name);
  return Inspect{{{}, row->what, std::chrono::seconds(std::max<std::uint64_t>(1, *seconds)), as_text},
                 [headers](const std::string& bytes) { return Answer{200, headers, bytes}; }};
}

Outcome agent_host(Call& call) {
  if (!may_debug(call)) return permission_denied();
  if (auto there = other_agent(call)) return std::move(*there);
  // As in Nomad, the response includes the agent's ID only if the request has `node_id` or `server_id`.
  std::string agent_id;
  if (!call.query.get("node_id").empty()) agent_id = stored_id(call.query.get("node_id"));
  if (!call.query.get("server_id").empty()) agent_id = call.view.node_name() + "." + call.view.region();
  const auto answer = [agent_id, pretty = call.query.pretty()](const std::string& bytes) {
    boost::json::error_code error;
    boost::json::value report = boost::json::parse(base::valid_utf8(bytes), error);
    if (error) return failure(500, "the host report is not JSON: " + error.message());
    if (agent_id.empty()) return json_answer(report, pretty);
    return json_answer(boost::json::object{{"AgentID", agent_id}, {"HostData", std::move(report)}}, pretty);
  };
  return Inspect{{{}, Inspection::host}, answer};
}

Outcome agent_export_logs(Call& call) {
  for (const char* const name : {"on_disk", "follow", "plain"})
    if (const auto value = call.query.boolean(name, false); !value)
      return failure(400, fmt::format("Unknown value for {}: \"{}\"", name, value.error()));
  const std::string since_text = call.query.get("logs_since");
  const auto since = describe::parse_duration(since_text.empty() ? "72h" : since_text);
  if (!since || *since < Duration{})
    return failure(400, fmt::format("Unknown value for logs-since: \"{}\"", since_text));
  const bool on_disk = *call.query.boolean("on_disk", false);
  const bool follow = *call.query.boolean("follow", false);
  const std::string unit = call.query.get("service_name");
  if (on_disk && !unit.empty()) return failure(400, "Cannot target journald and nomad log file simultaneously");
  if (!on_disk && unit.empty()) return failure(400, "Either -service-name or -on-disk must be set");
  if (on_disk && follow) return failure(400, "Cannot follow log file");
  if (std::string problem = on_disk ? "" : problem_with_unit(unit); !problem.empty())
    return failure(422, std::move(problem));
  if (auto there = other_agent(call)) return std::move(*there);
  return ExportLogs{{{}, on_disk ? Inspection::log_file : Inspection::journal, *since, false, unit, follow},
                    *call.query.boolean("plain", false)};
}

}  // namespace core::api
