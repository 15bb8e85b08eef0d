#include "core/telemetry/prometheus.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include <fmt/format.h>

#include "core/base/utf8.hpp"

namespace core::telemetry {
namespace {

std::string prometheus_name(std::string name) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  for (char& c : name) {
    const bool fits = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c);
    if (!fits) c = '_';
  }
  // Names that begin with two underscores are reserved.
  if (name.empty() || is_digit(name.front()) || name.starts_with("__")) name.insert(0, "key_");
  return name;
}

std::string prometheus_value(const std::string& text) {
  std::string out;
  for (const char c : base::valid_utf8(text)) {
    if (c == '\\' || c == '"' || c == '\n') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
  return out;
}

std::string label_list(const base::Metric::Labels& labels) {
  base::Metric::Labels valid;
  for (const auto& [name, value] : labels) {
    // A sanitized label name must not overwrite an existing label.
    const std::string renamed = prometheus_name(name);
    if (renamed == name || !labels.contains(renamed)) valid.emplace(renamed, prometheus_value(value));
  }
  std::string out;
  for (const auto& [name, value] : valid) out += fmt::format("{}{}=\"{}\"", out.empty() ? "" : ",", name, value);
  return out;
}

std::string series_lines(const std::string& name, const std::string& labels, const base::Metric& metric) {
  const std::string braced = labels.empty() ? "" : "{" + labels + "}";
  if (metric.kind != base::Metric::Kind::sample) return fmt::format("{}{} {}\n", name, braced, metric.value.sum);
  std::string out;
  std::vector<float> sorted = metric.latest;
  std::ranges::sort(sorted);
  if (!sorted.empty())
    for (const unsigned percent : {50U, 90U, 99U})
      out += fmt::format("{}{{{}{}quantile=\"{}\"}} {}\n", name, labels, labels.empty() ? "" : ",", percent / 100.0,
                         sorted[(sorted.size() * percent - 1) / 100]);
  return out + fmt::format("{0}_sum{1} {2}\n{0}_count{1} {3}\n", name, braced, metric.value.sum, metric.value.count);
}

std::string_view prometheus_type(base::Metric::Kind kind) {
  if (kind == base::Metric::Kind::gauge) return "gauge";
  return kind == base::Metric::Kind::counter ? "counter" : "summary";
}

}  // namespace

std::string prometheus_text(const std::vector<base::Metric>& metrics) {
  std::map<std::string, std::map<std::string, const base::Metric*>> families;  // keyed by name, then by labels
  for (const base::Metric& metric : metrics) {
    auto& family = families[prometheus_name(metric.name)];
    if (family.empty() || family.begin()->second->kind == metric.kind)
      family.emplace(label_list(metric.labels), &metric);
  }
  std::string out;
  for (const auto& [name, family] : families) {
    out += fmt::format("# HELP {0} {0}\n# TYPE {0} {1}\n", name, prometheus_type(family.begin()->second->kind));
    for (const auto& [labels, metric] : family) out += series_lines(name, labels, *metric);
  }
  return out;
}

}  // namespace core::telemetry
