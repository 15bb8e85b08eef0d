#include "io-real/telemetry/event_trace.hpp"

#include <variant>

#include <fmt/format.h>
#include <boost/core/demangle.hpp>

namespace io_real::telemetry {

void EventTrace::add(const core::world::Event& event, core::Instant from, core::Instant to, std::size_t effects) {
  const std::type_info* const kind = core::base::visit([]<class T>(const T&) { return &typeid(T); }, event);
  const std::scoped_lock lock(mutex_);
  if (recording_ && spans_.size() < max_spans) spans_.push_back({kind, from, to, effects});
}

std::string EventTrace::finish() {
  std::vector<Span> spans;
  {
    const std::scoped_lock lock(mutex_);
    spans.swap(spans_);
    recording_ = false;
  }
  const auto microseconds = [](core::Duration time) { return static_cast<double>(time.count()) / 1000; };
  std::string out = R"({"traceEvents":[{"name":"thread_name","ph":"M","pid":1,"tid":1,"args":{"name":"event loop"}})";
  for (const Span& span : spans) {
    const std::string name = boost::core::demangle(span.kind->name());
    out += ",\n";
    out += fmt::format(R"({{"name":"{}","ph":"X","pid":1,"tid":1,"ts":{:.3f},"dur":{:.3f},"args":{{"effects":{}}}}})",
                       name.substr(name.rfind(':') + 1), microseconds(span.from - spans.front().from),
                       microseconds(span.to - span.from), span.effects);
  }
  return out + fmt::format("],\"truncated\":{}}}\n", spans.size() == max_spans);
}

}  // namespace io_real::telemetry
