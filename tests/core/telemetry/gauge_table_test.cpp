// A table of gauges is written as its gauges would be one by one.
#include "core/telemetry/gauge_table.hpp"

#include <array>
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "core/describe/json_text.hpp"
#include "core/telemetry/prometheus.hpp"
#include "core/telemetry/summary.hpp"

namespace core::telemetry {
namespace {

Summary summary_with_table(const Config& config) {
  const auto table = std::make_shared<GaugeTable>(std::array<std::string_view, 2>{"job.b", "job.a"}, config, "n");
  std::int32_t value = -1;
  for (const std::string job : {"web", "a \"b\"\\\n", "\xff", "\xfe", "caf\xc3\xa9", ""}) {
    table->add_row(std::array<GaugeTable::Label, 2>{{{"dispatch_id", "7"}, {"job", job}}}, std::array{value, 0});
    value += 1'000'000;
  }
  using base::Metric;
  return {{}, 1s, {Metric::gauge_of("a", 1), Metric::counter_of("c", 2), Metric::gauge_of("z", 3)}, table, 1};
}

TEST(GaugeTable, IsWrittenLikeItsMetrics) {
  for (const Config& config : {Config{}, Config{.host_in = HostIn::gauge_name}, Config{.filter_default = false},
                               Config{.prefixes = {{"nomad.job.b", false}}}}) {
    const Summary summary = summary_with_table(config);
    EXPECT_EQ(prometheus_text(summary.metrics, summary.table.get()), prometheus_text(all_metrics(summary)));
    const boost::json::value tree = summary_json(summary);
    for (const bool pretty : {false, true}) {
      describe::JsonWriter writer(pretty);
      writer.write(describe::view_of(tree));
      EXPECT_EQ(summary_json_text(summary, pretty), writer.finish());
    }
  }
}

TEST(GaugeTable, HasItsPlaceAmongTheOtherMetrics) {
  const std::vector<base::Metric> all = all_metrics(summary_with_table({}));
  ASSERT_EQ(all.size(), 15U);
  EXPECT_EQ(all[1].name, "c");
  EXPECT_EQ(all[2].name, "nomad.job.b");
  EXPECT_EQ(all[2].labels, (base::Metric::Labels{{"dispatch_id", "7"}, {"host", "n"}, {"job", "web"}}));
  EXPECT_EQ(all[2].value.sum, -1);
  EXPECT_EQ(all.back().name, "z");
}

}  // namespace
}  // namespace core::telemetry
