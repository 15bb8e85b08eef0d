// A health check that this client runs itself: builds the request and interprets the response.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/client/services/watched_check.hpp"
#include "core/client/task/task_env.hpp"
#include "core/describe/type.hpp"
#include "core/model/service.hpp"
#include "core/world/calls.hpp"
#include "core/world/work.hpp"

namespace core::client {

/// A check result, as shown by the API.
struct CheckResult {
  std::string id;      // computed as in Nomad; stable for a given check and allocation
  std::string mode;    // "healthiness", or "readiness" if deployments ignore the check
  std::string status;  // "pending", "success", "failure"
  std::int32_t status_code = 0;
  std::string output;
  std::int64_t timestamp = 0;  // Unix seconds
  std::string group;           // the allocation's name
  std::string task;            // empty for a group service
  std::string service;
  std::string check;
};
BOOST_DESCRIBE_STRUCT(CheckResult, (), (id, mode, status, status_code, output, timestamp, group, task, service, check))

using CheckQuestion = std::variant<world::CallHttp, world::ConnectTcp>;

struct Check {
  CheckResult stub;        // a "pending" result that holds the check's ID and names
  CheckQuestion question;  // the request, without a call token
  std::string no_address;  // if set, the address could not be resolved and every run fails with this error
  Duration interval{};
  Duration timeout{};
  WatchedCheck watched;  // `watched.id` is not set here; the check's ID is `stub.id`
  std::int32_t success_before_passing = 0;
  std::int32_t failures_before_critical = 0;
  std::optional<world::RunProgram> script{};  // runs instead of `question`; it is interpolated on each run
};

/// Appends the checks of all `services` with provider "nomad" to `out`. `task` is empty for group services.
void add_checks(const TaskPlace& place, const std::vector<model::Service>& services, const std::string& task,
                const std::string& agent_version, std::vector<Check>& out);

/// Assigns distinct IDs to checks of different services whose names and settings are identical.
void tell_apart(std::vector<Check>& checks);

/// The outcome of one check request.
struct Finding {
  bool success = false;
  std::int32_t status_code = 0;
  std::string output;
};
Finding judge(const world::CallHttp& question, const world::HttpAnswered& answer);
Finding judge(const world::ConnectTcp& question, const world::TcpConnected& answer);
Finding judge_script(const world::ProgramRan& ran);
/// Returns the request that follows a redirect, by the rules of Go's HTTP client, or nullopt if the response is final.
std::optional<world::CallHttp> redirected(const world::CallHttp& question, const world::HttpAnswered& answer);

}  // namespace core::client

namespace core::describe {
template <>
struct JsonRules<client::CheckResult> {
  static constexpr std::array rules{JsonRule{.field = "status_code", .omit_empty = true},
                                    JsonRule{.field = "task", .omit_empty = true}};
};
}  // namespace core::describe
