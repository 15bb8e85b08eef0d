#include "core/model/task_findings.hpp"

namespace core::model {

std::string_view finding_key(const TaskEvent& event) {
  for (const auto& [key, value] : event.details)
    if (key.starts_with(event_detail::finding_prefix)) return key;
  return {};
}

std::map<std::string, TaskEvent> open_findings(const TaskState& task) {
  std::map<std::string, TaskEvent> out;
  const auto read = [&](const auto& events) {
    for (const TaskEvent& event : events) {
      const std::string key(finding_key(event));
      if (key.empty()) continue;
      if (event.details.at(key).empty())
        out.erase(key);
      else
        out.insert_or_assign(key, event);
    }
  };
  const std::string_view packed = CompactList<TaskEvent>::packing()->bytes(&task.events);
  if (packed.empty()) {
    read(task.events);
  } else if (packed.contains(event_detail::finding_prefix)) {
    CompactList<TaskEvent> copy = task.events;  // so that the state's own list stays packed
    read(copy.write());
  }
  return out;
}

}  // namespace core::model
