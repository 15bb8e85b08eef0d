// Defines the Raft commands (see command.hpp) that change volumes and claims.
#pragma once

#include <string>
#include "core/model/volume.hpp"

namespace core::state {

/// Creates (`create_index` 0) or updates a dynamic host volume. Rejected if its node has another volume with that name,
/// or if it sets `changing` while allocations use the volume.
struct PutHostVolume {
  model::DynamicHostVolume volume;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(PutHostVolume, (), (volume, time))

/// Removes the volume and the claims on it. Refused while allocations use it.
struct DeleteHostVolume {
  std::string namespace_;
  std::string id;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(DeleteHostVolume, (), (namespace_, id, time))

struct DeleteHostVolumeClaim {
  std::string namespace_;
  std::string id;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(DeleteHostVolumeClaim, (), (namespace_, id, time))

/// Whether the claim stays when `job` is garbage collected, so that its instance waits for its data if the job is run
/// again. A launched or dispatched job never is, and a system job does not follow its claims.
bool outlives_collection(const model::HostVolumeClaim& claim, const model::Job& job);

/// Creates or updates a CSI volume, keeping its stored claims.
struct PutCsiVolume {
  model::CsiVolume volume;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(PutCsiVolume, (), (volume, time))

/// Deletes a CSI volume. Without `force`, the command is rejected if the volume has any claim. With `force`, it is
/// rejected only if a non-terminal allocation has a claim.
struct DeleteCsiVolume {
  std::string namespace_;
  std::string id;
  bool force = false;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(DeleteCsiVolume, (), (namespace_, id, force, time))

/// Creates a claim unless it conflicts with another, or advances an existing claim to a later state.
struct ChangeCsiClaim {
  std::string namespace_;
  std::string volume_id;
  model::CsiClaim claim;
  WallTime time;
};
BOOST_DESCRIBE_STRUCT(ChangeCsiClaim, (), (namespace_, volume_id, claim, time))

}  // namespace core::state
