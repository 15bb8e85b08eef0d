// Holds multi-step requests while a step waits for a node, another region, an identity provider or a file. The request
// is then routed again with the result.
//
// A request continues if its caller disconnects, because changes already made on a node must be stored.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Steps {
 public:
  Steps(Calls& calls, Replies& replies) : calls_(calls), replies_(replies) {}

  using Hooks = parts::Hooks<Routed<api::CallNode>, Routed<api::ReadInRegion>, Routed<api::FetchDocument>,
                             Routed<api::ReadResetIndex>, Routed<api::ReadHostFile>>;
  void on(Turn& turn, const Routed<api::CallNode>& routed);
  void on(Turn& turn, const Routed<api::ReadInRegion>& routed);
  void on(Turn& turn, const Routed<api::FetchDocument>& routed);
  void on(Turn& turn, const Routed<api::ReadResetIndex>& routed);
  void on(Turn& turn, const Routed<api::ReadHostFile>& routed);

 private:
  /// Routes `question` as an internal request. When it is answered, `request` continues with `next`.
  void ask_agent(Turn& turn, ApiRequest& request, std::shared_ptr<const api::NextStep> next, std::string what,
                 ApiRequest question);

  Calls::Owner calls_;
  Replies& replies_;
  std::size_t open_questions_ = 0;
};

}  // namespace core::agent
