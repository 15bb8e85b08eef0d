// One unary gRPC call over a Unix socket. libcurl speaks HTTP/2; this adds the message frame and the status.
#pragma once

#include <expected>
#include <string>

namespace io_real::volumes {

/// `method` is "csi.v1.Identity/Probe". Errors read as Go's do: "rpc error: code = NotFound desc = no such volume".
/// `timeout` tells the server how long it has, in gRPC's form: "500m" for 500 ms. Empty: no limit.
std::expected<std::string, std::string> call_grpc(const std::string& socket, const std::string& method,
                                                  const std::string& request, const std::string& timeout);

}  // namespace io_real::volumes
