#include "core/agent/world_calls.hpp"

#include <string_view>

namespace core::agent {
namespace {

// Returns the host and port of `url`. The user, password, path and query are removed because they may contain secrets.
std::string host_in_url(std::string_view url) {
  if (const auto scheme = url.find("://"); scheme != std::string_view::npos) url.remove_prefix(scheme + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  if (const auto user = url.rfind('@'); user != std::string_view::npos) url.remove_prefix(user + 1);
  return std::string(url);
}

std::string task_text(const world::TaskKey& key) { return "task " + key.task + " of allocation " + key.alloc_id; }

}  // namespace

// This runs on Raft's hot path, so the text must fit std::string's inline buffer to avoid a memory allocation.
Awaits<world::DiskBatchDone> awaits(const world::DiskBatch&) { return {"a write to disk"}; }
Awaits<world::DirectoryRead> awaits(const world::ReadDirectory& effect) {
  return {"a read of the directory " + effect.path};
}
Awaits<world::Computed> awaits(const world::Compute& effect) { return {"the computation \"" + effect.label + "\""}; }
Awaits<world::NameResolved> awaits(const world::ResolveName& effect) { return {"the addresses of " + effect.name}; }
Awaits<world::HttpAnswered> awaits(const world::CallHttp& effect) {
  return {"an HTTP response from " + host_in_url(effect.url)};
}
Awaits<world::TcpConnected> awaits(const world::ConnectTcp& effect) { return {"a connection to " + effect.address}; }
Awaits<world::HostFingerprinted> awaits(const world::FingerprintHost&) { return {"the host fingerprint"}; }
Awaits<world::HostMeasured> awaits(const world::MeasureHost&) { return {"the resource usage of the host"}; }
Awaits<world::ProcessInspected> awaits(const world::InspectProcess&) {
  return {"a profile, report or log export of the agent"};
}
Awaits<world::ReloadEnded> awaits(const world::ReloadConfig&) { return {"the configuration reload"}; }
Awaits<world::AllocFileRead> awaits(const world::ReadAllocFile& effect) {
  return {"a read of a file of allocation " + effect.alloc_id};
}
Awaits<world::AllocDirListed> awaits(const world::ListAllocDir& effect) {
  return {"a directory listing of allocation " + effect.alloc_id};
}
Awaits<world::ArtifactFetched> awaits(const world::FetchArtifact& effect) {
  return {"the download of an artifact for " + task_text(effect.key)};
}
Awaits<world::TaskFileWritten> awaits(const world::InstallArtifact& effect) {
  return {"the installation of an artifact for " + task_text(effect.key)};
}
Awaits<world::TaskFileWritten> awaits(const world::WriteTaskFile& effect) {
  return {"a write of " + effect.path + " in allocation " + effect.key.alloc_id};
}
Awaits<world::TaskFileWritten> awaits(const world::ChangeAllocFiles& effect) {
  return {"changes to the files of allocation " + effect.alloc_id};
}
Awaits<world::TaskFileRead> awaits(const world::ReadTaskFile& effect) { return {"a read of " + effect.path}; }
Awaits<world::ProgramRan> awaits(const world::RunProgram& effect) {
  return {"the program " + (effect.argv.empty() ? "" : effect.argv.front())};
}
Awaits<world::NetworkNamespaceMade> awaits(const world::MakeNetworkNamespace& effect) {
  return {"the network namespace of allocation " + effect.alloc_id};
}
Awaits<world::NetworkNamespaceRemoved> awaits(const world::RemoveNetworkNamespace& effect) {
  return {"the removal of the network namespace of allocation " + effect.alloc_id};
}
Awaits<world::TasksFound> awaits(const world::FindTasks&) { return {"the list of tasks running on the host"}; }
Awaits<world::TasksFound> awaits(const world::KillFoundTasks&) { return {"unrecorded tasks to exit"}; }

}  // namespace core::agent
