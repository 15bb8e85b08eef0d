// Small reads are answered on the event loop, and large or frequent ones are not.
#include <cstdint>
#include <string>
#include <vector>

#include "tests/core/agent/servers.hpp"

namespace core::agent {
namespace {

class QuickReadsOfJobs : public Servers, public io_sim::Watcher {
 protected:
  void SetUp() override {
    start(1);
    register_job("small", 1);
    register_job("large", 200'000);
    run(1s);
    world().watch(this);
  }
  void handled(NodeId /*node*/, io_sim::TrueTime /*at*/, const world::Event& /*event*/,
               const world::Effects& effects) override {
    for (const world::Effect& effect : effects)
      if (const auto* compute = base::get_if<world::Compute>(&effect)) {
        at_workers_ += compute->pool == world::Pool::requests ? 1 : 0;
        brief_ += compute->is_brief ? 1 : 0;
      }
  }

  /// Sends the request so many times at once, and returns how many went to a worker.
  int at_workers(const std::string& target, int times = 1) {
    at_workers_ = 0;
    std::vector<std::shared_ptr<Reply>> replies(static_cast<std::size_t>(times));
    for (auto& reply : replies) reply = ask(0, "GET", target);
    for (const auto& reply : replies) {
      EXPECT_TRUE(wait_for([&] { return reply->over; }));
      EXPECT_EQ(reply->status, 200) << target;
    }
    return at_workers_;
  }

  /// Registers a job whose group has these members too, and returns the number of brief computations.
  int brief_for(const std::string& members) {
    brief_ = 0;
    const std::string body = R"({"Job": {"ID": "new", "Type": "batch", "TaskGroups": [{"Name": "g", )" + members +
                             R"(, "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "x"}}]}]}})";
    EXPECT_EQ(answer(0, "PUT", "/v1/jobs", body).status, 200);
    run(1s);
    return brief_;
  }

 private:
  int brief_ = 0;
  int at_workers_ = 0;
};

TEST_F(QuickReadsOfJobs, ASmallReadNeedsNoWorker) {
  EXPECT_EQ(at_workers("/v1/job/small"), 0);
  EXPECT_EQ(at_workers("/v1/jobs/statuses?per_page=20"), 0);
  EXPECT_EQ(at_workers("/v1/jobs?filter=Stop==true"), 1);
}

TEST_F(QuickReadsOfJobs, ALargeReadGoesToAWorkerAndPausesTheOthers) {
  EXPECT_EQ(at_workers("/v1/job/large"), 1);
  EXPECT_EQ(at_workers("/v1/job/small"), 1);
  run(1s);
  EXPECT_EQ(at_workers("/v1/job/small"), 0);
  EXPECT_GT(answer(0, "GET", "/v1/job/large").body.size(), 200'000U);
}

TEST_F(QuickReadsOfJobs, OnlyASmallJobIsBriefToCheckAndToPlan) {
  EXPECT_EQ(brief_for(R"("Count": 1)"), 2);
  EXPECT_EQ(brief_for(R"("Count": 100)"), 1);
  EXPECT_EQ(brief_for(R"("Count": 100)" + std::string(5'000, ' ')), 0);
  for (const std::string operand : {"regexp", "regex\\u0070"})
    EXPECT_EQ(brief_for(R"("Constraints": [{"LTarget": "a", "RTarget": "a", "Operand": ")" + operand + "\"}]"), 0);
}

TEST_F(QuickReadsOfJobs, AFloodSpillsOverToTheWorkers) { EXPECT_GT(at_workers("/v1/job/small", 4'000), 1'000); }

}  // namespace
}  // namespace core::agent
