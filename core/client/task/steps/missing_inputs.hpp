// The task event of templates and secrets that wait for their inputs.
#pragma once

#include <span>
#include <string>

#include "core/client/task/task_event.hpp"
#include "core/model/event_details.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// `names` is the list of `awaited` as the event shows it.
inline model::TaskEvent missing_inputs_event(const std::string& names, std::span<const templates::Dependency> awaited) {
  model::TaskEvent event = task_event::of_source("Template", "Missing: " + names);
  event.details[model::event_detail::missing] = names;
  for (const templates::Dependency& dependency : awaited) {
    if (dependency.kind != templates::Dependency::Kind::nomad_variable || dependency.may_be_absent) continue;
    if (!dependency.region.empty()) continue;  // the servers can look only at their own region
    event.details[model::event_detail::missing_variable] = dependency.subject;
    event.details[model::event_detail::missing_variable_namespace] = dependency.name_space;
    break;
  }
  return event;
}

}  // namespace core::client
