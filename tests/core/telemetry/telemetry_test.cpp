// Tests the names, formats and reporting intervals of metrics.
#include <algorithm>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/telemetry/naming.hpp"
#include "core/telemetry/prometheus.hpp"
#include "core/telemetry/publisher.hpp"
#include "core/telemetry/statsd.hpp"

namespace core::telemetry {
namespace {

using base::Metric;

Now at(Duration time) { return {Instant{} + time, WallTime{1'000'000'000} + time}; }
base::Samples one_to(int last) {
  base::Samples out;
  for (int i = 1; i <= last; ++i) out.add(i);
  return out;
}
std::string lines(const std::vector<Metric>& metrics, const Sink& sink = {}) {
  std::string out;
  for (const std::string& packet : statsd_packets(metrics, sink)) out += packet;
  return out;
}

TEST(Naming, TheLongestPrefixDecides) {
  const Config config{.prefixes = {{"nomad.raft", true}, {"nomad.raft.rpc", false}}, .filter_default = false};
  const auto kept = named(
      {Metric::gauge_of("raft.peers", 1), Metric::gauge_of("raft.rpc.x", 1), Metric::gauge_of("serf", 1)}, config, "n");
  EXPECT_EQ(lines(kept), "nomad.raft.peers.n:1.000000|g\n");
}

TEST(Naming, OnlyGaugesGetTheHostInTheirName) {
  const auto all = named({Metric::gauge_of("g", 1), Metric::counter_of("c", 1)}, {.host_in = HostIn::gauge_name}, "n");
  EXPECT_EQ(lines(all), "nomad.n.g:1.000000|g\nnomad.c:1.000000|c\n");
}

TEST(Naming, LabelsAreAppendedInNomadsOrder) {
  const Metric::Labels labels{{"host", "6"},      {"job", "1"},  {"alloc_id", "3"},
                              {"namespace", "5"}, {"task", "4"}, {"task_group", "2"}};
  EXPECT_EQ(flat_name(Metric::gauge_of("m", 0, labels)), "m.1.2.3.4.5.6");
}

TEST(Prometheus, ASampleIsASummaryWithQuantiles) {
  EXPECT_EQ(prometheus_text({Metric::sample_of("a.b", one_to(100))}),
            "# HELP a_b a_b\n# TYPE a_b summary\na_b{quantile=\"0.5\"} 50\na_b{quantile=\"0.9\"} 90\n"
            "a_b{quantile=\"0.99\"} 99\na_b_sum 5050\na_b_count 100\n");
}

TEST(Prometheus, LabelsAreMadeValidAndSeriesUnique) {
  const Metric odd = Metric::gauge_of("m", 1, {{"__name__", "a\"\n\\"}, {"alloc.id", "forged"}, {"alloc_id", "real"}});
  EXPECT_EQ(prometheus_text({odd, odd}),
            "# HELP m m\n# TYPE m gauge\nm{alloc_id=\"real\",key___name__=\"a\\\"\\n\\\\\"} 1\n");
}

TEST(Statsd, ANegativeGaugeIsResetFirst) { EXPECT_EQ(lines({Metric::gauge_of("g", -2)}), "g:0|g\ng:-2.000000|g\n"); }

TEST(Statsd, ATimerSendsEachNewValueOrASampleRate) {
  Deltas deltas;
  deltas.since_last({Metric::sample_of("t", one_to(2))});
  EXPECT_EQ(lines(deltas.since_last({Metric::sample_of("t", one_to(4))})), "t:3.000000|ms\nt:4.000000|ms\n");
  const auto packets = statsd_packets(deltas.since_last({Metric::sample_of("t", one_to(260))}), {});
  EXPECT_TRUE(packets.front().starts_with("t:133.000000|ms|@0.500000000\n")) << packets.front();
  EXPECT_GT(packets.size(), 1U);
  for (const std::string& packet : packets) EXPECT_LE(packet.size(), max_packet_bytes);
}

RC_GTEST_PROP(Statsd, NoLabelAddsALineAFieldOrATag, (const std::string& name, const std::string& value)) {
  const std::string text = lines({Metric::gauge_of("g", 1, {{name, value}})}, {{}, Dialect::dogstatsd, {"env:test"}});
  RC_ASSERT(std::ranges::count(text, '\n') == 1);
  RC_ASSERT(std::ranges::count(text, '|') == 2);
  RC_ASSERT(std::ranges::count(text, ',') == 1);
}

TEST(Deltas, ACounterThatStartsOverIsNotNegative) {
  Deltas deltas;
  deltas.since_last({Metric::counter_of("c", 9)});
  EXPECT_EQ(lines(deltas.since_last({Metric::counter_of("c", 2)})), "c:2.000000|c\n");
}

TEST(Deltas, TheKernelsCountersBeginAtTheFirstReading) {
  Deltas deltas;
  EXPECT_EQ(lines(deltas.since_last({Metric{Metric::Kind::counter, "c", {}, {.sum = 500}}})), "");
  EXPECT_EQ(lines(deltas.since_last({Metric{Metric::Kind::counter, "c", {}, {.sum = 503}}})), "c:3.000000|c\n");
}

TEST(Publisher, NothingIsScheduledWithoutSinks) {
  EXPECT_FALSE(Publisher::is_needed({}));
  EXPECT_EQ(Publisher({}, {}).deadline(), Instant::never());
}

RC_GTEST_PROP(Publisher, IncrementsAddUpHoweverLateItIsWoken, (const std::vector<std::uint8_t>& steps)) {
  Publisher publisher({.sinks = {Sink{}}}, {});
  std::uint64_t counted = 0, received = 0;
  for (const std::uint8_t step : steps) {
    const Now now = at(publisher.deadline() - Instant{} + step * 30ms);
    counted += step % 4;
    for (const auto& send : publisher.publish(now, {Metric::counter_of("c", counted)}))
      received += std::stoull(send.packets.at(0).substr(2));
    RC_ASSERT(received == counted);
    RC_ASSERT(publisher.deadline().ns > now.instant.ns);
    RC_ASSERT(publisher.deadline().ns <= (now.instant + 1s).ns);
  }
}

TEST(Publisher, KeepsIntervalsForTheRetentionPeriod) {
  Publisher publisher({.in_memory_interval = 10s, .in_memory_retention = 30s}, {});
  for (std::uint64_t i = 1; i <= 5; ++i)
    publisher.publish(at(publisher.deadline() - Instant{}), {Metric::counter_of("c", i * i)});
  ASSERT_EQ(publisher.intervals().size(), 3U);
  const boost::json::value last = summary_json(publisher.intervals().back());
  EXPECT_EQ(last.at("Timestamp"), "1970-01-01 00:00:41 +0000 UTC");
  EXPECT_EQ(last.at("Counters").at(0).at("Count"), 25 - 16);
  EXPECT_EQ(last.at("Counters").at(0).at("Rate"), 0.9);
}

}  // namespace
}  // namespace core::telemetry
