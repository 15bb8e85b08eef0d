// Effects that the world answers under their token: a row for each, with its answer and what operators read while it is
// open. ask() makes such a call for a part; TokenMap does it for the server, the client and Consul.
//
//   ask(turn, calls_, world::ReloadConfig{}, 1min, [this](Turn& later, const world::ReloadEnded& ended) { ... });
//
// The texts are shown to whoever has agent:read, so they name no secret: no arguments, no URL beyond its host.
#pragma once

#include <string>
#include <utility>

#include "core/agent/turn.hpp"

template <>
struct core::parts::CallKind<core::world::ProcessInspected> {
  static world::ProcessInspected timed_out(Ticket ticket, const std::string& message) {
    return {.token = {ticket.value}, .error = message};
  }
  static void cancel(agent::Turn& turn, Ticket ticket) { turn.out.emplace_back(world::EndInspection{{ticket.value}}); }
};

namespace core::agent {

template <class Event>
struct Awaits {
  using Answer = Event;
  std::string what;  // completes "waiting for ..."
};

Awaits<world::DiskBatchDone> awaits(const world::DiskBatch& effect);
Awaits<world::DirectoryRead> awaits(const world::ReadDirectory& effect);
Awaits<world::Computed> awaits(const world::Compute& effect);
Awaits<world::NameResolved> awaits(const world::ResolveName& effect);
Awaits<world::HttpAnswered> awaits(const world::CallHttp& effect);
Awaits<world::TcpConnected> awaits(const world::ConnectTcp& effect);
Awaits<world::HostFingerprinted> awaits(const world::FingerprintHost& effect);
Awaits<world::HostMeasured> awaits(const world::MeasureHost& effect);
Awaits<world::ProcessInspected> awaits(const world::InspectProcess& effect);
Awaits<world::ReloadEnded> awaits(const world::ReloadConfig& effect);
Awaits<world::AllocFileRead> awaits(const world::ReadAllocFile& effect);
Awaits<world::AllocDirListed> awaits(const world::ListAllocDir& effect);
Awaits<world::ArtifactFetched> awaits(const world::FetchArtifact& effect);
Awaits<world::TaskFileWritten> awaits(const world::InstallArtifact& effect);
Awaits<world::TaskFileWritten> awaits(const world::WriteTaskFile& effect);
Awaits<world::TaskFileWritten> awaits(const world::ChangeAllocFiles& effect);
Awaits<world::TaskFileRead> awaits(const world::ReadTaskFile& effect);
Awaits<world::ProgramRan> awaits(const world::RunProgram& effect);
Awaits<world::NetworkNamespaceMade> awaits(const world::MakeNetworkNamespace& effect);
Awaits<world::NetworkNamespaceRemoved> awaits(const world::RemoveNetworkNamespace& effect);
Awaits<world::TasksFound> awaits(const world::FindTasks& effect);
Awaits<world::TasksFound> awaits(const world::KillFoundTasks& effect);

/// For an answer that the host reads from the kernel or from a local file.
inline constexpr Duration host_timeout = 1min;
inline constexpr Duration no_limit = Duration::max();

/// Sends the effect with a ticket as its token. `then(Turn&, Answer&)` hears the answer, or an error after `limit`.
template <class Effect, class Then>
parts::Ticket ask(Turn& turn, Calls::Owner& owner, Effect effect, Duration limit, Then then) {
  auto awaited = awaits(effect);
  const parts::Ticket ticket = owner.open<typename decltype(awaited)::Answer>(
      turn.now.instant, {std::move(awaited.what), limit}, std::move(then));
  effect.token = {ticket.value};
  turn.out.emplace_back(std::move(effect));
  return ticket;
}

}  // namespace core::agent
