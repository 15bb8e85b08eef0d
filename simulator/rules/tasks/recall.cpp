#include "simulator/rules/tasks/recall.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/client/node/metadata.hpp"
#include "core/client/stored.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "simulator/rules/checker.hpp"

namespace simulator::checkers {
namespace {

struct KnownFact {
  const char* what;
  std::string of;  // a task, a check or a key; empty for the allocation itself
  std::uint64_t value = 0;
  enum class Kind { stays, grows, stays_until_reboot, stays_with_network } kind = Kind::stays;
};
using KnownFacts = std::vector<KnownFact>;

std::uint64_t digest_of_text(std::string_view text) { return std::hash<std::string_view>()(text); }

KnownFacts known_facts_of(const core::model::Allocation& alloc) {
  using enum KnownFact::Kind;
  const auto time = [](core::WallTime at) { return static_cast<std::uint64_t>(at.unix_ns); };
  KnownFacts out{{"the version", "", alloc.alloc_modify_index}, {"the desired status", "", alloc.server_terminal()}};
  if (alloc.health()) out.push_back({"the health", "", *alloc.health()});
  if (alloc.client_terminal()) out.push_back({"the result", "", static_cast<std::uint64_t>(alloc.client_status)});
  for (const auto& [name, task] : alloc.task_states) {
    out.push_back({"the number of restarts", name, task.restarts});
    out.push_back({"the time of the last restart", name, time(task.last_restart)});
    out.push_back({"the start time", name, time(task.started_at)});
    out.push_back({"the events", name, task.events.size(), grows});
    if (task.failed) out.push_back({"the failure", name});
    if (task.timed_out) out.push_back({"the timeout", name});
    if (task.finished_at.is_set()) out.push_back({"the finish time", name, time(task.finished_at)});
  }
  if (!alloc.serves()) return out;
  if (alloc.network_status)
    out.push_back({"the address", "", digest_of_text(alloc.network_status->address), stays_with_network});
  out.push_back({"whether the checks pass", "", alloc.unhealthy_checks.empty(), stays_until_reboot});
  return out;
}

KnownFacts known_facts_of(const core::client::Metadata& metadata) {
  KnownFacts out;
  for (const auto& [key, value] : metadata.changed())
    if (value || metadata.configured().contains(key))
      out.push_back({"the value", key, value ? digest_of_text(*value) : 0});
  return out;
}

// A client keeps the address of a network that it has lost, until it has made a new one.
bool has_whole_network(const std::string& record) {
  const auto stored = core::wire::protobuf::decode<core::client::StoredTasks>(record);
  return stored && stored->network && stored->network->is_up;
}

// Returns what the first record after a restart has lost of the record that was read.
std::optional<std::string> lost_from_record(const core::client::StoredTasks& read,
                                            const core::client::StoredTasks& written) {
  if (read.ran_too_long && !written.ran_too_long) return "that its max_run_duration has ended";
  for (const auto& [name, before] : read.tasks) {
    if (!written.tasks.contains(name)) return "task " + name;
    const core::client::StoredTask& after = written.tasks.at(name);
    if (after.state.restarts != before.state.restarts || after.state.state != before.state.state) continue;
    if (after.restart_count != before.restart_count || after.restart_interval_start != before.restart_interval_start)
      return "the restart attempts of task " + name;
    if (before.run != core::client::StoredRun::running || after.run != before.run) continue;
    if (after.handle.pid != before.handle.pid || after.handle.container != before.handle.container ||
        after.handle.address != before.handle.address)
      return "the handle of task " + name;
    for (const std::string& entry : before.steps)
      if ((entry.starts_with("env:") || entry.starts_with("user:")) && std::ranges::count(after.steps, entry) == 0)
        return "a variable or the user of task " + name;
  }
  return std::nullopt;
}

class Recall final : public Rule {
 public:
  Recall(const Cluster& cluster, const Scenario& scenario) : cluster_(cluster) {
    constexpr std::size_t followed_clients = 8;
    for (const NodeId node : cluster.client_nodes())
      if (machines_.size() < followed_clients) machines_[node];
    const auto alters_disks = [](const auto& entry) {
      using core::base::holds_alternative;
      return holds_alternative<DiskCorrupt>(entry.action) || holds_alternative<SyncError>(entry.action) ||
             holds_alternative<Backup>(entry.action) || holds_alternative<Clone>(entry.action);
    };
    are_disks_altered_ = cluster.managed() != nullptr || std::ranges::any_of(scenario.timeline, alters_disks) ||
                         std::ranges::any_of(scenario.nemeses, alters_disks);
  }

  std::optional<Violation> client_handled(const Handled& step) override {
    const auto machine = machines_.find(step.node);
    if (machine == machines_.end()) return std::nullopt;
    const Wrong wrong = follow(step, machine->second);
    if (!wrong) return std::nullopt;
    return Violation{"RECALL", step.at, fmt::format("after its restart, {} {}", cluster_.name(step.node), *wrong),
                     step.node};
  }

  // A client may learn something and write nothing, so the facts are also noted between writes.
  Wrong at_intervals(const Round&) override {
    constexpr std::uint64_t rounds_between_looks = 5;
    if (++rounds_ % rounds_between_looks != 0) return std::nullopt;
    for (auto& [node, machine] : machines_)
      for (auto& [name, file] : machine.files) note_facts(node, machine, name, file);
    return std::nullopt;
  }

 private:
  static constexpr std::string_view folder = "client/";
  static constexpr std::string_view tasks_prefix = "tasks-";

  struct File {
    std::uint64_t digest = 0;
    std::optional<core::world::DiskToken> last_write{};
    bool is_confirmed = false;
    KnownFacts facts{};
    std::string read{};  // the record that this agent has read, until it writes its own
  };
  struct Machine {
    std::uint64_t life = 0;  // of the agent that has read `files`
    std::string boot_id{};
    std::optional<core::world::DiskToken> reading{};
    std::map<std::string, File> files{};
    std::map<std::string, KnownFacts> expected{};  // by file, until the client has started
  };

  const core::client::Client* started_client(NodeId node, const Machine& machine) const {
    const core::agent::Agent* const agent = cluster_.agent(node);
    if (agent == nullptr || agent->client() == nullptr || machine.life != cluster_.world().life(node)) return nullptr;
    return agent->client()->has_started() ? agent->client() : nullptr;
  }

  static KnownFacts facts_in(const core::client::Client& client, std::string_view file) {
    if (file == "node-meta") return known_facts_of(client.metadata());
    const auto* const alloc = file.starts_with(tasks_prefix) ? client.alloc(file.substr(tasks_prefix.size())) : nullptr;
    return alloc == nullptr ? KnownFacts{} : known_facts_of(*alloc);
  }

  void note_facts(NodeId node, const Machine& machine, const std::string& name, File& file) const {
    if (const auto* const client = file.is_confirmed ? started_client(node, machine) : nullptr)
      file.facts = facts_in(*client, name);
  }

  Wrong follow(const Handled& step, Machine& machine) {
    using namespace core::world;
    if (const auto* const read = core::base::get_if<DirectoryRead>(&step.event);
        read != nullptr && machine.reading == read->token && read->error.empty())
      if (Wrong wrong = take_folder(step.node, machine, *read)) return wrong;
    for (const Effect& effect : step.effects) {
      if (const auto* const read = core::base::get_if<ReadDirectory>(&effect); read && read->path + '/' == folder)
        machine.reading = read->token;
      if (const auto* const batch = core::base::get_if<DiskBatch>(&effect))
        if (Wrong wrong = take_write(machine, *batch)) return wrong;
    }
    if (const auto* const done = core::base::get_if<DiskBatchDone>(&step.event);
        done != nullptr && done->error.empty() && machine.life == cluster_.world().life(step.node))
      for (auto& [name, file] : machine.files)
        if (file.last_write == done->token) {
          file.is_confirmed = true;
          note_facts(step.node, machine, name, file);
        }
    const auto* const client = machine.expected.empty() ? nullptr : started_client(step.node, machine);
    return client == nullptr ? std::nullopt : judge_facts(*client, std::exchange(machine.expected, {}));
  }

  Wrong take_folder(NodeId node, Machine& machine, const core::world::DirectoryRead& read) const {
    std::map<std::string, File> before = std::exchange(machine.files, {});
    for (const core::world::FileContents& file : read.files)
      machine.files[file.name] = {.digest = digest_of_text(file.bytes),
                                  .read = file.name.starts_with(tasks_prefix) ? file.bytes : ""};
    const auto is_same = [&](const std::string& name) {
      return before.contains(name) && machine.files.contains(name) &&
             before.at(name).digest == machine.files.at(name).digest;
    };
    const std::string boot_id = cluster_.world().host(node).boot_id();
    const bool has_rebooted = std::exchange(machine.boot_id, boot_id) != boot_id;
    machine.life = cluster_.world().life(node);
    machine.reading.reset();
    machine.expected.clear();
    const io_sim::DiskFaults& faults = cluster_.world().disk(node).faults();
    const bool may_differ = are_disks_altered_ || faults.lies() + faults.sync_error > 0 || !is_same("client-id");
    for (auto& [name, file] : before) {
      if (!file.is_confirmed || !judged(!is_same(name))) continue;
      if (excused("the disk was altered or replaced", may_differ)) return std::nullopt;
      return fmt::format("lacks the file {} as its disk had confirmed it", name);
    }
    for (auto& [name, file] : before) {
      std::erase_if(file.facts, [&](const KnownFact& one) {
        using enum KnownFact::Kind;
        if (one.kind == stays_with_network) return has_rebooted || !has_whole_network(machine.files.at(name).read);
        return one.kind == stays_until_reboot && has_rebooted;
      });
      if (!file.facts.empty()) machine.expected[name] = std::move(file.facts);
    }
    return std::nullopt;
  }

  static Wrong take_write(Machine& machine, const core::world::DiskBatch& batch) {
    using namespace core::world;
    const std::string* bytes = nullptr;
    for (const DiskOp& op : batch.ops) {
      if (const auto* const write = std::get_if<WriteAt>(&op)) bytes = &write->bytes;
      if (const auto* const remove = std::get_if<Remove>(&op); remove && remove->path.starts_with(folder))
        machine.files.erase(remove->path.substr(folder.size()));
      const auto* const rename = std::get_if<Rename>(&op);
      if (rename == nullptr || bytes == nullptr || !rename->to.starts_with(folder)) continue;
      const std::string name = rename->to.substr(folder.size());
      const File before = std::exchange(machine.files[name], File{digest_of_text(*bytes), batch.token});
      if (before.read.empty() || !machine.files.contains("alloc-" + name.substr(tasks_prefix.size()))) continue;
      const auto read = core::wire::protobuf::decode<core::client::StoredTasks>(before.read);
      const auto written = core::wire::protobuf::decode<core::client::StoredTasks>(*bytes);
      if (const Wrong lost = read && written ? lost_from_record(*read, *written) : std::nullopt;
          judged(lost.has_value()))
        return fmt::format("forgets {} in {}", *lost, name);
    }
    return std::nullopt;
  }

  static Wrong judge_facts(const core::client::Client& client, const std::map<std::string, KnownFacts>& expected) {
    for (const auto& [name, facts] : expected) {
      const KnownFacts now = facts_in(client, name);
      for (const KnownFact& fact : facts) {
        const auto is_kept = [&](const KnownFact& one) {
          return std::string_view(one.what) == fact.what && one.of == fact.of &&
                 (fact.kind == KnownFact::Kind::grows ? one.value >= fact.value : one.value == fact.value);
        };
        if (judged(std::ranges::none_of(now, is_kept)))
          return fmt::format("forgets {}{}{} in {}", fact.what, fact.of.empty() ? "" : " of ", fact.of, name);
      }
    }
    return std::nullopt;
  }

  const Cluster& cluster_;
  bool are_disks_altered_ = false;
  std::uint64_t rounds_ = 0;
  std::map<NodeId, Machine> machines_;
};

}  // namespace

std::unique_ptr<Rule> make_recall(const Cluster& cluster, const Scenario& scenario) {
  return std::make_unique<Recall>(cluster, scenario);
}

}  // namespace simulator::checkers
