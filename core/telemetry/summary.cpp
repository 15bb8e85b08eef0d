#include "core/telemetry/summary.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/describe/json_text.hpp"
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

/// Returns the position in `summary.metrics` before which the table belongs.
std::size_t table_position(const Summary& summary) {
  std::size_t gauges = 0;
  for (std::size_t at = 0; at < summary.metrics.size(); ++at)
    if (summary.metrics[at].kind == Kind::gauge && gauges++ == summary.gauges_before_table) return at;
  return summary.metrics.size();
}

/// Writes the same text as a describe::JsonWriter, but formats each name, value and set of labels of the table once.
class SummaryWriter {
 public:
  explicit SummaryWriter(bool pretty) : pretty_(pretty) {}

  std::string write(const Summary& summary) && {
    out_ = '{' + key(1, "Timestamp") + text(1, json::string(timestamp(summary.at)));
    list("Gauges", summary, Kind::gauge);
    out_ += ',' + key(1, "PrecisionGauges") + "[]," + key(1, "Points") + "[]";
    list("Counters", summary, Kind::counter);
    list("Samples", summary, Kind::sample);
    out_ += line(0) + '}' + line(0);
    return std::move(out_);
  }

 private:
  std::string line(std::size_t depth) const { return pretty_ ? '\n' + std::string(4 * depth, ' ') : ""; }
  std::string key(std::size_t depth, std::string_view name) const {
    return fmt::format("{}\"{}\":{}", line(depth), name, pretty_ ? " " : "");
  }
  std::string text(std::size_t depth, const json::value& value) const {
    describe::JsonWriter writer(pretty_);
    writer.write(describe::view_of(value));
    std::string written = writer.finish();
    if (!pretty_) return written;
    written.pop_back();
    std::string indented;
    for (const char c : written) indented += c == '\n' ? line(depth) : std::string(1, c);
    return indented;
  }

  // Each item is followed by a comma, and the last comma is removed.
  void list(std::string_view name, const Summary& summary, Kind kind) {
    out_ += ',' + key(1, name) + '[';
    const std::size_t position = table_position(summary);
    for (std::size_t at = 0; at <= summary.metrics.size(); ++at) {
      if (at == position && kind == Kind::gauge && summary.table != nullptr) table(summary);
      if (at < summary.metrics.size() && summary.metrics[at].kind == kind)
        out_.append(line(2)).append(text(2, metric_json(summary.metrics[at], summary.span))).append(",");
    }
    if (out_.ends_with(',')) out_.replace(out_.size() - 1, 1, line(1));
    out_ += ']';
  }

  void table(const Summary& summary) {
    const GaugeTable& gauges = *summary.table;
    // A column's text up to the labels. It is formatted again only if its value differs from that of the row before.
    struct Column {
      std::string head;
      std::optional<std::int32_t> value{};
      std::string with_value{};
    };
    std::vector<Column> columns;
    for (const std::string& name : gauges.names())
      columns.push_back({line(2) + '{' + key(3, "Name") + text(3, json::string(name)) + ',' + key(3, "Value")});
    std::map<std::int32_t, std::string> values;
    const std::string labels_key = ',' + key(3, "Labels");
    const std::string end = line(3) + '}' + line(2) + "},";
    std::string tail;
    for (std::size_t row = 0; row < gauges.rows(); ++row) {
      tail = labels_key;
      add_labels(gauges, row, tail);
      tail += end;
      // Growing by doubling would copy megabytes. Memory that is not written costs nothing.
      if (row == 0)
        out_.reserve(out_.size() + 400 * summary.metrics.size() +
                     gauges.rows() * columns.size() *
                         (columns.front().head.size() + std::min<std::size_t>(tail.size(), 512) + 64));
      for (std::size_t at = 0; at < columns.size(); ++at) {
        Column& column = columns[at];
        if (const std::int32_t value = gauges.value(row, at); std::exchange(column.value, value) != value) {
          const auto [known, is_new] = values.try_emplace(value);
          if (is_new) known->second = text(3, static_cast<double>(value));
          column.with_value.assign(column.head).append(known->second);
        }
        out_.append(column.with_value).append(tail);
      }
    }
  }

  // Most labels are those of the row before, so their text is kept.
  void add_labels(const GaugeTable& gauges, std::size_t row, std::string& out) {
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
    std::size_t at = 0;
    gauges.each_label(row, [&](const GaugeTable::Label& label) {
      if (at == labels_.size()) labels_.emplace_back();
      WrittenLabel& known = labels_[at++];
      if (known.label.name != label.name) {
        known.text = (at == 1 ? '{' : ',') + key(4, label.name);
        known.key_bytes = known.text.size();
      }
      if (known.label.name != label.name || known.label.value != label.value) {
        known.label = label;
        known.text.resize(known.key_bytes);
        if (std::ranges::all_of(label.value, is_plain))
          known.text.append("\"").append(label.value).append("\"");
        else
          known.text += text(4, json::string(label.value));
      }
      out += known.text;
    });
  }

  struct WrittenLabel {
    GaugeTable::Label label;
    std::string text;
    std::size_t key_bytes = 0;
  };
  std::vector<WrittenLabel> labels_;
  bool pretty_;
  std::string out_;
};

}  // namespace

std::vector<base::Metric> all_metrics(const Summary& summary) {
  if (summary.table == nullptr) return summary.metrics;
  std::vector<base::Metric> out = summary.table->metrics();
  const auto position = summary.metrics.begin() + static_cast<std::ptrdiff_t>(table_position(summary));
  out.insert(out.begin(), summary.metrics.begin(), position);
  out.insert(out.end(), position, summary.metrics.end());
  return out;
}

std::string summary_json_text(const Summary& summary, bool pretty) { return SummaryWriter(pretty).write(summary); }

json::value summary_json(const Summary& summary) {
  const std::vector<base::Metric> metrics = all_metrics(summary);
  const auto all = [&](Kind kind) {
    json::array out;
    for (const base::Metric& metric : metrics)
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
  for (const base::Metric& metric : all_metrics(summary)) {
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
