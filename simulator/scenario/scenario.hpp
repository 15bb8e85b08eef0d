// A scenario as a value: the cluster, the world around it, what happens when, and what is expected of it.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/time.hpp"
#include "core/model/device.hpp"
#include "io-sim/distribution.hpp"
#include "simulator/scenario/actions.hpp"
#include "simulator/scenario/condition.hpp"
#include "simulator/scenario/files.hpp"
#include "simulator/scenario/happening.hpp"
#include "simulator/scenario/outside.hpp"
#include "simulator/scenario/problem.hpp"
#include "simulator/scenario/selector.hpp"
#include "simulator/scenario/settings.hpp"
#include "simulator/scenario/values.hpp"
#include "simulator/scenario/visitors.hpp"
#include "simulator/scenario/yaml.hpp"

namespace simulator {

// --- the cluster ---
/// A machine's devices of one model.
struct DevicePlan {
  Count count{1, 1};
  std::map<std::string, core::model::DeviceAttribute> attributes{};
  std::vector<std::string> ids{};        // in place of `count`
  std::vector<std::string> unhealthy{};  // some of `ids`
};

struct MachinePlan {
  Count cpu_mhz{4000, 4000};
  Count cores{4, 4};
  Count memory_mb{8192, 8192};
  Count disk_mb{100'000, 100'000};
  std::map<std::string, std::string> attributes;  // beside or in place of those that are fingerprinted
  std::map<std::string, std::string> files;
  bool docker = true;
  bool live_restore = false;
  Span engine_starts_in;
  bool java = true;
  bool qemu = true;
  bool networks = true;
  Share plugins_fail;
  std::map<std::string, Place> attribute_places{};  // of those that a scenario file states
  std::string cloud{};                              // the cloud whose metadata service answers
  std::vector<std::string> drivers{};               // external ones
  std::map<std::string, DevicePlan> devices{};      // by "VENDOR/TYPE/MODEL"
};
/// The attribute that sets a client's address.
inline constexpr const char* address_attribute = "unique.network.ip-address";

/// Servers or clients that are alike.
struct NodeGroup {
  Place place;
  Count count{1, 1};
  std::string region;      // empty: the cluster's
  std::string datacenter;  // empty: the cluster's
  std::string rack;        // empty: drawn from the cluster's racks, in turn
  std::string node_class;
  std::string pool;
  std::map<std::string, std::string> meta;
  std::optional<MachinePlan> machine;
  Settings config;
  std::string region_name;  // what they call their region; empty: as the scenario does
  TextList names{};         // one for each node, or one pattern; empty: "server-N" or "client-N"
  std::string on_server{};  // the server whose agent is also the group's first client

  /// The name that `names` gives the group's node at `index`, counted from 0. Empty if the group has no names.
  std::string name_at(std::uint64_t index) const;
};

struct DiskPlan {
  io_sim::Distribution write = io_sim::Distribution::uniform(Duration{50'000}, Duration{200'000});
  io_sim::Distribution sync = io_sim::Distribution::uniform(Duration{200'000}, Duration{2'000'000});
  Share slow;  // of the syncs
  Duration slow_by{100'000'000};
  Share hang;  // of the batches
  io_sim::Distribution hang_for = io_sim::Distribution::constant(Duration{1'000'000'000});
  std::optional<Size> capacity;
  Share write_errors, sync_errors;
  Share lost, misdirected, corrupt;  // of the writes, at their sync
};

/// What is special about one node.
struct NodeOverride {
  Place place;
  Settings config;
  std::optional<MachinePlan> machine;
  std::optional<Drift> drift;
  std::optional<Shift> offset;
  std::optional<Duration> slow_by;
};

/// The name server, where agents know their servers by a name only.
struct DnsPlan {
  std::optional<Count> addresses;  // in one answer; none: all
  Share fails;
  Span takes;
};

struct ClusterPlan {
  std::vector<NodeGroup> servers{NodeGroup{{}, {3, 3}, "", "", "", "", "", {}, {}, {}}};
  std::vector<NodeGroup> clients;
  Count spares{0, 0};
  std::string region = "global";
  std::string datacenter = "dc1";
  Count racks{1, 1};
  MachinePlan machine;
  Settings config;
  std::map<std::string, NodeOverride> nodes;
  Size log_segment{64 << 10};  // what a server's log reserves at a time
  Count append_entries{64, 64};
  Size append_bytes{1 << 20};
  std::uint64_t level = 0;  // of the release that the servers are; 0: today's
  bool consul = false;      // each client has a Consul beside it
  bool mesh = false;        // each agent has one with Connect and ACLs
  bool vault = false;       // there is a Vault, which all clients reach
  std::optional<DnsPlan> dns;
  bool rsa = false;  // identities are signed as by real agents, and not with Ed25519
  Duration vault_token_ttl{300'000'000'000};
  bool transit = false;            // the servers' root keys are wrapped by Vault's transit engine
  std::string shape = "separate";  // or "combined", or "single"
  bool tls = false;
  bool acls = false;
  std::optional<Duration> managed{};  // the lifetime of certificates

  /// What a node of this group is of; of no group: a spare.
  const std::string& region_of(const NodeGroup* group) const;
  /// What a region of the scenario is called by its own agents.
  const std::string& name_of(const std::string& region) const;
  /// Of all seeds.
  std::uint64_t most_servers() const;  // spares included
  std::uint64_t most_clients() const;
};

// --- the world ---
/// What a link is like; what is not said is as for all links.
struct LinkPlan {
  std::optional<io_sim::Distribution> latency;
  std::optional<Share> loss;
  std::optional<Share> duplication;
  std::optional<Share> reordering;
  std::optional<Duration> reorder_by;
  std::optional<Bandwidth> bandwidth;
  std::optional<std::uint32_t> mtu;
};
/// The links from some nodes to others, and back.
struct GroupLinkPlan {
  Place place;
  Selectors from;
  Selectors to;
  LinkPlan link;
};
struct NetworkPlan {
  LinkPlan everywhere;
  LinkPlan loopback;
  LinkPlan same_rack;
  LinkPlan same_datacenter;
  LinkPlan between_datacenters;
  LinkPlan between_regions;
  std::vector<GroupLinkPlan> between;
};
struct ClockPlan {
  Share drift;        // seconds a second, at most, either way
  Duration offset{};  // of the wall clock, at most, either way
};
struct HostPlan {
  Share slow;  // of the machines
  Duration slow_by{10'000'000};
  io_sim::Distribution compute = io_sim::Distribution::uniform(Duration{100'000}, Duration{5'000'000});
  Duration step{10};
};

inline constexpr std::string_view image_prefix = "image ";
/// How tasks live. The first of these names that fits counts: "job@version/task", "job@version", "image NAME",
/// "job/task", "job", and "j*" for all jobs that begin so. NAME may have a "*" anywhere.
struct TaskPlan {
  Place place;
  std::optional<Span> runs;
  std::int32_t exit_code = 0;
  std::vector<std::int32_t> exits;  // of its lives in turn, the last for all later ones
  Share fails;                      // of the lives that end by themselves: with exit code 1
  Span fetches_in;
  Share fails_to_fetch;
  Span writes_in;
  Span starts_in;
  Share fails_to_start;
  Span stops_in{Duration{5'000'000}, Duration{5'000'000}};
  bool ignores_signals = false;
  Share turns_unhealthy;  // of its lives: the checks of its services fail from `unhealthy_after` on
  Span unhealthy_after;
  Span healthy_after;
  bool never_healthy = false;
  std::optional<std::vector<std::string>> handles;
  std::vector<std::string> ignores;
  std::optional<Count> memory_mb;
  std::optional<Count> cpu_percent;
  std::string prints;
  Duration prints_every{};
  std::map<std::string, std::string> writes;
};

// --- what happens ---
/// When, how often and whether an action is carried out in a run.
struct Entry {
  Place place;
  std::optional<Span> at;          // drawn once
  std::optional<Span> every;       // drawn anew each time
  std::optional<Happening> after;  // each time this happens
  Span from;                       // `every` and `after` begin here
  std::optional<Duration> to;      // ... and end here
  Span delay;                      // after what happened
  Count skip{0, 0};                // so often it happens first, to no effect
  std::optional<Count> times;      // how many drawn moments, how many rounds; `after` alone: once
  Share chance{1, 1};              // that a seed has this entry at all
  std::optional<Span> lasts;       // afterwards it is undone: started again, resumed, healed
  Action action;
};

/// A fault that comes by chance, over and over.
struct Nemesis {
  Place place;
  Rate rate;
  std::optional<Happening> after;  // each time this happens it strikes with `odds`, in place of a rate
  Share odds{1, 1};
  Span delay;
  Count budget{1'000, 1'000};  // how often at most
  std::uint64_t at_once = 1;   // how many of its faults may last at a time
  bool keep_quorum = true;     // never so many servers down or apart that no quorum is left
  Span from;
  std::optional<Duration> to;
  Share chance{1, 1};
  std::optional<Span> lasts;
  Action action;
};

/// What each seed draws anew, beside what is written as a range.
struct Dial {
  Place place;
  std::string path;  // "cluster.servers"
  std::vector<yaml::Value> values;
};
using Dials = std::vector<Dial>;
struct Swarm {
  Share nemeses{1, 1};  // the chance of each to be there
  Share timeline{1, 1};
  std::optional<Count> faults;  // how many nemeses at most
  Dials draw;
};

/// Clients that write and read registers (workload/registers.hpp) while all else happens.
struct RegisterPlan {
  Count registers{3, 3};
  Count clients{4, 4};
  Span pause{Duration{100'000'000}, Duration{1'000'000'000}};  // of a client between an answer and its next wish
  Share reads{0.5, 0.5};                                       // of the wishes
  Share stale{0.1, 0.1};                                       // of the reads: any server may answer
  Share conditional{0.5, 0.5};                                 // of the writes: on the version that the client knows
  Duration patience{5'000'000'000};                            // then a wish is given up
  Duration from{3'000'000'000};
};

/// Generated users of the HTTP API (drive/api).
struct ApiPlan {
  Count users{2, 6};
  Count steps{300, 300};
  Duration pause{3'000'000'000};
  Duration from{3'000'000'000};
  std::vector<std::string> features;  // empty: drawn
};

/// Generated jobs and operators (generated/steps.hpp). With it the promises of the manual are checked.
struct WorkloadPlan {
  Count jobs{1, 3};
  Count steps{4, 20};
  Span pause{Duration{1'000'000'000}, Duration{20'000'000'000}};
  Duration from{45'000'000'000};    // by then clients with the default heartbeat are ready
  Duration rest{60'000'000'000};    // the run goes on at least so long after `until`
  Duration within{75'000'000'000};  // a client waits up to a minute before it asks again
  std::vector<std::string> types;
  std::vector<std::string> drivers;
  std::vector<std::string> without;
  std::vector<std::string> with{};
  std::string name_space = "default";
  std::uint64_t filler = 0;  // writes before each step
};
/// Users who expect the cluster to work while one machine is broken (workload/uptime.hpp).
struct UptimePlan {
  Duration writes{5'000'000'000};
  Duration services{35'000'000'000};
  Duration from{20'000'000'000};
};

/// Liveness of a core: at the end a drawn majority of the servers is healed, and so many of the clients; what is wrong
/// with the others stays.
struct LivenessPlan {
  Place place;
  Share clients{0.5, 1};
};

// --- what is expected ---
struct AtTheEnd {
  Condition condition;
};
struct Always {
  Condition condition;
  Duration from{};
  std::optional<Duration> to;
};
struct Never {
  Condition condition;
  Duration from{};
  std::optional<Duration> to;
};
/// Within so long after each time something happened, or after `from`.
struct Eventually {
  Condition condition;
  Duration within{};
  Duration from{};
  std::optional<Happening> after;
};
struct CountOf {
  Happening happening;
  Count is;
  Duration from{};
  std::optional<Duration> to;
};
/// Some agent logs a line with this text.
struct Logs {
  std::string text;
};
/// No agent logs a warning or an error.
struct NoWarning {
  std::vector<std::string> except;  // lines that contain one of these
  Duration from{};
  std::optional<Duration> to;
};
/// The short form of the usual.
struct JobAtTheEnd {
  std::string job;
  std::string region;  // empty: the first server's
  std::optional<std::uint64_t> running;
  std::optional<std::uint64_t> complete;
  bool unplaced = false;
  std::optional<std::uint64_t> serving{};
};
struct Expectation {
  Place place;
  std::variant<AtTheEnd, Always, Never, Eventually, CountOf, JobAtTheEnd, Logs, NoWarning, VisitorExpected> what;
};

/// A coverage point that a campaign must have reached.
struct Requirement {
  Place place;
  std::string point;
};

/// Other scenarios whose parts this one takes over: they are merged before anything is read.
struct Includes {
  std::vector<std::string> files;
};

struct Scenario {
  std::string file;
  Includes includes;
  std::string name;
  std::string about;
  ClusterPlan cluster;
  NetworkPlan network;
  DiskPlan disks;
  ClockPlan clocks;
  HostPlan hosts;
  std::map<std::string, Selectors> sets;
  std::map<std::string, TaskPlan> tasks;
  OutsidePlan outside;
  // By name or URL; a "*" stands for any text.
  std::map<std::string, ImagePlan> images;
  std::map<std::string, ArtifactPlan> artifacts;
  std::map<std::string, SitePlan> sites;
  std::map<std::string, std::string> consul_keys;
  std::vector<Entry> timeline;
  std::vector<Nemesis> nemeses;
  std::optional<RegisterPlan> registers;
  std::optional<WorkloadPlan> workload;
  std::optional<LivenessPlan> liveness;
  std::optional<Swarm> swarm;
  Duration until{};                  // when all faults end
  Duration settle{180'000'000'000};  // how long the cluster may then take until all is well
  bool converges = true;             // whether HEAL, VIEW and COUNT are asked for at the end
  std::vector<Expectation> expect;
  std::vector<Requirement> require;
  Files::Texts files;                // all it is made of: this file and those it names
  std::vector<std::string> sources;  // this file and those it includes, by Place::file
  std::optional<ApiPlan> api;
  std::map<std::string, std::map<std::string, std::string>> vault_secrets{};  // fields, by path
  std::map<std::string, std::uint32_t> vault_kv_versions{};                   // by mount
  std::vector<std::string> namespaces{};
  std::map<std::string, std::map<std::string, std::string>> variables{};  // items, by "PATH" or "PATH@NAMESPACE"
  std::map<std::string, Place> variable_places{};
  std::map<std::string, std::string> inline_files{};  // also in `files`, by their resolved paths
  std::optional<UptimePlan> uptime{};
  std::map<std::string, VisitorPlan> visitors{};

  /// "scenarios/a.yaml:3".
  std::string line_of(const Place& place) const;
};

/// Reads the file, and those it includes. The error is the whole line to print ("file:line:col: found ...").
std::expected<Scenario, std::string> load_scenario(const std::string& file);
/// The same, read from where `files` has its texts.
std::expected<Scenario, std::string> load_scenario(const std::string& file, Files& files);
/// The same from text; `file` names it and says where job files and included ones are looked for.
std::expected<Scenario, std::string> read_scenario(const std::string& file, std::string_view text);

}  // namespace simulator
