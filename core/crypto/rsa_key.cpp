#include "core/crypto/rsa_key.hpp"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/x509.h>

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/check.hpp"
#include "core/crypto/seal.hpp"

namespace core::crypto {
namespace {

struct Free {
  void operator()(BIGNUM* number) const { BN_clear_free(number); }
  void operator()(BN_CTX* context) const { BN_CTX_free(context); }
  void operator()(OSSL_PARAM_BLD* fields) const { OSSL_PARAM_BLD_free(fields); }
  void operator()(OSSL_PARAM* parameters) const { OSSL_PARAM_free(parameters); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(EVP_PKEY_CTX* context) const { EVP_PKEY_CTX_free(context); }
};
using BigNumber = std::unique_ptr<BIGNUM, Free>;
using Scratch = std::unique_ptr<BN_CTX, Free>;

constexpr std::uint32_t exponent = 65537;
// For random candidates of this size, the chance that a composite passes this many rounds is below 2^-100 (FIPS 186-5,
// table B.1).
constexpr int rounds = 5;
constexpr std::uint32_t largest_divisor = 10'000;

BigNumber number(std::uint64_t value = 0) {
  BigNumber out(BN_new());
  BN_set_word(out.get(), value);
  return out;
}

BigNumber number_of(std::string_view bytes) {
  return BigNumber(
      BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()), nullptr));
}

const std::vector<std::uint32_t>& small_primes() {
  static const std::vector<std::uint32_t> all = [] {
    std::vector<std::uint32_t> out;
    std::vector<bool> is_product(largest_divisor);
    for (std::uint32_t i = 3; i < largest_divisor; i += 2) {
      if (is_product[i]) continue;
      out.push_back(i);
      for (std::uint32_t more = i * 3; more < largest_divisor; more += 2 * i) is_product[more] = true;
    }
    return out;
  }();
  return all;
}

// The Miller-Rabin test, with bases derived from the secret.
bool is_prime(const BIGNUM* candidate, std::string_view secret, BN_CTX* scratch) {
  const auto prime_bytes = static_cast<std::size_t>(BN_num_bytes(candidate));
  const BigNumber less_one(BN_dup(candidate));
  BN_sub_word(less_one.get(), 1);
  int twos = 0;
  while (BN_is_bit_set(less_one.get(), twos) == 0) ++twos;
  const BigNumber odd = number();
  BN_rshift(odd.get(), less_one.get(), twos);
  for (int round = 0; round < rounds; ++round) {
    const BigNumber base = number_of(derive(secret, "base", std::to_string(round), prime_bytes - 1));
    const BigNumber power = number();
    BN_mod_exp_mont_consttime(power.get(), base.get(), odd.get(), candidate, scratch, nullptr);
    if (BN_is_one(power.get()) || BN_cmp(power.get(), less_one.get()) == 0) continue;
    bool passes = false;
    for (int i = 1; i < twos && !passes; ++i) {
      BN_mod_sqr(power.get(), power.get(), candidate, scratch);
      passes = BN_cmp(power.get(), less_one.get()) == 0;
    }
    if (!passes) return false;
  }
  return true;
}

// Searches upwards for a suitable prime, starting at a number derived from the secret. The top two bits are set so that
// the RSA modulus has its full length.
BigNumber prime_of(std::string_view secret, std::size_t prime_bytes, BN_CTX* scratch) {
  std::string start = derive(secret, "prime", "", prime_bytes);
  start.front() = static_cast<char>(start.front() | '\xc0');
  start.back() = static_cast<char>(start.back() | '\x01');
  BigNumber out = number_of(start);
  std::vector<std::uint32_t> rests;
  for (const std::uint32_t prime : small_primes())
    rests.push_back(static_cast<std::uint32_t>(BN_mod_word(out.get(), prime)));
  for (std::uint32_t more = 0;; more += 2) {
    bool has_divisor = false;
    for (std::size_t i = 0; i < rests.size() && !has_divisor; ++i)
      has_divisor = (rests[i] + more) % small_primes()[i] == 0;
    if (has_divisor) continue;
    const BigNumber candidate(BN_dup(out.get()));
    BN_add_word(candidate.get(), more);
    const bool fits_exponent = BN_mod_word(candidate.get(), exponent) != 1;
    if (!fits_exponent || !is_prime(candidate.get(), secret, scratch)) continue;
    BN_add_word(out.get(), more);
    return out;
  }
}

std::string to_der(const std::array<std::pair<const char*, const BIGNUM*>, 8>& parts) {
  const std::unique_ptr<OSSL_PARAM_BLD, Free> fields(OSSL_PARAM_BLD_new());
  for (const auto& [name, value] : parts) OSSL_PARAM_BLD_push_BN(fields.get(), name, value);
  const std::unique_ptr<OSSL_PARAM, Free> parameters(OSSL_PARAM_BLD_to_param(fields.get()));
  const std::unique_ptr<EVP_PKEY_CTX, Free> context(EVP_PKEY_CTX_new_from_name(nullptr, "RSA", nullptr));
  EVP_PKEY* made = nullptr;
  EVP_PKEY_fromdata_init(context.get());
  check(EVP_PKEY_fromdata(context.get(), &made, EVP_PKEY_KEYPAIR, parameters.get()) == 1,
        "OpenSSL accepts the RSA key");
  const std::unique_ptr<EVP_PKEY, Free> key(made);
  unsigned char* der = nullptr;
  const int size = i2d_PrivateKey(key.get(), &der);
  check(size > 0, "the RSA key can be encoded as DER");
  std::string out(reinterpret_cast<const char*>(der), static_cast<std::size_t>(size));
  OPENSSL_free(der);
  return out;
}

}  // namespace

std::string rsa_key(std::string_view secret, std::size_t bits) {
  const Scratch scratch(BN_CTX_new());
  BigNumber p = prime_of(derive(secret, "rsa", "p", key_bytes), bits / 16, scratch.get());
  BigNumber q = prime_of(derive(secret, "rsa", "q", key_bytes), bits / 16, scratch.get());
  if (BN_cmp(p.get(), q.get()) < 0) p.swap(q);
  const BigNumber e = number(exponent);
  const BigNumber n = number();
  BN_mul(n.get(), p.get(), q.get(), scratch.get());
  const BigNumber p_less_one(BN_dup(p.get()));
  const BigNumber q_less_one(BN_dup(q.get()));
  BN_sub_word(p_less_one.get(), 1);
  BN_sub_word(q_less_one.get(), 1);
  const BigNumber totient = number();
  BN_mul(totient.get(), p_less_one.get(), q_less_one.get(), scratch.get());
  const BigNumber d(BN_mod_inverse(nullptr, e.get(), totient.get(), scratch.get()));
  const BigNumber d_p = number();
  const BigNumber d_q = number();
  BN_mod(d_p.get(), d.get(), p_less_one.get(), scratch.get());
  BN_mod(d_q.get(), d.get(), q_less_one.get(), scratch.get());
  const BigNumber q_inverse(BN_mod_inverse(nullptr, q.get(), p.get(), scratch.get()));
  return to_der({{{OSSL_PKEY_PARAM_RSA_N, n.get()},
                  {OSSL_PKEY_PARAM_RSA_E, e.get()},
                  {OSSL_PKEY_PARAM_RSA_D, d.get()},
                  {OSSL_PKEY_PARAM_RSA_FACTOR1, p.get()},
                  {OSSL_PKEY_PARAM_RSA_FACTOR2, q.get()},
                  {OSSL_PKEY_PARAM_RSA_EXPONENT1, d_p.get()},
                  {OSSL_PKEY_PARAM_RSA_EXPONENT2, d_q.get()},
                  {OSSL_PKEY_PARAM_RSA_COEFFICIENT1, q_inverse.get()}}});
}

}  // namespace core::crypto
