// The lives of containers: created, started, waited for, found again, ended, removed.
//
// Of one task there is never more than one: a container has the name of its task, and what of that name is left from an
// earlier try is removed before another is created. Whatever the engine did not answer, it may have done.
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
  /// What a start needs, taken out of its order.
  struct Plan {
    world::TaskKey key;
    ImageWish image;
    Creation creation;
    LogLimits logs;
    bool tty = false;
    unsigned exists_attempts = 5;
    std::optional<ImageWish> network_image;  // of the container that has the group's network, where there is one
    bool holds_network = false;              // it is that one, and stays until it is released
    std::string cores;                       // that it is created on; empty: all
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
  void forget(Turn& turn, const world::TaskKey& key);
  /// A task that is being recovered has been found in another engine. Nothing is removed or told.
  void abandon(Turn& turn, const world::TaskKey& key);
  void hold_network(Turn& turn, Plan plan);
  void release_network(Turn& turn, const std::string& alloc_id);

  void on_image(Turn& turn, const Images::Result& result);
  /// The engine is there, perhaps again: what became of the containers meanwhile?
  void on_engine_up(Turn& turn);
  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;

  /// The container of a task that runs; "" where none does.
  std::string running(const world::TaskKey& key) const;
  struct Started {
    std::string container;
    std::string cores;  // Plan::cores
  };
  /// Of a task that runs, or ran when the engine last answered.
  std::optional<Started> started(const world::TaskKey& key) const;
  /// The ids, or names, of all that are known.
  std::set<std::string> known() const;

 private:
  enum class Stage {
    prepares,  // its seccomp profiles are read, and its image brought
    creates,
    runs,
    adrift,  // it ran, or may have: the engine has to say
    ended,
  };
  struct Life;
  using Next = void (Containers::*)(Turn&, Life&);
  using Step = void (Containers::*)(Turn&, Life&, const Answer&);
  struct Life {
    Plan plan;
    std::uint64_t number = 0;  // tells it from another of the same task
    Stage stage = Stage::prepares;
    std::string id;
    std::string predecessor;      // the container of the task's last run
    world::TaskHandle addresses;  // as the engine has told them
    Image image;
    Epoch epoch;        // in which it was last known to run
    bool told = false;  // that it runs
    bool killed = false;
    Instant killed_at;
    Instant kill_due = Instant::never();
    Instant signalled_at;     // when the last signal was asked for
    Duration signal_delay{};  // how long it took to reach the engine; a kill is held back as long
    std::size_t unanswered_signals = 0;
    bool image_again = false;
    unsigned attempts = 0;
    Instant joins_until = Instant::never();  // how long it waits for the tasks whose namespaces it joins
    std::vector<std::string> signals;        // that came before it ran
    world::EngineCallId call;                // whose answer leads on
    world::EngineCallId collecting;          // 0: nobody collects its output
    bool collected = false;
    Instant due = Instant::never();
    Next next = nullptr;
    Instant lost_at = Instant::never();
    bool said_waiting = false;              // the task has an event for this outage of the engine
    std::optional<std::int32_t> exit_code;  // as `wait` said
    std::optional<world::TaskExited> exit;
    bool exit_told = false;
    bool forgotten = false;
    bool waits_for_network = false;
    bool joins_network = false;
    bool is_new_network = false;
  };

  Life* find(const world::TaskKey& key);
  Life& add(Turn& turn, Plan plan);
  /// The life goes on with the answer; an earlier question is dropped.
  void ask(Turn& turn, Life& life, world::CallEngine call, Step then);
  void ask_aside(Turn& turn, Life& life, world::CallEngine call, Step then);
  void again(Turn& turn, Life& life, Duration in, Next next);
  std::string target(const Life& life, std::string_view what) const;

  // before it runs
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

  // group_networks.cpp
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

  // while it runs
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

  // after it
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
