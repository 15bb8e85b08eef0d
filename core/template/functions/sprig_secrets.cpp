// sprig's password, cipher, base32 and random functions. All randomness comes from Context::draw.
#include <crypt.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <optional>

#include <fmt/format.h>

#include "core/base/rng.hpp"
#include "core/crypto/seal.hpp"
#include "core/template/base64.hpp"
#include "core/template/functions/sprig.hpp"
#include "core/template/text.hpp"

namespace core::templates::sprig {
namespace {

constexpr std::uint64_t bcrypt_steps = 100'000;  // the step budget charged for one hash, which takes about 60 ms
constexpr std::uint64_t scrypt_steps = 400'000;
constexpr std::size_t aes_block = 16;
constexpr std::string_view base32_alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

const unsigned char* unsigned_bytes(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

Rng drawn_rng(Context& context) {
  std::uint64_t seed = 0;
  for (const char byte : context.draw(sizeof seed, "")) seed = seed << 8U | static_cast<unsigned char>(byte);
  return Rng(seed);
}

Result random_integer(Arguments arguments, Context& context) {
  if (arguments[1].integer() <= arguments[0].integer()) return Fault("invalid argument to Intn");
  return Value(drawn_rng(context).between(arguments[0].integer(), arguments[1].integer() - 1));
}

Result shuffled(Arguments arguments, Context& context) {
  if (!context.spend(arguments[0].text().size())) return Context::too_much();
  std::vector<std::string> characters = split(arguments[0].text(), "");
  drawn_rng(context).shuffle(characters);
  std::string out;
  for (const std::string& one : characters) out += one;
  return Value(std::move(out));
}

// Hashes the last argument with bcrypt. As in sprig, a password that is too long does not fail the template: the error
// message is returned in place of the hash.
Result bcrypt_hash(Arguments arguments, Context& context) {
  constexpr std::size_t longest = 72;
  constexpr unsigned long cost = 10;
  const std::string& password = arguments.back().text();
  if (password.size() > longest)
    return Value("failed to encrypt string with bcrypt: bcrypt: password length exceeds 72 bytes");
  if (password.contains('\0')) return Fault("bcrypt: the password contains a NUL byte");
  if (!context.spend(bcrypt_steps)) return Context::too_much();
  const std::string salt = context.draw(16, password);
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> setting{};
  const auto data = std::make_unique<crypt_data>();
  const char* const hash = crypt_gensalt_rn("$2a$", cost, salt.data(), static_cast<int>(salt.size()), setting.data(),
                                            setting.size()) != nullptr
                               ? crypt_rn(password.c_str(), setting.data(), data.get(), sizeof(crypt_data))
                               : nullptr;
  if (hash == nullptr) return Fault("libcrypt on this host does not support bcrypt");
  return Value(hash);
}

Result htpasswd(Arguments arguments, Context& context) {
  if (arguments[0].text().contains(':')) return Value("invalid username: " + arguments[0].text());
  const Result hash = bcrypt_hash(arguments, context);
  return hash ? Result(Value(arguments[0].text() + ':' + hash->text())) : hash;
}

// Tables of the Master Password algorithm, version 3: the patterns for each password type, and their character classes.
constexpr std::pair<std::string_view, std::string_view> password_patterns[] = {
    {"maximum", "anoxxxxxxxxxxxxxxxxx axxxxxxxxxxxxxxxxxno"},
    {"long",
     "CvcvnoCvcvCvcv CvcvCvcvnoCvcv CvcvCvcvCvcvno CvccnoCvcvCvcv CvccCvcvnoCvcv CvccCvcvCvcvno CvcvnoCvccCvcv "
     "CvcvCvccnoCvcv CvcvCvccCvcvno CvcvnoCvcvCvcc CvcvCvcvnoCvcc CvcvCvcvCvccno CvccnoCvccCvcv CvccCvccnoCvcv "
     "CvccCvccCvcvno CvcvnoCvccCvcc CvcvCvccnoCvcc CvcvCvccCvccno CvccnoCvcvCvcc CvccCvcvnoCvcc CvccCvcvCvccno"},
    {"medium", "CvcnoCvc CvcCvcno"},
    {"short", "Cvcn"},
    {"basic", "aaanaaan aannaaan aaannaaa"},
    {"pin", "nnnn"}};
constexpr std::pair<char, std::string_view> password_characters[] = {
    {'C', "BCDFGHJKLMNPQRSTVWXYZ"},
    {'v', "aeiou"},
    {'c', "bcdfghjklmnpqrstvwxyz"},
    {'a', "AEIOUaeiouBCDFGHJKLMNPQRSTVWXYZbcdfghjklmnpqrstvwxyz"},
    {'n', "0123456789"},
    {'o', "@&%?,=[]_:-+*$#!'^~;()/."},
    {'x', "AEIOUaeiouBCDFGHJKLMNPQRSTVWXYZbcdfghjklmnpqrstvwxyz0123456789!@#$%^&*()"}};

std::string four_bytes(std::uint64_t number) {
  return {static_cast<char>(number >> 24U), static_cast<char>(number >> 16U), static_cast<char>(number >> 8U),
          static_cast<char>(number)};
}

// Arguments: counter, password type, password, user, site.
Result derive_password(Arguments arguments, Context& context) {
  const auto first = [](const auto& row) { return row.first; };
  const auto* const kind = std::ranges::find(password_patterns, arguments[1].text(), first);
  if (kind == std::end(password_patterns)) return Value("cannot find password template " + arguments[1].text());
  if (!context.spend(scrypt_steps)) return Context::too_much();
  const auto scoped = [](const std::string& name) {
    return "com.lyndir.masterpassword" + four_bytes(name.size()) + name;
  };
  const std::string& password = arguments[2].text();
  const std::string salt = scoped(arguments[3].text());
  std::string key(64, '\0');
  constexpr std::uint64_t max_memory = std::uint64_t{64} << 20U;
  if (EVP_PBE_scrypt(password.data(), password.size(), unsigned_bytes(salt), salt.size(), 32768, 8, 2, max_memory,
                     reinterpret_cast<unsigned char*>(key.data()), key.size()) != 1)
    return Fault("failed to derive password");
  const std::string seed = crypto::hmac_sha256(key, scoped(arguments[4].text()) + four_bytes(arguments[0].natural()));
  const std::vector<std::string> patterns = split(kind->second, " ");
  std::string out = patterns[unsigned_bytes(seed)[0] % patterns.size()];
  for (std::size_t i = 0; i < out.size(); ++i) {
    const std::string_view characters = std::ranges::find(password_characters, out[i], first)->second;
    out[i] = characters[unsigned_bytes(seed)[i + 1] % characters.size()];
  }
  return Value(std::move(out));
}

// Encrypts or decrypts with AES-256 in CBC mode. `key` is truncated or zero-padded to 32 bytes.
std::optional<std::string> aes_cbc(std::string key, std::string_view vector, std::string_view input, bool encrypts) {
  key.resize(crypto::key_bytes);
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> cipher(EVP_CIPHER_CTX_new(),
                                                                               EVP_CIPHER_CTX_free);
  std::string out(input.size() + aes_block, '\0');
  auto* const to = reinterpret_cast<unsigned char*>(out.data());
  int size = 0;
  int last = 0;
  if (EVP_CipherInit_ex(cipher.get(), EVP_aes_256_cbc(), nullptr, unsigned_bytes(key), unsigned_bytes(vector),
                        encrypts ? 1 : 0) != 1 ||
      EVP_CipherUpdate(cipher.get(), to, &size, unsigned_bytes(input), static_cast<int>(input.size())) != 1 ||
      EVP_CipherFinal_ex(cipher.get(), to + size, &last) != 1)
    return std::nullopt;
  out.resize(static_cast<std::size_t>(size) + static_cast<std::size_t>(last));
  return out;
}

Result encrypt_aes(Arguments arguments, Context& context) {
  const std::string& plain = arguments[1].text();
  if (plain.empty()) return Value("");
  const std::string vector = context.draw(aes_block, plain);
  const auto sealed = aes_cbc(arguments[0].text(), vector, plain, true);
  if (!sealed) return Fault("AES encryption failed");
  return Value(encode_base64(vector + *sealed, Alphabet::standard));
}

Result decrypt_aes(Arguments arguments, Context&) {
  if (arguments[1].text().empty()) return Value("");
  const auto bytes = decode_base64(arguments[1].text(), Alphabet::standard);
  if (!bytes) return Fault(bytes.error());
  const auto plain =
      bytes->size() > aes_block ? aes_cbc(arguments[0].text(), *bytes, bytes->substr(aes_block), false) : std::nullopt;
  if (!plain) return Fault("cannot decrypt: wrong password or corrupt ciphertext");
  return Value(*plain);
}

std::string to_base32(std::string_view bytes) {
  std::string out;
  std::uint32_t held = 0;
  unsigned bits = 0;
  for (const char byte : bytes) {
    held = held << 8U | static_cast<unsigned char>(byte);
    for (bits += 8; bits >= 5; bits -= 5) out += base32_alphabet[held >> (bits - 5) & 31U];
  }
  if (bits > 0) out += base32_alphabet[held << (5 - bits) & 31U];
  return out.append((8 - out.size() % 8) % 8, '=');
}

std::string from_base32(std::string_view written) {
  std::string digits(written);
  std::erase_if(digits, [](char c) { return c == '\n' || c == '\r'; });
  const std::size_t end = std::min(digits.find_first_not_of(base32_alphabet), digits.size());
  const bool is_padded = digits.size() % 8 == 0 && digits.find_first_not_of('=', end) == std::string::npos &&
                         digits.size() - end <= 6 && end % 8 != 3 && end % 8 != 6;
  if (!is_padded) return fmt::format("illegal base32 data at input byte {}", end < digits.size() ? end : end - end % 8);
  std::string out;
  std::uint32_t held = 0;
  unsigned bits = 0;
  for (std::size_t i = 0; i < end; ++i) {
    held = held << 5U | static_cast<std::uint32_t>(base32_alphabet.find(digits[i]));
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    out += static_cast<char>(held >> bits);
  }
  return out;
}

constexpr Type uint32_type{Type::Kind::natural, "uint32"};

}  // namespace

void add_secrets(Functions& out) {
  add(out, "randInt", {{integer, integer}, nullptr, random_integer});
  add(out, "shuffle", {{text}, nullptr, shuffled});
  add(out, "bcrypt", {{text}, nullptr, bcrypt_hash});
  add(out, "htpasswd", {{text, text}, nullptr, htpasswd});
  add(out, "derivePassword", {{&uint32_type, text, text, text, text}, nullptr, derive_password});
  add(out, "encryptAES", {{text, text}, nullptr, encrypt_aes});
  add(out, "decryptAES", {{text, text}, nullptr, decrypt_aes});
  add(out, "b32enc", {{text}, nullptr, changed<to_base32>});
  add(out, "b32dec", {{text}, nullptr, changed<from_base32>});
}

}  // namespace core::templates::sprig
