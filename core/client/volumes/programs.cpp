#include "core/client/volumes/programs.hpp"

#include <fmt/format.h>
#include "core/world/volume_program.hpp"

namespace core::client {

world::RunProgram volume_helper(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {world::own_program, world::volume_argument});
  return {.argv = std::move(arguments), .timeout = 2min, .output_limit = 4 << 20};
}

world::RunProgram csi_call(const std::string& socket, std::string_view method, std::string request, Duration timeout) {
  world::RunProgram out = volume_helper({"grpc", socket, fmt::format("csi.v1.{}", method)});
  out.timeout = timeout;
  out.env["GRPC_TIMEOUT"] = fmt::format("{}m", timeout / 1ms);
  out.input = std::move(request);
  return out;
}

wire::rpc::VolumeResult helper_result(const world::ProgramRan& ran) {
  constexpr std::size_t longest_error = 2048;
  if (!ran.error.empty()) return std::unexpected(ran.error);
  if (ran.exit_code == 0) return ran.output;
  return std::unexpected(ran.errors.empty() ? fmt::format("exit status {}", ran.exit_code)
                                            : ran.errors.substr(0, longest_error));
}

std::string path_segment(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte <= ' ' || c == '/' || c == '%' || (c == '.' && out.empty()))
      out += fmt::format("%{:02X}", byte);
    else
      out += c;
  }
  return out;
}

std::string csi_mount_root(const std::string& csi_dir, std::string_view plugin_id) {
  return csi_dir + "/node/" + path_segment(plugin_id);
}

}  // namespace core::client
