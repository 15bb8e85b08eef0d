// How variables look in JSON, and what their namespaces and paths may be.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/api/call.hpp"
#include "core/keyring/items.hpp"
#include "core/model/variable.hpp"

namespace core::api {

/// Without its items.
boost::json::object variable_stub(const model::Variable& variable);
boost::json::object with_items(boost::json::object stub, const keyring::Items& items);
/// As it stands in the state, opened.
std::expected<boost::json::object, Answer> opened_variable(const state::State& state, const model::Variable& variable);
/// Where there is none: its place only.
boost::json::object no_variable(const std::string& namespace_, const std::string& path);

/// Why no variable may have such a path; empty: it may.
std::string bad_variable_path(std::string_view path);

/// Where nothing can be sealed or signed yet: makes the first root key, and has the request routed again.
Outcome first_root_key(Call& call);

}  // namespace core::api
