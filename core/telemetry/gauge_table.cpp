#include "core/telemetry/gauge_table.hpp"

#include <utility>

#include "core/telemetry/naming.hpp"

namespace core::telemetry {

GaugeTable::GaugeTable(std::span<const std::string_view> names, const Config& config, const std::string& node_name) {
  for (std::size_t source = 0; source < names.size(); ++source) {
    for (base::Metric& allowed : named({base::Metric::gauge_of(std::string(names[source]), 0)}, config, node_name)) {
      names_.push_back(std::move(allowed.name));
      sources_.push_back(source);
      common_ = std::move(allowed.labels);
    }
  }
}

void GaugeTable::reserve(std::size_t rows) {
  constexpr std::size_t usual_labels = 3;
  constexpr std::size_t usual_bytes = 64;
  text_.reserve(rows * usual_bytes);
  labels_.reserve(rows * usual_labels);
  row_ends_.reserve(rows);
  values_.reserve(rows * names_.size());
}

void GaugeTable::add_row(std::span<const Label> labels, std::span<const std::int32_t> values) {
  if (names_.empty()) return;
  for (const Label& label : labels) labels_.push_back({label.name, text_.append(label.value).size()});
  row_ends_.push_back(labels_.size());
  for (const std::size_t source : sources_) values_.push_back(values[source]);
}

void GaugeTable::each_label(std::size_t row, base::FunctionRef<void(const Label&)> visit) const {
  auto common = common_.begin();
  for (std::size_t at = row == 0 ? 0 : row_ends_[row - 1]; at < row_ends_[row]; ++at) {
    for (; common != common_.end() && common->first < labels_[at].name; ++common)
      visit({common->first.c_str(), common->second});
    const std::size_t begin = at == 0 ? 0 : labels_[at - 1].end;
    visit({labels_[at].name, std::string_view(text_).substr(begin, labels_[at].end - begin)});
  }
  for (; common != common_.end(); ++common) visit({common->first.c_str(), common->second});
}

std::vector<base::Metric> GaugeTable::metrics() const {
  std::vector<base::Metric> out;
  out.reserve(values_.size());
  for (std::size_t row = 0; row < rows(); ++row) {
    base::Metric::Labels labels;
    each_label(row, [&](const Label& label) { labels.emplace(label.name, label.value); });
    for (std::size_t column = 0; column < names_.size(); ++column)
      out.push_back(base::Metric::gauge_of(names_[column], value(row, column), labels));
  }
  return out;
}

}  // namespace core::telemetry
