// Fuzzes the files of a client of HashiCorp's Nomad. A `state.db` must be rejected with a message, or give a plan whose
// paths stay in the data directory. The same bytes also stand for libcni's cache, an executor's reply and the marker.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "core/adoption/executor_reply.hpp"
#include "core/adoption/findings.hpp"
#include "core/adoption/plan.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace adoption = core::adoption;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto reply = adoption::read_executor_reply(bytes); !reply && reply.error().empty()) std::abort();
  if (const auto marker = adoption::parse_marker(bytes); marker && adoption::format_marker(*marker) != bytes)
    std::abort();
  auto nomad = adoption::read_nomad_client(bytes);
  if (!nomad && nomad.error().empty()) std::abort();
  if (!nomad) return 0;
  adoption::Machine machine;
  machine.folders = {"/data", "/data/client", "/data/alloc"};
  machine.client.emplace();
  machine.contents = {std::nullopt, 1, true, false};
  machine.now = {1'800'000'000'000'000'000};
  machine.nomad = std::move(*nomad);
  // A cache entry is JSON text, which the seeds have after the database's last page.
  for (const auto& [id, alloc] : machine.nomad.allocs) machine.cni_cache[id] = bytes.substr(bytes.rfind('\0') + 1);
  adoption::Findings findings;
  adoption::check_client(machine, findings);
  for (const adoption::Step& step : adoption::plan_adoption(machine, {}, false))
    if (const auto* const write = std::get_if<adoption::WriteFile>(&step))
      if (!write->path.starts_with("/data/") || write->path.contains("..")) std::abort();
  return 0;
}
