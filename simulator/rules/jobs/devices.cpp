// DEVICES: each `device` block gets as many devices as it asks for, all of one model. They meet its constraints and
// were healthy when the allocation was placed. No device is given to two tasks, and an allocation keeps its devices.
// A lone block gets the free devices that its affinities prefer.
//
// That a job is placed once its devices are free follows from has_room(), on which INSTANCES, SYSTEM and REASON rely.
#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "core/describe/compare.hpp"
#include "simulator/rules/jobs/device_fit.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/room.hpp"

namespace simulator::promises {
namespace {

class Devices final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (after == nullptr) continue;
      if (before != nullptr && !keeps_its_devices(*before, *after))
        return fmt::format("the devices of {} change after its placement", title_of(*after));
      if (const Wrong wrong = before == nullptr ? judge(change, *after) : Wrong())
        return fmt::format("{} is placed on {}, but {}", title_of(*after), after->node_name, *wrong);
    }
    return std::nullopt;
  }

 private:
  using Given = std::vector<model::AllocatedDevice>;

  static const Given& given_to(const model::Allocation& alloc, const std::string& task) {
    static const Given none;
    const auto found = alloc.allocated_resources.tasks.find(task);
    return found == alloc.allocated_resources.tasks.end() ? none : found->second.devices;
  }

  static bool keeps_its_devices(const model::Allocation& before, const model::Allocation& after) {
    return std::ranges::all_of(before.allocated_resources.tasks, [&](const auto& task) {
      return task.second.devices.empty() || core::describe::equal(task.second.devices, given_to(after, task.first));
    });
  }

  static Wrong judge(const Change& change, const model::Allocation& alloc) {
    std::size_t blocks = 0;
    for (const model::Task& task : spec_of(alloc).tasks) {
      const Given& given = given_to(alloc, task.name);
      const std::size_t wanted = task.resources ? task.resources->devices.size() : 0;
      if (given.size() != wanted)
        return fmt::format("task {} gets devices for {} of its {} device blocks", task.name, given.size(), wanted);
      for (std::size_t place = 0; place < wanted; ++place)
        if (const Wrong wrong = judge_block(change, alloc, task.resources->devices[place], given[place]))
          return fmt::format("task {} gets {}", task.name, *wrong);
      blocks += wanted;
    }
    if (blocks == 0) return std::nullopt;
    const Wrong shared = judge_sharing(change, alloc);
    return shared || blocks > 1 ? shared : judge_preference(change, alloc);
  }

  static Wrong judge_block(const Change& change, const model::Allocation& alloc, const model::RequestedDevice& request,
                           const model::AllocatedDevice& given) {
    if (judged(given.device_ids.size() != request.count))
      return fmt::format("{} devices in place of {}", given.device_ids.size(), request.count);
    for (const std::string& id : given.device_ids) {
      const auto was = [&](const auto& is_so) {
        return change.was_right([&](const State& state) {
          const auto node = state.node(alloc.node_id);
          return node != nullptr && std::ranges::any_of(node->node_resources.devices, [&](const auto& group) {
                   const auto device = std::ranges::find(group.instances, id, &model::NodeDevice::id);
                   return group.vendor == given.vendor && group.type == given.type && group.name == given.name &&
                          device != group.instances.end() && is_so(group, *device);
                 });
        });
      };
      if (!was([](const auto&, const model::NodeDevice& device) { return device.healthy; }))
        return fmt::format("device {}, which is unhealthy or missing", id);
      if (!was([&](const auto& group, const auto& device) { return accepts(request, group, device) != false; }))
        return fmt::format("device {}, which does not meet the name or the constraints of its block", id);
    }
    return std::nullopt;
  }

  static Wrong judge_sharing(const Change& change, const model::Allocation& alloc) {
    const Allocs others = holders_on(change, alloc.node_id);
    std::set<std::tuple<std::string_view, std::string_view, std::string_view>> seen;
    for (const auto& [name, task] : alloc.allocated_resources.tasks)
      for (const model::AllocatedDevice& given : task.devices)
        for (const std::string& id : given.device_ids) {
          if (!seen.emplace(given.vendor, given.type, id).second) return fmt::format("it gets device {} twice", id);
          for (const Alloc& other : others)
            if (other->id != alloc.id && holds_device(*other, given.vendor, given.type, id))
              return fmt::format("its device {} belongs to {}", id, title_of(*other));
        }
    return std::nullopt;
  }

  // Only a request for one device is judged, and only if nothing else has changed on the cluster.
  static Wrong judge_preference(const Change& change, const model::Allocation& alloc) {
    const auto node = change.before.node(alloc.node_id);
    if (node == nullptr || !change.is_undisturbed_since(change.oldest_index)) return std::nullopt;
    const auto has_block = [](const model::Task& task) { return task.resources && !task.resources->devices.empty(); };
    const model::RequestedDevice& request =
        std::ranges::find_if(spec_of(alloc).tasks, has_block)->resources->devices.front();
    if (request.count != 1 || request.affinities.empty()) return std::nullopt;
    const Allocs others = Outlook{change.after}.of_node(node->id);
    std::optional<std::int64_t> own;
    std::optional<std::pair<std::int64_t, std::string>> best;
    for (const model::NodeDeviceGroup& group : node->node_resources.devices)
      for (const model::NodeDevice& device : group.instances) {
        const auto holds = [&](const model::Allocation& one) {
          return holds_device(one, group.vendor, group.type, device.id);
        };
        const auto weight = preference_for(request, group, device);
        if (holds(alloc)) own = weight;
        if (weight && device.healthy && accepts(request, group, device) == true && (!best || *weight > best->first) &&
            std::ranges::none_of(others, [&](const Alloc& other) { return holds(*other); }))
          best.emplace(*weight, device.id);
      }
    if (!own || !best || best->first <= *own) return std::nullopt;
    return fmt::format("its affinities prefer the free device {}", best->second);
  }
};

}  // namespace

std::unique_ptr<Promise> make_devices(const Terms& terms, const Past& past) {
  return std::make_unique<Devices>(terms, past);
}

}  // namespace simulator::promises
