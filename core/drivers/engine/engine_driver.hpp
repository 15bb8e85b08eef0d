// A driver whose tasks are containers of one engine. It joins the parts of this folder.
//
// A class that derives from it gives three things: `begin` calls connect(), `start` makes a plan of the job's words and
// calls launch(), and `found` says what the engine can do.
#pragma once

#include <expected>
#include <memory>
#include <set>
#include <string>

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
  void forget(Now now, const world::TaskKey& key, Out& out) override;
  void release_network(Now now, const std::string& alloc_id, Out& out) override;
  void handle(Now now, const world::EngineAnswered& event, Out& out) override;
  void handle(Now now, const world::ProgramRan& event, Out& out) override;
  void wake(Now now, Out& out) override;
  Instant deadline() const override;

  /// See Containers::abandon.
  void abandon(Now now, const world::TaskKey& key, Out& out);
  std::set<std::string> own_containers() const { return containers_.known(); }

 protected:
  /// `number` tells the engines of one driver apart: see engine_of.
  EngineDriver(std::unique_ptr<Dialect> dialect, Settings settings, std::size_t number);

  /// `is_podman` is the guess until the engine has told.
  void connect(Now now, const world::HostFingerprinted& host, std::string endpoint, bool is_podman, Out& out);
  /// A plan whose key has no task is that of a group's network.
  void launch(Now now, Containers::Plan plan, Out& out);
  const EngineWatch& watch() const { return watch_; }
  const HostFacts& host_facts() const { return host_; }

  /// Asked whenever the engine has come up or gone.
  virtual Found found() const = 0;
  /// The containers that are never removed as untracked.
  virtual std::set<std::string> tracked_containers() const { return own_containers(); }

 private:
  /// Passes on what one part has learnt and another waits for.
  void settle(Turn& turn);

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
};

}  // namespace core::drivers::engine
