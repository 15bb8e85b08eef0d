// Routes that read a node identity (without its signature) and renew it.
#include <boost/json/object.hpp>

#include "core/api/routes.hpp"
#include "core/crypto/token.hpp"

namespace core::api {

Outcome node_identity_read(Call& call) {
  if (auto there = other_node(call, call.query.get("node_id"))) return std::move(*there);
  const auto token = crypto::parse_token(call.view.node_identity());
  if (!token) return failure(500, "node does not have a JWT identity token");
  return json_answer(call, boost::json::object{{"Claims", token->claims}});
}

Outcome node_identity_renew(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return body.error();
  const auto named = text_member(*body, "NodeID");
  if (!named) return named.error();
  if (auto there = other_node(call, named->empty() ? call.query.get("node_id") : *named)) return std::move(*there);
  return RenewNodeIdentity{};
}

}  // namespace core::api
