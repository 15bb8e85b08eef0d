// Checks what a plugin says about itself, and compares the versions of plugins.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "core/plugins/plugins.hpp"
#include "core/wire/plugin/base.hpp"

namespace core::plugins {

struct Identity {
  std::string name;
  std::string version;
  Kind kind = Kind::driver;
  std::string api_version;  // as the plugin spells it
};

std::expected<Identity, std::string> identity_of(const wire::plugin::PluginInfoResponse& info);

/// The version that Nomad gives its built-in drivers. An external driver of the same name must not be older.
inline constexpr std::string_view built_in_version = "0.1.0";

/// Both versions must be valid, as those of an Identity are.
bool is_older(std::string_view version, std::string_view other);

}  // namespace core::plugins
