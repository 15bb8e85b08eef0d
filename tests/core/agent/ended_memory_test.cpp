// Measures a server's memory per finished batch job, as the bytes freed when the server is destroyed.
#include <malloc.h>

#include <string>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "tests/core/agent/servers.hpp"

// Sanitizers use their own allocator.
// NOLINTNEXTLINE(bugprone-reserved-identifier)
extern "C" [[gnu::weak]] std::size_t __sanitizer_get_current_allocated_bytes();

namespace core::agent {
namespace {

std::size_t live_heap_bytes() {
  if (__sanitizer_get_current_allocated_bytes != nullptr) return __sanitizer_get_current_allocated_bytes();
  const struct mallinfo2 heap = mallinfo2();
  return heap.uordblks + heap.hblkhd;
}

class EndedMemory : public Servers {
 protected:
  static constexpr int clients = 60;

  /// Returns a job with its source, as `nomad job run` sends it. Each job has a different task.
  static std::string batch_job(int number) {
    const std::string id = fmt::format("nightly-report-{:06}", number);
    const std::string source = fmt::format(R"(job "{0}" {{
  type = "batch"

  group "report" {{
    task "render" {{
      driver = "raw_exec"

      config {{
        command = "/usr/local/bin/render"
        args    = ["--name", "{0}"]
      }}

      resources {{
        cpu    = 20
        memory = 32
      }}
    }}
  }}
}}
)",
                                           id);
    return fmt::format(
        R"({{"Job":{{"ID":"{0}","Type":"batch","TaskGroups":[{{"Name":"report","Tasks":[{{"Name":"render",)"
        R"("Driver":"raw_exec","Config":{{"command":"/usr/local/bin/render","args":["--name","{0}"]}},)"
        R"("Resources":{{"CPU":20,"MemoryMB":32}}}}]}}]}},"Submission":{{"Format":"hcl2","Source":{1}}}}})",
        id, boost::json::serialize(boost::json::string(source)));
  }

  std::size_t bytes_of_a_server_after(int jobs) {
    start(0);
    world().script_task = [](NodeId, const io_sim::Launch&) { return io_sim::TaskLife{.runs = 300ms}; };
    // Keep the in-memory Raft log short. With the default limit, the log would keep growing for a few thousand jobs.
    const NodeId node = start_server(1, "", [](Config& config) {
      config.server->snapshot_threshold = 1;
      config.server->snapshot_interval = 30s;
      config.server->trailing_logs = 200;
    });
    for (int i = 0; i < clients; ++i)
      start_client("10.0.0.1", "global", [i](Config& config) {
        // A simulated machine's seed comes from its name, so clients of one name would be one node.
        config.node_name = config.client->node_name = fmt::format("client-{}", i);
        config.client->plugins["raw_exec"] = boost::json::object{{"enabled", true}};
        config.client->state_dir.clear();
      });
    run(15s);
    for (int i = 0; i < jobs; ++i) {
      EXPECT_EQ(answer(node, "PUT", "/v1/jobs", batch_job(i)).status, 200);
      run(100ms);
    }
    run(70s);
    int complete = 0;
    state::State(server(node).state()).allocs("", [&](const auto& alloc) {
      complete += alloc->client_status == model::ClientStatus::complete ? 1 : 0;
      return true;
    });
    EXPECT_EQ(complete, jobs);
    EXPECT_EQ(answer(node, "GET", "/v1/job/nightly-report-000000/submission?version=0").status, 200);
    const std::size_t with_server = live_heap_bytes();
    world().kill(node);
    RecordProperty(fmt::format("bytes_after_{}_jobs", jobs), std::to_string(with_server - live_heap_bytes()));
    return with_server - live_heap_bytes();
  }
};

// Uses the difference between two runs, which excludes fixed-size buffers.
TEST_F(EndedMemory, ABatchJobKeepsLessThanFiveKibibytes) {
  constexpr int few = 200, many = 500;
  const std::size_t with_few = bytes_of_a_server_after(few);
  const std::size_t each = (bytes_of_a_server_after(many) - with_few) / (many - few);
  RecordProperty("bytes_of_an_ended_job", std::to_string(each));
  EXPECT_GT(each, 1024U) << "the heap is not being measured";
  EXPECT_LT(each, 5U * 1024);
}

}  // namespace
}  // namespace core::agent
