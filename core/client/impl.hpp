// The state of a Client. Each of its matters is dealt with in a file of its own; this header shows which.
#pragma once

#include <array>
#include <concepts>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/client.hpp"
#include "core/client/consul_side.hpp"
#include "core/client/node/metadata.hpp"
#include "core/client/servers/server_list.hpp"
#include "core/client/services/checks.hpp"
#include "core/client/services/health.hpp"
#include "core/client/store.hpp"
#include "core/client/volumes/volumes.hpp"
#include "core/vault/presence.hpp"

namespace core::client {

class Client::Impl {
 public:
  Impl(Config config, Rng rng)
      : config_(std::move(config)), rng_(rng), store_(config_.state_dir), drivers_(config_), cni_(config_) {}

  void handle(Now now, const Event& event, Effects& effects);
  Instant deadline() const;
  void publish_metadata(Now now);
  Status status() const;
  std::vector<CheckResult> check_results(const std::string& alloc_id) const;

  /// What is asked of servers; of each at most one call is open.
  enum class Matter { registration, heartbeat, watch, pull, update, leave, down };
  static constexpr std::size_t matters = 7;

  const std::string& credential() const { return identity_counts_ ? identity_ : node_.secret_id; }

  Config config_;
  model::Node node_;
  StepCounts step_counts_;
  std::string identity_;  // a token that the servers have signed; empty: none yet
  Metadata metadata_;
  std::map<std::string, std::unique_ptr<AllocRunner>> allocs_;

 private:
  struct OpenCall {
    wire::rpc::CallId id;
    Address to;
    Instant until;  // after which nobody waits for the answer
  };

  // client.cpp: what happens, to whom
  void on(Now now, const Replied& event, Effects& effects);
  void on(Now now, const ServersSet& event, Effects& effects);
  void on(Now now, const MetadataChanged& event, Effects& effects);
  void on(Now now, const TasksTold& event, Effects& effects);
  void on(Now now, const LeaveRequested&, Effects& effects);
  void on(Now now, const ShutdownRequested&, Effects& effects);
  void on(Now now, const world::Woken&, Effects& effects);
  void on(Now now, const world::DiskBatchDone& event, Effects& effects);
  void on(Now now, const world::DirectoryRead& event, Effects& effects);
  void on(Now now, const world::HostFingerprinted& event, Effects& effects);
  void on(Now now, const world::AllocDirMade& event, Effects& effects);
  void on(Now now, const world::TaskStarted& event, Effects& effects);
  void on(Now now, const world::TaskStartFailed& event, Effects& effects);
  void on(Now now, const world::TaskExited& event, Effects& effects);
  void on(Now now, const world::TaskLost& event, Effects& effects);
  void on(Now now, const world::HttpAnswered& event, Effects& effects);
  template <class Answer>
  void on(Now now, const Answer& event, Effects& effects)
    requires std::constructible_from<WorkAnswer, Answer>
  {
    work_done(now, event.token, event, effects);
  }
  // A step numbers a computation as it does its other work.
  void on(Now now, const world::Computed& event, Effects& effects) {
    work_done(now, {event.token.value}, event, effects);
  }
  void on(Now now, const world::TcpConnected& event, Effects& effects) { check_answered(now, event, effects); }
  void on(Now now, const world::EngineAnswered& event, Effects& effects);
  // task_wishes.cpp: what operators want of running tasks, and what drivers tell of it
  void on(Now now, const world::OpenSession& event, Effects& effects);
  void on(Now now, const world::SendToSession& event, Effects& effects) { tell_session(now, event, effects); }
  void on(Now now, const world::ResizeSession& event, Effects& effects) { tell_session(now, event, effects); }
  void on(Now now, const world::CloseSession& event, Effects& effects);
  void on(Now now, const world::MeasureTask& event, Effects& effects);
  void on(Now, const world::SessionOutput& event, Effects& effects) { effects.of_tasks.emplace_back(event); }
  void on(Now, const world::SessionEnded& event, Effects& effects);
  void on(Now, const world::TaskSocketFailed& event, Effects& effects);
  void on(Now, const world::TaskMeasured& event, Effects& effects) { effects.of_tasks.emplace_back(event); }
  void tell_session(Now now, const drivers::SessionWord& word, Effects& effects);
  drivers::Driver* driver_of(const world::TaskKey& key) const;
  void on(Now now, const drivers::NetworkHeld& event, Effects& effects);
  void tell_task(Now now, const world::TaskKey& key, const TaskRunner::Event& event, Effects& effects);
  void work_done(Now now, world::WorkToken token, const WorkAnswer& answer, Effects& effects);
  /// What the drivers have told since.
  void hear_drivers(Now now, Effects& effects);
  /// The servers hear of it, where it means something to them.
  void tell_of_node(Now now, const model::Node& before);
  void driver_found(Now now, const drivers::Found& found, Effects& effects);
  void tell_of_changes(Now now, const model::Node& before);
  void log(Effects& effects, world::LogLevel level, std::string message, std::vector<world::LogField> fields = {});
  Turn turn(Now now, Effects& effects) {
    return {now,       effects.world, rng_,         config_,    node_,
            store_,    drivers_,      work_,        catalogue_, consul_ ? &consul_->consul.questions() : nullptr,
            host_env_, cni_,          step_counts_, volumes_};
  }

  // startup.cpp: ids, what was kept, the host
  void start(Effects& effects);
  void set_up(Now now, Effects& effects);
  void come_up(Now now, Effects& effects);
  void plugins_judged(Now now, const world::HostFingerprinted& host, Effects& effects);

  // metadata.cpp
  void keep_metadata(Now now, Effects& effects);
  void metadata_kept(Now now, const std::string& error, Effects& effects);

  // calls.cpp: one question to one server, its answer, its failure
  bool can_call() const { return config_.in_process_server || config_.dev || !servers_.empty(); }
  bool is_open(Matter matter) const { return calls_[static_cast<std::size_t>(matter)].has_value(); }
  void call(Now now, Matter matter, wire::rpc::Body body, Duration patience, Effects& effects);
  void answered(Now now, Matter matter, const wire::rpc::Body& body, Effects& effects);
  void ask_catalogue(Now now, Effects& effects);
  void catalogue_answered(Now now, const Replied& event, Effects& effects);
  void failed(Now now, Matter matter, const std::string& error, Effects& effects);
  /// Should another server be asked before long? Then how soon.
  std::optional<Duration> next_server_soon(Matter matter, const Address& asked, const std::string& error);

  // registration.cpp
  void register_node(Now now, Effects& effects);
  bool waits_for_drivers(Now now) const;
  void registered(Now now, const wire::rpc::NodeHeard& heard, Effects& effects);
  void registration_failed(Now now, const std::string& error, std::optional<Duration> soon, Effects& effects);
  void register_again(Now now);

  // node_identity.cpp
  void on(Now now, const IdentityRenewalWanted&, Effects& effects);
  bool wants_identity(Now now) const;
  void restore_identity(Now now, std::string identity);
  void identity_signed(Now now, const std::string& identity, Effects& effects);
  void take_identity(Now now, std::string identity, Duration age);
  /// Whether `error` says that: the node's secret counts from then on, until there is another identity.
  bool is_identity_refused(const std::string& error);

  // twin.cpp
  void become_another_node(Now now, Effects& effects);

  // heartbeat.cpp
  void heartbeat(Now now, Effects& effects);
  void heard(Now now, const wire::rpc::NodeHeard& heard, Effects& effects);
  void heartbeat_failed(Now now, const std::string& error, std::optional<Duration> soon, Effects& effects);
  Duration heartbeat_retry(Now now, const std::string& error);

  /// When tasks that may not run without the servers have to end.
  Instant stop_alone_at(const AllocRunner& runner) const;
  void stop_those_alone(Now now, Effects& effects);

  // alloc_watch.cpp: what the servers want of this node
  void watch(Now now, Effects& effects);
  void list_anew(Now now);
  void listed(Now now, const wire::rpc::NodeAllocs& list, Effects& effects);
  void pull(Now now, Effects& effects);
  void pulled(Now now, const wire::rpc::Allocs& allocs, Effects& effects);
  void watch_failed(Now now, const std::string& error, std::optional<Duration> soon, Effects& effects);
  void take_up(Now now, const model::Allocation& alloc, Effects& effects);
  /// Lets the allocation wait for those on this node that have to end before it begins.
  void hold_back(Now now, AllocRunner& runner, Effects& effects);
  std::vector<std::string> ones_before(const model::Allocation& alloc) const;
  void contacted(Now now, Effects& effects);
  void forget_removed(Now now, Effects& effects);

  // collecting.cpp
  void on(Now now, const world::HostMeasured& event, Effects& effects);
  void on(Now now, const CollectionRequested& event, Effects& effects);
  void collect_folders(Now now, Effects& effects);
  std::vector<AllocRunner*> ended_with_folders() const;
  void remove_folder(AllocRunner& of, const std::string& reason, Effects& effects);

  // alloc_report.cpp: what became of them
  void report_later(Now now, const std::string& alloc_id);
  void report(Now now, Effects& effects);
  void reported(Now now, Effects& effects);
  void report_failed(Now now, const std::string& error, std::optional<Duration> soon, Effects& effects);

  // checking.cpp: the checks of services, and the health of allocations
  /// False: it was no answer to a check.
  template <class Answer>
  bool check_answered(Now now, const Answer& answer, Effects& effects);
  void restart_unhealthy(Now now, Effects& effects);
  void follow_checks(Now now, Effects& effects);
  void wake_checks(Now now, Effects& effects);
  void look_at_health(Now now, const std::string& id, Effects& effects);

  // consul.cpp
  void begin_consul();
  void tell_consul(Now now, const std::string& alloc_id, Effects& effects);
  void wake_consul(Now now, Effects& effects);
  /// False: it was none of Consul's checks.
  bool ran_for_consul(Now now, const world::ProgramRan& answer, Effects& effects);
  Instant consul_deadline() const;

  // volumes/volumes.cpp
  VolumeTurn volume_turn(Now now, Effects& effects) {
    return {now, config_.volumes, node_, work_, volumes_.records, effects};
  }
  void on(Now now, const VolumeCalled& event, Effects& effects);
  void on(Now now, const VolumePluginsChanged&, Effects& effects);
  void restore_volumes(Now now, const StoredVolumes& stored, Effects& effects);
  void describe_volumes();
  /// False: the program was not run for volumes.
  bool ran_for_volumes(Now now, const world::ProgramRan& ran, Effects& effects);
  void settle_volumes(Now now, Effects& effects);
  void advance_volumes(Now now, Effects& effects);
  void volumes_saved(Now now, const std::string& error, Effects& effects);

  // vault.cpp
  void wake_vaults(Now now, Effects& effects);
  /// False: it was none of the questions whether Vault is there.
  bool heard_of_vault(Now now, const world::HttpAnswered& answer, Effects& effects);
  Instant vaults_deadline() const;

  // leaving.cpp
  void ask_to_leave(Now now, Effects& effects);
  void leave_asked(Now now);
  void leave_failed(Now now, const std::string& error);
  void go_on_leaving(Now now, Effects& effects);
  void leave(Now now, Effects& effects);
  bool all_ended() const;

  Duration retry(Duration base);  // `base` and up to as much again; 1 s in dev mode
  static constexpr Duration register_retry = std::chrono::seconds{15};  // while no server takes this node

  enum class Stage { fresh, reading, keeping_ids, up, left };
  enum class Leaving { no, asking, waiting, saying_down, killing_tasks, telling_consul };

  Rng rng_;
  Store store_;
  DriverSet drivers_;
  CniHost cni_;
  bool eligible_ = true;
  Volumes volumes_;
  std::map<std::string, AllocNetwork> strays_;  // networks of allocations that nobody knows any more
  WorkNumbers work_;
  Catalogue catalogue_;
  std::map<world::SessionId, drivers::Driver*> sessions_;  // that are open, and whose they are
  Checks checks_;
  std::map<std::string, Health> healths_;  // of the allocations whose health is not known yet
  std::set<std::string> changed_;          // allocations whose checks may be others now
  std::set<std::string> unlooked_;         // ... whose health may be clear now
  std::unique_ptr<ConsulSide> consul_;     // null: no Consul is asked
  struct AskedVault {
    vault::Presence presence;
    std::optional<world::WorkToken> call;
  };
  std::vector<AskedVault> vaults_;  // of the configuration
  std::map<std::string, std::string> host_env_;
  ServerList servers_;
  Stage stage_ = Stage::fresh;

  std::deque<MetadataChanged> metadata_changes_;  // the first is being written
  world::DiskToken metadata_write_;

  // Only while starting.
  std::unique_ptr<world::HostFingerprinted> host_;
  std::vector<std::string> network_namespaces_;
  std::unique_ptr<Store::Loaded> loaded_;
  world::DiskToken ids_write_;
  Instant start_again_at_ = Instant::never();

  wire::rpc::CallId last_call_;
  std::array<std::optional<OpenCall>, matters> calls_;
  bool no_server_answers_ = false;              // since the last event was taken in
  std::array<std::uint16_t, matters> tries_{};  // in a row without an answer, over the list of servers

  bool registered_ = false;
  bool ever_registered_ = false;
  bool registration_waits_ = false;  // for drivers to speak
  bool has_news_ = false;            // of the node, since the registration under way was sent
  Instant register_at_ = Instant::never();
  Instant measure_disk_at_ = Instant::never();

  bool identity_counts_ = false;  // it is there, and no server has refused it
  bool renewal_wanted_ = false;   // by an operator
  Instant renew_identity_at_ = Instant::never();

  Instant heartbeat_at_ = Instant::never();
  std::optional<Instant> last_heartbeat_;
  Instant began_;  // this life of the agent
  std::uint64_t life_ = 0;
  std::uint64_t heard_stamp_ = 0;
  Duration heartbeat_ttl_{};

  bool contacted_ = false;  // the servers have said what is to run here
  std::uint64_t watch_index_ = 0;
  std::uint64_t seen_index_ = 0;  // of the newest state that something held here is from
  Instant watch_at_ = Instant::never();
  std::unique_ptr<wire::rpc::NodeAllocs> list_;  // while it is worked through
  std::vector<std::string> to_pull_;             // new or newer
  std::vector<std::string> missing_;             // held here, but not listed: to be confirmed
  std::set<std::string> asked_;                  // in the open pull
  std::uint64_t report_life_ = 0;                // the index that the registration was answered with
  std::uint64_t report_number_ = 0;              // of the last report since
  bool pull_incomplete_ = false;
  static constexpr std::size_t allocs_a_pull = 128;
  std::size_t pull_batch_ = allocs_a_pull;  // fewer while answers are too large
  std::set<std::string> removed_;           // unknown to the servers; forgotten once ended

  std::set<std::string> unreported_;
  std::map<std::string, std::uint64_t> sent_;          // in the open update: hashes
  std::map<std::string, std::uint64_t> acknowledged_;  // hashes of what the servers know
  Instant report_at_ = Instant::never();

  Leaving leaving_ = Leaving::no;
  Instant leave_at_ = Instant::never();  // asks again
  Instant leave_limit_ = Instant::never();
};

}  // namespace core::client
