// What the loop asks of those it does not know: the host's carrier, and whoever watches the machine.
#pragma once

#include <expected>
#include <string>

#include "core/base/variant.hpp"
#include "core/world/world.hpp"

namespace io_real::loop {

/// What any agent may ask of its host.
struct WorkEffectKinds
    : core::base::Alternatives<core::world::CallHttp, core::world::ConnectTcp, core::world::RunProgram,
                               core::world::ReadTaskFile, core::world::EndWork> {};
using WorkEffect = core::base::Variant<WorkEffectKinds>;

/// What only an agent with a client asks of it.
struct ClientEffectKinds
    : core::base::Alternatives<
          core::world::FingerprintHost, core::world::MeasureHost, core::world::MakeAllocDir,
          core::world::RemoveAllocDir, core::world::ReadAllocFile, core::world::ListAllocDir,
          core::world::ChangeAllocFiles, core::world::WriteTaskFile, core::world::FetchArtifact,
          core::world::InstallArtifact, core::world::MakeNetworkNamespace, core::world::RemoveNetworkNamespace,
          core::world::StartTask, core::world::RecoverTask, core::world::SignalTask, core::world::KillTask,
          core::world::AdjustTask, core::world::MeasureTask, core::world::FindTasks, core::world::KillFoundTasks,
          core::world::OpenSession, core::world::SendToSession, core::world::ResizeSession, core::world::CloseSession,
          core::world::CallEngine, core::world::SendToEngine, core::world::EndEngineCall,
          core::world::CollectContainerLogs, core::world::StartPlugin, core::world::StopPlugin, core::world::CallPlugin,
          core::world::SendToPlugin, core::world::EndPluginCall, core::world::PreparePluginTask,
          core::world::ReleasePluginTask> {};
using ClientEffect = core::base::Variant<ClientEffectKinds>;

/// Carries out the effects of the two lists above. The loop has an overload for each other effect, so a new one does
/// not compile until it is in a list or has an overload. Events go back through Loop::post(), from any thread.
class HostCarrier {
 public:
  virtual ~HostCarrier() = default;
  // Called on the loop's thread; both return at once.
  virtual void carry_out(WorkEffect effect) = 0;
  virtual void carry_out(ClientEffect effect) = 0;

  // The loop serves the API at sockets of tasks, and only the host knows where these are. Both are quick.
  /// A socket that listens, which the caller closes; or why there is none.
  virtual std::expected<int, std::string> open(const core::world::OpenTaskSocket& /*wanted*/) {
    return std::unexpected("this agent does not run tasks");
  }
  virtual void remove(const core::world::CloseTaskSocket& /*gone*/) {}
};

/// Sees everything the machine is told and answers, in order, on the loop's thread (`nomad agent -record`).
class Observer {
 public:
  virtual ~Observer() = default;
  /// Before the machine handles `event` at `now`.
  virtual void on_event(core::Now now, const core::world::Event& event) = 0;
  /// After it did, and before the effects are carried out.
  virtual void on_effects(core::Now now, const core::world::Effects& effects) = 0;
};

}  // namespace io_real::loop
