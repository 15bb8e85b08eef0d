#include "core/drivers/podman/image.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/drivers/podman/spec.hpp"

namespace core::drivers::podman {
namespace {

// Expands a short Docker Hub name that follows "docker://": "redis" becomes "docker.io/library/redis".
void qualify(engine::ImageName& name) {
  if (name.registry() != "docker.io") return;
  std::string_view path = name.repository;
  for (const std::string_view host : {"docker.io/", "index.docker.io/"})
    if (path.starts_with(host)) path.remove_prefix(host.size());
  name.repository = fmt::format("docker.io/{}{}", path.contains('/') ? "" : "library/", path);
}

// `written` is the text after the transport: "PATH" or "PATH:NAME".
std::expected<std::string, std::string> archive_path(const std::string& written, const PluginConfig& plugin,
                                                     const engine::HostPaths& paths) {
  if (written.starts_with("http://") || written.starts_with("https://"))
    return std::unexpected(
        "the driver does not download image archives: fetch the file with an artifact block and use its local path");
  const std::string file = written.substr(0, written.find(':'));
  if (file.empty()) return std::unexpected("the path of the archive is missing");
  std::string path = paths.resolve(file);
  if (const auto within = paths.in_allocation(path); within && !within->empty()) return *within;
  if (!plugin.volumes.enabled)
    return std::unexpected("volumes are not enabled; cannot read an image archive from a host path");
  if (!allows_host_paths(plugin))
    return std::unexpected(fmt::format("{}; cannot read an image archive from a host path", why_unprivileged(plugin)));
  return path;
}

std::string pull_options(const TaskConfig& config) {
  std::string out;
  if (config.auth.tls_verify) out += fmt::format("&tlsVerify={}", *config.auth.tls_verify);
  for (const auto& [name, value] :
       {std::pair{"Arch", &config.arch}, std::pair{"OS", &config.os}, std::pair{"Variant", &config.variant}})
    if (!value->empty()) out += fmt::format("&{}={}", name, engine::escaped(*value));
  return out;
}

}  // namespace

std::expected<engine::ImageWish, std::string> image_wish(const TaskConfig& config, const PluginConfig& plugin,
                                                         const engine::HostPaths& paths) {
  const std::string& written = *config.image;
  const auto invalid = [&](std::string_view why) {
    return std::unexpected(fmt::format("invalid image reference \"{}\": {}", written, why));
  };
  if (written.empty()) return std::unexpected("image name required");
  engine::ImageWish wish{.pull_timeout = config.image_pull_timeout};
  const std::string transport = written.substr(0, written.find(':'));
  if (written.contains(':') && (transport == "oci-archive" || transport == "docker-archive")) {
    auto path = archive_path(written.substr(transport.size() + 1), plugin, paths);
    if (!path) return invalid(path.error());
    wish.archive = std::move(*path);
    wish.fresh = true;
    return wish;
  }
  constexpr std::string_view of_registry = "docker://";
  const bool is_qualified = written.starts_with(of_registry);
  const auto name = engine::ImageName::parse(std::string_view(written).substr(is_qualified ? of_registry.size() : 0));
  if (!name && !is_qualified && written.contains(":/"))
    return invalid(fmt::format("unsupported transport {}; use docker://, oci-archive: or docker-archive:", transport));
  if (!name) return invalid("does not match registry specification");
  wish.name = *name;
  if (is_qualified) qualify(wish.name);
  // Always pull if a platform is specified, because the local image may be for a different one.
  wish.fresh = config.force_pull || !config.arch.empty() || !config.os.empty() || !config.variant.empty();
  wish.login = {.username = config.auth.username, .password = config.auth.password, .email = "", .server_address = ""};
  wish.login_may_fail = config.auth_soft_fail;
  wish.pull_options = pull_options(config);
  return wish;
}

}  // namespace core::drivers::podman
