// How an agent of Consul's is reached.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/world/calls.hpp"

namespace core::consul {

struct Config {
  std::string url = "http://127.0.0.1:8500";
  std::string unix_socket;  // a path: dialled in place of the URL's host
  std::string token;
  std::string auth;        // "user:password", for a proxy that asks for it
  std::string name_space;  // of Consul's enterprise edition
  world::ClientTls tls;
  Duration timeout = 5s;
  bool expected = false;  // somebody has set it up: its silence is worth a warning
  std::string service_auth_method = "nomad-workloads";
  std::string task_auth_method = "nomad-workloads";
  // For Connect.
  // "HOST:PORT", which may follow "http://" or "https://", or "unix:///PATH". Empty: the host of `url`, at the port
  // that Consul reports.
  std::string grpc_address;
  std::string grpc_ca_file;
  bool shares_tls = true;  // native tasks get the files of `tls`
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (url, unix_socket, token, auth, name_space, tls, timeout, expected, service_auth_method,
                       task_auth_method, grpc_address, grpc_ca_file, shares_tls))

}  // namespace core::consul
