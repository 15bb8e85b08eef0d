// Encoding functions: JSON, YAML, TOML, base64 and digests.
#include "core/template/base64.hpp"
#include "core/template/digest.hpp"
#include "core/template/function.hpp"
#include "core/template/json.hpp"
#include "core/template/toml.hpp"
#include "core/template/unicode.hpp"
#include "core/template/yaml.hpp"

namespace core::templates {
namespace {

template <const JsonStyle& style>
Result to_json(Arguments arguments, Context& context) {
  auto out = write_json(arguments[0], style, context.room());
  if (!out) return Fault("toJSON: " + out.error());
  return Value(std::move(*out));
}

Result to_yaml(Arguments arguments, Context& context) {
  const auto out = write_yaml(arguments[0], context.room());
  if (!out) return Fault("toYAML: " + out.error());
  return Value(trim_space(*out));
}

Result to_toml(Arguments arguments, Context& context) {
  const auto out = write_toml(arguments[0], context.room());
  if (!out) return Fault("toTOML: " + out.error());
  return Value(trim_space(*out));
}

template <Alphabet alphabet>
Result to_base64_text(Arguments arguments, Context&) {
  return Value(encode_base64(arguments[0].text(), alphabet));
}

template <Alphabet alphabet>
Result from_base64_text(Arguments arguments, Context&) {
  auto out = decode_base64(arguments[0].text(), alphabet);
  if (!out) return Fault((alphabet == Alphabet::url ? "base64URLDecode: " : "base64Decode: ") + out.error());
  return Value(std::move(*out));
}

template <Digest algorithm>
Result digest(Arguments arguments, Context& context) {
  if (!context.spend_bytes(arguments[0].text().size())) return Context::too_much();
  return Value(hex_digest(algorithm, arguments[0].text()));
}

Result hmac(Arguments arguments, Context& context) {
  if (!context.spend_bytes(arguments[0].text().size())) return Context::too_much();
  return Value(hex_hmac_sha256(arguments[1].text(), arguments[0].text()));
}

}  // namespace

void add_encoders(Functions& out) {
  const auto* text = &types::text;
  const auto* any = &types::any;
  out["toJSON"] = {{any}, nullptr, to_json<compact_json>};
  out["toJSONPretty"] = {{any}, nullptr, to_json<pretty_json>};
  out["toUnescapedJSON"] = {{any}, nullptr, to_json<unescaped_json>};
  out["toUnescapedJSONPretty"] = {{any}, nullptr, to_json<pretty_unescaped_json>};
  out["toYAML"] = {{any}, nullptr, to_yaml};
  out["toTOML"] = {{any}, nullptr, to_toml};
  out["base64Encode"] = {{text}, nullptr, to_base64_text<Alphabet::standard>};
  out["base64Decode"] = {{text}, nullptr, from_base64_text<Alphabet::standard>};
  out["base64URLEncode"] = {{text}, nullptr, to_base64_text<Alphabet::url>};
  out["base64URLDecode"] = {{text}, nullptr, from_base64_text<Alphabet::url>};
  out["md5sum"] = {{text}, nullptr, digest<Digest::md5>};
  out["sha256Hex"] = {{text}, nullptr, digest<Digest::sha256>};
  out["hmacSHA256Hex"] = {{text, text}, nullptr, hmac};
}

}  // namespace core::templates
