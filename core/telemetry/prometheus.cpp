#include "core/telemetry/prometheus.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <numeric>
#include <optional>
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

void append_label_value(std::string& out, std::string_view text) {
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; })) {
    out += text;
    return;
  }
  for (const char c : base::valid_utf8(std::string(text))) {
    if (c == '\\' || c == '"' || c == '\n') out += '\\';
    out += c == '\n' ? 'n' : c;
  }
}

std::string label_list(const base::Metric::Labels& labels) {
  base::Metric::Labels valid;
  for (const auto& [name, value] : labels) {
    // A sanitized label name must not overwrite an existing label.
    const std::string renamed = prometheus_name(name);
    if (renamed == name || !labels.contains(renamed)) valid.emplace(renamed, value);
  }
  std::string out;
  for (const auto& [name, value] : valid) {
    out.append(out.empty() ? "" : ",").append(name).append("=\"");
    append_label_value(out, value);
    out += '"';
  }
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

/// The rows of a table in the order of their labels, which are formatted once for all of its gauges.
class TableSeries {
 public:
  explicit TableSeries(const GaugeTable& table) : table_(table), rows_(table.rows()) {
    for (std::size_t row = 0; row < table.rows(); ++row) {
      table.each_label(row, [&](const GaugeTable::Label& label) {
        text_.append(text_.size() == ends_.back() ? "" : ",").append(label.name).append("=\"");
        append_label_value(text_, label.value);
        text_ += '"';
      });
      ends_.push_back(text_.size());
    }
    std::iota(rows_.begin(), rows_.end(), std::size_t{0});
    const auto labels_of = [this](std::size_t row) { return labels(row); };
    if (!std::ranges::is_sorted(rows_, {}, labels_of)) std::ranges::stable_sort(rows_, {}, labels_of);
    rows_.erase(std::ranges::unique(rows_, {}, labels_of).begin(), rows_.end());
  }

  std::size_t max_size(const std::string& name) const { return text_.size() + rows_.size() * (name.size() + 16); }

  void append(std::string& out, const std::string& name, std::size_t column) const {
    const std::string head = name + '{';
    std::array<char, 16> tail{'}', ' '};
    for (const std::size_t row : rows_) {
      char* const end = std::to_chars(&tail[2], &tail.back(), table_.value(row, column)).ptr;
      *end = '\n';
      out.append(head).append(labels(row)).append(tail.data(), static_cast<std::size_t>(end + 1 - tail.data()));
    }
  }

 private:
  std::string_view labels(std::size_t row) const {
    return std::string_view(text_).substr(ends_[row], ends_[row + 1] - ends_[row]);
  }

  const GaugeTable& table_;
  std::vector<std::size_t> rows_;
  std::string text_;
  std::vector<std::size_t> ends_{0};
};

struct Family {
  base::Metric::Kind kind = base::Metric::Kind::gauge;
  std::map<std::string, const base::Metric*> series{};  // by labels
  std::optional<std::size_t> column{};                  // of the table
};

}  // namespace

std::string prometheus_text(const std::vector<base::Metric>& metrics) { return prometheus_text(metrics, nullptr); }

std::string prometheus_text(const std::vector<base::Metric>& metrics, const GaugeTable* table) {
  std::map<std::string, Family> families;
  std::optional<TableSeries> of_table;
  std::size_t size = 0;
  if (table != nullptr && table->rows() > 0) {
    of_table.emplace(*table);
    for (std::size_t column = 0; column < table->names().size(); ++column) {
      const std::string name = prometheus_name(table->names()[column]);
      families[name].column = column;
      size += of_table->max_size(name);
    }
  }
  for (const base::Metric& metric : metrics) {
    Family& family = families.try_emplace(prometheus_name(metric.name), Family{metric.kind}).first->second;
    if (family.kind == metric.kind) family.series.emplace(label_list(metric.labels), &metric);
  }
  std::string out;
  out.reserve(size + 1024 * metrics.size());
  for (const auto& [name, family] : families) {
    out += fmt::format("# HELP {0} {0}\n# TYPE {0} {1}\n", name, prometheus_type(family.kind));
    for (const auto& [labels, metric] : family.series) out += series_lines(name, labels, *metric);
    if (of_table && family.column) of_table->append(out, name, *family.column);
  }
  return out;
}

}  // namespace core::telemetry
