#include "simulator/tools/rehearse/waiting_jobs.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::rehearse {

void take_gate(Capture& capture, model::JobGate gate, core::base::FunctionRef<std::string()> describe) {
  constexpr std::size_t max_named = 5;
  const bool is_played = gate.stage != model::GateStage::dependency;
  if (gate.waits()) {
    std::vector<std::string>& notes = is_played ? capture.notes.assumptions : capture.notes.doubts;
    const char* const fate = is_played ? "in line, as in the cluster" : "waiting for the whole rehearsal";
    std::string note = ++capture.waiting_jobs <= max_named ? fmt::format("{} is {}. {}.", gate.job_id, fate, describe())
                                                           : fmt::format("Further jobs are {}.", fate);
    if (std::ranges::count(notes, note) == 0) notes.push_back(std::move(note));
  }
  if (gate.update != nullptr) return;
  if (!is_played) gate.stage = model::GateStage::failed;
  capture.settings.emplace_back(core::state::JobGateRecord{std::make_shared<const model::JobGate>(std::move(gate))});
}

}  // namespace simulator::rehearse
