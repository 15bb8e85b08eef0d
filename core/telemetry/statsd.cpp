#include "core/telemetry/statsd.hpp"

#include <string_view>

#include <fmt/format.h>

#include "core/telemetry/naming.hpp"

namespace core::telemetry {
namespace {

std::string without_separators(std::string text, std::string_view separators = ":|, ") {
  for (char& c : text)
    if (static_cast<unsigned char>(c) < ' ' || separators.contains(c)) c = '_';
  return text;
}

std::string tags_field(const base::Metric& metric, const Sink& sink) {
  std::string out;
  const auto add = [&](const std::string& tag) { out.append(out.empty() ? "|#" : ",").append(tag); };
  for (const std::string& tag : sink.tags) add(without_separators(tag, "|"));
  for (const auto& [name, value] : metric.labels)
    add(without_separators(name) + (value.empty() ? "" : ":") + without_separators(value));
  return out;
}

// Returns the value, type and sample rate of each statsd line that the metric needs.
std::vector<std::string> value_fields(const base::Metric& metric, Dialect dialect) {
  const base::Tally& value = metric.value;
  if (metric.kind == base::Metric::Kind::counter) return {fmt::format("{:f}|c", value.sum)};
  std::vector<std::string> out;
  if (metric.kind == base::Metric::Kind::gauge) {
    // statsd treats a negative gauge value as a decrement, so set the gauge to 0 first.
    if (value.sum < 0 && dialect == Dialect::statsd) out.emplace_back("0|g");
    out.push_back(fmt::format("{:f}|g", value.sum));
    return out;
  }
  const auto count = static_cast<double>(value.count);
  std::vector<double> values(metric.latest.begin(), metric.latest.end());
  if (values.empty() && value.count > 0) values.push_back(value.sum / count);
  const std::string rate =
      values.size() < value.count ? fmt::format("|@{:.9f}", static_cast<double>(values.size()) / count) : "";
  out.reserve(values.size());
  for (const double one : values) out.push_back(fmt::format("{:f}|ms{}", one, rate));
  return out;
}

}  // namespace

std::vector<std::string> statsd_packets(const std::vector<base::Metric>& deltas, const Sink& sink) {
  const bool has_tags = sink.dialect == Dialect::dogstatsd;
  std::vector<std::string> packets;
  for (const base::Metric& metric : deltas) {
    const std::string name = without_separators(has_tags ? metric.name : flat_name(metric));
    const std::string tags = has_tags ? tags_field(metric, sink) : "";
    for (const std::string& value : value_fields(metric, sink.dialect)) {
      const std::string line = fmt::format("{}:{}{}\n", name, value, tags);
      if (packets.empty() || packets.back().size() + line.size() > max_packet_bytes) packets.emplace_back();
      packets.back() += line;
    }
  }
  return packets;
}

}  // namespace core::telemetry
