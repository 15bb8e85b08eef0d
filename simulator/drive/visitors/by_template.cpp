// Each task with a template that lists the service reads that file before each request.
#include <map>

#include "simulator/drive/visitors/rendered_list.hpp"

namespace simulator {
namespace {

class WayByTemplate final : public VisitorWay {
 public:
  explicit WayByTemplate(VisitScene scene) : scene_(std::move(scene)) {}

  void visit() override {
    const io_sim::World& world = scene_.cluster.world();
    std::vector<Reader*> round;
    for (const NodeId node : scene_.machines()) {
      for (const auto& [key, task] : world.host(node).tasks()) {
        if (!scene_.is_at_work(task)) continue;
        const auto [found, is_new] = readers_.try_emplace({node, key});
        Reader& reader = found->second;
        if (is_new) reader = {RenderedList::of(scene_, node, key), {node}};
        // A client no longer renders for a task that it is about to stop.
        const auto alloc = reader.list ? scene_.caller_of(key) : nullptr;
        if (alloc != nullptr && !alloc->terminal() && !alloc->tasks_stopping) round.push_back(&reader);
      }
    }
    for (Reader* const reader : round) {
      reader->list->load(scene_);
      reader->list->follow(scene_, reader->caller, {});
      scene_.report(reader->caller, {reader->caller.node, world.now(), 1 / static_cast<double>(round.size()),
                                     reader->list->addresses()});
    }
  }

 private:
  struct Reader {
    std::optional<RenderedList> list;  // unset for a task that does not read the service
    checkers::ServiceCaller caller;
  };

  VisitScene scene_;
  std::map<std::pair<NodeId, core::world::TaskKey>, Reader> readers_;
};

}  // namespace

std::unique_ptr<VisitorWay> way_by_template(VisitScene scene) {
  return std::make_unique<WayByTemplate>(std::move(scene));
}

}  // namespace simulator
