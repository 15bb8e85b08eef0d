#include "simulator/rules/cluster/readable.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/keyring/items.hpp"
#include "core/keyring/wrapping.hpp"

namespace simulator::checkers {

namespace state = core::state;

std::optional<std::string> Readable::saw(const Sight& sight) {
  Server& server = servers_.at(sight.server);
  if (sight.state.index() == server.index) return std::nullopt;
  server.index = sight.state.index();
  // A variable that was decrypted once needs no new check until the keys change.
  const std::uint64_t keys = sight.state.table_index(state::Table::root_keys);
  if (std::exchange(server.keys, keys) != keys) server.opened.clear();
  std::optional<std::string> wrong;
  std::map<std::string, state::Ref<core::model::Variable>> opened;
  sight.state.rows<state::Variables>("", [&](const auto& variable) {
    // WRAPPED checks that the server gets such a key in the end.
    if (const auto root = sight.state.row<state::RootKeys>(variable->key_id);
        root != nullptr && core::keyring::usable_key(sight.state, root) == nullptr)
      return true;
    const std::string key = state::Variables::key(*variable);
    const auto before = server.opened.find(key);
    const bool is_known = before != server.opened.end() && before->second == variable;
    if (!is_known && judged(!core::keyring::open_items(sight.state, *variable)))
      wrong = fmt::format("{} cannot decrypt variable {}, which was encrypted with root key {}", sight.name,
                          variable->path, variable->key_id);
    opened.emplace(key, variable);
    return !wrong;
  });
  server.opened = std::move(opened);
  return wrong;
}

}  // namespace simulator::checkers
