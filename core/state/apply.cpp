#include "core/state/apply.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "core/state/restore.hpp"
#include "core/state/staged_restore.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

// Far above what admission lets through; bounds what one bad entry can make every key cost.
constexpr std::size_t max_id_bytes = 4096;
// JSON's numbers are exact up to here, and no log comes near.
constexpr std::uint64_t max_restored_index = std::uint64_t{1} << 53;
constexpr const char* index_conflict = "the autopilot configuration has been changed since it was read";

}  // namespace

Applied Apply::run(const Command& command) {
  command_ = &command;
  applied_.error = base::visit(
      [this](const auto& alternative) {
        if constexpr (requires { alternative.time; }) time_ = alternative.time;
        if constexpr (requires { alternative.author; }) author_ = alternative.author;
        return on(alternative);
      },
      command);
  if (!applied_.error.empty()) return std::move(applied_);
  flush_deployments();
  for (const auto& [key, change] : unsettled_jobs_) settle_job_status(key, change.eval_deleted);
  for (const auto& [key, change] : unsettled_jobs_) record_run_if_finished(key);
  record_command();
  flush_summaries();
  auto& touched = applied_.touched;
  std::sort(touched.begin(), touched.end());
  touched.erase(std::unique(touched.begin(), touched.end()), touched.end());
  return std::move(applied_);
}

Apply::Error Apply::on(const SetClusterMetadata& command) {
  if (command.starts_history && command.cluster_id.empty()) return {};
  if (auto error = check_id("cluster", command.cluster_id); !error.empty()) return error;
  if (!tables_.cluster_id().empty()) return "cluster ID is already set";
  tables_.put_cluster_id(command.cluster_id);
  touch_table(Table::cluster_meta);
  touch(watch::cluster_id());
  return {};
}

Apply::Error Apply::on(const SetAutopilotConfig& command) {
  const auto& stored = tables_.autopilot();
  if (command.enforce_index && *command.enforce_index != (stored != nullptr ? stored->modify_index : 0))
    return index_conflict;
  auto config = std::make_shared<model::AutopilotConfig>(command.config);
  config->create_index = stored != nullptr ? stored->create_index : index_;
  config->modify_index = index_;
  tables_.put(Ref<model::AutopilotConfig>(std::move(config)));
  touch_table(Table::autopilot);
  touch(watch::autopilot());
  return {};
}

Apply::Error Apply::on(const SetSchedulerConfig& command) {
  const auto* const row = tables_.rows<SchedulerConfigs>().find("config");
  if (command.enforce_index && *command.enforce_index != (row != nullptr ? row->value->modify_index : 0))
    return index_conflict;
  auto config = std::make_shared<model::SchedulerConfig>(command.config);
  config->create_index = row != nullptr ? row->value->create_index : index_;
  config->modify_index = index_;
  tables_.put<SchedulerConfigs>(std::move(config));
  touch_table(Table::scheduler_config);
  touch(watch::scheduler_config());
  return {};
}

Apply::Error Apply::on(const RestoreSnapshot& command) {
  const auto& parts = tables_.restore_parts();
  if (command.part != 0) {
    if (parts.empty() || parts.front()->restore_id != command.restore_id ||
        parts.front()->new_index != command.new_index)
      return "another restore has started, or leadership was lost during the restore";
    if (parts.size() != command.part)
      return fmt::format("received part {} of the snapshot, expected part {}", command.part, parts.size());
  } else if (!command.last || command.new_index == 0) {
    tables_.drop_restore_parts();
    if (command.restore_id.empty()) return {};
  }
  if (command.last) return replace_all(command);
  tables_.add_restore_part(
      std::make_shared<const RestorePart>(RestorePart{command.restore_id, command.entries, command.new_index}));
  return {};
}

namespace {

// Rows keep their indexes, which say what came after what. So `index` is raised above all of them: a saved state may be
// of a longer log than this one.
std::expected<Tables, std::string> restored_at_once(const Tables& current, const RestoreSnapshot& last,
                                                    std::uint64_t& index) {
  Restore restore;
  const auto add = [&](const std::vector<SnapshotEntry>& entries) -> std::string {
    for (const SnapshotEntry& entry : entries) {
      if (auto added = restore.add(as_restored_at(index, entry.record)); !added) return added.error();
      if (restore.index() > max_restored_index) return "the snapshot index is too large";
      index = std::max(index, restore.index() + 1);
    }
    return {};
  };
  for (const Ref<RestorePart>& part : current.restore_parts())
    if (auto error = add(part->entries); !error.empty()) return std::unexpected(error);
  if (auto error = add(last.entries); !error.empty()) return std::unexpected(error);
  return std::move(restore).finish_tables();
}

std::expected<Tables, std::string> restored_in_stages(Tables current, const RestoreSnapshot& last,
                                                      std::uint64_t& index) {
  if (last.new_index > max_restored_index) return std::unexpected("the snapshot index is too large");
  if (last.new_index < index) return std::unexpected("too many other writes were made during the restore");
  index = last.new_index;
  if (last.part == 0) current.drop_restore_parts();
  current.add_restore_part(std::make_shared<const RestorePart>(RestorePart{last.restore_id, last.entries, index}));
  return current.staged()->tables();
}

}  // namespace

Apply::Error Apply::replace_all(const RestoreSnapshot& last) {
  std::uint64_t index = index_;
  auto tables = last.new_index == 0 ? restored_at_once(tables_, last, index) : restored_in_stages(tables_, last, index);
  if (!tables) return tables.error();
  index_ = index;
  keep_trust(std::exchange(tables_, std::move(*tables)));
  tables_.drop_restore_parts();
  for (std::size_t table = 0; table < table_count; ++table) {
    if (table < common_table_count || tables_.index_of(static_cast<Table>(table)) != 0)
      touch_table(static_cast<Table>(table));
    touch(watch::any_row(static_cast<Table>(table)));
  }
  applied_.replaced = true;
  return {};
}

Apply::Error Apply::check_id(std::string_view what, std::string_view id) {
  if (id.empty()) return fmt::format("missing {} ID", what);
  if (id.size() > max_id_bytes) return fmt::format("{} ID is longer than {} bytes", what, max_id_bytes);
  // NUL parts the keys of the tables.
  if (id.find('\0') != std::string_view::npos) return fmt::format("{} ID contains a NUL byte", what);
  return {};
}

Apply::Error Apply::check_evals(const std::vector<model::Evaluation>& evals) {
  for (const auto& eval : evals) {
    if (auto error = check_id("evaluation", eval.id); !error.empty()) return error;
    if (auto error = check_id("evaluation namespace", eval.namespace_); !error.empty()) return error;
    // The core jobs of garbage collection and the like carry what they are for as their job id.
    if (auto error = check_id("evaluation job", eval.job_id); !error.empty()) return error;
  }
  return {};
}

}  // namespace core::state
