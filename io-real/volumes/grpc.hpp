// Makes one unary gRPC call over a Unix socket, and blocks until it ends.
#pragma once

#include <expected>
#include <string>

namespace io_real::volumes {

/// `method` is a name such as "csi.v1.Identity/Probe". `timeout` is sent to the server in gRPC's format ("500m" for 500
/// ms); empty means no limit. Errors use Go's format: "rpc error: code = NotFound desc = no such volume".
std::expected<std::string, std::string> call_grpc(const std::string& socket, const std::string& method,
                                                  const std::string& request, const std::string& timeout);

}  // namespace io_real::volumes
