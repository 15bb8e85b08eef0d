// Tests Consul and Vault records, generated secrets, and the list of template functions.
#include <crypt.h>
#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <set>

#include <boost/json/parse.hpp>

#include "core/template/consul_records.hpp"
#include "core/template/function.hpp"
#include "core/template/records.hpp"
#include "core/template/vault_records.hpp"
#include "tests/core/template/support.hpp"
#include "tests/support/paths.hpp"

namespace tests::templates {
namespace {

using namespace core::templates;

std::string with_dot(std::string_view text, Value dot = {}, std::string_view secret = "") {
  const auto outcome =
      render({.text = text, .now = {1'700'000'000'000'000'000}, .data = std::move(dot), .secret = secret});
  return outcome ? text_of(*outcome) : "error: " + outcome.error().message;
}

TEST(VaultRecords, KeepTheDigitsOfNumbers) {
  const Value secret = vault_secret(R"({"data":{"a":0.25,"b":5432,"c":1.50,"d":"7"},"auth":null})");
  EXPECT_EQ(with_dot("{{ .Data.a }} {{ .Data.c }} {{ toJSON .Data }}", secret),
            R"(0.25 1.50 {"a":0.25,"b":5432,"c":1.50,"d":"7"})");
  EXPECT_EQ(with_dot("{{ toYAML .Data }}", secret), "a: 0.25\nb: 5432\nc: 1.5\nd: \"7\"");
  EXPECT_EQ(with_dot("{{ parseInt .Data.b }} {{ .Auth }}{{ if .WrapInfo }}wrapped{{ end }}", secret), "5432 <nil>");
}

TEST(VaultRecords, HaveTokensAndWrappings) {
  const Value secret = vault_secret(R"({"auth":{"client_token":"t","policies":["p"]},
                                        "wrap_info":{"token":"w","ttl":60,"creation_time":"2026-01-02T03:04:05Z"}})");
  EXPECT_EQ(
      with_dot("{{ .Auth.ClientToken }}{{ .Auth.Policies }} {{ .WrapInfo.TTL }} {{ .WrapInfo.CreationTime.Year }}",
               secret),
      "t[p] 60 2026");
}

TEST(ConsulRecords, HaveWeightsChecksAndAddressesInTheOrderOfNearness) {
  const auto answer = boost::json::parse(R"([
    {"Node":{"Node":"z"},"Service":{"Weights":{"Passing":3},"TaggedAddresses":{"wan":{"Port":443}}},"Checks":[{"Status":"passing"}]},
    {"Node":{"Node":"a"},"Service":{},"Checks":[]},
    {"Node":{"Node":"b"},"Service":{},"Checks":[{"Status":"warning"}]}])");
  constexpr std::string_view text =
      "{{ range . }}{{ .Node }}{{ .Weights.Passing }}{{ len .Checks }}{{ .ServiceTaggedAddresses }} {{ end }}";
  EXPECT_EQ(with_dot(text, consul_instances(answer, {"passing"}, false)), "z31map[wan:{ 443}] a00map[] ");
  EXPECT_EQ(with_dot("{{ range . }}{{ .Node }}{{ end }}", consul_instances(answer, {"any"}, true)), "abz");
}

TEST(ConsulRecords, OfNewerVersions) {
  using boost::json::parse;
  EXPECT_EQ(
      with_dot("{{ range . }}{{ .Name }}={{ .PeeringState }}{{ .Remote.Datacenter }} {{ end }}",
               consul_peerings(parse(R"([{"Name":"b","State":"ACTIVE","Remote":{"Datacenter":"x"}},{"Name":"a"}])"))),
      "a= b=ACTIVEx ");
  EXPECT_EQ(with_dot("{{ toJSON . }}", consul_partitions(parse(R"([{"Name":"p"}])"))),
            R"([{"Name":"p","Description":""}])");
  EXPECT_EQ(with_dot("{{ range . }}{{ .Service }}{{ .Consumers.Peers }}{{ end }}",
                     consul_exports(parse(R"([{"Service":"s","Consumers":{"Peers":["p"]}}])"))),
            "s[p]");
}

TEST(VariableRecords, GiveAnEmptyItemForOneThatTheyLack) {
  EXPECT_EQ(with_dot("[{{ .password }}] [{{ .password.Value }}]", variable_items({}, {{"user", "ann"}})), "[] []");
}

TEST(GeneratedSecrets, FollowFromTheSecretOfTheRequest) {
  constexpr std::string_view text = R"({{ sprig_genPrivateKey "ed25519" }}|{{ sprig_genPrivateKey "ed25519" }})";
  const std::string keys = with_dot(text, {}, "one");
  EXPECT_EQ(keys, with_dot(text, {}, "one"));
  EXPECT_NE(keys, with_dot(text, {}, "two"));
  EXPECT_NE(keys.substr(0, keys.find('|')), keys.substr(keys.find('|') + 1));
}

TEST(GeneratedSecrets, AreHashesOfThePassword) {
  const std::string line = with_dot(R"({{ sprig_htpasswd "ann" "word" }})");
  ASSERT_TRUE(line.starts_with("ann:$2a$10$")) << line;
  EXPECT_EQ(line.substr(4), crypt("word", line.c_str() + 4));
}

template <class T>
auto read_pem(const std::string& text, T* (*read)(BIO*, T**, pem_password_cb*, void*), void (*release)(T*)) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> from(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())),
                                                       BIO_free);
  return std::unique_ptr<T, void (*)(T*)>(read(from.get(), nullptr, nullptr, nullptr), release);
}

TEST(GeneratedSecrets, AreCertificatesThatOpenSslAccepts) {
  for (const std::string kind : {"ecdsa", "ed25519", "rsa"}) {
    const std::string both =
        with_dot(R"({{ $ca := sprig_genCAWithKey "ca" 36500 (sprig_genPrivateKey .) }}{{ $ca.Cert }}|)"
                 R"({{ with sprig_genSignedCert "web" (sprig_list "10.0.0.1" "::1") (sprig_list "web.test") 1 $ca }})"
                 R"({{ .Cert }}{{ .Key }}{{ end }})",
                 Value(kind));
    const std::string own = both.substr(both.find('|') + 1);
    const auto authority = read_pem(both, PEM_read_bio_X509, X509_free);
    const auto certificate = read_pem(own, PEM_read_bio_X509, X509_free);
    const auto key = read_pem(own, PEM_read_bio_PrivateKey, EVP_PKEY_free);
    ASSERT_TRUE(authority && certificate && key) << both;
    EXPECT_EQ(X509_check_private_key(certificate.get(), key.get()), 1);
    EXPECT_EQ(X509_check_host(certificate.get(), "web.test", 0, 0, nullptr), 1);
    EXPECT_EQ(X509_check_ip_asc(certificate.get(), "::1", 0), 1);
    const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> trusted(X509_STORE_new(), X509_STORE_free);
    const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                                X509_STORE_CTX_free);
    X509_STORE_add_cert(trusted.get(), authority.get());
    X509_STORE_CTX_init(check.get(), trusted.get(), certificate.get(), nullptr);
    X509_STORE_CTX_set_purpose(check.get(), X509_PURPOSE_SSL_SERVER);
    X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_CHECK_SS_SIGNATURE);
    X509_STORE_CTX_set_time(check.get(), 0, 1'700'000'100);
    EXPECT_EQ(X509_verify_cert(check.get()), 1) << kind << ": " << X509_STORE_CTX_get_error(check.get());
  }
}

TEST(Functions, ThatAreLackingAreNamed) {
  using Names = std::vector<std::string>;
  EXPECT_EQ(lacking_functions(R"({{ range loop 1 }}{{ break }}{{ end }}{{ or (key "a") (sprig_bcrypt "b") }})", "", ""),
            Names{});
  EXPECT_EQ(lacking_functions("[[ sprig_now | writeToFile ]] {{ other }}", "[[", "]]"),
            (Names{"sprig_now", "writeToFile"}));
}

TEST(Functions, AreAllAmongTheTemplatesThatAreComparedWithNomad) {
  std::set<std::string> words;
  for (const auto& file : std::filesystem::directory_iterator(tests::source_dir() + "/tests/interop/templates")) {
    std::ifstream in(file.path());
    for (std::string word; in >> word;) {
      const std::size_t begin = std::min(word.find_first_not_of('('), word.size());
      words.insert(word.substr(begin, word.find_first_of(".)", begin) - begin));
    }
  }
  for (const auto& [name, function] : functions()) EXPECT_TRUE(words.contains(name)) << name;
}

}  // namespace
}  // namespace tests::templates
