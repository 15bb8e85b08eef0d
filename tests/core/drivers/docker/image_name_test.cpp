#include "core/drivers/engine/image_name.hpp"

#include <gtest/gtest.h>

namespace core::drivers::engine {
namespace {

const std::string digest = "sha256:" + std::string(64, 'a');

struct Read {
  std::string text;
  std::string asked_for;
  std::string registry;
};
class ImageNames : public testing::TestWithParam<Read> {};

TEST_P(ImageNames, AreReadAsDockerReadsThem) {
  const auto name = ImageName::parse(GetParam().text);
  ASSERT_TRUE(name) << GetParam().text;
  EXPECT_EQ(name->text(), GetParam().asked_for);
  EXPECT_EQ(name->registry(), GetParam().registry);
}
INSTANTIATE_TEST_SUITE_P(
    Docker, ImageNames,
    testing::Values(Read{"redis", "redis:latest", "docker.io"}, Read{"redis:7", "redis:7", "docker.io"},
                    Read{"docker.io/library/redis:7", "docker.io/library/redis:7", "docker.io"},
                    Read{"index.docker.io/library/redis", "index.docker.io/library/redis:latest", "docker.io"},
                    Read{"hashicorp/http-echo", "hashicorp/http-echo:latest", "docker.io"},
                    Read{"ghcr.io/a/b-c__d.e:v1.2-rc", "ghcr.io/a/b-c__d.e:v1.2-rc", "ghcr.io"},
                    Read{"localhost/app", "localhost/app:latest", "localhost"},
                    Read{"localhost:5000/app:1", "localhost:5000/app:1", "localhost:5000"},
                    Read{"127.0.0.1:5000/app", "127.0.0.1:5000/app:latest", "127.0.0.1:5000"},
                    Read{"redis@" + digest, "redis@" + digest, "docker.io"},
                    Read{"redis:7@" + digest, "redis@" + digest, "docker.io"}));

class BadImageNames : public testing::TestWithParam<std::string> {};

TEST_P(BadImageNames, AreRefused) { EXPECT_FALSE(ImageName::parse(GetParam())) << GetParam(); }
INSTANTIATE_TEST_SUITE_P(Docker, BadImageNames,
                         testing::Values("", ":", "Redis", "redis:", "redis: 7", "redis:7 ", "-redis", "redis/",
                                         "/redis", "a..b", "a___b", "redis@sha256:abc", "redis@" + digest + "x",
                                         "${image}", "host:port/app", "redis:" + std::string(129, 'a')));

}  // namespace
}  // namespace core::drivers::engine
