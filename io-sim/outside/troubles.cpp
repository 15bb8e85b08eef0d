#include "io-sim/outside/troubles.hpp"

#include <algorithm>
#include <utility>

namespace io_sim {

TroubleId Troubles::begin(Trouble trouble) {
  lasting_.emplace(++last_, Lasting{std::move(trouble), {}});
  return last_;
}

void Troubles::end(TroubleId id) {
  const auto ended = lasting_.extract(id);
  if (ended.empty()) return;
  for (const auto& go_on : ended.mapped().hanging) go_on();
}

void Troubles::end_all() {
  while (!lasting_.empty()) end(lasting_.begin()->first);
}

TroubleId Troubles::find(Service service, NodeId caller) const {
  TroubleId newest = 0;
  for (const auto& [id, lasting] : lasting_) {
    const std::vector<NodeId>& callers = lasting.trouble.callers;
    if (lasting.trouble.service == service && (callers.empty() || std::ranges::find(callers, caller) != callers.end()))
      newest = id;
  }
  return newest;
}

Fate Troubles::draw(TroubleId id, Stream& chance) const {
  const Trouble& trouble = lasting_.at(id).trouble;
  Fate fate{.trouble = id};
  if (chance.chance(trouble.fails))
    fate.kind = Fate::Kind::fails;
  else if (chance.chance(trouble.loses_answer))
    fate.kind = Fate::Kind::loses_answer;
  else if (chance.chance(trouble.hangs))
    fate.kind = Fate::Kind::hangs;
  const core::Duration delay = chance.between(trouble.least_delay, trouble.most_delay);
  fate.before = chance.between({}, delay);
  fate.after = delay - fate.before;
  return fate;
}

void Troubles::when_over(TroubleId id, std::function<void()> go_on) {
  lasting_.at(id).hanging.push_back(std::move(go_on));
}

}  // namespace io_sim
