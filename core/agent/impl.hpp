// The inside of Agent, shared by its .cpp files and by nobody else.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/agent/agent.hpp"
#include "core/agent/requests/blocking.hpp"
#include "core/agent/requests/computations.hpp"
#include "core/agent/requests/identities.hpp"
#include "core/agent/requests/request.hpp"
#include "core/agent/rpc/certificate.hpp"
#include "core/agent/rpc/node_paths.hpp"
#include "core/agent/rpc/regions.hpp"
#include "core/agent/rpc/transport.hpp"
#include "core/agent/telemetry/request_rates.hpp"
#include "core/api/api.hpp"
#include "core/base/variant.hpp"
#include "core/consul/consul.hpp"
#include "core/consul/discovery.hpp"
#include "core/telemetry/publisher.hpp"

namespace core::agent {

inline constexpr Duration hold_timeout = 5s;               // how long an API request waits for a leader
inline constexpr Duration hold_retry = hold_timeout / 16;  // before a leader that could not be reached is asked again
inline constexpr Duration answer_grace = 1s;               // of a leader that was, to tell what became of a write
inline constexpr Duration least_standstill = 1s;           // a busy machine is later than it was asked to be, too
inline constexpr Duration tell_interval = 10s;             // between lines on what others may do often
inline constexpr Duration log_poll_interval = 1s;          // how often a followed log is looked at (http-api.md §5)
inline constexpr Duration heartbeat_frame_interval = 10s;
inline constexpr std::uint64_t log_chunk_bytes = 64 * 1024;
inline constexpr Duration event_heartbeat = 30s;
inline constexpr std::uint32_t parts_ahead = 16;  // of a log that whoever reads it has not taken yet
// Between agents. In a request: whoever hands it on will tell of each part that was taken; in an answer: is to tell.
inline constexpr const char* paced_header = "x-nomad-paced";
// Between agents, in place of PUT, for a request whose body is yet to come. Release 0.2.0 answers it with 405.
inline constexpr const char* admit_method = "ADMIT";
inline constexpr const char* not_ready_text =
    "server is not ready: it cannot check the token until it has caught up with a leader";
inline constexpr std::size_t max_reply_part_bytes = 4 << 20;  // of an answer that another agent gets
inline constexpr std::uint32_t max_hops = 3;                  // of a request handed on between agents
inline constexpr Duration region_patience = 10s;  // after which no further server of another region is tried
inline constexpr std::size_t max_waiting_requests = 10'000;
inline constexpr std::uint32_t max_writes = 32;  // of one request, each refused because something had changed
inline constexpr std::size_t max_forwarded_answer_bytes = 48 << 20;  // under what may wait to be sent on a connection
inline constexpr std::size_t frame_overhead = 64;                    // of a frame, and of each header in it
inline constexpr Duration longest_blocking_query = 10min;
inline constexpr Duration longest_archive_call = 1h;    // a state saved or restored by another
inline constexpr Duration seek_servers_interval = 15s;  // between looking up the names of a client's servers
inline constexpr std::uint16_t default_serf_port = 4648;
inline constexpr std::uint16_t default_rpc_port = 4647;
inline constexpr std::uint16_t default_http_port = 4646;

class Agent::Impl {
 public:
  Impl(Config config, std::uint64_t seed);

  void handle(Now now, const world::Event& event, world::Effects& effects);
  Instant deadline() const;

  template <class What>
  using Then = std::function<void(Now, What&, world::Effects&)>;

  // agent.cpp
  Duration leave_out_standstill(Now& now) const;
  Instant own_deadline() const;
  void start(Now now, world::Effects& effects);
  void network_event(Now now, const world::Event& event, world::Effects& effects);
  void feed_server(Now now, const server::Event& event, world::Effects& effects);
  void feed_client(Now now, const client::Event& event, world::Effects& effects);
  void drain(Now now, world::Effects& effects);
  void put_to_server(Now now, client::Call call, world::Effects& effects);
  void take(Now now, server::Output& output, world::Effects& effects);
  void log(world::Effects& effects, world::LogLevel level, std::string module, std::string message,
           std::vector<world::LogField> fields = {});
  void compute(Now now, ApiRequest& request, api::Admitted admitted, const api::View& view, world::Effects& effects);
  void filter_logs(std::size_t from, world::Effects& effects);

  // connections.cpp
  void take(Now now, Transport::Output& output, world::Effects& effects);
  void asked(Now now, const Transport::Asked& asked, world::Effects& effects);

  // lifecycle.cpp
  void request_reload(const Caller& caller, world::Effects& effects);
  void reloaded(Now now, const world::Reloaded& what, world::Effects& effects);
  void replace_settings(Now now, const world::ReloadedSettings& settings, world::Effects& effects);
  void signalled(Now now, world::Signal signal, world::Effects& effects);
  void shut_down(std::int32_t code, std::string reason, world::Effects& effects);

  // refusals.cpp
  bool refused_for_its_region(Now now, const Transport::Asked& asked, world::Effects& effects);
  void connection_refused(Now now, const world::ConnectionRefused& what, world::Effects& effects);
  void loop_was_slow(Now now, const world::LoopWasSlow& what, world::Effects& effects);
  struct Often {
    std::uint64_t count = 0;
    std::uint64_t told = 0;  // of these
    Instant tell_again{};
  };
  void tell_of(Now now, Often& what, std::string module, std::string message, std::vector<world::LogField> fields,
               world::Effects& effects);
  std::vector<base::Metric> metrics() const;

  // outcomes.cpp
  void carry_out(Now now, ApiRequest& request, api::Outcome& outcome, world::Effects& effects);
  void write(Now now, ApiRequest& request, api::Write& what, world::Effects& effects);
  void verify_leader(Now now, ApiRequest& request, world::Effects& effects);
  void collect_allocs(Now now, const Caller& caller, const api::CollectAllocs& what, world::Effects& effects);
  void tell_tasks(Now now, const Caller& caller, const api::TellTasks& what, world::Effects& effects);

  // requests.cpp
  void route(Now now, ApiRequest request, bool timed_out, world::Effects& effects);
  void computed(Now now, world::ComputeToken token, world::Effects& effects);
  void wait_until_ready(Now now, ApiRequest& request, world::Effects& effects);
  void answer(const Caller& caller, api::Answer answer, world::Effects& effects, bool more = false);
  void stream(const Caller& caller, std::string bytes, bool more, world::Effects& effects);
  static wire::rpc::ApiForward handed_on(const ApiRequest& request);
  void forward(Now now, const ApiRequest& request, const Address& to, bool as_leader, world::Effects& effects);
  bool too_large_to_forward(const ApiRequest& request, world::Effects& effects);
  std::string where_the_leader_is() const;
  void to_leader(Now now, ApiRequest& request, world::Effects& effects);
  bool another_leads();
  void leave_old_leader(Now now, world::Effects& effects);
  void give_up_writes(Now now, world::Effects& effects);
  void to_node(Now now, ApiRequest& request, const std::string& node_id, world::Effects& effects);
  struct OfRequest;
  static void gather(OfRequest& of, const wire::rpc::ApiReply& part);
  void forwarded_answered(Now now, const Transport::Answered& answered, world::Effects& effects);
  void rows_touched(Now now, const std::vector<state::Touched>& touched, world::Effects& effects);
  void requests_wake(Now now, world::Effects& effects);
  void release_held(Now now, world::Effects& effects);
  void cancelled(const Caller& caller, world::Effects& effects);
  void note_asked(const world::ApiRequested& request);
  void note_answered(world::RequestId request, world::Effects& effects);
  std::optional<Address> some_server(std::size_t attempt) const;

  // volume_calls.cpp
  /// Routes `question` as a request of this agent's own; `request` goes on with `next` when it is answered.
  void ask_for_step(Now now, ApiRequest& request, std::shared_ptr<const api::NextStep> next, ApiRequest question,
                    world::Effects& effects);
  void call_node(Now now, ApiRequest& request, api::CallNode& what, world::Effects& effects);
  void node_answered(wire::rpc::CallId call, const wire::rpc::Body& reply, world::Effects& effects);
  void serve_volume_call(Now now, ApiRequest& request, world::Effects& effects);

  // regions.cpp
  void to_region(Now now, ApiRequest& request, const std::string& region, world::Effects& effects);
  void ask_region_server(Now now, ApiRequest request, std::vector<Address> tried, const std::string& why,
                         world::Effects& effects);
  void region_did_not_answer(Now now, OfRequest of, const std::string& why, world::Effects& effects);
  std::vector<Address> servers_of_region(const std::string& region) const;

  // identities.cpp
  void ask_identity(Now now, ApiRequest& request, const std::string& secret, world::Effects& effects);
  void tell_identity(Now now, const Transport::Asked& asked, const wire::rpc::TokenWanted& wanted,
                     world::Effects& effects);
  void identity_told(Now now, const Transport::Answered& answered, world::Effects& effects);
  void fetch_document(ApiRequest& request, api::FetchDocument what, world::Effects& effects);
  bool document_fetched(Now now, const world::HttpAnswered& answer, world::Effects& effects);
  void read_reset_index(ApiRequest& request, world::Effects& effects);
  void reset_index_read(Now now, const world::DirectoryRead& read, world::Effects& effects);

  // streams.cpp
  struct Follow;
  void follow_log(Now now, const ApiRequest& request, const api::FollowLog& what, world::Effects& effects);
  void follow_listed(Now now, std::uint64_t id, const world::AllocDirListed& listed, world::Effects& effects);
  void follow_read(Now now, std::uint64_t id, const world::AllocFileRead& read, world::Effects& effects);
  void follow_list(std::uint64_t id, world::Effects& effects);
  void follow_file(std::uint64_t id, const world::AllocFileRead& read, world::Effects& effects);
  void follow_next(std::uint64_t id, world::Effects& effects);
  void follow_end(std::uint64_t id, world::Effects& effects);
  void part_taken(const Caller& caller, world::Effects& effects);

  // event_stream.cpp
  struct EventFollow;
  void follow_events(Now now, const Caller& caller, const api::FollowEvents& what, world::Effects& effects);
  void tell_events(Now now, world::Effects& effects);
  void events_wake(Now now, world::Effects& effects);
  void end_streams(world::Effects& effects);
  bool may_still_follow(Now now, EventFollow& follow);
  void end_unauthorised_follows(Now now, world::Effects& effects);
  static std::map<std::string, std::string> head_of(const Follow& follow);
  void streams_wake(Now now, world::Effects& effects);
  void monitor(const world::Logged& line, world::Effects& effects);

  // sessions.cpp
  void talk_to_task(Now now, const Caller& caller, const api::TalkToTask& what, world::Effects& effects);
  /// Why nobody can talk to it, with the code that Nomad closes the websocket with.
  struct NoTalk {
    std::uint16_t code = 0;
    std::string why;
  };
  std::optional<NoTalk> no_talk(const api::TalkToTask& what) const;
  void heard_from_caller(Now now, const Caller& caller, const std::string& message, world::Effects& effects);
  void session_says(const world::SessionOutput& output, world::Effects& effects);
  void session_ended(const world::SessionEnded& ended, world::Effects& effects);
  void close_session(Now now, const Caller& caller, world::Effects& effects);

  // telemetry.cpp
  void begin_publishing(Now now);
  void read_metrics(Now now, Then<const std::vector<base::Metric>> then, world::Effects& effects);
  void publish_metrics(Now now, world::Effects& effects);
  void dump_metrics(Now now, world::Effects& effects);

  // inspections.cpp
  struct Inspecting {
    Caller caller{};
    std::function<api::Answer(const std::string&)> answer{};  // empty: a log, which is streamed
    bool plain = false;
    bool begun = false;
    bool is_paced = true;  // the caller tells when it has taken a part
    bool waits = false;    // for that
  };
  void to_server(Now now, const ApiRequest& request, const std::string& name, world::Effects& effects);
  void inspect(const ApiRequest& request, world::InspectProcess what, Inspecting inspecting, world::Effects& effects);
  void inspected(Now now, const world::ProcessInspected& result, world::Effects& effects);
  void export_part(Inspecting& one, const world::ProcessInspected& part, world::Effects& effects);
  void export_part_taken(const Caller& caller, world::Effects& effects);
  void end_inspection(const Caller& caller, world::Effects& effects);

  // view.cpp
  std::unique_ptr<api::View> view(Now now);

  // usage.cpp
  struct Measuring;
  void begin_measuring(Now now, const Caller& caller, api::Measure what, world::Effects& effects,
                       Then<const api::Usage> then = {});
  void measure(Now now, std::uint64_t id, world::Effects& effects);
  void measured(Now now, std::uint64_t id, world::Effects& effects);
  /// Nothing: there is one reading only of something that is wanted.
  std::optional<api::Usage> usage_of(const Measuring& measuring) const;
  void usage_wakes(Now now, world::Effects& effects);

  // joining.cpp
  void begin_joins(Now now, world::Effects& effects);
  void tell_of_no_servers(world::Effects& effects);
  void join(Now now, const std::vector<std::string>& names,
            std::function<void(Now, int, const std::string&, world::Effects&)> done, world::Effects& effects);
  void name_resolved(Now now, const world::NameResolved& resolved, world::Effects& effects);
  void retry_join(Now now, world::Effects& effects);
  void rejoin(Now now, world::Effects& effects);
  void find_servers(Now now, world::Effects& effects);
  void find_servers_again(Now now);
  void resolve_ready(Now now, std::uint64_t id, world::Effects& effects);
  void resolve(Now now, const std::vector<std::string>& names, std::uint16_t default_port,
               std::function<void(Now, std::vector<Address>, std::string, world::Effects&)> done,
               world::Effects& effects);

  // consul.cpp
  void begin_consul(Now now, world::Effects& effects);
  void wake_consul(Now now, world::Effects& effects);
  void consul_answered(Now now, const world::HttpAnswered& answer, world::Effects& effects);
  void seek_by_consul(Now now, world::Effects& effects);
  void join_found(Now now, consul::Discovery::Found found, world::Effects& effects);
  bool say_farewell(std::int32_t code, const std::string& reason, world::Effects& effects);
  void go_on_with_farewell(Now now, const world::Event& event, world::Effects& effects);
  Instant consul_deadline() const;

  Config config_;
  Rng rng_;
  Now now_;                 // by the agent's own clock
  Duration stood_still_{};  // in all: how far that is behind
  bool started_ = false;
  Instant began_;
  bool exiting_ = false;

  std::optional<server::Server> server_;
  std::optional<client::Client> client_;
  Transport transport_;
  CertificateEnd certificate_;
  world::StreamId next_stream_{4};          // multiples of four: gossip has the other even numbers
  std::set<world::StreamId> serf_streams_;  // accepted on the Serf port
  NodePaths node_paths_;
  Often slow_events_;
  Often other_regions_;
  Often region_failures_;
  RegionServers region_servers_;
  std::map<std::string, std::uint64_t> region_calls_;  // requests handed over, by region
  Often refused_connections_[3];                       // by listener

  // What the parts said and is yet to be carried on.
  std::deque<server::Output> server_outputs_;
  std::vector<state::Touched> touched_;
  std::deque<client::Call> client_calls_;
  std::deque<client::Replied> client_answers_;
  std::deque<server::Answered> server_answers_;
  std::deque<Transport::Output> transport_outputs_;
  bool client_left_ = false;
  std::string client_broken_;

  // Calls of ours, by the transport's id.
  struct OfServer {
    wire::rpc::CallId call;
  };
  struct OfClient {
    wire::rpc::CallId call;
  };
  struct OfRequest {
    ApiRequest request;
    bool begun = false;
    std::size_t attempt = 0;
    bool was_a_guess = false;             // where the node is: the search through all servers has not begun
    bool is_paced = false;                // the other side waits for word of what was taken (streams.cpp)
    std::optional<Address> leader{};      // to whom it went as to the leader
    Instant given_up = Instant::never();  // another leads, and the answer is not waited for any longer
    std::vector<Address> tried{};         // the other region's servers that were asked, the last one now
    api::Answer gathered{};               // for a part of this agent
  };
  struct OfIdentity {
    ApiRequest request;  // that waits for it
    std::string secret;
    std::size_t attempt = 0;
  };
  /// Another agent's question about a token, passed on to the leader.
  struct OfRelay {
    ConnectionId connection;
    wire::rpc::CallId call;
  };
  std::map<wire::rpc::CallId, std::variant<OfServer, OfClient, OfRequest, OfIdentity, OfRelay>> calls_;
  std::map<wire::rpc::CallId, ApiRequest> node_calls_;  // requests that wait in ask_for_step
  wire::rpc::CallId last_node_call_;
  KnownIdentities identities_;
  std::map<world::DiskToken, ApiRequest> want_reset_index_;
  struct Fetching {
    ApiRequest request;
    std::string key;
  };
  std::map<world::WorkToken, Fetching> fetching_;
  std::uint64_t last_fetch_ = 0;
  std::uint64_t last_disk_token_ = 0;
  std::optional<raft::ServerId> known_leader_;
  Instant give_up_at_ = Instant::never();  // the first of `given_up`

  // API requests that are not answered yet.
  struct Noted {
    std::string method;
    std::string path;
    Instant asked;
  };
  std::map<world::RequestId, Noted> noted_;  // of HTTP, for the line that tells of the answer; only where it is read

  // What was asked of the server or of the host and is not answered yet, each with what is to be done then.
  struct Awaited {
    Caller caller;  // nobody where the agent asked for itself
    struct ThenKinds
        : base::Alternatives<
              Then<server::Committed>, Then<server::ReadReady>, Then<server::SnapshotSaved>, Then<server::KeysDone>,
              Then<server::Joined>, Then<const world::AllocFileRead>, Then<const world::AllocDirListed>,
              Then<const world::HostMeasured>, Then<const world::TaskMeasured>, Then<const world::ProcessInspected>,
              Then<const client::MetadataKept>, Then<const client::VolumeAnswered>, Then<const world::ReloadEnded>> {};
    base::Variant<ThenKinds> then;
    Then<const server::Refused> refused{};  // empty: the caller is told the error
  };
  using Ticket = std::variant<server::Tag, world::HostToken>;
  std::map<Ticket, Awaited> awaited_;
  std::uint64_t last_tag_ = 0;
  std::uint64_t last_host_token_ = 0;
  /// A number to ask under, and what is done with the answer.
  template <class What>
  server::Tag ask_server(const Caller& caller, Then<What> then, Then<const server::Refused> refused = {}) {
    const server::Tag tag{++last_tag_};
    awaited_.emplace(tag, Awaited{caller, std::move(then), std::move(refused)});
    return tag;
  }
  template <class What>
  world::HostToken ask_host(const Caller& caller, Then<const What> then) {
    const world::HostToken token{++last_host_token_};
    awaited_.emplace(token, Awaited{caller, std::move(then)});
    return token;
  }
  template <class What>
  void came(Now now, const Ticket& ticket, What& what, world::Effects& effects) {
    auto awaited = awaited_.extract(ticket);
    if (awaited.empty()) return;
    if (auto* then = std::get_if<Then<What>>(&awaited.mapped().then)) (*then)(now, what, effects);
  }

  Computations computations_;
  std::uint64_t steps_on_loop_ = 0;  // for the event at hand
  Blocking blocking_;
  struct Held {
    ApiRequest request;
    Instant until;
    Instant not_before{};
    std::optional<Address> avoid{};  // the leader that could not be reached, until then
  };
  std::vector<Held> held_;
  struct Follow {
    Caller caller;
    api::FollowLog what;
    bool begun = false;
    std::uint32_t file = 0;  // the number at the end of the file's name
    std::uint32_t newest = 0;
    std::uint64_t offset = 0;
    std::int64_t skip = 0;  // bytes of older files still to be passed over
    Instant look_again = Instant::never();
    Instant last_sent;
    bool ended = false;
    std::uint32_t ahead = parts_ahead;  // that may be sent before one of them is taken
    bool waits = false;                 // for that
    bool is_paced = true;               // false: an agent of release 0.1 reads, which does not tell of what it took
  };
  std::map<std::uint64_t, Follow> follows_;
  std::uint64_t last_follow_ = 0;
  struct Monitor {
    api::MonitorLogs what;
  };
  std::map<Caller, Monitor> monitors_;
  struct EventFollow {
    api::FollowEvents what;  // its index is that of the next to be told
    Instant last_sent;
    Instant token_ends = Instant::never();
  };
  std::map<Caller, EventFollow> event_follows_;
  std::uint64_t rights_known_at_ = 0;  // the index of the last command that they have been asked for again

  // Commands inside of tasks that somebody talks to.
  std::map<world::SessionId, Caller> sessions_;
  std::uint64_t last_session_ = 0;

  // What host and tasks use.
  template <class Measured>
  struct Counters {
    std::optional<std::pair<Instant, Measured>> before{};
    std::optional<std::pair<Instant, Measured>> now{};
    void add(Instant at, const Measured& what);
    api::Readings<Measured> readings() const { return {before->second, now->second, now->first - before->first}; }
  };
  Counters<world::HostMeasured> host_counters_;
  std::map<world::TaskKey, Counters<world::TaskMeasured>> task_counters_;
  struct Measuring {
    Caller caller;
    api::Measure what;
    Then<const api::Usage> then{};  // instead of an answer, where the agent measures for itself
    std::map<std::string, double> process{};
    std::vector<world::TaskKey> tasks{};
    std::size_t open = 0;  // readings that are awaited
    Instant again = Instant::never();
  };
  std::map<std::uint64_t, Measuring> measurings_;
  std::uint64_t last_measuring_ = 0;

  std::unique_ptr<telemetry::Publisher> publisher_;  // null without sinks
  Instant publish_at_ = Instant::never();
  RequestRates request_rates_;
  std::map<world::HostToken, Inspecting> inspections_;

  // Joining.
  struct Resolving {
    std::size_t open = 0;
    std::vector<Address> found;
    std::string error;
    std::function<void(Now, std::vector<Address>, std::string, world::Effects&)> done;
  };
  std::map<std::uint64_t, Resolving> resolving_;
  std::uint64_t last_resolving_ = 0;
  std::map<world::ResolveToken, std::pair<std::uint64_t, std::uint16_t>> names_;
  std::uint64_t last_name_ = 0;
  Instant retry_join_at_ = Instant::never();
  Instant find_servers_at_ = Instant::never();
  std::optional<Instant> sought_servers_;  // when their names were looked up last
  std::uint32_t join_attempts_ = 0;
  bool has_joined_ = false;  // `retry_join` has succeeded once

  std::optional<consul::Consul> consul_;
  consul::Discovery discovery_;
  Instant seek_at_ = Instant::never();
  bool told_of_no_servers_ = false;
  struct Farewell {
    std::int32_t code = 0;
    std::string reason;
    Instant until;
  };
  std::optional<Farewell> farewell_;  // the agent has ended, but for what Consul is to hear

  enum class Going { no, shutting_down, leaving };
  Going going_ = Going::no;
};

/// As /v1/client/metadata shows it.
boost::json::value metadata_json(const client::Metadata& metadata);

}  // namespace core::agent
