#include "io-real/dns/standby.hpp"

#include <sys/prctl.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/json/parse.hpp>
#include <utility>

#include "core/base/subnet.hpp"
#include "core/base/text.hpp"
#include "core/describe/json.hpp"
#include "core/world/dns_relay.hpp"
#include "io-real/dns/queries.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::dns {
namespace {

namespace world = core::world;

constexpr std::chrono::milliseconds tidy_interval{250};
constexpr std::size_t max_fallback_bytes = std::size_t{64} << 20U;

core::Instant standby_time() { return core::Instant{} + std::chrono::steady_clock::now().time_since_epoch(); }

class Standby {
 public:
  Standby(Parser parser, const std::filesystem::path& handover_folder)
      : queries_(context_, parser, handover_folder,
                 [this](world::Event event) { events_.push_back(std::move(event)); }) {}

  // The sockets join the event loop only afterwards, so that they cost the agent's queries nothing.
  void follow_agent() {
    std::map<std::string, std::pair<world::ListenDns, std::vector<host::Fd>>> listeners;
    host::Fd fallback;
    while (auto parcel = receive_parcel(STDIN_FILENO)) {
      const auto lines = core::base::split<std::string>(parcel->text, "\n", core::base::EmptyParts::keep);
      if (parcel->files.size() == 1)
        fallback = std::move(parcel->files.front());
      else if (parcel->files.empty())
        listeners.erase(lines.at(0));
      else
        listeners[lines.at(0)] = {
            world::ListenDns{{}, lines.at(0), lines.at(2), core::Address::parse(lines.at(1)).value_or(core::Address{})},
            std::move(parcel->files)};
    }
    boost::system::error_code error;
    const auto value =
        boost::json::parse(host::read_small_file(host::link_to(fallback), max_fallback_bytes).value_or(""), error);
    fallback_ = core::describe::from_json<world::SetDnsFallback>(value).value_or(world::SetDnsFallback{});
    for (auto& [alloc_id, listener] : listeners) queries_.listen(listener.first, std::move(listener.second));
    for (const auto& [alloc_id, listener] : queries_.listeners()) listener->offer();
  }

  void serve() {
    for (core::Instant tidy_at{}; !queries_.listeners().empty(); context_.run_one_for(tidy_interval)) {
      while (!events_.empty())
        for (const world::Event& event : std::exchange(events_, {})) {
          if (const auto* const query = core::base::get_if<world::DnsQueried>(&event)) on(*query);
          if (const auto* const result = core::base::get_if<world::DnsForwarded>(&event))
            carry_out(relay_.forwarded(standby_time(), world::DnsQueryId{result->token.value}, *result));
        }
      if (standby_time() < tidy_at && !context_.stopped()) continue;
      tidy_at = standby_time() + tidy_interval;
      close_unused();
    }
    queries_.stop();
  }

 private:
  void on(const world::DnsQueried& query) {
    const world::DnsSender* const task = world::find_dns_sender(fallback_.senders, query);
    const bool is_allowed = std::ranges::any_of(fallback_.allow_from, [&](const std::string& text) {
      const auto subnet = core::base::Subnet::parse(text);
      return subnet && subnet->contains(query.from);
    });
    std::string name;
    for (const std::string& label : query.labels) name += '.' + core::base::lower_case(label);
    // NXDOMAIN would make proxies forget the instances that they know.
    if (name.ends_with('.' + fallback_.domain))
      return queries_.answer({.query = query.query, .code = world::DnsCode::server_failure});
    if (task == nullptr && !(query.is_local && (is_allowed || query.cgroup.empty())))
      return queries_.answer({.query = query.query, .code = world::DnsCode::refused});
    const world::DnsSender sender = task != nullptr ? *task : world::DnsSender{};
    carry_out(relay_.start(standby_time(), query, sender.alloc_id, fallback_.upstreams.at(sender.upstream)));
  }

  void carry_out(world::DnsRelay::Next next) {
    for (const world::AnswerDns& answer : next.answers) queries_.answer(answer);
    if (!next.forward) return;
    next.forward->token = world::WorkToken{next.forward->query.value};
    queries_.forward(*next.forward);
  }

  void close_unused() {
    const bool has_tasks = std::ranges::any_of(fallback_.senders, [&](const auto& sender) {
      return ::access((fallback_.alloc_dir + '/' + sender.second.alloc_id).c_str(), F_OK) == 0 || errno != ENOENT;
    });
    for (const auto& [alloc_id, listener] : Queries::Listeners(queries_.listeners()))
      if (!has_tasks || listener->is_abandoned() || (listener->is_handed_over() && relay_.is_idle()))
        queries_.close(alloc_id);
  }

  boost::asio::io_context context_{1};
  std::vector<world::Event> events_;
  Queries queries_;
  world::SetDnsFallback fallback_;
  world::DnsRelay relay_;
};

}  // namespace

int standby_main() {
  ::prctl(PR_SET_NAME, "nomad-dns");
  const auto parser = Parser::load();
  const auto folder = receive_parcel(STDIN_FILENO);
  if (!parser || !folder) return 1;
  Standby standby(*parser, folder->text);
  standby.follow_agent();
  standby.serve();
  return 0;
}

}  // namespace io_real::dns
