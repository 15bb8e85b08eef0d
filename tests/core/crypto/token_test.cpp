// Tests signed tokens and their keys with the examples from the RFCs.
#include <string>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/crypto/rsa_key.hpp"
#include "core/crypto/token.hpp"

namespace core::crypto {
namespace {

namespace json = boost::json;

PublicKey key_of(std::string_view jwk) {
  const auto key = from_jwk(json::parse(jwk).as_object());
  EXPECT_TRUE(key) << jwk;
  return key.value_or(PublicKey{});
}

constexpr std::string_view ed25519_jwk =
    R"({"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"})";

// RFC 8037, appendix A.
TEST(Signatures, OfEd25519) {
  const std::string secret = *base::from_base64url("nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A");
  const std::string text = "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc";
  const std::string wanted = "hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg";
  const std::string key = ed25519_key(secret);
  EXPECT_EQ(base::to_base64url(sign(key, text)), wanted);
  EXPECT_EQ(public_key(key), key_of(ed25519_jwk));
  EXPECT_TRUE(is_signature(key_of(ed25519_jwk), text, *base::from_base64url(wanted)));
  EXPECT_FALSE(is_signature(key_of(ed25519_jwk), text + "x", *base::from_base64url(wanted)));
  EXPECT_EQ(to_jwk(*public_key(key), "7")->at("x"), json::parse(ed25519_jwk).at("x"));
}

constexpr std::string_view claims_of_rfc_7515 =
    "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ";

// RFC 7515, appendix A.2.
TEST(Signatures, OfRsa) {
  const PublicKey key = key_of(
      R"({"kty":"RSA","e":"AQAB","n":"ofgWCuLjybRlzo0tZWJjNiuSfb4p4fAkd_wWJcyQoTbji9k0l8W26mPddxHmfHQp-Vaw-4qPCJrcS2mJPMEz)"
      R"(P1Pt0Bm4d4QlL-yRT-SFd2lZS-pCgNMsD1W_YpRPEwOWvG6b32690r2jZ47soMZo9wGzjb_7OMg0LOL-bSf63kpaSHSXndS5z5rexMdbBYUs)"
      R"(LA9e-KXBdQOS-UTo7WTBEMa2R2CapHg665xsmtdVMTBQY4uDZlxvb3qCo5ZwKh9kG4LT6_I5IhlJH7aGhyxXFvUK-DWNmoudF8NAco9_h9iaG)"
      R"(Nj8q2ethFkMLs91kzk2PAcDTW9gb54h4FRWyuXpoQ"})");
  const auto token = parse_token(
      "eyJhbGciOiJSUzI1NiJ9." + std::string(claims_of_rfc_7515) +
      ".cC4hiUPoj9Eetdgtv3hF80EGrhuB__dzERat0XF9g2VtQgr9PJbu3XOiZj5RZmh7AAuHIm4Bh-0Qc_lF5YKt_"
      "O8W2Fp5jujGbds9uJdbF9CUAr7t"
      "1dnZcAcQjbKBYNX4BAynRFdiuB--f_nZLgrnbyTyWzO75vRK5h6xBArLIARNPvkSjtQBMHlb1L07Qe7K0GarZRmB_eSN9383LcOLn6_dO--"
      "xi12jzD"
      "wusC-eOkHWEsqtFZESc6BfI7noOPqvhJ1phCnvWh6IeYI2w9QOYEUipUTI8np6LbgGY9Fs98rqVt5AXLIhWkWywlVmtVrBp0igcN_"
      "IoypGlUPQGe77"
      "Rw");
  ASSERT_TRUE(token);
  EXPECT_EQ(token->claims.at("iss"), "joe");
  EXPECT_TRUE(is_signed_by(*token, key));
  EXPECT_EQ(from_jwk(*to_jwk(key, "1")), key);
}

TEST(Signatures, OfAnRsaKeyThatASecretGives) {
  const std::string key = rsa_key("secret");
  EXPECT_EQ(key, rsa_key("secret"));
  EXPECT_NE(key, rsa_key("another"));
  const auto public_part = public_key(key);
  ASSERT_TRUE(public_part);
  EXPECT_EQ(public_part->algorithm, "RS256");
  const std::string signature = sign(key, "text");
  EXPECT_EQ(signature.size(), 256U);
  EXPECT_EQ(signature, sign(key, "text"));
  EXPECT_TRUE(is_signature(*public_part, "text", signature));
  EXPECT_FALSE(is_signature(*public_part, "other", signature));
}

// RFC 7515, appendix A.3.
TEST(Signatures, OfEllipticCurvesAreVerified) {
  const PublicKey key = key_of(R"({"kty":"EC","crv":"P-256","x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",)"
                               R"("y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"})");
  const auto token =
      parse_token("eyJhbGciOiJFUzI1NiJ9." + std::string(claims_of_rfc_7515) +
                  ".DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-F4GawxaepmXFCgfTjDxw5djxLa8ISlSApmWQxfKTUJqPP3-Kg6NU1Q");
  ASSERT_TRUE(token);
  EXPECT_TRUE(is_signed_by(*token, key));
  EXPECT_FALSE(is_signed_by(*token, key_of(ed25519_jwk)));
}

TEST(Tokens, AreReadAsTheyWereSigned) {
  const std::string key = ed25519_key(std::string(32, 's'));
  const std::string text = sign_token(key, "key-1", {{"sub", "web"}, {"exp", 5}});
  const auto token = parse_token(text);
  ASSERT_TRUE(token);
  EXPECT_EQ(token->key_id, "key-1");
  EXPECT_EQ(token->claims, (json::object{{"sub", "web"}, {"exp", 5}}));
  EXPECT_TRUE(is_signed_by(*token, *public_key(key)));
  EXPECT_FALSE(is_signed_by(*token, *public_key(ed25519_key(std::string(32, 't')))));
}

TEST(Tokens, ThatAreNoneAreRefused) {
  for (const char* const text : {"", ".", "..", "a.b.c", "e30.e30", "e30.e30.AA.AA", "e30.W10.AA", "e30=.e30.AA"})
    EXPECT_FALSE(parse_token(text)) << text;
  EXPECT_FALSE(parse_token("e30.e30." + std::string(longest_token, 'A')));
  const auto unsigned_one = parse_token("eyJhbGciOiJub25lIn0.e30.");
  ASSERT_TRUE(unsigned_one);
  EXPECT_FALSE(is_signed_by(*unsigned_one, key_of(ed25519_jwk)));
  EXPECT_EQ(sign_token("no key", "1", {}), "");
  EXPECT_FALSE(public_key("no key"));
  EXPECT_FALSE(public_key_of_pem("no key"));
}

}  // namespace
}  // namespace core::crypto
