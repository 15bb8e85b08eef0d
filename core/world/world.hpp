// All that can happen to an agent, and all it can do: one closed list each way.
#pragma once

#include <vector>

#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/describe/type.hpp"
#include "core/world/calls.hpp"
#include "core/world/disk.hpp"
#include "core/world/dns.hpp"
#include "core/world/engine.hpp"
#include "core/world/host.hpp"
#include "core/world/net.hpp"
#include "core/world/network.hpp"
#include "core/world/plugin.hpp"
#include "core/world/process.hpp"
#include "core/world/session.hpp"
#include "core/world/telemetry.hpp"
#include "core/world/usage.hpp"
#include "core/world/work.hpp"

namespace core::world {

/// What happened. The order of the alternatives is part of the recording format: add at the end only.
struct EventKinds
    : base::Alternatives<
          Woken, DatagramReceived, StreamAccepted, StreamConnected, StreamReceived, StreamClosed, NameResolved,
          DiskBatchDone, DirectoryRead, HostFingerprinted, AllocDirMade, TaskStarted, TaskStartFailed, TaskExited,
          TaskLost, AllocFileRead, AllocDirListed, ApiRequested, ApiCancelled, Signalled, Reloaded, Computed,
          ConnectionRefused, ArtifactFetched, TaskFileWritten, TaskFileRead, ProgramRan, EngineAnswered, HttpAnswered,
          TcpConnected, NetworkNamespaceMade, NetworkNamespaceRemoved, SessionOutput, SessionEnded, HostMeasured,
          TaskMeasured, ApiReceived, StreamSecured, TaskSocketFailed, ProcessInspected, MetricsDumpRequested,
          ReloadEnded, LoopWasSlow, TasksFound, TaskAdjusted, DnsListening, DnsQueried, DnsForwarded, PluginStarted,
          PluginEnded, PluginLogged, PluginAnswered, PluginTaskPrepared, PluginTaskReleased, NetworkChanged> {};
using Event = base::Variant<EventKinds, base::Copies::yes>;

/// What to do, to be carried out in order.
struct EffectKinds
    : base::Alternatives<
          SendDatagram, OpenStream, SendStream, CloseStream, ResolveName, DiskBatch, ReadDirectory, FingerprintHost,
          MakeAllocDir, RemoveAllocDir, StartTask, RecoverTask, SignalTask, KillTask, ReadAllocFile, ListAllocDir,
          ApiAnswered, ApiStreamed, Logged, Exited, Compute, FetchArtifact, WriteTaskFile, ReadTaskFile, RunProgram,
          EndWork, CallEngine, EndEngineCall, CollectContainerLogs, CallHttp, ConnectTcp, MakeNetworkNamespace,
          RemoveNetworkNamespace, OpenSession, SendToSession, ResizeSession, CloseSession, MeasureHost, MeasureTask,
          SendToEngine, OpenTlsStream, OpenTaskSocket, CloseTaskSocket, SendMetrics, InspectProcess, ContinueInspection,
          EndInspection, ReloadConfig, InstallArtifact, ChangeAllocFiles, FindTasks, KillFoundTasks, OpenRelaySocket,
          CloseRelaySocket, AdjustTask, ListenDns, CloseDns, AnswerDns, ForwardDns, StartPlugin, StopPlugin, CallPlugin,
          SendToPlugin, EndPluginCall, PreparePluginTask, ReleasePluginTask, SetDnsFallback, UseCertificate,
          AppendAudit, UpdateDnsCopy> {};
using Effect = base::Variant<EffectKinds, base::Copies::yes>;

using Effects = std::vector<Effect>;

}  // namespace core::world

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<world::Event>();
extern template const Type& type_of<world::Effect>();
}  // namespace core::describe

extern template class core::base::Variant<core::world::EventKinds, core::base::Copies::yes>;
extern template class core::base::Variant<core::world::EffectKinds, core::base::Copies::yes>;
