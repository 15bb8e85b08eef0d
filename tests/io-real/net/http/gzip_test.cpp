// Tests that gzip streams can share compressed chunks, and that each stream still decompresses to its own data.
#include "io-real/net/http/gzip.hpp"

#include <array>

#include <gtest/gtest.h>

namespace io_real::net::http {
namespace {

TEST(Gzip, StreamsWithSomePiecesInCommonUnpackToTheirOwn) {
  const std::string a(100'000, 'a');
  const std::string b = std::string(99'999, 'a') + "b";
  const std::string too_long_to_keep(300'000, 'c');
  const std::array<std::array<std::string, 4>, 3> pieces{{{a, a, b, a}, {a, b, "", b}, {too_long_to_keep, a, a, ""}}};
  std::array<GzipStream, 3> streams;
  std::array<std::string, 3> plain;
  std::array<std::string, 3> packed;
  for (std::size_t piece = 0; piece < 4; ++piece) {
    for (std::size_t i = 0; i < streams.size(); ++i) {
      plain[i] += pieces[i][piece];
      packed[i] += streams[i].add(pieces[i][piece], piece == 3);
    }
  }
  for (std::size_t i = 0; i < streams.size(); ++i) EXPECT_TRUE(gunzip(packed[i], 1 << 20) == plain[i]) << i;
  EXPECT_TRUE(gunzip(gzip(""), 1) == "");
}

}  // namespace
}  // namespace io_real::net::http
