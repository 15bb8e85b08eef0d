#include "core/agent/streams/monitors.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/world/log_text.hpp"

namespace core::agent {
namespace {

std::string json_line(const world::Logged& line, WallTime now) {
  boost::json::object object{{"@level", describe::text_of(line.level)},
                             {"@message", line.message},
                             {"@module", line.module},
                             {"@timestamp", describe::wall_time_text(now)}};
  for (const world::LogField& field : line.fields) object[field.key] = field.value;
  return base::valid_utf8(boost::json::serialize(object)) + "\n";
}

std::string plain_line(const world::Logged& line, WallTime now) {
  std::string level = "[" + describe::text_of(line.level) + "]";
  for (char& c : level) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return fmt::format("{} {:<7} {}\n", describe::wall_time_text(now), level, world::log_text(line));
}

std::string monitor_frame(const api::MonitorLogs& monitor, const world::Logged& line, WallTime now) {
  std::string text = monitor.json ? json_line(line, now) : plain_line(line, now);
  if (monitor.plain) return text;
  return boost::json::serialize(boost::json::object{{"Data", describe::to_base64(text)}});
}

}  // namespace

void Monitors::filter_lines(Turn& turn, std::size_t from) {
  for (std::size_t at = from; at < turn.out.size() && !monitors_.empty(); ++at) {
    if (!base::holds_alternative<world::Logged>(turn.out[at])) continue;
    const world::Logged line = base::get<world::Logged>(turn.out[at]);  // copied, because `turn.out` may grow
    for (const auto& [caller, monitor] : monitors_)
      if (line.level >= monitor.level) replies_.stream(turn, caller, monitor_frame(monitor, line, turn.now.wall), true);
  }
  const auto is_below_level = [&](const world::Effect& effect) {
    const auto* line = base::get_if<world::Logged>(&effect);
    return line != nullptr && line->level < level_;
  };
  turn.out.erase(std::remove_if(turn.out.begin() + static_cast<std::ptrdiff_t>(from), turn.out.end(), is_below_level),
                 turn.out.end());
}

void Monitors::on(Turn& turn, const Routed<api::MonitorLogs>& routed) {
  monitors_.emplace(routed.request.caller, routed.what);
  replies_.answer(turn, routed.request.caller,
                  {200, {{"Content-Type", routed.what.plain ? "text/plain" : "application/json"}}, ""}, true);
}

void Monitors::on(Turn&, const CallersLeft& left) {
  std::erase_if(monitors_, [&](const auto& entry) { return left.includes(entry.first); });
}

// Closes the streams before exit, so that readers see a normal end of stream instead of a broken connection.
void Monitors::on(Turn& turn, const Exiting&) {
  for (const auto& [caller, monitor] : std::exchange(monitors_, {})) replies_.stream(turn, caller, "", false);
}

}  // namespace core::agent
