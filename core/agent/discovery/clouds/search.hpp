// One search for servers by an entry of `retry_join`, such as "provider=aws tag_key=role tag_value=server".
//
//   Search search(query, environment);
//   Search::Action action = search.begin(now.wall);   // give a request a token and carry it out,
//   action = search.on(now.wall, answer);             // hand its answer in, and so on until Found
//
// Invariants: one request is open at a time. Errors show no argument of the query, because those may be secrets.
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
  /// Addresses, with port 0 where the source names none; or why there are none.
  struct Found {
    std::vector<Address> addresses;
    std::string error;
  };
  using Action = std::variant<Found, world::CallHttp, world::RunProgram, world::ReadTaskFile, world::ResolveName>;

  Search(std::string query, Environment environment);

  Action begin(WallTime now);
  // These three parse answers of any size and may sign with an RSA key: call them off the loop.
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
  std::string asked_;              // by the open request: a URL without its query, a program, a file or a host name
  std::deque<std::string> hosts_;  // that the provider has listed, and that are not addresses yet
  std::uint16_t port_ = 0;         // of the name that is being looked up
  std::vector<Address> addresses_;
  std::string last_error_ = "no servers were found";  // one bad entry does not hide the others
};

}  // namespace core::agent::clouds
