// Buffers the changes of recent commands for `/v1/event/stream`.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/variant.hpp"
#include "core/state/command.hpp"
#include "core/state/csi_plugins.hpp"
#include "core/state/state.hpp"

namespace core::server {

/// An entry in the service catalog, which is derived from allocations.
struct OfferedService {
  state::Ref<model::Allocation> alloc;
  model::ServiceInstance instance;
  std::string datacenter;
};

struct VolumeOfPlugin {
  state::Ref<model::CsiVolume> volume;
  state::CsiPlugin plugin;
};

/// A row that a command changed or deleted.
struct Change {
  struct RowKinds
      : base::Alternatives<state::Ref<model::Node>, state::Ref<model::Job>, state::Ref<model::Evaluation>,
                           state::Ref<model::Allocation>, state::Ref<model::Deployment>, state::Ref<OfferedService>,
                           state::Ref<model::NodePool>, state::Ref<model::AclPolicy>, state::Ref<model::AclToken>,
                           state::Ref<model::AclRole>, state::Ref<model::AuthMethod>, state::Ref<model::BindingRule>,
                           state::Ref<model::Variable>, state::Ref<model::DynamicHostVolume>,
                           state::Ref<VolumeOfPlugin>, state::Ref<state::CsiPlugin>, state::Ref<state::ServingChange>,
                           state::Ref<model::AnnouncedProblem>> {};
  base::Variant<RowKinds, base::Copies::yes> row;
  bool deleted = false;     // if set, the row has its value from before the deletion
  std::string_view type{};  // overrides the command's event type
};

/// The changes made by one command.
struct Changes {
  std::uint64_t index = 0;
  std::string_view type;  // Nomad's event type, such as "NodeDrain"
  std::vector<Change> rows;
};

class EventLog {
 public:
  static constexpr std::size_t max_kept = 100;  // number of commands buffered, like Nomad's event_buffer_size

  /// Call before applying a command, to capture the rows that it will delete.
  void before(const state::Command& command, const state::State& state);
  void applied(std::uint64_t index, const state::Command& command, const state::Applied& result,
               const state::State& state);
  /// The buffered changes, oldest first.
  const std::deque<Changes>& changes() const { return changes_; }

 private:
  void before_volumes(const state::Command& command, const state::State& state);
  void add_volumes(Changes& changes, const state::Applied& result, const state::State& state) const;
  void add_services(Changes& changes, const std::string& alloc_id, const state::State& state) const;

  std::deque<Changes> changes_;
  std::vector<Change> deleted_;
  std::set<std::string> plugins_;  // CSI plugins that the command changes
  // The allocations that had services before the command was applied.
  std::map<std::string, state::Ref<model::Allocation>> offering_;
};

}  // namespace core::server
