#include "simulator/tools/rehearse/plot.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/hcl/utf8.hpp"
#include "simulator/scenario/language.hpp"
#include "simulator/scenario/plugins.hpp"
#include "simulator/scenario/reading.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::array<std::string_view, 9> story_keys{"name",  "about",   "timeline", "nemeses", "expect",
                                                     "tasks", "network", "sets",     "until"};
constexpr std::size_t declarations_file = 1;  // the Place::file value that marks generated declarations

// The scenario reader accepts only names that the scenario declares. This generates declarations for the real cluster's
// locations and for the nodes and jobs that `text` mentions.
std::string declarations(const std::string& text, const std::string& job_file, const Capture& capture,
                         const Replica& replica) {
  using boost::json::object;
  std::map<std::array<std::string, 4>, std::uint64_t> places;
  for (const NodeGroup& group : replica.cluster.clients)
    ++places[{group.datacenter, group.rack, group.node_class, group.pool}];
  boost::json::array servers;
  for (const NodeGroup& group : replica.cluster.servers)
    servers.push_back(object{{"count", 1}, {"datacenter", group.datacenter.empty() ? "dc1" : group.datacenter}});
  boost::json::array clients;
  for (const auto& [place, count] : places) {
    object group{{"count", count}};
    constexpr std::array keys{"datacenter", "rack", "class", "pool"};
    for (std::size_t i = 0; i < keys.size(); ++i)
      if (!place[i].empty()) group[keys[i]] = place[i];
    clients.push_back(std::move(group));
  }
  std::set<std::string> numbered;
  for (std::size_t i = 1; i <= replica.cluster.servers.size(); ++i) numbered.insert(fmt::format("server-{}", i));
  for (std::size_t i = 1; i <= replica.cluster.clients.size(); ++i) numbered.insert(fmt::format("client-{}", i));
  object sets;
  for (const Member& member : replica.members)
    if (text.contains(member.name) && !numbered.contains(member.name) && !is_word_of_selectors(member.name))
      sets[member.name] = "server-1";
  boost::json::array timeline;
  for (const JobRef& job : capture.jobs)
    if (job->namespace_ == "default" && text.contains(job->id))
      timeline.push_back(object{{"at", "0s"}, {"run", job_file}, {"id", job->id}});
  object out{{"cluster", object{{"region", capture.region}, {"servers", servers}, {"clients", clients}}}};
  if (!sets.empty()) out["sets"] = std::move(sets);
  if (!timeline.empty()) out["timeline"] = std::move(timeline);
  return boost::json::serialize(out);
}

void add_declarations(yaml::Map& into, yaml::Map declared) {
  for (yaml::Entry& entry : declared) {
    const auto own = std::ranges::find_if(into, [&](const auto& one) { return one.first.name == entry.first.name; });
    if (own == into.end()) {
      into.push_back(std::move(entry));
    } else if (auto* const list = core::base::get_if<yaml::List>(&own->second.content); list && entry.second.list()) {
      list->insert(list->end(), entry.second.list()->begin(), entry.second.list()->end());
    } else if (auto* const map = core::base::get_if<yaml::Map>(&own->second.content); map && entry.second.map()) {
      map->insert(map->end(), entry.second.map()->begin(), entry.second.map()->end());
    }
  }
}

std::expected<Scenario, std::string> read_story(const std::string& file, const Capture& capture,
                                                const Replica& replica) {
  Files files;
  const auto text = files.read(file);
  if (!text) return std::unexpected(fmt::format("{}: found {}, expected a scenario", file, files.why_not(file)));
  auto root = yaml::parse(*text);
  if (!root) return std::unexpected(root.error().text(file));
  auto* const map = core::base::get_if<yaml::Map>(&root->content);
  if (map == nullptr) return std::unexpected(fmt::format("{}: found {}, expected a scenario", file, root->describe()));
  for (const yaml::Entry& entry : *map)
    if (std::ranges::find(story_keys, entry.first.name) == story_keys.end())
      return std::unexpected(fmt::format("{}:{}: the key \"{}\" is not supported in a rehearsal; use one of: {}", file,
                                         entry.first.place.line, entry.first.name, fmt::join(story_keys, ", ")));
  const std::string job_file = "/declared.nomad";
  files.set(job_file,
            "job \"declared\" {\n  group \"g\" {\n    task \"t\" {\n      driver = \"exec\"\n    }\n  }\n}\n");
  const std::string source = "(the real cluster)";
  auto declared =
      yaml::parse(declarations(core::hcl::decode_text(*text), job_file, capture, replica), declarations_file);
  if (!declared) return std::unexpected(declared.error().text(source));
  add_declarations(*map, core::base::get<yaml::Map>(std::move(declared->content)));
  Reading reading{&files, {file, source}, {}};
  Scenario out;
  out.file = file;
  language().read(*root, &out, reading);
  if (reading.failed()) return std::unexpected(reading.problem->text(reading.sources[reading.problem->place.file]));
  out.files = files.texts();
  out.sources = std::move(reading.sources);
  std::erase_if(out.timeline, [](const Entry& entry) { return entry.place.file == declarations_file; });
  std::erase_if(out.sets, [](const auto& set) { return set.second.front().place.file == declarations_file; });
  return out;
}

// Returns an error if the selector names an unknown node. The reader accepts any name like "client-2", and the director
// would silently ignore it.
std::string selector_error(const Selector& selector, const Scenario& scenario, const Replica& replica) {
  if (selector.kind != Selector::Kind::named || scenario.sets.contains(selector.name) ||
      std::ranges::count(replica.members, selector.name, &Member::name) > 0)
    return "";
  return fmt::format("{}: the cluster has no node \"{}\"", scenario.line_of(selector.place), selector.name);
}

// Returns an error if the action is a fault of a plugin or a device that the copy does not have.
std::string plugin_error(const Action& action, const Replica& replica) {
  const auto has_devices = [&](const auto& matches) {
    return std::ranges::any_of(replica.members, [&](const Member& member) {
      return member.node != nullptr && std::ranges::any_of(member.node->node_resources.devices, matches);
    });
  };
  if (const auto* const fault = core::base::get_if<DeviceFault>(&action))
    if (!has_devices([&](const auto& group) { return is_meant(*fault, group); }))
      return "the cluster has no such device";
  if (const auto* const fault = core::base::get_if<PluginFault>(&action))
    if (!has_devices([&](const auto& group) { return group.vendor == fault->plugin; }))
      return "a rehearsal runs no external drivers, so \"plugin\" must name a vendor of the cluster's devices";
  return "";
}

std::string refusal_of_story(const Scenario& scenario, const Replica& replica) {
  std::string out;
  const auto check_selector = [&](const Selector& selector) {
    if (out.empty()) out = selector_error(selector, scenario, replica);
  };
  const auto check_entry = [&](const auto& entry) {
    each_selector(entry.action, check_selector);
    const auto* const command = core::base::get_if<OperatorCommand>(&entry.action);
    const bool runs_job =
        command != nullptr && (command->words.contains("job run") || command->words.starts_with("run "));
    if (runs_job || core::base::holds_alternative<RunJob>(entry.action))
      out = scenario.line_of(entry.place) +
            ": in a rehearsal, submit jobs only with entries of the form {at: 10s, run: web.nomad}";
    if (core::base::holds_alternative<FailChecks>(entry.action) ||
        core::base::holds_alternative<LookUpService>(entry.action))
      out =
          scenario.line_of(entry.place) +
          ": a rehearsal does not copy checks or DNS settings, so it supports neither \"fail_checks\" nor \"look_up\"";
    if (const std::string why = plugin_error(entry.action, replica); !why.empty())
      out = scenario.line_of(entry.place) + ": " + why;
  };
  std::ranges::for_each(scenario.timeline, check_entry);
  std::ranges::for_each(scenario.nemeses, check_entry);
  for (const auto& [name, set] : scenario.sets) std::ranges::for_each(set, check_selector);
  return out;
}

// Returns the lists of agents whose machines the action affects as a whole.
std::vector<Selectors*> machines_in(Action& action) {
  if (auto* const loss = core::base::get_if<PowerLoss>(&action)) return {&loss->who};
  if (auto* const reboot = core::base::get_if<Reboot>(&action)) return {&reboot->who};
  std::vector<Selectors*> out;
  if (auto* const partition = core::base::get_if<Partition>(&action))
    for (Selectors& side : partition->sides.sides) out.push_back(&side);
  return out;
}

// The simulator gives each agent a machine of its own. So a fault of a named agent's machine must also name the agent
// that shares it.
void add_machine_mates(Plot& plot, Action& action, const std::vector<Member>& members) {
  std::set<std::string> named;
  each_selector(action, [&](const Selector& selector) { named.insert(selector.name); });
  const auto has_mate = [&](const Member& one) {
    return !one.node && std::ranges::any_of(members, [&](const Member& other) {
      return share_a_machine(one, other) && !are_one_agent(one, other);
    });
  };
  for (Selectors* const selectors : machines_in(action)) {
    for (const Selector& selector : Selectors(*selectors)) {
      const auto member = std::ranges::find(members, selector.name, &Member::name);
      if (selector.kind == Selector::Kind::named && member != members.end()) {
        for (const Member& other : members)
          if (other.alive && share_a_machine(*member, other) && named.insert(other.name).second)
            selectors->push_back({.kind = Selector::Kind::named, .name = other.name, .place = selector.place});
      } else if (selector.kind != Selector::Kind::rest && std::ranges::any_of(members, has_mate)) {
        add_new(plot.doubts, {plot.scenario.line_of(selector.place) +
                              ": a server and a client that share a machine fail together only if one is named."});
      }
    }
  }
}

}  // namespace

Selectors selectors_of(const std::vector<Member>& members, const Selection& selection) {
  Selectors out;
  for (const std::size_t number : selection) out.push_back({Selector::Kind::named, members[number].name});
  return out;
}

Entry at_once(Action action) {
  Entry out;
  out.at = Span{};
  out.action = std::move(action);
  return out;
}

std::expected<Plot, std::string> read_plot(const std::string& file, const Capture& capture, const Replica& replica,
                                           const RunReader& read_job) {
  auto scenario = read_story(file, capture, replica);
  if (!scenario) return std::unexpected(scenario.error());
  Plot out{std::move(*scenario)};
  // The rehearsal continues after `until`, but no new faults start.
  for (Entry& entry : out.scenario.timeline) entry.to = entry.to.value_or(out.scenario.until);
  for (Nemesis& nemesis : out.scenario.nemeses) nemesis.to = nemesis.to.value_or(out.scenario.until);
  for (Entry& entry : std::exchange(out.scenario.timeline, {})) {
    const auto* const run = core::base::get_if<RunJob>(&entry.action);
    const bool is_plain_run = run != nullptr && entry.at && entry.at->low == entry.at->high && !entry.times &&
                              entry.chance.low == 1 && !run->count && !run->memory_mb && run->id.empty();
    if (!is_plain_run) {
      out.scenario.timeline.push_back(std::move(entry));
      continue;
    }
    const auto job = read_job(*run);
    if (!job) return std::unexpected(job.error());
    out.registrations.push_back({entry.at->low, *job});
  }
  if (std::string why = refusal_of_story(out.scenario, replica); !why.empty()) return std::unexpected(std::move(why));
  for (Entry& entry : out.scenario.timeline) add_machine_mates(out, entry.action, replica.members);
  for (Nemesis& nemesis : out.scenario.nemeses) add_machine_mates(out, nemesis.action, replica.members);
  return out;
}

std::expected<Plot, std::string> load_plot(const std::string& file, const Capture& capture, const Replica& replica,
                                           const JobReader& read_job) {
  return read_plot(file, capture, replica, [&](const RunJob& run) { return read_job(run.file); });
}

void postpone(Scenario& scenario, Duration warm_up) {
  const auto move_span = [&](Span& span) { span = {span.low + warm_up, span.high + warm_up}; };
  const auto move_window = [&](auto& entry) {
    move_span(entry.from);
    if (entry.to) *entry.to += warm_up;
  };
  for (Entry& entry : scenario.timeline) {
    if (entry.at) move_span(*entry.at);
    move_window(entry);
  }
  std::ranges::for_each(scenario.nemeses, move_window);
  for (Expectation& expectation : scenario.expect)
    core::base::visit(
        [&](auto& one) {
          if constexpr (requires { one.from; }) one.from += warm_up;
          if constexpr (requires { one.to; })
            if (one.to) *one.to += warm_up;
        },
        expectation.what);
  scenario.until += warm_up;
}

}  // namespace simulator::rehearse
