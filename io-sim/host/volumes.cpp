#include "io-sim/host/volumes.hpp"

#include <algorithm>
#include <string_view>

#include "core/world/volume_program.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

constexpr std::uint64_t length_delimited = 2;  // protobuf's wire type

// Encodes a length-delimited protobuf field. `bytes` must be shorter than 128 bytes.
std::string short_field(std::uint64_t number, const std::string& bytes) {
  return std::string{static_cast<char>(number << 3U | length_delimited), static_cast<char>(bytes.size())} + bytes;
}

std::string csi_feature(char type) { return short_field(1, short_field(1, {1U << 3U, type})); }

std::uint64_t take_varint(std::string_view& bytes) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; !bytes.empty() && shift < 64; shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    value |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80U) break;
  }
  return value;
}

// Returns a string field of a protobuf message. Only strings, messages and varints are handled, which is enough for CSI
// requests.
std::string string_field(std::string_view message, std::uint64_t number) {
  while (!message.empty()) {
    const std::uint64_t tag = take_varint(message);
    const std::uint64_t size = take_varint(message);
    if ((tag & 7U) != length_delimited) continue;
    if (tag >> 3U == number) return std::string(message.substr(0, size));
    message.remove_prefix(std::min(size, message.size()));
  }
  return "";
}

std::string csi_response(std::string_view method) {
  if (method == "GetPluginInfo" || method == "NodeGetInfo") return short_field(1, "simulated");
  if (method == "GetPluginCapabilities") return csi_feature(1);                       // controller service
  if (method == "ControllerGetCapabilities") return csi_feature(1) + csi_feature(2);  // create and attach volumes
  if (method == "NodeGetCapabilities") return csi_feature(1);                         // stage volumes
  if (method == "CreateVolume") return short_field(1, short_field(2, "simulated"));
  return "";
}

}  // namespace

bool Volumes::is_helper(const world::RunProgram& program) {
  return program.argv.size() > 2 && program.argv[1] == world::volume_argument;
}

void Volumes::run_helper(const world::RunProgram& program) {
  // Every client lists the plugins at startup. There are none, so answer without drawing a random number.
  if (program.argv[2] == "plugins") return link_.tell(world::ProgramRan{.token = program.token});
  const bool is_csi = program.argv[2] == "grpc";
  const auto fail = [token = program.token, is_csi](const CallFailure& failure) {
    if (failure.kind == CallFailure::Kind::timed_out)
      return world::ProgramRan{.token = token, .error = failure.text(), .code = failure.code()};
    return world::ProgramRan{
        .token = token,
        .exit_code = 1,
        .errors = is_csi ? "rpc error: code = Unavailable desc = " + failure.text() : "Input/output error"};
  };
  link_.call({.service = is_csi ? Service("csi") : Service("files"),
              .token = program.token,
              .takes = link_.program_time(),
              .timeout = program.timeout,
              .serve = [this, program,
                        is_csi] { return is_csi ? call_plugin(program) : world::ProgramRan{.token = program.token}; },
              .fail = fail});
}

world::ProgramRan Volumes::call_plugin(const world::RunProgram& program) {
  const std::string method = program.argv.back().substr(program.argv.back().rfind('/') + 1);
  if (method == "NodeStageVolume") mounts_.insert(string_field(program.input, 3));
  if (method == "NodeUnstageVolume" || method == "NodeUnpublishVolume") mounts_.erase(string_field(program.input, 2));
  if (method == "NodePublishVolume") {
    if (!mounts_.contains(string_field(program.input, 3)))
      return {.token = program.token,
              .exit_code = 1,
              .errors = "rpc error: code = FailedPrecondition desc = the volume is not staged"};
    mounts_.insert(string_field(program.input, 4));
  }
  return {.token = program.token, .output = csi_response(method)};
}

}  // namespace io_sim
