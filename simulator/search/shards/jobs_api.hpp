// The Nomad API calls of a campaign. They use the CLI's HTTP client and NOMAD_* settings.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"

namespace simulator::shards {

struct CallError {
  std::uint16_t status = 0;  // 0 if there was no response
  std::string text;          // the error message, such as "cannot list jobs: ..."

  /// Whether the same call may succeed later.
  bool is_temporary() const { return status == 0 || status == 408 || status == 429 || status >= 500; }
};

template <class T>
using Answer = std::expected<T, CallError>;

/// The result of a dry-run plan for a job.
struct Prospect {
  std::string obstacles;  // placement failures; empty if the job can be placed now
  bool may_come = true;   // false if no node would fit even after capacity is freed
};

/// Each call has a timeout. If an agent does not respond, the client switches to the next address and keeps using it
/// for later calls.
class JobsApi {
 public:
  explicit JobsApi(std::vector<std::string> addresses);
  JobsApi(const JobsApi&) = delete;
  JobsApi& operator=(const JobsApi&) = delete;

  Answer<Prospect> plan(const agent::cli::Json& job);
  /// Registers the job. Retrying is safe, because registering the same job again changes nothing.
  Answer<void> submit(const agent::cli::Json& job);
  /// Purges the job. Also succeeds if the job does not exist.
  Answer<void> purge(const std::string& id);
  /// Maps each job ID to a string that changes when the status of the job's allocations changes.
  Answer<std::map<std::string, std::string>> list(const std::string& prefix);
  /// The job's first allocation; null if it has none.
  Answer<agent::cli::Json> allocation(const std::string& job_id);
  /// `type` is "stdout" or "stderr".
  Answer<std::string> log(const std::string& alloc_id, const std::string& type);

 private:
  using Reply = std::expected<agent::cli::Json, agent::cli::ApiError>;
  Answer<agent::cli::Json> ask(const char* purpose, const char* capability,
                               const std::function<Reply(agent::cli::Api&)>& call);

  std::vector<std::string> addresses_;
  std::size_t current_ = 0;
  agent::cli::Streams streams_ = agent::cli::real_streams();
  agent::cli::Command command_;
  agent::cli::Call call_{command_, {}, streams_};  // reads the NOMAD_* environment variables
};

}  // namespace simulator::shards
