#include "simulator/rules/tasks/rendered.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "simulator/rules/checker.hpp"

namespace simulator::checkers {
namespace {

class Rendered final : public Rule {
 public:
  explicit Rendered(const Cluster& cluster) : cluster_(cluster) {}

  std::optional<Violation> client_handled(const Handled& step) override {
    for (const core::world::Effect& effect : step.effects)
      if (const auto* const write = core::base::get_if<core::world::WriteTaskFile>(&effect); write && !write->is_trial)
        if (const Wrong wrong = judge_write(step.node, *write))
          return Violation{"RENDERED", step.at,
                           fmt::format("{} of allocation {} {}", write->path, write->key.alloc_id, *wrong), step.node};
    return std::nullopt;
  }

  std::optional<Violation> task_launching(const TaskLaunch& start) override {
    const core::model::Task* const task = task_in(start.alloc, start.launch.key);
    if (task == nullptr || !task->dispatch_payload) return std::nullopt;
    const auto sent = start.alloc->job->meta.find("sim_payload");
    if (sent == start.alloc->job->meta.end()) return std::nullopt;
    const auto& files = cluster_.world().host(start.node).files();
    const auto file = files.find({start.alloc->id, task->name + "/local/" + task->dispatch_payload->file});
    if (judged(file != files.end() && file->second == sent->second)) return std::nullopt;
    return Violation{"RENDERED", start.at,
                     fmt::format("task {} of {} starts without its payload", task->name, start.alloc->name),
                     start.node};
  }

 private:
  static const core::model::Task* task_in(const core::model::Allocation* alloc, const core::world::TaskKey& key) {
    const auto* const group = alloc != nullptr && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
    return group == nullptr ? nullptr : group->find_task(key.task);
  }

  Wrong judge_write(NodeId node, const core::world::WriteTaskFile& write) const {
    const core::model::Task* const task = task_in(cluster_.agent(node)->client()->alloc(write.key.alloc_id), write.key);
    const auto is_its = [&](const core::model::Template& one) {
      return task->name + '/' + one.dest_path == write.path;
    };
    if (task == nullptr || std::ranges::count_if(task->templates, is_its) != 1) return std::nullopt;
    const core::model::Template& spec = *std::ranges::find_if(task->templates, is_its);
    const std::string perms = spec.perms.empty() ? "644" : spec.perms;
    if (judged(write.mode != core::base::parse_number<std::uint32_t>(perms, 8)))
      return fmt::format("has the mode {:o} instead of {}", write.mode, perms);
    if (write.uid != spec.uid || write.gid != spec.gid) return "has the wrong owner";
    const bool has_actions = spec.embedded_tmpl.contains(spec.left_delim.empty() ? "{{" : spec.left_delim);
    if (spec.source_path.empty() && !has_actions && write.bytes != spec.embedded_tmpl)
      return "differs from its template, which has no actions";
    return write.path.ends_with(".sim-facts") ? judge_cases(write.bytes) : std::nullopt;
  }

  static Wrong judge_cases(std::string_view text) {
    constexpr std::string_view equals = "<=>";
    constexpr std::string_view case_end = ";;";
    for (std::size_t end = text.find(case_end); end != std::string_view::npos; end = text.find(case_end)) {
      std::string_view one = text.substr(0, end);
      text.remove_prefix(end + case_end.size());
      if (one.starts_with('\n')) one.remove_prefix(1);
      const std::size_t middle = one.find(equals);
      if (middle == std::string_view::npos || judged(one.substr(0, middle) != one.substr(middle + equals.size())))
        return fmt::format("has a case whose sides differ: {}", one);
    }
    return std::nullopt;
  }

  const Cluster& cluster_;
};

}  // namespace

std::unique_ptr<Rule> make_rendered(const Cluster& cluster) { return std::make_unique<Rendered>(cluster); }

}  // namespace simulator::checkers
