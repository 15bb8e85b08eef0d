#include "io-real/dns/standby.hpp"

#include <sys/prctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <set>
#include <utility>

#include "core/client/dns/standby.hpp"
#include "core/describe/json.hpp"
#include "core/describe/loose_json.hpp"
#include "core/world/dns_relay.hpp"
#include "io-real/dns/queries.hpp"
#include "io-real/dns/standby_link.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"

namespace io_real::dns {
namespace {

namespace world = core::world;

constexpr std::chrono::milliseconds tidy_interval{250};
constexpr int max_nft_ms = 3000;

// Removes the first line of `text` and returns it.
std::string take_line(std::string& text) {
  std::string line = text.substr(0, text.find('\n'));
  text.erase(0, line.size() + 1);
  return line;
}

core::Address take_address(std::string& text) {
  return core::Address::parse(take_line(text)).value_or(core::Address{});
}

core::Instant standby_time() { return core::Instant{} + std::chrono::steady_clock::now().time_since_epoch(); }

class Standby {
 public:
  Standby(Parser parser, const std::filesystem::path& handover_folder)
      : queries_(context_, parser, handover_folder,
                 [this](world::Event event) { events_.push_back(std::move(event)); }) {}

  // The sockets join the event loop only afterwards, so that they cost the agent's queries nothing.
  void follow_agent() {
    while (auto parcel = receive_parcel(STDIN_FILENO)) take(std::move(*parcel));
    for (auto& [alloc_id, listener] : std::exchange(held_, {}))
      queries_.listen(listener.first, std::move(listener.second));
    const auto services = std::make_shared<const std::string>(decisions_.services());
    for (const auto& [alloc_id, listener] : queries_.listeners()) listener->offer(services);
    for (std::string& text : std::exchange(passed_on_, {})) {
      const auto listener = queries_.listeners().find(take_line(text));
      const core::Address from = take_address(text);
      if (listener != queries_.listeners().end()) queries_.receive({listener->second, nullptr, from}, text);
    }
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
  void take(Parcel parcel) {
    std::string text = text_of(parcel);
    if (text.empty()) return;
    const auto kind = static_cast<StandbyMessage>(text.front());
    text.erase(0, 1);
    switch (kind) {
      case StandbyMessage::fallback:
        if (auto fallback = core::describe::from_json<world::SetDnsFallback>(core::describe::parse_or_null(text)))
          decisions_.on(std::move(*fallback));
        return;
      case StandbyMessage::services:
        return decisions_.on(world::UpdateDnsCopy{std::move(text)});
      case StandbyMessage::query:
        return passed_on_.push_back(std::move(text));
      case StandbyMessage::listener:
        const std::string alloc_id = take_line(text);
        const core::Address address = take_address(text);
        held_.erase(alloc_id);
        if (!parcel.files.empty())
          held_[alloc_id] = {world::ListenDns{{}, alloc_id, text, address}, std::move(parcel.files)};
    }
  }

  void on(const world::DnsQueried& query) {
    auto decision = decisions_.decide(query, rng_);
    if (auto* const forward = std::get_if<core::client::DnsStandby::Forward>(&decision))
      return carry_out(relay_.start(standby_time(), query, forward->alloc_id, std::move(forward->upstream)));
    if (const auto* const rules = std::get_if<core::client::DnsStandby::WriteRules>(&decision))
      return queries_.answer(run_once(rules->program) ? rules->after_success : rules->after_failure);
    queries_.answer(std::get<world::AnswerDns>(decision));
  }

  // The copy does not change any more, so neither do the rules. The wait holds up other queries, but only this once.
  bool run_once(world::RunProgram program) {
    std::string key = program.input;
    for (const std::string& word : program.argv) key += word;
    if (has_run_.contains(key)) return true;
    program.argv.front().insert(0, "/usr/bin/");
    const host::Fd input = host::memory_file(program.input);
    pid_t pid = 0;
    if (!input ||
        host::spawn_command(program.argv, {"PATH=" + program.env.at("PATH")}, {input.get(), -1, -1}, pid) != 0)
      return false;
    if (const host::Fd process = host::open_child(pid); process && !host::wait_for_end(process, max_nft_ms))
      host::kill_process(process);
    int status = -1;
    if (::waitpid(pid, &status, 0) != pid || status != 0) return false;
    has_run_.insert(std::move(key));
    return true;
  }

  void carry_out(world::DnsRelay::Next next) {
    for (const world::AnswerDns& answer : next.answers) queries_.answer(answer);
    if (!next.forward) return;
    next.forward->token = world::WorkToken{next.forward->query.value};
    queries_.forward(*next.forward);
  }

  void close_unused() {
    const world::SetDnsFallback& fallback = decisions_.fallback();
    const bool has_tasks = std::ranges::any_of(fallback.senders, [&](const auto& sender) {
      return ::access((fallback.alloc_dir + '/' + sender.second.alloc_id).c_str(), F_OK) == 0 || errno != ENOENT;
    });
    for (const auto& [alloc_id, listener] : Queries::Listeners(queries_.listeners()))
      if (!has_tasks || listener->is_abandoned() || (listener->is_handed_over() && relay_.is_idle()))
        queries_.close(alloc_id);
  }

  boost::asio::io_context context_{1};
  std::vector<world::Event> events_;
  Queries queries_;
  std::map<std::string, std::pair<world::ListenDns, std::vector<host::Fd>>> held_;  // while the agent runs
  std::vector<std::string> passed_on_;
  std::set<std::string> has_run_;
  core::client::DnsStandby decisions_;
  core::Rng rng_{static_cast<std::uint64_t>(::getpid())};  // only for the order of records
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
