// One health check that this client runs itself: what is asked, and what the answer means.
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

namespace core::client {

/// What came of a check, as the API shows it.
struct CheckResult {
  std::string id;      // as Nomad makes it: the same check of the same allocation has the same one everywhere
  std::string mode;    // "healthiness"; "readiness": no deployment waits for it
  std::string status;  // "pending", "success", "failure"
  std::int32_t status_code = 0;
  std::string output;
  std::int64_t timestamp = 0;  // Unix seconds
  std::string group;           // the allocation's name
  std::string task;            // empty: a service of the group
  std::string service;
  std::string check;
};
BOOST_DESCRIBE_STRUCT(CheckResult, (), (id, mode, status, status_code, output, timestamp, group, task, service, check))

using CheckQuestion = std::variant<world::CallHttp, world::ConnectTcp>;

struct Check {
  CheckResult stub;        // says which check it is; not run yet
  CheckQuestion question;  // without token
  std::string no_address;  // why there is nobody to ask: each try fails with it
  Duration interval{};
  Duration timeout{};
  WatchedCheck watched;  // without its ID, which is that of `stub`
};

/// The checks of those `services` whose provider is "nomad", added to `out`. `task` offers them; empty: its group.
void add_checks(const TaskPlace& place, const std::vector<model::Service>& services, const std::string& task,
                const std::string& agent_version, std::vector<Check>& out);

/// Gives those of different services that would have one id, as their names and settings are the same, ids of their
/// own.
void tell_apart(std::vector<Check>& checks);

/// What an answer says. The question is the one that it answers.
struct Finding {
  bool success = false;
  std::int32_t status_code = 0;
  std::string output;
};
Finding judge(const world::CallHttp& question, const world::HttpAnswered& answer);
Finding judge(const world::ConnectTcp& question, const world::TcpConnected& answer);
/// Where an answer sends on to, as Go's client would go there; nothing: it is the last word.
std::optional<world::CallHttp> redirected(const world::CallHttp& question, const world::HttpAnswered& answer);

}  // namespace core::client

namespace core::describe {
template <>
struct JsonRules<client::CheckResult> {
  static constexpr std::array rules{JsonRule{.field = "status_code", .omit_empty = true},
                                    JsonRule{.field = "task", .omit_empty = true}};
};
}  // namespace core::describe
