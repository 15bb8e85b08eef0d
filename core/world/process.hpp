// The agent's own process as core sees it: the operator's API requests and signals in; answers, log lines,
// long computations and the end out.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/calls.hpp"
#include "core/world/net.hpp"

namespace core::world {

using RequestId = base::Strong<struct RequestIdTag>;
using ComputeToken = base::Strong<struct ComputeTokenTag>;

/// Event: the deadline has come.
struct Woken {};

/// Event: an HTTP request. Header names are lower-case; `target` is path and query as sent.
struct ApiRequested {
  RequestId request;
  std::string method;
  std::string target;
  std::map<std::string, std::string> headers;
  std::string body;
  bool by_task = false;  // at a task's socket (OpenTaskSocket): whoever asks has to show a token
  /// Only the head has come, and a large body is to follow. Status 100 lets it in, and the whole request comes again
  /// under the same number. Any other answer is the last, and the body is not read.
  bool body_follows = false;
  std::string remote_address{};  // IP:PORT; empty at a task's socket
};
/// A header of a request with `body_follows`, which offers the body in parts. Its value counts the agents that have
/// forwarded the offer. Status 100 with `more` accepts it: each part then comes as an ApiReceived, which an ApiStreamed
/// acknowledges. An empty part ends the body, and a second ApiAnswered ends the request.
inline constexpr const char* body_parts_header = "x-nomad-body-parts";
/// Event: a message of the websocket that a request has become (ApiAnswered with status 101).
struct ApiReceived {
  RequestId request;
  std::string bytes;
};
/// Event: whoever asked has hung up; answers to it are dropped.
struct ApiCancelled {
  RequestId request;
};
/// Effect: the answer. With `more` the body goes on in ApiStreamed (chunked) until one without `more`. Status 101 makes
/// a websocket of a request that asks for one: each ApiStreamed is then a message.
struct ApiAnswered {
  RequestId request;
  std::uint16_t status = 200;
  std::map<std::string, std::string> headers;
  std::string body;
  bool more = false;
};
struct ApiStreamed {
  RequestId request;
  std::string bytes;
  bool more = true;
  bool is_cut = false;  // without `more`: the body is incomplete, and the caller must be able to tell
};

enum class Signal { interrupt, terminate, hangup };
BOOST_DESCRIBE_ENUM(Signal, interrupt, terminate, hangup)
/// Event: the operator's signal.
struct Signalled {
  Signal signal = Signal::interrupt;
  bool machine_stops = false;  // the whole machine is shutting down, so its tasks end too
};
enum class LogLevel { trace, debug, info, warn, error, off };
BOOST_DESCRIBE_ENUM(LogLevel, trace, debug, info, warn, error, off)
/// Settings that a reload replaces, also with nothing.
struct ReloadedSettings {
  std::uint32_t scheduler_count = 0;
  std::vector<std::string> enabled_schedulers;
  std::map<std::string, std::string> client_meta;
  std::string shown;  // the configuration in force, as JSON for /v1/agent/self
  std::string problem_webhook_url{};
  std::string problem_webhook_token{};
  std::string problem_webhook_format{};
  std::string problem_heartbeat_url{};
};
/// Event: the configuration was read again. Of a server; zero leaves a setting as it is.
struct Reloaded {
  LogLevel log_level = LogLevel::info;
  std::uint64_t raft_snapshot_threshold = 0;
  Duration raft_snapshot_interval{};
  std::uint64_t raft_trailing_logs = 0;
  RpcTls rpc_tls{};
  ClientTls api_tls{};          // how this agent's own HTTP API is called from beside it
  WallTime certificate_ends{};  // of the one that this agent shows; not set: it has none
  std::optional<ReloadedSettings> settings{};
  WallTime ca_ends{};  // not set: there is no CA
};
/// Effect: read the configuration again, as for SIGHUP. Answered by ReloadEnded, after Reloaded if it succeeded.
struct ReloadConfig {
  HostToken token;
};
struct ReloadEnded {
  HostToken token;
  std::string error;
};

struct LogField {
  std::string key;
  std::string value;
};
/// Effect: a line of the log, as hclog writes it: `[INFO]  nomad.raft: entering leader state: leader=... term=2`.
struct Logged {
  LogLevel level = LogLevel::info;
  std::string module;
  std::string message;
  std::vector<LogField> fields;
};
/// Effect: the agent is done; the process ends with `code` once all earlier effects are carried out.
struct Exited {
  std::int32_t code = 0;
  std::string reason;
};

/// A long computation: a pure function over values it owns or shares immutably. It is run once, on any
/// thread, and leaves its result in itself; core takes it up when Computed comes back.
class Work {
 public:
  virtual ~Work() = default;
  virtual void run() = 0;
  /// How many steps (base::Cost) run() took, where the work counts them. The simulator makes time of it.
  virtual std::uint64_t steps() const { return 0; }
};
/// Each pool has its own threads, so that no kind of work waits for another.
enum class Pool : std::uint8_t {
  agent,           // scheduling, snapshots, keys
  requests,        // API requests, within a small budget
  large_requests,  // those that need more
  templates,
  startup,  // loading the state. These threads end afterwards, so that the others can reuse what they have allocated
};
/// Effect: run `work`, then answer with Computed. `label` says what it is, for traces ("schedule service").
struct Compute {
  ComputeToken token;
  std::string label;
  std::shared_ptr<Work> work;  // not described: traces and hashes see token and label
  Pool pool = Pool::agent;
  /// The work is expected to take no longer than a round trip to a worker, so it may run between two events instead.
  bool is_brief = false;
};
struct Computed {
  ComputeToken token;
};
/// Event: handling one event kept the loop from everything else for longer than it should.
struct LoopWasSlow {
  std::string event;  // its kind
  Duration took{};
  bool computed = false;  // the time went into computing, not into waiting for a processor
};

BOOST_DESCRIBE_STRUCT(LoopWasSlow, (), (event, took, computed))
BOOST_DESCRIBE_STRUCT(Woken, (), ())
BOOST_DESCRIBE_STRUCT(ApiRequested, (), (request, method, target, headers, body, by_task, body_follows, remote_address))
BOOST_DESCRIBE_STRUCT(ApiReceived, (), (request, bytes))
BOOST_DESCRIBE_STRUCT(ApiCancelled, (), (request))
BOOST_DESCRIBE_STRUCT(ApiAnswered, (), (request, status, headers, body, more))
BOOST_DESCRIBE_STRUCT(ApiStreamed, (), (request, bytes, more, is_cut))
BOOST_DESCRIBE_STRUCT(Signalled, (), (signal, machine_stops))
BOOST_DESCRIBE_STRUCT(Reloaded, (),
                      (log_level, raft_snapshot_threshold, raft_snapshot_interval, raft_trailing_logs, rpc_tls, api_tls,
                       certificate_ends, settings, ca_ends))
BOOST_DESCRIBE_STRUCT(ReloadedSettings, (),
                      (scheduler_count, enabled_schedulers, client_meta, shown, problem_webhook_url,
                       problem_webhook_token, problem_webhook_format, problem_heartbeat_url))
BOOST_DESCRIBE_STRUCT(ReloadConfig, (), (token))
BOOST_DESCRIBE_STRUCT(ReloadEnded, (), (token, error))
BOOST_DESCRIBE_STRUCT(LogField, (), (key, value))
BOOST_DESCRIBE_STRUCT(Logged, (), (level, module, message, fields))
BOOST_DESCRIBE_STRUCT(Exited, (), (code, reason))
BOOST_DESCRIBE_STRUCT(Compute, (), (token, label))
BOOST_DESCRIBE_STRUCT(Computed, (), (token))

}  // namespace core::world
