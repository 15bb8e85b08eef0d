// Writes, deletes and locks variables. Their items arrive encrypted, and a root key is kept while any variable uses it,
// so every variable stays readable.
#include <utility>

#include <fmt/format.h>

#include "core/state/apply.hpp"
#include "core/state/watch.hpp"

namespace core::state {

using model::VariableChange;

Apply::Error Apply::check_variable(const ChangeVariable& command, const model::Variable* before) {
  const model::Variable& next = command.variable;
  const VariableChange change = command.change;
  const std::uint64_t stored_index = before != nullptr ? before->modify_index : 0;
  const bool compares = change == VariableChange::cas || change == VariableChange::remove_cas ||
                        (change == VariableChange::reseal && before != nullptr);
  if (compares && next.modify_index != stored_index)
    return with_code(ErrorCode::conflict,
                     fmt::format("cas error: requested index {}; found index {}", next.modify_index, stored_index));
  if (!next.key_id.empty() && tables_.rows<RootKeys>().find(next.key_id) == nullptr)
    return fmt::format("root key {} not found", next.key_id);

  const bool requires_lock = change == VariableChange::release_lock || change == VariableChange::renew_lock ||
                             change == VariableChange::expire_lock || change == VariableChange::reseal;
  if (requires_lock && before == nullptr) return "variable doesn't exist";
  if (change == VariableChange::reseal) return {};
  const std::string held_by = before != nullptr ? before->lock.id : "";
  if (requires_lock && held_by.empty()) return "variable is not locked";
  const bool is_late = change == VariableChange::renew_lock && before->lock.free_at.is_set();
  if ((!held_by.empty() && next.lock.id != held_by) || is_late)
    return with_code(ErrorCode::conflict, "variable is locked by another holder");
  return {};
}

Apply::Error Apply::on(const ChangeVariable& command) {
  model::Variable next = command.variable;
  if (auto error = check_id("variable namespace", next.namespace_); !error.empty()) return error;
  if (auto error = check_id("variable path", next.path); !error.empty()) return error;
  const std::string key = Variables::key(next);
  const auto* const row = tables_.rows<Variables>().find(key);
  const Ref<model::Variable> before = row != nullptr ? row->value : nullptr;
  if (auto error = check_variable(command, before.get()); !error.empty()) return error;
  record_variable(command, before.get());

  const VariableChange change = command.change;
  if (change == VariableChange::renew_lock) return {};
  if (change == VariableChange::reseal || change == VariableChange::expire_lock) {
    model::Variable same = *before;
    if (change == VariableChange::expire_lock) {
      same.lock.free_at = command.time + same.lock.lock_delay;
    } else {
      same.data = std::move(next.data);
      same.key_id = std::move(next.key_id);
    }
    tables_.put<Variables>(std::make_shared<const model::Variable>(std::move(same)));
    return {};
  }
  touch(watch::row<Variables>(key));
  touch_table(Table::variables);
  if (change == VariableChange::remove || change == VariableChange::remove_cas) {
    tables_.erase<Variables>(key);
    return {};
  }
  // Keep the stored items if the command has none (as when it only acquires a lock), or if it releases a lock.
  if (before != nullptr && (next.data.data.empty() || change == VariableChange::release_lock)) {
    next.data = before->data;
    next.key_id = before->key_id;
  }
  if (change != VariableChange::acquire_lock)
    next.lock = change == VariableChange::release_lock || before == nullptr ? model::VariableLock{} : before->lock;
  next.create_index = before != nullptr ? before->create_index : index_;
  next.create_time = before != nullptr ? before->create_time : command.time;
  next.modify_index = index_;
  next.modify_time = command.time;
  tables_.put<Variables>(std::make_shared<const model::Variable>(std::move(next)));
  return {};
}

Apply::Error Apply::check_is_unused(const std::string& key_id) const {
  const auto* const row = tables_.rows<RootKeys>().find(key_id);
  if (row == nullptr) return {};
  if (row->value->state == model::RootKeyState::active) return "active root key cannot be deleted - call rotate first";
  bool used = false;
  for_each_prefixed(tables_.rows<Variables>(), "", [&](const auto& one) {
    used = one.value->key_id == key_id;
    return !used;
  });
  return used ? "root key in use, cannot delete" : "";
}

}  // namespace core::state
