#include "io-real/dns/standby_link.hpp"

#include <sys/socket.h>

#include <array>
#include <boost/json/serialize.hpp>
#include <utility>

#include "core/describe/json.hpp"
#include "io-real/dns/standby.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"

namespace io_real::dns {

void StandbyLink::listener_changed(const std::string& alloc_id) {
  const auto found = listeners_.find(alloc_id);
  // The standby must not hold a port that it cannot give back.
  if (found == listeners_.end() || !found->second->can_hand_over()) return send(StandbyMessage::listener, alloc_id);
  const core::world::ListenDns& wanted = found->second->wanted();
  send(StandbyMessage::listener, alloc_id + '\n' + wanted.address.text() + '\n' + wanted.network_namespace,
       found->second->sockets());
}

void StandbyLink::set(const core::world::SetDnsFallback& fallback) {
  const bool is_first = known_.fallback().upstreams.empty();
  known_.on(fallback);
  if (is_first) return keep_running();
  send_fallback();
}

void StandbyLink::update(const core::world::UpdateDnsCopy& update) {
  known_.on(update);
  send(StandbyMessage::services, update.services);
}

bool StandbyLink::pass_on(const Sender& sender, const std::string& bytes) {
  if (sender.connection || !sender.listener->can_hand_over()) return false;
  send(StandbyMessage::query, sender.listener->wanted().alloc_id + '\n' + sender.address.text() + '\n' + bytes);
  return static_cast<bool>(socket_);
}

void StandbyLink::send_fallback() {
  send(StandbyMessage::fallback, boost::json::serialize(core::describe::to_json(known_.fallback())));
}

void StandbyLink::keep_running() {
  if (process_ && host::wait_for_end(process_, 0)) host::reap(std::exchange(process_, {}));
  if (!process_) start();
  check_.expires_after(std::chrono::seconds(1));
  check_.async_wait([weak = weak_from_this()](boost::system::error_code) {
    if (const auto self = weak.lock()) self->keep_running();
  });
}

void StandbyLink::start() {
  socket_.reset();
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
  host::Fd ours(ends[0]);
  const host::Fd theirs = host::lifted(host::Fd(ends[1]));
  pid_t pid = 0;
  if (!theirs || host::spawn_helper({standby_argument}, {theirs.get(), -1, -1}, pid, host::HelperSignals::taken) != 0)
    return;
  process_ = host::open_child(pid);
  if (process_) socket_ = std::move(ours);
  send_text(socket_.get(), handover_folder_);  // if this fails, so does the next
  send_fallback();
  send(StandbyMessage::services, known_.services());
  for (const auto& [alloc_id, listener] : listeners_) listener_changed(alloc_id);
}

void StandbyLink::send(StandbyMessage kind, const std::string& text, const std::vector<int>& sockets) {
  if (!socket_) return;
  const std::string message = static_cast<char>(kind) + text;
  if (sockets.empty() ? send_text(socket_.get(), message) : send_parcel(socket_.get(), message, sockets)) return;
  host::kill_process(process_);
  socket_.reset();
}

}  // namespace io_real::dns
