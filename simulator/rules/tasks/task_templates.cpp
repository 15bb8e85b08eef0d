#include "simulator/rules/tasks/task_templates.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/log_lines.hpp"
#include "core/model/event_reason.hpp"
#include "core/template/template.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

// Extra time allowed for Consul responses, retries, file writes and the default template wait.
constexpr core::Duration template_slack = std::chrono::seconds(30);
constexpr core::Duration longest_kill_timeout = std::chrono::seconds(30);

// Serves the actual Consul keys. A template that reads anything else fails to render and is not checked.
class TrueKeys final : public core::templates::Source {
 public:
  using Keys = std::map<std::string, std::string>;
  TrueKeys(const Keys& present, Keys last) : present_(present), last_(std::move(last)) {}

  std::expected<std::optional<core::templates::Value>, std::string> find(
      const core::templates::Dependency& wanted) const override {
    if (!wanted.function.starts_with("key")) return Source::find(wanted);
    const std::string& key = wanted.arguments.front();
    if (key.starts_with('/') || key.find_first_of("@?") != std::string::npos) return Source::find(wanted);
    if (!present_.contains(key) && wanted.function != "key") return core::templates::Value();
    const Keys& known = present_.contains(key) ? present_ : last_;
    if (!known.contains(key)) return std::nullopt;
    if (wanted.function == "key") used[key] = known.at(key);
    uses_deleted_key = uses_deleted_key || &known == &last_;
    return core::templates::Value(known.at(key));
  }

  mutable Keys used;
  mutable bool uses_deleted_key = false;

 private:
  const Keys& present_;
  Keys last_;
};

std::string log_field(const core::world::Logged& logged, std::string_view name) {
  const auto found = std::ranges::find(logged.fields, name, &core::world::LogField::key);
  return found == logged.fields.end() ? "" : found->value;
}

bool may_use_turn(const core::model::Allocation& alloc, const std::string& task) {
  const auto& turn = alloc.desired_transition.restart_turn;
  return turn != nullptr && turn->tasks.contains(task) && turn->tasks.at(task) == alloc.task_states.at(task).restarts;
}

// `max_parallel` changes in place, so it is read from the client's current copy of the job.
bool needs_turn(const core::model::Allocation* alloc, const std::string& task, const std::string& destination) {
  if (alloc == nullptr || may_use_turn(*alloc, task)) return false;
  return std::ranges::any_of(alloc->job->find_group(alloc->task_group)->find_task(task)->templates,
                             [&](const auto& one) { return one.dest_path == destination && one.max_parallel > 0; });
}

}  // namespace

void TaskTemplates::note_write(NodeId node, const core::world::WriteTaskFile& write) {
  const core::model::Allocation* const alloc = cluster_.agent(node)->client()->alloc(write.key.alloc_id);
  const auto* const group = alloc != nullptr && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
  const core::model::Task* const task = group == nullptr ? nullptr : group->find_task(write.key.task);
  if (task == nullptr) return;
  const auto is_its_own = [&](const core::model::Template& one) {
    return task->name + '/' + one.dest_path == write.path;
  };
  if (std::ranges::count_if(task->templates, is_its_own) != 1) return;
  const std::uint64_t life = cluster_.world().life(node);
  const auto [entry, is_new] = nodes_[node].files.try_emplace(
      {write.key, write.path}, File{.spec = *std::ranges::find_if(task->templates, is_its_own),
                                    .time_to_end = task->shutdown_delay + longest_kill_timeout});
  File& file = entry->second;
  // Treat a restarted agent's first write as a change, because the agent may have failed to read the existing file.
  if (!is_new && (file.text != write.bytes || file.written_in_life != life))
    file.has_changed = file.allows_action = true;
  file.sent = write.bytes;
  file.written_in_life = life;
}

std::optional<std::string> TaskTemplates::note_action(NodeId node, const core::world::Logged& logged) {
  const std::string message = log_field(logged, "msg");
  const core::model::EventCause cause = core::model::event_cause(message);
  const bool is_restart = cause.reason == core::model::EventReason::template_restart;
  if (!is_restart && cause.reason != core::model::EventReason::template_signal) return std::nullopt;
  const core::world::TaskKey key{log_field(logged, "alloc_id"), log_field(logged, "task")};
  const core::model::Allocation* const alloc = cluster_.agent(node)->client()->alloc(key.alloc_id);
  std::size_t followed = 0;
  bool is_allowed = false;
  auto& files = nodes_.at(node).files;
  for (auto at = files.lower_bound({key, ""}); at != files.end() && at->first.first == key; ++at) {
    ++followed;
    const core::model::Template& spec = at->second.spec;
    if (is_restart ? spec.change_mode == "restart" && !needs_turn(alloc, key.task, spec.dest_path)
                   : spec.change_mode == "signal" && (spec.change_signal.empty() || cause.signal == spec.change_signal))
      is_allowed = std::exchange(at->second.allows_action, false) || is_allowed;
  }
  if (is_allowed) coverage_.reached("a template's change was acted on");
  // Report nothing unless all of the task's templates are tracked. Those with a variable in their destination are not.
  if (is_allowed || alloc == nullptr ||
      followed != alloc->job->find_group(alloc->task_group)->find_task(key.task)->templates.size())
    return std::nullopt;
  return fmt::format(
      "{} of {} got the event \"{}\", but no template with that change mode has changed since the previous such event, "
      "or it has no turn to restart",
      key.task, alloc->name, message);
}

void TaskTemplates::look_at_host(NodeId node, TrueTime at, const FileKey& key, File& file) {
  const io_sim::Host& host = cluster_.world().host(node);
  const auto task = host.tasks().find(key.first);
  const std::uint64_t run = task == host.tasks().end() || task->second.ended ? 0 : task->second.incarnation + 1;
  const bool is_new_run = std::exchange(file.run, run) != run;
  const bool is_new_life = std::exchange(file.life, cluster_.world().life(node)) != cluster_.world().life(node);
  if (is_new_run) file.untold_since.reset();
  // Recompute the expected contents after a restart, because the client may have lost the values of deleted keys.
  if (is_new_run || is_new_life) file.key_changes.reset();
  if (is_new_life) file.allows_action = file.has_changed;
  if (is_new_life && file.untold_since) coverage_.reached("an agent restarted before it acted on a template's change");
  const auto found = host.files().find({key.first.alloc_id, key.second});
  if (found == host.files().end() || found->second == file.text) return;
  file.text = found->second;
  const bool acts = file.spec.change_mode == "restart" || file.spec.change_mode == "signal";
  if (acts && run != 0 && !is_new_run && file.text == file.sent && !file.untold_since) file.untold_since = at;
}

// The time limit stands still while the task waits for its turn. ROLL checks that the turn comes.
void TaskTemplates::follow_turn(NodeId node, TrueTime at, const core::world::TaskKey& key, File& file) const {
  if (!file.untold_since) return;
  const core::model::Allocation* const alloc = cluster_.agent(node)->client()->alloc(key.alloc_id);
  const bool waits =
      needs_turn(alloc, key.task, file.spec.dest_path) && alloc->task_states.at(key.task).restart_max_parallel > 0;
  if (std::exchange(file.awaits_turn, waits) || waits) file.untold_since = at;
}

void TaskTemplates::follow_keys(TrueTime at, File& file) const {
  const std::uint64_t changes = cluster_.world().consul_key_changes;
  if (file.key_changes == changes || file.spec.once || !file.spec.source_path.empty()) return;
  // Use the last value of a deleted key only if the file was up to date and exactly one key change has happened since.
  const TrueKeys keys(cluster_.world().consul_keys,
                      file.was_right && file.key_changes == changes - 1 ? file.keys : Keys{});
  static const std::array<std::string, 4> unknown{"env*", "mustEnv", "timestamp", "sprig_*"};
  const auto outcome = core::templates::render({.text = file.spec.embedded_tmpl,
                                                .left_delimiter = file.spec.left_delim,
                                                .right_delimiter = file.spec.right_delim,
                                                .denied = unknown,
                                                .source = &keys,
                                                .limits = {.steps = 10'000}});
  const auto* const rendered = outcome ? core::base::get_if<core::templates::Rendered>(&*outcome) : nullptr;
  file.expected = rendered != nullptr && !rendered->used.empty() ? std::optional(rendered->text) : std::nullopt;
  file.keys = keys.used;
  file.uses_deleted_key = keys.uses_deleted_key;
  file.key_changes = changes;
  file.was_right = false;
  file.expected_since = at;
}

std::optional<std::string> TaskTemplates::overdue(NodeId node, TrueTime at, File& file) {
  if (file.run == 0) return std::nullopt;
  const TrueTime calm_since = std::max(nodes_.at(node).calm_since, cluster_.world().runs_since(node));
  const bool restarts = file.spec.change_mode == "restart";
  if (file.untold_since && at - std::max(*file.untold_since, calm_since) >
                               file.spec.splay + (restarts ? file.time_to_end : core::Duration{}) + template_slack)
    return fmt::format("has changed, but its task was not {}", restarts ? "restarted" : "signalled");
  follow_keys(at, file);
  if (!file.expected) return std::nullopt;
  if (file.text == file.expected) {
    if (file.uses_deleted_key) coverage_.reached("a template kept the value of a deleted key");
    file.was_right = true;
    file.expected_since = at;
  }
  const core::Duration wait = file.spec.wait.value_or(core::model::WaitConfig{}).min.value_or(core::Duration{});
  if (judged(at - std::max(file.expected_since, calm_since) <= wait + template_slack)) return std::nullopt;
  return fmt::format("contains \"{}\", but the Consul keys render as \"{}\"", file.text.value_or(""), *file.expected);
}

std::optional<Violation> TaskTemplates::saw(NodeId node, TrueTime at, const core::world::Effects& effects,
                                            bool has_faults) {
  const auto violation = [&](const std::string& what) {
    return Violation{"TEMPLATES", at, fmt::format("on {}: {}", cluster_.name(node), what), node};
  };
  if (const auto own = nodes_.find(node); own != nodes_.end()) {
    if (has_faults) own->second.calm_since = at;
    const auto& folders = cluster_.world().host(node).folders();
    std::erase_if(own->second.files, [&](const auto& entry) { return !folders.contains(entry.first.first.alloc_id); });
    for (auto& [key, file] : own->second.files) {
      look_at_host(node, at, key, file);
      follow_turn(node, at, key.first, file);
      if (const auto wrong = overdue(node, at, file))
        return violation(fmt::format("{} of allocation {} {}", key.second, key.first.alloc_id, *wrong));
    }
  }
  for (const core::world::Effect& effect : effects) {
    if (const auto* const write = core::base::get_if<core::world::WriteTaskFile>(&effect)) note_write(node, *write);
    const auto* const logged = core::base::get_if<core::world::Logged>(&effect);
    if (logged == nullptr || logged->message != core::log_line::task_event || !nodes_.contains(node)) continue;
    if (const auto wrong = note_action(node, *logged)) return violation(*wrong);
  }
  return std::nullopt;
}

void TaskTemplates::signalled(NodeId node, TrueTime at, const core::world::TaskKey& key) {
  const auto own = nodes_.find(node);
  if (own == nodes_.end()) return;
  for (auto& [name, file] : own->second.files) {
    if (name.first != key || file.spec.change_mode != "signal") continue;
    look_at_host(node, at, name, file);
    file.untold_since.reset();
  }
}

}  // namespace simulator::checkers
