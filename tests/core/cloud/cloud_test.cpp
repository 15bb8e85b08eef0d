// Tests what the end-to-end tests must not or cannot: the vendors' real addresses, and responses that are out of
// bounds.
#include <map>
#include <string>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/cloud/aws_credentials.hpp"
#include "core/cloud/fingerprint.hpp"
#include "core/cloud/object_store.hpp"
#include "core/cloud/xml.hpp"

namespace core::cloud {
namespace {

constexpr WallTime noon{1'795'694'400'000'000'000};  // 2026-11-26T12:00:00Z

// Returns the URL that downloads the source, or the error.
std::string url_of(const std::string& text, const std::map<std::string, std::string>& options = {}) {
  const auto source = artifact::parse_source(text, options, "any");
  return source ? ObjectStore(*source, {}).get(source->object.key, source->object.version, {}, noon).url
                : source.error();
}

TEST(ObjectStore, FindsTheBucketAndRegionInEveryFormOfS3Url) {
  for (const auto& [source, url] : std::map<std::string, std::string>{
           {"s3.amazonaws.com/b/k", "https://s3.us-east-1.amazonaws.com/b/k"},
           {"b.s3.amazonaws.com/k/l?version=1%2B", "https://s3.us-east-1.amazonaws.com/b/k/l?versionId=1%2B"},
           {"b.s3.amazonaws.com/k?region=eu-west-3", "https://s3.eu-west-3.amazonaws.com/b/k"},
           {"s3-eu-west-1.amazonaws.com/b/k", "https://s3.eu-west-1.amazonaws.com/b/k"},
           {"s3::https://s3.eu-west-1.amazonaws.com/b/k", "https://s3.eu-west-1.amazonaws.com/b/k"},
           {"s3::b.s3-eu-west-1.amazonaws.com/k", "https://s3.eu-west-1.amazonaws.com/b/k"},
           {"s3://b.eu-west-1.amazonaws.com/k", "https://s3.eu-west-1.amazonaws.com/b/k"},
           {"s3-b.example.com.s3.dualstack.eu-west-1.amazonaws.com/k",
            "https://s3.eu-west-1.amazonaws.com/s3-b.example.com/k"},
           {"s3::https://b.s3.cn-north-1.amazonaws.com.cn/k", "https://s3.cn-north-1.amazonaws.com.cn/b/k"},
           {"s3://b/a b+c%3F", "https://s3.us-east-1.amazonaws.com/b/a%20b%2Bc%3F"},
           {"s3::http://minio:9000/b/k", "http://minio:9000/b/k"},
           {"s3::https://notamazonaws.com/b/k", "https://notamazonaws.com/b/k"},
           {"s3://b/k?region=a.example.com/", "invalid S3 region \"a.example.com/\""},
           {"s3://b/k?aws_access_key_id=a",
            "the options aws_access_key_id and aws_access_key_secret must be set together"},
           {"s3::https://s3.amazonaws.com", "URL is not a valid S3 URL: expected s3::https://HOST/BUCKET/KEY"}})
    EXPECT_EQ(url_of(source), url) << source;
}

TEST(ObjectStore, SendsEveryGcsRequestToGoogle) {
  const std::string url = "https://storage.googleapis.com/storage/v1/b/b/o/k%2Fl?alt=media";
  for (const char* const source :
       {"gcs::https://www.googleapis.com/storage/v1/b/k/l", "www.googleapis.com/storage/v1/b/k/l",
        "gcs::http://other.googleapis.com/storage/v2/b/k/l", "storage.googleapis.com/b/k/l", "gs://b/k/l"})
    EXPECT_EQ(url_of(source), url) << source;
  EXPECT_EQ(url_of("gs://b/k/l?archive=false#17"), url + "&generation=17");
  EXPECT_TRUE(url_of("gs://b/k#l").contains("generation"));
  EXPECT_TRUE(url_of("gcs::https://example.com/storage/v1/b/k").starts_with("URL is not a valid GCS URL"));
}

TEST(ObjectStore, TakesOnlyARegionNameFromAResponse) {
  ObjectStore store(artifact::parse_source("s3://b/k", {}, "any").value(), {});
  EXPECT_FALSE(store.correct_region("example.com/"));
  EXPECT_FALSE(store.correct_region("us-east-1"));
  EXPECT_TRUE(store.correct_region("eu-west-1"));
  EXPECT_EQ(store.get("k", "", {}, noon).url, "https://s3.eu-west-1.amazonaws.com/b/k");
}

TEST(ObjectStore, RedactsTheKeysOfAChecksumFile) {
  EXPECT_FALSE(
      artifact::redacted("s3://b/k?checksum=file:s3://b/sums?aws_access_key_secret=hidden").contains("hidden"));
}

TEST(AwsCredentials, ComeFromTheFirstSourceThatHasThem) {
  AwsSources sources{.given = {"given", "s", ""},
                     .environment = {{"AWS_ACCESS_KEY_ID", "variable"}, {"AWS_SECRET_ACCESS_KEY", "s"}},
                     .profile = "app",
                     .credentials_file = "[default]\naws_access_key_id=file\naws_secret_access_key=s",
                     .config_file = "[profile app]\naws_access_key_id=profile\naws_secret_access_key=s"};
  const auto key = [&] { return configured_aws_credentials(sources).value().value_or(AwsCredentials{}).key_id; };
  EXPECT_EQ(key(), "profile");
  sources.profile.clear();
  EXPECT_EQ(key(), "given");
  sources.given = {};
  EXPECT_EQ(key(), "variable");
  sources.environment.clear();
  EXPECT_EQ(key(), "file");
  sources.credentials_file.clear();
  EXPECT_EQ(key(), "");
}

TEST(Fingerprint, StartsAtTheStandardAddressWithoutAProxy) {
  for (const auto& [cloud, path] : std::map<std::string, std::string>{
           {"aws", "/latest/api/token"},
           {"azure", "/metadata/instance/compute/vmId?api-version=2019-06-04&format=text"},
           {"digitalocean", "/metadata/v1/region"},
           {"gce", "/computeMetadata/v1/instance/machine-type"}}) {
    const world::CallHttp call = Fingerprint({cloud, ""}).next().value();
    EXPECT_EQ(call.url, "http://169.254.169.254" + path);
    EXPECT_FALSE(call.to_service);
    EXPECT_GT(call.answer_limit, 0U);
  }
}

TEST(Fingerprint, FallsBackToTheFirstVersionOfAwsAndRenewsItsToken) {
  Fingerprint fingerprint({"aws", ""});
  EXPECT_EQ(fingerprint.on({.status = 405}), "");
  EXPECT_TRUE(fingerprint.next().value().headers.empty());
  EXPECT_EQ(fingerprint.on({.status = 401}), "ami-id: status 401");
  EXPECT_EQ(fingerprint.next().value().method, "PUT");
}

TEST(Fingerprint, RefusesAnotherCloudAndBoundsWhatItKeeps) {
  Fingerprint fingerprint({"gce", ""});
  EXPECT_TRUE(fingerprint.on({.status = 404}).contains("not the metadata service of gce"));
  EXPECT_TRUE(fingerprint.on({.status = 200, .body = std::string(max_metadata_bytes + 1, 'x')}).contains("too large"));
  EXPECT_EQ(fingerprint.on({.status = 200, .body = "a/b"}), "");
  EXPECT_EQ(fingerprint.on({.status = 200, .body = "\xff"}), "");
  while (!fingerprint.next().value().url.ends_with("/tags")) fingerprint.on({.status = 404});
  std::string tags = "[\"0\"";
  for (int i = 1; i < 1000; ++i) tags += ",\"" + std::to_string(i) + '"';
  EXPECT_EQ(fingerprint.on({.status = 200, .body = tags}), "tags: the response is not valid JSON");
  EXPECT_EQ(fingerprint.on({.status = 200, .body = tags + ']'}), "");
  EXPECT_EQ(fingerprint.result().attributes.size(), max_cloud_attributes);
  EXPECT_EQ(fingerprint.result().omitted, 1002 - max_cloud_attributes);
}

TEST(Fingerprint, SkipsAnItemThatKeepsFailing) {
  Fingerprint fingerprint({"gce", ""});
  for (int i = 0; i < 100 && fingerprint.next(); ++i)
    fingerprint.on(i == 0 ? world::HttpAnswered{.status = 200, .body = "a/b"}
                   : fingerprint.next().value().url.ends_with("/tags") ? world::HttpAnswered{.status = 403}
                                                                       : world::HttpAnswered{.status = 404});
  EXPECT_FALSE(fingerprint.next().has_value());
  EXPECT_EQ(fingerprint.result().unread, std::vector<std::string>{"tags: status 403"});
}

RC_GTEST_PROP(ObjectStore, AnyKeySurvivesItsUrl, (const std::string& rest)) {
  const std::string key = 'k' + rest + 'k';
  const auto source = artifact::parse_source("s3://b/" + artifact::escaped(key), {}, "file");
  RC_ASSERT(source.value().object.key == key);
  const artifact::Url url = artifact::parse_url(ObjectStore(*source, {}).get(key, "", {}, noon).url);
  RC_ASSERT(artifact::unescaped(url.path) == "/b/" + key);
}

TEST(Xml, DecodesCharacterReferences) {
  EXPECT_EQ(xml_texts("<a>&#34;&#xE9;&#x110000;&#;&#9</a>", "a").value().front(), "\"\u00e9&#x110000;&#;&#9");
}

}  // namespace
}  // namespace core::cloud
