#include "core/client/task/steps/volumes.hpp"

#include <expected>

#include <fmt/format.h>

#include "core/client/task/interpolation.hpp"
#include "core/client/task/task_event.hpp"
#include "core/client/volumes/volumes.hpp"
#include "core/model/event_reason.hpp"
#include "core/model/volume_use.hpp"
#include "core/wire/rpc/refusals.hpp"

namespace core::client {
namespace {

// Whether a poststop task waits for a claim that it can never get. The servers grant none to an allocation that has
// ended.
bool is_refused_for_good(const TaskPlace& place, const std::string& problem) {
  return place.task.lifecycle && place.task.lifecycle->hook == "poststop" &&
         (problem == wire::rpc::refusal::alloc_stopped ||
          (place.alloc.terminal() && wire::rpc::refusal::unknown_volume.matches(problem)));
}

class VolumesStep final : public Step {
 public:
  void begin(StepTurn& turn) override {
    waits_ = false;
    auto done = find_all(turn);
    if (done && waits_) return;
    waits_ = false;
    if (done) done = mount_all(turn);
    if (done)
      turn.news.emplace_back(StepDone{});
    else
      turn.news.emplace_back(StepFailed{task_event::setup_failure(done.error(), false), false});
  }

  void input_changed(StepTurn& turn, StepInput input) override {
    if (waits_ && input == StepInput::volumes) begin(turn);
  }

  void stop(StepTurn&) override { waits_ = false; }

 private:
  std::expected<void, std::string> find_all(StepTurn& turn) {
    const TaskPlace& place = turn.place;
    // The node's volumes may have changed since the allocation was placed.
    for (const auto& [name, request] : model::volume_uses(place.group, place.alloc.name, "host")) {
      const auto volume = place.node.host_volumes.find(name);
      if (volume == place.node.host_volumes.end())
        return std::unexpected(fmt::format("host volume validation error: missing {}", name));
      waits_ = waits_ || turn.volumes.host().is_busy(volume->second.id);
    }
    // Claim volumes one at a time in ID order, so that two allocations cannot deadlock.
    for (const auto& [id, request] : model::volume_uses(place.group, place.alloc.name, "csi")) {
      const CsiMounts::Status status = turn.volumes.mounts().want(place.alloc, id, *request);
      if (status.failed || is_refused_for_good(place, status.problem))
        return std::unexpected(fmt::format("could not mount CSI volume {}: {}", id, status.problem));
      csi_paths_[id] = status.path;
      if (!status.path.empty()) continue;
      if (!status.problem.empty() && std::exchange(told_, status.problem) != status.problem)
        turn.news.emplace_back(StepNoted{task_event::of_source(
            "CSI Volume", model::event_text(model::EventReason::volume_awaited, id + ": " + status.problem))});
      waits_ = true;
      break;
    }
    return {};
  }

  std::expected<void, std::string> mount_all(StepTurn& turn) const {
    for (const model::VolumeMount& written : turn.place.task.volume_mounts) {
      const model::VolumeMount mount = interpolated(turn.prepared.env, written);
      const auto found = turn.place.group.volumes.find(mount.volume);
      if (found == turn.place.group.volumes.end()) continue;
      const model::VolumeRequest& request = found->second;
      const bool is_host = request.type == "host";
      if (!is_host && request.type != "csi") continue;
      if (!turn.abilities.mounts)
        return std::unexpected(fmt::format("task driver \"{}\" for \"{}\" does not support {} volumes",
                                           turn.place.task.driver, turn.place.task.name, is_host ? "host" : "CSI"));
      const std::string source = model::volume_source(request, turn.place.alloc.name);
      const model::HostVolume volume =
          is_host ? turn.place.node.host_volumes.at(source) : model::HostVolume{source, csi_paths_.at(source)};
      turn.prepared.mounts.push_back(
          {.source = volume.path,
           .target = mount.destination,
           .read_only = volume.read_only || request.read_only || mount.read_only,
           .propagation = mount.propagation_mode.empty() ? "private" : mount.propagation_mode});
    }
    return {};
  }

  std::map<std::string, std::string> csi_paths_;  // by volume ID
  std::string told_;                              // the last reported reason for waiting
  bool waits_ = false;
};

}  // namespace

std::unique_ptr<Step> make_volumes_step(const StoredStep&) { return std::make_unique<VolumesStep>(); }

}  // namespace core::client
