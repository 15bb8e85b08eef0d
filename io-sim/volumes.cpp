#include "io-sim/volumes.hpp"

#include "core/world/volume_program.hpp"

namespace io_sim {
namespace {

// A protobuf field of under 128 bytes.
std::string short_field(int number, const std::string& bytes) {
  return std::string{static_cast<char>(number << 3 | 2), static_cast<char>(bytes.size())} + bytes;
}

std::string csi_feature(char type) { return short_field(1, short_field(1, {1 << 3, type})); }

}  // namespace

std::string_view volume_operation(const core::world::RunProgram& program) {
  if (program.argv.size() < 3 || program.argv[1] != core::world::volume_argument) return {};
  return program.argv[2];
}

std::string volume_output(const core::world::RunProgram& program) {
  if (volume_operation(program) != "grpc") return {};
  const std::string& method = program.argv.back();
  if (method.ends_with("/GetPluginInfo") || method.ends_with("/NodeGetInfo")) return short_field(1, "simulated");
  if (method.ends_with("/GetPluginCapabilities")) return csi_feature(1);                       // it has a controller
  if (method.ends_with("/ControllerGetCapabilities")) return csi_feature(1) + csi_feature(2);  // create, attach
  if (method.ends_with("/NodeGetCapabilities")) return csi_feature(1);                         // stage
  if (method.ends_with("/CreateVolume")) return short_field(1, short_field(2, "simulated"));
  return {};
}

}  // namespace io_sim
