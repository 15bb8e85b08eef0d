// Converts volumes and plugins to JSON, without their allocations.
#pragma once

#include <boost/json/value.hpp>
#include "core/state/csi_plugins.hpp"

namespace core::api::volumes {

boost::json::object volume_json(const model::DynamicHostVolume& volume);
boost::json::object volume_stub(const model::DynamicHostVolume& volume);
/// Omits the secrets and redacts the mount flags.
boost::json::object volume_json(const model::CsiVolume& volume, const state::CsiPlugin& plugin);
boost::json::object volume_stub(const model::CsiVolume& volume, const state::CsiPlugin& plugin);
boost::json::object plugin_json(const state::CsiPlugin& plugin);
boost::json::object plugin_stub(const state::CsiPlugin& plugin);

}  // namespace core::api::volumes
