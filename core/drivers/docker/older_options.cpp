#include "core/drivers/docker/older_options.hpp"
#include "core/base/text.hpp"
#include "core/describe/json.hpp"

#include <array>
#include <string_view>

#include <boost/json/array.hpp>

namespace core::drivers::docker {
namespace {

struct Option {
  std::string_view name;
  std::string_view block;  // empty for a top-level setting
  std::string_view key;
};
constexpr std::array<Option, 13> known_options{{{"docker.endpoint", "", "endpoint"},
                                                {"docker.auth.config", "auth", "config"},
                                                {"docker.auth.helper", "auth", "helper"},
                                                {"docker.tls.cert", "tls", "cert"},
                                                {"docker.tls.key", "tls", "key"},
                                                {"docker.tls.ca", "tls", "ca"},
                                                {"docker.cleanup.image", "gc", "image"},
                                                {"docker.cleanup.image.delay", "gc", "image_delay"},
                                                {"docker.cleanup.container", "gc", "container"},
                                                {"docker.volumes.enabled", "volumes", "enabled"},
                                                {"docker.volumes.selinuxlabel", "volumes", "selinuxlabel"},
                                                {"docker.privileged.enabled", "", "allow_privileged"},
                                                {"docker.nvidia_runtime", "", "nvidia_runtime"}}};

}  // namespace

boost::json::object from_options(const std::map<std::string, std::string>& options) {
  boost::json::object out;
  for (const Option& option : known_options) {
    const auto found = options.find(std::string(option.name));
    if (found == options.end()) continue;
    if (!option.block.empty() && !out.contains(option.block)) out[option.block] = boost::json::object{};
    (option.block.empty() ? out : out[option.block].get_object())[option.key] = found->second;
  }
  for (const std::string name : {"docker.caps.whitelist", "docker.caps.allowlist"})
    if (const auto found = options.find(name); found != options.end())
      out["allow_caps"] = describe::to_json(base::split<std::string>(found->second, ",", base::EmptyParts::keep));
  return out;
}

}  // namespace core::drivers::docker
