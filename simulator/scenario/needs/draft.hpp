// A scenario that is being written, and its YAML text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "core/base/time.hpp"

namespace simulator::trial {

struct Draft {
  struct Entry {
    core::Duration at{};  // whole milliseconds
    boost::json::object action{};
    std::string comment{};  // one line, printed above the entry
  };

  boost::json::object keys{};   // all top-level keys except `timeline`, `until` and `files`
  boost::json::object files{};  // by name: text
  std::vector<Entry> timeline{};
  /// What was made up because the job file does not say it. Each is a sentence without its full stop.
  std::vector<std::string> assumptions{};

  std::string text(core::Duration until) const;
};

/// Returns the object under `key`, and adds an empty one if there is none.
boost::json::object& block(boost::json::object& parent, std::string_view key);

/// A value as YAML on one line.
std::string flow_text(const boost::json::value& value);
/// A duration as scenarios write it: "75s" or "1500ms".
std::string scenario_duration(core::Duration duration);

/// Joins the words of an `operator` command, and quotes those that need it.
std::string command_line(const std::vector<std::string>& words);

}  // namespace simulator::trial
