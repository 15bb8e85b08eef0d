// Task lifecycle rules: when a task may start and when it is killed, relative to the rest of its group.
#pragma once

#include <string_view>

#include "core/model/job.hpp"

namespace core::client {

/// `hook` is "prestart", "poststart", "poststop", or "" for a main task.
inline bool has_hook(const model::Task& task, std::string_view hook) {
  return task.lifecycle ? task.lifecycle->hook == hook : hook.empty();
}
inline bool is_poststop(const model::Task& task) { return has_hook(task, "poststop"); }
inline bool is_sidecar(const model::Task& task) {
  return task.lifecycle && task.lifecycle->sidecar && !is_poststop(task);
}

/// The kill order is: leader, other tasks, sidecars, then poststop tasks if they are killed at all.
inline int kill_order(const model::Task& task) {
  if (is_poststop(task)) return 3;
  if (task.leader) return 0;
  return is_sidecar(task) ? 2 : 1;
}

}  // namespace core::client
