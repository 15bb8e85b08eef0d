// Defines the `ui` block of the agent configuration.
#pragma once

#include <array>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/describe/type.hpp"

namespace agent::config {

/// The allowed sources for each directive of the Content-Security-Policy header. An empty list selects the default.
struct ContentSecurityPolicy {
  std::vector<std::string> connect_src;
  std::vector<std::string> default_src;
  std::vector<std::string> form_action;
  std::vector<std::string> frame_ancestors;
  std::vector<std::string> img_src;
  std::vector<std::string> script_src;
  std::vector<std::string> style_src;
};
BOOST_DESCRIBE_STRUCT(ContentSecurityPolicy, (),
                      (connect_src, default_src, form_action, frame_ancestors, img_src, script_src, style_src))

struct UiLink {
  std::string ui_url;
};
BOOST_DESCRIBE_STRUCT(UiLink, (), (ui_url))

struct UiLabel {
  std::string text;
  std::string background_color;
  std::string text_color;
};
BOOST_DESCRIBE_STRUCT(UiLabel, (), (text, background_color, text_color))

struct UiConfig {
  bool enabled = true;
  bool show_cli_hints = true;
  ContentSecurityPolicy content_security_policy;
  UiLink consul;
  UiLink vault;
  UiLabel label;
};
BOOST_DESCRIBE_STRUCT(UiConfig, (), (enabled, show_cli_hints, content_security_policy, consul, vault, label))

}  // namespace agent::config

// JSON field names that match Nomad's API.
namespace core::describe {
template <>
struct JsonRules<::agent::config::UiLink> {
  static constexpr std::array rules{JsonRule{"ui_url", "BaseUIURL"}};
};
template <>
struct JsonRules<::agent::config::UiConfig> {
  static constexpr std::array rules{JsonRule{"show_cli_hints", "ShowCLIHints"}};
};
}  // namespace core::describe
