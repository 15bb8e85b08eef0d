#include "core/telemetry/summary.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/telemetry/naming.hpp"

namespace core::telemetry {
namespace {

namespace json = boost::json;
using Kind = base::Metric::Kind;

double mean_of(const base::Tally& value) { return value.count == 0 ? 0 : value.sum / static_cast<double>(value.count); }

double deviation_of(const base::Tally& value) {
  if (value.count < 2) return 0;
  const auto n = static_cast<double>(value.count);
  return std::sqrt(std::max(0.0, (n * value.squares - value.sum * value.sum) / (n * (n - 1))));
}

json::object metric_json(const base::Metric& metric, Duration span) {
  const base::Tally& value = metric.value;
  json::object labels;
  for (const auto& [name, text] : metric.labels) labels[name] = text;
  if (metric.kind == Kind::gauge) return {{"Name", metric.name}, {"Value", value.sum}, {"Labels", std::move(labels)}};
  const double rate = span <= Duration{} ? 0 : value.sum / std::chrono::duration<double>(span).count();
  return {
      {"Name", metric.name},        {"Count", value.count}, {"Rate", rate},           {"Sum", value.sum},
      {"Min", value.least},         {"Max", value.most},    {"Mean", mean_of(value)}, {"Stddev", deviation_of(value)},
      {"Labels", std::move(labels)}};
}

// Formats a time like Go: "2026-11-22 12:16:20 +0000 UTC".
std::string timestamp(WallTime time) {
  if (time.is_set()) time.unix_ns -= time.unix_ns % 1'000'000'000;
  std::string text = describe::wall_time_text(time);
  std::ranges::replace(text, 'T', ' ');
  if (text.ends_with('Z')) text.pop_back();
  return text + " +0000 UTC";
}

}  // namespace

json::value summary_json(const Summary& summary) {
  const auto all = [&](Kind kind) {
    json::array out;
    for (const base::Metric& metric : summary.metrics)
      if (metric.kind == kind) out.push_back(metric_json(metric, summary.span));
    return out;
  };
  return json::object{{"Timestamp", timestamp(summary.at)}, {"Gauges", all(Kind::gauge)},
                      {"PrecisionGauges", json::array{}},   {"Points", json::array{}},
                      {"Counters", all(Kind::counter)},     {"Samples", all(Kind::sample)}};
}

std::string summary_text(const Summary& summary) {
  const std::string at = timestamp(summary.at);
  std::string out;
  for (const base::Metric& metric : summary.metrics) {
    const base::Tally& value = metric.value;
    std::string name = flat_name(metric);
    std::ranges::replace_if(name, [](unsigned char c) { return c <= ' '; }, '_');
    if (metric.kind == Kind::gauge)
      out += fmt::format("[{}][G] '{}': {:.3f}\n", at, name, value.sum);
    else if (value.count > 0)
      out += fmt::format("[{}][{}] '{}': Count: {} Min: {:.3f} Mean: {:.3f} Max: {:.3f} Stddev: {:.3f} Sum: {:.3f}\n",
                         at, metric.kind == Kind::counter ? 'C' : 'S', name, value.count, value.least, mean_of(value),
                         value.most, deviation_of(value), value.sum);
  }
  return out;
}

}  // namespace core::telemetry
