// Tests the files that `nomad tls ca` and `nomad tls cert` create, in a temporary folder.
#include <gtest/gtest.h>

#include <map>

#include "agent/cli/setup/certificates.hpp"
#include "tests/agent/cli/fake.hpp"

namespace tests::cli {
namespace {

struct Tls : testing::Test {
  Fake fake;
  std::map<std::string, std::string> files;

  Tls() {
    fake.io.read_file = [this](const std::string& path) -> std::expected<std::string, std::string> {
      const auto found = files.find(path);
      if (found == files.end()) return std::unexpected("no such file or directory");
      return found->second;
    };
    fake.io.write_file = [this](const std::string& path, std::string_view bytes) -> std::expected<void, std::string> {
      files[path] = std::string(bytes);
      return {};
    };
  }
  // Returns the value on one line of the `info` output.
  std::string shown(const std::string& line) const {
    const auto at = fake.out.find(line + "  ");
    if (at == std::string::npos) return "";
    const auto begin = fake.out.find_first_not_of(' ', at + line.size());
    return fake.out.substr(begin, fake.out.find('\n', begin) - begin);
  }
};

TEST_F(Tls, AnAuthorityAndWhatItSigns) {
  EXPECT_EQ(fake.run({"tls", "ca", "create"}), 0) << fake.err;
  EXPECT_EQ(
      fake.out,
      "==> CA certificate saved to: nomad-agent-ca.pem\n==> CA certificate key saved to: nomad-agent-ca-key.pem\n");
  EXPECT_EQ(fake.run({"tls", "cert", "create", "-server", "-region", "west", "-additional-ipaddress", "10.0.0.1",
                      "-additional-dnsname", "nomad.example.com"}),
            0)
      << fake.err;
  EXPECT_EQ(fake.out,
            "==> Using CA file nomad-agent-ca.pem and CA key nomad-agent-ca-key.pem\n"
            "==> Server Certificate saved to west-server-nomad.pem\n"
            "==> Server Certificate key saved to west-server-nomad-key.pem\n");
  EXPECT_TRUE(fake.err.contains("WARNING"));
  EXPECT_EQ(fake.run({"tls", "cert", "info", "west-server-nomad.pem"}), 0) << fake.err;
  EXPECT_EQ(shown("Common Name"), "CN=server.west.nomad");
  EXPECT_EQ(shown("DNS Names"), "[nomad.example.com server.west.nomad localhost]");
  EXPECT_EQ(shown("IP Addresses"), "[10.0.0.1 127.0.0.1]");
  EXPECT_TRUE(shown("Issuer CN").starts_with("Nomad Agent CA ")) << fake.out;
  EXPECT_TRUE(shown("Expiry Date").ends_with(" +0000 UTC")) << fake.out;
  EXPECT_EQ(fake.run({"tls", "ca", "info", "nomad-agent-ca.pem"}), 0) << fake.err;
  EXPECT_EQ(shown("Permitted DNS Domains"), "[]");

  EXPECT_EQ(fake.run({"tls", "cert", "create", "-server", "-region=west"}), 1);
  EXPECT_EQ(fake.err, "Certificate file 'west-server-nomad.pem' already exists\n");
  EXPECT_EQ(fake.run({"tls", "ca", "create"}), 1);
  EXPECT_EQ(fake.err, "CA certificate file 'nomad-agent-ca.pem' already exists\n");
}

TEST_F(Tls, AnAuthorityOfSomeDomainsSignsNoOthers) {
  EXPECT_EQ(fake.run({"tls", "ca", "create", "-name-constraint", "-domain", "foo", "-additional-domain=bar"}), 0);
  EXPECT_EQ(fake.run({"tls", "ca", "info", "foo-agent-ca.pem"}), 0) << fake.err;
  EXPECT_EQ(shown("Permitted DNS Domains"), "[foo localhost nomad bar]");
  EXPECT_EQ(fake.run({"tls", "cert", "create", "-client", "-domain=foo"}), 0) << fake.err;
  EXPECT_EQ(fake.run({"tls", "cert", "create", "-client", "-domain=baz", "-ca=foo-agent-ca.pem",
                      "-key=foo-agent-ca-key.pem"}),
            1);
  EXPECT_EQ(fake.err, "x509: permitted subtree violation\n");
  EXPECT_FALSE(files.contains("global-client-baz.pem"));
}

TEST_F(Tls, WhatCannotBeIsRefused) {
  EXPECT_EQ(fake.run({"tls", "cert", "create"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Please provide either -server, -client, or -cli\n")) << fake.err;
  EXPECT_EQ(fake.run({"tls", "cert", "create", "-cli"}), 1);
  EXPECT_EQ(fake.err, "Error reading CA: open nomad-agent-ca.pem: no such file or directory\n");
  EXPECT_EQ(fake.run({"tls", "ca", "create", "-domain", "foo"}), 1);
  EXPECT_EQ(fake.run({"tls", "ca", "create", "-common-name", "Ours"}), 1);
  EXPECT_TRUE(fake.err.starts_with("Please provide the -country flag when customizing the CA\n")) << fake.err;
  ASSERT_EQ(fake.run({"tls", "ca", "create"}), 0);
  for (const char* flag : {"-additional-dnsname=a,DNS:b", "-additional-ipaddress=1.2.3", "-region=a b", "-days=0"}) {
    EXPECT_EQ(fake.run({"tls", "cert", "create", "-client", flag}), 1) << flag;
    EXPECT_EQ(files.size(), 2u);
  }
  files["nomad-agent-ca-key.pem"] = agent::cli::make_authority({{}, "Others", 1, {}})->key;
  EXPECT_EQ(fake.run({"tls", "cert", "create", "-cli"}), 1);
  EXPECT_EQ(fake.err, "the CA key does not match the CA certificate\n");
  files["text"] = "hello";
  EXPECT_EQ(fake.run({"tls", "cert", "info", "text"}), 1);
  EXPECT_EQ(fake.err, "no PEM-encoded data found\n");
}

}  // namespace
}  // namespace tests::cli
