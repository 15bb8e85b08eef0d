#include "io-real/host/alloc/folder_removals.hpp"

#include <chrono>

#include "core/base/backoff.hpp"
#include "io-real/host/alloc/alloc_dir.hpp"

namespace io_real::host {
namespace {

constexpr core::base::Backoff removal_backoff{std::chrono::milliseconds(20)};
constexpr int max_removal_retries = 20;  // the last comes after about three and a half hours

}  // namespace

void FolderRemovals::start(const std::string& alloc_id) {
  auto& removal = removals_[alloc_id];
  removal = std::make_shared<Removal>(Removal{boost::asio::steady_timer(loop_)});
  attempt(alloc_id, removal);
}

void FolderRemovals::attempt(const std::string& alloc_id, const std::weak_ptr<Removal>& removal) {
  aside_(alloc_id, [this, alloc_id, removal]() -> Then {
    const bool is_removed = remove_alloc_dir(pad_.alloc_dir, pad_.state_dir, alloc_id);
    return [this, alloc_id, removal, is_removed] { attempted(alloc_id, removal, is_removed); };
  });
}

void FolderRemovals::attempted(const std::string& alloc_id, const std::weak_ptr<Removal>& removal, bool is_removed) {
  const auto wanted = removal.lock();
  if (!wanted) return;
  if (is_removed || wanted->retries == max_removal_retries) return cancel(alloc_id);
  wanted->pause.expires_after(removal_backoff.after(wanted->retries++));
  wanted->pause.async_wait([this, alloc_id, removal](const boost::system::error_code&) {
    if (!removal.expired()) attempt(alloc_id, removal);
  });
}

}  // namespace io_real::host
