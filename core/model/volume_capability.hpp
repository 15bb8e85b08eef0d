// Which capability of a dynamic host volume a job's `volume` block asks for.
#pragma once

#include <algorithm>

#include "core/model/job.hpp"
#include "core/model/volume.hpp"

namespace core::model {

inline VolumeCapability capability_for(const VolumeRequest& request) {
  const char* const usual = request.read_only ? "single-node-reader-only" : "single-node-writer";
  VolumeCapability out;
  out.access_mode = request.access_mode.empty() ? usual : request.access_mode;
  out.attachment_mode = request.attachment_mode.empty() ? "file-system" : request.attachment_mode;
  return out;
}

inline bool has_capability(const DynamicHostVolume& volume, const VolumeCapability& wanted) {
  return std::ranges::any_of(volume.requested_capabilities, [&](const VolumeCapability& one) {
    return one.access_mode == wanted.access_mode && one.attachment_mode == wanted.attachment_mode;
  });
}

}  // namespace core::model
