// What a row of the table of routes says (table.cpp). The folder's own.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "core/api/call.hpp"
#include "core/api/needs.hpp"

namespace core::api {

enum class Method { get, put, del };  // POST is as PUT

/// Who may answer.
enum class By {
  agent,      // this one, whatever it is
  region,     // any agent of the region that the query names
  server,     // any server
  follower,   // the leader, with `stale` any server, with `consistent` one of which a quorum says that it leads
  leader,     // the leader alone
  authority,  // the leader of the authoritative region
  authority_if_global,  // it, when a token of all regions is written; otherwise the leader
};

struct Route {
  Method method;
  /// ":id" stands for any text, slashes too; ":uuid" for an id that may be written in upper case and without hyphens.
  /// A second name after ":id" stands for text, too.
  /// The path of the first row that fits a request is the one that counts, so longer paths stand before shorter ones.
  std::string_view path;
  By by;
  Needs needs;
  Outcome (*handler)(Call& call);
  Waits waits = Waits::no;
  std::size_t max_body = 0;  // 0: the usual one (limits.hpp)
  /// Whether the handler runs off the event loop, over a copy of the state. So do all that the leader answers from the
  /// state, unless the row says otherwise.
  bool is_computed = by == By::follower || by == By::leader || by == By::authority;

  /// For a handler that reads the running agent. Its work must be small whatever the request says.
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
};

std::span<const Route> routes();

}  // namespace core::api
