// The container lifecycle: create, start, wait, recover, stop and remove.
//
// A task has at most one container. Containers are named after their task, and a leftover with the same name is removed
// before a new one is created. A request that got no response may still have taken effect.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/creation.hpp"
#include "core/drivers/engine/engine_watch.hpp"
#include "core/drivers/engine/epoch.hpp"
#include "core/drivers/engine/images.hpp"
#include "core/drivers/engine/removals.hpp"

namespace core::drivers::engine {

class Containers {
 public:
  /// The data from a TaskOrder that is needed to start a container.
  struct Plan {
    world::TaskKey key;
    ImageWish image;
    Creation creation;
    LogLimits logs;
    bool tty = false;
    unsigned exists_attempts = 5;
    std::optional<ImageWish> network_image;  // image of the group's network container, if any
    bool holds_network = false;              // this is the network container; it stays until released
    std::string cores;                       // the initial cpuset; empty for all cores
  };

  Containers(Api& api, const Dialect& dialect, const Settings& settings, const HostFacts& host,
             const EngineWatch& watch, Images& images, Removals& removals, Programs& programs)
      : api_(api),
        dialect_(dialect),
        settings_(settings),
        host_(host),
        watch_(watch),
        images_(images),
        removals_(removals),
        programs_(programs) {}

  void start(Turn& turn, Plan plan);
  void recover(Turn& turn, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs);
  void signal(Turn& turn, const world::TaskKey& key, const std::string& signal);
  void kill(Turn& turn, const world::TaskKey& key);
  /// See Driver::test_port.
  void test_port(Turn& turn, const world::TaskKey& key, std::int32_t port);
  void forget(Turn& turn, const world::TaskKey& key);
  /// Stops recovering a task that was found in another engine. Removes nothing and emits no events.
  void abandon(Turn& turn, const world::TaskKey& key);
  void hold_network(Turn& turn, Plan plan);
  void release_network(Turn& turn, const std::string& alloc_id);

  void on_image(Turn& turn, const Images::Result& result);
  /// Call when the engine becomes reachable. Retries pending removals and inspects the containers whose state is
  /// unknown.
  void on_engine_up(Turn& turn);
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

  /// Returns the container ID of a running task, or "" if the task is not running.
  std::string running(const world::TaskKey& key) const;
  struct Started {
    std::string container;
    std::string cores;  // see Plan::cores
  };
  /// Returns nullopt unless the task is running or was running when the engine last responded.
  std::optional<Started> started(const world::TaskKey& key) const;
  /// Returns the IDs or names of all tracked containers.
  std::set<std::string> known() const;

 private:
  enum class Stage {
    prepares,  // reading seccomp profiles and fetching the image
    creates,
    runs,
    adrift,  // may be running; the state is unknown until the engine responds
    ended,
  };
  struct Life;
  using Next = void (Containers::*)(Turn&, Life&);
  using Step = void (Containers::*)(Turn&, Life&, const Answer&);
  struct Life {
    Plan plan;
    std::uint64_t number = 0;  // distinguishes runs of the same task
    Stage stage = Stage::prepares;
    std::string id;
    std::string predecessor;      // an earlier container of this task that must be removed first
    world::TaskHandle addresses;  // the IP addresses that the engine reported
    Image image;
    Epoch epoch;        // the epoch in which the container was last seen running
    bool told = false;  // the start has been reported
    bool killed = false;
    Instant killed_at;
    Instant kill_due = Instant::never();
    Instant signalled_at;     // when the oldest undelivered signal was requested
    Duration signal_delay{};  // how long the signal took to deliver; the kill is delayed by this time
    std::size_t unanswered_signals = 0;
    bool image_again = false;
    unsigned attempts = 0;
    Instant joins_until = Instant::never();  // deadline for `joined_tasks` to be running
    std::vector<std::string> signals;        // signals queued before the container was running
    world::EngineCallId call;                // the pending request
    world::EngineCallId collecting;          // the log collection call, or 0 if there is none
    bool collected = false;
    Instant due = Instant::never();
    Next next = nullptr;
    Instant lost_at = Instant::never();
    bool said_waiting = false;              // a task event has already reported this engine outage
    std::optional<std::int32_t> exit_code;  // from the `wait` response
    std::optional<world::TaskExited> exit;
    bool exit_told = false;
    bool forgotten = false;
    bool waits_for_network = false;
    bool joins_network = false;
    bool is_new_network = false;
    std::optional<CreatedSource> missing_source;  // not reported yet
    Instant health_due = Instant::never();        // when to read the result of the image's health check
    std::optional<bool> is_healthy;               // the last such result that was reported
    std::int32_t tested_port = 0;
  };

  Life* find(const world::TaskKey& key);
  Life& add(Turn& turn, Plan plan);
  /// Sends `call` and continues with `then` on the response. Drops any earlier pending request.
  void ask(Turn& turn, Life& life, world::CallEngine call, Step then);
  void ask_aside(Turn& turn, Life& life, world::CallEngine call, Step then);
  void again(Turn& turn, Life& life, Duration in, Next next);
  std::string target(const Life& life, std::string_view what) const;

  // Steps before the container runs.
  void prepare(Turn& turn, Life& life);
  static world::CallEngine with_paths(world::CallEngine call, const Life& life);
  void read_profile(Turn& turn, Life& life);
  void create(Turn& turn, Life& life);
  void on_predecessor_gone(Turn& turn, Life& life, const Answer& answer);
  void on_created(Turn& turn, Life& life, const Answer& answer);
  void on_name_taken(Turn& turn, Life& life, const Answer& answer);
  void launch(Turn& turn, Life& life);
  void on_launched(Turn& turn, Life& life, const Answer& answer);
  void find_address(Turn& turn, Life& life);
  void on_address(Turn& turn, Life& life, const Answer& answer);
  void refuse(Turn& turn, Life& life, std::string why, bool recoverable);

  // Group networks; see group_networks.cpp.
  static bool is_network(const Life& life) { return life.plan.key.task.empty(); }
  bool has_joined_tasks(Turn& turn, Life& life);
  bool has_network(Turn& turn, Life& life);
  void on_network(Turn& turn, const std::string& alloc_id);
  void on_no_network(Turn& turn, const std::string& alloc_id, const Refused& why);
  void leave_network(Turn& turn, const world::TaskKey& key, bool joined);
  void begin_network(Turn& turn, Life& life);
  void on_held(Turn& turn, Life& life, const Answer& answer);
  static void not_held(Turn& turn, const Life& life, const std::string& why);
  void tell(Turn& turn, News news);

  // Steps while the container runs.
  world::TaskHandle addresses_of(const boost::json::value& container) const;
  void run(Turn& turn, Life& life);
  void collect(Turn& turn, Life& life);
  void wait(Turn& turn, Life& life);
  void on_waited(Turn& turn, Life& life, const Answer& answer);
  void look(Turn& turn, Life& life);
  void on_looked(Turn& turn, Life& life, const Answer& answer);
  void on_found(Turn& turn, Life& life, const boost::json::value& container);
  void drift(Turn& turn, Life& life, const std::string& why);
  void kill_now(Turn& turn, Life& life);
  void on_killed(Turn& turn, Life& life, const Answer& answer);
  void send_signal(Turn& turn, Life& life, const std::string& signal);
  void on_signalled(Turn& turn, Life& life, const Answer& answer);

  // Tests whose results are task events; see findings.cpp.
  void test_source(Turn& turn, Life& life);
  static void tell_missing_source(Turn& turn, Life& life);
  void tell_foreign_image(Turn& turn, const Life& life) const;
  void read_health(Turn& turn, Life& life);
  void on_health(Turn& turn, Life& life, const Answer& answer);
  void on_port_owner(Turn& turn, Life& life, const Answer& answer);

  // Steps after the container has exited.
  void on_ended_without_engine(Turn& turn, Life& life);
  Epoch epoch() const;
  void on_found_ended(Turn& turn, Life& life, world::TaskExited exit);
  void end(Turn& turn, Life& life, world::TaskExited exit);
  void lose(Turn& turn, Life& life, const std::string& why);
  void tell_end(Turn& turn, Life& life);
  void remove(Turn& turn, Life& life);

  Api& api_;
  const Dialect& dialect_;
  const Settings& settings_;
  const HostFacts& host_;
  const EngineWatch& watch_;
  Images& images_;
  Removals& removals_;
  Programs& programs_;
  std::map<world::TaskKey, Life> lives_;
  std::uint64_t last_number_ = 0;
  struct Asked {
    world::TaskKey key;
    std::uint64_t number;
    Step then;
  };
  std::map<world::EngineCallId, Asked> asked_;
};

}  // namespace core::drivers::engine
