// Runs one server discovery query from `retry_join`, such as "provider=aws tag_key=role tag_value=server".
//
//   Search search(query, environment);
//   Search::Action action = search.begin(now.wall);   // set the request's token and send it
//   action = search.on(now.wall, answer);             // pass in the response; repeat until Found
//
// Invariants: at most one request is pending at a time. Errors never quote the query, because its arguments may contain
// secrets.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "core/agent/discovery/clouds/provider.hpp"
#include "core/base/address.hpp"
#include "core/world/net.hpp"

namespace core::agent::clouds {

class Search {
 public:
  /// The addresses found, or an error. The port is 0 if the source gave none.
  struct Found {
    std::vector<Address> addresses;
    std::string error;
  };
  using Action = std::variant<Found, world::CallHttp, world::RunProgram, world::ReadTaskFile, world::ResolveName>;

  Search(std::string query, Environment environment);

  Action begin(WallTime now);
  // The next three overloads parse responses of any size and may sign with an RSA key, so call them off the event loop.
  Action on(WallTime now, const world::HttpAnswered& answer);
  Action on(WallTime now, const world::ProgramRan& ran);
  Action on(WallTime now, const world::TaskFileRead& read);
  Action on(WallTime now, const world::NameResolved& resolved);

 private:
  Action follow(Next next);
  Action resolve_next();
  Found failure(const std::string& why) const;

  std::string query_;
  Environment environment_;
  std::string provider_name_;
  std::unique_ptr<Provider> provider_;
  int requests_ = 0;
  std::string asked_;              // target of the pending request: URL without query, program, file or host name
  std::deque<std::string> hosts_;  // hosts from the provider that are not resolved yet
  std::uint16_t port_ = 0;         // port of the host being resolved
  std::vector<Address> addresses_;
  std::string last_error_ = "no servers were found";  // reported only if no address is found
};

}  // namespace core::agent::clouds
