// Base class for drivers that run tasks as containers in one engine. Connects the components in this directory.
//
// A subclass implements three functions: `begin` calls connect(), `start` builds a plan from the task's configuration
// and calls launch(), and `found` returns the fingerprint.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/drivers/driver.hpp"
#include "core/drivers/engine/containers.hpp"
#include "core/drivers/engine/core_pins.hpp"
#include "core/drivers/engine/engine_watch.hpp"
#include "core/drivers/engine/execs.hpp"
#include "core/drivers/engine/sessions.hpp"

namespace core::drivers::engine {

class EngineDriver : public Driver {
 public:
  bool is_away(const boost::json::value&) const override { return !api_.endpoint().empty() && !watch_.is_up(); }
  void recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
               Out& out) override;
  void signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) override;
  void kill(Now now, const world::TaskKey& key, Out& out) override;
  void adjust(Now now, world::AdjustTask wanted, Out& out) override;
  void run(Now now, world::RunProgram program, Out& out) override;
  void open_session(Now now, const world::OpenSession& session, Out& out) override;
  void tell_session(Now now, const SessionWord& word, Out& out) override;
  void measure(Now now, const world::MeasureTask& what, Out& out) override;
  void test_port(Now now, const world::TaskKey& key, std::int32_t port, Out& out) override;
  void forget(Now now, const world::TaskKey& key, Out& out) override;
  void release_network(Now now, const std::string& alloc_id, Out& out) override;
  using Driver::handle;
  void handle(Now now, const world::EngineAnswered& event, Out& out) override;
  void handle(Now now, const world::ProgramRan& event, Out& out) override;
  void wake(Now now, Out& out) override;
  Instant deadline() const override;

  /// See Containers::abandon.
  void abandon(Now now, const world::TaskKey& key, Out& out);
  std::set<std::string> own_containers() const { return containers_.known(); }

 protected:
  /// `number` distinguishes the engines of one driver. See engine_of.
  EngineDriver(std::unique_ptr<Dialect> dialect, Settings settings, std::size_t number);

  /// Call it before connect(). It has no effect on a Unix socket.
  void use_tls(std::optional<world::ClientTls> tls) { api_.set_tls(std::move(tls)); }
  /// `is_podman` is an initial guess, used until the engine identifies itself.
  void connect(Now now, const world::HostFingerprinted& host, std::string endpoint, bool is_podman, Out& out);
  /// Creates and starts the container in `plan`. If the plan's key has no task name, this is the group's network
  /// container.
  void launch(Now now, Containers::Plan plan, Out& out);
  /// Implements prefetch(). Pulls the images in order, except those that are loaded from an archive.
  void pull_early(Now now, const world::TaskKey& key, std::expected<std::vector<ImageWish>, Refused> images, Out& out);
  const EngineWatch& watch() const { return watch_; }
  const HostFacts& host_facts() const { return host_; }

  /// Returns the fingerprint. Called whenever the engine comes up or goes down.
  virtual Found found() const = 0;
  /// Returns the containers to exclude from dangling container cleanup.
  virtual std::set<std::string> tracked_containers() const { return own_containers(); }

  // For programs of release 0.3.0; defined in simulator/package/released.
  void connect(Now now, std::string endpoint, bool is_podman, Out& out);

 private:
  /// Forwards pending results between the components.
  void settle(Turn& turn);
  void pull_next(Turn& turn, const world::TaskKey& key);
  /// Cancels the task's early pulls. Returns true if they had all succeeded.
  bool end_early_pulls(Turn& turn, const world::TaskKey& key);

  std::unique_ptr<Dialect> dialect_;
  Settings settings_;
  Api api_;
  Programs programs_;
  Images images_;
  Removals removals_;
  HostFacts host_;
  EngineWatch watch_;
  Containers containers_;
  CorePins pins_;
  Execs execs_;
  Sessions sessions_;
  std::map<world::TaskKey, std::vector<ImageWish>> early_pulls_;  // the images that are still missing
};

}  // namespace core::drivers::engine
