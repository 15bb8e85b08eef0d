// Gauges that have the same names for many sets of labels, such as the summaries of all task groups. The formats write
// them straight from the table, because a base::Metric for each would take thirty times the memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/function_ref.hpp"
#include "core/base/metric.hpp"
#include "core/telemetry/config.hpp"

namespace core::telemetry {

class GaugeTable {
 public:
  struct Label {
    const char* name = nullptr;  // a string literal that is also valid in Prometheus
    std::string_view value;
  };

  /// The names are exported and filtered as by named().
  GaugeTable(std::span<const std::string_view> names, const Config& config, const std::string& node_name);

  /// Makes room for about so many rows.
  void reserve(std::size_t rows);
  /// `labels` are sorted by name, and there is at least one. `values` has one value for each name that the constructor
  /// got.
  void add_row(std::span<const Label> labels, std::span<const std::int32_t> values);

  /// The exported names that the filter allows.
  const std::vector<std::string>& names() const { return names_; }
  std::size_t rows() const { return row_ends_.size(); }
  /// `column` is an index into names().
  std::int32_t value(std::size_t row, std::size_t column) const { return values_[row * names_.size() + column]; }
  /// Visits a row's labels in the order of their names.
  void each_label(std::size_t row, base::FunctionRef<void(const Label&)> visit) const;
  /// Returns a metric for each gauge, row by row.
  std::vector<base::Metric> metrics() const;

 private:
  struct StoredLabel {
    const char* name;
    std::size_t end;  // of its value in `text_`
  };

  std::vector<std::string> names_;
  std::vector<std::size_t> sources_;  // the position of each of `names_` among the constructor's names
  base::Metric::Labels common_;       // the labels that named() adds
  std::string text_;
  std::vector<StoredLabel> labels_;
  std::vector<std::size_t> row_ends_;  // in `labels_`
  std::vector<std::int32_t> values_;
};

}  // namespace core::telemetry
