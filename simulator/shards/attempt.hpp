// One attempt at a shard: watches its job until there is a result, or it is clear that none will come.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "simulator/shards/jobs_api.hpp"
#include "simulator/shards/ledger.hpp"
#include "simulator/shards/messages.hpp"

namespace simulator::shards {

using Clock = std::chrono::steady_clock;

struct Ending {
  enum class Kind {
    delivered,
    lost,           // the node went down, or the job was stopped or purged
    failed,         // the program ran, and crashed or hung
    did_not_start,  // the program is missing or broken on this node
    other_build,
  };
  Kind kind = Kind::lost;
  std::string why;  // unless delivered
  search::Hunted result;
};

class Attempt {
 public:
  Attempt(Shard shard, Clock::duration patience) : shard_(shard), patience_(patience) {}

  /// Asks the cluster if `summary` (JobsApi::list) has changed or it is time to. Nothing: the attempt goes on.
  Answer<std::optional<Ending>> look(JobsApi& api, const std::string& job_id, const std::string& summary);

  const Shard& shard() const { return shard_; }
  bool is_placed() const { return !node_id_.empty(); }
  const std::string& node_id() const { return node_id_; }
  const std::string& node_name() const { return node_name_; }
  /// Finished runs, as of the last look.
  std::uint64_t runs() const { return runs_; }

 private:
  Answer<std::optional<Ending>> judge_running(JobsApi& api, const agent::cli::Json& alloc);
  Answer<std::optional<Ending>> judge_ended(JobsApi& api, const agent::cli::Json& alloc);

  Shard shard_;
  Clock::duration patience_;
  std::string summary_;
  Clock::time_point next_look_;
  std::string node_id_;
  std::string node_name_;
  std::uint64_t runs_ = 0;
  Clock::time_point progressed_;            // when it was placed, or `runs_` last grew
  std::optional<Clock::time_point> ended_;  // when its task was first seen to have ended
};

}  // namespace simulator::shards
