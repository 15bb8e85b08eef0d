#include "core/api/namespaces/authority.hpp"

#include <algorithm>

#include "core/server/leader/shared_rows.hpp"

namespace core::api {

std::string authoritative_region(const View& view) {
  const AclSettings& acl = view.acl();
  return acl.enabled && acl.authoritative_region != view.region() ? acl.authoritative_region : "";
}

bool is_about_global_token(const Call& call) {
  if (call.request.method == "DELETE") {
    const auto token = call.state().row<state::AclTokens>(call.id);
    return token != nullptr && token->global;
  }
  // Treat an invalid body as a request for a local token. The handler rejects it later.
  const auto body = body_object(call.request);
  if (!body) return false;
  if (bool_member(*body, "Global").value_or(false)) return true;
  const auto method = call.state().row<state::AuthMethods>(text_member(*body, "AuthMethodName").value_or(""));
  return method != nullptr && method->token_locality == "global";
}

Outcome shared_rows(Call& call) {
  if (!call.view.acl().enabled) return failure(400, "ACL support disabled");
  const server::SharedIndexes indexes = server::shared_indexes(call.state());
  const auto seen = server::shared_indexes_in(call.query.get("seen"));
  // A snapshot restore can lower the indexes, so any difference counts as a change.
  const std::uint64_t index = std::max(std::uint64_t{1}, *std::ranges::max_element(indexes));
  call.min_index = seen == indexes ? index : 0;
  std::vector<state::Touched> on;
  std::apply([&](auto... table) { (on.push_back(everything(table.id)), ...); }, server::SharedTables{});
  return read(call, index, std::move(on), [&] {
    return Answer{200, {{"Content-Type", "application/octet-stream"}}, server::write_shared(call.state(), seen)};
  });
}

}  // namespace core::api
