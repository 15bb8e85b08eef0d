// One attempt to run a shard. Watches the shard's job until it delivers a result or can no longer do so.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "simulator/search/shards/jobs_api.hpp"
#include "simulator/search/shards/ledger.hpp"
#include "simulator/search/shards/messages.hpp"

namespace simulator::shards {

using Clock = std::chrono::steady_clock;

struct Ending {
  enum class Kind {
    delivered,
    lost,           // the node is down or unreachable, or the job was stopped or purged
    failed,         // the program started, but crashed, hung or returned an invalid result
    did_not_start,  // the program is missing or broken on this node
    other_build,
  };
  Kind kind = Kind::lost;
  std::string why;  // the reason, if no result was delivered
  search::Hunted result;
};

class Attempt {
 public:
  Attempt(Shard shard, Clock::duration patience) : shard_(shard), timeout_(patience) {}

  /// Queries the cluster if `summary` (JobsApi::list) has changed or a poll is due. Returns nullopt while the attempt
  /// is running.
  Answer<std::optional<Ending>> look(JobsApi& api, const std::string& job_id, const std::string& summary);

  const Shard& shard() const { return shard_; }
  bool is_placed() const { return !node_id_.empty(); }
  const std::string& node_id() const { return node_id_; }
  const std::string& node_name() const { return node_name_; }
  /// The number of finished runs as of the last poll.
  std::uint64_t runs() const { return runs_; }

 private:
  Answer<std::optional<Ending>> judge_running(JobsApi& api, const agent::cli::Json& alloc);
  Answer<std::optional<Ending>> judge_ended(JobsApi& api, const agent::cli::Json& alloc);

  Shard shard_;
  Clock::duration timeout_;
  std::string summary_;
  Clock::time_point next_look_;
  std::string node_id_;
  std::string node_name_;
  std::uint64_t runs_ = 0;
  Clock::time_point progressed_;            // when the shard was placed or `runs_` last increased
  std::optional<Clock::time_point> ended_;  // when a poll first found that the shard's task had ended
};

}  // namespace simulator::shards
