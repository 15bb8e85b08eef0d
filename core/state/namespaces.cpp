// Looks up namespaces. The default namespace always exists, but has no row until an operator updates it.
#include "core/state/state.hpp"

namespace core::state {
namespace {

Ref<model::Namespace> undescribed_default() {
  model::Namespace namespace_;
  namespace_.name = model::default_namespace;
  namespace_.description = "Default shared namespace";
  namespace_.create_index = namespace_.modify_index = 1;
  return std::make_shared<const model::Namespace>(std::move(namespace_));
}

}  // namespace

Ref<model::Namespace> State::find_namespace(std::string_view name) const {
  if (auto described = row<Namespaces>(name)) return described;
  return name == model::default_namespace ? undescribed_default() : nullptr;
}

std::map<std::string, Ref<model::Namespace>, std::less<>> State::namespaces() const {
  std::map<std::string, Ref<model::Namespace>, std::less<>> out;
  out.emplace(model::default_namespace, undescribed_default());
  rows<Namespaces>("", [&](const auto& namespace_) {
    out.insert_or_assign(namespace_->name, namespace_);
    return true;
  });
  return out;
}

Ref<model::AclToken> State::token_by_secret(std::string_view secret_id) const {
  const auto* const found = tables_.tokens_by_secret().find(secret_id);
  return found != nullptr ? *found : nullptr;
}

}  // namespace core::state
