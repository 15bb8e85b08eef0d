#include "io-real/net/http/name_lookups.hpp"

#include <mutex>
#include <thread>
#include <utility>

#include <boost/asio/post.hpp>

#include "io-real/thread/signals_blocked.hpp"

namespace io_real::net::http {

/// State shared with the lookup threads, which may outlive the loop.
struct NameLookups::Shared {
  LookUp blocking;
  std::mutex mutex;
  bool closed = false;
};

NameLookups::NameLookups(boost::asio::execution_context& loop, LookUp blocking)
    : service(loop), loop_(static_cast<boost::asio::io_context&>(loop)), shared_(std::make_shared<Shared>()) {
  shared_->blocking = std::move(blocking);
}

void NameLookups::find(const std::string& name, Done done) {
  if (const auto known = waiting_.find(name); known != waiting_.end())
    return known->second.all.push_back(std::move(done));
  if (waiting_.size() == max_names_at_once)
    return boost::asio::post(loop_, [name, done = std::move(done)] {
      done(std::unexpected("lookup " + name + ": too many concurrent DNS lookups"));
    });
  waiting_.emplace(name, Waiting{boost::asio::make_work_guard(loop_), {std::move(done)}});
  const thread::SignalsBlocked blocked;
  std::thread([this, shared = shared_, name] {
    Addresses addresses = shared->blocking(name);
    const std::lock_guard lock(shared->mutex);
    if (!shared->closed)
      boost::asio::post(loop_, [this, name, addresses = std::move(addresses)] { found(name, addresses); });
  }).detach();
}

void NameLookups::found(const std::string& name, const Addresses& addresses) {
  const auto waiting = waiting_.extract(name);
  for (const Done& done : waiting.mapped().all) done(addresses);
}

void NameLookups::shutdown() {
  const std::lock_guard lock(shared_->mutex);
  shared_->closed = true;
  waiting_.clear();
}

}  // namespace io_real::net::http
