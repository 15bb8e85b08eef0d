// Connection settings for a Consul agent.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

namespace core::consul {

struct Config {
  std::string url = "http://127.0.0.1:8500";
  std::string unix_socket;  // if set, connect to this socket instead of the URL's host
  std::string token;
  std::string auth;        // "user:password" for HTTP basic authentication
  std::string name_space;  // Consul Enterprise namespace
  world::ClientTls tls;
  Duration timeout = 5s;
  bool expected = false;  // Consul is explicitly configured, so warn if it is unreachable
  std::string service_auth_method = "nomad-workloads";
  std::string task_auth_method = "nomad-workloads";
  // The gRPC address for Connect: "HOST:PORT", optionally with "http://" or "https://", or "unix:///PATH". Defaults to
  // the host of `url` and the port that Consul reports.
  std::string grpc_address;
  std::string grpc_ca_file;
  bool shares_tls = true;  // Connect native tasks get the files in `tls`
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (url, unix_socket, token, auth, name_space, tls, timeout, expected, service_auth_method,
                       task_auth_method, grpc_address, grpc_ca_file, shares_tls))

}  // namespace core::consul
