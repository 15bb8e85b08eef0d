// Requests of several steps, while one step waits for something outside: a node, another region, an identity provider,
// a file. The request is routed again with what came of it.
//
// It goes on when its caller hangs up, because what a node has done has to be stored.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Steps {
 public:
  Steps(Calls& calls, Replies& replies) : calls_(calls), replies_(replies) {}

  void on(Turn& turn, const Routed<api::CallNode>& routed);
  void on(Turn& turn, const Routed<api::ReadInRegion>& routed);
  void on(Turn& turn, const Routed<api::FetchDocument>& routed);
  void on(Turn& turn, const Routed<api::ReadResetIndex>& routed);

 private:
  /// Routes `question` as a request of this agent's own. `request` goes on with `next` when that is answered.
  void ask_agent(Turn& turn, ApiRequest& request, std::shared_ptr<const api::NextStep> next, std::string what,
                 ApiRequest question);

  Calls::Owner calls_;
  Replies& replies_;
  std::size_t open_questions_ = 0;
};

}  // namespace core::agent
