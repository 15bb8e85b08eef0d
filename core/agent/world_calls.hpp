// Lists each effect that gets a response, with the response type and a description shown to operators while it is
// pending. Parts make these calls with ask().
//
//   ask(turn, calls_, world::ReloadConfig{}, 1min, [this](Turn& later, const world::ReloadEnded& ended) { ... });
//
// Anyone with agent:read can see the descriptions, so they must not contain secrets. Omit program arguments, and
// include only the host part of a URL.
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
inline Awaits<world::DiskBatchDone> awaits(const world::AppendAudit& /*effect*/) { return {"the audit log"}; }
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

/// The timeout for reads from the kernel or a local file.
inline constexpr Duration host_timeout = 1min;
inline constexpr Duration no_limit = Duration::max();

/// Sends the effect with a ticket as its token. `then(Turn&, Answer&)` receives the response, or an error after
/// `limit`.
template <class Effect, class Then>
parts::Ticket ask(Turn& turn, Calls::Owner& owner, Effect effect, Duration limit, Then then) {
  auto awaited = awaits(effect);
  const parts::Ticket ticket = owner.open<typename decltype(awaited)::Answer>(
      turn.now.instant, {std::move(awaited.what), limit}, std::move(then));
  effect.token = {ticket.value};
  turn.out.emplace_back(std::move(effect));
  return ticket;
}

/// Opens a call for each HTTP request in the effects from index `from` on. Their tokens must be reserved tickets.
template <class Then>
void open_http_calls(Turn& turn, Calls::Owner& owner, std::size_t from, const Then& then) {
  for (std::size_t at = from; at < turn.out.size(); ++at)
    if (const auto* call = base::get_if<world::CallHttp>(&turn.out[at]))
      owner.open<world::HttpAnswered>(turn.now.instant, {awaits(*call).what, no_limit}, then, {call->token.value});
}

}  // namespace core::agent
