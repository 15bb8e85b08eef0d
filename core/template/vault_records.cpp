#include "core/template/vault_records.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "core/describe/loose_json.hpp"
#include "core/template/json.hpp"
#include "core/template/record_builder.hpp"

namespace core::templates {
namespace {

constexpr Type secret_type{Type::Kind::record, "*dependency.Secret"};
constexpr Type secret_auth_type{Type::Kind::record, "*dependency.SecretAuth"};
constexpr Type wrap_info_type{Type::Kind::record, "*dependency.SecretWrapInfo"};
constexpr Type pem_encoded_type{Type::Kind::record, "dependency.PemEncoded"};

Value secret_auth(const boost::json::value& from) {
  if (!from.is_object()) return Value::nil_of(secret_auth_type);
  RecordBuilder out(from);
  out.text("ClientToken", "client_token").text("Accessor", "accessor").texts("Policies", "policies");
  out.text_map("Metadata", "metadata").number("LeaseDuration", "lease_duration").truth("Renewable", "renewable");
  return out.make(secret_auth_type);
}

Value wrap_info(const boost::json::value& from) {
  if (!from.is_object()) return Value::nil_of(wrap_info_type);
  RecordBuilder out(from);
  out.text("Token", "token").number("TTL", "ttl").time("CreationTime", "creation_time");
  return out.text("WrappedAccessor", "wrapped_accessor").make(wrap_info_type);
}

// Each PEM block must end with a newline.
std::string with_line_end(std::string text) {
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  return text;
}

}  // namespace

Value vault_secret(std::string_view answer) {
  const Value exact = parse_json(answer, JsonNumbers::as_written).value_or(Value());
  if (!exact.is_map() || !truth(exact)) return {};
  const Value* const data = exact.map().find("data");
  const boost::json::value from = describe::parse_or_null(answer);
  RecordBuilder out(from);
  out.text("RequestID", "request_id").text("LeaseID", "lease_id").number("LeaseDuration", "lease_duration");
  out.truth("Renewable", "renewable");
  out.value("Data", data != nullptr && data->is_map() && truth(*data) ? *data : Value::nil_of(types::map));
  out.texts("Warnings", "warnings").value("Auth", secret_auth(json_member(from, "auth")));
  return out.value("WrapInfo", wrap_info(json_member(from, "wrap_info"))).make(secret_type);
}

Value vault_names(std::string_view answer) {
  const boost::json::value from = describe::parse_or_null(answer);
  std::vector<std::string> names = json_texts(json_member(json_member(from, "data"), "keys"));
  std::ranges::sort(names);
  return names.empty() ? Value::nil_of(types::texts) : Value::of_texts(names);
}

Value vault_certificate(std::string_view answer) {
  const boost::json::value from = describe::parse_or_null(answer);
  const boost::json::value& data = json_member(from, "data");
  const auto part = [&](std::string_view name) { return with_line_end(json_text(json_member(data, name))); };
  std::vector<std::string> chain = json_texts(json_member(data, "ca_chain"));
  std::ranges::transform(chain, chain.begin(), with_line_end);
  const std::string issuer = part("issuing_ca");
  if (!issuer.empty() && std::ranges::find(chain, issuer) == chain.end()) chain.push_back(issuer);
  Record out{.fields = {{"Cert", Value(part("certificate"))},
                        {"Key", Value(part("private_key"))},
                        {"CA", Value(issuer)},
                        {"CAChain", Value::of_texts(chain)}}};
  // `.Data.Cert` is an alias of `.Cert`.
  out.methods.emplace_back("Data", Value(pem_encoded_type, Record(out)));
  return {pem_encoded_type, std::move(out)};
}

}  // namespace core::templates
