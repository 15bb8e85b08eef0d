// The JSON form of variables, validation of their paths, and creation of the first root key.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "core/api/call.hpp"
#include "core/keyring/items.hpp"
#include "core/model/variable.hpp"

namespace core::api {

/// Returns the variable's metadata without its items.
boost::json::object variable_stub(const model::Variable& variable);
boost::json::object with_items(boost::json::object stub, const keyring::Items& items);
/// Returns the stored variable with its items decrypted.
std::expected<boost::json::object, Answer> opened_variable(const state::State& state, const model::Variable& variable);
/// Removes the lock unless the caller has a management token. Whoever knows a lock's ID can act as its holder.
boost::json::object for_caller(const Call& call, boost::json::object variable);
/// Returns the placeholder for a missing variable, with only its namespace and path set.
boost::json::object no_variable(const std::string& namespace_, const std::string& path);

/// Validates a variable path. Returns an error or an empty string.
std::string bad_variable_path(std::string_view path);

/// Creates the region's first root key and routes the request again.
Outcome first_root_key(Call& call);

}  // namespace core::api
