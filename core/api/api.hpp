// The HTTP API as data: a request and what may be read in, an outcome out. No sockets, no waiting: a request
// that has to wait says on what, and is asked again when that has changed (http-api.md).
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <boost/json/value.hpp>

#include "core/api/acl/acl_settings.hpp"
#include "core/api/acl/identity.hpp"
#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/consul/config.hpp"
#include "core/jobspec/consul.hpp"
#include "core/jobspec/vault.hpp"
#include "core/keyring/provider.hpp"
#include "core/model/device_stats.hpp"
#include "core/model/node.hpp"
#include "core/server/leader/scheduling/scheduler_workers.hpp"
#include "core/server/requests/job_limits.hpp"
#include "core/state/state.hpp"
#include "core/telemetry/config.hpp"
#include "core/telemetry/summary.hpp"
#include "core/world/calls.hpp"
#include "core/world/host.hpp"
#include "core/world/process.hpp"
#include "core/world/usage.hpp"

namespace core::api {

/// A gossip member as the API shows it.
struct Member {
  std::string name;  // "node-1.global"
  std::string address;
  std::uint16_t port = 0;
  std::map<std::string, std::string> tags;
  std::string status;  // alive, leaving, left, failed
  std::uint8_t protocol_min = 1, protocol_max = 5, protocol_cur = 2;
  std::uint8_t delegate_min = 2, delegate_max = 5, delegate_cur = 4;
};

struct TroubledServer {
  std::string name;
  std::string impairment;  // empty: it has failed, unless it is working
  bool is_working = false;
  std::map<std::string, std::string> warnings{};  // by the keys of core/model/machine_warnings.hpp
  bool is_peer = true;  // false for a server of a managed cluster that Raft lacks, and is not about to add
};

struct RaftPeer {
  std::string id;
  std::string node;  // the member's name, or "(unknown)"
  std::string address;
  bool leader = false;
  bool voter = true;
};

/// A metric that its part of the agent names, without the "nomad." before it.
using Metric = base::Metric;

/// How one of the region's servers does, as the leader last saw it.
struct AutopilotServer {
  std::string id;
  std::string name;
  std::string address;
  std::string serf_status;
  std::string version;
  bool leader = false;
  bool voter = false;
  bool healthy = false;
  Duration last_contact{};
  std::uint64_t last_term = 0;
  std::uint64_t last_index = 0;
  WallTime stable_since;
};
struct AutopilotHealth {
  bool healthy = false;
  std::uint64_t failure_tolerance = 0;
  std::vector<AutopilotServer> servers;
};

/// A call that the agent has made and that is not answered yet.
struct OpenCall {
  std::string what;  // completes "waiting for ..."
  WallTime since;
  WallTime deadline;  // not set: there is none
};

/// What this agent can tell without asking anybody: filled by its owner, read by the routes.
class View {
 public:
  virtual ~View() = default;

  virtual bool is_server() const = 0;
  virtual bool is_client() const = 0;
  virtual std::string region() const = 0;
  virtual std::string datacenter() const = 0;
  virtual std::string node_name() const = 0;
  /// The agent's configuration, as /v1/agent/self shows it.
  virtual boost::json::value config() const = 0;
  /// Sections of agent-info: {"raft": {"state": "Leader", ...}, ...}; every value is text.
  virtual std::map<std::string, std::map<std::string, std::string>> stats() const = 0;
  /// Beside those that are made of the sections.
  virtual std::vector<Metric> metrics() const { return {}; }
  /// How long the agent has run, and so counted.
  virtual Duration age() const = 0;
  virtual const core::telemetry::Config& telemetry() const;
  /// The metrics of the last finished interval; null where none are kept.
  virtual const core::telemetry::Summary* last_interval() const { return nullptr; }
  /// Whether profiles and host reports are open to everybody where ACLs are off.
  virtual bool debug_enabled() const { return false; }
  /// What the agent waits for, oldest first.
  virtual std::vector<OpenCall> open_calls() const { return {}; }

  // --- of a server ---
  /// The state as of the last applied command; null on an agent that is no server.
  virtual const state::State* state() const = 0;
  /// Leads, and has taken everything up that a leader has.
  virtual bool is_leader() const = 0;
  /// Is Raft's leader, as far as it knows: it may have just begun, or be deposed already.
  virtual bool is_raft_leader() const = 0;
  /// The region has two voters, and this server is about to become the third.
  virtual bool is_awaited_as_third_voter() const { return false; }
  /// All servers of the region know deployments.
  virtual bool knows_deployments() const { return true; }
  /// All servers of the region know the level of the log that admissions need (`state::level_of_admissions`).
  virtual bool knows_admissions() const { return true; }
  /// Whether this server is certain to lead, so that it may read without asking a quorum.
  virtual bool holds_lease() const = 0;
  /// "ip:port" of the leader's RPC address, or empty.
  virtual std::string leader_address() const = 0;
  /// Since the leader was last heard from; 0 on the leader.
  virtual Duration last_contact() const = 0;
  virtual std::vector<Member> members() const = 0;
  /// The servers of this region that have failed, are impaired, have warnings or are not Raft peers.
  virtual std::vector<TroubledServer> troubled_servers() const { return {}; }
  /// See server::Server::unheard_nodes().
  virtual std::vector<std::string> unheard_nodes() const { return {}; }
  /// Raft has two servers, and both vote.
  virtual bool has_two_voters() const { return false; }
  virtual std::vector<RaftPeer> raft_peers() const = 0;
  virtual std::uint64_t raft_configuration_index() const = 0;
  virtual model::AutopilotConfig autopilot_config() const = 0;
  /// Of the leader; others know nothing.
  virtual AutopilotHealth autopilot_health() const = 0;
  virtual std::vector<std::string> regions() const = 0;
  /// A new root key, of secrets that only this server has; `key_id` is a UUID that no other has.
  virtual model::RootKey make_root_key(std::string /*key_id*/, WallTime /*now*/) const { return {}; }
  /// The secret ID of a token, made of what only this server has. Nobody can guess it who knows `public_id`, a UUID.
  virtual std::string new_secret(std::string public_id) const { return public_id; }
  /// The raw key that encrypts gossip, or "".
  virtual std::string gossip_key() const { return ""; }
  /// How workload identities call who signed them, a URL; empty: they do not say.
  virtual std::string issuer() const { return ""; }
  /// How long a token is valid that introduces a client: when nothing is asked for, and at the most.
  virtual std::pair<Duration, Duration> introduction_ttls() const { return {5min, 30min}; }
  /// Whether tokens for others than Nomad are signed with RSA, so that they wait until there is such a key.
  virtual bool signs_with_rsa() const { return false; }
  virtual server::JobLimits job_limits() const { return {}; }
  virtual server::SchedulerWorkers scheduler_workers() const { return {}; }
  /// By the schedulers of this server.
  virtual std::size_t evaluations_at_work() const { return 0; }
  /// The clusters of Vault that jobs may use.
  virtual const jobspec::VaultClusters& vaults() const;
  /// The Consul beside this agent; null: none is asked.
  virtual const consul::Config* consul() const { return nullptr; }
  virtual const jobspec::ConsulIdentities& consul_identities() const;
  /// After which root keys are rotated.
  virtual Duration root_key_rotation() const { return 720h; }
  /// The `keyring` blocks of this server.
  virtual std::vector<keyring::Provider> key_providers() const { return {}; }

  // --- of a client ---
  virtual const model::Node* node() const = 0;
  /// Whether the node may get new allocations, as the servers last said.
  virtual bool is_eligible() const { return true; }
  /// The token that servers have signed for the node; "" when there is none.
  virtual std::string node_identity() const { return ""; }
  /// The node's metadata: as it is (Meta), as it was configured (Static), and what operators have changed (Dynamic).
  virtual boost::json::value metadata() const { return {}; }
  /// Whose usage is among the metrics.
  struct Published {
    bool node = false;
    bool allocations = false;
  };
  virtual Published published() const { return {}; }
  /// What the checks of an allocation's services have come to, by their ids; null: there are none. Nothing: the client
  /// does not have the allocation.
  virtual std::optional<boost::json::value> checks(const std::string& /*alloc_id*/) const { return std::nullopt; }
  virtual std::vector<std::string> known_servers() const = 0;
  /// Whether this agent's client gives the driver's tasks a file system of their own.
  virtual bool isolates_tasks(const std::string& /*driver*/) const { return true; }
  /// An allocation of this client; null: it has none of this id.
  virtual const model::Allocation* alloc(const std::string& /*alloc_id*/) const { return nullptr; }

  // --- who may do what ---
  /// Whose pages may change things by the browser of somebody else: "https://ui.example", "*" for all; empty: only the
  /// agent's own (http_api_response_headers, Access-Control-Allow-Origin).
  virtual std::string allowed_origin() const { return ""; }
  virtual const AclSettings& acl() const;
  /// Who holds this secret. The error is for whoever showed it. Nothing: a server has to be asked.
  virtual std::optional<std::expected<Identity, std::string>> identity(const std::string& /*secret*/) const {
    return Identity{};
  }
};

/// What a request of several steps does next (call.hpp).
struct NextStep;

struct Request {
  std::string method;
  std::string target;                          // "/v1/jobs?prefix=w"
  std::map<std::string, std::string> headers;  // lower-case names
  std::string body;
  bool forwarded = false;  // came from another agent, so it is not handed on to a leader once more
  bool verified = false;   // since it came in, a quorum has said that this server leads
  /// What the file says by which operators allow another first token (ReadResetIndex); 0: there is none.
  std::optional<std::uint64_t> reset_index;
  std::map<std::string, world::HttpAnswered> fetched;  // by FetchDocument::key
  bool trusted = false;  // came from this client's servers, which have asked whether the caller may
  bool by_task = false;  // came in at a task's socket: whoever asks has to show a token that is somebody's
  /// Only the head is here. Status 100 says that the caller may send the body (world::ApiRequested).
  bool body_follows = false;
  /// Takes the place of the route's handler, with what the step before has come to: a node's answer, or an error.
  std::shared_ptr<const NextStep> next{};
  std::expected<std::string, std::string> step_result{};
  std::uint16_t step_status = 0;    // of that answer; 500 where none came
  bool step_found_no_path = false;  // the node that was called is not connected
  /// The contents, or the error, of each ReadHostFile by its path.
  std::map<std::string, std::expected<std::string, std::string>> host_files{};
};

struct Answer {
  std::uint16_t status = 200;
  std::map<std::string, std::string> headers;
  std::string body;
};

/// A command to commit; `answer` makes the reply once it is applied (or was refused: see Applied::error).
struct Write {
  state::Command command;
  std::function<Answer(std::uint64_t index, const state::Applied& applied, const state::State& state)> answer;
  /// It rests on what was read: when it is refused, something has changed in between, and the request is routed anew.
  bool again_when_refused = false;
  /// It is only the first step: once it is applied, the request is routed anew.
  bool then_again = false;
  /// In place of `answer`: the request goes on with this, whether the state took the command or refused it.
  std::shared_ptr<const NextStep> next{};
  /// Who changes what, if the agent that received the request audits it (acl/audit_facts.hpp). serve() sets it.
  std::string audit_facts{};
};
/// Sends a volume call (core/wire/rpc/volume_call.hpp) to a node. The request goes on with its answer.
struct CallNode {
  std::string node_id;
  std::string body;
  std::shared_ptr<const NextStep> next;
};
/// Sends a GET with this token to the region that the target names. The request goes on with its answer.
struct ReadInRegion {
  std::string target;
  std::string secret;
  std::shared_ptr<const NextStep> next;
};
/// Nothing new yet: ask again when one of these rows changes (a key that ends in '*' stands for all that start
/// so), or at `until` with `timed_out`.
struct Wait {
  std::vector<state::Touched> on;
  Instant until;
};
/// Only the leader may answer this.
struct ToLeader {};
/// A consistent read: ask again with `verified` when a quorum has said that this server leads, or else ToLeader.
struct VerifyLeader {};
/// Only the client with this node id can answer this.
struct ToNode {
  std::string node_id;
};
/// Only the server with this member name can answer this.
struct ToServer {
  std::string name;
};
struct ToRegion {
  std::string region;
};
/// Only servers know who holds this secret: the request is routed again when one has said it.
struct AskIdentity {
  std::string secret;
};
/// What another program has to say over HTTP: the request is routed again with the answer.
struct FetchDocument {
  world::CallHttp call;  // without token
  std::string key;       // of its answer in Request::fetched
};
/// Only the file in the server's data directory says it: the request is routed again with it.
struct ReadResetIndex {};
/// Reads a small file that an operator has named on this server's host: the request is routed again with it.
struct ReadHostFile {
  std::string path;
};
/// A file or a directory of an allocation on this client is wanted; `answer` makes the reply of what was read.
struct ReadFile {
  world::ReadAllocFile read;  // without token
  std::function<Answer(const world::AllocFileRead&)> answer;
};
struct ListFiles {
  world::ListAllocDir list;  // without token
  std::function<Answer(const world::AllocDirListed&)> answer;
  /// Asked before `answer`. If it gives a read, that is made next and answers the request.
  std::function<std::optional<ReadFile>(const world::AllocDirListed&)> then_read{};
};
/// Tasks of an allocation on this client are to start again, or to get a signal.
struct TellTasks {
  std::string alloc_id;
  std::string task;      // empty: all that run
  std::string signal;    // empty: start again
  bool in_turn = false;  // even those that have ended, in the order of their group
};
/// Removes the directories of allocations that have ended on this client.
struct CollectAllocs {
  std::string alloc_id;  // empty: all
};
/// This client is to get another identity for its node.
struct RenewNodeIdentity {};
/// This agent is to read its configuration again.
struct ReloadAgent {};
/// Lets an operator talk to a command inside of a task on this client, over the websocket that the request becomes.
struct TalkToTask {
  std::string alloc_id;
  std::string task;
  std::vector<std::string> command;
  bool tty = false;
  std::string refusal;  // why nobody will talk, where that is known already
  /// If set, the websocket is connected to this port of the allocation, and no command runs.
  std::string address{};
  std::uint16_t port = 0;
};
/// Two readings of one thing's counters: shares are of the time between them.
template <class Measured>
struct Readings {
  Measured before;
  Measured now;
  Duration between{};
};
/// A task that runs, and what it uses.
struct TaskUsage {
  const model::Allocation* alloc = nullptr;  // during the call
  std::string task;
  Readings<world::TaskMeasured> readings;
};
struct Usage {
  std::optional<Readings<world::HostMeasured>> host;
  std::vector<TaskUsage> tasks;
  std::map<std::string, double> process{};         // world::ProcessInspected::figures
  std::vector<model::DeviceGroupStats> devices{};  // not for metrics
};
/// What this client's host and running tasks use; `answer` makes the reply of it.
struct Measure {
  bool host = false;
  bool all_tasks = false;
  bool process = false;  // the agent's own
  std::string alloc_id;  // of this allocation
  std::string task;      // and of this task alone; empty: of all
  std::function<Answer(const Usage& usage)> answer;
};
inline constexpr Duration longest_profile = 10min;
/// A profile or a report of this agent; `answer` makes the reply of it.
struct Inspect {
  world::InspectProcess what;  // without token
  std::function<Answer(const std::string& bytes)> answer;
};
/// Stream this agent's stored log. `plain`: bytes, not JSON frames.
struct ExportLogs {
  world::InspectProcess what;  // without token
  bool plain = false;
};
/// Follow a growing file: frames of new bytes until the caller hangs up. `plain`: bytes, not JSON frames.
struct FollowLog {
  std::string alloc_id;
  std::string task;
  std::string type;  // stdout, stderr
  std::string path;  // of one file instead, which is no log and has no next one
  std::int64_t offset = 0;
  bool from_end = false;
  bool follow = true;
  bool plain = false;
  bool until_task_ends = false;  // the stream closes once the task is dead and its log is read
};
/// Stream this agent's log lines at `level` and above until the caller hangs up.
struct MonitorLogs {
  world::LogLevel level = world::LogLevel::info;
  bool json = false;
  bool plain = false;
};
/// Tell of what commands change, from this index on, until the caller hangs up.
struct FollowEvents {
  std::uint64_t index = 0;
  std::vector<std::pair<std::string, std::string>> topics;  // and the key of each; "*" is any
  std::string namespace_;                                   // "*": all
  std::shared_ptr<const acl::Rights> rights;                // of whoever follows
  std::string secret;                                       // that they have shown: it may lose its rights
};
struct JoinServers {
  std::vector<std::string> addresses;
  std::function<Answer(int joined, const std::string& error)> answer;
};
/// The client is to talk to these servers from now on: "host[:port]".
struct UseServers {
  std::vector<std::string> addresses;
  std::function<Answer(int found, const std::string& error)> answer;
};
/// The leader of a managed cluster says where it is (core/trust/server_hint.hpp). Nothing has been verified yet.
struct TakeServerHint {
  std::string hint;
};
/// The metadata of this client's node changes; nothing takes a key away. The reply is made of View::metadata() once
/// that is on the disk.
struct ChangeMetadata {
  std::map<std::string, std::optional<std::string>> values;
  std::function<Answer(const boost::json::value& metadata)> answer;
};
struct ForceLeave {
  std::string node;
  bool prune = false;
};
/// From now on, until this server ends.
struct SetSchedulers {
  server::SchedulerWorkers workers;
  Answer answer;
};
/// Changes, or lists, the keys that seal the servers' gossip.
struct GossipKeys {
  enum class Operation { install, use, remove, list } operation = Operation::list;
  std::string key;  // raw
  std::uint8_t relay_factor = 0;
  struct Tally {
    std::uint32_t nodes = 0;
    std::map<std::string, std::string> messages;  // by member
    std::map<std::string, std::uint32_t> keys;    // in base64, and how many members have them
  };
  std::function<Answer(const Tally& tally, const std::string& error)> answer;
};
/// Removes a peer from Raft's configuration, by id or by address.
struct RemovePeer {
  std::string id;
  std::string address;
};
/// Hands leadership over, to the peer of that id or address.
struct TransferLeadership {
  std::string id;
  std::string address;
  std::function<Answer()> answer;
};
/// The region's state as an archive to keep; `answer` makes the reply of it.
struct SaveSnapshot {
  std::function<Answer(std::string archive)> answer;
};
/// Lets the state in an archive take the place of the region's.
struct RestoreArchive {
  std::string archive;
};

struct OutcomeKinds
    : base::Alternatives<Answer, Write, Wait, ToLeader, VerifyLeader, ToNode, ToRegion, ReadFile, ListFiles, FollowLog,
                         MonitorLogs, FollowEvents, JoinServers, ForceLeave, GossipKeys, RemovePeer, TransferLeadership,
                         TellTasks, SaveSnapshot, RestoreArchive, TalkToTask, SetSchedulers, Measure, AskIdentity,
                         ReadResetIndex, FetchDocument, RenewNodeIdentity, UseServers, ChangeMetadata, CallNode,
                         CollectAllocs, ReloadAgent, ToServer, Inspect, ExportLogs, ReadInRegion, ReadHostFile,
                         TakeServerHint> {};
using Outcome = base::Variant<OutcomeKinds>;

/// What to do about a request. Pure: the same request over the same view gives the same outcome.
/// `first_asked` is when it came in: deadlines of waits count from there. `timed_out` on the last asking.
/// It takes both steps of admission.hpp at once, on the calling thread. The agent takes them apart.
Outcome route(const View& view, const Request& request, Now now, Instant first_asked, bool timed_out, Rng& rng);

/// What the answer to a request may have to wait for, on purpose.
enum class Waits {
  no,
  for_a_change,    // of what it reads
  for_the_state,   // to be saved or replaced: as long as that takes
  for_a_plugin,    // of volumes, on some node
  for_its_reader,  // who is to take one part before another is sent
  for_a_profile,   // to be recorded
};
Waits waits(const Request& request);

/// The secret that a request shows: by Nomad's own header, or as other programs send one. Empty: none.
std::string secret_of(const Request& request);

/// The same target with `region` as the one that it names.
std::string target_in_region(std::string_view target, std::string_view region);

/// An error as Nomad words it: plain text with a status.
Answer failure(std::uint16_t status, std::string text);

}  // namespace core::api

extern template class core::base::Variant<core::api::OutcomeKinds>;
