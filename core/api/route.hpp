// An entry of the route table (table.cpp). Internal to this folder.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "core/api/call.hpp"
#include "core/api/needs.hpp"

namespace core::api {

enum class Method { get, put, del };  // POST is treated as PUT

/// Which agent serves the route.
enum class By {
  agent,                // the receiving agent
  region,               // any agent of the region that the query names
  server,               // any server
  follower,             // the leader (confirmed by a quorum with `consistent`), or any server with `stale`
  leader,               // the leader alone
  authority,            // the leader of the authoritative region
  authority_if_global,  // like `authority` for global tokens, otherwise like `leader`
};

struct Route {
  Method method;
  /// ":id" matches any text, including slashes. A second parameter after ":id" also matches any text. ":uuid" matches a
  /// UUID, which may be in upper case or lack hyphens. The first matching path wins, so list longer paths first.
  std::string_view path;
  By by;
  Needs needs;
  Outcome (*handler)(Call& call);
  Waits waits = Waits::no;
  std::size_t max_body = 0;  // 0 selects the default (limits.hpp)
  /// Whether the handler runs off the event loop on a copy of the state. This is the default for `follower`, `leader`
  /// and `authority` routes.
  bool is_computed = by == By::follower || by == By::leader || by == By::authority;
  bool is_quick = false;
  bool is_brief = false;

  /// Makes the handler run on the event loop, where it can read live agent data. The handler must be cheap for every
  /// request.
  constexpr Route on_loop() const {
    Route out = *this;
    out.is_computed = false;
    return out;
  }
  constexpr Route computed() const {
    Route out = *this;
    out.is_computed = true;
    return out;
  }
  /// Lets the event loop try a computed read first. Each loop of the handler must charge the budget, and stop with it.
  constexpr Route quick() const {
    Route out = *this;
    out.is_quick = true;
    return out;
  }
  /// Marks a computed write whose handler is brief work if the body is small.
  constexpr Route brief() const {
    Route out = *this;
    out.is_brief = true;
    return out;
  }
};

std::span<const Route> routes();

}  // namespace core::api
