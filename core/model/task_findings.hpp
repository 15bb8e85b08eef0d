// A finding is a fact about a task that its client has tested, such as a mount whose source is missing. It travels as
// a task event with one of the keys in event_details.hpp, and holds until a later event has the same key.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/model/allocation.hpp"
#include "core/model/event_details.hpp"

namespace core::model {

/// Returns "" if the event is not a finding.
std::string_view finding_key(const TaskEvent& event);

/// The findings that have not been withdrawn, by key. The packed events of a task without findings are not unpacked.
std::map<std::string, TaskEvent> open_findings(const TaskState& task);

}  // namespace core::model
