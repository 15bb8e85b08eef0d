// What a handler tells the audit log about a write: who has made it, and what it changes.
//
// The agent that receives a request writes its records, but the leader may run the handler. So the facts travel in a
// header, which agents of all releases relay. A leader of release 0.5.0 or earlier sends none.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

/// In a request, it asks for the facts. In the response to an applied write it holds them, as a JSON object with
/// `objects`, and with `auth` and `login` if they apply. Whoever has asked removes it.
inline constexpr const char* audit_header = "x-nomad-audit";

/// Returns the `auth` of a record for a caller whose secret was accepted.
boost::json::object audited_caller(const Identity& caller, const std::string& secret);

/// Sets Write::audit_facts, if the outcome is a write and the request asks for them. Call it before set_author().
void set_audit_facts(const Call& call, Outcome& outcome);

}  // namespace core::api
