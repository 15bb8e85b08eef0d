// The list of a service's instances that a template has written into a task's files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "simulator/drive/visitors/way.hpp"

namespace simulator {

class RenderedList {
 public:
  /// Returns nullopt unless the task is of the plan's job, and one of its templates reads the whole service.
  static std::optional<RenderedList> of(const VisitScene& scene, NodeId node, const core::world::TaskKey& key);

  const core::model::Template& spec() const { return spec_; }
  /// Takes over what the files say now.
  void load(const VisitScene& scene);
  /// The instances that the files named at the last load().
  const std::vector<core::Address>& addresses() const { return addresses_; }
  /// Updates what the caller must know. `after_writing` is the longest time from a new file until load().
  void follow(const VisitScene& scene, checkers::ServiceCaller& caller, core::Duration after_writing) const;

 private:
  RenderedList(NodeId node, core::world::TaskKey key, core::model::Template spec, bool is_filtered)
      : node_(node), key_(std::move(key)), spec_(std::move(spec)), is_filtered_(is_filtered) {}
  bool names(const checkers::VisitedInstance& instance) const;

  NodeId node_;
  core::world::TaskKey key_;
  core::model::Template spec_;
  bool is_filtered_;
  std::string text_;
  std::vector<core::Address> addresses_;
};

}  // namespace simulator
