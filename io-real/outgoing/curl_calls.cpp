#include "io-real/outgoing/curl_calls.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "io-real/outgoing/curl_transfer.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::outgoing {

namespace world = core::world;

/// Owns the multi handle. Everything except the constructor, the destructor and `post` runs on the worker thread.
class CurlCalls::Worker {
 public:
  Worker(const fetch::Curl& curl, CURLM* multi, Deliver deliver)
      : curl_(curl), multi_(multi), deliver_(std::move(deliver)), thread_([this] { run(); }) {}
  ~Worker() {
    post([this] { stopped_ = true; });
    thread_.join();
    while (!transfers_.empty()) remove(transfers_.begin()->first);
    curl_.multi_cleanup(multi_);
  }
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  void post(std::function<void()> order) {
    const std::lock_guard lock(mutex_);
    orders_.push_back(std::move(order));
    curl_.multi_wakeup(multi_);
  }

  void add(world::CallHttp call, const std::string& proxy) {
    const world::WorkToken token = call.token;
    auto transfer = std::make_unique<CurlTransfer>(curl_, std::move(call));
    std::string error = transfer->prepare(proxy);
    if (error.empty() && curl_.multi_add_handle(multi_, transfer->handle()) != CURLM_OK)
      error = "libcurl could not start the request";
    if (!error.empty()) return deliver_({.token = token, .error = std::move(error)});
    transfers_.emplace(token, std::move(transfer));
  }

  void remove(world::WorkToken token) {
    if (const auto found = transfers_.extract(token)) curl_.multi_remove_handle(multi_, found.mapped()->handle());
  }

 private:
  void run() {
    constexpr int idle_wait_ms = 3'600'000;  // libcurl wakes up earlier if one of its own timeouts is due
    while (!stopped_) {
      curl_.multi_poll(multi_, nullptr, 0, idle_wait_ms, nullptr);
      for (const auto& order : take_orders()) order();
      int running = 0;
      curl_.multi_perform(multi_, &running);
      deliver_finished();
    }
  }

  std::vector<std::function<void()>> take_orders() {
    const std::lock_guard lock(mutex_);
    return std::exchange(orders_, {});
  }

  void deliver_finished() {
    int left = 0;
    while (const CURLMsg* const message = curl_.multi_info_read(multi_, &left)) {
      const auto found =
          std::ranges::find(transfers_, message->easy_handle, [](const auto& entry) { return entry.second->handle(); });
      if (message->msg != CURLMSG_DONE || found == transfers_.end()) continue;
      world::HttpAnswered answer = found->second->finish(message->data.result);
      remove(answer.token);
      deliver_(std::move(answer));
    }
  }

  const fetch::Curl curl_;
  CURLM* const multi_;
  Deliver deliver_;
  std::map<world::WorkToken, std::unique_ptr<CurlTransfer>> transfers_;
  bool stopped_ = false;
  std::mutex mutex_;
  std::vector<std::function<void()>> orders_;
  std::thread thread_;  // declared last because it uses the other members
};

std::expected<std::unique_ptr<CurlCalls>, std::string> CurlCalls::open(Deliver deliver) {
  const auto curl = fetch::load_curl();
  if (!curl) return std::unexpected(curl.error());
  CURLM* const multi = curl->global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK ? curl->multi_init() : nullptr;
  if (multi == nullptr) return std::unexpected("libcurl could not be initialised");
  const thread::SignalsBlocked blocked;
  return std::unique_ptr<CurlCalls>(new CurlCalls(std::make_unique<Worker>(*curl, multi, std::move(deliver))));
}

CurlCalls::CurlCalls(std::unique_ptr<Worker> worker) : worker_(std::move(worker)) {}

CurlCalls::~CurlCalls() = default;

void CurlCalls::begin(world::CallHttp call, std::string proxy) {
  worker_->post([worker = worker_.get(), call = std::move(call), proxy = std::move(proxy)]() mutable {
    worker->add(std::move(call), proxy);
  });
}

void CurlCalls::end(world::WorkToken token) {
  worker_->post([worker = worker_.get(), token] { worker->remove(token); });
}

}  // namespace io_real::outgoing
