// Tests encryption and key wrapping with the standard test vectors.
#include <string>

#include <gtest/gtest.h>

#include "core/crypto/seal.hpp"

namespace core::crypto {
namespace {

std::string of_hex(std::string_view digits) {
  std::string out;
  for (std::size_t i = 0; i < digits.size(); i += 2)
    out += static_cast<char>(std::stoi(std::string(digits.substr(i, 2)), nullptr, 16));
  return out;
}

// McGrew and Viega, "The Galois/Counter Mode of Operation", test case 16.
TEST(Seal, IsAesGcm) {
  const std::string key = of_hex("feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308");
  const std::string nonce = of_hex("cafebabefacedbaddecaf888");
  const std::string text = of_hex(
      "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a721c3c0c95956809532fcf0e2449a6b525b16aedf5aa"
      "0de657ba637b39");
  const std::string context = of_hex("feedfacedeadbeeffeedfacedeadbeefabaddad2");
  const std::string sealed = of_hex(
      "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa8cb08e48590dbb3da7b08b1056828838c5f61e6393"
      "ba7a0abcc9f66276fc6ece0f4e1768cddf8853bb2d551b");
  EXPECT_EQ(seal(key, nonce, text, context), nonce + sealed);
  EXPECT_EQ(open(key, nonce + sealed, context), text);
}

TEST(Seal, OpensOnlyAsItWasMade) {
  const std::string key(key_bytes, 'k');
  std::string sealed = seal(key, std::string(nonce_bytes, 'n'), "text", "here");
  EXPECT_EQ(open(key, sealed, "here"), "text");
  EXPECT_EQ(open(key, sealed, "there"), std::nullopt);
  EXPECT_EQ(open(std::string(key_bytes, 'x'), sealed, "here"), std::nullopt);
  EXPECT_EQ(open(key, sealed.substr(0, nonce_bytes), "here"), std::nullopt);
  for (char& byte : sealed) {
    byte ^= 1;
    EXPECT_EQ(open(key, sealed, "here"), std::nullopt);
    byte ^= 1;
  }
  EXPECT_EQ(open(key, seal(key, std::string(nonce_bytes, 'n'), "", ""), ""), "");
}

// RFC 5649, section 6.
TEST(WrappedKeys, AreThoseOfTheStandard) {
  const std::string wrapping = of_hex("5840df6e29b02af1ab493b705bf16ea1ae8338f4dcc176a8");
  const std::string long_key = of_hex("c37b7e6492584340bed12207808941155068f738");
  const std::string wrapped = of_hex("138bdeaa9b8fa7fc61f97742e72248ee5ae6ae5360d1ae6a5f54f373fa543b6a");
  EXPECT_EQ(wrap_key(wrapping, long_key), wrapped);
  EXPECT_EQ(unwrap_key(wrapping, wrapped), long_key);
  EXPECT_EQ(wrap_key(wrapping, of_hex("466f7250617369")), of_hex("afbeb0f07dfbf5419200f2ccb50bb24f"));
  EXPECT_EQ(unwrap_key(std::string(24, 'x'), wrapped), std::nullopt);
  EXPECT_EQ(unwrap_key("", wrapped), std::nullopt);
  EXPECT_EQ(unwrap_key(wrapping, ""), std::nullopt);
}

// RFC 5869, test cases 1 and 3.
TEST(DerivedBytes, AreThoseOfTheStandard) {
  const std::string secret(22, '\x0b');
  EXPECT_EQ(derive(secret, of_hex("000102030405060708090a0b0c"), of_hex("f0f1f2f3f4f5f6f7f8f9"), 42),
            of_hex("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865"));
  EXPECT_EQ(derive(secret, "", "", 42),
            of_hex("8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d9d201395faa4b61a96c8"));
}

}  // namespace
}  // namespace core::crypto
