// Tests that data accepted by the API is preserved through the Raft log, a snapshot, a restart and a restore.
#include <algorithm>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <rapidcheck.h>

#include "core/describe/compare.hpp"
#include "core/server/archive/archive.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/state/limits.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "tests/core/api/cost/cluster.hpp"

namespace core::api::tests {
namespace {

std::size_t draw(std::size_t from, std::size_t to) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(from, to + 1));
}

void send_write(Cluster& cluster, const Input& input, std::size_t size) {
  const Served served = cluster.serve(input, size);
  RC_LOG() << input.route << ", " << input.what << ": " << size << " -> " << served.answer.status << '\n';
  RC_ASSERT(served.broken == "");
}

// Creates more scaling events than would fit in one row if none were dropped.
void scale_repeatedly(Cluster& cluster) {
  const std::size_t events = draw(260, 320);
  const std::size_t bytes = state::max_scaling_event_bytes - draw(0, 64);
  RC_LOG() << events << " scaling events of " << bytes << " bytes\n";
  for (std::size_t event = 0; event < events; ++event) {
    const std::string body = fmt::format(R"({{"Target": {{"Group": "g{}"}}, "Message": "{}"}})",
                                         1'000'000 + event % Cluster::wide_groups, std::string(bytes, 'm'));
    const Served served = cluster.serve({"PUT /v1/job/:id/scale", "events", body}, 0);
    RC_ASSERT(served.broken == "");
    RC_ASSERT(served.answer.status == 200);
  }
  RC_ASSERT(wire::protobuf::encode(*cluster.state().scaling_events("default", "wide")).size() <= state::max_row_bytes);
}

void assert_survives(const state::State& written) {
  const raft::SnapshotMeta meta{{written.log_index()}, {1}, {1}, {{{"id", "127.0.0.1:4647", {}}}}};
  constexpr std::size_t chunk_bytes = 256 << 10;
  server::BuildSnapshot build(written, meta, chunk_bytes);
  build.run();
  RC_ASSERT(build.error() == "");
  const auto restarted = server::open_snapshot(*build.take());
  if (!restarted) RC_FAIL(restarted.error());
  RC_ASSERT(restarted->hash() == written.hash());

  server::SaveArchive save(written, meta, {});
  save.run();
  auto archive = save.take();
  if (!archive) RC_FAIL(archive.error());
  server::OpenArchive open(std::make_shared<const std::string>(std::move(*archive)), "restore", chunk_bytes, {});
  open.run();
  const auto parts = open.take();
  if (!parts) RC_FAIL(parts.error());
  state::State restored;
  bool replaced = false;
  for (const auto& part : *parts) {
    const auto command = through_log(*part);
    if (!command) RC_FAIL(command.error());
    const state::Applied applied = restored.apply(restored.log_index() + 1, **command);
    RC_ASSERT(applied.error == "");
    replaced = applied.replaced;
  }
  RC_ASSERT(replaced);
  RC_ASSERT(restored.job_count() == written.job_count());
  written.jobs("*", "", [&](const state::Ref<model::Job>& job) {
    const auto same = restored.job(job->namespace_, job->id);
    RC_ASSERT(same != nullptr);
    RC_ASSERT(describe::equal(*same, *job));
    return true;
  });
}

TEST(Stored, WhatTheApiAcceptsSurvivesSnapshotAndRestore) {
  const Cluster initial(2);
  std::vector<Input> writes;
  for (const Route& route : routes())
    if (const auto inputs = inputs_of(route); route.method != Method::get)
      writes.insert(writes.end(), inputs.begin(), inputs.end());

  // Each case writes megabytes, so the test runs a tenth of the cases that RC_PARAMS requests and does not shrink
  // failures.
  rc::detail::TestParams params = rc::detail::configuration().testParams;
  params.maxSuccess = std::max(1, params.maxSuccess / 10);
  params.disableShrinking = true;
  const auto result = rc::detail::checkTestable(
      [&] {
        Cluster cluster = initial;
        cluster.seed(draw(100, 1'000'000));
        if (draw(0, 4) == 0) scale_repeatedly(cluster);
        for (int round = 0; round < 4; ++round) {
          const Input& edge = edges()[draw(0, edges().size() - 1)].input;
          send_write(cluster, edge, edge.size + 1 - draw(0, 3 + edge.size / 1000));
          for (int ordinary = 0; ordinary < 5; ++ordinary) {
            const Input& input = writes[draw(0, writes.size() - 1)];
            send_write(cluster, input, draw(1, 2 * input.size));
          }
        }
        assert_survives(cluster.state());
      },
      rc::detail::TestMetadata{}, params);
  std::ostringstream message;
  rc::detail::printResultMessage(result, message);
  EXPECT_TRUE(result.is<rc::detail::SuccessResult>()) << "seed " << params.seed << '\n' << message.str();
}

}  // namespace
}  // namespace core::api::tests
