// Creates TLS certificate files for a small test cluster.
#pragma once

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "agent/cli/setup/certificates.hpp"
#include "io-real/net/tls_context.hpp"
#include "tests/io-real/scratch_folder.hpp"

namespace tests {

class Certificates {
 public:
  Certificates() {
    authority_ =
        *agent::cli::make_authority({.subject = {}, .common_name = "Ours", .days = 2, .permitted_domains = {}});
    write("ca.pem", authority_.certificate);
    add("server", "server.global.nomad", authority_);
    add("client", "client.global.nomad", authority_);
    const auto other =
        *agent::cli::make_authority({.subject = {}, .common_name = "Others", .days = 2, .permitted_domains = {}});
    add("stranger", "server.global.nomad", other);
  }

  std::string path(const std::string& name) const { return (folder_.path() / name).string(); }
  io_real::net::TlsFiles files(const std::string& who) const {
    return {.ca_file = path("ca.pem"),
            .cert_file = path(who + ".pem"),
            .key_file = path(who + "-key.pem"),
            .cipher_suites = {},
            .min_version = {}};
  }
  core::world::ClientTls client(const std::string& who = "") const {
    core::world::ClientTls out{.ca_file = path("ca.pem")};
    if (!who.empty()) out.cert_file = path(who + ".pem");
    if (!who.empty()) out.key_file = path(who + "-key.pem");
    return out;
  }

 private:
  void add(const std::string& who, const std::string& name, const agent::cli::KeyPair& by) {
    const auto made = agent::cli::make_certificate(
        {.common_name = name, .days = 1, .dns_names = {name, "localhost"}, .ip_addresses = {"127.0.0.1"}}, by);
    ASSERT_TRUE(made) << made.error();
    write(who + ".pem", made->certificate);
    write(who + "-key.pem", made->key);
  }
  void write(const std::string& name, const std::string& text) const { std::ofstream(path(name)) << text; }

  ScratchFolder folder_;
  agent::cli::KeyPair authority_;
};

}  // namespace tests
